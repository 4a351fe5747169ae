// Effective values, as the server resolves them. The console has no merge rules of its own.

import {chainOf, scopeKey} from './address.js';
import {call} from './api.js';
import {UNSET, entryOf, leafOf, valueOf} from './schema.js';

/** @import {Constraint, ResolvedScope, StoredValue} from '../messages' */

const MAX_QUERIES = 200;
const LEVELS = ['SCOPE_LEVEL_ORG', 'SCOPE_LEVEL_DOMAIN', 'SCOPE_LEVEL_PROJECT'];

/** @typedef {{path: string, value: unknown, from: string, hidden: {value: unknown, from: string}[], constraint?: Constraint}} Leaf */

/**
 * @param {string | undefined} level
 * @param {string} scope
 * @return {string} The scope of that level, at or above `scope`.
 */
export const atLevel = (level, scope) => chainOf(scope)[Math.max(LEVELS.indexOf(level ?? ''), 0)];

/**
 * @param {{scope: string, at?: object, inherited?: boolean}[]} queries
 * @param {AbortSignal} signal
 * @param {string} [path] Only this setting.
 * @return {Promise<{leaves: Leaf[], approvals: number, protectedAt: string, erased?: string}[]>}
 */
export async function resolve(queries, signal, path) {
  /** @type {ResolvedScope[]} */
  const responses = [];
  while (responses.length < queries.length) {
    const next = queries.slice(responses.length, responses.length + MAX_QUERIES).map(({scope, at, inherited}) => ({key: scopeKey(scope), inherited, at: at || undefined}));
    responses.push(...(await call('writ.guard.v1.GuardService/Resolve', {queries: next, path}, signal)).scopes);
  }
  return responses.map(({values = [], approvals = 0, protectedAt, erased}, i) => {
    const {scope} = queries[i];
    /** @param {StoredValue} one */
    const stored = ({value, scopeLevel}) => ({value: valueOf(value), from: atLevel(scopeLevel, scope)});
    const leaves = values.map((one) => ({path: one.path, ...stored(one), hidden: (one.hidden ?? []).map(stored), constraint: one.constraint}));
    return {leaves, approvals, protectedAt: atLevel(protectedAt, scope), erased};
  });
}

/**
 * @param {Leaf[]} leaves
 * @return {Map<string, Leaf>} By setting; a map has its entries as its value, and their most telling constraint.
 */
export function bySetting(leaves) {
  const settings = new Map();
  for (const leaf of leaves) {
    const entry = entryOf(leaf.path);
    if (entry === null) {
      settings.set(leaf.path, {...leaf});
      continue;
    }
    const map = settings.get(leafOf(leaf.path));
    if (leaf.value !== UNSET) map.value = {...map.value, [entry]: leaf.value};
    if (!map.constraint || leaf.constraint?.exception) map.constraint = leaf.constraint;
  }
  return settings;
}
