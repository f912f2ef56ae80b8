/** @module-tag slow */

import { createWebSocketInspector } from '@statelyai/inspect';
import { showAppParts, showView, useBrowser, viewChoices } from '@synod/test-support/browser';
import type { Locator, Page } from 'playwright-core';
import { expect, it, type TestContext } from 'vitest';
import { createActor, SimulatedClock } from 'xstate';
import { startInspector } from '../src/index.ts';
import { restaurantMachine } from './support/restaurant.ts';

// Visits every view with a mid-sized XState app, connected through the real @statelyai/inspect.

const open = useBrowser();
const NODE = 'house';
/** The views available before an app connects. */
const VIEWS = ['Charts', 'Space–time', 'Topology', 'Events', 'State', 'Statistics'];

const APP_VIEWS = ['Chart', 'State', 'Sequence', 'Messages', 'Statistics'];

const soon = (locator: Locator, what: (locator: Locator) => Promise<unknown>) => expect.poll(() => what(locator));
const text = (locator: Locator) => locator.textContent();
const texts = (locator: Locator) => locator.allTextContents();
const count = (locator: Locator) => locator.count();

async function watched(context: TestContext) {
  const inspector = await startInspector();
  context.onTestFinished(() => inspector.stop());
  const { page, complaints } = await open(context, inspector.newUrl());
  const middle = page.locator('.pane.middle');
  const view = (name: string) => showView(page, name, 'middle');
  const place = page.locator('.place');
  return { inspector, page, complaints, middle, view, place };
}

/** Runs an app with three orders: one is paid and cooked, one is refused, and one stays untouched. */
function house(context: TestContext, statelyUrl: string) {
  const { inspect, stop } = createWebSocketInspector({ url: `${statelyUrl}&name=${NODE}` });
  context.onTestFinished(stop);
  // The clock is frozen, so that the third order keeps waiting however long the test takes.
  const clock = new SimulatedClock();
  const restaurant = createActor(restaurantMachine, { inspect, clock, id: 'restaurant' }).start();
  context.onTestFinished(() => void restaurant.stop());
  for (const amount of [20, 90, 30]) restaurant.send({ type: 'ORDER', amount });
  const order = (number: number) => restaurant.getSnapshot().children[`order-${number}`];
  for (const type of ['PAY', 'COOK', 'PAUSE', 'RESUME'] as const) order(1)?.send({ type });
  order(2)?.send({ type: 'PAY' });
  restaurant.send({ type: 'LOCK' });
}

const address = (actor: string) => `${actor}@${NODE}`;
const chartOf = (page: Page, actor: string) => page.locator(`.large[data-actor="${address(actor)}"]`);

/** Whether any content overflows to the right, where it cannot be scrolled to. */
const isCutOff = (page: Page) =>
  page.evaluate(() => document.documentElement.scrollWidth > document.documentElement.clientWidth + 1);

