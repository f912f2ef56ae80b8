/** @module-tag slow */

import type { TraceRecord } from '@synod/protocol';
import { fakeNote, fakeSpawn, fakeStep } from '@synod/test-support/inspector';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { messageArrowsInRange } from '../src/model/spacetime/arrows.ts';
import { Causality } from '../src/model/spacetime/causality.ts';
import { eventDensityOf } from '../src/model/spacetime/density.ts';
import { EventIndex, type EventIndexOptions } from '../src/model/spacetime/event-index.ts';
import { MAX_LANES, visibleLanes } from '../src/model/spacetime/lanes.ts';
import { IdleCompression, recordOrderScale, timeScale } from '../src/model/spacetime/scale.ts';
import { STATE_DOWN } from '../src/model/spacetime/state-history.ts';
import { TraceStore } from '../src/model/store/trace-store.ts';
import { applyRecords, emptySystem } from '../src/model/system/state.ts';
import { longRun, runOf, storeOf } from './support/runs.ts';

const plain: EventIndexOptions = { by: 'node', hidden: new Set(), timers: true };

function marksOf(trace: TraceStore, choice: Partial<EventIndexOptions> = {}): EventIndex {
  const marks = new EventIndex(trace, { ...plain, ...choice });
  marks.go();
  return marks;
}

const act = fc.tuple(
  fc.constantFrom('send', 'send', 'send', 'deliver', 'deliver', 'again', 'drop', 'step', 'restart'),
  fc.nat(3),
  fc.nat(20),
);
const acts = fc.array(act, { minLength: 1, maxLength: 70 });
const runs = acts.map((each) => runOf(each as Parameters<typeof runOf>[0], { nodes: 4 }));

describe('the causal relation to a record', () => {
  const own = (record: TraceRecord): number => record.clock[record.node] ?? Number.NaN;

  /** The reference implementation: compares vector clocks directly. Events on one node are totally ordered. */
  function relationOf(records: readonly TraceRecord[], a: number, b: number): string {
    const one = records[a] as TraceRecord;
    const other = records[b] as TraceRecord;
    if (a === b) return 'self';
    if (one.node === other.node) return a < b ? 'past' : 'future';
    if (own(one) <= (other.clock[one.node] ?? Number.NEGATIVE_INFINITY)) return 'past';
    return own(other) <= (one.clock[other.node] ?? Number.NEGATIVE_INFINITY) ? 'future' : 'concurrent';
  }

  it('matches a comparison with every record, across node restarts', () => {
    fc.assert(
      fc.property(runs, fc.nat(), (records, pick) => {
        fc.pre(records.length > 0);
        const selected = pick % records.length;
        const marks = marksOf(storeOf(records));
        const causality = new Causality(marks, selected);
        const expected = records.map((_, index) => relationOf(records, index, selected));
        expect(records.map((_, index) => causality.relation(index))).toEqual(expected);
        const count = (relation: string) => expected.filter((each) => each === relation).length;
        expect(causality.counts()).toEqual({
          past: count('past'),
          future: count('future'),
          concurrent: count('concurrent'),
        });
      }),
      { numRuns: 300 },
    );
  });

  it('is computed by parsing only a few records', () => {
    const trace = storeOf(longRun(30_000, 8));
    const marks = marksOf(trace);
    let read = 0;
    const record = trace.record.bind(trace);
    trace.record = (index) => {
      read++;
      return record(index);
    };
    const causality = new Causality(marks, 15_000);
    const { past, future, concurrent } = causality.counts();
    expect(past + future + concurrent).toBe(marks.all.length - 1);
    expect(Math.min(past, future)).toBeGreaterThan(10_000);
    expect(read).toBeLessThan(8 * 40);
  });

  it('is unknown for records without clocks', () => {
    const { clock: _, ...rest } = fakeNote('elsewhere', 'x');
    const trace = storeOf([fakeSpawn('n1'), { ...rest, clock: {} } as TraceRecord, fakeStep('n1', 'green', 1)]);
    const marks = marksOf(trace);
    expect(new Causality(marks, 0).relation(1)).toBe('unknown');
    const blind = new Causality(marks, 1);
    expect([blind.isClocked, blind.relation(0)]).toEqual([false, 'unknown']);
  });
});

