/** @module-tag slow */

import type { TraceRecord } from '@synod/protocol';
import { fakeEmit, fakeNote, fakeSpawn, fakeStep } from '@synod/test-support/inspector';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { BLOCK_SIZE } from '../src/model/store/block.ts';
import { FilteredRecords } from '../src/model/store/filter.ts';
import { TraceStore } from '../src/model/store/trace-store.ts';
import { withAxisTime } from '../src/model/system/lines.ts';
import { TraceLineError } from '../src/model/system/read.ts';
import { applyRecord, emptySystem } from '../src/model/system/state.ts';

const lines = (records: readonly TraceRecord[]): string[] => records.map((record) => JSON.stringify(record));

/** More blocks than the store's cache of parsed records holds. */
const LONG = 70 * BLOCK_SIZE + 17;

const records: readonly TraceRecord[] = [
  fakeSpawn('n1'),
  fakeSpawn('n2'),
  ...Array.from({ length: LONG }, (_, index) =>
    fakeStep(`n${(index % 2) + 1}`, index % 3 === 0 ? 'green' : 'red', index),
  ),
];

const whole = new TraceStore();
whole.append(lines(records.slice(0, 700)));
whole.append(lines(records.slice(700)));

describe('the trace store', () => {
  it('returns each record unchanged, including those that it must parse again', () => {
    expect(whole.length).toBe(records.length);
    fc.assert(
      fc.property(fc.nat(records.length - 1), (index) => {
        expect(whole.record(index)).toEqual(records[index]);
        expect(whole.line(index)).toBe(JSON.stringify(records[index]));
        expect(whole.node(index)).toBe(records[index]?.node);
      }),
      { numRuns: 60 },
    );
  });

  it('computes the state at any index from the earlier records only', () => {
    fc.assert(
      fc.property(fc.nat(3_000), (count) => {
        expect(whole.systemAt(count)).toEqual(records.slice(0, count).reduce(applyRecord, emptySystem));
      }),
      { numRuns: 20 },
    );
    expect(whole.systemAt(records.length)).toMatchObject({
      n1: { actors: { 'light@n1': { state: expect.anything() } } },
    });
  });

  it('continues from a new state after a gap, and keeps the state before it', () => {
    const system = records.slice(0, 2_000).reduce(applyRecord, emptySystem);
    const trace = new TraceStore();
    trace.append(lines(records.slice(0, 100)));
    trace.jump(system);
    trace.append(lines([fakeEmit('n2', { type: 'TOLD' })]));
    expect(trace.state(100)).toBe(system.n2?.actors['light@n2']?.state);
    trace.append(lines(records.slice(2_000, 4_500)));
    const before = records.slice(0, 99).reduce(applyRecord, emptySystem);
    expect(trace.systemAt(99)).toEqual(before);
    // The index at the gap has the state after the gap.
    expect(trace.systemAt(100)).toEqual(system);
    const after = (index: number) => records.slice(2_000, 1_899 + index).reduce(applyRecord, system);
    for (const index of [101, 1_500, 2_599]) expect(trace.systemAt(index)).toEqual(after(index));
    expect(trace.systemAt(99)).toEqual(before);
    expect(trace.gaps).toMatchObject([{ index: 100, world: system }]);
  });

  it('is empty before its first record', () => {
    const trace = new TraceStore();
    expect([trace.first, trace.length, trace.systemAt(0)]).toEqual([0, 0, {}]);
    expect(() => trace.record(0)).toThrow(RangeError);
  });

  it('evicts the oldest records above its limit, and still computes later states', () => {
    const maxBytes = 3 * BLOCK_SIZE * 200;
    const trace = new TraceStore({ maxBytes });
    for (let at = 0; at < 10 * BLOCK_SIZE; at += 500) trace.append(lines(records.slice(at, at + 500)));
    expect(trace.bytes).toBeLessThanOrEqual(maxBytes);
    expect(trace.first).toBeGreaterThan(0);
    expect(() => trace.record(trace.first - 1)).toThrow(RangeError);
    expect(trace.record(trace.first)).toEqual(records[trace.first]);
    const middle = Math.floor((trace.first + trace.length) / 2);
    const end = trace.length;
    for (const count of [trace.first, middle, end])
      expect(trace.systemAt(count)).toEqual(records.slice(0, count).reduce(applyRecord, emptySystem));
  });

  it('links the records of a message in any arrival order', () => {
    const base = { at: 1, clock: {} };
    const send = {
      ...base,
      seq: 1,
      node: 'a',
      type: 'send',
      id: 'm1',
      from: 'x@a',
      to: 'x@b',
      message: { type: 'Ping' },
    };
    const deliver = { ...base, seq: 2, node: 'b', type: 'deliver', id: 'm1', from: 'x@a', to: 'x@b', message: 'Ping' };
    const drop = { ...base, seq: 3, node: 'b', type: 'drop', reason: 'fault', id: 'm1', from: 'x@a', to: 'x@b' };
    const reported = (...order: object[]) => {
      const trace = new TraceStore();
      trace.append(order.map((record) => JSON.stringify(record)));
      return order.map((_, index) => trace.link(index));
    };
    expect(reported(send, deliver)).toEqual([1, 0]);
    expect(reported(deliver, send)).toEqual([1, 0]);
    expect(reported(send, drop)).toEqual([1, 0]);
    expect(reported(send, deliver, { ...deliver, seq: 4 })).toEqual([1, 0, 0]);
    expect(reported(deliver)).toEqual([-1]);
  });

  it('keeps its time axis increasing across node restarts, and uses the time prefix of live lines', () => {
    const trace = new TraceStore();
    const at = (node: string, ms: number) => JSON.stringify({ ...fakeNote(node, 'x'), at: ms });
    trace.append([at('a', 10), at('b', 30), at('a', 2), at('a', 5)]);
    expect([0, 1, 2, 3].map(trace.at)).toEqual([10, 30, 30, 33]);
    const live = new TraceStore();
    live.append([withAxisTime(500.25, at('a', 3)), withAxisTime(501, at('b', 9_000))]);
    expect([0, 1].map(live.at)).toEqual([500.25, 501]);
    expect(live.indexAt(500.5)).toBe(1);
  });

  it.each([
    ['no JSON', '{"seq":1', /not JSON/],
    ['no object', '[1]', /unknown type|not a trace record/],
    ['an unknown type', JSON.stringify({ ...fakeNote('n1', 'x'), type: 'nonsense' }), /unknown type/],
    ['no node', JSON.stringify({ ...fakeNote('n1', 'x'), node: 7 }), /node, at or clock/],
    ['no time', JSON.stringify({ ...fakeNote('n1', 'x'), at: null }), /node, at or clock/],
    ['a note without its text', JSON.stringify({ ...fakeNote('n1', 'x'), text: 7 }), /missing or invalid text/],
    ['a step without transitions', JSON.stringify({ ...fakeStep('n1', 'red', 1), transitions: 'x' }), /transitions/],
    ['an invalid chart', JSON.stringify({ ...fakeSpawn('n1'), chart: { id: 'x', root: { id: 'x' } } }), /chart/],
    ['an invalid axis time', `abc\t${JSON.stringify(fakeNote('n1', 'x'))}`, /axis/],
  ])('refuses a line that is %s, and keeps what came before', (_, line, message) => {
    const trace = new TraceStore();
    expect(() => trace.append([JSON.stringify(fakeSpawn('n1')), line, JSON.stringify(fakeNote('n1', 'y'))])).toThrow(
      message,
    );
    expect(trace.length).toBe(1);
    expect(trace.systemAt(1)).toMatchObject({ n1: { actors: { 'light@n1': { state: 'red' } } } });
    expect(() => trace.append([line])).toThrow(TraceLineError);
  });

  it('distinguishes state changes from steps that keep the state', () => {
    const trace = new TraceStore();
    trace.append(
      lines([
        fakeStep('n1', 'red', 0),
        fakeSpawn('n1'),
        fakeStep('n1', 'red', 1),
        fakeStep('n1', 'green', 2),
        fakeNote('n1', 'x'),
      ]),
    );
    expect([0, 1, 2, 3, 4].map(trace.weight)).toEqual(['detail', 'rare', 'detail', 'rare', 'rare']);
  });
});

