/** @module-tag exhaustive */

import { readFileSync } from 'node:fs';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expectAccessible } from '@synod/test-support/axe';
import { useBrowser } from '@synod/test-support/browser';
import { ROOT, runInCleanShell } from '@synod/test-support/command/packed';
import { specifications } from '@synod/test-support/specifications';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, describe, expect, it, type TestContext } from 'vitest';
import { type Site, serveSite } from '../src/serve.ts';

const BASE = '/course/week-3/';
const MAX_DOWNLOAD_BYTES = 600_000;
const open = useBrowser();
let folder: string;
let site: Site;

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'synod-lessons-'));
  const pages = ['lessons/', 'protocols/two-phase-commit'];
  await runInCleanShell(ROOT, process.execPath, '.scripts/site.mjs', '--base', BASE, '--out', folder, ...pages);
  site = await serveSite(folder, 0);
}, 600_000);

afterAll(async () => {
  site?.close();
  await rm(folder, { recursive: true, force: true });
});

const button = (page: Page, name: string) => page.getByRole('button', { name, exact: true });
const texts = (page: Page, selector: string) => page.locator(selector).allTextContents();
const drawn = (page: Page) => page.locator('.stage .topology-node').first().waitFor();

/** What the page says about the present and the past. */
const stateOf = (page: Page) =>
  texts(
    page,
    '.play-time, .play-speed, nav .node, .stage-message, .exercise, .exercise .done, .headline, .timeline .track',
  );

/** The places of the buttons that a visitor presses during an exercise. */
const placesOf = (page: Page) =>
  page
    .locator('.play-controls button, .exercise-head button, .play-primary, .node:not(.short) .controls button')
    .evaluateAll((all) => all.map((each) => Math.round(each.getBoundingClientRect().top + scrollY)));

async function lesson(context: TestContext, address: string) {
  const watched = await open(context, `${site.url}lessons/${address}`, 'light');
  await watched.page.setViewportSize({ width: 1280, height: 720 });
  await drawn(watched.page);
  return watched;
}

it.for(specifications.map(({ name }) => name))(
  'the first exercise of %s plays, and its address reopens to the same state',
  async (name, context) => {
    const { page, complaints } = await lesson(context, `${name}.html#speed=1&paused=1`);
    const places = await placesOf(page);
    await page.locator('.exercise-play').first().click();
    await page.locator('.exercise-outcome.seen').waitFor();
    await button(page, 'Pause').click();
    await page.waitForURL(/show=1.*paused=1/);
    // The story follows the run on a timer of 200 ms, which fires before this one.
    await page.evaluate(() => new Promise((resolve) => setTimeout(resolve, 300)));
    const state = await stateOf(page);
    expect.soft(await placesOf(page)).toEqual(places);

    const files = new Set<string>();
    const count = (request: { url(): string }) => files.add(new URL(request.url()).pathname.slice(BASE.length));
    page.context().on('request', count);
    await page.reload();
    await drawn(page);
    page.context().off('request', count);
    await expect.poll(() => stateOf(page)).toEqual(state);
    expect([...files]).toContainEqual(expect.stringContaining('workers/part-'));
    const sizes = [...files].map((file) => gzipSync(readFileSync(join(folder, file))).length);
    expect(sizes.reduce((sum, size) => sum + size)).toBeLessThan(MAX_DOWNLOAD_BYTES);
    expect(complaints).toEqual([]);
  },
);

