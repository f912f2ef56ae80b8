/** @module-tag exhaustive */

import { readFile } from 'node:fs/promises';
import { type Chart, chartOf, type TraceRecord } from '@synod/protocol';
import { savePicture, useBrowser, type WatchedPage } from '@synod/test-support/browser';
import { few } from '@synod/test-support/few';
import { connectPublisher } from '@synod/test-support/inspector';
import { describe, expect, it, onTestFinished } from 'vitest';
import { startInspector } from '../src/index.ts';
import { allCharts } from './support/all-charts.ts';
import { parallel, raftLike } from './support/machines.ts';

const open = useBrowser();

let seq = 0;
const base = (node: string) => ({ seq: ++seq, at: seq, node, clock: { [node]: seq } });

const spawn = (node: string, chart: Chart, state: unknown): TraceRecord => ({
  ...base(node),
  type: 'spawn',
  actor: `m@${node}`,
  protocol: chart.id,
  chart,
  state: state as never,
  context: {},
  recovered: false,
});

const stepped = (
  node: string,
  ref: string,
  guards?: Extract<TraceRecord, { type: 'transition' }>['guards'],
): TraceRecord => ({
  ...base(node),
  type: 'transition',
  actor: `m@${node}`,
  event: 'AppendEntries',
  state: 'candidate',
  transitions: [ref],
  changed: {},
  ...(guards && { guards }),
});

/** Starts an inspector and connects one fake node for each chart. */
async function watching(charts: ReadonlyMap<string, Chart>, state: unknown = 'a') {
  const inspector = await startInspector();
  onTestFinished(() => inspector.stop());
  const say = new Map<string, (...records: TraceRecord[]) => void>();
  for (const [node, chart] of charts) {
    const { send } = await connectPublisher(inspector, node);
    send(spawn(node, chart, state));
    say.set(node, send);
  }
  return { inspector, say: (node: string, ...records: TraceRecord[]) => say.get(node)?.(...records) };
}

/** Measures the detailed chart in the browser, and lists texts that overlap or overflow their box. */
const measuredFaults = (page: WatchedPage['page']) =>
  page.locator('.large .chart > svg').evaluate((svg) => {
    const faults: string[] = [];
    const texts = [...svg.querySelectorAll('text')].map((text) => ({ text, box: text.getBoundingClientRect() }));
    const scale = svg.getBoundingClientRect().width / (svg as SVGSVGElement).viewBox.baseVal.width;
    const slack = 1.5 * scale;
    for (const [index, a] of texts.entries()) {
      const frame = a.text.closest('.label, .badge, .state, .heading');
      const around = (
        frame?.matches('.heading') ? undefined : frame?.querySelector('rect, circle')
      )?.getBoundingClientRect();
      if (
        around &&
        (a.box.left < around.left - slack ||
          a.box.right > around.right + slack ||
          a.box.bottom > around.bottom + 2 * slack)
      )
        faults.push(`"${a.text.textContent}" leaves its box`);
      for (const b of texts.slice(index + 1)) {
        const wide = Math.min(a.box.right, b.box.right) - Math.max(a.box.left, b.box.left);
        // Text boxes include line spacing, so adjacent lines touch.
        const tall = Math.min(a.box.bottom, b.box.bottom) - Math.max(a.box.top, b.box.top);
        if (wide > slack && tall > 4 * scale) faults.push(`"${a.text.textContent}" covers "${b.text.textContent}"`);
      }
    }
    return faults;
  });

/** The size on the screen of the smallest text in the charts, in pixels. */
const smallestText = (page: WatchedPage['page']) =>
  page
    .locator('.charts svg text')
    .evaluateAll((texts) =>
      Math.min(
        ...texts.map(
          (text) =>
            Number.parseFloat(getComputedStyle(text).fontSize) * ((text as SVGTextElement).getScreenCTM()?.a ?? 0),
        ),
      ),
    );

