/** @module-tag slow */

import { startInspector } from '@synod/inspector';
import { expectAccessible } from '@synod/test-support/axe';
import { stopClock, useBrowser } from '@synod/test-support/browser';
import { connectPublisher, fakeSpawn } from '@synod/test-support/inspector';
import type { Page } from 'playwright-core';
import { describe, expect, it, onTestFinished, type TestContext } from 'vitest';
import { TOURS } from '../src/tours/tours.ts';

const open = useBrowser();
const WITHIN = { timeout: 90_000 };

async function startPage(context: TestContext, theme: 'light' | 'dark' = 'light') {
  const inspector = await startInspector({ tours: TOURS });
  onTestFinished(() => inspector.stop());
  const opened = await open(context, inspector.newUrl(), theme);
  await opened.page.locator('.start-page').waitFor(WITHIN);
  return { ...opened, inspector };
}

const begin = (page: Page, title: string) => page.locator('.start-page button', { hasText: title }).click(WITHIN);
const press = (page: Page, name: string) => page.locator('.tour').getByRole('button', { name }).click(WITHIN);
const reads = (page: Page, part: string) => expect.poll(() => page.locator(part).textContent(), WITHIN);

describe('the tours', { tags: 'exhaustive', timeout: 300_000 }, () => {
  it('the start page offers five tours, until an app connects', async (context) => {
    const { page, inspector, complaints } = await startPage(context);
    expect(await page.locator('.start-page li strong').allTextContents()).toEqual([
      'Kill the leader',
      'Split the cluster',
      'Why three-phase commit fails in a partition',
      'Find the bug in this Paxos',
      'Your own app',
    ]);
    await expectAccessible(page);
    (await connectPublisher(inspector, 'n1')).send(fakeSpawn('n1'));
    await reads(page, '.headline').toContain('light starts in state red.');
    expect(await page.getByRole('tab', { selected: true }).allTextContents()).toEqual(['Charts', 'Events']);
    // A run exists before its first record, but has no nodes yet.
    await page.keyboard.press('Home');
    await reads(page, '.place').toMatch(/^0 of/);
    await page.getByRole('button', { name: 'Tours' }).click();
    await begin(page, 'Your own app');
    await reads(page, '.headline').toContain('checkout starts');
    await press(page, 'End tour');
    await reads(page, '.headline').toContain('light starts');
    expect(complaints).toEqual([]);
  });

  it('Kill the leader: the story explains the time without a leader', async (context) => {
    const { page, complaints } = await startPage(context, 'dark');
    await begin(page, 'Kill the leader');
    await press(page, 'Kill the leader');
    await reads(page, '.story-lines').toMatch(/You killed n\d, the leader\..*leads term \d.*No leader for/);
    await press(page, 'Go to the election');
    await reads(page, '.narrator').toMatch(/leads term \d+\. No leader for .*Because at /);
    expect(await page.locator('.headline .alarm').count()).toBe(0);
    expect(await page.locator('.narrator').getByRole('link', { name: '§5.2' }).getAttribute('href')).toMatch(
      /raft\.pdf$/,
    );
    await expectAccessible(page);
    await page.locator('.told-line', { hasText: /^[\d:.]+You killed/ }).click();
    await reads(page, '.headline').toContain('You killed');
    await press(page, 'Restart the old leader');
    await reads(page, '.story-lines').toContain('You restarted');
    await reads(page, '.status-bar').toContain('5 of 5 nodes up');
    expect(complaints).toEqual([]);
  });

  it('Split the cluster: the majority continues', async (context) => {
    const { page, complaints } = await startPage(context);
    await begin(page, 'Split the cluster');
    await press(page, 'Cut off the leader');
    await reads(page, '.story-lines').toMatch(/You split the network: n\d, the leader, is cut off.*leads term \d/);
    await press(page, 'Show their states');
    await press(page, 'Heal the network');
    await reads(page, '.story-lines').toContain('You healed the network.');
    expect(complaints).toEqual([]);
  });

  it('three-phase commit: highlights the conflicting decisions, and presents the run step by step', async (context) => {
    const { page, complaints } = await startPage(context);
    await begin(page, 'three-phase commit');
    await reads(page, '.narrator').toMatch(
      /c committed at step.*aborted at step.*PreCommit from c to p\d.*did not arrive/,
    );
    await reads(page, '.story-lines').toContain('aborts');
    const lit = async () => (await page.locator('.told-line.lit').allTextContents()).join();
    await expect.poll(lit).toMatch(/PreCommit.*c commits.*aborts/);
    await expectAccessible(page);
    for (const [button, line] of [
      ['Show the message', 'sends PreCommit'],
      ['Show the partition', 'The network split'],
      ['Show the first decision', 'c commits, as its ack timeout has passed'],
      ['Show the second decision', 'Agreement is violated'],
    ] as const) {
      await press(page, button);
      await reads(page, '.headline').toContain(line);
    }
    await page.getByRole('button', { name: 'More actions' }).click();
    await page.getByRole('button', { name: 'Present' }).click();
    await page.locator('.pane.side').waitFor({ state: 'detached' });
    // Each line is shown for only 2.5 s, and the presentation cannot be paused after the last.
    await stopClock(page);
    await page.getByRole('button', { name: 'Narrate' }).click();
    await page.clock.runFor(2_500);
    await reads(page, '.headline').toMatch(/asks p1 and p2|votes yes|gets a yes/);
    await page.getByRole('button', { name: 'Stop narration' }).click();
    await page.clock.resume();
    await expectAccessible(page);
    await page.keyboard.press('Escape');
    await page.locator('.pane.side').waitFor();
    expect(complaints).toEqual([]);
  });

  it('Paxos: narrates the faulty step without revealing the name of the mutant', async (context) => {
    const { page, complaints } = await startPage(context);
    await begin(page, 'Paxos');
    await reads(page, '.headline').toContain('is violated');
    expect(await page.locator('.why, .why-text, .told-line.lit').count()).toBe(0);
    await press(page, 'Start from the beginning');
    await page.getByRole('button', { name: 'Tours' }).click();
    await page.getByRole('button', { name: 'Back to the tour' }).click();
    await reads(page, '.story-lines').toMatch(/p2 gets a promise from a\d, which has accepted x before.*proposes y/);
    expect(await page.content()).not.toContain('ignores-accepted');
    await press(page, 'Give me a hint');
    await press(page, 'Show the answer');
    await reads(page, '.narrator').toMatch(/is violated.*accepts x.*proposes y/);
    expect(complaints).toEqual([]);
  });

  it('Your own app: a plain machine takes events and is narrated', async (context) => {
    const { page, complaints } = await startPage(context);
    await begin(page, 'Your own app');
    await press(page, 'Send ADD');
    await reads(page, '.headline').toContain('checkout receives ADD and sets items to 1.');
    await press(page, 'Send PAY');
    await reads(page, '.narrator').toMatch(/to declined after 1.5 s.*The bank declines/);
    await press(page, 'Send PAY again');
    await reads(page, '.headline').toContain('to paid');
    await reads(page, '.tour').toContain('createSynodInspector');
    expect(complaints).toEqual([]);
  });
});
