import type { Address } from '@synod/protocol';
import { type Schedule, simulate } from '@synod/simulator';
import { createEngine } from '@synod/statechart';
import { describe, expect, it } from 'vitest';
import { detectorMachine } from '../machine.ts';
import { MONITORED_ADDRESS } from '../verify/cluster.ts';
import { specification } from '../verify/specification.ts';
import { DetectorGroup, q1, q2, q3 } from './support.ts';

const alive = ['alive', 'alive', 'alive'];
const first = q1 as Address;

describe('a silent process is suspected', () => {
  it('the process counts as alive while its heartbeats arrive in time', () => {
    expect(new DetectorGroup().beat().beat().judged).toEqual(alive);
  });

  it('a single detector without heartbeats suspects the process, but does not report it as failed', () => {
    expect(new DetectorGroup().beat().silence(q1).judged).toEqual(['suspected', 'alive', 'alive']);
  });

  it('after another heartbeat, the detector trusts the process and raises its timeout', () => {
    const watch = new DetectorGroup({ timeoutMs: 2_000, incrementMs: 500 }).beat();
    for (let mistakes = 1; mistakes <= 3; mistakes++) {
      expect(watch.silence(q1).beat().judged).toEqual(alive);
      expect(watch.context(first)).toMatchObject({ mistakes, timeoutMs: 2_000 + 500 * mistakes });
    }
  });

  it('the timeout has a bound', () => {
    const watch = new DetectorGroup({ timeoutMs: 100, incrementMs: 80, maxTimeoutMs: 200 }).beat();
    for (let turn = 0; turn < 5; turn++) watch.silence(q1).beat();
    expect(watch.context(first).timeoutMs).toBe(200);
  });
});

describe('a failure needs confirmation from several detectors', () => {
  it('the quorum is a majority of the detectors by default, and can be set', () => {
    expect(new DetectorGroup().beat().silence(q1, q2).judged).toEqual(['failed', 'failed', 'alive']);
    expect(new DetectorGroup({ quorum: 3 }).beat().silence(q1, q2).judged).toEqual(['suspected', 'suspected', 'alive']);
    expect(new DetectorGroup({ quorum: 3 }).beat().silence(q1, q2, q3).judged).toEqual(['failed', 'failed', 'failed']);
  });

  it('a detector whose peers already suspect the process reports the failure at its own timeout', () => {
    expect(new DetectorGroup().beat().silence(q1, q2).silence(q3).judged).toEqual(['failed', 'failed', 'failed']);
  });

  it('a suspicion that is withdrawn confirms nothing', () => {
    const watch = new DetectorGroup().beat().silence(q1);
    watch.receive(MONITORED_ADDRESS, first, { type: 'Heartbeat', life: 1 } as never);
    watch.settle();
    expect(watch.silence(q2).judged).toEqual(['alive', 'suspected', 'alive']);
  });

  it('a suspicion that was lost is sent again', () => {
    const watch = new DetectorGroup().beat();
    watch.timeout(first, 'timeout');
    watch.flying = [];
    expect(watch.silence(q2).judged).toEqual(['failed', 'suspected', 'alive']);
    watch.timeout(first, 'suspicionInterval');
    watch.settle();
    expect(watch.judged).toEqual(['failed', 'failed', 'alive']);
  });

  it('a detector that missed an incarnation learns of it from a peer, and then confirms the failure', () => {
    const watch = new DetectorGroup();
    watch.settle(({ to }) => to === q1);
    watch.flying = [];
    expect(watch.silence(q2).silence(q1).judged).toEqual(['suspected', 'failed', 'alive']);
    watch.timeout(q2 as Address, 'suspicionInterval');
    watch.settle();
    expect(watch.judged).toEqual(['failed', 'failed', 'alive']);
  });

  it('a lost withdrawal is repeated at the next suspicion, and the failure reverts to a suspicion', () => {
    const watch = new DetectorGroup().beat().silence(q1, q2);
    watch.receive(MONITORED_ADDRESS, q2 as Address, { type: 'Heartbeat', life: 1 } as never);
    watch.flying = [];
    expect(watch.judged).toEqual(['failed', 'alive', 'alive']);
    watch.timeout(first, 'suspicionInterval');
    watch.settle();
    expect(watch.judged).toEqual(['suspected', 'alive', 'alive']);
    expect(watch.context(first).sources).toEqual([]);
  });

  it('a heartbeat clears earlier suspicions, so that a lost withdrawal confirms nothing later', () => {
    const watch = new DetectorGroup().beat().silence(q2);
    expect(watch.context(first).sources).toEqual([q2]);
    watch.timeout(MONITORED_ADDRESS, 'heartbeatInterval');
    watch.settle(({ message }) => message.type === 'Heartbeat');
    watch.flying = [];
    watch.timeout(first, 'timeout');
    expect(watch.judged).toEqual(['suspected', 'alive', 'alive']);
  });

  it('a detector that still suspects an earlier incarnation is told of the later one', () => {
    const watch = new DetectorGroup().beat();
    watch.crash(MONITORED_ADDRESS);
    watch.silence(q1);
    watch.restart(MONITORED_ADDRESS);
    watch.settle(({ to }) => to === q2);
    watch.flying = [];
    watch.timeout(first, 'suspicionInterval');
    watch.settle();
    expect(watch.context(first)).toMatchObject({ life: 2, suspectedLife: 1 });
    expect(watch.beat().context(first)).toMatchObject({ mistakes: 0 });
  });

  it('counts repeated suspicions from one peer once, and ignores unknown senders', () => {
    const watch = new DetectorGroup({ quorum: 3 }).beat().silence(q1);
    for (const from of [q2, q2, 'detector@x'] as Address[])
      watch.receive(from, first, { type: 'Suspicion', life: 1 } as never);
    expect(watch.context(first).sources).toEqual([q2]);
    expect(watch.judged[0]).toBe('suspected');
  });

  it('a heartbeat is believed even after a confirmed failure', () => {
    const watch = new DetectorGroup().beat().silence(q1, q2).beat();
    expect(watch.judged).toEqual(alive);
    expect(watch.context(first).mistakes).toBe(1);
  });
});

