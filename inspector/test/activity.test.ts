/** @module-tag slow */

import { type Chart, chartOf, type TraceRecord } from '@synod/protocol';
import { describe, expect, it } from 'vitest';
import { HEAT_LEVELS, heatLevel, transitionCount } from '../src/model/system/activity.ts';
import { applyConnection, applyRecord, emptySystem, NODE_GONE, type TracedActor } from '../src/model/system/state.ts';
import { raftLike } from './support/machines.ts';

const chart = chartOf(raftLike);
const ACTOR = 'm@n1';
let seq = 0;
const base = (at = 0) => ({ seq: ++seq, at, node: 'n1', clock: {} });
const born = (of: Chart = chart): TraceRecord => ({
  ...base(),
  type: 'spawn',
  actor: ACTOR,
  protocol: 'm',
  chart: of,
  state: 'follower',
  context: {},
  recovered: false,
});
const stepped = (
  transitions: readonly string[],
  guards?: Extract<TraceRecord, { type: 'transition' }>['guards'],
): TraceRecord => ({
  ...base(),
  type: 'transition',
  actor: ACTOR,
  event: 'E',
  state: 'follower',
  transitions,
  changed: {},
  ...(guards && { guards }),
});
const set = (id: string, at: number, delayMs: number): TraceRecord => ({
  ...base(at),
  type: 'timer.set',
  actor: ACTOR,
  id,
  delayMs,
});
const over = (type: 'timer.fired' | 'timer.cancelled', id: string): TraceRecord => ({
  ...base(),
  type,
  actor: ACTOR,
  id,
});

const after = (...records: readonly TraceRecord[]): TracedActor => {
  const system = records.reduce(applyRecord, emptySystem);
  return system.n1?.actors[ACTOR] as TracedActor;
};

describe('an actor in the system state', () => {
  it('lists its running timers with their start time and delay', () => {
    expect(after(born(), set('a', 5, 100), set('b', 7, 50)).timers).toEqual({
      a: { setAt: 5, delayMs: 100 },
      b: { setAt: 7, delayMs: 50 },
    });
    expect(after(born(), set('a', 5, 100), set('a', 9, 10)).timers).toEqual({ a: { setAt: 9, delayMs: 10 } });
    expect(
      after(born(), set('a', 5, 100), set('b', 5, 1), over('timer.fired', 'a'), over('timer.cancelled', 'b')).timers,
    ).toEqual({});
    expect(Object.keys(after(born(), set('__proto__', 5, 100)).timers)).toEqual(['__proto__']);
  });

  it.each<[string, TraceRecord]>([
    ['stops', { ...base(), type: 'stop', actor: ACTOR }],
    ['crashes', { ...base(), type: 'crash', actor: ACTOR, reason: 'x' }],
    ['loses its node', { ...base(), type: 'crash', reason: 'x' }],
    ['begins anew', born()],
  ])('has no timer left when it %s', (_, end) => {
    expect(after(born(), set('a', 5, 100), end).timers).toEqual({});
  });

  it('has no timer left when its process is gone', () => {
    const system = applyConnection([born(), set('a', 5, 100)].reduce(applyRecord, emptySystem), 'n1', false);
    expect(system.n1?.actors[ACTOR]).toMatchObject({ phase: 'crashed', timers: {} });
  });

  it('is removed when its node leaves the cluster', () => {
    const left = { ...base(), type: 'note', code: NODE_GONE, text: 'n1 was removed' } as const;
    expect(Object.keys([born(), left].reduce(applyRecord, emptySystem))).toEqual([]);
  });

  it('keeps a limited number of timers', () => {
    const many = Array.from({ length: 1_500 }, (_, index) => set(`t${index}`, 0, 1));
    expect(Object.keys(after(born(), ...many).timers)).toHaveLength(1_000);
  });

  it('counts how often each transition was taken since its spawn', () => {
    const often = 'roles.candidate#StepDown[0]' as const;
    const once = 'roles.candidate#always[0]' as const;
    const actor = after(born(), stepped([often]), stepped([often, once]), stepped([]), stepped(['nowhere']));
    expect([often, once, 'nowhere'].map((ref) => transitionCount(chart, actor.counts, ref))).toEqual([2, 1, 0]);
    const anew = after(born(), stepped([often]), born());
    expect(transitionCount(chart, anew.counts, often)).toBe(0);
  });

  it('keeps the guard results of its last step only', () => {
    const guards = [{ transition: 'x', condition: 'y', outcome: false }];
    expect(after(born(), stepped([], guards)).lastGuards).toEqual(guards);
    expect(after(born(), stepped([], guards), stepped([])).lastGuards).toEqual([]);
  });

  it.each<[string, unknown]>([
    ['has no lists', { id: 'x', transitions: 5, states: 'none' }],
    ['has nothing in its lists', { id: 'x', transitions: [null, {}, { ref: 7 }], states: [null, 3] }],
    ['is deep', JSON.parse(`${'{"id":"x","states":['.repeat(20_000)}{"id":"x"}${']}'.repeat(20_000)}`)],
  ])('counts no transitions, and does not throw, if its chart %s', (_, root) => {
    expect(after(born({ id: 'x', root } as Chart), stepped(['a'])).counts).toEqual([]);
  });
});

it('heat is logarithmic: highest for the most frequent transition, zero for an unused one', () => {
  expect([0, 1, 3, 10, 32, 100, 1_000].map((count) => heatLevel(count, 1_000))).toEqual([
    0,
    1,
    1,
    2,
    3,
    3,
    HEAT_LEVELS,
  ]);
  expect(heatLevel(1, 1)).toBe(1);
});
