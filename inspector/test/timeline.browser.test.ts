/** @module-tag exhaustive */

import type { TraceRecord } from '@synod/protocol';
import { traceHeader } from '@synod/protocol/internal/trace';
import { showView, untilRecordingLoaded, useBrowser } from '@synod/test-support/browser';
import { few } from '@synod/test-support/few';
import { connectPublisher, fakeNote, fakeSpawn, fakeStep } from '@synod/test-support/inspector';
import { describe, expect, it, onTestFinished } from 'vitest';
import { type InspectorOptions, startInspector } from '../src/index.ts';

const open = useBrowser();

/** A lamp that switches a hundred times and reports every tenth switch. */
const records: readonly TraceRecord[] = [
  fakeSpawn('n1'),
  ...Array.from({ length: 100 }, (_, at) => [
    fakeStep('n1', at % 2 ? 'green' : 'red', at),
    ...(at % 10 === 5 ? [fakeNote('n1', `turn ${at}`)] : []),
  ]).flat(),
].map((record, at) => ({ ...record, at: at * 10 }));

async function opened(context: Parameters<typeof open>[0], options: InspectorOptions = {}, hash = '') {
  const inspector = await startInspector(options);
  onTestFinished(() => inspector.stop());
  const { page, complaints } = await open(context, inspector.newUrl() + hash);
  // Opening a file earlier would close a connecting socket, which browsers warn about.
  await page.getByText('connected', { exact: true }).waitFor();
  if (options.recording) await untilRecordingLoaded(page);
  const place = () => page.locator('.place').textContent();
  return { inspector, page, complaints, place };
}

const recording = { records, about: { file: 'run.json' } };