describe('a process that crashes and starts again', () => {
  it('does not raise the timeout, because the suspicion was correct', () => {
    const watch = new DetectorGroup().beat();
    watch.crash(MONITORED_ADDRESS);
    expect(watch.silence(q1, q2, q3).judged).toEqual(['failed', 'failed', 'failed']);
    watch.restart(MONITORED_ADDRESS);
    watch.settle();
    expect(watch.judged).toEqual(alive);
    for (const each of [q1, q2, q3])
      expect(watch.context(each as Address)).toMatchObject({ life: 2, mistakes: 0, sources: [] });
  });

  it('is not affected by suspicions of its earlier incarnation', () => {
    const watch = new DetectorGroup({ quorum: 2 }).beat();
    watch.crash(MONITORED_ADDRESS);
    watch.restart(MONITORED_ADDRESS);
    watch.settle();
    watch.receive(q2 as Address, first, { type: 'Suspicion', life: 1 } as never);
    watch.receive(MONITORED_ADDRESS, first, { type: 'Heartbeat', life: 1 } as never);
    expect(watch.context(first)).toMatchObject({ life: 2, sources: [] });
  });

  it('a process that lost its disk restarts at incarnation 1, and is trusted once the higher incarnation has timed out', () => {
    const watch = new DetectorGroup();
    const hear = (address: Address, life: number) =>
      watch.receive(MONITORED_ADDRESS, address, { type: 'Heartbeat', life } as never);
    const all = [q1, q2, q3] as readonly Address[];
    watch.flying = [];
    for (const each of all) hear(each, 5);
    hear(first, 1);
    expect(watch.context(first).life).toBe(5);
    watch.timeout(first, 'timeout');
    hear(first, 1);
    // The other detectors suspect the higher incarnation until they also receive a heartbeat.
    expect(watch.silence(q2).judged).toEqual(['alive', 'failed', 'alive']);
    watch.silence(q3);
    for (const each of all) hear(each, 1);
    watch.settle();
    expect(watch.judged).toEqual(alive);
    for (const each of all) expect(watch.context(each)).toMatchObject({ life: 1, mistakes: 0 });
  });

  it('a heartbeat from another process is ignored', () => {
    const watch = new DetectorGroup().beat().silence(q1);
    watch.receive('heart@x', first, { type: 'Heartbeat', life: 9 } as never);
    expect(watch.judged[0]).toBe('suspected');
  });
});

describe('a detector that is paused suspects nobody', () => {
  const lasts = { atMs: 300_000, forMs: 250_000 };
  it.each<[string, Schedule]>([
    ['what came meanwhile waits', []],
    ['what came meanwhile is lost', [{ kind: 'drop', ...lasts, to: ['q2'], chance: 1 }]],
  ])('%s', (_, faults) => {
    const told: string[] = [];
    const schedule: Schedule = [{ kind: 'pause', ...lasts, nodes: ['q2'] }, ...faults];
    simulate(specification, { schedule, seconds: 700, onEmit: (_, { type }) => told.push(type) });
    expect(told).toEqual([]);
  });

  it('but if timers are always late, it suspects a crashed process at the second timeout', () => {
    const engine = createEngine(detectorMachine);
    const started = engine.initial({ self: q1, seed: 1, watched: MONITORED_ADDRESS });
    let step = engine.step(started.snapshot, { type: 'Heartbeat', life: 1, from: MONITORED_ADDRESS, at: 0 } as never);
    const states = [10_000, 20_000].map((at) => {
      const timer = step.effects.find((effect) => effect.kind === 'setTimer');
      step = engine.step(step.snapshot, { ...timer?.event, at } as never);
      return step.snapshot.value;
    });
    expect(states).toEqual(['alive', 'failed']);
  });
});

describe.each([
  ['watch', 'all trust a process that lives'],
  ['gone', 'all hold failed a process that is not there'],
])('under faults: %s', (simulation, outcome) => {
  it.each([1, 2, 3, 4, 5, 6, 7, 8])(`seed %i: all properties hold, and after the faults ${outcome}`, (seed) => {
    expect(simulate(specification, { simulation, seed, seconds: 60 }).violations).toEqual([]);
  });
});
