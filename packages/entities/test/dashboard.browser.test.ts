/** @module-tag slow */

import { startInspector } from '@synod/inspector';
import { publishTrace } from '@synod/inspector/publisher';
import { expectAccessible } from '@synod/test-support/axe';
import { useBrowser } from '@synod/test-support/browser';
import { expect, it, onTestFinished } from 'vitest';
import { openStuckOrders } from './stuck-orders.ts';

const open = useBrowser();

it('the dashboard explains each stuck order, and resumes those with one error', {
  tags: 'exhaustive',
}, async (context) => {
  const { system, orders } = await openStuckOrders(21);
  const inspector = await startInspector();
  const { publishUrl: url, publisherToken: token } = inspector;
  const entities = { history: true, actions: true };
  const publisher = publishTrace({ url, token, node: system.node, trace$: system.trace$, entities });
  onTestFinished(async () => void (await Promise.all([publisher.stop(), inspector.stop(), system.kill()])));
  const { page, complaints } = await open(context, inspector.newUrl({ faults: true }));
  const text = (selector: string) => expect.poll(() => page.locator(selector).first().textContent());
  const click = (name: RegExp) => page.getByRole('button', { name }).first().click();
  const firstRow = '.entity-rows tbody tr';

  await text('.dashboard-headline h2').toBe('30 orders are parked, 1 stranded and 1 retrying.');
  for (const [button, explanation] of [
    [/^30 parked oldest \d+ min/, /^48.*parked: \w+ failed once: gateway answered 503/s],
    [/^1 stranded/, /^1001.*the stored state does not fit/s],
    [/^30 parked in paying/, /^48.*parked: \w+ failed once: gateway answered 503/s],
    [/^printing 1 longest 4\d min/, /^1003.*the result of printLabel/s],
    [/^paid 4/, /^1004.*delivery of ADD to invoice\/may \(shop has not opened/s],
    [/^1 basket/, /^1001.*parked: the stored state does not fit.*"basket"/s],
    [/^held 1/, /^1005.*a timer in 299 days/s],
    [/^cart 4/, /^1002.*PAY \[canPay\] or HOLD; PAY was refused/s],
  ] as const) {
    await click(button);
    await text(firstRow).toMatch(explanation);
  }
  await expectAccessible(page);
  await click(/^1002$/);
  await text('.entity-panel').toMatch(/Refused.*canPay/);
  const overflow = () =>
    page
      .locator('.counts-frame')
      .evaluate((frame) => frame.scrollWidth - frame.clientWidth + frame.scrollHeight - frame.clientHeight);
  await expect.poll(overflow).toBe(0);
  await page.keyboard.press('t');
  await expectAccessible(page);
  await page.keyboard.press('Escape');

  await click(/^30 gateway/);
  await page.keyboard.press('/');
  await page.keyboard.type('country:UK\n');
  await page.waitForURL(/where=country/);
  // A search by a field is exact or fails, and the stranded order has no fields.
  await text('.entity-list [role=alert]').toContain('cannot judge the entity order "1001"');
  await orders.get('1001').delete();
  await page.reload();
  await click(/^Resume all/);
  await text('dialog[open] h3').toBe('Resume 10 orders');
  await click(/^Resume$/);
  await text('dialog[open] [role=status]').toBe('Resumed 10 of 10.');
  await click(/^Close$/);
  await text('.dashboard-headline h2').toBe('20 orders are parked and 1 retrying.');
  const operators = [];
  for await (const { kind, by } of orders.get('4818').history()) if (kind === 'resumed') operators.push(by);
  expect(operators).toEqual(['inspector at 127.0.0.1']);

  await click(/^Trace$/);
  await text('.page').toContain('order/1003');
  await text('.page').not.toContain('order.owner');
  await page.getByLabel('Show internal actors').check();
  await text('.page').toContain('order.owner');
  expect(inspector.world.shop?.actors['order/1003@shop']?.context).toMatchObject({ id: 1003, phone: '(secret)' });
  expect(complaints).toEqual([]);
});
