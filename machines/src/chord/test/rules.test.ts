import { check } from '@synod/checker';
import { upTo } from '@synod/protocol';
import { withMutant } from '@synod/protocol/internal/verify';
import { createMemoryNetwork, createSystem } from '@synod/runtime';
import { simulate } from '@synod/simulator';
import { keyAt, n, PAPER_RING, RING_INPUT, simulateRing } from '@synod/test-support/chord';
import { describe, expect, it, onTestFinished } from 'vitest';
import { ScriptedProcesses } from '../../../test/support/processes.ts';
import type { ChordContext } from '../context.ts';
import { identifierOf } from '../identifiers.ts';
import { chord, specification } from '../index.ts';
import { initialContext } from '../start.ts';
import { ringMembers } from '../verify/properties.ts';

const item = (id: number, version = 1) => ({ key: keyAt(id), value: `value ${version}`, version });
const crash = (forMs: number, ...ids: number[]) => ({
  kind: 'crash' as const,
  atMs: 100,
  forMs,
  nodes: ids.map((id) => `n${id}`),
});

class Ring extends ScriptedProcesses {
  start(id: number, input: object = {}): void {
    this.add(n(id), 'node', chord, { ...RING_INPUT, ...input });
  }

  at(id: number) {
    const { predecessor, successors, entries } = ringMembers(this.views).get(n(id)) as ChordContext;
    return [predecessor.address, successors[0]?.address, ...entries.map(({ key }) => key)];
  }
}

describe('lookups', () => {
  it('identifiers are SHA-1', () => {
    expect(identifierOf('abc')).toBe('a9993e364706816aba3e25717850c26c9cd0d89d');
  });

  it('N8 has the fingers N14, N21, N32 and N42, and finds K54 at N56 via N42 and N51', () => {
    const { answers, members } = simulateRing({
      input: { listLength: 1 },
      requests: [[0, 8, 'chord.lookup', { key: keyAt(54), tag: 7 }]],
    });
    expect(members.get(n(8))?.fingers.map(({ index, address }) => `${index} ${address}`)).toEqual([
      '1 chord@n14',
      '4 chord@n21',
      '5 chord@n32',
      '6 chord@n42',
    ]);
    expect(answers).toEqual([
      { type: 'found', key: keyAt(54), id: '36', tag: 7, path: [n(42), n(51)], owner: n(56), silent: [] },
    ]);
  });

  it('with N14, N21 and N32 dead, N8 finds K30 at N38, and not at its finger N42', () => {
    const { answers } = simulateRing({
      input: { listLength: 4 },
      schedule: [crash(2_000, 14, 21, 32)],
      requests: [[200, 8, 'chord.lookup', { key: keyAt(30) }]],
    });
    expect(answers).toMatchObject([{ owner: n(38), silent: [n(21), n(14), n(32)] }]);
  });

  it('refuses an unserialisable or oversized value with REQUEST_INVALID', () => {
    const values = [new Date(0), 'x'.repeat(200_000), '😀'.slice(0, 1)];
    const { answers } = simulateRing({ requests: values.map((value) => [0, 8, 'chord.put', { ...item(8), value }]) });
    expect(answers.map((each) => 'code' in each && each.code)).toEqual(values.map(() => 'REQUEST_INVALID'));
  });

  it('each request gets an answer, even if it fails', () => {
    const { answers } = simulateRing({
      schedule: [crash(2_000, 14, 21, 32)],
      requests: [
        [0, 8, 'chord.lookup', { key: 5 }],
        [1, 8, 'chord.put', { key: 'without version', value: 1 }],
        [200, 8, 'chord.lookup', { key: keyAt(30) }],
        [200, 1, 'chord.lookup', { key: keyAt(30) }],
        [300, 1, 'chord.leave'],
        [400, 1, 'chord.put', item(30)],
      ],
    });
    expect(answers.map((each) => ('code' in each ? each.code : each.type))).toEqual([
      'REQUEST_INVALID',
      'REQUEST_INVALID',
      'NOT_A_MEMBER',
      'left',
      'NOT_A_MEMBER',
      'OWNER_UNREACHABLE',
    ]);
  });
});

