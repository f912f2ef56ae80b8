/** @module-tag slow */

import { nodeOf } from '@synod/protocol';
import { VirtualProcess } from '@synod/test-support/simulation/process';
import { beforeEach, describe, expect, it } from 'vitest';
import { assign, fromPromise, setup } from 'xstate';
import { range, TestInstances } from './instances.ts';

let test: TestInstances;
let processes: Map<string, VirtualProcess>;
/** The calls of the parser, in order. */
let calls: { readonly node: string; readonly signal: AbortSignal }[];
beforeEach(() => {
  [test, processes, calls] = [new TestInstances(), new Map(), []];
  test.deliveries = ({ to }) => (processes.get(nodeOf(to))?.isPaused ? [] : [1]);
});

/** Starts a host whose parser blocks its process for each of `blocksMs`, and then waits for `restMs`. */
async function open(node: string, blocksMs: readonly number[], restMs = 300, options = {}) {
  const process = new VirtualProcess(test.clock);
  processes.set(node, process);
  const parse = fromPromise(async ({ signal, self }) => {
    calls.push({ node, signal });
    for (const ms of blocksMs) {
      await process.sleep(50);
      process.pause(ms);
      await process.sleep(0);
    }
    if (restMs > 0) await process.sleep(restMs);
    // A promise that uses `self` cannot outlive its machine.
    return self && node;
  });
  const onDone = { target: 'parsed', actions: assign({ by: ({ context, event }) => [...context.by, event.output] }) };
  const machine = setup({ actors: { parse } }).createMachine({
    id: 'import',
    context: { by: [] },
    initial: 'parsing',
    states: { parsing: { invoke: { src: 'parse', onDone: onDone as never } }, parsed: {} },
  });
  await test.start(node, { clock: process.clock });
  const entity = (await test.open(node, machine, { shards: 1, ...options })).get('1');
  const after = (ms: number) => test.clock.advance(ms).then(() => test.settle(entity.getSnapshot()));
  return { create: () => test.settle(entity.create()), after };
}

const codes = () => test.logs.map(({ code }) => code);
const parsedBy = (node: string) => ({ value: 'parsed', context: { by: [node] } });

describe.each([
  ['a shared store', {}],
  ['the replicated store', { store: undefined, peers: [] }],
  ['the local store', { store: undefined }],
])('a lone host on %s', (_, options) => {
  it.each([[[4_200]], [[4_900]], [[7_000]], [[60_000]], [[7_000, 7_000, 3_000]]])(
    'keeps the result of a promise that blocks it for %j ms',
    async (blocksMs) => {
      const host = await open('a', blocksMs, 300, options);
      await test.clock.advance(800);
      await host.create();
      expect(await host.after(90_000)).toMatchObject(parsedBy('a'));
      expect(calls).toHaveLength(1);
    },
  );
});

describe('the log', () => {
  it('names the blocked event loop, the duration and the lease', async () => {
    const host = await open('a', [7_000]);
    await host.create();
    await host.after(20_000);
    expect(codes()).toEqual(['ENTITY_HOST_BLOCKED']);
    expect(test.logs[0]?.text).toMatch(/event loop was blocked.* at least 6\d\d\d ms.*"import".*leaseMs of 5000/);
  });

  it('is silent about a block that the lease outlasts', async () => {
    const host = await open('a', [3_000]);
    await host.create();
    await host.after(20_000);
    expect(codes()).toEqual([]);
  });
});

describe('a blocked host whose shard another host has taken', () => {
  it.each([
    ['before', 0],
    ['after', 300],
  ])('stores no result that arrives %s it learns of that', async (_, restMs) => {
    const a = await open('a', [20_000], restMs);
    await a.create();
    const b = await open('b', [], 30_000);
    await test.until(() => !processes.get('a')?.isPaused && calls.length > 1);
    await test.clock.advance(20);
    expect(calls.map(({ node, signal }) => [node, signal.aborted])).toEqual([
      ['a', restMs > 0],
      ['b', false],
    ]);
    expect(await b.after(60_000)).toMatchObject(parsedBy('b'));
    expect(await a.after(0)).toMatchObject(parsedBy('b'));
    expect(codes()).toContain('ENTITY_HOST_BLOCKED');
  });
});

describe('a blocked host that cannot reach the store', () => {
  it.each(['refused', 'hangs'] as const)('aborts its promises after a lease of running time (%s)', async (fault) => {
    await (await open('a', [7_000], 1e9)).create();
    test.storeFault = () => fault;
    await test.clock.advance(7_000 + 5_000);
    expect(calls.map(({ signal }) => signal.aborted)).toEqual([true]);
  });

  it('aborts its promises although they keep blocking it', async () => {
    await (await open('a', range(100).fill(7_000))).create();
    test.storeFault = () => 'hangs';
    await test.clock.advance(12 * 7_000);
    expect(calls.map(({ signal }) => signal.aborted)).toEqual([true]);
  });
});
