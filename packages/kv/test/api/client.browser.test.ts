/** @module-tag slow */

import { fileURLToPath } from 'node:url';
import { useBrowser } from '@synod/test-support/browser';
import { bundleForBrowser } from '@synod/test-support/bundle';
import { createHttpCluster } from '@synod/test-support/kv/http-cluster';
import { expect, it, onTestFinished } from 'vitest';
import { EXPECTED_CLIENT_RESULTS } from './daily.ts';

const open = useBrowser();

it('the client bundles without warnings, and its methods work in a browser', {
  tags: 'exhaustive',
}, async (context) => {
  const { code, warnings } = await bundleForBrowser(fileURLToPath(new URL('./page.ts', import.meta.url)));
  expect(warnings).toEqual([]);
  const http = await createHttpCluster({ shards: 4 });
  onTestFinished(() => http.stop());
  const { page } = await open(context, `${http.urls[0]}/v1/status`);
  await page.addScriptTag({ content: code, type: 'module' });
  await page.waitForFunction(() => 'seen' in globalThis);
  expect(await page.evaluate(() => Reflect.get(globalThis, 'seen'))).toEqual(EXPECTED_CLIENT_RESULTS);
});
