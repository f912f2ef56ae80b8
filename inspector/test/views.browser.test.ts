/** @module-tag exhaustive */

import type { TraceRecord } from '@synod/protocol';
import { showView, untilRecordingLoaded, useBrowser, viewChoices } from '@synod/test-support/browser';
import { few } from '@synod/test-support/few';
import { fakeEmit, fakeNote, fakeSpawn, fakeStep } from '@synod/test-support/inspector';
import type { Locator, Page } from 'playwright-core';
import { describe, expect, it, onTestFinished } from 'vitest';
import { startInspector } from '../src/index.ts';

const open = useBrowser();
const HOSTILE = '<img src=x onerror="document.title=1"><script>document.title=2</script>';

const message = (node: string, fields: object): TraceRecord =>
  ({ ...fakeNote(node, ''), ...fields }) as unknown as TraceRecord;
const ping = { id: 'm1', from: 'light@n1', to: 'light@n2' } as const;
const deep = (levels: number): string => `${'['.repeat(levels)}1${']'.repeat(levels)}`;

/** A step with guard results and a nested context change. */
const judged = {
  ...(fakeStep('n2', 'green', 7) as Extract<TraceRecord, { type: 'transition' }>),
  changed: { count: 7, log: ['a', 'b'], [HOSTILE]: HOSTILE },
  guards: [
    { transition: 'light.red#TURN[0]', condition: 'isDay', outcome: false },
    { transition: 'light.red#TURN[1]', condition: 'isNight', outcome: true },
  ],
} as unknown as TraceRecord;

const records: readonly TraceRecord[] = [
  fakeSpawn('n1'),
  fakeSpawn('n2'),
  fakeStep('n1', 'green', 1),
  message('n1', { type: 'send', ...ping, message: { type: 'Ping' } }),
  message('n1', { type: 'timer.set', actor: 'light@n1', id: 'patience', delayMs: 400 }),
  message('n2', { type: 'deliver', ...ping, message: 'Ping' }),
  message('n2', { type: 'receive', actor: 'light@n2', from: ping.from, id: ping.id, event: { type: 'Ping' } }),
  judged,
  fakeStep('n1', 'red', 2),
  fakeEmit('n1', { type: 'dusk' }),
  fakeNote('n2', HOSTILE),
];

async function opened(context: Parameters<typeof open>[0], scheme: 'light' | 'dark' = 'dark', all = records) {
  const inspector = await startInspector({ recording: { records: all, about: { file: 'run.json' } } });
  onTestFinished(() => inspector.stop());
  const { page, complaints } = await open(context, inspector.newUrl(), scheme);
  await untilRecordingLoaded(page);
  await expect.poll(() => page.locator('.place').textContent()).toMatch(`${all.length} of ${all.length}`);
  const side = page.locator('.pane.side');
  const filter = side.getByRole('combobox', { name: 'Filter' });
  await showView(page, 'Events');
  await side.getByLabel('Records to show').selectOption('everything');
  const types = () => side.locator('.event-type').allTextContents();
  const tab = (name: string) => showView(page, name);
  return { page, complaints, side, filter, types, tab };
}

/** Whether a view overflows the page to the right, where it cannot be scrolled to. */
const isCutOff = (page: Page) =>
  page.evaluate(() => document.documentElement.scrollWidth > document.documentElement.clientWidth + 1);

