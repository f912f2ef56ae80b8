import { check } from '@synod/checker';
import type { Address } from '@synod/protocol';
import { simulate } from '@synod/simulator';
import { describe, expect, it } from 'vitest';
import { ScriptedProcesses } from '../../../test/support/processes.ts';
import type { BenOrContext, BenOrInput } from '../context.ts';
import { benOr, specification } from '../index.ts';
import type { Bit, Vote } from '../messages.ts';
import { consensusCluster } from '../verify/cluster.ts';

const n1 = 'consensus@n1' as const;
const n2 = 'consensus@n2' as const;
const n3 = 'consensus@n3' as const;

/** Processes that have started with these values. */
class Group extends ScriptedProcesses {
  constructor(values: readonly Bit[], more: Partial<BenOrInput> = {}) {
    super();
    const { members, requests } = consensusCluster(values, 'embedder');
    for (const { address, role, input } of members) this.add(address, role, benOr, { ...input, ...more });
    for (const { to, event } of requests) this.take(to, event);
  }

  /** Delivers the oldest message of a channel. */
  pass(from: Address, to: Address): void {
    const oldest = this.flying.find((each) => each.from === from && each.to === to);
    expect(oldest).toBeDefined();
    this.settle((each) => each === oldest);
  }

  all<K extends keyof BenOrContext>(field: K): BenOrContext[K][] {
    return this.views.map(({ context }) => (context as BenOrContext)[field]);
  }
}

describe('protocol A', () => {
  it.each([[[0]], [[1, 1]], [[0, 0, 0, 0, 0]]] as const)('Ben-Or: equal values %j are decided in round 1', (values) => {
    const group = new Group(values);
    group.settle();
    expect(group.all('decision')).toEqual(values);
    expect(Math.max(...group.all('round'))).toBe(1);
  });

  it('after one process decides, the others decide the same in the next round, even without it', () => {
    const group = new Group([0, 1, 1]);
    group.pass(n2, n3);
    group.pass(n3, n2);
    group.pass(n2, n3);
    expect(group.all('decision')).toEqual([null, null, 1]);
    group.crash(n3);
    group.settle(({ from }) => from !== n3);
    expect(group.all('decision')).toEqual([1, 1, 1]);
    expect(group.all('round')).toEqual([2, 2, 1]);
  });

  it('step 2: a process proposes "?" if a value has only half of the reports', () => {
    const group = new Group([0, 0, 1, 1]);
    group.settle();
    expect(group.all('proposal')).toEqual(['?', '?', '?', '?']);
  });

  it('step 3 (c): rounds continue until the coins agree', () => {
    const group = new Group([0, 1, 1]);
    group.crash(n3);
    const fall = (...values: unknown[]) => {
      for (const [index, to] of [n1, n2].entries())
        group.take(to, { type: 'coin.fall', value: values[index] } as never);
      group.settle(({ from }) => from !== n3);
    };
    group.settle(({ from }) => from !== n3);
    fall('heads', 2);
    fall(1, 0);
    expect(group.all('round')).toEqual([2, 2, 1]);
    fall(0, 0);
    expect(group.all('decision')).toEqual([0, 0, null]);
  });

  it('waits for every report with t = 0, and throws for t = N / 2', () => {
    const group = new Group([1, 1, 1], { t: 0 });
    group.settle(({ from }) => from !== n3);
    expect(group.all('proposal')).toEqual([null, null, 1]);
    expect(() => new Group([0, 0, 1, 1], { t: 2 })).toThrow('use a whole number from 0 to 1');
  });
});

describe('beyond the paper', () => {
  it('counts no vote twice, and ignores non-members', () => {
    const group = new Group([1, 1, 1, 1, 1]);
    const vote = { type: 'Report', round: 1, value: 1 };
    group.receive(n2, n1, vote);
    group.receive(n2, n1, vote);
    for (const message of [vote, { type: 'Reminder', round: 5, value: 0 }, { type: 'Decision', value: 0 }])
      group.receive('consensus@other', n1, message);
    expect(group.views[0]?.context).toMatchObject({ round: 1, proposal: null, decision: null });
  });

  it('keeps its proposal after a restart, even if a different report then arrives first', () => {
    const group = new Group([0, 1, 1]);
    group.pass(n3, n2);
    group.restart(n2);
    group.pass(n1, n2);
    expect(group.all('proposal')[1]).toBe(1);
  });

  it("a Reminder moves a lagging process to the sender's round and value", () => {
    const group = new Group([0, 1, 1], { coin: 'zero' });
    group.settle(({ from, to, message }) => from !== n3 && to !== n3 && (message as Vote).round === 1);
    group.flying = [];
    group.crash(n2);
    group.timeout(n1, 'remindInterval');
    group.pass(n1, n3);
    expect(group.views[2]?.context).toMatchObject({ round: 2, x: 0 });
    group.settle();
    group.restart(n2);
    expect(group.all('decision')).toEqual([0, null, 0]);
    group.timeout(n2, 'remindInterval');
    group.settle();
    expect(group.all('decision')).toEqual([0, 0, 0]);
  });
});

describe('long runs', { tags: 'exhaustive' }, () => {
  it("FLP: repeating the checker's cycle 50 times reaches no decision and starves no message", () => {
    const model = specification.models.find(({ name }) => name === 'flp');
    const { trace = [], cycleFrom = 0 } =
      check(model?.configure(3) as never, specification.roles).properties[0]?.trace ?? {};
    const deliveries = trace.filter((record) => record.type === 'deliver');
    const group = new Group([0, 1, 1], { coin: 'zero' });
    for (let lap = 0; lap < 50; lap++)
      for (const { at, from, to } of deliveries) if (lap === 0 || at > cycleFrom) group.pass(from, to);
    const round = Math.min(...group.all('round'));
    expect(round).toBeGreaterThan(50);
    expect(group.all('decision')).toEqual([null, null, null]);
    expect(group.flying.filter(({ message }) => (message as Vote).round < round - 1)).toEqual([]);
  });

  it.each([3, 4, 5])('%i processes agree under all faults, on a slow network that loses messages', (nodes) => {
    const network = { latency: { minMs: 10, maxMs: 300 }, loss: 0.2, reorders: true };
    for (let seed = 1; seed <= 20; seed++)
      expect(simulate(specification, { seed, nodes, network }).violations, `seed ${seed}`).toEqual([]);
  });
});
