/** @module-tag exhaustive */
/** @module-tag browser */

import { entities } from '@synod/entities';
import { createSystem } from '@synod/runtime';
import { useBrowser } from '@synod/test-support/browser';
import type { Page } from 'playwright-core';
import { expect, it, type TestContext } from 'vitest';
import { type AnyStateMachine, createActor, createMachine } from 'xstate';
import { startInspector } from '../src/index.ts';
import { publishTrace } from '../src/publisher/publisher.ts';
import { createSynodInspector } from '../src/record/inspector.ts';
import { drill, order, player, settings, store } from './support/app-shapes.ts';

const open = useBrowser();

const WINDOWS = [
  { width: 1440, height: 900 },
  { width: 1280, height: 800 },
];

/** The number of parts of a chart that are wholly within `frame`. */
const visible = (page: Page, frame: string, parts: string) =>
  expect.poll(() =>
    page.locator(`${frame} ${parts}`).evaluateAll((all, frame) => {
      const view = (document.querySelector(frame) as Element).getBoundingClientRect();
      return all
        .map((part) => part.getBoundingClientRect())
        .filter(
          (box) => box.left >= view.left && box.right <= view.right && box.top >= view.top && box.bottom <= view.bottom,
        ).length;
    }, frame),
  );

async function inBothWindows(page: Page, check: () => Promise<void>): Promise<void> {
  for (const size of WINDOWS) {
    await page.setViewportSize(size);
    await page.evaluate(() => new Promise(requestAnimationFrame));
    await check();
  }
}

async function play(context: TestContext, machine: AnyStateMachine, types: readonly string[]) {
  const inspector = await startInspector();
  context.onTestFinished(() => inspector.stop());
  const { page } = await open(context, inspector.newUrl());
  const inspect = createSynodInspector({ url: inspector.appUrl });
  context.onTestFinished(() => inspect.stop());
  const actor = createActor(machine, { inspect }).start();
  for (const type of types) actor.send({ type });
  return { page, actor, shows: (parts: string) => visible(page, '.explained', parts) };
}

it('a chart of nine states is not cropped, and labels the selected step', async (context) => {
  const { page, shows } = await play(context, drill, ['START', 'SELECT_CATEGORY', 'SELECT_POSITION', 'SUBMIT_ANSWER']);
  await inBothWindows(page, async () => {
    await shows('.state:not(.outermost)').toBe(9);
    await shows('.label.taken').toBe(1);
  });
});

it('a state lists its forty handlers, with the source of the guard that refused', async (context) => {
  const { page, shows } = await play(context, store, ['SAVE']);
  await inBothWindows(page, () => shows('.row[data-refs]').toBe(40));
  expect(await page.locator('.row.blocked[data-refs="store#SAVE[0]"]').textContent()).toBe('SAVE[edits > 0]');
});

it('inactive states fold, and open when the actor enters them or the user clicks them', async (context) => {
  const { page, actor, shows } = await play(context, settings, ['NEXT']);
  await inBothWindows(page, async () => {
    await shows('[data-fold][aria-expanded=false]').toBeGreaterThan(1);
    await shows('.active[data-state="settings.profile.editing"]').toBe(1);
  });
  actor.send({ type: 'OPEN_billing' });
  await shows('.active[data-state="settings.billing.viewing"]').toBe(1);
  await page.locator('[data-fold="settings.privacy"][aria-expanded=false]').press('Enter');
  await page.locator('[data-state="settings.privacy.editing"]').waitFor();
});

it('a chart that omits transitions counts them, and shows them on request', async (context) => {
  const on = (at: number) => ({
    NEXT: `step${(at + 1) % 24}`,
    BACK: `step${(at + 23) % 24}`,
    NOTE: { actions: 'note' },
  });
  const states = Object.fromEntries(Array.from({ length: 24 }, (_, at) => [`step${at}`, { on: on(at) }]));
  const { page, shows } = await play(context, createMachine({ initial: 'step0', states }), ['NEXT']);
  await inBothWindows(page, () => shows('.leaf').toBe(24));
  await page.getByRole('button', { name: /^Show \d+ more transitions/ }).click();
  await expect.poll(() => page.locator('.explained .row[data-refs*="NOTE"]').count()).toBe(24);
});

it('the active state of every region is visible', async (context) => {
  const { page, shows } = await play(context, player, ['NEXT', 'NEXT']);
  await inBothWindows(page, () => shows('.leaf.active').toBe(6));
});

it.for([
  ['all states of a shop, with their labels', order, '.figures', 10],
  ['the occupied states of a larger machine', settings, '[data-path^="profile"]', 6],
] as const)('the dashboard opens with %s', async ([, machine, parts, count], context) => {
  const [system, inspector] = [await createSystem({ node: 'a' }), await startInspector()];
  const orders = await entities({ system, name: 'order', machine: machine as AnyStateMachine, shards: 1 });
  await orders.get('1').create();
  const { publishUrl: url, publisherToken: token } = inspector;
  const publisher = publishTrace({ url, token, node: system.node, trace$: system.trace$ });
  context.onTestFinished(async () => void (await Promise.all([publisher.stop(), inspector.stop(), system.kill()])));
  const { page } = await open(context, inspector.newUrl());
  await inBothWindows(page, async () => {
    await visible(page, '.counts-frame', parts).toBe(count);
    await visible(page, '.counts-frame', '.label').toBeGreaterThan(0);
  });
});
