/** @module-tag exhaustive */

import { startInspector } from '@synod/inspector';
import { publishTrace } from '@synod/inspector/publisher';
import { expectAccessible } from '@synod/test-support/axe';
import { useBrowser } from '@synod/test-support/browser';
import { expect, it, onTestFinished } from 'vitest';
import { openShop } from './stuck-shop.ts';

const open = useBrowser();

it('the page opens on the transactions of a dead coordinator, which leave when it returns', async (context) => {
  const { nodes, time, block, order, restart, close } = await openShop('two-phase');
  const inspector = await startInspector();
  onTestFinished(async () => void (await Promise.all([inspector.stop(), close()])));
  await block(2);
  for (const { system } of [nodes.depot, nodes.bank]) {
    const { publishUrl: url, publisherToken: token } = inspector;
    onTestFinished(publishTrace({ url, token, node: system.node, trace$: system.trace$ }).stop);
  }
  const { page, complaints } = await open(context, inspector.newUrl());
  const text = (selector: string) =>
    expect.poll(async () => {
      await Promise.all([order('depot'), time.advance(1_000)]);
      return (await page.locator(selector).allTextContents()).join('\n');
    });

  await text('.in-doubt-summary').toBe('2 transactions in doubt. Reported by bank and depot. No report from shop.');
  await text('.in-doubt-list tbody tr').toMatch(/ledger@bankprepared\.blocked blocked1 h.*shop/);
  await page.getByRole('button', { name: 'stock@depot' }).last().click();
  await page.getByLabel('Chart of stock@depot').locator('.chart .active[data-state$="prepared.blocked"]').waitFor();
  await expectAccessible(page);

  await restart('shop');
  await text('.transactions').toBe('No transactions in doubt. Reported by bank and depot.');
  await text('.pane.side').toMatch(
    /already runs.*depot has 2 transactions in doubt, and waits for shop\..*depot has no transactions/s,
  );
  expect(complaints).toEqual([]);
});
