// The plans that can be reviewed: edits of a scope, undoing one change of it, or going back to an
// earlier version.
//
// A plan has `read`, which returns the current `{version, settings, conflicts, isDone}`, `write`,
// `settle` for conflicts, and `command`, the same as a command line.

import {scopeKey, scopeText} from './address.js';
import {levelsOf, revert, settingsAt, writeSettings} from './api.js';
import {commandOf, revertCommand, undoCommand} from './command_line.js';
import {applied, compared, reversed} from './edits.js';
import {isSame, valueIn} from './schema.js';

const ownOf = async (key, signal) => (await levelsOf(key, signal)).at(-1);

/** `draft`: see drafts.js. `keep` is called with the rest of it. */
export function planOfEdits(scope, draft, schema, keep = () => {}) {
  const key = scopeKey(scope);
  return {
    scope, reason: draft.reason,
    async read(signal) {
      const {settings, version = '0'} = await ownOf(key, signal);
      const {open, conflicts} = compared(draft.edits, settings, schema);
      draft.edits = open;
      keep(draft);
      return {version, settings: applied(settings, open, schema), conflicts, isDone: !open.size};
    },
    async write({version, settings}, reason) {
      const record = await writeSettings({key, settings, version}, reason);
      keep({reason: '', edits: new Map()});
      return record;
    },
    /** Drops the edit of one path, or all edits, once they are proposed. */
    drop(path) {
      if (path) draft.edits.delete(path);
      else draft.edits.clear();
      keep(draft);
    },
    /** Accepts their value, or overwrites it on purpose. */
    settle({path, now, after}, isMine) {
      if (isMine) draft.edits.set(path, {before: now, after});
      else draft.edits.delete(path);
      keep(draft);
    },
    explain(reason) {
      draft.reason = reason;
      keep(draft);
    },
    command: (reason) => commandOf(scope, draft.edits, reason),
  };
}

/** Undoes one change, and keeps later ones. */
export function planOfUndo({key, leaves, position}, schema) {
  const edits = reversed(leaves);
  const draft = {reason: '', edits};
  const plan = planOfEdits(scopeText(key), draft, schema);
  // `writ undo` refuses what was changed again since; here, somebody may have chosen what to do then.
  const isWhole = () => [...edits].every(([path, edit]) => draft.edits.get(path) === edit);
  return {...plan, command: (reason) => (isWhole() ? undoCommand(position, reason) : plan.command(reason))};
}

export function planOfRevert(scope, toVersion, schema) {
  const key = scopeKey(scope);
  return {
    scope, reason: '',
    async read(signal) {
      const [{settings: now, version}, {levels}] = await Promise.all([ownOf(key, signal), settingsAt({key, at: {version: toVersion}}, signal)]);
      const {settings = {}} = levels.at(-1);
      return {version, settings, conflicts: [], isDone: schema.settings.every((one) => isSame(valueIn(now, one), valueIn(settings, one)))};
    },
    write: ({version}, reason) => revert({key, toVersion, version}, reason),
    drop() {},
    explain() {},
    command: (reason) => revertCommand(scope, toVersion, reason),
  };
}
