// Shows the server's Warning headers, such as lost events or stale settings, above the page.

import {h} from './dom.js';

/** @type {Map<string, string[]>} The warnings of the latest response to each path. */
const current = new Map();
let page = location.href;

/** Empty and hidden while there is no warning. */
export const warningBanner = h('div', {class: 'server-warnings', 'aria-live': 'assertive', hidden: true});

/**
 * @param {string} path What was requested.
 * @param {Response} response
 * @return {Response} The same response.
 */
export function showWarnings(path, response) {
  if (page !== location.href) current.clear();
  page = location.href;
  const quoted = (response.headers.get('Warning') ?? '').matchAll(/"((?:[^"\\]|\\.)*)"/g);
  current.set(path, [...quoted].map((match) => match[1].replace(/\\(.)/g, '$1')));
  const warnings = [...new Set([...current.values()].flat())];
  if (warningBanner.textContent !== warnings.join('')) warningBanner.replaceChildren(...warnings.map((text) => h('p', {}, text)));
  warningBanner.hidden = warnings.length === 0;
  return response;
}
