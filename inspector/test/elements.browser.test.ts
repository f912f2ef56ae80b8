/** @module-tag exhaustive */

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { type Chart, chartOf, encodeTrace, type TraceRecord } from '@synod/protocol';
import { traceHeader } from '@synod/protocol/internal/trace';
import { recordElements, useBrowser } from '@synod/test-support/browser';
import { few } from '@synod/test-support/few';
import type { Locator, Page } from 'playwright-core';
import type { FunctionComponent } from 'react';
import { afterAll, beforeAll, describe, expect, it, type TestContext } from 'vitest';
import { createMachine } from 'xstate';
import type { SynodChartElement, SynodSpaceTimeElement } from '../elements/types.ts';
import { runOf } from './support/runs.ts';
import { builtElements, bundled, type Files, served } from './support/site.ts';

const open = useBrowser();

const example = (name: string): Promise<string> =>
  readFile(fileURLToPath(new URL(`elements/${name}`, import.meta.url)), 'utf8');

const CSS = 'synod-chart { height: 300px } synod-spacetime { height: 400px }';
const BARE = `<!doctype html><link rel="stylesheet" href="page.css"><script type="module" src="bare.js"></script>
<synod-chart></synod-chart><synod-spacetime></synod-spacetime>`;
const TIMED = `<!doctype html><link rel="stylesheet" href="page.css"><script type="module" src="timed.js"></script>
<button type="button">Press</button><synod-chart></synod-chart>`;
/** Sets a property before the element is registered, to check that it is kept. */
const BARE_JS = `import { defineSynodElements } from './index.js';
document.querySelector('synod-chart').value = { on: 'slow' };
defineSynodElements();
defineSynodElements();`;

const fan: Chart = chartOf(
  createMachine({
    id: 'fan',
    initial: 'off',
    states: {
      off: { on: { PRESS: { target: 'on', guard: 'hasPower', actions: 'beep' } } },
      on: {
        initial: 'slow',
        on: { PRESS: 'off' },
        states: { slow: { on: { FASTER: 'fast' } }, fast: { after: { rest: 'slow' } } },
      },
    },
  }),
);

/** Two nodes, with one delivered and one lost message. */
const records = runOf(
  [
    ['send', 0, 1],
    ['deliver', 0, 0],
    ['send', 1, 1],
    ['drop', 0, 0],
    ['step', 1, 0],
  ],
  { nodes: 2, apart: () => 1_000 },
);
const lines = (all: readonly TraceRecord[]): string =>
  [traceHeader({ from: 'test' }), ...all].map((record) => `${encodeTrace(record)}\n`).join('');

let site: { readonly url: string; readonly close: () => Promise<void> } | undefined;
let folder = '';
let remove = (): void => {};

beforeAll(async () => {
  const elements = await builtElements();
  ({ folder, remove } = elements);
  const files: Files = {
    ...(await bundled('plain.ts', folder)),
    ...(await bundled('react.tsx', folder)),
    ...(await bundled('timed.ts', folder)),
    'timed.html': TIMED,
    'plain.html': await example('plain.html'),
    'react.html': `<!doctype html><link rel="stylesheet" href="page.css"><script type="module" src="react.js"></script><main></main>`,
    'bare.html': BARE,
    'bare.js': BARE_JS,
    'page.css': CSS,
    'trace.jsonl': lines(records),
    'torn.jsonl': `${encodeTrace(traceHeader())}\n{"type":"send"`,
  };
  // All other paths are served from the built elements.
  site = await served(files, folder);
}, 300_000);

afterAll(async () => {
  await site?.close();
  remove();
});

const at = async (context: TestContext, path: string, theme: 'light' | 'dark' = 'dark') => {
  const { page, complaints } = await open(context, `${site?.url}${path}`, theme);
  return { page, complaints, chart: page.locator('synod-chart'), diagram: page.locator('synod-spacetime') };
};

