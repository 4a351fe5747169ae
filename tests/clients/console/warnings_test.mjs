// The server's Warning headers appear above the page.

import assert from 'node:assert/strict';
import {test} from 'node:test';
import {checkAccess, open} from './browser.mjs';

test('warnings are shown once each, as text, until responses no longer have them', async () => {
  let warning = '299 - "events were lost, <b>sadly</b>", 299 - "settings are \\"stale\\""';
  const prepare = (page) => page.route('**/ListScopes', async (route) => {
    const response = await route.fetch();
    await route.fulfill({response, headers: {...response.headers(), warning}});
  });
  const {page, done} = await open('', {at: process.env.WRIT_EMPTY_URL, prepare});
  const banner = page.locator('.server-warnings');
  await banner.waitFor();
  assert.deepEqual(await banner.locator('p').allTextContents(), ['events were lost, <b>sadly</b>', 'settings are "stale"']);
  await checkAccess(page);
  warning = '';
  await page.getByRole('link', {name: 'Changes', exact: true}).click();
  await banner.waitFor({state: 'hidden'});
  await page.unrouteAll({behavior: 'ignoreErrors'});
  await done();
});