describe('the event index', () => {
  it('knows the state of an actor before the first record', () => {
    const base = applyRecords(emptySystem, [fakeSpawn('n1'), fakeStep('n1', 'green', 1)]);
    const trace = new TraceStore({ base });
    trace.append([JSON.stringify(fakeStep('n2', 'red', 1))]);
    const phases = marksOf(trace).phases.of(trace.names.number('light@n1'));
    expect(phases?.state.map((state) => trace.states.text(state))).toEqual(['green']);
  });

  it('is the same however indexing is split into slices', () => {
    const records = longRun(3_000, 5);
    const whole = marksOf(storeOf(records));
    const trace = storeOf([]);
    const pieces = new EventIndex(trace, plain);
    for (let at = 0; at < records.length; at += 700) {
      trace.append(records.slice(at, at + 700).map((record) => JSON.stringify(record)));
      do pieces.go(() => true);
      while (!pieces.isDone);
    }
    const reported = ({ all, lanes }: EventIndex) => [all.length, [...lanes.values()].map(({ marks }) => marks.length)];
    expect(reported(pieces)).toEqual(reported(whole));
    expect(whole.all.length).toBe(records.length);
  });

  it('omits messages of hidden types, but still counts them', () => {
    const records = longRun(2_000, 4);
    const trace = storeOf(records);
    const marks = marksOf(trace, { hidden: new Set(['Ping']) });
    const sent = (type: string) =>
      records.filter((record) => record.type === 'send' && record.message.type === type).length;
    expect([marks.types.get('Ping'), marks.types.get('Data')]).toEqual([sent('Ping'), sent('Data')]);
    expect(marks.sends.length).toBe(sent('Data'));
    for (let place = 0; place < marks.ends.length; place++) expect(trace.label(marks.ends.at(place))).toBe('Data');
  });

  it('tracks the states of actors until they end', () => {
    const crash = { ...fakeNote('n1', ''), type: 'crash', reason: 'fault' } as TraceRecord;
    const trace = storeOf([
      fakeSpawn('n1'),
      fakeStep('n1', 'red', 1),
      fakeStep('n1', 'green', 2),
      crash,
      fakeSpawn('n1'),
    ]);
    const phases = marksOf(trace).phases.of(trace.names.known('light@n1') ?? 0);
    expect(phases?.index).toEqual([0, 2, 3, 4]);
    expect(phases?.state.map((state) => (state === STATE_DOWN ? 'down' : trace.states.text(state)))).toEqual([
      'red',
      'green',
      'down',
      'red',
    ]);
  });

  it('drops evicted records', () => {
    const records = longRun(9_000, 3);
    const full = storeOf(records);
    const trace = new (full.constructor as typeof TraceStore)({ maxBytes: full.bytes / 3 });
    const marks = new EventIndex(trace, plain);
    for (let at = 0; at < records.length; at += 1_000) {
      trace.append(records.slice(at, at + 1_000).map((record) => JSON.stringify(record)));
      marks.go();
    }
    expect(trace.first).toBeGreaterThan(0);
    expect(marks.all.at(0)).toBe(trace.first);
    expect(marks.all.length).toBe(trace.length - trace.first);
    const scale = timeScale(marks);
    for (const { send, end } of messageArrowsInRange(marks, scale, scale.start, scale.end, 1e6).all) {
      for (const index of [send, end]) expect(index === -1 || index >= trace.first).toBe(true);
    }
  });

  it('limits the lanes to the busiest ones, sorted by name', () => {
    const nodes = MAX_LANES + 20;
    const marks = marksOf(storeOf([...longRun(4_000, nodes), fakeSpawn('quiet')]));
    const { lanes, beyond, quiet } = visibleLanes(marks, true);
    expect([lanes.length, quiet]).toEqual([MAX_LANES, 1]);
    expect(beyond).toBe(marks.lanes.size - 1 - MAX_LANES);
    const least = Math.min(...lanes.map(({ traffic }) => traffic));
    for (const lane of marks.lanes.values()) if (!lanes.includes(lane)) expect(lane.traffic).toBeLessThanOrEqual(least);
    const numbers = lanes.map(({ name }) => Number(name.slice(1)));
    expect(numbers).toEqual([...numbers].sort((a, b) => a - b));
  });
});

