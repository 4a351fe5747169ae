// The types of resources, and where the API has them.

import {get} from './api.js';

const rootOf = (group, version) => (group === 'core' ? `api/${version}` : `apis/${group}/${version}`);

/** Where the API has a type, or its objects in one namespace. `type` is as in `notes.v1.personal.example`. */
export function pathOf(type, namespace) {
  const [plural, version, ...group] = type.split('.');
  return `${rootOf(group.join('.'), version)}/${namespace ? `namespaces/${namespace}/` : ''}${plural}`;
}

/** The types of `personal.example/v1`, each with its `type`. */
export async function typesOf(apiVersion, signal) {
  const [group, version] = apiVersion.split('/');
  const {resources: all} = await get(rootOf(group, version), signal);
  return all.filter(({name}) => !name.includes('/')).map((one) => ({...one, type: `${one.name}.${version}.${group}`}));
}
