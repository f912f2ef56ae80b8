/** @module-tag exhaustive */

import { readFile, writeFile } from 'node:fs/promises';
import { dirname, isAbsolute, join } from 'node:path';
import type { TraceRecord } from '@synod/protocol';
import { showView, untilRecordingLoaded, useBrowser } from '@synod/test-support/browser';
import { emptyDirectory, startCommand, synod } from '@synod/test-support/command/synod';
import type { Page } from 'playwright-core';
import { expect, it, type TestContext } from 'vitest';

const open = useBrowser();

/**
 * Runs `synod inspect` and opens its page. If the first argument is an absolute path, the command runs in that file's
 * directory.
 */
async function inspected(context: TestContext, ...args: readonly string[]) {
  const [first = ''] = args;
  const { saw } = startCommand(['inspect', ...args], undefined, isAbsolute(first) ? dirname(first) : undefined);
  const [url] = await saw(/http:\S+/);
  const opened = await open(context, url);
  await expect.poll(() => place(opened.page)).toBeGreaterThan(0);
  await untilRecordingLoaded(opened.page);
  return opened;
}

/** Caches results by arguments, because each search takes seconds. */
const found = new Map<string, string>();

/** Saves the run that a command finds in a new directory. */
async function saved(...args: readonly string[]): Promise<string> {
  const file = join(await emptyDirectory(), 'found.json');
  const known = found.get(args.join(' '));
  if (known === undefined) expect((await synod(...args, '--save', file)).code).toBe(1);
  else await writeFile(file, known);
  found.set(args.join(' '), known ?? (await readFile(file, 'utf8')));
  return file;
}

const tab = (page: Page, name: string) => showView(page, name, 'middle');
const place = async (page: Page) =>
  Number(((await page.locator('.place').textContent()) ?? '').replace(/ of .*/, '').replaceAll(',', ''));
const slider = (page: Page) => page.getByRole('slider', { name: 'Position in the recording' });
const choices = (page: Page) => page.locator('.choice button');

it("a simulated Raft mutant shows the violated property, its first bad step, and the clients' history", async (context) => {
  const file = await saved(
    'sim',
    'raft',
    '--simulation',
    'store',
    '--mutant',
    'truncates-always',
    '--seed',
    '1',
    '--nodes',
    '3',
    '--no-shrink',
  );
  const { page, complaints } = await inspected(context, file);
  await tab(page, 'Verdicts');
  await showView(page, 'Events');
  // One step violates two properties.
  const violated = page.locator('.property.violated');
  await expect.poll(() => violated.count()).toBe(2);
  const step = /does not hold after a step of raft@(n\d)/;
  const [, node] = step.exec((await violated.nth(1).textContent()) ?? '') ?? [];
  const broken = violated.filter({ hasText: 'Leader Completeness' });
  expect(step.exec((await broken.textContent()) ?? '')?.[1]).toBe(node);
  expect(await page.locator('.property .sign.holds').count()).toBeGreaterThan(3);
  // The property holds before the bad step, and not after it.
  await slider(page).fill('500');
  await expect.poll(() => broken.locator('.here').textContent()).toBe('holds');
  await broken.getByRole('button').click();
  await expect.poll(() => broken.locator('.here').textContent()).toBe('violated');
  expect(await page.locator('.details').textContent()).toContain(`"${node}"`);
  // Each operation is an interval in its client's row. Answered operations also show their linearization point.
  await page.getByRole('button', { name: 'All: show the whole history' }).click();
  const operations = page.locator('.operation.returned');
  expect(await operations.count()).toBeGreaterThan(20);
  const operation = await operations.nth(5).locator('rect').boundingBox();
  const point = await operations.nth(5).locator('.point circle').boundingBox();
  expect(point?.x).toBeGreaterThanOrEqual((operation?.x ?? 0) - 5);
  await page.getByRole('button', { name: 'Zoom in', exact: true }).click();
  await operations.first().focus();
  const before = await place(page);
  await page.keyboard.press('Enter');
  await expect.poll(() => place(page)).not.toBe(before);
  expect(complaints).toEqual([]);
});

