/** @module-tag slow */

import type { SimulationConfiguration, Specification } from '@synod/protocol';
import type { ObservedStep } from '@synod/protocol/internal/verify';
import { describe, expect, it } from 'vitest';
import { createMachine } from 'xstate';
import { recordReplay, replay, type Schedule, shrink, simulate, whyNothingChecked } from '../src/index.ts';
import { runSeeds } from '../src/seeds.ts';
import { specification as toys } from './fixtures/toys.mjs';
import { only, silent, ticker } from './support.ts';

/** A toy simulation with some fields of its configuration replaced. */
function changed(name: string, change: Partial<SimulationConfiguration>, swarm = false): Specification {
  const simulation = toys.simulations.find((each) => each.name === name) as Specification['simulations'][number];
  return {
    ...toys,
    simulations: [{ ...simulation, swarm, configure: (run) => ({ ...simulation.configure(run), ...change }) }],
  };
}

/** An oracle that keeps all steps. */
function spy() {
  const steps: ObservedStep[] = [];
  return {
    steps,
    oracles: [{ name: 'Spy', source: 'test', observe: () => (step: ObservedStep) => steps.push(step) > 0 }],
  };
}

describe('a swarm simulation', () => {
  const swarm = changed('beacons', { properties: [] }, true);
  const runs = Array.from({ length: 30 }, (_, seed) => simulate(swarm, { seed, seconds: 4 }));

  it('derives the cluster size and the enabled kinds of faults from the seed', () => {
    expect(new Set(runs.map(({ nodes }) => nodes))).toEqual(new Set([1, 2, 3]));
    const kinds = runs.map(({ schedule }) => new Set(schedule.map(({ kind }) => kind)).size);
    expect(Math.min(...kinds)).toBeGreaterThan(0);
    expect(new Set(kinds).size).toBeGreaterThan(3);
  });

  it('uses the node count and faults from the options instead of random ones', () => {
    for (const seed of [1, 2, 3, 4]) {
      const { nodes, coverage } = simulate(swarm, { seed, seconds: 4, nodes: 5, faults: ['crash', 'pause'] });
      expect([nodes, Object.values(coverage.faults).includes(0)]).toEqual([5, false]);
    }
  });

  it('can be shrunk, recorded and replayed with an identical trace', () => {
    const failing = changed('beacons', {}, true);
    const { options = {}, after } = shrink(failing, { seed: 1, nodes: 3, seconds: 5, faults: ['partition'] }) ?? {};
    expect(after?.faults).toBe(1);
    expect(replay(failing, recordReplay(failing, options))).toMatchObject({ sameTrace: true, sameViolation: true });
  });
});

it('a duplicate fault with echoes redelivers messages sent long before', () => {
  const { steps, oracles } = spy();
  const schedule: Schedule = [{ kind: 'duplicate', echoes: true, chance: 0.5, atMs: 4_000, forMs: 1_000 }];
  const { coverage } = simulate(changed('beacons', { oracles }), { seconds: 5, schedule });
  const ages = steps.flatMap(({ number, sentAfter }) => (sentAfter === undefined ? [] : [number - sentAfter]));
  expect(Math.max(...ages)).toBeGreaterThan(steps.length / 4);
  expect(coverage.faults['echoed message']).toBeGreaterThan(5);
});

it('at most 1,000 old messages are redelivered per second, since replies cause more redeliveries', () => {
  const schedule: Schedule = [{ kind: 'duplicate', echoes: true, chance: 1, atMs: 0, forMs: 1_900 }];
  const { coverage } = simulate(toys, { simulation: 'registers', clients: 9, seconds: 2, schedule });
  expect(coverage.faults['echoed message']).toBe(2_000);
});

