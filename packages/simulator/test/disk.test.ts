/** @module-tag slow */

import { defineProtocol, type Protocol, rulesFor, streamOf } from '@synod/protocol';
import type { DurableChange } from '@synod/protocol/internal/host';
import * as v from 'valibot';
import { describe, expect, it } from 'vitest';
import { setup } from 'xstate';
import { SimDisk } from '../src/disk.ts';
import { type Fault, type Schedule, simulate } from '../src/index.ts';
import { specification as toys } from './fixtures/toys.mjs';
import { only } from './support.ts';

const value = (n: number): DurableChange[] => [{ field: 'n', kind: 'value', value: n }];
const disk = (seed = 1) => new SimDisk(streamOf(seed, 'disk'));

/** Crashes a disk while it syncs four writes, and returns the recovered value. */
function cutShort(seed: number, torn: boolean): unknown {
  const cut = disk(seed);
  cut.torn = torn ? 1 : 0;
  cut.write(0, value(0));
  cut.begin();
  cut.end();
  for (const n of [1, 2, 3, 4]) cut.write(0, value(n));
  cut.begin();
  cut.crash();
  return cut.recover(0)?.n;
}

describe('a disk', () => {
  it('syncs all records that were written before the sync began', () => {
    const one = disk();
    one.write(0, value(1));
    one.write(1, value(2));
    one.begin();
    const late = one.write(0, value(3));
    one.end();
    expect([one.recover(0), one.recover(1), one.synced < late]).toEqual([{ n: 1 }, { n: 2 }, true]);
    one.begin();
    one.end();
    expect([one.recover(0), one.synced]).toEqual([{ n: 3 }, late]);
  });

  it('recovers nothing if nothing was synced', () => {
    const one = disk();
    one.write(0, value(1));
    expect(one.recover(0)).toBeUndefined();
  });

  it('loses unsynced records in a crash, including those being synced', () => {
    for (let seed = 1; seed <= 20; seed++) expect(cutShort(seed, false)).toBe(0);
  });

  it('discards a torn record and all later ones', () => {
    const found = new Set(Array.from({ length: 50 }, (_, seed) => cutShort(seed, true)));
    expect([...found].sort()).toEqual([0, 1, 2, 3]);
  });

  it('is slowed by the largest factor of its faults', () => {
    const usual = disk();
    const slow = disk();
    slow.slowed.push(10, 50);
    usual.write(0, value(1));
    slow.write(0, value(1));
    expect(slow.begin() / usual.begin()).toBeCloseTo(50, 0);
  });
});

describe('the message of a step', () => {
  const run = (schedule: Parameters<typeof simulate>[1]) =>
    simulate(toys, { simulation: 'registers', seconds: 2, trace: true, ...schedule }).trace ?? [];

  it('is sent only after the changes of the step are durable', () => {
    // The register replies once per handled request, in order, so the k-th reply belongs to the k-th such step.
    const records = run({ faults: [] }).filter(({ node }) => node === 'n1');
    const needed: number[] = [];
    let writes = 1;
    let synced = 0;
    let replies = 0;
    for (const record of records) {
      if (record.type === 'transition' && record.transitions.length > 0) {
        if ('store' in record.changed) writes++;
        needed.push(writes);
      } else if (record.type === 'durable') synced++;
      else if (record.type === 'send') expect(synced).toBeGreaterThanOrEqual(needed[replies++] as number);
    }
    expect(writes).toBeGreaterThan(50);
    expect(replies).toBeGreaterThan(writes);
  });

  it('waits longer for a slow disk', () => {
    const fast = run({ faults: [] });
    const slow = run({
      schedule: [{ kind: 'disk', atMs: 0, forMs: 2_000, nodes: ['n1'], mode: 'slow', slowness: 100 }],
    });
    const replies = (trace: typeof fast) =>
      trace.filter(({ type, node, at }) => type === 'send' && node === 'n1' && at < 2_000);
    expect(replies(slow).length).toBeLessThan(replies(fast).length / 3);
  });

  it('is not sent if the disk is full: the node halts until there is space', () => {
    const trace = run({ schedule: [{ kind: 'disk', atMs: 500, forMs: 1_000, nodes: ['n1'], mode: 'full' }] });
    const crash = trace.find(({ type }) => type === 'crash');
    expect(crash).toMatchObject({ node: 'n1', reason: 'the disk is full' });
    const again = trace.find((record) => record.type === 'spawn' && record.recovered);
    expect(again).toMatchObject({ node: 'n1', at: 1_500 });
    const sent = trace.filter(
      ({ type, node, at }) => type === 'send' && node === 'n1' && at > (crash?.at ?? 0) && at < 1_500,
    );
    expect(sent).toEqual([]);
  });
});

