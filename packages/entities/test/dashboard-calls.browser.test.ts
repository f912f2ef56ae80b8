/** @module-tag exhaustive */

import { startInspector } from '@synod/inspector';
import { publishTrace } from '@synod/inspector/publisher';
import { createSystem, createVirtualClock } from '@synod/runtime';
import { expectAccessible } from '@synod/test-support/axe';
import { useBrowser } from '@synod/test-support/browser';
import { expect, it, onTestFinished, type TestContext } from 'vitest';
import { assign, fromPromise, setup } from 'xstate';
import { entities } from '../src/index.ts';

const open = useBrowser();

const LONG_ID = '0b6e7c52-9f1d-4a38-b7c4-5d2e8f90a1c3';

/** Opens the dashboard of payments whose bank is down, and whose quotes have no price until `world` says so. */
async function openDashboard(context: TestContext, events: Record<string, string>) {
  const world = { hasPrice: false, hasBug: true, quotes: [] as string[] };
  const machine = setup({
    types: { context: {} as { id: string; price?: number }, input: {} as string },
    actors: {
      bank: fromPromise(() => Promise.reject(new Error('the bank answered 503'))),
      quote: fromPromise<number | undefined, string>(async ({ input }) => {
        world.quotes.push(input);
        return world.hasPrice ? 5 : undefined;
      }),
    },
  }).createMachine({
    context: ({ input }) => ({ id: input }),
    initial: 'new',
    states: {
      new: { on: { LOOP: 'refunding', ONCE: 'charging', PARK: 'capturing', QUOTE: 'quoting' } },
      refunding: { invoke: { src: 'bank', onError: 'pausingBeforeTheNextRefundAttempt' } },
      pausingBeforeTheNextRefundAttempt: { after: { 36000000: 'refunding' } },
      charging: { invoke: { src: 'bank', onError: 'stalled' } },
      stalled: { on: { RETRY: 'charging' } },
      capturing: { invoke: { src: 'bank' } },
      quoting: {
        invoke: {
          src: 'quote',
          input: ({ context }) => context.id,
          onDone: {
            target: 'quoted',
            actions: assign(({ event: { output: price } }) => {
              if (price === undefined && world.hasBug) throw new Error('the quote has no price');
              return { price: price ?? 0 };
            }),
          },
        },
      },
      quoted: {},
    },
  });
  const clock = createVirtualClock(Date.now());
  const system = await createSystem({ node: 'desk', clock, log: false });
  let running = Promise.resolve();
  const pass = (ms: number) => (running = running.then(async () => void (await clock.advance(ms))));
  const ticking = setInterval(pass, 5, 5);
  const fields = () => ({ customer: 'ann.longname@example.com', merchant: 'The Tea House of Leeds', cents: 123_450 });
  const payments = await entities({ system, name: 'payment', machine, fields, historyMs: 86_400_000 });
  for (const [id, type] of Object.entries(events)) {
    await payments.get(id).create(id);
    await payments.get(id).send({ type });
  }
  await pass(600_000);
  const inspector = await startInspector();
  const { publishUrl: url, publisherToken: token } = inspector;
  const access = { history: true, actions: true };
  const publisher = publishTrace({ url, token, node: system.node, trace$: system.trace$, entities: access });
  onTestFinished(async () => {
    await Promise.all([publisher.stop(), inspector.stop(), system.kill()]);
    clearInterval(ticking);
  });
  const { page, complaints } = await open(context, inspector.newUrl({ faults: true }));
  await page.setViewportSize({ width: 1280, height: 720 });
  return {
    ...{ page, complaints, world },
    click: (name: RegExp) => page.getByRole('button', { name }).first().click(),
    text: (selector: string) => expect.poll(() => page.locator(selector).first().textContent()),
    priceOf: (id: string) => expect.poll(async () => (await payments.get(id).getSnapshot())?.context.price),
  };
}

