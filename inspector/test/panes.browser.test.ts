/** @module-tag exhaustive */

import type { TraceRecord } from '@synod/protocol';
import { showAppParts, showView, untilRecordingLoaded, useBrowser, viewChoices } from '@synod/test-support/browser';
import type { Locator } from 'playwright-core';
import { expect, it, type TestContext } from 'vitest';
import { createActor, createMachine } from 'xstate';
import { startInspector } from '../src/index.ts';
import { createSynodInspector } from '../src/record/inspector.ts';
import { traces } from './export/traces.ts';
import { lab } from './support/labs.ts';

const open = useBrowser();
const lists = (locator: Locator) => expect.poll(() => locator.allTextContents());
const boxOf = (locator: Locator) => locator.evaluate((element): DOMRect => element.getBoundingClientRect().toJSON());

async function openCluster(context: TestContext) {
  const records = (traces.raft as readonly TraceRecord[]).slice(0, 200);
  const inspector = await startInspector({ recording: { records, about: {} }, lab: lab(records, 'a step') });
  context.onTestFinished(() => inspector.stop());
  const { page } = await open(context, `${inspector.newUrl()}#view=events&side=statistics`);
  await untilRecordingLoaded(page);
  return page;
}

const notification = createMachine({
  initial: 'waitingForAcknowledgement',
  states: { waitingForAcknowledgement: { initial: 'windowInactive', states: { windowInactive: {} } } },
});
const centre = createMachine({
  id: 'centre',
  context: { notificationPreferencesEmail: true, notificationPreferencesPhone: false },
  invoke: [2, 3].map((number) => ({ id: `notificationMachine-${number}`, src: notification })),
});

async function openApp(context: TestContext) {
  const inspector = await startInspector();
  context.onTestFinished(() => inspector.stop());
  const { page } = await open(context, inspector.newUrl());
  await page.setViewportSize({ width: 1280, height: 800 });
  const inspect = createSynodInspector({ url: inspector.appUrl });
  context.onTestFinished(() => inspect.stop());
  const actor = createActor(centre, { inspect }).start();
  for (const child of Object.values(actor.getSnapshot().children))
    for (const type of ['close', 'mouse.move']) child?.send({ type });
  const rows = page.locator('.app-events .event');
  await lists(rows).toHaveLength(4);
  await showAppParts(page, 'More tools');
  return { page, actor, rows };
}

it('links and menus reach every view, with at most seven tabs and none twice', async (context) => {
  const page = await openCluster(context);
  await lists(page.getByRole('tab', { selected: true })).toEqual(['Events', 'Statistics']);
  for (const pane of ['side', 'middle'] as const)
    for (const title of await viewChoices(page, pane).allTextContents()) {
      await showView(page, title, pane);
      const tabs = await page.getByRole('tab').allTextContents();
      expect(tabs).toEqual([...new Set(tabs)].slice(0, 7));
    }
  await page.getByRole('button', { name: 'More actions' }).press('Enter');
  await page.getByRole('button', { name: 'Narrate' }).press('Escape');
  await lists(page.getByRole('button', { name: 'Narrate' })).toEqual([]);
});

it('the pointer and the keyboard resize panes and columns, and a reload keeps the sizes', async (context) => {
  const { page } = await openApp(context);
  const parts = [
    ['Width of the event column', '.event-name', 'width', 1],
    ['Width of the actor column', '.event-actor', 'width', 1],
    ['Width of the left pane', '.nodes', 'width', 1],
    ['Width of the right pane', '.side', 'width', -1],
    ['Height of the right pane', '.side', 'height', 1],
  ] as const;
  const sizes = () => Promise.all(parts.map(async ([, part, side]) => (await boxOf(page.locator(part).first()))[side]));
  const before = await sizes();
  for (const [name, , side] of parts) {
    const handle = page.getByRole('separator', { name });
    const { x, y } = await boxOf(handle);
    await page.mouse.move(x + 5, y + 5);
    await page.mouse.down();
    await page.mouse.move(x + 45, y + 45);
    await page.mouse.up();
    await handle.press(side === 'width' ? 'ArrowLeft' : 'ArrowUp');
  }
  const after = parts.map(([, , , sign], at) => expect.closeTo(Number(before[at]) + sign * (40 - 16), 0));
  await expect.poll(sizes).toEqual(after);
  await page.reload();
  await expect.poll(sizes).toEqual(after);
  for (const [name] of parts) await page.getByRole('separator', { name }).dblclick();
  await expect.poll(sizes).toEqual(before);
});

it('a narrow column shows the number that tells two actors apart', async (context) => {
  const { page, rows } = await openApp(context);
  await page.getByRole('separator', { name: 'Width of the actor column' }).press('Home');
  const cell = rows.last().locator('.event-actor');
  await lists(cell).toEqual(['…3']);
  expect((await boxOf(cell)).width).toBeLessThan(30);
  expect(await cell.evaluate(({ scrollWidth, clientWidth }) => scrollWidth - clientWidth)).toBe(0);
});

it("one click hides an app's event type, and another shows it again", async (context) => {
  const { page, actor, rows } = await openApp(context);
  await rows.last().hover();
  await rows.last().getByTitle('Hide all mouse.move').click();
  for (const type of ['mouse.move', 'open']) actor.send({ type });
  await lists(rows.locator('.event-name')).toEqual(['close', 'close', 'open']);
  await page.getByRole('button', { name: '‹ Previous' }).click();
  await lists(page.locator('[aria-selected=true] > .event-name')).toEqual(['close']);
  await page.getByRole('listbox').press('Delete');
  await page.getByRole('button', { name: 'Show mouse.move (3)' }).click();
  await lists(rows.locator('.event-name')).toEqual(['mouse.move', 'mouse.move', 'mouse.move', 'open']);
});

it("one click hides a cluster's message type, and another shows it again", async (context) => {
  const page = await openCluster(context);
  const type = (await page.locator('.event.send .event-text').last().textContent())?.split(' ').at(-1);
  const rows = page.locator('.event:is(.send, .deliver) .event-text', { hasText: new RegExp(` ${type}$`) });
  await rows.last().hover();
  await page.locator('.event:hover .hide-event').click();
  await lists(rows).toEqual([]);
  await page.getByRole('button', { name: `Show ${type}`, exact: true }).click();
  await lists(rows).not.toEqual([]);
});