describe('the records in the Events view', () => {
  it('are filtered by a query, and keep the last valid filter while the query is invalid', async (context) => {
    const { side, filter, types, complaints } = await opened(context);
    await filter.fill('message:Ping node:n2');
    await expect.poll(types).toEqual(['deliver', 'receive']);
    await filter.fill('message:Ping node:n2 typ:send');
    await expect.poll(() => side.locator('.wrong').textContent()).toMatch(/Unknown field "typ:"/);
    expect(await filter.getAttribute('aria-invalid')).toBe('true');
    expect(await types()).toEqual(['deliver', 'receive']);
    await filter.fill('state:green -type:transition');
    await expect.poll(types).toEqual(['send', 'timer.set']);
    expect(await side.locator('.wrong').textContent()).toBe('');
    expect(await side.locator('.found').textContent()).toBe(`2 of ${records.length}`);
    expect(complaints).toEqual([]);
  });

  it('are queried by keyboard, with suggestions from the run', async (context) => {
    const { page, side, filter, types } = await opened(context);
    await filter.focus();
    await page.keyboard.type('mess');
    const suggested = side.getByRole('option', { name: /^message:/ });
    await suggested.waitFor();
    await page.keyboard.press('ArrowDown');
    expect(await suggested.getAttribute('aria-selected')).toBe('true');
    await page.keyboard.press('Enter');
    await expect.poll(() => filter.inputValue()).toBe('message:');
    await side.getByRole('option', { name: /^Ping/ }).waitFor();
    await page.keyboard.press('ArrowDown');
    await page.keyboard.press('Enter');
    await expect.poll(() => filter.inputValue()).toBe('message:Ping ');
    await expect.poll(types).toEqual(['send', 'deliver', 'receive']);
    await page.keyboard.press('Escape');
    await expect.poll(() => filter.getAttribute('aria-expanded')).toBe('false');
  });

  it('can be selected by keyboard, and report their list position in aria-posinset', async (context) => {
    const { page, side } = await opened(context);
    const list = side.getByRole('listbox', { name: 'Records' });
    const current = () => side.locator('.event[aria-selected=true]').getAttribute('aria-posinset');
    await list.focus();
    await page.keyboard.press('Home');
    await expect.poll(current).toBe('1');
    expect(await page.locator('.place').textContent()).toMatch(/^1 of/);
    await page.keyboard.press('ArrowDown');
    await expect.poll(current).toBe('2');
    await page.keyboard.press('d');
    await expect.poll(current).toBe('6');
    expect(await side.locator('.event[aria-selected=true]').getAttribute('aria-setsize')).toBe(String(records.length));
    const active = await list.getAttribute('aria-activedescendant');
    expect(await side.locator('.event[aria-selected=true]').getAttribute('id')).toBe(active);
    await page.keyboard.press('End');
    await expect.poll(current).toBe(String(records.length));
  });

  it('stay visible when the details of a record take some of their space', async (context) => {
    const all = [...records, ...Array.from({ length: 60 }, (_, nth) => fakeNote('n1', `${nth}`))];
    const { page, side } = await opened(context, 'dark', all);
    const present = side.locator('.event.present');
    await page.keyboard.press('End');
    await present.waitFor();
    await page.evaluate(() => location.assign('#at=71&record=3'));
    await side.locator('.details').waitFor();
    const bottom = async (each: Locator) => {
      const box = await each.boundingBox();
      return (box?.y ?? 0) + (box?.height ?? 0);
    };
    await expect
      .poll(async () => (await bottom(present)) - (await bottom(side.getByRole('listbox', { name: 'Records' }))))
      .toBeLessThan(1);
  });

  it('link a delivery to its send, and a send to its delivery', async (context) => {
    const { page, side } = await opened(context);
    await side.locator('.event.deliver').click();
    await side.getByRole('button', { name: /^Go to its send/ }).click();
    await expect.poll(() => page.locator('.place').textContent()).toMatch(/^4 of/);
    expect(await side.locator('.record-title').textContent()).toContain('send #4');
    await side.getByRole('button', { name: /^Go to its delivery/ }).click();
    await expect.poll(() => page.locator('.place').textContent()).toMatch(/^6 of/);
  });

  it('can be hidden by name, and show the time since the previous event', async (context) => {
    const { side, types } = await opened(context);
    await side.getByRole('button', { name: 'Hide…' }).click();
    await side.getByLabel(/^Ping/).check();
    await expect.poll(types).not.toContain('send');
    expect(await side.getByRole('button', { name: '1 hidden' }).getAttribute('aria-pressed')).toBe('true');
    await side.getByRole('button', { name: 'Show all' }).click();
    await expect.poll(types).toContain('send');
    await side.getByLabel('Time column').selectOption('since');
    await expect.poll(() => side.locator('.event-time').nth(1).textContent()).toMatch(/^\+/);
  });
});

