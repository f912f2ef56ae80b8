/** @module-tag exhaustive */

import { readFile } from 'node:fs/promises';
import type { TraceRecord } from '@synod/protocol';
import { faultBegins, faultEnds } from '@synod/protocol/internal/trace';
import { savePicture, showView, untilRecordingLoaded, useBrowser } from '@synod/test-support/browser';
import { connectPublisher, fakeNote, fakeSpawn, fakeStep } from '@synod/test-support/inspector';
import type { Page } from 'playwright-core';
import { describe, expect, it, onTestFinished } from 'vitest';
import { startInspector } from '../src/index.ts';
import { longRun, runOf } from './support/runs.ts';

const open = useBrowser();

/** Three nodes, with one delivered, one lost and one duplicated message, a second apart. */
const messages = runOf(
  [
    ['send', 0, 2],
    ['deliver', 0, 0],
    ['send', 0, 4],
    ['drop', 0, 0],
    ['send', 2, 2],
    ['again', 0, 0],
    ['deliver', 0, 0],
    ['step', 1, 0],
  ],
  { nodes: 3, apart: () => 1_000 },
);

async function opened(
  context: Parameters<typeof open>[0],
  records: readonly TraceRecord[],
  theme: 'light' | 'dark' = 'dark',
) {
  const inspector = await startInspector({ recording: { records, about: { file: 'run.json' } } });
  onTestFinished(() => inspector.stop());
  const { page, complaints } = await open(context, inspector.newUrl(), theme);
  const place = () => page.locator('.place').textContent();
  const all = records.length.toLocaleString('en');
  await untilRecordingLoaded(page);
  await expect.poll(place).toMatch(new RegExp(`^${all} of ${all}`));
  await showView(page, 'Space–time');
  const picture = page.getByRole('application');
  const drawn = messageCount(records);
  await expect.poll(() => picture.getAttribute('aria-label')).toContain(`${drawn.toLocaleString('en')} events`);
  return { page, complaints, picture, place, announced: () => page.locator('.announcement').textContent() };
}

/** The number of records in the diagram, which shows all records of these runs. */
const messageCount = (records: readonly TraceRecord[]): number => records.length;

/** The diagram as SVG, drawn by the same code as the canvas. */
async function svgOf(page: Page): Promise<string> {
  const [download] = await Promise.all([page.waitForEvent('download'), savePicture(page, 'Space–time', 'svg')]);
  return readFile(await download.path(), 'utf8');
}

/** The page coordinates of the diagram, its lanes and its ticks, once it is drawn at its final size. */
async function placesIn(page: Page) {
  const canvas = page.locator('.spacetime canvas');
  const isFitted = ({ height, clientHeight }: HTMLCanvasElement) => height === clientHeight;
  await expect.poll(() => canvas.evaluate(isFitted)).toBe(true);
  const svg = await svgOf(page);
  const { x, y } = (await canvas.boundingBox()) ?? expect.fail('the picture has no place on the page');
  const lanes = [...svg.matchAll(/<text x="([\d.]+)" y="15"[^>]*>n\d</g)].map(([, left]) => x + Number(left));
  const labelled = (second: number) =>
    y + Number(new RegExp(`<text x="57" y="([\\d.]+)"[^>]*>0:0${second}<`).exec(svg)?.[1]);
  // The cursor's label replaces the tick label at that second.
  const yOf = (second: number) => labelled(4) + (second - 4) * (labelled(5) - labelled(4));
  return { x, y, lanes, yOf };
}

/** The lanes whose names are highlighted as selected. */
async function chosenLanes(page: Page): Promise<string[]> {
  const accent = await page.evaluate(() =>
    getComputedStyle(document.documentElement).getPropertyValue('--accent').trim(),
  );
  const names = [...(await svgOf(page)).matchAll(/<text [^>]*font-size="12"[^>]* fill="([^"]+)"[^>]*>([^<]+)</g)];
  return names.flatMap(([, ink, name]) => (ink === accent && name ? [name] : []));
}

/** Counts pairs of parallel lines a few pixels apart. */
function doubleLines(svg: string): number {
  const path = /d="([^"]*)" fill="none" stroke="[^"]+" stroke-width="1.25" opacity/.exec(svg)?.[1] ?? '';
  const lines = path
    .split('M')
    .slice(1)
    .map((line) => line.split(/[ L]/).map(Number));
  const near = (a: readonly number[], b: readonly number[]) =>
    a.every((value, at) => Math.abs(value - (b[at] ?? 0)) < 5);
  return lines.filter((line, at) => lines.slice(at + 1).some((other) => near(line, other))).length;
}