describe('the chart of', async () => {
  const charts = await allCharts();
  const nodes = new Map([...charts.values()].map((chart, index) => [`n${index + 1}`, chart]));

  it('every machine in this repository has no text that is below 11 pixels, overlaps or overflows', async (context) => {
    const { inspector } = await watching(nodes);
    const { page, complaints } = await open(context, inspector.newUrl());
    await page.setViewportSize({ width: 1_280, height: 800 });
    await expect.poll(() => page.locator('nav [data-node]').count()).toBe(nodes.size);
    await expect.poll(() => page.locator('.board').count()).toBeGreaterThan(40);
    await expect.poll(() => page.locator('.board:not(:has(.tile))').count()).toBe(0);
    // The charts adapt to the new window size a few frames later.
    await expect.poll(() => smallestText(page)).toBeGreaterThan(10.99);
    for (const [node, chart] of nodes) {
      await page.locator(`nav [data-node=${node}] .node-name`).click();
      const svg = page.locator(`.large[data-node=${node}] .chart > svg`);
      await svg.waitFor();
      // A large chart is cropped instead of becoming unreadable.
      expect(await smallestText(page), chart.id).toBeGreaterThanOrEqual(11);
      expect(await measuredFaults(page), chart.id).toEqual([]);
    }
    expect(complaints).toEqual([]);
  });
});

describe('the detailed chart of a node', () => {
  const chart = chartOf(raftLike);
  const opened = async (context: Parameters<typeof open>[0], machine = chart) => {
    const { inspector, say } = await watching(new Map([['n1', machine]]), 'follower');
    const watched = await open(context, inspector.newUrl());
    await watched.page.locator('.large .chart > svg').waitFor();
    return { ...watched, say: (...records: TraceRecord[]) => say('n1', ...records) };
  };

  it('marks a transition whose guard failed, and shows guard results on focus or hover', async (context) => {
    const { page, say, complaints } = await opened(context);
    const [refused, taken] = [0, 1].map((index) => `roles.follower#AppendEntries[${index}]`) as [string, string];
    say(stepped('n1', taken, [{ transition: refused, condition: 'agreesAtPrev', outcome: false }]));
    const row = page.locator(`.large .row[data-refs="${refused}"]`);
    await expect.poll(() => row.getAttribute('class')).toMatch(/\brefused\b/);
    await row.focus();
    const note = page.locator('.transition-note');
    await expect.poll(() => note.textContent()).toMatch(/not taken yet.*agreesAtPrev false/);
    await page.getByRole('button', { name: 'Fit' }).click();
    await page.locator(`.large .row[data-refs="${taken}"]`).hover();
    await expect.poll(() => note.textContent()).toMatch(/taken once/);
    say(stepped('n1', taken));
    await expect.poll(() => row.getAttribute('class')).not.toMatch(/\brefused\b/);
    await expect.poll(() => note.textContent()).toMatch(/taken 2 times/);
    expect(complaints).toEqual([]);
  });

  it('colours transitions by how often they were taken, unless the heat map is turned off', async (context) => {
    const { page, say } = await opened(context);
    const often = 'roles.candidate#StepDown[0]' as const;
    const once = 'roles.candidate#always[0]' as const;
    say(...Array.from({ length: 20 }, () => stepped('n1', often)), stepped('n1', once));
    const line = (ref: string) => page.locator('.large .edge').and(page.locator(`[data-refs*="${ref}"]`));
    await expect.poll(() => line(often).getAttribute('class')).toMatch(/\bheat-4\b/);
    expect(await line(once).getAttribute('class')).toMatch(/\bheat-1\b/);
    const widthOf = (ref: string, isTaken: boolean) =>
      line(ref).evaluate((edge, force) => {
        edge.classList.toggle('taken', force);
        for (const animation of edge.getAnimations({ subtree: true })) animation.finish();
        return Number.parseFloat(getComputedStyle(edge.querySelector('.line') as Element).strokeWidth);
      }, isTaken);
    expect(await widthOf(once, true), 'the current step is boldest').toBeGreaterThan(
      1.5 * (await widthOf(often, false)),
    );
    await page.getByLabel('heat', { exact: true }).uncheck();
    await expect.poll(() => line(often).getAttribute('class')).not.toMatch(/heat/);
  });

  it('counts a running timer down, and removes its ring at the end', async (context) => {
    const { page, say } = await opened(context);
    const id = 'xstate.after.electionTimeout.roles.follower';
    const row = page.locator(`.large .row[data-refs="roles.follower#${id}[0]"]`);
    const offset = () => row.locator('.ring').evaluate((ring) => Number((ring as SVGElement).style.strokeDashoffset));
    say({ ...base('n1'), type: 'timer.set', actor: 'm@n1', id, delayMs: 600_000 });
    await expect.poll(() => row.getAttribute('class')).toMatch(/\brunning\b/);
    const before = await offset();
    await expect.poll(offset).toBeGreaterThan(before);
    say({ ...base('n1'), type: 'timer.fired', actor: 'm@n1', id });
    await expect.poll(() => row.getAttribute('class')).not.toMatch(/\brunning\b/);
  });

  it('folds a state by keyboard and unfolds it by mouse, and remembers folded states', async (context) => {
    const { page } = await opened(context, chartOf(parallel));
    const title = page.locator('.large [data-fold="engine.running"]');
    const inner = page.locator('.large [data-state="engine.running.log"]');
    expect(await inner.count()).toBe(1);
    await title.focus();
    await page.keyboard.press('Enter');
    await expect.poll(() => inner.count()).toBe(0);
    expect(await title.getAttribute('aria-expanded')).toBe('false');
    expect(await title.evaluate((element) => element === document.activeElement)).toBe(true);
    await page.reload();
    await title.waitFor();
    expect(await inner.count()).toBe(0);
    await page.getByRole('button', { name: 'Fit' }).click();
    await title.click();
    await expect.poll(() => inner.count()).toBe(1);
  });

  it.for(few(['SVG', 'PNG'] as const))('can be saved as an image: %s', async (type, context) => {
    const { page, complaints } = await opened(context);
    const download = page.waitForEvent('download');
    await savePicture(page, 'Charts', type === 'PNG' ? 'png' : 'svg');
    const file = await download;
    const bytes = await readFile(await file.path());
    if (type === 'PNG') expect(bytes.subarray(1, 4).toString()).toBe('PNG');
    else {
      const text = bytes.toString();
      expect(text).toMatch(/^<svg .*<style>.*follower.*<\/svg>\n$/s);
      expect(text).not.toContain('var(--');
    }
    expect(file.suggestedFilename()).toBe(`m-n1.${type.toLowerCase()}`);
    expect(complaints).toEqual([]);
  });
});

