// The lanes of a setting's effective value, locks and exceptions, resolved at each change.

import {levelOf} from './parts.js';
import {atLevel, bySetting, resolve} from './resolver.js';
import {isSame, valueOf} from './schema.js';
import {texts} from './texts.js';

/** @import {Change} from '../messages' */
/** @typedef {{value?: unknown, level?: number, until?: string}} Step */
/** @typedef {(leaf: Partial<import('./resolver.js').Leaf>) => Step | undefined} StepOf */
/** @typedef {{label: string, steps: Step[], strong?: boolean}} Lane */

/**
 * @param {string} scope
 * @param {string} path
 * @param {(Change[] | null)[]} histories The setting's changes at each scope of the chain; null where they are not readable.
 * @param {number} end
 * @param {AbortSignal} signal
 * @return {Promise<Lane[]>}
 */
export async function resolvedLanes(scope, path, histories, end, signal) {
  const changes = histories.flatMap((some) => some ?? []);
  // An exception ends on time, whether or not an event says so.
  const expiries = changes.flatMap(({leaves = []}) => leaves.flatMap(({after}) => after?.expires ?? []));
  /** @type {{time: number, at: object, position?: string}[]} */
  const moments = [...changes.map((change) => ({...change, time: Date.parse(change.time), at: {position: change.position}})),
    ...expiries.map((time) => ({time: Date.parse(time), at: {time}})).filter(({time}) => time < end)];
  moments.sort((a, b) => a.time - b.time || Number(a.position) - Number(b.position));
  const resolved = await resolve(moments.map(({at}) => ({scope, at})), signal, path);
  const leaves = resolved.map((one) => bySetting(one.leaves).get(path) ?? {});
  /** @type {(label: string, stepOf: StepOf) => Lane} */
  const lane = (label, stepOf) => ({label, steps: leaves.map((leaf, i) => ({...moments[i], ...stepOf(leaf)}))
      .filter((step, i, all) => !i || !isSame([step.level, step.until], [all[i - 1].level, all[i - 1].until]) || !isSame(step.value, all[i - 1].value))});
  /** @type {StepOf} */
  const effective = ({value, from = '', constraint}) => ({value, level: levelOf(from), until: constraint?.exception?.expires});
  /** @type {StepOf} */
  const limit = ({constraint}) => (constraint?.lock ? {value: valueOf(constraint.limit), level: levelOf(atLevel(constraint.lockedAt, scope))} : undefined);
  // Unknown changes of a broader scope may have moved the limit and the value.
  const isComplete = !histories.includes(null);
  return [isComplete && lane(texts.guard.limit, limit), lane(texts.guard.exceptions, (leaf) => leaf.constraint?.exception && effective(leaf)),
    isComplete && {...lane(texts.inEffect, effective), strong: true}].filter((one) => one !== false)
      .filter(({steps}) => steps.some(({value}) => value !== undefined));
}