/** The ids of the highlighted states. */
const lit = (page: Page): Promise<string[]> =>
  page
    .locator('synod-chart .state.active')
    .evaluateAll((all) => all.map((each) => each.getAttribute('data-state') ?? ''));

/** Chooses the first record of the last lane by keyboard. */
async function chooseOne(page: Page): Promise<void> {
  const picture = page.getByRole('application');
  await expect.poll(() => picture.getAttribute('aria-label')).toContain('2 lanes, 5 events');
  await picture.focus();
  for (const key of ['ArrowUp', 'Home', 'Enter']) await page.keyboard.press(key);
}

const set = (chart: Locator, properties: Partial<SynodChartElement>): Promise<void> =>
  chart.evaluate((element, given) => void Object.assign(element, given), properties as object);

describe('the elements under a strict content security policy', () => {
  it('highlight the active states of an actor, and report the selected record', async (context) => {
    const { page, complaints, chart } = await at(context, 'plain.html');
    await expect.poll(() => lit(page)).toEqual(['door', 'door.closed']);
    const taken = await recordElements(chart, '.edge.taken', 'data-refs');
    await page.getByRole('button', { name: 'Open', exact: true }).click();
    await expect.poll(() => lit(page)).toEqual(['door', 'door.open']);
    await expect.poll(taken).toEqual(['door.closed#OPEN[0]']);
    await expect.poll(() => page.locator('.taken').count()).toBe(0);
    await chooseOne(page);
    await expect.poll(() => page.locator('output').textContent()).toBe('deliver');
    expect(complaints).toEqual([]);
  });

  it('work as React components', async (context) => {
    const { page, complaints } = await at(context, 'react.html');
    await expect.poll(() => lit(page)).toEqual(['door', 'door.closed']);
    await page.getByRole('button', { name: 'Open', exact: true }).click();
    await expect.poll(() => lit(page)).toEqual(['door', 'door.open']);
    expect(await page.locator('synod-spacetime').getAttribute('class')).toBe('tall');
    await chooseOne(page);
    await expect.poll(() => page.locator('output').textContent()).toBe('deliver');
    expect(complaints).toEqual([]);
  });

  it('show the guard results and timers of an actor, also after being reattached', async (context) => {
    const { page, complaints, chart } = await at(context, 'timed.html');
    await expect.poll(() => lit(page)).toEqual(['kettle', 'kettle.cold']);
    const running = page.locator('synod-chart .row.running');
    expect(await running.count()).toBe(0);
    const press = page.getByRole('button', { name: 'Press', exact: true });
    await press.click();
    // The guard of the transition to `warming` was true, and another was false.
    const judged = (name: string) => page.locator('.row', { hasText: `[${name}]` }).getAttribute('class');
    await expect.poll(() => judged('hasWater')).toMatch(/\bpassed\b/);
    expect(await judged('isBroken')).toMatch(/\brefused\b/);
    await expect
      .poll(() => running.getAttribute('data-refs'))
      .toBe('kettle.warming#xstate.after.boiling.kettle.warming[0]');
    const gone = () => running.locator('.ring').evaluate((ring) => Number((ring as SVGElement).style.strokeDashoffset));
    await expect.poll(gone).toBeGreaterThan(0);
    await chart.evaluate((element) => document.body.append(element));
    const before = await gone();
    await expect.poll(gone).toBeGreaterThan(before);
    await press.click();
    await expect.poll(() => lit(page)).toEqual(['kettle', 'kettle.cold']);
    await expect.poll(() => running.count()).toBe(0);
    expect(complaints).toEqual([]);
  });

  it('show guard results and timers that are set as properties', async (context) => {
    const { page, complaints, chart } = await at(context, 'bare.html');
    const condition = { transition: 'fan.off#PRESS[0]', condition: 'hasPower' };
    const classes = () => page.locator('.row', { hasText: '[hasPower]' }).getAttribute('class');
    await set(chart, { chart: fan, guards: [{ ...condition, outcome: false }] });
    await expect.poll(classes).toMatch(/\brefused\b/);
    await set(chart, { guards: [{ ...condition, outcome: true }] });
    await expect.poll(classes).toMatch(/\bpassed\b/);
    await set(chart, { guards: [] });
    await expect.poll(classes).not.toMatch(/passed|refused/);
    const id = 'xstate.after.rest.fan.on.fast';
    const ring = page.locator('synod-chart .row.running .ring');
    const left = () => ring.evaluate((each) => 1 - Number((each as SVGElement).style.strokeDashoffset));
    await set(chart, { timers: { [id]: { setAt: Date.now() - 30_000_000, delayMs: 60_000_000 } } });
    await expect.poll(left).toBeCloseTo(0.5, 2);
    await set(chart, { timers: undefined });
    await expect.poll(() => ring.count()).toBe(0);
    expect(complaints).toEqual([]);
  });

  it('need no bundler, keep properties set before registration, and lay out in a worker', async (context) => {
    const { page, complaints, chart } = await at(context, 'bare.html');
    await set(chart, { elkWorkerUrl: 'elk-worker.min.js', chart: fan });
    await expect.poll(() => lit(page)).toEqual(['fan', 'fan.on', 'fan.on.slow']);
    expect(page.workers().map((worker) => worker.url())).toEqual([`${site?.url}elk-worker.min.js`]);
    await expect
      .poll(() => page.getByRole('group', { name: 'Statechart' }).getAttribute('aria-label'))
      .toBe('Statechart of fan, at on · slow');
    await set(chart, { counts: { 'fan.off#PRESS[0]': 3 } });
    await expect.poll(() => page.locator('.edge.heat-4').getAttribute('data-refs')).toBe('fan.off#PRESS[0]');
    await page.getByRole('button', { name: 'States in on' }).press('Enter');
    await expect.poll(() => page.locator('[data-state="fan.on.slow"]').count()).toBe(0);
    expect(await chart.locator('text', { hasText: 'beep' }).count()).toBe(1);
    await set(chart, { detail: 'compact' });
    await expect.poll(() => chart.locator('text', { hasText: 'beep' }).count()).toBe(0);
    expect(await page.locator('.chart .guard').allTextContents()).toEqual(['[hasPower]']);
    await set(chart, { detail: 'overview' });
    await page.locator('[data-overview] [data-state="fan.off"]').click();
    await expect.poll(() => chart.locator('text', { hasText: 'beep' }).count()).toBe(1);
    await page.getByRole('button', { name: 'Outline' }).press('Enter');
    await page.locator('[data-overview] .state.active[data-state="fan.on"]').waitFor();
    expect(complaints).toEqual([]);
  });
});