const selectedWords = (picture: { getAttribute(name: string): Promise<string | null> }) => async () =>
  /Selected: (.*)/.exec((await picture.getAttribute('aria-label')) ?? '')?.[1];

describe('the space–time view', () => {
  it('moves the focus within and between lanes by keyboard, and announces the event to screen readers', async (context) => {
    const { page, complaints, picture, announced, place } = await opened(context, messages);
    await picture.focus();
    await page.keyboard.press('ArrowDown');
    await expect.poll(announced).toContain('emit');
    await page.keyboard.press('Home');
    await expect.poll(announced).toContain('deliver');
    await page.keyboard.press('ArrowLeft');
    await page.keyboard.press('Home');
    await expect.poll(announced).toMatch(/^send .*n1 · 0:01\.000, delivered after 1 s$/);
    await page.keyboard.press('ArrowDown');
    await expect.poll(announced).toContain('lost after 1 s');
    await page.keyboard.press('Enter');
    await expect.poll(selectedWords(picture)).toContain('lost after 1 s');
    await expect.poll(place).toMatch(/^3 of 8/);
    await expect
      .poll(() => page.locator('.spacetime-foot .relations').textContent())
      .toMatch(/1 before.*after.*concurrent/);
    await page.keyboard.press('n');
    await expect.poll(() => chosenLanes(page)).toEqual(['n1']);
    await page.keyboard.press('Escape');
    await expect.poll(selectedWords(picture)).toBeUndefined();
    expect(complaints).toEqual([]);
  });

  it('shows a tooltip on hover, selects an event on click, and seeks when the cursor line is dragged', async (context) => {
    const { page, complaints, picture, place } = await opened(context, messages);
    const { lanes, yOf } = await placesIn(page);
    expect(lanes).toHaveLength(3);
    // Hover over the arrow of the lost message, at a point with no other arrow nearby.
    const [x1, x2] = lanes as [number, number];
    await page.mouse.move(x1 + (x2 - x1) * 0.3, yOf(3) + (yOf(4) - yOf(3)) * (0.3 / 0.72));
    await expect.poll(() => page.locator('.spacetime-tip').textContent()).toContain('lost after 1 s');
    await page.mouse.down();
    await page.mouse.up();
    await expect.poll(selectedWords(picture)).toContain('lost after 1 s');
    await expect.poll(place).toMatch(/^3 of 8/);
    // The cursor line moves on the next redraw, when the footer may also shrink the diagram.
    await page.locator('.spacetime-foot .relations').waitFor();
    const now = await placesIn(page);
    await page.mouse.move(now.x + 20, now.yOf(3));
    await page.mouse.down();
    await page.mouse.move(now.x + 20, now.yOf(4), { steps: 4 });
    await page.mouse.move(now.x + 20, (now.yOf(5) + now.yOf(6)) / 2, { steps: 4 });
    await page.mouse.up();
    await expect.poll(place).toMatch(/^5 of 8/);
    await page.mouse.click(now.lanes[2] as number, now.y + 12);
    await expect.poll(() => chosenLanes(page)).toEqual(['n3']);
    expect(complaints).toEqual([]);
  });

  it('marks lost and duplicated messages, crashes and partitions by more than colour, in both themes', async (context) => {
    const partition = { kind: 'partition', groups: [['n1'], ['n2']] } as const;
    const reported = [
      fakeSpawn('n1'),
      fakeSpawn('n2'),
      fakeStep('n1', 'green', 1),
      { ...fakeNote('n1', ''), ...faultBegins(partition, { by: 'test' }) },
      { ...fakeNote('n2', ''), ...faultEnds(partition, { by: 'test' }) },
      { ...fakeNote('n2', ''), type: 'crash', reason: 'fault' },
      fakeNote('n1', 'the end'),
    ].map((record, at) => ({ ...record, at: 9_000 + at * 1_000 }) as TraceRecord);
    const seen = new Set<string>();
    for (const theme of ['dark', 'light'] as const) {
      const { page, complaints } = await opened(context, [...messages, ...reported], theme);
      const svg = await svgOf(page);
      // A lost message is dashed with a cross. A duplicate delivery is a double line.
      expect(svg).toMatch(/stroke-dasharray="5 4"/);
      expect(svg).toMatch(/d="M[\d. ]+L[\d. ]+M[\d. ]+L[\d. ]+" fill="none" stroke="[^"]+" stroke-width="1.75"/);
      expect(doubleLines(svg)).toBe(1);
      expect(svg).toContain('>partition<');
      expect(svg).toContain('stroke-dasharray="2 5"');
      expect(svg).toMatch(/>A<\/text>[\s\S]*>B<\/text>/);
      seen.add(/<path d="M0 0h[^"]*" fill="([^"]+)"/.exec(svg)?.[1] ?? '');
      expect(complaints).toEqual([]);
    }
    expect(seen.size).toBe(2);
    expect(seen).not.toContain('#888');
  });

  it('draws dense events as bars until zoomed in, and can hide message types', async (context) => {
    const many = longRun(6_000, 6);
    const { page, complaints, picture } = await opened(context, many);
    const sampling = page.locator('.spacetime-foot .sampling');
    expect(await sampling.count()).toBe(0);
    await page.getByRole('button', { name: 'Fit: show the whole run' }).click();
    await expect.poll(() => sampling.textContent()).toMatch(/events as bars · 1 of \d+ arrows drawn/);
    await picture.focus();
    for (let press = 0; press < 12; press++) await page.keyboard.press('+');
    await expect.poll(() => sampling.count()).toBe(0);
    await page.getByRole('button', { name: 'Show', exact: true }).click();
    await page.getByRole('checkbox', { name: 'Ping' }).uncheck();
    const shown = many.filter((record) => JSON.stringify(record).includes('"Ping"') === false).length;
    await expect.poll(() => picture.getAttribute('aria-label')).toContain(`${shown.toLocaleString('en')} events`);
    await page.getByRole('combobox', { name: 'Lanes' }).selectOption('actor');
    await expect.poll(() => svgOf(page)).toContain('>x@n1<');
    await page.getByRole('combobox', { name: 'Vertical axis' }).selectOption('order');
    await page.getByRole('combobox', { name: 'Vertical axis' }).selectOption('busy');
    expect(complaints).toEqual([]);
  });

  it('keeps the selected record in view as a live run grows, until follow mode is resumed', async (context) => {
    const inspector = await startInspector();
    onTestFinished(() => inspector.stop());
    const { send } = await connectPublisher(inspector, 'n1');
    const notes = (count: number) => Array.from({ length: count }, () => fakeNote('n1', 'tick'));
    send(fakeSpawn('n1'), ...notes(400));
    const { page } = await open(context, inspector.newUrl());
    const tab = (title: string) => showView(page, title);
    const follow = page.locator('.spacetime-tools').getByRole('button', { name: 'Follow' });
    const picture = page.getByRole('application');
    await expect.poll(() => page.locator('.place').textContent()).toMatch(/^402 of/);
    await page.getByRole('slider', { name: 'Position in the recording' }).fill('100');
    await tab('Space–time');
    await expect.poll(() => picture.getAttribute('aria-label')).toMatch(/40\d events/);
    await expect.poll(() => follow.getAttribute('aria-pressed')).toBe('false');
    await page.getByRole('button', { name: 'Go live' }).click();
    await expect.poll(() => follow.getAttribute('aria-pressed')).toBe('true');
    // A record selected here or in another view stays visible as new records arrive.
    await picture.focus();
    for (const key of ['ArrowUp', 'Enter']) await page.keyboard.press(key);
    await expect.poll(() => follow.getAttribute('aria-pressed')).toBe('false');
    await follow.click();
    await expect.poll(() => follow.getAttribute('aria-pressed')).toBe('true');
    await tab('Events');
    await page.getByRole('listbox', { name: 'Records' }).press('ArrowUp');
    await tab('Space–time');
    await expect.poll(() => picture.getAttribute('aria-label')).toContain('note tick');
    send(...notes(10));
    await expect.poll(() => page.locator('.place').textContent()).toMatch(/^412 of/);
    expect(await follow.getAttribute('aria-pressed')).toBe('false');
  });

  it('stays within its pane, also in a small window', async (context) => {
    const { page, picture, complaints } = await opened(context, messages);
    for (const size of [
      { width: 420, height: 740 },
      { width: 1_680, height: 950 },
    ]) {
      await page.setViewportSize(size);
      const within = async () => {
        const [inner, outer] = await Promise.all([picture.boundingBox(), page.locator('.pane.side').boundingBox()]);
        if (!inner || !outer) return false;
        return inner.x >= outer.x && inner.x + inner.width <= outer.x + outer.width + 1 && inner.height > 100;
      };
      await expect.poll(within).toBe(true);
      const scrolls = () => page.locator('.spacetime').evaluate((view) => view.scrollWidth > view.clientWidth + 1);
      await expect.poll(scrolls).toBe(false);
    }
    expect(complaints).toEqual([]);
  });
});
