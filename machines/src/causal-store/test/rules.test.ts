import { describe, expect, it } from 'vitest';
import { Store } from '../../_shared/store/test/support.ts';
import { replicaMembers, specification } from '../verify/specification.ts';

const P1 = 'store@n1' as const;
const P2 = 'store@n2' as const;
const P3 = 'store@n3' as const;
const three = (conflicts: Parameters<typeof replicaMembers>[1] = 'lastDelivered') =>
  new Store(specification, replicaMembers(3, conflicts));

describe('causal memory', () => {
  it('allows the history that is not sequentially consistent: two writers each read the value of the other', () => {
    const store = three().write(P1, 'x', 0).write(P2, 'x', 1);
    expect(store.replies()).toEqual([0, 1]);
    expect(store.deliver().read(P1, 'x').read(P2, 'x').replies()).toEqual([1, 0]);
  });

  it('forbids the history that PRAM allows: p3 sees y = 2, which follows from x = 1, and then x = 0', () => {
    const store = three().write(P1, 'x', 0).deliver();
    store.write(P1, 'x', 1).deliver(({ to }) => to === P2);
    expect(store.read(P2, 'x').write(P2, 'y', 2).replies()).toEqual([0, 1, 1, 2]);
    store.deliver(({ from }) => from === P2);
    expect(store.read(P3, 'y').read(P3, 'x').replies()).toEqual([null, 0]);
    expect(store.deliver().read(P3, 'y').read(P3, 'x').replies()).toEqual([2, 1]);
  });

  it('with lastWriterWins, all keep the same of two concurrent writes, and a later one replaces it', () => {
    const store = three('lastWriterWins').write(P1, 'x', 0).write(P2, 'x', 1).deliver();
    expect(store.read(P1, 'x').read(P2, 'x').read(P3, 'x').replies()).toEqual([0, 1, 1, 1, 1]);
    expect(store.write(P1, 'x', 2).deliver().read(P2, 'x').replies()).toEqual([2, 2]);
  });

  it('repeats a lost write, even after a crash', () => {
    const store = three().write(P1, 'x', 1).without(P2, P3);
    store.restart(P1);
    store.timeout(P1, 'probeInterval');
    expect(store.deliver().read(P1, 'x').read(P3, 'x').replies()).toEqual([1, 1, 1]);
  });
});
