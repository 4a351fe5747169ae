// Sign-in and the access screen in Chromium. Started by provider_test.py.

import assert from 'node:assert/strict';
import {execFileSync, spawn} from 'node:child_process';
import {once} from 'node:events';
import {test} from 'node:test';
import {checkThemes, open, ready} from './browser.mjs';

const {WRIT_URL: url, WRIT_OTHER_URL: other, WRIT_ISSUER: issuer, WRIT_PROGRAM: program, WRIT_CONFIDENTIAL_URL: confidential} = process.env;
const writ = (token, ...words) => execFileSync(program, words, {encoding: 'utf8', stdio: 'pipe', env: {...process.env, WRIT_TOKEN: token}});
const prepare = (page) => page.setDefaultTimeout(60_000);
const press = (where, name) => where.getByRole('button', {name, exact: true}).click();

async function atProvider(page, name) {
  await page.locator('[name=login]').fill(name);
  await page.locator('[name=password]').fill('any');
  await press(page, 'Sign-in');
  await press(page, 'Continue');
}

async function signIn(name, path, at = url) {
  const {page} = await open(path, {at, prepare});
  const callback = page.waitForRequest(/\/auth\/callback\?/);
  await page.getByRole('link', {name: /Sign in with/}).click();
  await atProvider(page, name);
  await page.waitForURL(`${at}/console/${path}`);
  await ready(page);
  return {page, callback: await callback};
}

test('a session works on every server, from no other origin, and until sign-out', async () => {
  const {page, callback} = await signIn('ann', 'changes?actor=root');
  assert.equal(await page.evaluate(() => document.cookie), '');
  await page.goto(`${other}/console/`);
  await page.getByRole('button', {name: 'ann@example.com'}).waitFor();

  assert.match(await (await page.goto(callback.url())).text(), /state was already used/);
  const withCookie = await fetch(callback.url().replace('//localhost', '//127.0.0.1'), {headers: {cookie: await callback.headerValue('cookie')}});
  assert.match(await withCookie.text(), /code was already used/);

  // Another port is the same site, so the browser sends the cookie. The provider is another site.
  for (const [origin, status] of [[`${other}/healthz`, 403], [`${issuer}/jwks`, 401]]) {
    await page.goto(origin);
    const response = page.waitForResponse(`${url}/apis`);
    await page.evaluate((target) => { location.href = target; }, `${url}/apis`);
    assert.equal((await response).status(), status);
    await page.waitForURL(`${url}/apis`);
  }

  await page.goto(`${url}/console/`);
  await press(page, 'ann@example.com');
  await press(page, 'Sign out');
  await page.getByRole('link', {name: /Sign in with/}).waitFor();
  await page.getByText('Or use a token.').waitFor();
  await checkThemes(page, 'sso');
  assert.deepEqual(await page.context().cookies(url), []);
});

test('a confidential client signs in, and a person without a role learns why', async () => {
  const {page} = await signIn('eve', '', confidential);
  await page.getByText(/eve@example.com.*has no role/).waitFor();
  await page.getByRole('link', {name: /Sign in with/}).waitFor();
});

test('an admin grants, issues and revokes, and sees the past', async () => {
  const {page} = await signIn('ann', 'access');
  const dialog = page.getByRole('dialog');
  const row = page.getByRole('row', {name: /<b>data<\/b>/});
  await press(page, 'Grant a role');
  await dialog.getByLabel('Name', {exact: true}).fill('<b>data</b>');
  await dialog.getByLabel('Role').selectOption('editor');
  await dialog.getByLabel('Scope').fill('staging');
  await press(dialog, 'Grant');
  await dialog.getByText(/needs the role admin on staging/).waitFor();
  await checkThemes(page, 'access_grant');
  await dialog.getByLabel('Scope').fill('production/recsys');
  await dialog.getByLabel('Reason').fill('new team');
  await press(dialog, 'Grant');
  assert.match(await row.innerText(), /editor\s+production\/recsys\s+ann@example.com/);
  assert.match(writ(process.env.WRIT_TOKEN, 'log'), /new team/);

  await press(page, 'Create a token');
  await dialog.getByLabel('Name', {exact: true}).fill('deploy');
  await dialog.getByLabel('Scope').fill('production');
  await press(dialog, 'Create');
  const secret = await dialog.locator('pre').innerText();
  assert.match(writ(secret, 'whoami'), /issued by\s+ann@example.com/);
  await press(dialog, 'Close');
  await ready(page);
  await page.getByRole('row', {name: /deploy.*The token expires/}).waitFor();
  await checkThemes(page, 'access');
  const then = new Date().toISOString();

  for (const [one, label] of [[page.getByRole('row', {name: /deploy/}), 'Revoke token'], [row, 'Revoke role']]) {
    await press(one, label);
    await press(dialog, 'Revoke');
    await dialog.waitFor({state: 'detached'});
    await one.waitFor({state: 'detached'});
  }
  assert.throws(() => writ(secret, 'whoami'), /revoked/);
  await page.setViewportSize({width: 320, height: 700});
  assert.ok(await page.evaluate(() => document.documentElement.scrollWidth) <= 320);
  await page.goto(`${url}/console/access?at=${then}`);
  await row.waitFor();
  assert.equal(await row.getByRole('button').count(), 0);
});

test('a grant on a protected scope leads to a proposal', async () => {
  writ(process.env.WRIT_TOKEN, 'protect', '-d', 'production', '-p', 'bank', '--approvals', '1', '-m', 'audited');
  const {page} = await signIn('ann', 'access?scope=production/bank');
  const dialog = page.getByRole('dialog');
  await press(page, 'Grant a role');
  await dialog.getByLabel('Name', {exact: true}).fill('tellers');
  await press(dialog, 'Grant');
  await dialog.getByText(/needs approval/).waitFor();
  await dialog.getByLabel('Reason').fill('new tellers');
  await press(dialog, 'Grant');
  await page.getByRole('link', {name: /waits for approval/}).waitFor();
  assert.match(writ(process.env.WRIT_TOKEN, 'proposals'), /new tellers/);
  assert.doesNotMatch(writ(process.env.WRIT_TOKEN, 'grants'), /tellers/);
  writ(process.env.WRIT_TOKEN, 'unprotect', '-d', 'production', '-p', 'bank', '--emergency', '-m', 'done');
});

test('writ login is confirmed in the browser', async (context) => {
  const login = spawn(program, ['login'], {env: {...process.env, WRIT_TOKEN: ''}});
  context.after(() => login.kill());
  const ended = once(login, 'exit');
  let prompt = '';
  await new Promise((resolve) => { login.stderr.on('data', (data) => (prompt += data).includes('\n') && resolve()); });
  const {page} = await open('', {prepare});
  await page.goto(prompt.match(/open (\S+)/)[1]);
  await press(page, 'Continue');
  await atProvider(page, 'bob');
  assert.equal((await ended)[0], 0);
});