describe('the overview chart with a chip per node', () => {
  const opened = async (context: Parameters<typeof open>[0], count: number) => {
    const nodes = Array.from({ length: count }, (_, index) => [`n${index + 1}`, chartOf(raftLike)] as const);
    const { inspector, say } = await watching(new Map(nodes), 'follower');
    const watched = await open(context, inspector.newUrl());
    await expect.poll(() => watched.page.locator('.chip').count()).toBe(count);
    return { ...watched, say };
  };

  it.for([5, 50])('is drawn once for %d nodes, and a chip moves to its new state', async (count, context) => {
    const { page, say, complaints } = await opened(context, count);
    expect(await page.locator('.board').count()).toBe(1);
    const chip = await page.locator('.chip[data-node=n2]').elementHandle();
    say('n2', stepped('n2', 'roles.follower#TimeoutNow[0]'));
    const isInside = async () => {
      const tile = await page.locator('.tile[data-state="roles.candidate"]').boundingBox();
      const box = await chip?.boundingBox();
      return (
        box && tile && box.x > tile.x && box.x < tile.x + tile.width && box.y > tile.y && box.y < tile.y + tile.height
      );
    };
    await expect.poll(isInside).toBe(true);
    await expect
      .poll(() =>
        page
          .locator('.board .label.taken text')
          .allTextContents()
          .then((lines) => lines.join('')),
      )
      .toBe('TimeoutNow');
    expect(await page.locator('.board .edge.taken').count()).toBe(1);
    expect(await page.getByRole('button', { name: 'n2: candidate' }).count()).toBe(1);
    expect(complaints).toEqual([]);
  });

  it('shows the arrows of the figure, the one just taken, and the others on request', async (context) => {
    const chart = chartOf(raftLike, {
      meanings: { follower: 'good', candidate: 'bad' },
      arrows: { 'candidate > follower': 'gives up' },
    });
    const { inspector, say } = await watching(new Map(['n1', 'n2'].map((node) => [node, chart])), 'follower');
    const { page, complaints } = await open(context, inspector.newUrl());
    const labels = () => page.locator('.board .label text').allTextContents();
    await expect.poll(labels).toEqual(['gives up']);
    expect(await page.locator('.tile').count()).toBe(2);
    say('n2', stepped('n2', 'roles.follower#TimeoutNow[0]'));
    await expect.poll(labels).toEqual(['gives up', 'TimeoutNow']);
    const colours = await page.locator('.chip[data-node=n2] .pill').evaluate((pill) => {
      const style = getComputedStyle(pill);
      return ['--hue', '--bad'].map((name) => style.getPropertyValue(name));
    });
    expect(colours[0]).toBe(colours[1]);
    await page.getByLabel('Show all arrows').press('Space');
    await expect.poll(() => page.locator('.tile').count()).toBe(3);
    expect(await page.locator('.board .edge.transition').count()).toBe(4);
    expect(complaints).toEqual([]);
  });

  it('has no animation if the user prefers reduced motion', async (context) => {
    const { page } = await opened(context, 3);
    const duration = () =>
      page.locator('.chip[data-node=n1]').evaluate((chip) => getComputedStyle(chip).transitionDuration);
    expect(await duration()).not.toBe('0s');
    await page.emulateMedia({ reducedMotion: 'reduce' });
    expect(await duration()).toBe('0s');
  });

  it('opens the details of a state with Enter, and refocuses the state on Escape', async (context) => {
    const { page } = await opened(context, 3);
    await page.getByRole('button', { name: 'State follower' }).press('Enter');
    const details = page.getByRole('region', { name: 'Details of follower' });
    await expect.poll(() => details.textContent()).toMatch(/n1.*n3.*electionTimeout.*→ candidate/);
    await details.press('Escape');
    await expect.poll(() => page.locator('.tile:focus').getAttribute('data-state')).toBe('roles.follower');
    expect(await details.count()).toBe(0);
  });

  it('moves the focus to the full chart of a node, and back', async (context) => {
    const { page, say } = await opened(context, 3);
    await page.locator('.chip[data-node=n2]').press('Enter');
    await page.getByRole('button', { name: 'Full chart' }).press('Enter');
    const focused = () => page.locator(':focus').evaluateAll(([element]) => element?.getAttribute('aria-label'));
    await expect.poll(focused).toBe('Chart of m@n2');
    // The page's shortcuts still work.
    say('n2', stepped('n2', 'roles.follower#TimeoutNow[0]'));
    await expect.poll(() => page.locator('.place').textContent()).toMatch(/^7 of 7/);
    await page.keyboard.press('ArrowLeft');
    await expect.poll(() => page.locator('.place').textContent()).toMatch(/^6 of 7/);
    await page.keyboard.press('Escape');
    await expect.poll(focused).toBe('Charts of all nodes');
  });

  it('shows a countdown on a chip for the timer that would change its state', async (context) => {
    const { page, say } = await opened(context, 6);
    const rings = page.locator('.chip[data-node=n2] .countdown');
    expect(await rings.count()).toBe(0);
    const id = 'xstate.after.electionTimeout.roles.follower';
    say('n2', { ...base('n2'), type: 'timer.set', actor: 'm@n2', id, delayMs: 600_000 });
    await expect.poll(() => rings.count()).toBe(1);
    say('n2', { ...base('n2'), type: 'timer.fired', actor: 'm@n2', id });
    await expect.poll(() => rings.count()).toBe(0);
  });
});
