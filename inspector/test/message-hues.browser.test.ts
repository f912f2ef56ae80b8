/** @module-tag slow */

import { readFile } from 'node:fs/promises';
import { savePicture, showView, untilRecordingLoaded, useBrowser } from '@synod/test-support/browser';
import { expect, it, onTestFinished, type TestContext } from 'vitest';
import { chartStyles } from '../src/chart/index.ts';
import { svgSpacetime } from '../src/export/index.ts';
import { startInspector } from '../src/index.ts';
import { runOf } from './support/runs.ts';

const open = useBrowser();
const css = await chartStyles();
const TYPES = ['Data', 'Ping'];

/** The colours of `Ping` and `Data` in a diagram's legend and labels. */
async function coloursOf(context: TestContext, picks: readonly number[]) {
  const acts = picks.flatMap((pick) => [['send', 0, pick] as const, ['deliver', 0, 0] as const]);
  const records = runOf(acts, { nodes: 2, apart: () => 1_000 });
  const inspector = await startInspector({ recording: { records, about: { file: 'run.json' } } });
  onTestFinished(() => inspector.stop());
  const { page } = await open(context, inspector.newUrl());
  await untilRecordingLoaded(page);
  await showView(page, 'Space–time');
  const keys = page.getByRole('list', { name: 'Message colours' }).getByRole('listitem');
  await expect.poll(() => keys.allTextContents()).toEqual(TYPES);
  const legend = await keys.evaluateAll((all) => all.map((each) => getComputedStyle(each).getPropertyValue('--hue')));
  const [download] = await Promise.all([page.waitForEvent('download'), savePicture(page, 'Space–time', 'svg')]);
  const svg = await readFile(await download.path(), 'utf8');
  const arrows = TYPES.map((type) => new RegExp(`<text transform[^>]* fill="([^"]+)"[^>]*>${type}<`).exec(svg)?.[1]);
  const exported = svgSpacetime(records, { theme: 'dark', css });
  const below = TYPES.map((type) => new RegExp(`fill="([^"]+)"/>\n<text x[^>]*>${type}<`).exec(exported)?.[1]);
  return { legend, arrows, below };
}

it('a message type has the same colour in every run, and appears in the legend', {
  tags: 'exhaustive',
}, async (context) => {
  const ping = 0;
  const data = 1;
  const first = await coloursOf(context, [ping, data]);
  expect(new Set(first.legend).size).toBe(2);
  expect(first.arrows).toEqual(first.legend);
  expect(first.below).toEqual(first.legend);
  expect(await coloursOf(context, [data, ping, ping])).toEqual(first);
});