describe('nodes come and go', () => {
  it('N26 joins between N21 and N32, and takes K24', () => {
    const ring = new Ring();
    for (const id of PAPER_RING) ring.start(id, id === 32 ? { items: [item(24), item(30)] } : {});
    ring.start(26);
    ring.settle(({ message }) => message.type !== 'Notify');
    expect(ring.at(26)).toEqual([n(21), n(32)]);
    expect(ring.at(32)).toEqual([n(21), n(38), keyAt(24), keyAt(30)]);
    ring.settle();
    expect(ring.at(26)).toEqual([n(21), n(32), keyAt(24)]);
    expect(ring.at(32)).toEqual([n(26), n(38), keyAt(30)]);
    expect(ring.at(21)).toEqual([n(14), n(32)]);
    ring.timeout(n(21), 'interval.chord.member.stabilize');
    ring.settle();
    expect(ring.at(21)).toEqual([n(14), n(26)]);
  });

  it('a lookup reaches a new node before its predecessor knows it', { tags: 'exhaustive' }, () => {
    const { answers } = simulateRing({
      nodes: [...PAPER_RING, 26],
      requests: [[500, 21, 'chord.lookup', { key: keyAt(24) }]],
    });
    expect(answers).toMatchObject([{ owner: n(26), path: [n(32)] }]);
  });

  it('a node that leaves hands all its keys to its first live successor', () => {
    const puts = upTo(100).map((index) => [0, 56, 'chord.put', { key: `${index}`, value: index, version: 1 }] as const);
    const { answers, members } = simulateRing({
      nodes: [1, 2, 56],
      input: { founders: [1, 2, 56].map(n) },
      schedule: [{ ...crash(1_500, 1), atMs: 400 }],
      requests: [...puts, [500, 56, 'chord.leave']],
    });
    expect(answers.at(-1)).toEqual({ type: 'left', kept: 0 });
    expect([...members.values()].flatMap(({ entries }) => entries)).toHaveLength(100);
  });

  it('the only founder leaves and comes back', { tags: 'exhaustive' }, () => {
    const { members } = simulateRing({
      nodes: [8, 32],
      input: { founders: ['n8'] },
      requests: [
        [1_500, 8, 'chord.leave'],
        [1_800, 8, 'chord.join'],
      ],
    });
    expect(members.size).toBe(2);
  });

  it('the last node keeps its keys', () => {
    const { answers } = simulateRing({
      nodes: [8],
      input: { founders: ['n8'] },
      requests: [
        [0, 8, 'chord.put', item(24)],
        [500, 8, 'chord.leave'],
      ],
    });
    expect(answers).toMatchObject([{ owner: n(8) }, { type: 'left', kept: 1 }]);
  });

  it('a restarted owner receives the puts that it missed, and keeps the higher version', { tags: 'exhaustive' }, () => {
    const { members } = simulateRing({
      schedule: [crash(1_800, 32)],
      requests: [
        [0, 32, 'chord.put', item(24, 2)],
        [0, 32, 'chord.put', item(30, 2)],
        [200, 8, 'chord.put', item(24, 3)],
        [200, 8, 'chord.put', item(30, 1)],
      ],
    });
    expect(members.get(n(32))?.entries).toMatchObject([item(24, 3), item(30, 2)]);
  });

  it('two rings become one again after a partition', { tags: 'exhaustive' }, () => {
    const groups = [0, 1].map((side) => PAPER_RING.filter((_, at) => at % 2 === side).map((id) => `n${id}`));
    const { answers } = simulateRing({
      seconds: 20,
      schedule: [{ kind: 'partition', atMs: 0, forMs: 20_000, between: { shape: 'groups', groups } }],
      requests: [
        [18_000, 1, 'chord.lookup', { key: keyAt(24) }],
        [19_000, 8, 'chord.lookup', { key: keyAt(24) }],
      ],
    });
    expect(answers).toMatchObject([
      { owner: n(32), silent: [] },
      { owner: n(38), silent: [] },
    ]);
  });

  it.each([
    { founders: [] },
    { founders: undefined },
    { contacts: ['n 1'] },
    { bits: 161 },
    { bits: 2 },
    { listLength: 0 },
    { ids: {} },
    { items: [{}] },
  ])('refuses the input %j', (input) => {
    expect(() => initialContext({ self: n(8), seed: 1, ...RING_INPUT, ...input } as never)).toThrow(
      expect.objectContaining({ code: 'SETTING_INVALID' }),
    );
  });
});

describe('larger runs', { tags: 'exhaustive' }, () => {
  it('the checker finds that Chord as first published violates "One Ordered Ring"', () => {
    const { roles, models } = withMutant(
      specification,
      specification.mutants.find(({ name }) => name === 'as-published') as never,
    );
    const { properties } = check(models[0]?.configure(5) as never, roles, { maxDepth: 20 });
    expect(properties).toContainEqual(expect.objectContaining({ name: 'One Ordered Ring', verdict: 'violated' }));
  });

  it('32 nodes that join through one founder converge to the ideal ring', () => {
    expect(simulateRing({ nodes: upTo(33), input: { founders: ['n1'], ids: undefined, bits: 160 } }).members.size).toBe(
      33,
    );
  });

  it.each(upTo(10))('the ring heals after all faults, seed %i', (seed) => {
    expect(simulate(specification, { seed, seconds: 30 }).violations).toEqual([]);
  });

  it('in the runtime, a key is still found after its owner leaves', async () => {
    const network = createMemoryNetwork();
    const start = async (node: string) => {
      const system = await createSystem({ node, transport: network.transport() });
      onTestFinished(() => system.shutdown());
      const actor = await system.spawn('chord', chord, {
        input: { ...RING_INPUT, founders: ['n8', 'n32'], stabilizeMs: 1e6, timeoutMs: 1e6 },
      });
      return (request: object) =>
        new Promise((resolve) => {
          actor.emitted$.subscribe((event) => event.type !== 'range' && resolve(event));
          actor.send(request as never);
        });
    };
    const n8 = await start('n8');
    const n32 = await start('n32');
    expect(await n8({ type: 'chord.put', ...item(24) })).toMatchObject({ owner: n(32) });
    expect(await n32({ type: 'chord.leave' })).toEqual({ type: 'left', kept: 0 });
    expect(await n8({ type: 'chord.lookup', key: keyAt(24) })).toMatchObject({ owner: n(8), item: item(24) });
  });
});