describe('the State view of an actor', () => {
  it('shows what its last step changed and why, and the history of a field', async (context) => {
    const { page, side, tab, complaints } = await opened(context);
    await side.locator('.event.transition').nth(1).click();
    await tab('State');
    await side.getByLabel('Actor', { exact: true }).selectOption('light@n2');
    const field = (name: string) => side.getByRole('treeitem', { name });
    await expect.poll(() => field('count').getAttribute('class')).toMatch(/\bchanged\b/);
    expect(await field('count').textContent()).toMatch(/count0 →7/);
    expect(await field('log').getAttribute('class')).toMatch(/\badded\b/);
    const guards = side.locator('.guards').first();
    expect(await guards.locator('tbody tr').allTextContents()).toEqual([
      'isDay✗ falselight.red#TURN[0]',
      'isNight✓ truelight.red#TURN[1]',
    ]);
    await field('count').click();
    await side
      .locator('.past')
      .first()
      .getByRole('button', { name: /: go to record 2$/ })
      .click();
    await expect.poll(() => page.locator('.place').textContent()).toMatch(/^2 of/);
    await expect.poll(() => side.locator('.state-words').textContent()).toBe('red');
    expect(complaints).toEqual([]);
  });

  it('can be compared with another actor; its timers show the remaining time', async (context) => {
    const { side, tab } = await opened(context);
    await tab('State');
    await side.getByLabel('Actor', { exact: true }).selectOption('light@n1');
    await expect.poll(() => side.locator('.timers').textContent()).toMatch(/patience.*ms left of 400 ms/);
    await side.getByLabel('Compare with').selectOption('light@n2');
    const count = side.getByRole('treeitem', { name: 'count' });
    await expect.poll(() => count.textContent()).toBe('count2≠7');
  });

  it('supports the keyboard: rows open and close', async (context) => {
    const { page, side, tab } = await opened(context);
    await side.locator('.event.transition').nth(1).click();
    await tab('State');
    await side.getByLabel('Actor', { exact: true }).selectOption('light@n2');
    await side.getByRole('tree', { name: 'Context' }).focus();
    await page.keyboard.press('ArrowDown');
    await page.keyboard.press('ArrowDown');
    const log = side.getByRole('treeitem', { name: 'log' });
    await expect.poll(() => log.getAttribute('aria-expanded')).toBe('false');
    await page.keyboard.press('ArrowRight');
    await expect.poll(() => log.getAttribute('aria-expanded')).toBe('true');
    expect(await side.locator('[aria-level="2"]').allTextContents()).toEqual(['0"a"', '1"b"']);
    await page.keyboard.press('ArrowLeft');
    await expect.poll(() => log.getAttribute('aria-expanded')).toBe('false');
  });

  it('shows hostile, gigantic and deep contexts as text', async (context) => {
    const context_ = {
      [HOSTILE]: HOSTILE,
      list: Array.from({ length: 50_000 }, (_, at) => at),
      text: 'x'.repeat(500_000),
    };
    const hostile = {
      ...fakeSpawn('n1'),
      context: { ...context_, deep: JSON.parse(deep(2_000)) as unknown },
    } as TraceRecord;
    const { page, side, tab, complaints } = await opened(context, 'dark', [hostile, fakeStep('n1', 'green', 1)]);
    await tab('State');
    await side.getByRole('treeitem', { name: '<img src=x' }).waitFor();
    await side.getByRole('treeitem', { name: 'list' }).click();
    await side.locator('[aria-level="2"]').first().waitFor();
    expect(await side.locator('[role=treeitem]').count()).toBeLessThan(100);
    expect(await page.locator('img').count()).toBe(0);
    expect(await page.title()).toBe('Synod inspector');
    await tab('Events');
    await side.locator('.event.spawn').click();
    expect((await side.locator('.details pre').textContent())?.length).toBeLessThan(50_000);
    expect(complaints).toEqual([]);
  });
});