describe('message arrows', () => {
  const every = 1e6;

  it('include each message in the visible range once, or a sample of them', () => {
    fc.assert(
      fc.property(runs, fc.nat(70), fc.nat(30), (records, start, length) => {
        const trace = storeOf(records);
        const marks = marksOf(trace);
        const scale = timeScale(marks);
        const from = start;
        const to = start + length;
        const found = messageArrowsInRange(marks, scale, from, to, every).all;
        const keys = found.map(({ send, end }) => `${send} ${end}`);
        expect(new Set(keys).size).toBe(keys.length);
        const ends = records.flatMap(({ type }, index) => (type === 'deliver' || type === 'drop' ? [index] : []));
        for (const end of ends) {
          const send = trace.link(end);
          const isSeen = trace.at(send) <= to && trace.at(end) >= from;
          if (isSeen) expect(keys).toContain(`${send} ${end}`);
        }
      }),
      { numRuns: 200 },
    );
    const marks = marksOf(storeOf(longRun(20_000, 5)));
    const scale = timeScale(marks);
    const { all, sampled } = messageArrowsInRange(marks, scale, scale.start, scale.end, 500);
    expect(sampled).toBeGreaterThan(8);
    expect(all.length).toBeLessThan(1_200);
    expect(all.length * sampled).toBeGreaterThan(marks.sends.length * 0.8);
  });

  it('connect a visible send to each delivery and loss, including a lost duplicate', () => {
    const acts: Parameters<typeof runOf>[0] = [
      ['send', 0, 1],
      ['again', 0, 0],
      ['drop', 0, 0],
    ];
    const trace = storeOf(runOf(acts, { nodes: 2 }));
    const marks = marksOf(trace);
    const scale = timeScale(marks);
    const { all } = messageArrowsInRange(marks, scale, 0, scale.place(0), every);
    expect(all.map(({ send, end, isLost }) => [send, end, isLost])).toEqual([
      [0, 1, false],
      [0, 2, true],
    ]);
  });

  it('distinguish lost, duplicated and in-flight messages', () => {
    const trace = storeOf(
      runOf(
        [
          ['send', 0, 1],
          ['again', 0, 0],
          ['deliver', 0, 0],
          ['send', 0, 1],
          ['drop', 0, 0],
          ['send', 1, 1],
        ],
        { nodes: 2 },
      ),
    );
    const marks = marksOf(trace);
    const { all } = messageArrowsInRange(marks, timeScale(marks), 0, 100, every);
    expect(all).toEqual([
      { send: 0, end: 1, isLost: false, isDuplicate: false },
      { send: 3, end: 4, isLost: true, isDuplicate: false },
      { send: 5, end: -1, isLost: false, isDuplicate: false },
      { send: 0, end: 2, isLost: false, isDuplicate: true },
    ]);
  });
});

describe('density bars', () => {
  it('count each event once, for any axis and bin size', () => {
    fc.assert(
      fc.property(runs, fc.double({ min: 0.3, max: 9, noNaN: true }), fc.boolean(), (records, size, byOrder) => {
        const marks = marksOf(storeOf(records));
        fc.pre(marks.all.length > 0);
        const scale = byOrder ? recordOrderScale(marks) : timeScale(marks);
        const from = scale.start - 1;
        const bins = Math.ceil((scale.end - from) / size) + 2;
        for (const { marks: list } of marks.lanes.values()) {
          const counts = eventDensityOf(list, scale, from, size, bins);
          expect(counts.reduce((sum, count) => sum + count, 0)).toBe(list.length);
        }
      }),
      { numRuns: 100 },
    );
  });
});

describe('an axis scale', () => {
  it('that compresses idle time is shorter, preserves order and is invertible', () => {
    const gaps = (at: number) => (at % 40 === 39 ? 5_000 : 2);
    const marks = marksOf(storeOf(longRun(2_000, 3, gaps)));
    const idle = new IdleCompression(marks);
    idle.grow(marks);
    const plainTime = timeScale(marks);
    const busy = timeScale(marks, idle);
    expect(busy.end - busy.start).toBeLessThan((plainTime.end - plainTime.start) / 2);
    expect(busy.breaks(busy.start, busy.end).length).toBeGreaterThan(20);
    let last = Number.NEGATIVE_INFINITY;
    for (let place = 0; place < marks.all.length; place++) {
      const index = marks.all.at(place);
      const here = busy.place(index);
      expect(here).toBeGreaterThanOrEqual(last);
      expect(busy.moment(here)).toBeCloseTo(marks.trace.at(index), 6);
      last = here;
    }
  });

  it('finds all records between two positions, even if times are out of order', () => {
    const shuffled = fc.array(fc.record({ ms: fc.nat(400), late: fc.nat(30) }), { minLength: 1, maxLength: 80 });
    fc.assert(
      fc.property(shuffled, fc.nat(400), fc.nat(100), (steps, from, length) => {
        const sorted = steps.map(({ ms }) => ms).sort((a, b) => a - b);
        const times = sorted.map((ms, at) => Math.max(0, ms - (steps[at]?.late ?? 0)));
        // One node per record, since a node's own times never decrease.
        const trace = storeOf(times.map((at, index) => ({ ...fakeNote(`n${index}`, 'x'), at }) as TraceRecord));
        const marks = marksOf(trace);
        const [first, last] = timeScale(marks).range(from, from + length);
        for (const [index, at] of times.entries())
          if (at >= from && at <= from + length) expect(index >= first && index < last).toBe(true);
      }),
    );
  });

  it('based on record order spaces the records evenly', () => {
    const marks = marksOf(storeOf(longRun(50, 3)));
    const scale = recordOrderScale(marks);
    for (let place = 0; place < marks.all.length; place++) expect(scale.place(marks.all.at(place))).toBe(place);
    expect(scale.end).toBe(marks.all.length - 1);
  });
});