it('each row in trouble begins with the call and its error, in view at 1280 × 720', async (context) => {
  const { page, click, text } = await openDashboard(context, { [LONG_ID]: 'LOOP', b: 'ONCE', c: 'PARK' });
  for (const [figure, row] of [
    [/^1 retrying/, /^bank failed once: the bank answered 503; a timer in \d/],
    [/^1 failed/, /^bank failed: the bank answered 503; RETRY$/],
    [/^1 parked oldest/, /^parked: bank failed once: the bank answered 503$/],
  ] as const) {
    await click(figure);
    await text('.entity-waiting').toMatch(row);
    const hiddenWidth = await page
      .locator('.entity-waiting')
      .evaluate(
        (cell) =>
          cell.getBoundingClientRect().right - (cell.closest('.entity-rows') as Element).getBoundingClientRect().right,
      );
    expect(hiddenWidth).toBeLessThanOrEqual(0);
  }
});

it('Resume says whether it uses a stored result, and can discard that', async (context) => {
  const events = { a: 'QUOTE', b: 'QUOTE', c: 'QUOTE', d: 'QUOTE', e: 'PARK' };
  const { page, complaints, world, click, text, priceOf } = await openDashboard(context, events);
  await text('tr:has(button[title=a]) .entity-waiting').toBe(
    'parked: the result of quote is stored, but the step that handles it failed: the quote has no price',
  );
  await click(/^e$/);
  await text('.entity-why').toContain('Resume calls bank again, because no result is stored.');
  expect(await page.getByRole('button', { name: /^Discard/ }).count()).toBe(0);

  Object.assign(world, { hasPrice: true, hasBug: false, quotes: [] });
  await click(/^a$/);
  await text('.entity-why').toContain('quote completed, but the step that handles its result failed');
  await text('.entity-why').toContain('Resume uses the stored result of quote, without another call.');
  await click(/^Resume$/);
  await priceOf('a').toBe(0);

  await click(/^b$/);
  await click(/^Discard result/);
  await expectAccessible(page);
  await click(/^Discard and resume$/);
  await priceOf('b').toBe(5);
  expect(world.quotes).toEqual(['b']);

  await click(/^Resume all/);
  await text('dialog[open]').toContain('2 payments have a stored result, which is used without another call.');
  await page.getByLabel('Discard stored results').check();
  await page.locator('dialog[open] .confirm').click();
  for (const id of ['c', 'd']) await priceOf(id).toBe(5);
  expect([world.quotes.sort(), complaints]).toEqual([['b', 'c', 'd'], []]);
});

it('a call that has returned is not called failed while its result is tried again', async (context) => {
  const { click, text } = await openDashboard(context, { a: 'QUOTE' });
  await click(/^a$/);
  await click(/^Resume$/);
  await text('.entity-why').toMatch(/^The result of quote is stored, but the step that handles it has failed/);
  await text('.entity-why').not.toContain('waiting for quote');
});

it('the chart is readable, keeps each count in view, and follows the open entity', async (context) => {
  const { page, click, text } = await openDashboard(context, { a: 'QUOTE', b: 'LOOP', c: 'PARK' });
  await text('.state-counts').toContain('quoting: 1');
  const leastText = () =>
    page
      .locator('.counts-frame svg text')
      .evaluateAll((all) =>
        Math.min(
          ...all.map(
            (each) =>
              Number.parseFloat(getComputedStyle(each).fontSize) * ((each as SVGTextElement).getScreenCTM()?.a ?? 0),
          ),
        ),
      );
  await expect.poll(leastText).toBeGreaterThanOrEqual(10.95);
  for (const [id, path] of Object.entries({ a: 'quoting', b: 'pausingBeforeTheNextRefundAttempt', c: 'capturing' })) {
    await page.locator(`.entity-rows button[title=${id}]`).click();
    const isInView = () =>
      page.locator(`.figures[data-path=${path}] .total`).evaluate((figure) => {
        const { left, right, top, bottom } = figure.getBoundingClientRect();
        const pane = (figure.closest('.explained') as Element).getBoundingClientRect();
        return left >= pane.left && right <= pane.right && top >= pane.top && bottom <= pane.bottom;
      });
    await expect.poll(isInView).toBe(true);
  }
  await click(/^quoting: 1$/);
  await page.waitForURL(/state=quoting/);
});
