// Two scopes, or one at two moments: the settings in effect that differ.

import {chainOf, here, scopeText, toSetting} from './address.js';
import {listScopes} from './api.js';
import {fill, h} from './dom.js';
import {sameButton} from './editing.js';
import {inEffectAt} from './in_effect.js';
import {chip, field, nameOf, scopeLink, searchForm} from './parts.js';
import {isSame, leafOf} from './schema.js';
import {texts} from './texts.js';
import {absolute, pointOf} from './time.js';

const SUGGESTED = 500;
const SIDES = ['left', 'right'];

export async function compare(context) {
  const {signal, params, at} = context;
  const sides = SIDES.map((side) => ({side, scope: scopeOf(params.get(side)), chosen: params.has(side),
    moment: params.get(`${side}_at`) ?? '', at: params.get(`${side}_at`) ? pointOf(params.get(`${side}_at`)) : at}));
  const ready = sides[1].chosen;
  const [{scopes = []}, ...found] = await Promise.all([listScopes({pageSize: SUGGESTED}, signal),
    ...ready ? sides.map((one) => inEffectAt(one.scope, one.at, signal)) : []]);
  return {title: texts.compare, content: [
    h('h1', {}, texts.compare), form(sides, scopes), ready ? differences(sides, found, context) : suggestions(sides[0].scope)]};
}

/** `*` and the instance's name mean the instance, as in other filters. */
const scopeOf = (text) => (!text || text === '*' || text === texts.instance ? '' : text);

function form(sides, scopes) {
  const read = (data) => Object.fromEntries([...data].map(([name, value]) => [name, value.trim()]));
  const [left, right] = sides.map(({scope, moment, chosen}) => [chosen ? scope || '*' : '', moment]);
  const [one, other] = sides.map(({side, scope, chosen, moment}) => h('div', {class: 'side'},
      field(side, texts.side[side], {value: chosen || side === 'left' ? nameOf(scope) : '', list: 'scopes'}),
      field(`${side}_at`, texts.moment, {value: moment, placeholder: texts.now, list: 'moments', pattern: '\\d+[smhdw]?|\\d{4}-\\d\\d.*', title: texts.badPoint})));
  return searchForm(texts.compare, read, one,
      sides[1].chosen && h('a', {class: 'button quiet', href: here({left: right[0], left_at: right[1], right: left[0] || '*', right_at: left[1]})}, texts.swap), other,
      h('datalist', {id: 'scopes'}, scopes.map(({key}) => h('option', {value: nameOf(scopeText(key))}))),
      h('datalist', {id: 'moments'}, texts.pasts.map(([value, name]) => h('option', {value}, name))));
}

/** Suggestions for a comparison: the scopes above, and the same scope in the past. */
function suggestions(scope) {
  const choice = (other, text, moment) => h('a', {class: 'button', href: here({left: scope, right: other || '*', right_at: moment})}, text);
  return h('section', {class: 'card'}, h('p', {}, fill(texts.compareWith, {scope: scopeLink(scope)})),
      h('p', {class: 'choices'}, chainOf(scope).slice(0, -1).toReversed().map((above) => choice(above, nameOf(above))),
          texts.pasts.map(([moment, name]) => choice(scope, texts.itself(name), moment))));
}

function differences(sides, found, context) {
  const [left, right] = found.map(({leaves}) => new Map(leaves.map((leaf) => [leaf.path, leaf])));
  const paths = [...new Set([...left.keys(), ...right.keys()])].filter((path) => !isSame(valueOf(left.get(path)), valueOf(right.get(path)))).sort();
  if (!paths.length) return h('p', {class: 'card nothing'}, texts.same);
  const origin = (from) => [' ', h('span', {class: 'hint'}, fill(texts.fromScope, {scope: scopeLink(from)}))];
  const cell = (leaf, scope) => h('td', {}, leaf ? [chip(leaf.value, leaf.from, scope), leaf.from !== scope && origin(leaf.from)]
      : h('span', {class: 'aside'}, texts.noValue));
  // What the left scope needs to have the values of the right one.
  const wanted = paths.map((path) => [path, {value: right.get(path)?.value, isAbove: left.get(path)?.from !== sides[0].scope || left.get(path).hidden.length > 0}]);
  return h('section', {'aria-labelledby': 'differences'}, h('div', {class: 'heading'}, h('h2', {id: 'differences'}, texts.differ(paths.length)),
      !sides[0].at && h('div', {}, sameButton(context, sides[0].scope, wanted))),
      h('table', {class: 'list comparison'},
          h('thead', {}, h('tr', {}, h('th', {scope: 'col'}, texts.setting),
              sides.map(({scope, at}) => h('th', {scope: 'col'}, scopeLink(scope), ', ', told(at))))),
          h('tbody', {}, paths.map((path) => h('tr', {},
              h('td', {}, h('a', {class: 'path', href: toSetting(leafOf(path), sides[0].scope)}, path)),
              cell(left.get(path), sides[0].scope), cell(right.get(path), sides[1].scope))))));
}

/** A map has no value as a whole: its entries are compared. */
const valueOf = (leaf) => (JSON.stringify(leaf?.value) === '{}' ? undefined : leaf?.value);

const told = (at) => (!at ? texts.now : at.position ? texts.position(at.position) : absolute(new Date(at.time)));