describe('the timeline', () => {
  it('works by keyboard alone', async (context) => {
    const { page, place, complaints } = await opened(context, { recording });
    await expect.poll(place).toMatch(/^111 of 111/);
    const after = async (key: string) => {
      await page.keyboard.press(key);
      return (await place())?.split(' ·')[0];
    };
    expect(await after('Home')).toBe('0 of 111');
    expect(await after('.')).toBe('1 of 111');
    expect(await after('ArrowRight')).toBe('2 of 111');
    expect(await after(',')).toBe('1 of 111');
    await page.getByRole('combobox', { name: 'Step to' }).selectOption('note');
    await page.locator('body').click({ position: { x: 700, y: 20 } });
    expect(await after('n')).toBe('8 of 111');
    expect(await after('n')).toBe('19 of 111');
    expect(await after('N')).toBe('8 of 111');
    await page.keyboard.press('b');
    expect(await after('End')).toBe('111 of 111');
    await page.getByRole('combobox', { name: 'Bookmarks' }).selectOption({ index: 1 });
    expect((await place())?.split(' ·')[0]).toBe('8 of 111');
    await page.keyboard.press('Escape');
    await page.locator('body').click({ position: { x: 700, y: 20 } });
    await page.keyboard.press('?');
    expect(await page.getByRole('dialog', { name: 'Keyboard shortcuts' }).textContent()).toContain(
      'add or remove a bookmark',
    );
    await page.keyboard.press('Escape');
    await expect.poll(() => page.getByRole('dialog', { name: 'Keyboard shortcuts' }).isVisible()).toBe(false);
    expect(complaints).toEqual([]);
  });

  it('moves the cursor to a clicked time, and plays the run at the chosen speed', async (context) => {
    const { page, place } = await opened(context, { recording });
    await expect.poll(place).toMatch(/^111 of 111/);
    const box = await page.locator('.lanes').boundingBox();
    if (!box) throw new Error('there is no picture of the time');
    await page.mouse.click(box.x + box.width / 2, box.y + 10);
    expect(await place()).toMatch(/^5[4-7] of 111/);
    await page.getByRole('combobox', { name: 'Speed' }).selectOption('4');
    await page.getByRole('button', { name: 'Play' }).click();
    await expect.poll(place).toMatch(/^111 of 111/);
    await page.getByRole('button', { name: 'Play' }).waitFor();
  });

  it('updates the selected record and actor while a run plays, and at each step', async (context) => {
    const { page, place } = await opened(context, { recording });
    await expect.poll(place).toMatch(/^111 of 111/);
    await page.getByRole('listbox', { name: 'Records' }).press('Home');
    const title = page.locator('.record-title');
    await expect.poll(() => title.textContent()).toBe('spawn #1 on n1');
    await page.getByRole('button', { name: 'Next record' }).click();
    await expect.poll(() => title.textContent()).toBe('transition #3 on n1');
    await page.getByRole('combobox', { name: 'Speed' }).selectOption('0.01');
    await page.getByRole('button', { name: 'Play' }).click();
    await expect.poll(() => title.textContent()).toMatch(/#([4-9]|\d\d+) on n1/);
    await showView(page, 'State');
    const step = page.locator('.state-view .step-line button');
    const shown = await step.textContent();
    await expect.poll(() => step.textContent()).not.toBe(shown);
    await page.getByRole('button', { name: 'Stop' }).click();
    const [count] = ((await place()) ?? '').split(' ');
    expect(await title.textContent()).toContain(`#${count} on n1`);
  });

  it('zooms in by a drag and by keys, and keeps the cursor in sight', async (context) => {
    const { page, place } = await opened(context, { recording });
    await expect.poll(place).toMatch(/^111 of 111/);
    const axis = () => page.locator('.axis-label').allTextContents();
    await expect.poll(axis).toEqual(expect.arrayContaining(['0:00.1', '0:01.0']));
    const { x = 0, y = 0, width = 0 } = (await page.locator('.lanes').boundingBox()) ?? {};
    await page.mouse.move(x + width * 0.4, y + 10);
    await page.mouse.down();
    await page.mouse.move(x + width * 0.6, y + 10);
    await page.mouse.up();
    await expect.poll(async () => (await axis()).filter((time) => !/^0:00\.[456]\d$/.test(time))).toEqual([]);
    expect(await place()).toMatch(/^6[67] of 111/);
    const slider = page.getByRole('slider', { name: 'Position in the recording' });
    await slider.press('End');
    await expect.poll(axis).toContain('0:01.00');
    await slider.press('0');
    await expect.poll(axis).toContain('0:00.1');
    await slider.press('+');
    await expect.poll(async () => (await axis()).filter((time) => time < '0:00.5')).toEqual([]);
    await page.getByRole('button', { name: 'Show the whole run' }).click();
    await expect.poll(axis).toContain('0:00.1');
  });

  it('shows a red band for an outage and a flag for a crash, both clickable', async (context) => {
    const view = { health: { missing: 'No green', states: ['green'] } };
    const lamp = (node: string, at: number) => {
      const record = fakeSpawn(node) as Extract<TraceRecord, { type: 'spawn' }>;
      return { ...record, at, chart: { ...record.chart, view } };
    };
    const run = [
      lamp('n1', 0),
      lamp('n2', 0),
      { ...fakeStep('n1', 'green', 1), at: 0 },
      { ...fakeNote('n1', ''), type: 'crash', reason: 'fault', at: 4_000 },
      { ...fakeStep('n2', 'green', 1), at: 4_700 },
      { ...fakeNote('n2', 'the end'), at: 10_000 },
    ] as TraceRecord[];
    const { page, place } = await opened(context, { recording: { records: run, about: {} } });
    await page.locator('.timeline').getByRole('button', { name: 'No green for 0.7 s' }).click();
    await expect.poll(place).toBe('5 of 6 · 0:04.700');
    const band = await page.locator('.band').first().boundingBox();
    const lanes = await page.locator('.lanes').boundingBox();
    expect(((band?.x ?? 0) - (lanes?.x ?? 0)) / (lanes?.width ?? 1)).toBeCloseTo(0.4, 2);
    expect((band?.width ?? 0) / (lanes?.width ?? 1)).toBeCloseTo(0.07, 2);
    await page.locator('.flag-kill button').click();
    await expect.poll(place).toBe('4 of 6 · 0:04.000');
    expect(await page.locator('.gone').textContent()).toBe('n1 crashed since 0:04.0');
  });

  it('freezes under the pointer while a live run grows', async (context) => {
    const { inspector, page, place } = await opened(context);
    const { send } = await connectPublisher(inspector, 'n1');
    const axis = () => page.locator('.axis-label').evaluateAll((all) => all.map(({ outerHTML }) => outerHTML));
    send({ ...fakeSpawn('n1'), at: 0 });
    await expect.poll(place).toMatch(/^2 of 2/);
    send({ ...fakeStep('n1', 'green', 1), at: 1_000 });
    await expect.poll(place).toMatch(/^3 of 3/);
    await page.locator('.lanes').hover();
    await page.locator('.pointed-time', { hasText: 'frozen' }).waitFor();
    const before = await axis();
    send({ ...fakeStep('n1', 'red', 2), at: 600_000 });
    await expect.poll(place).toMatch(/^4 of 4/);
    expect(await axis()).toEqual(before);
    await page.mouse.move(700, 20);
    await expect.poll(axis).not.toEqual(before);
  });

  it('stores the view, the node and the position in the URL', async (context) => {
    const { page, place } = await opened(context, { recording }, '#node=n1&at=12&record=11&marks=3');
    await expect.poll(place).toMatch(/^12 of 111/);
    await page.locator('.large[data-node=n1] .chart svg').waitFor();
    expect(await page.locator('.details').textContent()).toContain('"type"');
    await page.keyboard.press(',');
    await expect.poll(() => new URL(page.url()).hash).toBe('#node=n1&at=11&record=11&marks=3');
  });

  it('stops following a live run when the user steps back, and can resume', async (context) => {
    const { inspector, page, place } = await opened(context);
    const { send } = await connectPublisher(inspector, 'n1');
    send(fakeSpawn('n1'), fakeStep('n1', 'green', 1), fakeStep('n1', 'red', 2));
    const red = page.locator('nav [data-node=n1] .words');
    await expect.poll(() => red.textContent()).toBe('red');
    await page.getByRole('button', { name: 'Previous record' }).click();
    await expect.poll(() => red.textContent()).toBe('green');
    send(fakeStep('n1', 'red', 3));
    await expect.poll(place).toMatch(/^\d of 5/);
    expect(await red.textContent()).toBe('green');
    await page.getByRole('button', { name: 'Go live' }).click();
    await expect.poll(() => red.textContent()).toBe('red');
  });
});

describe('a file', () => {
  const file = (name: string, text: string) => ({ name, mimeType: 'application/json', buffer: Buffer.from(text) });
  const trace = [traceHeader({ seed: 7 }), ...records].map((line) => JSON.stringify(line)).join('\n');
  const input = { name: 'Open a trace' };

  it('with a trace opens in the page, and can be closed', async (context) => {
    const { page, place, complaints } = await opened(context);
    await page.getByLabel(input.name).setInputFiles(file('x.jsonl', trace));
    await expect.poll(place).toMatch(/^111 of 111/);
    expect(await page.locator('.top-bar').textContent()).toContain('x.jsonl · seed 7');
    await page.getByRole('button', { name: 'Close file' }).click();
    await expect.poll(() => page.locator('.status-bar').textContent()).toMatch(/^connected/);
    await expect.poll(place).toMatch(/^0 of 0/);
    expect(complaints).toEqual([]);
  });

  it('can be dropped anywhere', async (context) => {
    const { page, place } = await opened(context);
    const data = await page.evaluateHandle((text) => {
      const transfer = new DataTransfer();
      transfer.items.add(new File([text], 'dropped.jsonl'));
      return transfer;
    }, trace);
    await page.dispatchEvent('.page', 'dragover', { dataTransfer: data });
    await page.locator('.drop-zone').waitFor();
    await page.dispatchEvent('.page', 'drop', { dataTransfer: data });
    await expect.poll(place).toMatch(/^111 of 111/);
    await expect.poll(() => page.locator('.drop-zone').count()).toBe(0);
  });

  it.for([
    [
      'counterexample',
      { format: 'synod-counterexample', property: 'One Leader', verdict: 'is violated' },
      'One Leader is violated',
    ],
    ['replay file', { format: 'synod-replay', violation: { message: 'Two lead.' } }, 'Two lead.'],
  ] as const)('with a %s opens with its verdict', async ([, about, verdict], context) => {
    const { page, place } = await opened(context);
    const text = JSON.stringify({ ...about, trace: records }, undefined, 2);
    await page.getByLabel(input.name).setInputFiles(file('found.json', text));
    await expect.poll(place).toMatch(/^111 of 111/);
    expect(await page.locator('.verdict').textContent()).toBe(verdict);
  });

  it.for(
    few([
      ['of another version', JSON.stringify({ ...traceHeader(), version: 99 }), /^TRACE_VERSION: .*version 99/],
      ['that is something else', '{"a":1}', /^FILE_UNKNOWN: .*synod sim --save/],
      ['that is empty', '', /^FILE_UNKNOWN: /],
      [
        'that was cut off',
        trace.slice(0, -30),
        /^TRACE_INVALID: record 111 is not JSON.*The page shows the records before it/,
      ],
    ] as const),
  )('%s is refused with a coded error', async ([, text, notice], context) => {
    const { page, complaints } = await opened(context);
    await page.getByLabel(input.name).setInputFiles(file('bad.jsonl', text));
    await expect.poll(() => page.locator('.notice').textContent()).toMatch(notice);
    expect(complaints).toEqual([]);
  });
});