it('ranks an external event as a message, and other received events as details', () => {
  const took = (type: string, from?: string) =>
    ({
      ...fakeNote('n1', ''),
      type: 'receive',
      actor: 'light@n1',
      event: { type },
      ...(from && { id: 'm1', from }),
    }) as never;
  const fired = { ...fakeNote('n1', ''), type: 'timer.fired', actor: 'light@n1', id: 'patience' } as never;
  const trace = new TraceStore();
  trace.append(lines([took('TURN'), fired, took('DIM'), took('TURN'), took('xstate.after.5.x'), took('Ping', 'x@n2')]));
  expect([0, 2, 3, 4, 5].map(trace.weight)).toEqual(['message', 'detail', 'message', 'detail', 'detail']);
});

describe('a record filter', () => {
  it('finds matches incrementally as records are appended and evicted', () => {
    const trace = new TraceStore({ maxBytes: 3 * BLOCK_SIZE * 200 });
    const isGreen = (from: TraceStore, index: number) => {
      const record = from.record(index);
      return record.type === 'transition' && record.state === 'green';
    };
    const filter = new FilteredRecords(trace, isGreen);
    let turns = 0;
    for (let at = 0; at < 10 * BLOCK_SIZE; at += 3_000) {
      trace.append(lines(records.slice(at, at + 3_000)));
      do filter.go(() => true);
      while (!filter.isDone && ++turns);
    }
    expect(turns).toBeGreaterThan(10);
    const expected = Array.from({ length: trace.length - trace.first }, (_, at) => at + trace.first).filter((index) =>
      isGreen(trace, index),
    );
    expect(Array.from({ length: filter.length }, (_, place) => filter.at(place))).toEqual(expected);
    const middle = Math.floor((trace.first + trace.length) / 2);
    expect(filter.at(filter.placeOf(middle))).toBe(expected.find((index) => index >= middle));
    expect(filter.placeOf(trace.length)).toBe(filter.length);
  });
});
