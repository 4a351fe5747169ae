// A real OpenID provider (oidc-provider) on loopback. Prints its URL. Any name signs in; `ann` and `bob` are in the group `ml`.

import {generateKeyPairSync} from 'node:crypto';
import {once} from 'node:events';
import {createServer} from 'node:http';
import Provider from 'oidc-provider';

const server = createServer().listen(0, '127.0.0.1');
await once(server, 'listening');
const issuer = `http://127.0.0.1:${server.address().port}`;

// A native client may redirect to any port of its loopback address.
const client = {application_type: 'native', redirect_uris: ['http://localhost/auth/callback']};
const provider = new Provider(issuer, {
  clients: [
    {...client, client_id: 'writ', token_endpoint_auth_method: 'none',
      grant_types: ['authorization_code', 'refresh_token', 'urn:ietf:params:oauth:grant-type:device_code']},
    {...client, client_id: 'confidential', client_secret: 'a+secret:with/signs'},
  ],
  jwks: {keys: [generateKeyPairSync('rsa', {modulusLength: 2048}).privateKey.export({format: 'jwk'})]},
  cookies: {keys: ['only for tests']},
  claims: {email: ['email', 'email_verified'], profile: ['groups']},
  conformIdTokenClaims: false,
  features: {deviceFlow: {enabled: true}},
  pkce: {required: () => true},
  findAccount: (_, name) => ({
    accountId: name,
    claims: () => ({sub: name, email: `${name}@example.com`, email_verified: true,
      // Enough groups for several cookies.
      groups: ['ann', 'bob'].includes(name) ? ['ml', ...Array.from({length: 300}, (__, i) => `another-group-${i}`)] : []}),
  }),
});
// Its pages import a font from the internet.
provider.use(async (context, next) => {
  await next();
  if (typeof context.body === 'string') context.body = context.body.replace(/@import url\([^)]*\);/g, '');
});
server.on('request', provider.callback());
console.log(issuer);
process.stdin.on('end', () => process.exit()).resume();
