/** @module-tag slow */

import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expectAccessible } from '@synod/test-support/axe';
import { useBrowser } from '@synod/test-support/browser';
import { emptyDirectory, synod } from '@synod/test-support/command/synod';
import type { Page } from 'playwright-core';
import { describe, expect, it } from 'vitest';

const open = useBrowser();
const WITHIN = { timeout: 90_000 };

const reads = (page: Page, part: string) => expect.poll(() => page.locator(part).textContent(), WITHIN);

describe('the tours', { tags: 'exhaustive', timeout: 300_000 }, () => {
  it('an exported counterexample has the same explanation as the terminal', async (context) => {
    const directory = await emptyDirectory();
    const file = join(directory, 'found.json');
    const html = join(directory, 'found.html');
    await synod('check', '3pc', '--partition', '--nodes', '2', '--save', file);
    await synod('inspect', file, '--export', 'html', '--out', html);
    const { page } = await open(context, pathToFileURL(html).href);
    await reads(page, '.headline').toContain('c committed');
    const printed = (await synod('replay', file)).out.replaceAll(/ +/g, ' ');
    const shown = await page.locator('.headline, .why-text, .why h2, .why td, .why-step').allTextContents();
    expect(shown.length).toBeGreaterThan(10);
    for (const text of shown) expect(printed).toContain(text);
    await expectAccessible(page);
  });
});
