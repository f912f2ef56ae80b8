/** @module-tag exhaustive */

import { readFile } from 'node:fs/promises';
import { specification as chord } from '@synod/machines/chord';
import { specification as rpc } from '@synod/machines/rpc';
import { specification as commit, participant } from '@synod/machines/two-phase-commit';
import { chartOf, type Specification, type TraceRecord } from '@synod/protocol';
import { IN_DOUBT_NOTE } from '@synod/protocol/internal/trace';
import { savePicture, showView, untilRecordingLoaded, useBrowser } from '@synod/test-support/browser';
import { few } from '@synod/test-support/few';
import { fakeNote } from '@synod/test-support/inspector';
import type { Locator, Page } from 'playwright-core';
import { SaxesParser } from 'saxes';
import { expect, it, onTestFinished } from 'vitest';
import { startInspector } from '../src/index.ts';
import type { Lab } from '../src/server/lab.ts';
import type { Recording } from '../src/server/recording.ts';
import { run, traces } from './export/traces.ts';
import { lab } from './support/labs.ts';

const open = useBrowser();

const source = await readFile(new URL('../page/ui/views.ts', import.meta.url), 'utf8');
/** The titles of all views that are registered for a system. */
const TITLES = [...source.slice(0, source.indexOf('const APP_VIEWS')).matchAll(/\btitle: '([^']+)'/g)].map(
  ([, title]) => title as string,
);

const raft = (traces.raft as readonly TraceRecord[]).slice(0, 900);
const verdicts: Recording['verdicts'] = {
  properties: [{ name: 'Election Safety', kind: 'always', verdict: 'violated', message: 'Two lead.', at: [400, 401] }],
  history: {
    verdict: 'yes',
    omitted: 0,
    operations: [0, 100].map((invokedAt) => ({
      client: 'c1',
      input: 'swap x',
      outcome: 'returned',
      invokedAt,
      returnedAt: invokedAt + 60,
      records: [0, 1],
      point: { at: invokedAt + 30, order: invokedAt / 100 + 1 },
    })),
  },
};

/** The views that do not apply to Raft. Entities need a live system, so their package tests that view's pictures. */
const OTHERS = ['Members', 'Quorums', 'Ring', 'Calls', 'Transactions', 'Entities'];

const beginning = (records: readonly TraceRecord[] = []): readonly TraceRecord[] => records.slice(0, 700);

const blocked = { id: 't1', protocol: 'two-phase', resource: 'stock', chart: 0, state: 'prepared.blocked', since: 0 };
const inDoubt = {
  ...fakeNote('a', 'a has 1 transaction in doubt, and waits for b.'),
  code: IN_DOUBT_NOTE,
  inDoubt: {
    now: 9_000,
    parts: [{ ...blocked, blocked: true, failing: false, waitingFor: ['b'] }],
    omitted: 0,
    charts: [chartOf(participant.machine)],
  },
} as TraceRecord;

/** Runs that together give every view something to show. */
const runs: readonly (readonly [
  name: string,
  recording: Recording,
  lab: Lab | undefined,
  titles: readonly string[],
])[] = [
  ['raft', { records: raft, about: {}, verdicts }, lab(raft), TITLES.filter((title) => !OTHERS.includes(title))],
  ['swim', { records: beginning(traces.swim), about: {} }, undefined, ['Members']],
  ['2pc', { records: beginning(run(commit as Specification, 3)), about: {} }, undefined, ['Quorums']],
  ['chord', { records: beginning(run(chord as Specification, 5)), about: {} }, undefined, ['Ring']],
  ['rpc', { records: beginning(run(rpc as Specification, 12)), about: {} }, undefined, ['Calls']],
  ['transactions', { records: beginning([inDoubt, ...raft]), about: {} }, undefined, ['Transactions']],
];

async function saved(page: Page, title: string, type: 'svg' | 'png'): Promise<Buffer> {
  const [download] = await Promise.all([page.waitForEvent('download'), savePicture(page, title, type)]);
  return readFile(await download.path());
}

/**
 * Compares a saved image with a screenshot. Returns its colour count, its size error in pixels (at 2× scale), and the
 * fraction of tiles that differ by more than anti-aliasing explains.
 */
