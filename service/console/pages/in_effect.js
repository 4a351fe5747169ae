// The settings in effect at a scope: where each comes from, and what it hides.

import {chainOf, scopeKey} from './address.js';
import {blame, levelsOf, nullFor} from './api.js';
import {UNSET, leafOf, valueIn, valueOf} from './schema.js';

const LEVELS = ['SCOPE_LEVEL_ORG', 'SCOPE_LEVEL_DOMAIN', 'SCOPE_LEVEL_PROJECT'];
/** The scope of a level, which is at or above `scope`. */
const atLevel = (level, scope) => chainOf(scope)[Math.max(LEVELS.indexOf(level), 0)];

/**
 * Now or at a point, all of them or those of one path: `leaves` with `{path, value, from, hidden}`. For auditors, each
 * also has its `origin`. `leftOut`: scopes whose hidden values the reader may not see at that point.
 */
export async function inEffectAt(name, at, schema, signal, path) {
  const answer = await blame({key: scopeKey(name), path, ...(at && {at})}, signal).catch(at ? null : nullFor('permission_denied'));
  // The current values are for everybody who may read the scope, also the hidden ones.
  const current = !answer || answer.leftOut && !at ? await leavesWithoutHistory(name, schema, signal) : [];
  const isWanted = (leaf) => !path || leafOf(leaf.path) === path;
  if (!answer) return {audited: false, leaves: current.filter(isWanted)};
  const said = ({value, origin}) => ({value: valueOf(value), from: atLevel(origin.scopeLevel, name), origin});
  const leaves = (answer.leaves ?? []).map((leaf) => {
    const hidden = (leaf.hidden ?? []).map(said);
    const all = current.find((one) => one.path === leaf.path)?.hidden ?? hidden;
    return {path: leaf.path, ...said(leaf), hidden: all.map((one) => hidden.find(({from}) => from === one.from) ?? one)};
  });
  return {audited: true, leaves: leaves.filter(isWanted), leftOut: at && answer.leftOut?.map((level) => atLevel(level, name))};
}

/** The same from the records, without the changes behind them. */
async function leavesWithoutHistory(name, schema, signal) {
  const chain = chainOf(name);
  const levels = await levelsOf(scopeKey(name), signal);
  return schema.settings.flatMap((setting) => {
    const said = levels.map(({settings}, i) => ({value: valueIn(settings, setting), from: chain[i]})).filter(({value}) => value !== undefined);
    if (setting.isMap) return entriesIn(setting, said);
    return said.length ? {path: setting.path, ...said.at(-1), hidden: said.slice(0, -1)} : [];
  });
}

/** A map's entries come from several scopes, unless one takes back what is above it. */
function entriesIn({path}, said) {
  const own = said.slice(said.findLastIndex(({value}) => value === UNSET) + 1);
  const leaves = new Map();
  for (const {value, from} of own) {
    for (const [name, text] of Object.entries(value)) {
      const before = leaves.get(name);
      leaves.set(name, {path: `${path}[${JSON.stringify(name)}]`, value: text, from, hidden: before ? [...before.hidden, before] : []});
    }
  }
  return own.length || !said.length ? [...leaves.values()] : [{path, ...said.at(-1), hidden: []}];
}
