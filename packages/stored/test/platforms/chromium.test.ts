/** @module-tag exhaustive */

import { fileURLToPath } from 'node:url';
import { useBrowser } from '@synod/test-support/browser';
import { bundleForBrowser, serveBundle } from '@synod/test-support/bundle';
import { expect, it } from 'vitest';
import { EXPECTED_REPORT } from './scenario.ts';

const open = useBrowser();

it('a stored machine on IndexedDB passes testRows, runs the scenario, and takes events from two tabs', async (context) => {
  const { code, warnings } = await bundleForBrowser(fileURLToPath(new URL('indexeddb-page.ts', import.meta.url)));
  expect(warnings).toEqual([]);
  const { page, complaints } = await open(context, await serveBundle(code));
  expect(await page.evaluate('report()')).toEqual(EXPECTED_REPORT);

  const second = await page.context().newPage();
  await second.goto(page.url());
  const name = crypto.randomUUID();
  await Promise.all([page, second].map((tab) => tab.evaluate(`add('${name}', 100)`))).finally(() => second.close());
  expect(await page.evaluate(`add('${name}', 0)`)).toBe(200);
  expect(complaints).toEqual([]);
});
