/** @module-tag slow */

import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { AssertionError } from '@synod/statechart/internal';
import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { applyDurable, durableChanges } from '../src/host/durable.ts';
import { Sequence } from '../src/index.ts';

/** An operation on a sequence: append some items, or take or drop a fraction of it. */
const operation = fc.oneof(
  fc.record({ append: fc.nat({ max: 80 }) }),
  fc.record({ append: fc.nat({ max: 2_000 }) }),
  fc.record({ keep: fc.double({ min: 0, max: 1, noNaN: true }) }),
  fc.record({ drop: fc.double({ min: 0, max: 1.1, noNaN: true }) }),
);
type Operation = { append: number } | { keep: number } | { drop: number };

/** The reference model: an array whose items before `start` are ignored. */
interface Model {
  readonly start: number;
  readonly all: readonly (object | undefined)[];
}

let serial = 0;
const items = (count: number) => Array.from({ length: count }, () => ({ serial: serial++ }));

function modelAfter({ start, all }: Model, each: { keep: number } | { drop: number }): Model {
  if ('keep' in each) return { start: Math.min(start, each.keep), all: all.slice(0, each.keep) };
  const gap = Math.max(0, each.drop - all.length);
  return { start: Math.max(start, each.drop), all: [...all, ...Array.from({ length: gap }, () => undefined)] };
}

/** Returns each version that the operations produce, paired with its model. */
function versions(operations: readonly Operation[]) {
  let sequence = Sequence.empty<object>();
  let model = { start: 0, all: [] } as Model;
  const all = [{ sequence, model }];
  for (const each of operations) {
    if ('append' in each) {
      const more = items(each.append);
      [sequence, model] = [sequence.append(more), { ...model, all: [...model.all, ...more] }];
    } else if ('keep' in each) {
      const keep = Math.floor(each.keep * model.all.length);
      [sequence, model] = [sequence.take(keep), modelAfter(model, { keep })];
    } else {
      const drop = Math.floor(each.drop * model.all.length);
      [sequence, model] = [sequence.drop(drop), modelAfter(model, { drop })];
    }
    all.push({ sequence, model });
  }
  return all;
}

const naive = (a: Model, b: Model): number => {
  const end = Math.min(a.all.length, b.all.length);
  let at = Math.min(end, Math.max(a.start, b.start));
  while (at < end && a.all[at] === b.all[at]) at++;
  return at;
};

describe('a sequence', () => {
  it('reads like an array in every version', () => {
    fc.assert(
      fc.property(fc.array(operation, { maxLength: 12 }), fc.nat(), (operations, where) => {
        for (const { sequence, model } of versions(operations)) {
          const { start, all } = model;
          expect([sequence.start, sequence.length]).toEqual([start, all.length]);
          expect([...sequence]).toEqual(all.slice(start));
          const at = where % (all.length + 1);
          expect(sequence.at(at)).toBe(at < start ? undefined : all[at]);
          expect(sequence.slice(at)).toEqual(all.slice(Math.max(start, at)));
          expect(sequence.slice(at >> 1, at)).toEqual(all.slice(Math.max(start, at >> 1), Math.max(start, at)));
        }
      }),
      { numRuns: 60 },
    );
  });

  it('finds the exact common prefix of any two versions', () => {
    fc.assert(
      fc.property(fc.array(operation, { maxLength: 10 }), (operations) => {
        const all = versions(operations);
        for (const a of all)
          for (const b of all) expect(Sequence.shared(a.sequence, b.sequence)).toBe(naive(a.model, b.model));
      }),
      { numRuns: 60 },
    );
  });

  it('finds the common prefix of independently built sequences', () => {
    const same = items(3_000);
    const a = Sequence.from([...same, { serial: -1 }]);
    const b = Sequence.from(same)
      .drop(100)
      .append([{ serial: -1 }]);
    expect(Sequence.shared(a, b)).toBe(3_000);
  });

  it.each([0, 1, 31, 32, 33, 1_023, 1_024, 1_025, 32_768, 32_769])('handles the boundary length %i', (length) => {
    const sequence = Sequence.from(Array.from({ length }, (_, at) => at));
    expect(sequence.length).toBe(length);
    expect(sequence.at(length - 1)).toBe(length > 0 ? length - 1 : undefined);
    expect(sequence.at(length)).toBeUndefined();
    expect(sequence.at(-1)).toBeUndefined();
    expect(sequence.append([length]).at(length)).toBe(length);
    expect(sequence.take(length)).toBe(sequence);
    expect(sequence.append([])).toBe(sequence);
    expect(JSON.parse(JSON.stringify(sequence))).toHaveLength(length);
  });

  it('compares two versions of a million items without reading their shared part', () => {
    const base = Sequence.from(Array.from({ length: 1_000_000 }, (_, at) => ({ at })));
    let looks = 0;
    const watched = {
      get at() {
        return ++looks;
      },
    };
    const longer = base.append([watched]);
    for (let round = 0; round < 1_000; round++) expect(Sequence.shared(base, longer)).toBe(1_000_000);
    expect(looks).toBe(0);
  });

  it.each([-1, 0.5, Number.NaN])('throws for the invalid index %d', (index) => {
    expect(() => Sequence.empty().take(index)).toThrow(AssertionError);
    expect(() => Sequence.empty().drop(index)).toThrow(AssertionError);
    expect(() => Sequence.startingAt(index)).toThrow(AssertionError);
  });

  it.each([1, 31, 32, 33, 1_024, 32_769, 2 ** 30 - 1, 2 ** 31, 2 ** 32 - 1, 2 ** 35, 2 ** 48])(
    'supports append, read and drop when its first index is %i',
    (start) => {
      const empty = Sequence.startingAt<number>(start);
      expect([empty.start, empty.length, [...empty]]).toEqual([start, start, []]);
      const more = Array.from({ length: 2_000 }, (_, at) => start + at);
      const sequence = empty.append(more);
      expect(sequence).toHaveLength(start + 2_000);
      expect(sequence.slice(0)).toEqual(more);
      expect([start - 1, start, start + 1_999, start + 2_000].map((at) => sequence.at(at))).toEqual([
        undefined,
        start,
        start + 1_999,
        undefined,
      ]);
      const later = sequence.drop(start + 700).append([0]);
      expect(later.slice(0)).toEqual([...more.slice(700), 0]);
      expect(Sequence.shared(sequence, later)).toBe(start + 2_000);
      expect(Sequence.shared(sequence.take(start + 900).append([0, 0]), later)).toBe(start + 900);
    },
  );

  it('lets dropped items be garbage-collected', async () => {
    const made = () => {
      const [first, ...rest] = items(1_000);
      return { log: Sequence.from([first, ...rest]).drop(1), dropped: new WeakRef(first as object) };
    };
    const { log, dropped } = made();
    // A WeakRef holds its object until the present job ends.
    await new Promise((resolve) => setImmediate(resolve));
    setFlagsFromString('--expose-gc');
    runInNewContext('gc')();
    expect(dropped.deref()).toBeUndefined();
    expect(log.slice(0)).toHaveLength(999);
  });
});

