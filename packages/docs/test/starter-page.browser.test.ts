/** @module-tag exhaustive */

// The starter's page and its dashboard, as `npm start` serves them.
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { useBrowser } from '@synod/test-support/browser';
import { afterAll, expect, it } from 'vitest';
import { uninstall } from './support/project.ts';
import { outputOf, shopFolder, startShop } from './support/shop.ts';

afterAll(uninstall);
const open = useBrowser();

const AS_BOB = { authorization: 'Bearer bob' };

it('a customer starts one order, stays signed in, and pays only the total that he saw', async (context) => {
  const folder = await shopFolder();
  await outputOf(folder, 'vite build');
  const { url, json } = await startShop(folder);
  await json('PUT', 'of-ann');
  const { page } = await open(context, url);
  const link = (name: string | RegExp) => page.getByRole('link', { name, exact: true });
  const panels = () => page.locator('.panel').evaluateAll((all) => all.map((each) => each.ariaLabel));
  const ordersOfBob = async () => ((await json('GET', '-?list=mine', undefined, AS_BOB)) as { items: unknown[] }).items;
  let creations = 0;
  page.on('response', (response) => void (response.request().method() === 'PUT' && creations++));
  await link('Bob').click();
  await page.getByText('There are no orders yet.').waitFor();

  await page.route(/\?order=/, async (route) => {
    await expect.poll(() => creations).toBeGreaterThan(1);
    await route.fallback();
  });
  // The second click comes after the answer to the first, while the order's page is still loading.
  await page.evaluate(() => {
    const button = document.querySelector('button') as HTMLButtonElement;
    button.click();
    addEventListener('beforeunload', () => setTimeout(() => button.click(), 50), { once: true });
  });
  await page.getByRole('button', { name: 'Add Green tea' }).click();
  expect([await panels(), (await ordersOfBob()).length]).toEqual([['Bob'], 1]);

  const id = new URL(page.url()).searchParams.get('order') ?? '';
  const delayPay = async (route: { fallback(): Promise<void> }) => {
    await json('POST', id, { type: 'ADD', item: 'pot' }, AS_BOB);
    await route.fallback();
  };
  await page.locator('[data-pending="0"] .total', { hasText: '8.50' }).waitFor();
  await page.route(`**/api/orders/${id}`, delayPay, { times: 1 });
  await page.getByRole('button', { name: 'Pay' }).click();
  await page.getByRole('alert').getByText('The total has changed').waitFor();
  await page.locator('[data-state=cart] ~ ul .total', { hasText: '42.50' }).waitFor();
  await page.getByRole('button', { name: 'Pay' }).click();
  await page.locator('[data-state=paid]').waitFor();

  await link('Orders').click();
  await link(`Order ${id}`).click();
  await page.locator('[data-state=paid] strong').waitFor();
  expect(await panels()).toEqual(['Bob']);

  await page.route('**/api/orders/-*', (route) => route.fulfill({ status: 500 }));
  await link('Orders').click();
  await page.getByRole('alert').getByText('This list may be incomplete').waitFor();
});

it('the printed dashboard resumes a parked order', { timeout: 240_000 }, async (context) => {
  const folder = await shopFolder();
  const file = join(folder, 'order.ts');
  const bug = "50: { guard: () => { if (process.env.BUG) throw new Error('planted bug'); return false; } }";
  await writeFile(file, (await readFile(file, 'utf8')).replace("day: 'expired'", `$&, ${bug}`));
  await outputOf(folder, 'synod shape');
  const buggy = await startShop(folder, '', { BUG: 'yes' });
  await buggy.request('PUT', 'broken');
  await expect.poll(buggy.output, { timeout: 120_000, interval: 500 }).toContain('is parked');
  await buggy.kill('SIGTERM');

  const { output } = await startShop(folder);
  const { page } = await open(context, /dashboard is at (\S+)/.exec(output())?.[1] ?? '');
  await page.getByRole('button', { name: 'broken' }).click();
  await page.getByRole('button', { name: 'Resume', exact: true }).click();
  await page.getByText('Resumed order broken.').waitFor();
});