describe('a restored disk', () => {
  const schedule: Schedule = [{ kind: 'disk', mode: 'restored', nodes: ['n1'], copiedAtMs: 200, atMs: 600, forMs: 10 }];

  it('has the contents from the time of its copy', () => {
    const { steps, oracles } = spy();
    const { violations } = simulate(changed('registers', { oracles }), { seconds: 1, schedule });
    const versionOf = (state: unknown) => (state as { store: { version: number } }).store.version;
    const restart = steps.findIndex(({ recovered }) => recovered);
    const last = steps.slice(0, restart).findLast(({ after }) => after.role === 'register');
    expect(versionOf(steps[restart]?.recovered)).toBeGreaterThan(0);
    expect(versionOf(steps[restart]?.recovered)).toBeLessThan(versionOf(last?.after.context));
    expect(violations).toMatchObject([{ property: 'Linearizability' }]);
  });

  it('is skipped, and not counted, if the fault model does not allow it', () => {
    const { violations, coverage } = simulate(changed('registers', { mayLoseDisk: () => false }), {
      seconds: 1,
      schedule,
    });
    expect([violations, coverage.faults]).toEqual([[], { disk: 0 }]);
  });

  it('is refused if copiedAtMs is later than the fault', () => {
    const early = [{ ...schedule[0], copiedAtMs: 700 }] as Schedule;
    expect(() => simulate(toys, { schedule: early })).toThrow(/copiedAtMs/);
  });
});

describe('majority forks', () => {
  const majority = { about: 'the register answers', withinMs: 1_000, isMajority: () => true };
  const options = { seconds: 2, faults: ['crash:high'], trace: true };

  it('do not affect the original run', () => {
    const forked = simulate(
      changed('registers', { majority: { ...majority, holds: (_, __, done) => done > 0 } }),
      options,
    );
    expect(forked.coverage.checks.forks).toBeGreaterThan(1);
    expect(forked.trace).toEqual(simulate(changed('registers', {}), options).trace);
  });

  it('that make no progress cause a progress violation, and appear in the trace', () => {
    const stuck = changed('registers', { majority: { ...majority, holds: () => false } });
    const { violations, trace = [] } = simulate(stuck, options);
    expect(violations).toMatchObject([{ kind: 'progress', message: expect.stringContaining('the majority is n1') }]);
    const fork = trace.findIndex((record) => record.type === 'note' && record.code === 'FORK');
    expect((trace.at(-1)?.at ?? 0) - (trace[fork]?.at ?? 0)).toBeCloseTo(1_000);
    expect(replay(stuck, recordReplay(stuck, options))).toMatchObject({ sameTrace: true, sameViolation: true });
  });
});

describe('runs without a violation prove nothing', () => {
  const always = { name: 'True', source: 'test', kind: 'always', holds: () => true } as const;
  const tickers = (rest: Partial<SimulationConfiguration>, stable = false) =>
    only({ ticker }, [{ address: 'ticker@n1', role: 'ticker', stable }], rest);
  const reasonOf = (specification: Specification, faults: string[]) =>
    whyNothingChecked(runSeeds(specification, { from: 1, to: 2 }, { seconds: 10, faults }).coverage);

  it('if no fault that was asked for is injected', () => {
    expect(reasonOf(tickers({ properties: [always] }), ['crash'])).toBeUndefined();
    expect(reasonOf(tickers({ properties: [always] }, true), ['crash'])).toMatch(/no faults were injected/);
    expect(reasonOf(tickers({ properties: [always], faults: ['pause'] }), ['crash'])).toMatch(/no faults/);
    expect(reasonOf(tickers({ properties: [always] }, true), [])).toBeUndefined();
  });

  it('if there is no property, or no operation in the history', () => {
    expect(reasonOf(tickers({}), ['crash'])).toMatch(/no property/);
    const object = { initial: 0, apply: () => [0, 0] as const };
    expect(reasonOf(tickers({ properties: [always], object }), ['crash'])).toMatch(/no history/);
  });

  it('so uncheckable setups, such as an async property or an unused mutant, throw', () => {
    const run = (rest: Partial<SimulationConfiguration>) => () => simulate(tickers(rest), { seconds: 1 });
    expect(run({ properties: [{ ...always, holds: (async () => false) as never }] })).toThrow(/returned a promise/);
    expect(run({ properties: [{ ...always, kind: 'never' as never }] })).toThrow(/unknown kind "never"/);
    expect(() => simulate(toys, { simulation: 'beacons', mutant: 'forgets' })).toThrow(
      /a member of its role "register"/,
    );
    const job = silent(createMachine({ id: 'job', context: {}, invoke: { src: createMachine({}) } }));
    expect(() => simulate(only({ job }, [{ address: 'job@n1', role: 'job' }]))).toThrow(/must be a pure function/);
  });
});
