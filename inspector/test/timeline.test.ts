/** @module-tag slow */

import type { TraceRecord } from '@synod/protocol';
import { chartOf } from '@synod/protocol';
import { fakeNote, fakeSpawn, fakeStep } from '@synod/test-support/inspector';
import { describe, expect, it } from 'vitest';
import { createMachine } from 'xstate';
import { jumpPredicate, nextJumpTarget } from '../page/timeline/jump.ts';
import { laneSegments, namedStates } from '../page/timeline/segments.ts';
import { rangeAround, withoutOverlaps } from '../page/timeline/time-range.ts';
import { STATE_DOWN } from '../src/model/spacetime/state-history.ts';
import { TopStateScan } from '../src/model/spacetime/top-state-scan.ts';
import { BLOCK_SIZE } from '../src/model/store/block.ts';
import { TraceStore } from '../src/model/store/trace-store.ts';
import { formatDuration, formatExactTime, formatTime } from '../src/model/time-text.ts';

const lines = (records: readonly object[]): string[] => records.map((record) => JSON.stringify(record));

describe('a timeline lane', () => {
  const phases = (at: readonly number[]) => ({ at, index: at, state: at.map((_, place) => place) });

  it('shows a state that begins at its very end', () => {
    expect(laneSegments(phases([0, 10]), { from: 0, to: 10 }, 100, 3)).toEqual([
      { left: 0, right: 97, state: 0 },
      { left: 97, right: 100, state: 1 },
    ]);
  });

  it('of an app names the first region that changes, or else the top-level states', () => {
    const texts = ['door · shut, pay · idle', 'door · shut, pay · busy · a', 'door · shut, pay · busy · b'];
    const named = (...regions: string[]) => namedStates(phases([0, 5, 9]), (state) => texts[state] ?? '', regions);
    expect(named('door', 'pay')).toMatchObject({ region: 'pay', at: [0, 5] });
    expect([...named('door', 'pay').keys.values()]).toEqual(['idle', 'busy', 'busy']);
    expect(named()).toMatchObject({ region: undefined, at: [0] });
  });

  it.each([
    ['its only region', { user: 'out' }, { user: 'in' }],
    ['its only region, with substates', { user: { out: 'idle' } }, { user: { in: 'idle' } }],
    ['its only region, with regions', { user: { out: { a: 'x', b: 'y' } } }, { user: { in: { a: 'x', b: 'y' } } }],
    ['one of two regions', { theme: 'dark', user: 'out' }, { theme: 'dark', user: 'in' }],
  ])('of an app follows a parallel machine in %s', (_, first, second) => {
    const trace = new TraceStore();
    const scan = new TopStateScan(trace, true);
    trace.append(
      lines([
        { ...fakeSpawn('n1'), state: first },
        { ...fakeStep('n1', 'red', 1), state: second },
      ]),
    );
    scan.go();
    const all = scan.history.of(trace.names.number('light@n1')) ?? phases([]);
    const { state, keys } = namedStates(all, (id) => trace.states.text(id), Object.keys(first));
    expect(state.map((id) => keys.get(id))).toEqual(['out', 'in']);
  });

  it('tracks the top-level states and crash of an actor as records are appended and evicted', () => {
    const trace = new TraceStore({ maxBytes: 4 * BLOCK_SIZE * 200 });
    const scan = new TopStateScan(trace);
    const own = () => scan.history.of(trace.names.number('light@n1'));
    const inner = (state: string) => ({ ...fakeStep('n1', 'red', 0), state: { red: state } });
    trace.append(lines([fakeSpawn('n1'), fakeStep('n1', 'green', 0), inner('walk'), inner('wait')]));
    trace.append(lines([{ ...fakeNote('n1', ''), type: 'crash', reason: 'fault' }]));
    scan.go();
    const words = own()?.state.map((state) => (state === STATE_DOWN ? 'down' : trace.states.text(state)));
    expect(words).toEqual(['red', 'green', 'red', 'down']);
    for (let part = 0; part < 8; part++) {
      trace.append(lines(Array.from({ length: 1_000 }, (_, at) => fakeStep('n1', at % 2 ? 'green' : 'red', at))));
      scan.go();
    }
    expect(trace.first).toBeGreaterThan(0);
    expect(own()?.index.length).toBeLessThanOrEqual(trace.length - trace.first + 1);
  });

  it('keeps a substate apart that has a meaning of its own', () => {
    const red = { initial: 'walk', states: { walk: {}, wait: {}, stuck: {} } };
    const machine = createMachine({ initial: 'red', states: { red } });
    const chart = chartOf(machine, { meanings: { red: 'waiting', 'red.stuck': 'bad' } });
    const trace = new TraceStore();
    const scan = new TopStateScan(trace);
    const inner = (state: string) => ({ ...fakeStep('n1', 'red', 0), state: { red: state } });
    trace.append(lines([{ ...fakeSpawn('n1'), chart }, inner('walk'), inner('wait'), inner('stuck')]));
    scan.go();
    const actor = trace.names.number('light@n1');
    const hues = scan.history.of(actor)?.state.map((state) => scan.hues.state(actor, state));
    expect(hues).toEqual(['hue-waiting-0', 'hue-bad-0']);
  });

  it('widens a 5 ms state in a one-hour run to the minimum segment width', () => {
    expect(laneSegments(phases([0, 1_800_000, 1_800_005]), { from: 0, to: 3_600_000 }, 1_000, 3)).toEqual([
      { left: 0, right: 500, state: 0 },
      { left: 500, right: 503, state: 1 },
      { left: 503, right: 1_000, state: 2 },
    ]);
  });

  it('starts with the state from before the zoomed range', () => {
    expect(laneSegments(phases([Number.NEGATIVE_INFINITY, 10, 60, 90]), { from: 50, to: 70 }, 100, 3)).toEqual([
      { left: 0, right: 50, state: 1 },
      { left: 50, right: 100, state: 2 },
    ]);
  });

  it('has no more segments than fit its width', () => {
    const many = phases(Array.from({ length: 100_000 }, (_, at) => at));
    const runs = laneSegments(many, { from: 0, to: 100_000 }, 900, 3);
    expect(runs.length).toBeLessThanOrEqual(300);
    expect(runs.at(-1)?.right).toBe(900);
  });
});

