/** @module-tag slow */

import { PAGE_TIMEOUT_MS, showView, useBrowser, viewChoices } from '@synod/test-support/browser';
import { emptyDirectory, runCluster } from '@synod/test-support/command/synod';
import { expect, it, vi } from 'vitest';

const open = useBrowser();

it('a user kills the leader with its button, sees a new leader, and restarts the old one', {
  tags: 'exhaustive',
}, async (context) => {
  const cluster = await runCluster(await emptyDirectory());
  const url = (await cluster.synod('inspect')).out.trim();
  const { page, complaints } = await open(context, url);
  const leaders = () =>
    page
      .locator('.chip[data-in="raft.leader"]')
      .evaluateAll((chips) => chips.map((chip) => chip.getAttribute('data-node') ?? ''));
  // Wait until page and cluster agree; a busy machine may have several elections meanwhile.
  const first = await vi.waitUntil(async () => {
    const led = await cluster.leader();
    const shown = await leaders();
    return shown.length === 1 && shown[0] === led && led;
  }, PAGE_TIMEOUT_MS);

  await page.getByRole('button', { name: `Kill ${first}`, exact: true }).click();
  await expect.poll(() => page.locator(`nav [data-node=${first}]`).getAttribute('data-up')).toBe('false');
  await expect.poll(async () => (await leaders()).filter((node) => node !== first).length).toBe(1);

  await page.getByRole('button', { name: `Restart ${first}`, exact: true }).click();
  const lit = page.locator(`.chip[data-node=${first}][data-in^="raft."]`);
  await expect.poll(() => lit.count()).toBeGreaterThan(0);
  await expect.poll(async () => (await cluster.nodes()).every(({ up }) => up)).toBe(true);

  // Rewind to when the node was down. No view may show later events.
  await page.keyboard.press('Home');
  const side = page.locator('.pane.side');
  await showView(page, 'Events');
  await side.getByRole('combobox', { name: 'Filter' }).fill(`node:${first} type:note NODE_DOWN`);
  await side.locator('.event', { hasText: 'NODE_DOWN' }).first().click();
  await expect.poll(() => page.locator(`nav [data-node=${first}]`).getAttribute('data-up')).toBe('false');
  const middle = page.locator('.pane.middle');
  const tabs = await viewChoices(page, 'middle').allTextContents();
  expect(tabs).toEqual(['Charts', 'Space–time', 'Logs', 'Topology', 'Requests', 'Events', 'State', 'Statistics']);
  for (const name of tabs) {
    await showView(page, name, 'middle');
    await expect.poll(() => middle.locator('.view').textContent()).not.toBe('');
  }
  await showView(page, 'Charts', 'middle');
  await page.locator('.overview .gone').waitFor();
  expect(await page.locator('.overview .gone').getAttribute('data-node')).toBe(first);
  await page.getByRole('button', { name: 'Go live' }).click();
  await expect.poll(() => page.locator(`nav [data-node=${first}]`).getAttribute('data-up')).toBe('true');
  expect(complaints).toEqual([]);
  expect((await cluster.stop()).code).toBe(0);
});