describe('an early message', () => {
  const mouth = 'mouth@n1' as const;
  const ear = 'ear@n2' as const;
  const { act, types } = rulesFor<{
    context: { readonly said: number };
    event: { readonly type: 'say' | 'Early' | 'Late' };
    input: { readonly recovered?: { readonly said: number } };
    message: { readonly type: 'Early' | 'Late' };
    emitted: never;
  }>();
  const actions = {
    hear: act(() => ({})),
    say: act(({ said }) => ({
      change: { said: said + 1 },
      send: [
        { to: ear, message: { type: 'Late' } },
        { to: ear, message: { type: 'Early' }, early: true },
      ],
    })),
  };
  const machine = setup({ types, actions }).createMachine({
    context: ({ input }) => ({ said: input.recovered?.said ?? 0 }),
    on: { say: { actions: 'say' }, Early: { actions: 'hear' }, Late: { actions: 'hear' } },
  });
  const word = (type: string) => v.strictObject({ type: v.literal(type) });
  const talker = defineProtocol({
    name: 'talker',
    machine,
    messages: { Early: word('Early'), Late: word('Late') },
    durable: ['said'],
  }) as Protocol;
  const members = [mouth, ear].map((address) => ({ address, role: 'talker' }));
  const requests = [{ to: mouth, event: { type: 'say' }, atMs: 10 }];
  const run = (schedule: Schedule) =>
    simulate(only({ talker }, members, { requests }), { seconds: 1, trace: true, schedule }).trace ?? [];
  const told = (trace: ReturnType<typeof run>) =>
    trace.flatMap((record) => {
      if (record.at < 10) return [];
      if (record.type === 'send') return [record.message.type];
      return record.type === 'durable' || record.type === 'crash' ? [record.type] : [];
    });

  it('is sent before its step is durable, and other messages afterwards', () => {
    expect(told(run([]))).toEqual(['Early', 'durable', 'Late']);
  });

  it('arrives even if its node crashes and loses the step', () => {
    const slow: Fault = { kind: 'disk', atMs: 5, forMs: 500, nodes: ['n1'], mode: 'slow', slowness: 1_000 };
    const trace = run([slow, { kind: 'crash', atMs: 11, forMs: 100, nodes: ['n1'] }]);
    expect(told(trace)).toEqual(['Early', 'crash']);
    expect(trace).toContainEqual(expect.objectContaining({ type: 'deliver', to: ear, message: 'Early' }));
    const again = trace.findLast((record) => record.type === 'spawn');
    expect(again).toMatchObject({ actor: mouth, context: { said: 0 } });
  });
});

describe('a replaced disk', () => {
  const replaced: Fault = { kind: 'disk', atMs: 500, forMs: 1_000, nodes: ['n1'], mode: 'replaced' };
  const run = (schedule: Schedule, seed = 1) =>
    simulate(toys, { seed, simulation: 'registers', seconds: 2, trace: true, schedule });
  const lives = (schedule: Schedule) =>
    run(schedule).trace?.filter((record) => record.type === 'spawn' && record.node === 'n1');

  it('makes its node restart without state when the fault ends', () => {
    expect(lives([replaced])?.[1]).toMatchObject({ at: 1_500, recovered: false, context: { store: { version: 0 } } });
  });

  it('is also empty if the node was already down', () => {
    const crash: Fault = { kind: 'crash', atMs: 400, forMs: 200, nodes: ['n1'] };
    expect(lives([crash, replaced])?.slice(1)).toMatchObject([{ at: 1_500, recovered: false }]);
  });

  it('loses acknowledged writes of a protocol that relies on its disk', () => {
    // Try several seeds: a write before the first read hides the loss.
    const violated = [1, 2, 3, 4, 5].flatMap((seed) => run([replaced], seed).violations);
    expect(violated).toContainEqual(expect.objectContaining({ property: 'Linearizability' }));
  });
});
