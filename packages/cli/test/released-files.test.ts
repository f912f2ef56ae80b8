/** @module-tag slow */
/** @module-tag upgrade */

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createKvNode, type KvNode } from '@synod/kv';
import { decodeTrace } from '@synod/protocol';
import { createLmdbStorage, createMemoryNetwork, createSystem, createVirtualClock } from '@synod/runtime';
import { synod, synodJson } from '@synod/test-support/command/synod';
import { decompressEmbedded } from '@synod/test-support/internals';
import { loadRecording } from '@synod/workbench/labs/open-run';
import { describe, expect, it, onTestFinished } from 'vitest';
// @ts-expect-error the earlier release has run this module, so it is JavaScript
import { orderMachine } from './fixtures/released/orders.mjs';
import { released } from './support/released.ts';

/** The expected error: the Raft machine has changed since these traces were recorded, so it cannot validate them. */
const OTHER_CHART = /CHART_DIFFERS.*\n.*load the version that recorded the trace/;

describe('a file written by an earlier version is fully readable', () => {
  it('a trace', async () => {
    const file = await released('raft.jsonl');
    expect(await synodJson('replay', file)).toMatchObject({ about: { seed: 7 }, records: 1_266 });
    expect((await synod('validate', file)).out).toMatch(OTHER_CHART);
  });

  it('the recordings of the nodes of a cluster', async () => {
    const { out } = await synod('validate', ...(await Promise.all(['n1.jsonl', 'n2.jsonl', 'n3.jsonl'].map(released))));
    expect(out).toMatch(OTHER_CHART);
  });

  // The run may no longer repeat, but its records must still be readable.
  it('a replay file', async () => {
    const { out } = await synod('replay', await released('skips-gaps.json'), '--json');
    expect(JSON.parse(out)).toMatchObject({
      protocol: 'multi-paxos',
      records: 5_295,
      violation: { property: 'what is chosen is in the log, without a gap', kind: 'assertion' },
      story: {
        why: expect.stringMatching(
          /^An assertion is violated\. n2 failed at 0:07\.\d+ with "what is chosen is in the log, without a gap".* triggered by Heartbeat from n1 to n2\.$/,
        ),
      },
    });
  });

  it.each([
    { state: 'paying', options: {} },
    { state: 'charging', options: { version: 2, migrate: { 1: { states: { paying: 'charging' } } } } },
  ])('a persisted actor, which resumes in $state', async ({ state, options }) => {
    const storage = createLmdbStorage({ cluster: 'shop', directory: await released('orders') });
    const clock = createVirtualClock(600);
    const system = await createSystem({ node: 'a', storage, clock });
    expect(await system.stored()).toEqual([{ name: 'order-17', version: 1, status: 'active', value: 'paying' }]);
    const order = await system.spawn('order-17', orderMachine(state), {
      persist: true,
      uncheckedShape: true,
      ...options,
    });
    await order.dispatch({ type: 'TRACK' });
    await clock.advance(400);
    expect(await order.dispatch({ type: 'READ' })).toMatchObject({
      value: { cart: 'filled' },
      context: { reminders: 1, answers: 1, items: new Map([['tea', new Date(5)]]), error: { message: 'declined' } },
    });
    await system.shutdown();
  });

  it('a counterexample', async () => {
    const { records, verdicts } = await loadRecording(await released('3pc.json'));
    expect(records).toHaveLength(62);
    expect(verdicts?.properties.find(({ name }) => name === 'Agreement')).toMatchObject({ verdict: 'violated' });
  });

  it('the run in a saved page', async () => {
    const [, letters = ''] = /id="synod-run">([^<]*)</.exec(await readFile(await released('3pc.html'), 'utf8')) ?? [];
    const [head = '', ...lines] = (await new Response(await decompressEmbedded(letters)).text()).trimEnd().split('\n');
    expect(JSON.parse(head).head).toMatchObject({ verdict: 'Agreement violated, it does not hold in the last state.' });
    expect(lines.map(decodeTrace)).toHaveLength(62);
  });
});

it('a key-value store starts on the data of an earlier version, with all its keys', async () => {
  const directory = await released('kv');
  const network = createMemoryNetwork();
  const names = ['n1', 'n2', 'n3'];
  const start = async (node: string): Promise<KvNode> => {
    const storage = createLmdbStorage({ directory: join(directory, node), cluster: 'kv' });
    const system = await createSystem({ node, transport: network.transport(), storage, log: false });
    onTestFinished(() => system.shutdown());
    return createKvNode({ system, peers: names.filter((each) => each !== node), timeoutMs: 100_000 });
  };
  const [store] = (await Promise.all(names.map(start))) as [KvNode, ...KvNode[]];
  expect(await store.get('color')).toMatchObject({ value: 'blue', revision: 7 });
  expect(await store.get('shape')).toMatchObject({ value: 'circle', revision: 5 });
  expect(await store.get('größe')).toMatchObject({ value: '42 €', revision: 9 });
  expect(await store.get('gone')).toBeNull();
  expect((await store.put('color', 'green')).created).toBe(false);
});
