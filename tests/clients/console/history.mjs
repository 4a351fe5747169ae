// The test data: who changed which settings, and why.

import {request as post} from 'node:http';

const value = (kind, text) => ({state: 'SETTING_STATE_VALUE', [`${kind}Value`]: text});
const quantity = (text) => value('quantity', text);
const entries = (map) => ({state: 'SETTING_STATE_VALUE', mapValue: {entries: map}});
export const gpus = (number) => ({taskResource: {max: {gpu: quantity(number)}}});

const INSTANCE = {
  run: {defaultQueue: value('string', 'default'), maxActionConcurrency: value('int', '64')},
  taskResource: {min: {cpu: quantity('500m'), memory: quantity('1Gi')}, max: {gpu: quantity('4'), memory: quantity('64Gi')}},
  labels: entries({'cost-center': 'platform'}),
};
const PRODUCTION = {
  run: {defaultQueue: value('string', 'production')},
  taskResource: {max: {gpu: quantity('16'), memory: {state: 'SETTING_STATE_UNSET'}}},
  labels: entries({tier: 'gold'}),
};

/** Each record in turn: `[scope, settings, reason]`. */
export const HISTORY = [
  [{}, INSTANCE, 'What every team begins with'],
  [{domain: 'production'}, {...PRODUCTION, taskResource: gpus('8').taskResource}, 'Production trains on eight'],
  [{domain: 'production', project: 'recsys'}, {run: {runBaseDir: value('string', 's3://acme-recsys-production/runs')}, labels: entries({team: 'recsys'})}, ''],
  [{domain: 'development', project: 'a-project-with-a-name-that-is-as-long-as-names-may-ever-become'}, gpus('1'), 'Enough to try things'],
  [{domain: 'production'}, PRODUCTION, 'Larger models need 16 GPUs'],
];

/** `reason` and `token` may be absent. */
export async function call(url, path, request, {reason, token, method = 'POST', type = 'application/json'} = {}) {
  const response = await fetch(`${url}/${path}`, {method, body: JSON.stringify(request),
    headers: {'Content-Type': type, ...(reason && {'Writ-Reason': Buffer.from(reason).toString('latin1')}), ...(token && {Authorization: `Bearer ${token}`})}});
  if (!response.ok) throw new Error(`${path}: ${await response.text()}`);
  return response.json();
}

export async function write(url, history = HISTORY, token = '') {
  const versions = new Map();
  for (const [key, settings, reason] of history) {
    const name = JSON.stringify(key);
    const version = versions.get(name) ?? 0;
    const method = version ? 'UpdateSettings' : 'CreateSettings';
    await call(url, `flyteidl2.settings.SettingsService/${method}`, {key, settings, ...(version && {version: String(version)})}, {reason, token});
    versions.set(name, version + 1);
  }
}

/** What a scope itself says now. */
export const ownOf = (url, key) =>
  call(url, 'flyteidl2.settings.SettingsService/GetSettingsForEdit', {key}).then(({levels}) => ({settings: {}, ...levels.at(-1)}));

/** 10,000 scopes: the instance, 33 domains, and 302 projects in each. */
export async function writeMany(url) {
  const records = [[{}, INSTANCE]];
  for (let region = 0; region < 33; ++region) {
    const domain = `region-${region}`;
    records.push([{domain}, gpus(String(region + 1))]);
    for (let team = 0; team < 302; ++team)
      records.push([{domain, project: `team-${team}`}, {taskResource: {max: {cpu: quantity(String(team % 64 + 1))}}, labels: entries({team: `team-${team}`})}]);
  }
  // fetch would take several times the CPU.
  const create = ([key, settings]) => new Promise((resolve, reject) => {
    post(`${url}/flyteidl2.settings.SettingsService/CreateSettings`, {method: 'POST', headers: {'Content-Type': 'application/json'}}, (response) => {
      response.resume().on('end', () => (response.statusCode === 200 ? resolve() : reject(new Error(`CreateSettings: ${response.statusCode}`))));
    }).on('error', reject).end(JSON.stringify({key, settings}));
  });
  const writer = async () => {
    for (let record; (record = records.pop());) await create(record);
  };
  await Promise.all(Array.from({length: 32}, writer));
}

/** A note that was changed once, a longer one that belongs to it, and a task that waits for a clean-up. */
export async function writeResources(url) {
  const notes = 'apis/acme.example/v1/namespaces/research/notes';
  const owner = {apiVersion: 'acme.example/v1', kind: 'Note', name: 'gpu-budget'};
  await call(url, notes, {metadata: {name: owner.name, labels: {team: 'recsys'}}, spec: {topic: 'budget', text: 'Eight GPUs until spring'}},
      {reason: 'Agreed in the review'});
  await call(url, notes, {metadata: {name: 'how-it-was-decided', ownerReferences: [owner]}, spec: {topic: 'minutes', text: 'Who was there:\n- platform\n- recsys\n'}});
  await call(url, `${notes}/${owner.name}`, {spec: {text: 'Sixteen GPUs until spring'}},
      {reason: 'The new machines are here', method: 'PATCH', type: 'application/merge-patch+json'});
  await call(url, 'apis/acme.example/v1/namespaces/research:nightly/tasks', {metadata: {name: 'clean-up'}});
}
