/** @module-tag slow */

import { protocol as raft } from '@synod/machines/raft';
import { chartOf, type TraceRecord } from '@synod/protocol';
import { showView, useBrowser } from '@synod/test-support/browser';
import { expect, it, onTestFinished } from 'vitest';
import { startInspector } from '../src/index.ts';
import { raftCluster } from './support/raft-cluster.ts';

const open = useBrowser();

/** Reads the whole Logs view at once, since a busy machine may hold an election between two reads. */
function shown() {
  const texts = (selector: string) =>
    [...document.querySelectorAll(selector)].map(({ textContent }) => textContent ?? '');
  const numbers = new Set(texts('.log-table .number'));
  const last = [...numbers][0] ?? '';
  return {
    // The number of distinct values among the last, committed and applied indexes of all three nodes.
    numbers: numbers.size,
    areAllEntriesThere: document.querySelectorAll('.log-table tr[data-node=n1] .entry').length === Number(last),
    isMarked: document.querySelectorAll('.log-table .entry.mark-0.mark-1').length,
    isReached: texts('.tallies').some((text) => text.endsWith(`replicated up to ${last}3 of 3, 2 needed: reached`)),
    answered: document.querySelectorAll('.answer.given').length,
  };
}

it('the logs of a real cluster are shown side by side, with the commit index and the quorum', {
  tags: 'exhaustive',
}, async (context) => {
  const { inspector } = await raftCluster(['n1', 'n2', 'n3']);
  const { page, complaints } = await open(context, inspector.newUrl());
  await showView(page, 'Logs', 'middle');
  const all = { numbers: 1, areAllEntriesThere: true, isMarked: 3, isReached: true, answered: 3 };
  await expect.poll(() => page.evaluate(shown)).toEqual(all);
  const row = page.locator('.log-table tr[data-node=n2]');
  await row.getByRole('button').press('Enter');
  await expect.poll(() => row.getAttribute('class')).toMatch(/\bselected\b/);
  expect(complaints).toEqual([]);
});

it('scrolling a long log never shows a partial column', async (context) => {
  const chart = { ...chartOf(raft.machine), view: { log: { field: 'log', group: 'term', marks: ['commitIndex'] } } };
  const log = Array.from({ length: 60 }, (_, at) => ({ term: 100 + at, kind: 'noop' }));
  const records = ['n1', 'n2'].map((node, seq): TraceRecord => {
    const actor = { actor: `raft@${node}`, protocol: 'raft', chart, state: 'follower', recovered: false } as const;
    return { seq, at: seq, node, clock: {}, type: 'spawn', ...actor, context: { commitIndex: 12_345, log } };
  });
  const inspector = await startInspector({ recording: { records, about: { file: 'run.json' } } });
  onTestFinished(() => inspector.stop());
  const { page } = await open(context, inspector.newUrl());
  await showView(page, 'Logs', 'middle');
  await page.locator('.log-table .entry').first().waitFor();
  const halves = () =>
    page.evaluate(() => {
      const edge = document.querySelector('.log-table th')?.getBoundingClientRect().right ?? 0;
      const cells = [...document.querySelectorAll('.log-table tr > :not(:first-child)')];
      const cut = cells.filter((cell) => {
        const { left, right } = cell.getBoundingClientRect();
        return left < edge - 1 && right > edge && getComputedStyle(cell).visibility === 'visible';
      });
      return cut.map(({ textContent }) => textContent);
    });
  const frame = page.locator('.log-frame');
  await expect.poll(() => frame.evaluate(({ scrollLeft }) => scrollLeft)).toBeGreaterThan(0);
  for (const left of [undefined, 0, 10, 75, 133, 401]) {
    if (left !== undefined) await frame.evaluate((element, to) => element.scrollTo({ left: to }), left);
    await expect.poll(halves, { message: `scrolled to ${left}` }).toEqual([]);
  }
});