it.for([
  ['logical-clocks', /Logical clocks put all requests in one order/],
  ['vector-clocks', /carries its sender's vector clock/],
] as const)('%s leads to its lesson', async ([name, about], context) => {
  const { page } = await lesson(context, `${name}.html`);
  expect(await page.locator('.lesson-about').textContent()).toMatch(about);
});

describe('a visitor', () => {
  it("comes from a protocol's page, blocks two-phase commit by hand, and sends a link to a moment", async (context) => {
    const { page, complaints } = await open(context, `${site.url}protocols/two-phase-commit.html`);
    await page.context().grantPermissions(['clipboard-read', 'clipboard-write']);
    await page.getByRole('link', { name: 'Play it in your browser' }).click();
    // The votes are on their way for only 1.5 seconds, which a busy test can miss. So the page pauses the run itself.
    await button(page, 'Pause').evaluate((pause: HTMLElement) => {
      const observer = new MutationObserver(() => {
        const messages = [...document.querySelectorAll('.stage-message')];
        if (messages.filter(({ textContent }) => textContent === 'Vote').length < 2) return;
        observer.disconnect();
        pause.click();
      });
      observer.observe(document.body, { childList: true, subtree: true });
    });
    await button(page, 'Commit at c').dblclick();
    await button(page, 'Continue').waitFor();
    await button(page, 'Kill c').click();
    await expect.poll(() => texts(page, '.exercise .done')).toHaveLength(2);
    await page.keyboard.press('Space');
    await button(page, 'Pause').waitFor();
    await page.getByRole('slider', { name: 'Speed' }).press('End');
    await page.locator('.exercise-outcome.seen').waitFor();
    await button(page, 'Restart c').click();
    await expect.poll(() => texts(page, 'nav .words')).toEqual(Array(3).fill(expect.stringContaining('aborted')));

    // The participants ask again and again, and the restart may come when only one has its answer. The first round is
    // complete, because the outcome was seen, so both are blocked at its second line.
    await page
      .locator('.told-line', { hasText: 'You restarted c' })
      .locator('xpath=preceding-sibling::*')
      .filter({ hasText: /stays blocked/ })
      .nth(1)
      .locator('.told-time')
      .click();
    await button(page, 'Copy link').click();
    await button(page, 'Copied').waitFor();
    await page.goto(await page.evaluate(() => navigator.clipboard.readText()));
    await expect.poll(() => texts(page, '.play-speed')).toEqual(['paused']);
    const blocked = expect.stringContaining('blocked');
    await expect.poll(() => texts(page, 'nav .words')).toEqual(['down', blocked, blocked]);
    await button(page, 'Continue').click();
    await button(page, 'Start over').click();
    await page.waitForURL(/seed=2/);
    await page.reload();
    await expect.poll(() => texts(page, '.play-speed')).toEqual(['real time']);
    expect(complaints).toEqual([]);
  });

  it('keeps the chosen exercise in the address', async (context) => {
    const { page } = await lesson(context, 'two-phase-commit.html#show=1&time=100&paused=1');
    const chosen = () => texts(page, '.exercise-title[aria-pressed=true]');
    await button(page, 'Kill a participant after its vote').click();
    await page.waitForURL(/exercise=3/, { timeout: 5_000 });
    await page.reload();
    await expect.poll(chosen).toEqual(['Kill a participant after its vote']);
    await page.goto(page.url().replace(/#.*/, '#show=2&paused=1'));
    await expect.poll(chosen).toEqual(['Bring the coordinator back']);
  });

  it('gets the tick for an early step, and can start the exercise over', async (context) => {
    const { page } = await lesson(context, 'two-phase-commit.html#show=2&time=200&paused=1');
    await expect.poll(() => texts(page, '.exercise .done')).toHaveLength(2);
    await button(page, 'Restart c').click();
    await expect.poll(() => texts(page, '.exercise .done')).toHaveLength(4);
    await button(page, 'Start the exercise over').click();
    await expect.poll(() => texts(page, '.exercise .done, .exercise-again')).toEqual([]);
    expect(await page.locator('.exercise').getAttribute('aria-label')).toBe('Bring the coordinator back');
  });

  it('presses a button once with a double click', async (context) => {
    const { page } = await lesson(context, 'chandy-lamport.html#paused=1');
    for (const name of ['Take a snapshot at n1', 'Pause n2', 'Kill n3'])
      await button(page, name).dblclick({ delay: 80 });
    const did = () => atob(new URLSearchParams(new URL(page.url()).hash).get('did') ?? '').match(/(?<=\[")\w+/g);
    await expect.poll(did).toEqual(['request', 'pause', 'kill']);
  });

  it.for([
    'raft.html#show=3&time=2400',
    'token-ring.html#show=2&time=360',
    'paxos.html#show=3&time=2290',
    'chandy-lamport.html#show=1&time=266',
    'two-phase-commit.html#show=1&time=2500',
    'three-phase-commit.html#show=3&time=1753',
    'swim.html#show=2&time=2413',
  ])('reads whole texts and charts, also in a presentation: %s', async (address, context) => {
    const { page } = await lesson(context, `${address}&paused=1`);
    const parts = page.locator('.top-bar > .badge, nav .words, .play-why, .play-detail, .stage-legend, .boards');
    const clipped = () =>
      parts.evaluateAll((all) =>
        all
          .filter((each) => each.scrollWidth > each.clientWidth + 1 || each.scrollHeight > each.clientHeight + 2)
          .map((each) => `${each.className}: ${each.textContent}`),
      );
    await page.locator('.exercise .done').first().waitFor();
    expect(await parts.count()).toBeGreaterThan(4);
    await expect.poll(clipped).toEqual([]);
    await page.keyboard.press('p');
    await button(page, 'End presentation').waitFor();
    await expect.poll(clipped).toEqual([]);
  });

  it('is told what is wrong with an address, which stays', async (context) => {
    const { page } = await lesson(context, 'raft.html#seed=1&did=W1s');
    expect(await texts(page, '[role=alert]')).toEqual([expect.stringMatching(/"did".*LESSON_ADDRESS_INVALID/)]);
    await expectAccessible(page, 'light');
    expect(page.url()).toMatch(/did=W1s$/);
  });

  it('sees the cluster and the exercises on the first screen of a phone, and no part covers another', async (context) => {
    const { page } = await lesson(context, 'raft.html#show=3&time=5000&paused=1');
    await page.setViewportSize({ width: 390, height: 844 });
    const parts = ['.top-bar', '.narrator', '.stage', '.lesson', '.nodes', '.charts', '.pane.side', '.timeline'];
    const boxOf = async (selector: string) =>
      (await page.locator(selector).first().boundingBox()) ?? expect.unreachable();
    const boxes = await Promise.all(parts.map(boxOf));
    expect(
      parts.filter((_, at) =>
        boxes.slice(at + 1).some(({ y }) => y < (boxes[at]?.y ?? 0) + (boxes[at]?.height ?? 0) - 1),
      ),
    ).toEqual([]);
    expect((await boxOf('.exercise')).y).toBeLessThan(844);
    expect(await page.evaluate(() => document.documentElement.scrollWidth)).toBe(390);
  });

  it('can press each button of a presentation', async (context) => {
    const { page } = await lesson(context, 'raft.html#time=3000&paused=1');
    await page.keyboard.press('p');
    for (const name of ['Kill the leader', 'Narrate', 'Stop narration', 'End presentation'])
      await button(page, name).click();
    await page.locator('.lesson').waitFor();
  });
});