describe('the statistics', () => {
  it.for(few(['light', 'dark'] as const))(
    'count messages and transitions, and link to the counted records (%s)',
    async (scheme, context) => {
      const { page, side, filter, types, complaints } = await opened(context, scheme);
      await showView(page, 'Statistics', 'middle');
      const statistics = page.locator('.statistics');
      await expect
        .poll(() => statistics.locator('.message-types tbody tr').allTextContents())
        .toEqual([expect.stringMatching(/^Ping1100/)]);
      expect(await statistics.locator('.coverage caption').allTextContents()).toEqual([
        'light: 0 of 0 transitions taken',
      ]);
      await statistics.getByRole('button', { name: 'timer.set' }).click();
      await expect.poll(() => filter.inputValue()).toBe('type:timer.set');
      await expect.poll(types).toEqual(['timer.set']);
      await side.locator('.event').click();
      await statistics.getByLabel('Records to count').selectOption('cursor');
      await expect.poll(() => statistics.locator('.statistics-head').textContent()).toContain('5 records');
      expect(complaints).toEqual([]);
    },
  );
});

describe('all views', () => {
  /** The elements that overflow the window to the right, except inside scrollable containers. */
  const cutOff = (page: Page) =>
    page.evaluate(() => {
      const width = document.documentElement.clientWidth;
      const scrolls = (element: Element | null): boolean =>
        element !== null &&
        (['auto', 'scroll'].includes(getComputedStyle(element).overflowX) || scrolls(element.parentElement));
      return [...document.querySelectorAll('.page :not(svg *)')]
        .filter((element) => {
          const box = element.getBoundingClientRect();
          return box.width > 0 && box.height > 0 && box.right > width + 1 && !scrolls(element.parentElement);
        })
        .map(({ className, tagName }) => `${tagName} ${className}`);
    });

  it('are accessible at 400 % zoom, and nothing is cut off', async (context) => {
    const { page, complaints } = await opened(context);
    // At 400 % zoom, windows of 1,680 and 1,280 pixels are 420 and 320 CSS pixels wide.
    for (const width of [420, 320]) {
      await page.setViewportSize({ width, height: 800 });
      for (const pane of ['middle', 'side'] as const) {
        for (const title of await viewChoices(page, pane).allTextContents()) {
          await showView(page, title, pane);
          await expect.poll(() => cutOff(page), { message: `${title} in ${width}` }).toEqual([]);
          await expect.poll(() => isCutOff(page)).toBe(false);
        }
      }
    }
    expect(complaints).toEqual([]);
  });

  it('let a keyboard user find a record, inspect the state after it and set a bookmark', async (context) => {
    const { page, side, complaints } = await opened(context);
    const press = async (...keys: readonly string[]) => {
      for (const key of keys) await page.keyboard.press(key);
    };
    const focused = () => page.locator(':focus').textContent();
    await press(']');
    await expect.poll(focused).toBe('Events');
    await press('/');
    await page.keyboard.type('type:transition');
    await expect.poll(() => side.locator('.found').textContent()).toBe(`3 of ${records.length}`);
    await press('Escape');
    const list = side.getByRole('listbox', { name: 'Records' });
    for (let steps = 0; steps < 12 && !(await list.evaluate((it) => it === document.activeElement)); steps++)
      await press('Tab');
    await press('Home', 'ArrowDown');
    await expect.poll(() => page.locator('.place').textContent()).toMatch(/^8 of/);
    await press(']', 'ArrowRight');
    await expect.poll(focused).toBe('State');
    await expect.poll(() => side.locator('.state-words').textContent()).toBe('green');
    await side.getByRole('tree', { name: 'Context' }).waitFor();
    await press('b');
    await expect.poll(() => page.url()).toMatch(/record=7&marks=7$/);
    expect(complaints).toEqual([]);
  });
});