describe.each(few(['light', 'dark'] as const))('with the system theme set to %s', (theme) => {
  it('an element uses the system theme unless its theme attribute is set', async (context) => {
    const { page, chart, diagram } = await at(context, 'bare.html', theme);
    const other = theme === 'light' ? 'dark' : 'light';
    const grounds = () =>
      page.locator('.synod').evaluateAll((all) => all.map((each) => getComputedStyle(each).backgroundColor));
    const colours = { light: 'rgb(245, 247, 250)', dark: 'rgb(13, 17, 23)' };
    await set(chart, { chart: fan });
    await expect.poll(grounds).toEqual([colours[theme], colours[theme]]);
    await diagram.evaluate((element, given) => element.setAttribute('theme', given), other);
    await expect.poll(grounds).toEqual([colours[theme], colours[other]]);
  });
});

describe('invalid input shows a coded error', () => {
  it.for(
    few<[string, Partial<SynodSpaceTimeElement>, RegExp]>(
      [
        ['a missing file', { src: 'nowhere.jsonl' }, /^TRACE_UNREACHABLE: .*nowhere\.jsonl.*404/],
        ['a truncated file', { src: 'torn.jsonl' }, /^TRACE_INVALID: Record \d+ is not JSON/],
        ['a page', { src: 'bare.html' }, /^FILE_UNKNOWN: /],
        ['lines that are not records', { lines: ['{"type":"tea"}'] }, /^TRACE_INVALID: /],
      ],
      2,
    ),
  )('%s', async ([, properties, expected], context) => {
    const { page, diagram } = await at(context, 'bare.html');
    await expect.poll(() => page.getByRole('application').count()).toBe(1);
    const code = await diagram.evaluate(
      (element, given) =>
        new Promise<string>((resolve) => {
          element.addEventListener('error', (event) =>
            resolve((event as unknown as CustomEvent<{ code: string }>).detail.code),
          );
          Object.assign(element, given);
        }),
      properties as object,
    );
    expect(await page.getByRole('alert').textContent()).toMatch(expected);
    expect(expected.source).toContain(code);
    // Valid input clears the error.
    await diagram.evaluate((element, given) => Object.assign(element, { records: given }), records as object);
    await expect.poll(() => page.getByRole('alert').count()).toBe(0);
  });

  it.for<[string, Partial<SynodChartElement>, string]>([
    ['what is no chart', { chart: { id: 'tea' } as unknown as Chart }, 'CHART_INVALID'],
    ['a missing worker', { chart: fan, elkWorkerUrl: 'nowhere.js' }, 'CHART_LAYOUT_FAILED'],
  ])('%s', async ([, properties, code], context) => {
    const { page, chart } = await at(context, 'bare.html');
    await set(chart, properties);
    await expect.poll(() => page.getByRole('alert').textContent()).toContain(code);
  });

  it.for(['machine', 'actor'])('the %s is one of XState 6', async (property, context) => {
    const { page, chart, complaints } = await at(context, 'bare.html');
    await chart.evaluate((element, name) => {
      const logic = { config: {}, initialTransition() {} };
      Reflect.set(element, name, name === 'actor' ? { logic } : logic);
    }, property);
    await expect.poll(() => page.getByRole('alert').textContent()).toMatch(/^MACHINE_V6: .*XState 6/);
    expect(complaints).toEqual([]);
  });
});

