import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import {
  compareHybrid,
  compareLamport,
  compareVectors,
  happensBefore,
  lamportReceive,
  lamportTick,
  latestVersions,
  matrixFloor,
  matrixReceive,
  matrixSince,
  matrixTick,
  type VectorClock,
  vectorMerge,
  vectorReceive,
  vectorSince,
  vectorTick,
} from '../src/index.ts';
import { execution, reachable } from './execution.ts';

describe('Lamport clocks', () => {
  it('the Clock Condition: if a → b then C(a) < C(b)', () => {
    fc.assert(
      fc.property(execution, (events) => {
        const before = reachable(events);
        for (const [a, row] of before.entries()) {
          for (const [b, related] of row.entries())
            if (related) expect(events[a]?.lamport).toBeLessThan(events[b]?.lamport as number);
        }
      }),
    );
  });

  it("a chain of messages stamped 2, 4 and 6 sets the receivers' clocks to 3, 5 and 7", () => {
    const m1 = lamportTick(lamportTick(0));
    const m2 = lamportTick(lamportReceive(0, m1));
    const m3 = lamportTick(lamportReceive(0, m2));
    expect([m1, m2, m3]).toEqual([2, 4, 6]);
    expect([m1, m2, m3].map((sent) => lamportReceive(0, sent))).toEqual([3, 5, 7]);
  });

  it('⇒ is a total order that extends →', () => {
    fc.assert(
      fc.property(execution, (events) => {
        const stamped = events.map(({ lamport: timestamp, process }) => ({ timestamp, process }));
        for (const a of stamped)
          for (const b of stamped) expect(Math.sign(compareLamport(a, b))).toBe(-Math.sign(compareLamport(b, a)) || 0);
        const sorted = [...stamped].sort(compareLamport);
        expect(sorted.every((each, at) => at === 0 || compareLamport(sorted[at - 1] as typeof each, each) <= 0)).toBe(
          true,
        );
      }),
    );
  });
});

describe('vector clocks', () => {
  it('a → b exactly if V(a) < V(b), and events with incomparable clocks are concurrent', () => {
    fc.assert(
      fc.property(execution, (events) => {
        const before = reachable(events);
        for (const [a, left] of events.entries()) {
          for (const [b, right] of events.entries()) {
            if (a === b) continue;
            const expected = before[a]?.[b] ? 'before' : before[b]?.[a] ? 'after' : 'concurrent';
            expect(compareVectors(left.vector, right.vector)).toBe(expected);
            expect(happensBefore(left.vector, right.vector)).toBe(expected === 'before');
          }
        }
      }),
    );
  });

  it("P1, P2 and P3 learn of each other's events through messages", () => {
    const m1 = vectorTick(vectorTick({}, 'p3'), 'p3');
    const p2 = vectorReceive({}, m1, 'p2');
    expect([m1, p2]).toEqual([{ p3: 2 }, { p2: 1, p3: 2 }]);
    const m2 = vectorTick(p2, 'p2');
    expect(m2).toEqual({ p2: 2, p3: 2 });
    expect(vectorReceive({ p1: 2 }, m2, 'p1')).toEqual({ p1: 3, p2: 2, p3: 2 });
  });

  const clock = fc.dictionary(fc.constantFrom('p', 'q', 'r'), fc.nat({ max: 5 }), { noNullPrototype: true });

  it('merge is the least upper bound', () => {
    fc.assert(
      fc.property(clock, clock, clock, (a, b, other) => {
        const merged = vectorMerge(a, b);
        const atMost = (x: VectorClock, y: VectorClock) => ['before', 'equal'].includes(compareVectors(x, y));
        expect(atMost(a, merged) && atMost(b, merged)).toBe(true);
        if (atMost(a, other) && atMost(b, other)) expect(atMost(merged, other)).toBe(true);
      }),
    );
  });

  it('a receiver of an earlier timestamp needs only the entries that have grown', () => {
    fc.assert(
      fc.property(clock, clock, clock, (sent, now, other) => {
        const receiver = vectorMerge(other, sent);
        expect(vectorMerge(receiver, vectorSince(now, sent))).toEqual(vectorMerge(receiver, now));
      }),
    );
    expect(vectorSince({ p: 3, q: 2, r: 1 }, { p: 3, q: 1, r: 1 })).toEqual({ q: 2 });
  });

  it('a process that is absent counts as 0, and no clock is changed', () => {
    const a = Object.freeze({ p: 1 });
    expect(compareVectors(a, { p: 1, q: 0 })).toBe('equal');
    expect(vectorMerge(a, { p: 0, q: 0 })).toBe(a);
    expect(vectorTick(a, 'p')).toEqual({ p: 2 });
    expect(a).toEqual({ p: 1 });
  });
});

describe('matrix clocks', () => {
  it('row k is the vector clock of the last event of k that happened before', () => {
    fc.assert(
      fc.property(execution, (events) => {
        const before = reachable(events);
        for (const [at, { process, matrix, vector }] of events.entries()) {
          expect(matrix[process]).toEqual(vector);
          for (const other of ['p0', 'p1', 'p2', 'p3'].filter((name) => name !== process)) {
            const last = events.findLast((event, index) => event.process === other && before[index]?.[at]);
            expect(matrix[other] ?? {}).toEqual(last?.vector ?? {});
          }
        }
      }),
    );
  });

  it('events below the floor are known to all processes', () => {
    const processes = ['p', 'q', 'r'];
    const sent = matrixTick({}, 'p');
    const q = matrixReceive({}, sent, 'p', 'q');
    expect(matrixFloor(q, processes)).toEqual({ p: 0, q: 0, r: 0 });
    const r = matrixReceive({}, matrixTick(q, 'q'), 'q', 'r');
    expect(matrixFloor(r, processes)).toEqual({ p: 1, q: 0, r: 0 });
  });

  it('a receiver of an earlier timestamp needs only the entries that have grown', () => {
    const first = matrixTick({}, 'p');
    const second = matrixTick(matrixReceive(first, matrixTick({}, 'q'), 'q', 'p'), 'p');
    expect(matrixSince(second, first)).toEqual({ p: { p: 3, q: 1 }, q: { q: 1 } });
    const receiver = matrixReceive({}, first, 'p', 'r');
    expect(matrixReceive(receiver, matrixSince(second, first), 'p', 'r')).toEqual(
      matrixReceive(receiver, second, 'p', 'r'),
    );
  });
});

describe('hybrid logical clocks', () => {
  it('respect causality, and never exceed the largest known physical time', () => {
    fc.assert(
      fc.property(execution, (events) => {
        const before = reachable(events);
        for (const [at, { hybrid, now }] of events.entries()) {
          const causes = events.filter((_, index) => before[index]?.[at]);
          for (const cause of causes) expect(compareHybrid(cause.hybrid, hybrid)).toBeLessThan(0);
          expect(hybrid[0]).toBe(Math.max(now, ...causes.map((cause) => cause.now)));
        }
      }),
    );
  });
});

describe('version vectors', () => {
  it('keep concurrent versions and drop superseded ones', () => {
    const first = vectorTick({}, 'a');
    const left = vectorTick(first, 'a');
    const right = vectorTick(first, 'b');
    const copies = [first, left, right, { ...left }].map((version, at) => ({ version, at }));
    const latest = latestVersions(copies, ({ version }) => version);
    expect(latest.map(({ at }) => at)).toEqual([1, 2]);
    const joined = vectorTick(vectorMerge(left, right), 'a');
    expect(latestVersions([left, right, joined], (version) => version)).toEqual([joined]);
  });
});
