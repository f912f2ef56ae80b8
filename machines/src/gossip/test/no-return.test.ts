/** @module-tag slow */

import { describe, expect, it } from 'vitest';
import { MAX_FACTS } from '../limits.ts';
import type { Delta } from '../messages.ts';
import { at, exchange, Replica } from './support.ts';

type Write = readonly [version: number, key: string, value: string | null];

/** Writes of n1 after version `from`, up to the last of them. */
const delta = (from: number, floor: number, ...writes: readonly Write[]): Delta => ({
  ...{ owner: 'n1', epoch: 1, from, to: writes.at(-1)?.[0] ?? from, floor },
  entries: writes.map(([version, key, value]) => ({ key, value, version })),
});

describe('a removed fact does not return', () => {
  it('when a full fetch starts over at a peer that has not heard of the deletion', () => {
    const sites = [1, 2, 3].map((node) => new Replica(node, { retentionRounds: 1, maxEntries: 1 }));
    const [owner, outdated, site] = sites as [Replica, Replica, Replica];
    owner.put('removed', 'v');
    exchange(site, owner);
    for (const key of ['kept', 'a', 'b']) owner.put(key, 'v');
    owner.put('a', null);
    owner.tick();
    owner.put('b', null);
    for (let round = 0; round < 4; round++) exchange(outdated, owner);
    owner.put('removed', null);

    exchange(site, owner);
    expect([site.facts('n1'), site.version('n1')]).toEqual([{ kept: 'v' }, [1, 2, 5]]);
    exchange(site, outdated);
    expect([site.facts('n1'), site.version('n1')]).toEqual([{ kept: 'v' }, [1, 6, 6]]);
  });

  it('when a full fetch starts over twice', () => {
    const site = new Replica(2);
    site.learn(1, delta(0, 0, [1, 'a', 'v'], [2, 'removed', 'v']));
    site.learn(1, delta(0, 4, [1, 'a', 'v'], [3, 'b', 'v']));
    site.learn(3, delta(0, 5, [1, 'a', 'v']));
    site.learn(3, delta(0, 6, [1, 'a', 'v'], [2, 'removed', 'v'], [3, 'b', 'v'], [7, 'c', 'v']));
    expect(site.facts('n1')).toEqual({ a: 'v', b: 'v', c: 'v' });
  });

  it('when its certificate came after a gap, and is below the floor of a full fetch', () => {
    const site = new Replica(2);
    site.learn(1, delta(1, 0, [2, 'removed', 'v'], [3, 'removed', null]));
    expect(site.learn(3, delta(0, 4, [2, 'removed', 'v'])).emitted).toEqual([]);
  });

  it('when the facts after a gap fill the replica', () => {
    const site = new Replica(2);
    const later = Array.from({ length: MAX_FACTS - 1 }, (_, index): Write => [index + 4, `k${index}`, 'v']);
    site.learn(1, delta(1, 0, [2, 'removed', 'v'], [3, 'removed', null]), delta(3, 0, ...later));
    expect(site.learn(3, delta(0, 0, [1, 'a', 'v'])).emitted.length).toBe(1);
    expect(site.learn(3, delta(1, 0, [2, 'removed', 'v'])).emitted).toEqual([]);
    expect(site.version('n1')).toEqual([1, 2, 0]);
  });

  describe.each([false, true])('when its owner is forgotten and comes back (complete: %s)', (complete) => {
    function afterReturn(...deltas: readonly Delta[]): Replica {
      const site = new Replica(2);
      const meet = () => site.take({ type: 'gossip.peers', peers: [at(1), at(3)], complete });
      meet();
      site.learn(1, ...deltas);
      site.take({ type: 'gossip.forget', node: 'n1' });
      meet();
      return site;
    }
    const old = delta(0, 0, [1, 'removed', 'v']);

    it('from an earlier version', () => {
      const deletion = delta(1, 0, [2, 'removed', null], [3, 'kept', 'v']);
      const site = afterReturn(old, deletion);
      expect(site.learn(3, old).emitted).toEqual([]);
      expect(site.learn(1, deletion).emitted).toEqual([{ type: 'factChanged', node: 'n1', key: 'kept', value: 'v' }]);
    });

    it('and an owner that has drawn an earlier epoch is heard at once', () => {
      const site = afterReturn({ ...old, epoch: 5 });
      const owner = new Replica(1);
      owner.put('new', 'v');
      exchange(site, owner);
      expect(site.facts('n1')).toEqual({ new: 'v' });
    });
  });
});

it('a full fetch in a new epoch accepts the versions that the last epoch had reached', () => {
  const site = new Replica(2);
  site.learn(1, delta(0, 0, [2, 'a', 'v']));
  site.learn(1, delta(0, 4, [2, 'a', 'v']));
  site.learn(1, { ...delta(0, 3, [1, 'b', 'v']), epoch: 2 });
  expect(site.facts('n1')).toEqual({ b: 'v' });
});

it.each([0, 1])('a replica refuses more than MAX_FACTS facts after version %i', (from) => {
  const writes = Array.from({ length: MAX_FACTS + 1 }, (_, index): Write => [from + index + 1, `k${index}`, 'v']);
  expect(new Replica(2).learn(1, delta(from, 0, ...writes)).codes).toEqual(['FACTS_TOO_MANY']);
});