async function compared(page: Page, part: Locator, picture: Buffer) {
  const { x, y, width, height } = (await part.boundingBox()) ?? expect.fail('the part is not to be seen');
  // Saved images omit the controls.
  const show = (visibility: string) =>
    part.locator('[data-unpictured]').evaluateAll((all, given) => {
      for (const each of all) (each as HTMLElement).style.visibility = given;
    }, visibility);
  await show('hidden');
  const screenshot = await part.screenshot();
  await show('');
  const urls = [picture, screenshot].map((bytes) => `data:image/png;base64,${bytes.toString('base64')}`);
  // A screenshot begins and ends at whole pixels of the page.
  const place = { left: x % 1, top: y % 1, width, height };
  return page.evaluate(
    async ({ urls, place }) => {
      const images = urls.map((src) => Object.assign(new Image(), { src }));
      await Promise.all(images.map((image) => image.decode()));
      const [mine, theirs] = images as [HTMLImageElement, HTMLImageElement];
      const { width, height } = theirs;
      const pixels = (draw: (pen: CanvasRenderingContext2D) => void): Uint8ClampedArray => {
        const canvas = Object.assign(document.createElement('canvas'), { width, height });
        const pen = canvas.getContext('2d') as CanvasRenderingContext2D;
        draw(pen);
        return pen.getImageData(0, 0, width, height).data;
      };
      const shot = pixels((pen) => pen.drawImage(theirs, 0, 0));
      const drawn = pixels((pen) => {
        // The screenshot's edges include neighbouring content.
        pen.drawImage(theirs, 0, 0);
        pen.drawImage(mine, place.left, place.top, place.width, place.height);
      });
      const SIDE = 16;
      const across = Math.ceil(width / SIDE);
      const sums = new Float64Array(across * Math.ceil(height / SIDE));
      for (let at = 0; at < drawn.length; at++) {
        const pixel = at >> 2;
        const cell = Math.floor(pixel / width / SIDE) * across + Math.floor((pixel % width) / SIDE);
        sums[cell] = (sums[cell] as number) + (drawn[at] as number) - (shot[at] as number);
      }
      return {
        colours: new Set(new Uint32Array(drawn.buffer)).size,
        sizes: [mine.width - 2 * place.width, mine.height - 2 * place.height],
        difference: sums.filter((sum) => Math.abs(sum) > 3 * 20 * SIDE * SIDE).length / sums.length,
      };
    },
    { urls, place },
  );
}

/** The text content of an SVG, parsed strictly. */
function lettersIn(svg: string): string {
  const inside: string[] = [];
  let letters = '';
  const parser = new SaxesParser();
  parser.on('error', (error) => expect.fail(error.message));
  parser.on('opentag', ({ name }) => inside.push(name));
  parser.on('closetag', () => inside.pop());
  parser.on('text', (text) => {
    if (inside.at(-1) !== 'style') letters += text.replace(/\s+/g, '');
  });
  parser.write(svg).close();
  expect(svg).toMatch(/^<svg xmlns="http:\/\/www\.w3\.org\/2000\/svg"/);
  return letters;
}

/** Scrolls every scrollable element. */
const scroll = (part: Locator) =>
  part.evaluate((host) => {
    for (const each of host.querySelectorAll('*')) each.scrollBy(9, 37);
  });

async function expectPictures(page: Page, title: string, part: Locator): Promise<void> {
  const looks = async () => {
    const { colours, sizes, difference } = await compared(page, part, await saved(page, title, 'png'));
    return {
      isColoured: colours > 2,
      isOfItsSize: sizes.every((size) => Math.abs(size) <= 2),
      difference: difference < 0.01 ? 'none' : difference,
    };
  };
  const right = { isColoured: true, isOfItsSize: true, difference: 'none' };
  await expect.poll(looks, { message: `PNG of ${title}` }).toEqual(right);
  // For a canvas, only the lane names can be checked.
  const lacks = async () => {
    const letters = (await part.textContent())?.replace(/\s+/g, '') || 'n1n2n3n4n5';
    return lettersIn((await saved(page, title, 'svg')).toString()).includes(letters) ? '' : letters;
  };
  await expect.poll(lacks, { message: `SVG of ${title}` }).toBe('');
}

for (const [name, recording, ofLab, titles] of runs) {
  it.for(few(['light', 'dark'] as const, name === '2pc' ? 1 : 0))(
    `every view is saved as displayed, as PNG and as SVG: ${name} (%s)`,
    async (scheme, context) => {
      const inspector = await startInspector({ recording, ...(ofLab && { lab: ofLab }) });
      onTestFinished(() => inspector.stop());
      const { page, complaints } = await open(context, inspector.newUrl(), scheme);
      // Small enough that the views need scrolling.
      await page.setViewportSize({ width: 1_500, height: 620 });
      await untilRecordingLoaded(page);
      await expect.poll(() => page.locator('.place').textContent()).toMatch(/ of [79]00\b/);
      // In the dark theme, every second view is enough.
      for (const title of titles.filter((_, at) => scheme === 'light' || at % 2 === 0)) {
        const side = ['Story', 'Why?'].includes(title) ? 'side' : 'middle';
        const pane = page.locator(`.pane.${side}`);
        await showView(page, title, side);
        if (title === 'Lab') await pane.getByRole('button', { name: 'Show state graph' }).click();
        if (title === 'Transactions') await pane.getByText('stock').first().waitFor();
        await scroll(pane);
        // The Space–time view saves only its diagram.
        await expectPictures(page, title, pane.locator(title === 'Space–time' ? 'canvas' : '.view'));
      }
      await expectPictures(page, 'Recording', page.locator('.timeline'));
      // The timeline's image shows the position but not the controls.
      const time = (await saved(page, 'Recording', 'svg')).toString();
      expect(time).toMatch(/visibility: hidden[^>]*>Play</);
      expect(time).not.toMatch(/visibility: hidden[^>]*>[^<]* of [79]00\b/);
      expect(complaints).toEqual([]);
    },
  );
}
