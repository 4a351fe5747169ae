// Single sign-on. The session is an HttpOnly cookie, which scripts never see.

import {HOME, SERVER} from './address.js';
import {get} from './api.js';
import {h} from './dom.js';
import {texts} from './texts.js';

/**
 * A link that signs in and returns to this screen; null if the server offers none.
 * @returns {Promise<HTMLElement | null>}
 */
export async function ssoLink() {
  const config = await get('auth/config').catch(() => ({}));
  if (!config.console) return null;
  const address = new URL('auth/login', SERVER);
  address.searchParams.set('next', location.pathname.slice(HOME.pathname.length) + location.search);
  return h('a', {class: 'button primary', href: address.href}, texts.access.signInWith(new URL(config.issuer).host));
}

/** @param {{principal?: string}} me */
export const usesSso = (me) => Boolean(me.principal?.startsWith('oidc:'));

export const endSession = () => get('auth/logout');