it('a zoom stays within the run', () => {
  const whole = { from: 100, to: 200 };
  expect(rangeAround(150, 20, whole)).toEqual({ from: 140, to: 160 });
  expect(rangeAround(199, 20, whole)).toEqual({ from: 180, to: 200 });
  expect(rangeAround(150, 100, whole)).toBeUndefined();
});

it('the more important of two overlapping labels is kept', () => {
  expect(withoutOverlaps([50, 45, 0, 60], (left) => [left, left + 10])).toEqual([50, 0, 60]);
});

describe('the "Step to" search', () => {
  const trace = new TraceStore();
  const send = { ...fakeNote('n1', ''), type: 'send', id: '1', from: 'a@n1', to: 'a@n2', message: { type: 'Ping' } };
  const drop = { ...fakeNote('n2', ''), type: 'drop', reason: 'fault', id: '1' };
  const fired = { ...fakeNote('n1', ''), type: 'timer.fired', actor: 'light@n1', id: 'soon' };
  const records: TraceRecord[] = [
    fakeSpawn('n1'),
    fakeStep('n1', 'red', 1),
    fakeStep('n1', 'green', 2),
    fakeNote('n1', 'x'),
  ];
  trace.append(lines([...records, send, drop, fired, { ...send, id: '2' }]));

  it.each([
    ['change', 2],
    ['message', 4],
    ['lost', 5],
    ['failure', 0],
    ['timer', 6],
    ['note', 3],
  ] as const)('finds the next %s', (jump, index) => {
    const isWanted = jumpPredicate(jump, undefined);
    expect(nextJumpTarget(trace, 0, 1, isWanted)).toBe(index);
    expect(nextJumpTarget(trace, index + 1, -1, isWanted)).toBe(index);
    expect(nextJumpTarget(trace, index, -1, isWanted)).toBeUndefined();
  });

  it('finds the next record of the same kind as the selected one', () => {
    expect(nextJumpTarget(trace, 5, 1, jumpPredicate('alike', 4))).toBe(7);
    expect(nextJumpTarget(trace, 0, 1, jumpPredicate('alike', undefined))).toBeUndefined();
  });
});

it.each([
  [0, 'ms', '0:00.0', '0:00.000'],
  [116_580, 'ms', '1:56.5', '1:56.580'],
  [59_999.9, 'ms', '0:59.9', '0:59.999'],
  [7_260_000, 'ms', '2:01:00.0', '2:01:00.000'],
  [12, 'step', 'step 12', 'step 12'],
] as const)('the time %d %s is formatted as %s, and for a record as %s', (at, unit, moment, place) => {
  expect([formatTime(at, unit), formatExactTime(at, unit)]).toEqual([moment, place]);
});

it.each([
  [0, 'ms', '0 ms'],
  [0.5, 'ms', '500 µs'],
  [4.04, 'ms', '4.04 ms'],
  [150.4, 'ms', '150 ms'],
  [712, 'ms', '0.7 s'],
  [12_340, 'ms', '12.3 s'],
  [59_990, 'ms', '1 min'],
  [200_000, 'ms', '3 min 20 s'],
  [7_260_000, 'ms', '2 h 1 min'],
  [1, 'step', '1 step'],
  [3, 'step', '3 steps'],
] as const)('a duration of %d %s is formatted as %s', (ms, unit, words) => {
  expect(formatDuration(ms, unit)).toBe(words);
});