it('a history that is not linearizable marks the offending operations, and those that cannot be ordered', async (context) => {
  const run = '--simulation store --seed 1 --nodes 3 --seconds 20 --faults drop:high,delay:high --no-shrink'.split(' ');
  const { page } = await inspected(context, await saved('sim', 'multi-paxos', '--mutant', 'applies-anew', ...run));
  await tab(page, 'Verdicts');
  await expect.poll(() => page.locator('.history-verdict').textContent()).toContain('Not linearizable on key');
  expect(await page.locator('.operation.offends').count()).toBeGreaterThan(0);
  const stuck = page.locator('.operation.stuck');
  expect(await stuck.first().getAttribute('aria-label')).toContain('fits no order');
  expect(await stuck.first().locator('.no-place').count()).toBe(1);
  expect(await stuck.first().locator('.point').count()).toBe(0);
});

it("a user steps through 3PC's counterexample under a partition, and makes a different choice", async (context) => {
  const { page, complaints } = await inspected(context, await saved('check', '3pc', '--partition'));
  await tab(page, 'Verdicts');
  const steps = page.locator('.steps li');
  await expect.poll(() => steps.count()).toBe(14);
  const agreement = page.locator('.property.violated');
  await agreement.getByRole('button').click();
  await expect.poll(() => agreement.locator('.here').textContent()).toBe('violated');
  expect(await steps.nth(13).getAttribute('aria-current')).toBe('step');
  await page.getByRole('button', { name: 'Previous step' }).click();
  await expect.poll(() => agreement.locator('.here').textContent()).toBe('holds');
  await steps.nth(7).getByRole('button').click();
  await expect.poll(() => page.locator('.walk-place').textContent()).toMatch(/step 8 of 14: a partition parts c from/);
  // The drawing shows the partition from that step on.
  await tab(page, 'Topology');
  const cut = page.locator('.topology-link.cut');
  await expect.poll(() => cut.count()).toBeGreaterThan(0);
  const ends = await cut.evaluateAll((links) => links.map((link) => link.getAttribute('data-link') ?? ''));
  expect(ends.every((link) => /\bc\b/.test(link))).toBe(true);
  await page.keyboard.press('Home');
  await expect.poll(() => cut.count()).toBe(0);
  await tab(page, 'Verdicts');
  await steps.nth(7).getByRole('button').click();
  await tab(page, 'Lab');
  await page.getByRole('button', { name: 'Heal: the partition heals' }).click();
  await expect.poll(() => page.locator('.branch').count()).toBe(2);
  await untilRecordingLoaded(page);
  await tab(page, 'Verdicts');
  await expect.poll(() => steps.count()).toBe(9);
  expect(await page.locator('.property.violated .here').textContent()).not.toBe('violated');
  expect(complaints).toEqual([]);
});