it('every view shows a plain app connected through the real @statelyai/inspect', {
  tags: 'exhaustive',
}, async (context) => {
  const { inspector, page, complaints, middle, view, place } = await watched(context);

  // Before any record arrives, each view shows a placeholder.
  await soon(viewChoices(page, 'middle'), texts).toEqual(VIEWS);
  for (const name of VIEWS) {
    await view(name);
    await soon(middle.locator('.view'), text).toMatch(/yet/);
  }

  house(context, inspector.statelyUrl);
  await showAppParts(page, 'Timeline', 'More tools');

  // Charts: the root actor's chart, with active states highlighted and a small symbol for the history state.
  await view('Chart');
  const actors = ['restaurant', 'bell', 'order-1', 'order-2', 'order-3'];
  const lit = (actor: string, state: string) => chartOf(page, actor).locator(`[data-state="${state}"].active`);
  const choose = (actor: string) => page.locator(`.actors [data-actor="${address(actor)}"] button`).click();
  await soon(lit('restaurant', 'restaurant.open.door.locked'), count).toBe(1);
  const width = async (state: string) =>
    (await chartOf(page, 'restaurant').locator(`[data-state="restaurant.${state}"] > :is(rect, circle)`).boundingBox())
      ?.width ?? 0;
  await expect
    .poll(async () => {
      const sign = await width('open.before');
      const around = await width('open');
      return sign > 5 && sign * 4 < around;
    })
    .toBe(true);

  // Actors are listed below their parent. Select one.
  await soon(page.locator('.actors li:not(.hue-ended, .hue-down)'), (all) =>
    all.evaluateAll((items) => items.map((item) => item.getAttribute('data-actor'))),
  ).toEqual(actors.map(address));
  await choose('order-2');
  await soon(lit('order-2', 'order.payment.refused'), count).toBe(1);
  await choose('order-1');
  await soon(lit('order-1', 'order.payment.paid'), count).toBe(1);
  await soon(lit('order-1', 'order.kitchen.cooking.chopping'), count).toBe(1);
  const large = page.getByRole('region', { name: `Chart of ${address('order-1')}` });
  await large.getByRole('button', { name: 'Fit' }).click();
  await large.locator('.row[data-refs="order.kitchen.waiting#COOK[0]"]').first().hover();
  await soon(large.locator('.transition-note'), text).toMatch(/COOK.*taken once/);

  // State: the last step's changes, and values that JSON cannot represent.
  await view('State');
  const state = middle.getByRole('region', { name: `State of ${address('order-1')}` });
  await soon(state.locator('.state-words'), text).toBe('kitchen · cooking · chopping, payment · paid');
  await soon(state.getByRole('treeitem', { name: /^placed/ }), text).toContain('1970-01-01T00:00:00.000Z');
  await soon(state.getByRole('treeitem', { name: /^remark/ }), (field) => field.getAttribute('class')).toMatch(
    /\bcut\b/,
  );
  await state.getByLabel('Actor', { exact: true }).selectOption(address('restaurant'));
  await soon(middle.getByRole('treeitem', { name: /^tables/ }), text).toContain('{free: []}');
  await middle.getByRole('treeitem', { name: /^orders/ }).click();
  await soon(middle.locator('.past').first().locator('.field-value'), texts).toEqual(['3', '2', '1', '0']);

  // Messages: the actors and their messages.
  await view('Messages');
  await page.getByRole('button', { name: 'All actors' }).click();
  await soon(middle.locator('.topology-node'), count).toBe(actors.length);
  const link = middle.locator(`.topology-link[data-link="${address('order-1')}>${address('restaurant')}"]`);
  await soon(link, count).toBe(1);
  await soon(middle.locator('.links th button'), texts).toContain('order-1 → restaurant');

  // Sequence: a lane for every actor, including stopped ones, and keyboard navigation.
  await view('Sequence');
  const picture = middle.getByRole('application');
  await soon(picture, (diagram) => diagram.getAttribute('aria-label')).toMatch(/^Space–time diagram, 7 lanes, /);
  await picture.focus();
  await page.keyboard.press('End');
  await page.keyboard.press('Enter');
  await soon(picture, (diagram) => diagram.getAttribute('aria-label')).toMatch(/Selected: /);
  await page.keyboard.press('Escape');

  // Records: found by a query, marked as inferred, and shown without the node name.
  await showView(page, 'Records');
  const filter = page.getByRole('combobox', { name: 'Filter' });
  await filter.fill(`actor:${address('order-1')} transition:order.kitchen.waiting#COOK*`);
  await soon(page.locator('.event-text'), texts).toEqual(['order-1  COOK → chopping, charging']);
  await soon(page.locator('.event .inferred'), count).toBe(1);
  await page.locator('.event').click();
  await soon(page.locator('.details pre'), text).toContain('"order.kitchen.waiting#COOK[0]"');
  await page.keyboard.press('Escape');
  await filter.fill('');

  // Statistics: messages, and which transitions were never taken.
  await view('Statistics');
  await soon(middle.locator('.message-types tr', { hasText: 'PAID' }), text).toMatch(/^PAID110/);
  await soon(middle.locator('.coverage', { hasText: 'order.kitchen.cooking' }), text).toMatch(
    /PAUSE → order\.kitchen\.paused1/,
  );

  // Timeline: go to the start, step to the first order, bookmark it, and return to live. Every view follows.
  await view('Chart');
  await page.getByRole('button', { name: 'First record' }).click();
  await soon(place, text).toMatch(/^event 0 of /);
  await soon(page.locator('.large'), count).toBe(0);
  await page.getByRole('button', { name: 'Next record' }).click();
  await soon(place, text).not.toMatch(/^event 0 of /);
  await page.getByRole('button', { name: 'Bookmark' }).click();
  await soon(page.getByLabel('Bookmarks').locator('option').first(), text).toBe('1 bookmarked');
  await page.getByRole('button', { name: 'Go live' }).click();
  await soon(page.locator('.actors li:not(.hue-ended, .hue-down)'), count).toBe(actors.length);

  // Such an app supports no actions, so none are offered.
  await soon(page.locator('.status-bar'), text).toContain('read-only');
  await soon(page.locator('.controls button'), count).toBe(0);
  await soon(viewChoices(page, 'middle'), texts).toEqual(APP_VIEWS);

  // The same in the light theme.
  await page.getByRole('button', { name: 'Light theme' }).click();
  await soon(page.locator('html'), (html) => html.getAttribute('data-theme')).toBe('light');
  await expect.poll(() => isCutOff(page)).toBe(false);
  expect(complaints).toEqual([]);
});
