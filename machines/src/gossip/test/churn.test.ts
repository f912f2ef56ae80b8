/** @module-tag slow */

import fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { MAX_FACTS } from '../limits.ts';
import type { Delta } from '../messages.ts';
import { at, exchange, Replica } from './support.ts';

function session(owner: Replica, id: number): void {
  owner.put(`session${id}`, 'v');
  owner.put(`session${id}`, null);
}

const write = (version: number, key: string, value: string | null): Delta => ({
  ...{ owner: 'n1', epoch: 1, from: version - 1, to: version, floor: 0 },
  entries: [{ key, value, version }],
});

describe('facts that come and go', () => {
  it('leave a bounded number of certificates, and room for new facts', () => {
    const owner = new Replica(1);
    const other = new Replica(2);
    for (let id = 0; id < MAX_FACTS; id++) {
      session(owner, id);
      if (id % 200 === 0) exchange(other, owner);
    }
    expect(owner.put('k', 'a').codes).toEqual([]);
    exchange(other, owner);
    expect(other.facts('n1')).toEqual({ k: 'a' });
    for (const site of [owner, other]) expect(site.context.lives.get('n1')?.facts.size).toBeLessThan(700);
  });

  /** An owner whose facts need many messages, and that discards a certificate in each round. */
  function busyOwner() {
    const owner = new Replica(1, { retentionRounds: 1, maxEntries: 2 });
    for (let key = 0; key < 20; key++) owner.put(`k${key}`, 'v');
    const round = (): void => {
      session(owner, 0);
      owner.tick();
    };
    return { owner, round };
  }

  it('do not restart a full fetch forever', () => {
    const { owner, round } = busyOwner();
    const other = new Replica(2);
    for (let count = 0; count < 2; count++) {
      round();
      exchange(other, owner);
    }
    expect(other.facts('n1')).toEqual(owner.facts('n1'));
  });

  it('do not make a replica flood a peer that receives nothing', () => {
    const { owner, round } = busyOwner();
    const request = { type: 'Request', versions: [{ owner: 'n1', epoch: 1, version: 2, floor: 3 }] };
    let entries = 0;
    for (let count = 0; count < 50; count++) {
      round();
      for (const message of owner.receive(at(2), request).messages)
        for (const delta of Reflect.get(message, 'deltas') as Delta[]) entries += delta.entries.length;
    }
    expect(entries).toBeGreaterThan(50 * 2);
    expect(entries).toBeLessThanOrEqual(50 * 4);
  });

  it('do not hide the other facts during a full fetch', () => {
    const { owner, round } = busyOwner();
    const other = new Replica(2);
    for (let count = 0; count < 10; count++) exchange(other, owner);
    round();
    exchange(other, owner);
    expect(other.version('n1')).toEqual([1, 2, 22]);
    expect(other.facts('n1')).toEqual(owner.facts('n1'));
  });

  it('do not return from an outdated peer during a full fetch', () => {
    const other = new Replica(2);
    other.learn(1, { ...write(1, 'a', 'v'), floor: 4 });
    expect(other.learn(3, write(2, 'deleted', 'v')).emitted).toEqual([]);
  });

  it('never return, and converge, after any exchanges', () => {
    const move = fc.tuple(fc.constantFrom('add', 'delete', 'exchange', 'exchange'), fc.nat(3), fc.nat(3));
    fc.assert(
      fc.property(fc.array(move, { minLength: 80, maxLength: 120 }), (moves) => {
        const sites = [1, 2, 3, 4].map((node) => new Replica(node, { retentionRounds: node, maxEntries: 1 }));
        const owner = sites[0] as Replica;
        const histories = sites.map((site) => ({ site, held: [] as string[], lost: new Set<string>() }));
        for (const [id, [kind, a, b]] of moves.entries()) {
          if (kind === 'add') owner.put(`k${id}`, 'v');
          else if (kind === 'delete') owner.put(Object.keys(owner.facts('n1'))[a + b] ?? 'none', null);
          else if (a !== b) exchange(sites[a] as Replica, sites[b] as Replica);
          for (const history of histories) {
            const held = Object.keys(history.site.facts('n1'));
            if (held.some((key) => history.lost.has(key))) throw new Error(`a fact returned to ${history.site.self}`);
            for (const key of history.held) if (!held.includes(key)) history.lost.add(key);
            history.held = held;
          }
        }
        for (const site of sites.slice(1)) {
          for (let count = 0; count < 200 && site.version('n1')?.[1] !== owner.version('n1')?.[1]; count++)
            exchange(owner, site);
          expect(site.facts('n1')).toEqual(owner.facts('n1'));
        }
      }),
      { numRuns: 30 },
    );
  });
});

describe('a replica with a complete list of peers', () => {
  const meet = (site: Replica, ...nodes: number[]) =>
    site.take({ type: 'gossip.peers', peers: nodes.map(at), complete: true });

  it('forgets all other owners, and neither names, requests nor accepts their facts', () => {
    const site = new Replica(2, { retentionRounds: 2 });
    const other = new Replica(3);
    for (const each of [site, other]) each.learn(1, write(1, 'k', 'a'));
    expect(meet(site, 2, 3).emitted).toEqual([{ type: 'factChanged', node: 'n1', key: 'k', value: null }]);
    expect(site.tick().message).toMatchObject({ versions: [] });
    for (let round = 0; round < 3; round++) exchange(site, other);
    expect(exchange(other, site)).toEqual(['Digest']);
    expect([...site.context.lives.keys()]).toEqual(['n2']);
  });

  it('shows the facts of a returned owner only once they are as new as before', () => {
    const site = new Replica(2);
    site.learn(1, write(1, 'k', 'a'), write(2, 'j', 'b'), write(3, 'k', null));
    for (let times = 0; times < 2; times++) {
      meet(site, 2, 3);
      meet(site, 1, 2, 3);
      expect(site.learn(3, write(1, 'k', 'a'), write(2, 'j', 'b')).emitted).toEqual([]);
    }
    expect(site.learn(1, write(3, 'k', null)).emitted).toEqual([
      { type: 'factChanged', node: 'n1', key: 'j', value: 'b' },
    ]);
  });
});