it('choosing another delivery forks the run', async (context) => {
  const file = await saved(
    'sim',
    'raft',
    '--simulation',
    'store',
    '--mutant',
    'truncates-always',
    '--seed',
    '1',
    '--nodes',
    '3',
    '--no-shrink',
  );
  const { trace } = JSON.parse(await readFile(file, 'utf8')) as { readonly trace: readonly TraceRecord[] };
  const next = trace.findIndex(({ type }, index) => index > 400 && type === 'deliver');
  const { page, complaints } = await inspected(context, file);
  const events = async () => (await page.locator('.event').allTextContents()).join('\n');
  await tab(page, 'Lab');
  await showView(page, 'Events');
  await page.getByLabel('Records to show').selectOption('everything');
  // A message is about to arrive.
  const drop = choices(page).filter({ hasText: 'Lose' });
  await slider(page).fill(String(next));
  await expect.poll(() => page.locator('.choice.own').textContent()).toMatch(/^\w+ → \w+ \w+.*DeliverLose$/);
  await drop.first().click();
  const branch = page.locator('.branch.open');
  await expect.poll(() => branch.textContent()).toMatch(/is lost/);
  // The fork's records arrive after its description.
  await expect.poll(events).toContain('this message is lost: a person chose it');
  await untilRecordingLoaded(page);
  const here = await place(page);
  await page.getByLabel('steps', { exact: true }).fill('30');
  await page.getByRole('button', { name: 'Continue by steps' }).click();
  await expect.poll(() => place(page)).toBeGreaterThan(here);
  expect(await page.locator('.branch').count()).toBe(2);
  await page.getByRole('button', { name: 'Save', exact: true }).click();
  await expect
    .poll(() => page.locator('.saved').textContent())
    .toMatch(/^Saved the complete run with these choices to synod-raft-1-fork\.json/);
  const repeated = await synod('replay', join(dirname(file), 'synod-raft-1-fork.json'), '--json');
  expect(JSON.parse(repeated.out)).toMatchObject({
    repeats: true,
    deviations: [{ choice: expect.stringMatching(/^drop:/) }],
  });
  await page.getByRole('button', { name: 'Go to branch point' }).click();
  await expect.poll(() => place(page)).toBeLessThan(here);
  const forked = await events();
  const at = await place(page);
  // The original run continues differently from the same point.
  await page.locator('.branch').first().getByRole('button').click();
  await expect.poll(() => page.locator('.branch').first().getAttribute('class')).toContain('open');
  await expect.poll(async () => Number(await slider(page).getAttribute('max'))).toBe(trace.length);
  await untilRecordingLoaded(page);
  await slider(page).fill(String(at));
  await expect.poll(events).not.toBe(forked);
  expect(await events()).not.toContain('a person chose it');
  expect(complaints).toEqual([]);
});

it('a small model can be stepped through and shown as a graph, by keyboard alone', async (context) => {
  const { page, complaints } = await inspected(context, '2pc', '--model', 'gray-lamport', '--nodes', '2');
  await page.locator('.pane.side').getByRole('heading', { name: 'Choose what happens next' }).waitFor();
  await tab(page, 'Lab');
  await expect.poll(() => choices(page).count()).toBeGreaterThan(2);
  const prepare = page.locator('.choice', { hasText: 'rm1: resourceManager.prepare' }).getByRole('button');
  await prepare.press('Enter');
  await expect.poll(() => page.locator('nav [data-node=rm1] .words').textContent()).toBe('prepared');
  await page.getByRole('button', { name: 'Show state graph' }).press('Enter');
  // The published count of Gray and Lamport.
  await expect.poll(() => page.locator('.graph-state').count()).toBe(56);
  await expect.poll(() => page.locator('.graph-state.current').count()).toBe(1);
  const current = async () => page.locator('.graph-state.current').getAttribute('data-state');
  const first = await current();
  await page.locator('.graph-state.current').focus();
  await page.keyboard.press('ArrowDown');
  await page.keyboard.press('ArrowDown');
  await page.keyboard.press('Enter');
  await expect.poll(current).not.toBe(first);
  await tab(page, 'Verdicts');
  await expect.poll(() => page.locator('.steps li').count()).toBe(3);
  await tab(page, 'Lab');
  await page.getByRole('button', { name: 'Show a counterexample' }).click();
  await expect.poll(() => page.getByRole('alert').textContent()).toContain('Found no run');
  await page.getByRole('button', { name: 'Continue at random' }).click();
  await expect.poll(() => page.locator('.branch').count()).toBe(3);
  expect(complaints).toEqual([]);
});

it('a model too large for the state graph can still show a counterexample', async (context) => {
  const { page } = await inspected(context, 'raft', '--model', 'election', '--nodes', '3', '--mutant', 'leads-by-half');
  await tab(page, 'Lab');
  await page.getByRole('button', { name: 'Show state graph' }).click();
  await expect.poll(() => page.getByRole('alert').textContent()).toMatch(/more than 300 states/);
  await page.getByRole('button', { name: 'Show a counterexample' }).click();
  await page.locator('.branch.open').waitFor();
  await untilRecordingLoaded(page);
  await tab(page, 'Verdicts');
  await expect.poll(() => page.locator('.property.violated .here').allTextContents()).toContain('violated');
});
