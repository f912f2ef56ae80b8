/** @module-tag exhaustive */

import { fileURLToPath } from 'node:url';
import { useBrowser } from '@synod/test-support/browser';
import { bundleForBrowser, serveBundle } from '@synod/test-support/bundle';
import { expect, it } from 'vitest';
import { EXPECTED_REPORT } from './scenario.ts';

const open = useBrowser();

it('a stored machine passes testRows and runs the scenario in Chromium, on IndexedDB', async (context) => {
  const { code, warnings } = await bundleForBrowser(fileURLToPath(new URL('indexeddb-page.ts', import.meta.url)));
  expect(warnings).toEqual([]);
  const { page, complaints } = await open(context, await serveBundle(code));
  expect(await page.evaluate('report()')).toEqual(EXPECTED_REPORT);
  expect(complaints).toEqual([]);
});
