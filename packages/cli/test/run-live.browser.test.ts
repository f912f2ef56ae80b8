/** @module-tag exhaustive */

import { join } from 'node:path';
import { useBrowser } from '@synod/test-support/browser';
import { emptyDirectory, startCommand, WITHIN } from '@synod/test-support/command/synod';
import { expect, it } from 'vitest';

const open = useBrowser();

async function run(...args: string[]) {
  const data = join(await emptyDirectory(), 'data');
  const launcher = startCommand(['run', ...args, '--seed', '1', '--port', '0', '--data', data]);
  const [, url = ''] = await launcher.saw(/^Inspector +(\S+)\n/m);
  return { launcher, url };
}

it('the page of a mutex has its title, a headline that keeps up, and one holder at a time', async (context) => {
  const { url } = await run('maekawa', '--nodes', '3');
  const { page } = await open(context, url);
  await page.getByText("Maekawa's mutual exclusion · 3 nodes").waitFor();
  await expect.poll(() => page.title(), WITHIN).toBe("Maekawa's mutual exclusion · Synod inspector");
  const counts = await page.getByRole('navigation', { name: 'Nodes' }).evaluateHandle((list) => {
    const seen = new Set<number>();
    const holders = () => [...list.querySelectorAll('li')].filter((item) => item.textContent.includes('critical'));
    const all = { subtree: true, childList: true, characterData: true };
    new MutationObserver(() => seen.add(holders().length)).observe(list, all);
    return seen;
  });
  await expect.poll(() => page.locator('.narrator-time').textContent(), WITHIN).toMatch(/^0:[2-5]\d|^[1-9]/);
  expect(await counts.evaluate((seen) => Math.max(...seen))).toBe(1);
});

it('the terminal and a later page say that the requests have ended', async (context) => {
  const { launcher, url } = await run('replicated-commit');
  await launcher.saw(/The simulation's requests have ended; the nodes run on\./);
  const { page } = await open(context, url);
  await expect.poll(() => page.getByRole('banner').textContent(), WITHIN).toContain('requests have ended');
});