describe('durable changes', () => {
  const log = Sequence.from(['a', 'b', 'c']);

  it.each([
    { what: 'nothing', before: { term: 1, log }, after: { term: 1, log, other: 2 }, changes: undefined },
    {
      what: 'a value',
      before: { term: 1, log },
      after: { term: 2, log },
      changes: [{ field: 'term', kind: 'value', value: 2 }],
    },
    {
      what: 'an appended entry',
      before: { log },
      after: { log: log.append(['d']) },
      changes: [{ field: 'log', kind: 'sequence', keep: 3, items: ['d'] }],
    },
    {
      what: 'a suffix cut off and replaced',
      before: { log },
      after: { log: log.take(1).append(['x']) },
      changes: [{ field: 'log', kind: 'sequence', keep: 1, items: ['x'] }],
    },
    {
      what: 'a beginning dropped',
      before: { log },
      after: { log: log.drop(2).append(['d']) },
      changes: [{ field: 'log', kind: 'sequence', keep: 3, items: ['d'], start: 2 }],
    },
    {
      what: 'an entry appended after the beginning was dropped',
      before: { log: log.drop(2) },
      after: { log: log.drop(2).append(['d']) },
      changes: [{ field: 'log', kind: 'sequence', keep: 3, items: ['d'] }],
    },
    {
      what: 'a log replaced by one that starts beyond its end',
      before: { log },
      after: { log: Sequence.from(['x'], 10) },
      changes: [{ field: 'log', kind: 'sequence', keep: 10, items: ['x'], start: 10 }],
    },
    {
      what: 'a log replaced by an earlier version that had dropped less',
      before: { log: log.drop(2) },
      after: { log: log.drop(1) },
      changes: [{ field: 'log', kind: 'sequence', keep: 1, items: ['b', 'c'], start: 1 }],
    },
    {
      what: 'a first value',
      before: {},
      after: { term: 0, log: Sequence.empty() },
      changes: [
        { field: 'term', kind: 'value', value: 0 },
        { field: 'log', kind: 'sequence', keep: 0, items: [] },
      ],
    },
    {
      what: 'NaN, which equals itself',
      before: { term: Number.NaN, log },
      after: { term: Number.NaN, log },
      changes: undefined,
    },
  ])('describe what a step changed: $what', ({ before, after, changes }) => {
    expect(durableChanges(['term', 'log'], before, after)).toEqual(changes);
  });

  it('reproduce the state when applied in order', () => {
    fc.assert(
      fc.property(fc.array(operation, { maxLength: 10 }), (operations) => {
        let durable: Readonly<Record<string, unknown>> = {};
        let last: Readonly<Record<string, unknown>> = {};
        for (const { sequence } of versions(operations)) {
          const next = { log: sequence, term: sequence.length };
          const changes = durableChanges(['log', 'term'], last, next);
          if (changes) durable = applyDurable(durable, changes);
          last = next;
          expect(parts(durable.log as Sequence<object>)).toEqual(parts(sequence));
          expect(durable.term).toBe(sequence.length);
        }
      }),
      { numRuns: 40 },
    );
  });

  it('transform any version of a sequence into any other', () => {
    fc.assert(
      fc.property(fc.array(operation, { maxLength: 6 }), (operations) => {
        const all = versions(operations);
        for (const { sequence: log } of all)
          for (const { sequence } of all) {
            const changes = durableChanges(['log'], { log }, { log: sequence }) ?? [];
            expect(parts(applyDurable({ log }, changes).log as Sequence<object>)).toEqual(parts(sequence));
          }
      }),
      { numRuns: 30 },
    );
  });
});

const parts = (sequence: Sequence<object>) => [sequence.start, sequence.length, sequence.slice(0)];
