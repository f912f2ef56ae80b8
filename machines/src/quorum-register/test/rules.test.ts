import { describe, expect, it } from 'vitest';
import { type StoreTable, storedValue } from '../../_shared/store/table.ts';
import { Store } from '../../_shared/store/test/support.ts';
import type { QuorumSettings } from '../context.ts';
import { specification } from '../index.ts';
import { quorumMembers } from '../verify/model.ts';

const A = 'coordinator@a' as const;
const B = 'coordinator@b' as const;
const R1 = 'replica@n1' as const;
const R2 = 'replica@n2' as const;
const R3 = 'replica@n3' as const;
const three = (settings: Partial<QuorumSettings> = {}) => new Store(specification, quorumMembers(3, [A, B], settings));
const copies = (store: Store) => [R1, R2, R3].map((replica) => storedValue(store.contextOf<StoreTable>(replica), 'x'));

/** A write of A that has reached the first replica only. */
const halfWritten = (store: Store) =>
  store
    .write(A, 'x', 'new')
    .deliver(({ message }) => message.type !== 'Propagate')
    .without(R2, R3);

describe('two reads during one write', () => {
  it('with write-back, both return the new value once the first has returned it', () => {
    expect(halfWritten(three()).read(B, 'x').without(R3).read(B, 'x').without(R1).replies()).toEqual(['new', 'new']);
  });

  it('with read repair, the second may see the old value although R + W > N', () => {
    const store = halfWritten(three({ reads: 'repair' }));
    for (const slow of [R3, R1])
      store.read(B, 'x').deliver(({ to, message }) => to !== slow && message.type !== 'Propagate');
    expect(store.replies()).toEqual(['new', null]);
  });
});

describe('a coordinator', () => {
  it('handles requests in order, and reads in one phase if W replicas agree', () => {
    const store = three().write(A, 'x', 1).write(A, 'x', 2).deliver();
    store.delivered = [];
    expect(store.read(B, 'x').deliver().replies()).toEqual([1, 2, 2]);
    expect(store.delivered).not.toContain('Propagate');
  });

  it('repairs all replicas, even if the latest value arrives after the read has returned', () => {
    const store = three({ r: 1, w: 1, reads: 'repair' }).write(A, 'x', 1).without(R1, R3);
    expect(copies(store)).toEqual([null, 1, null]);
    expect(store.read(B, 'x').deliver().replies()).toEqual([1, null]);
    expect(copies(store)).toEqual([1, 1, 1]);
  });

  it('reports which abandoned requests may have taken effect', () => {
    const store = halfWritten(three()).write(A, 'x', 'queued').write(B, 'x', 'unsent').without(R2, R3);
    store.timeout(A, 'timeout');
    store.timeout(B, 'timeout');
    expect(store.replies()).toEqual(['UNKNOWN', 'UNAVAILABLE', 'UNAVAILABLE']);
  });

  it('does not use the version of an unfinished write again after a crash', () => {
    const store = halfWritten(three());
    store.restart(A);
    expect(store.write(A, 'x', 'newer').without(R1).read(B, 'x').deliver().replies()).toEqual(['newer', 'newer']);
  });

  it('refuses requests when its queue is full', () => {
    expect(three({ maxQueued: 1 }).write(A, 'x', 1).read(A, 'x').deliver().replies()).toEqual(['UNAVAILABLE', 1]);
  });

  it('throws if R + W ≤ N, or if a quorum is larger than N', () => {
    expect(() => three({ r: 1, w: 2 })).toThrow('"r" of coordinator@a is 1; use at least 2');
    expect(() => three({ w: 4 })).toThrow('use a whole number from 1 to 3');
  });
});