it('appended records are drawn', async (context) => {
  const { page, diagram } = await at(context, 'bare.html');
  await expect.poll(() => page.getByRole('application').count()).toBe(1);
  for (const record of records)
    await diagram.evaluate((element: SynodSpaceTimeElement, given) => element.addRecords([given]), record);
  await expect.poll(() => page.getByRole('application').getAttribute('aria-label')).toContain('2 lanes, 5 events');
});

it('a chart in a small container keeps its text at 11 px, and follows the active state', async (context) => {
  const { page, chart } = await at(context, 'bare.html');
  await chart.evaluate((element) => void Object.assign(element.style, { width: '140px', height: '110px' }));
  await set(chart, { chart: fan });
  for (const [value, state] of [
    [{ on: 'fast' }, 'fan.on.fast'],
    ['off', 'fan.off'],
  ] as const) {
    await set(chart, { value });
    await expect.poll(() => lit(page)).toContain(state);
    const { size, isInSight } = await page.locator('.chart').evaluate((host) => {
      for (const animation of host.getAnimations({ subtree: true })) animation.finish();
      const text = host.querySelector('text:not(.title)') as SVGTextElement;
      const [bounds, leaf] = [host, host.querySelector('.leaf.active') as Element].map((each) =>
        each.getBoundingClientRect(),
      ) as [DOMRect, DOMRect];
      return {
        size: Number.parseFloat(getComputedStyle(text).fontSize) * (text.getScreenCTM()?.a ?? 0),
        isInSight: [leaf.left - bounds.left, leaf.top - bounds.top].every((gap) => gap > -1 && gap < 140),
      };
    });
    expect(size).toBeGreaterThanOrEqual(11);
    expect(isInSight, state).toBe(true);
  }
});

