/** @module-tag slow */

import { protocol as raft } from '@synod/machines/raft';
import { chartOf, type TraceRecord } from '@synod/protocol';
import type { ProtocolView } from '@synod/statechart/internal';
import { showView, useBrowser } from '@synod/test-support/browser';
import { connectPublisher } from '@synod/test-support/inspector';
import { expect, it, onTestFinished } from 'vitest';
import { startInspector } from '../src/index.ts';

const open = useBrowser();
const NODES = ['n1', 'n2', 'n3', 'n4', 'n5'];
const view: ProtocolView = {
  log: { field: 'log', group: 'term' },
  quorums: [{ name: 'replicated', field: 'matchIndex', members: 'peers', withSelf: true, state: 'leader' }],
};

/** The trace of five Raft nodes: n1 leads term 4, and all have its log. */
async function cluster() {
  const inspector = await startInspector();
  onTestFinished(() => inspector.stop());
  let seq = 0;
  const base = (node: string) => ({ seq: ++seq, at: seq, node, clock: { [node]: seq } });
  const nodes = new Map<string, Awaited<ReturnType<typeof connectPublisher>>>();
  const leads = (node: string, currentTerm: number): TraceRecord => {
    const peers = NODES.filter((name) => name !== node).map((name) => `raft@${name}`);
    const matchIndex = Object.fromEntries(peers.map((peer) => [peer, 1]));
    const changed = { currentTerm, peers, matchIndex, log: [{ term: currentTerm, kind: 'noop' }] };
    const step = { event: 'RequestVoteReply', transitions: ['raft.candidate#always[0]'] };
    return { ...base(node), type: 'transition', actor: `raft@${node}`, ...step, state: 'leader', changed };
  };
  for (const node of NODES) {
    const chart = { ...chartOf(raft.machine), view };
    const spawned = { actor: `raft@${node}`, protocol: 'raft', chart, state: 'follower', recovered: false } as const;
    nodes.set(node, await connectPublisher(inspector, node));
    nodes.get(node)?.send({ ...base(node), type: 'spawn', ...spawned, context: { currentTerm: 4 } });
  }
  const lead = (node: string, term: number) => nodes.get(node)?.send(leads(node, term));
  lead('n1', 4);
  return { inspector, lead };
}

it('a partitioned leader and its quorum are marked differently from a working leader', async (context) => {
  const { inspector, lead } = await cluster();
  const { page, complaints } = await open(context, inspector.newUrl());
  const words = (node: string) => page.locator(`nav [data-node=${node}] .words`).textContent();
  const hue = (node: string) => page.locator(`.chip[data-node=${node}]`).getAttribute('class');
  await expect.poll(() => words('n1')).toBe('leader');
  const leading = await hue('n1');
  await showView(page, 'Logs', 'middle');
  const quorum = page.locator('.tallies tr', { hasText: 'raft@n1' });
  await expect.poll(() => quorum.textContent()).toMatch(/5 of 5, 3 needed: reached$/);

  inspector.showFaults({
    groups: [
      ['n1', 'n2'],
      ['n3', 'n4', 'n5'],
    ],
  });
  await expect.poll(() => words('n1')).toBe('leader, no quorum');
  await expect.poll(() => quorum.textContent()).toMatch(/3 members are needed, 2 can be reached$/);
  expect(await quorum.textContent()).not.toContain('reached:');
  expect(await quorum.getAttribute('class')).toBeNull();
  expect(await quorum.locator('.answer.away').count()).toBe(3);

  lead('n3', 5);
  await expect.poll(() => words('n1')).toBe('leader, outdated');
  expect(await words('n3')).toBe('leader');
  await expect.poll(() => quorum.textContent()).toContain('raft@n3 is leader in a later term (5)');
  await showView(page, 'Charts', 'middle');
  expect(await hue('n3')).toBe(leading);
  expect(await hue('n1')).not.toBe(leading);
  await showView(page, 'Topology', 'middle');
  const label = page.locator('.topology-node[data-node=n1] .state-label');
  await expect.poll(() => label.allTextContents()).toEqual(['leader', 'outdated']);

  inspector.showFaults({});
  expect(await words('n1')).toBe('leader, outdated');
  expect(complaints).toEqual([]);
});
