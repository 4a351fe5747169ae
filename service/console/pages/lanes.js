// Values over time: a lane for each scope, a bar for each value.

import {toChange} from './address.js';
import {h} from './dom.js';
import {UNSET, entryOf, leafOf, plain, valueOf} from './schema.js';
import {texts} from './texts.js';
import {absolute, short} from './time.js';

/** The values of a scope over time, from its changes, oldest first: `[{time, position, actor, reason, value}]`. */
export function stepsOf(changes, setting) {
  const steps = [];
  let value;
  for (const change of changes) {
    const leaves = (change.leaves ?? []).filter(({path, aspect}) => !aspect && leafOf(path) === setting.path);
    if (!leaves.length) continue;
    const before = steps.length === 0 ? folded(undefined, leaves, 'before') : undefined;
    if (before !== undefined) steps.push({time: 0, value: value = before});
    value = folded(value, leaves, 'after');
    steps.push({...change, time: Date.parse(change.time), value});
  }
  return steps;
}

/** A value after one side of a change was applied to it; maps are changed entry by entry. */
function folded(value, leaves, side) {
  for (const leaf of leaves) {
    const entry = entryOf(leaf.path);
    const said = valueOf(leaf[side]);
    if (entry === null) {
      value = said;
      continue;
    }
    const entries = typeof value === 'object' ? {...value} : {};
    if (said === undefined) delete entries[entry];
    else entries[entry] = said;
    value = Object.keys(entries).length ? entries : undefined;
  }
  return value;
}

/** Positions depend half on time and half on order, so that a busy hour is readable beside a quiet year. */
function scaleOf(times, end) {
  const moments = [...new Set([...times, end])].sort((a, b) => a - b);
  const [first] = moments;
  const place = new Map(moments.map((time, i) =>
    [time, 50 * (i / Math.max(moments.length - 1, 1) + (time - first) / Math.max(end - first, 1))]));
  return {moments, place};
}

/** `lanes`: `[{label, level, steps}]`. `end` is now, or the moment that is looked at. */
export function drawLanes(lanes, end) {
  const times = lanes.flatMap(({steps}) => steps.map(({time}) => time)).filter(Boolean);
  if (!times.length) return null;
  const {moments, place} = scaleOf(times, end);
  const span = end - moments[0];
  let last = -Infinity;
  const ticks = moments.slice(0, -1).filter((time) => place.get(time) - last >= 14 && place.get(time) < 92 && ((last = place.get(time)), true));
  return h('div', {class: 'lanes'},
      lanes.map(({label, level, steps, strong, note}) => h('div', {class: `lane ${strong ? 'is-strong' : ''}`},
          h('div', {class: 'lane-name'}, label),
          note ? h('div', {class: 'track hint'}, note) : h('ol', {class: 'track'}, steps.map((step, i) => {
            if (step.value === undefined) return null;
            const until = steps[i + 1]?.time ?? end;
            const from = place.get(step.time) ?? 0;
            const words = texts.segment(plain(step.value), step.time ? absolute(step.time) : texts.earlier, until === end ? texts.now : absolute(until));
            const classes = `bar level-${step.level ?? level} ${step.value === UNSET ? 'is-unset' : ''} ${step.until ? 'is-exception' : ''}`;
            return h('li', {class: classes, vars: {'--from': `${from}%`, '--size': `${place.get(until) - from}%`}},
                step.position ? h('a', {href: toChange(step.position), title: words, 'aria-label': words}, plain(step.value))
                    : h('span', {title: words}, plain(step.value)));
          })))),
      h('div', {class: 'lane axis', 'aria-hidden': 'true'}, h('div', {class: 'lane-name'}),
          h('div', {class: 'track'}, ticks.map((time) => h('span', {class: 'tick', vars: {'--from': `${place.get(time)}%`}}, short(time, span))),
              h('span', {class: 'tick is-end'}, texts.now))));
}