it('a chart without a height is shown whole, and takes the wheel only with Ctrl', async (context) => {
  const { page, chart } = await at(context, 'bare.html');
  await chart.evaluate((element) => void Object.assign(element.style, { height: 'auto' }));
  await set(chart, { chart: fan });
  const svg = page.locator('.whole .chart > svg');
  expect((await svg.boundingBox())?.height).toBeCloseTo(Number(await svg.getAttribute('height')), 0);
  const reachesPage = (ctrlKey: boolean) =>
    svg.evaluate((part, init) => part.dispatchEvent(new WheelEvent('wheel', init)), {
      bubbles: true,
      cancelable: true,
      deltaY: 40,
      ctrlKey,
    });
  await svg.click();
  expect([await reachesPage(false), await reachesPage(true)]).toEqual([true, false]);
});

it('a new version of a chart keeps the place and the zoom of the user', async (context) => {
  const { page, chart } = await at(context, 'bare.html');
  const stepsFrom = (first: number): Chart => {
    const steps = Array.from({ length: 30 }, (_, at) => [`s${at}`, at < 29 ? { on: { NEXT: `s${at + 1}` } } : {}]);
    return chartOf(createMachine({ id: 'm', initial: `s${first}`, states: Object.fromEntries(steps.slice(first)) }));
  };
  await set(chart, { chart: stepsFrom(3), value: 's3' });
  await page.getByRole('combobox').fill('s20');
  for (const key of ['Enter', '+']) await page.keyboard.press(key);
  const found = page.locator('[data-state="m.s20"]:focus');
  const before = await found.boundingBox();
  await set(chart, { chart: stepsFrom(0) });
  await page.locator('[data-state="m.s0"]').waitFor();
  const after = await found.boundingBox();
  for (const side of ['x', 'y', 'width'] as const) expect(after?.[side]).toBeCloseTo(before?.[side] ?? 0, -0.5);
});

it('a diagram lets the wheel scroll the page until it has the focus', async (context) => {
  const { page, diagram } = await at(context, 'bare.html');
  await diagram.evaluate((element, given) => void Object.assign(element, { records: given }), records as object);
  const reachesPage = () =>
    page
      .locator('canvas')
      .evaluate((canvas) => canvas.dispatchEvent(new WheelEvent('wheel', { cancelable: true, deltaY: 40 })));
  expect(await reachesPage()).toBe(true);
  await page.getByRole('application').focus();
  expect(await reachesPage()).toBe(false);
});

it('an element stops observing its actor when detached, and resumes when reattached', async (context) => {
  const { page, chart } = await at(context, 'plain.html');
  await expect.poll(() => lit(page)).toEqual(['door', 'door.closed']);
  const away = await chart.evaluateHandle((element: SynodChartElement) => {
    element.remove();
    return element;
  });
  await page.getByRole('button', { name: 'Open', exact: true }).click();
  expect(await away.evaluate((element) => element.value)).toBe('closed');
  await away.evaluate((element) => document.body.append(element));
  await expect.poll(() => lit(page)).toEqual(['door', 'door.open']);
});

it('the elements can be imported on a server, without a DOM', async () => {
  const { createElement } = await import('react');
  const { renderToString } = await import('react-dom/server');
  const { SynodChart } = (await import(join(folder, 'react.js'))) as {
    SynodChart: FunctionComponent<{ chart: Chart; className: string }>;
  };
  expect(renderToString(createElement(SynodChart, { chart: fan, className: 'wide' }))).toBe(
    '<synod-chart class="wide"></synod-chart>',
  );
});

it('the manual quotes the example files of the custom elements', async () => {
  const page = await readFile(fileURLToPath(new URL('../../packages/docs/book/draw.md', import.meta.url)), 'utf8');
  for (const name of ['plain.html', 'plain.ts', 'react.tsx'])
    expect(page.includes((await example(name)).trim().replaceAll('@synod/', 'synod/')), name).toBe(true);
});
