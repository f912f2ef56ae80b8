/** @module-tag slow */

import type { NodeView } from '@synod/protocol';
import { describe, expect, it } from 'vitest';
import { replicaContext } from '../context.ts';
import { HALF_EPOCH_RANGE } from '../epochs.ts';
import { MAX_COUNT } from '../limits.ts';
import type { Delta } from '../messages.ts';
import { areReplicasEqual } from '../verify/properties.ts';
import { at, exchange, Replica } from './support.ts';

const delta = (owner: string, epoch: number, value: string, version = 1): Delta => ({
  owner,
  epoch,
  from: 0,
  to: version,
  floor: 0,
  entries: [{ key: 'k', value, version }],
});

const DAY = 24 * 60 * 60 * 1_000;
const NOW = Date.UTC(2026, 0, 1);

describe('a restart begins the next epoch', () => {
  it.each([
    ['the first one', {}, 1],
    ['after an earlier one, by the disk', { recovered: { epoch: 4 } }, 5],
    ['without a disk, as its host says', { epoch: 1_700_000_000_000 }, 1_700_000_000_000],
    ['the later of both', { recovered: { epoch: 9 }, epoch: 3 }, 10],
    ['after the last one, the first', { recovered: { epoch: MAX_COUNT } }, 1],
  ])('%s', (_, input, epoch) => {
    expect(new Replica(1, input).context.epoch).toBe(epoch);
  });

  it('without a disk or an epoch from the host, the epoch is random, and facts of an earlier one are refuted', () => {
    const [first, second] = [9, 3].map((seed) => {
      const { self, epoch } = replicaContext({ self: at(1), seed });
      const site = new Replica(1, { epoch });
      site.put('k', `${self} ${seed}`);
      return site;
    }) as [Replica, Replica];
    const other = new Replica(2);
    exchange(other, first);
    exchange(other, second);
    exchange(other, second);
    expect(other.facts('n1')).toEqual({ k: 'gossip@n1 3' });
    expect(second.context.epoch).toBe(first.context.epoch + 1);
  });

  it('the first message of a new epoch invalidates all earlier facts', () => {
    const site = new Replica(2);
    site.learn(1, { ...delta('n1', 1, 'old'), entries: [{ key: 'j', value: 'old', version: 1 }] });
    expect(site.learn(1, delta('n1', 2, 'new')).emitted).toEqual([
      { type: 'factChanged', node: 'n1', key: 'j', value: null },
      { type: 'factChanged', node: 'n1', key: 'k', value: 'new' },
    ]);
    expect(site.learn(3, delta('n1', 1, 'late', 7)).emitted).toEqual([]);
    expect(site.facts('n1')).toEqual({ k: 'new' });
  });

  it.each([
    ['versions', 'push'],
    ['versions', 'pull'],
    ['merkle', 'push'],
    ['merkle', 'pull'],
  ] as const)('a new epoch without writes still spreads, by %s and %s', (digest, way) => {
    const restarted = new Replica(1, { digest, exchange: way, recovered: { epoch: 1 } });
    const site = new Replica(2, { digest, exchange: way });
    site.learn(3, delta('n1', 1, 'old'));
    exchange(site, restarted);
    exchange(restarted, site);
    expect(site.facts('n1')).toEqual({});
    expect(site.version('n1')).toEqual([2, 0, 0]);
  });

  it('a peer that sends an outdated epoch gets the current one', () => {
    const site = new Replica(2);
    site.learn(1, delta('n1', 2, 'new'));
    expect(site.learn(3, delta('n1', 1, 'old')).message).toMatchObject({
      type: 'Delta',
      deltas: [{ epoch: 2, to: 1 }],
    });
  });

  it.each([
    ['a day later, by the wall clock', NOW, NOW + DAY],
    ['ten years later, by the wall clock', NOW, NOW + 3_653 * DAY],
    ['by the wall clock, after an epoch that was drawn', 2 ** 20, NOW],
    ['with an epoch that is drawn, after one by the wall clock', NOW, 7],
    ['after the last epoch', MAX_COUNT, 1],
  ])('a node without a disk that restarts %s gets its new facts accepted', (_, before, epoch) => {
    const [old, restarted] = [before, epoch].map((life) => new Replica(1, { epoch: life })) as [Replica, Replica];
    const other = new Replica(2);
    old.put('url', 'old');
    exchange(other, old);
    restarted.put('url', 'new');
    exchange(other, restarted);
    exchange(restarted, other);
    expect(other.facts('n1')).toEqual({ url: 'new' });
  });
});

describe('claims about the receiving replica', () => {
  it.each([
    ['a later version', 1, 9],
    ['a later life', 5, 1],
  ])('%s than its own is refused with FACT_FORGED, and the real facts spread in a new epoch', (_, epoch, version) => {
    const site = new Replica(1, { peers: [at(2)] });
    const other = new Replica(2);
    site.put('k', 'mine');
    other.learn(3, delta('n1', epoch, 'forged', version));
    const said = site.learn(3, delta('n1', epoch, 'forged', version));
    expect(said.codes).toEqual(['FACT_FORGED']);
    expect(said.emitted.map(({ type }) => type)).toEqual(['membershipRefused']);
    expect(site.facts('n1')).toEqual({ k: 'mine' });
    expect(site.version('n1')).toEqual([epoch + 1, 1, 0]);
    exchange(site, other);
    expect(other.facts('n1')).toEqual({ k: 'mine' });
  });

  it('a digest that is ahead of its own writes is refuted too', () => {
    const site = new Replica(1);
    const versions = [{ owner: 'n1', epoch: 1, version: 4, floor: 0 }];
    const said = site.receive(at(2), { type: 'Digest', under: [''], versions, exchange: 'push' } as never);
    expect(said.codes).toEqual(['FACT_FORGED']);
    expect(site.version('n1')).toEqual([2, 0, 0]);
  });

  it.each([
    ['a little less than half of all epochs', HALF_EPOCH_RANGE - 1],
    ['half of them', HALF_EPOCH_RANGE],
    ['more than half', HALF_EPOCH_RANGE + 1],
    ['as many as there are', MAX_COUNT - 1],
  ])('a forged epoch that is ahead by %s does not lock the owner out', (_, ahead) => {
    const peers = [1, 2, 3, 4].map(at);
    const sites = peers.map((_, index) => new Replica(index + 1, { peers })) as [Replica, Replica, Replica, Replica];
    const [owner, deceived, ...others] = sites;
    owner.put('k', 'mine');
    for (const other of others) exchange(other, owner);
    deceived.learn(3, delta('n1', 1 + ahead, 'forged'));
    for (let round = 0; round < 5; round++)
      for (const first of sites) for (const second of sites) if (first !== second) exchange(first, second);
    for (const site of sites)
      expect([site.facts('n1'), site.version('n1')]).toEqual([{ k: 'mine' }, owner.version('n1')]);
  });

  it('a delta that repeats its real writes emits no event', () => {
    const site = new Replica(1);
    site.put('k', 'mine');
    expect(site.learn(2, delta('n1', 1, 'mine')).emitted).toEqual([]);
  });
});

describe('owners that are gone (`gossip.forget`)', () => {
  const forgetful = (): Replica => {
    const site = new Replica(2, { retentionRounds: 3 });
    site.learn(1, delta('n1', 1, 'a'));
    return site;
  };

  it('their facts are deleted, and their epoch is rejected for a while', () => {
    const site = forgetful();
    expect(site.take({ type: 'gossip.forget', node: 'n1' }).emitted).toEqual([
      { type: 'factChanged', node: 'n1', key: 'k', value: null },
    ]);
    expect(site.learn(3, delta('n1', 1, 'b', 2)).emitted).toEqual([]);
    const versions = [{ owner: 'n1', epoch: 1, version: 2, floor: 0 }];
    const said = site.receive(at(3), { type: 'Digest', under: [''], versions, exchange: 'push' } as never);
    expect(said.sent).toEqual([]);
    for (let round = 0; round < 3; round++) site.tick();
    expect(site.context.lives.has('n1')).toBe(false);
  });

  it('an unknown owner can be forgotten too', () => {
    const site = new Replica(2);
    site.take({ type: 'gossip.forget', node: 'n1' });
    expect(site.learn(3, delta('n1', 1_700_000_000_000, 'b', 2)).emitted).toEqual([]);
  });

  it.each([
    ['a later life is believed', (site: Replica) => site, 2],
    ['one that is a peer again is believed', (site: Replica) => site.take({ type: 'gossip.peers', peers: [at(1)] }), 1],
  ])('%s', (_, back, epoch) => {
    const site = forgetful();
    site.take({ type: 'gossip.forget', node: 'n1' });
    back(site);
    site.learn(3, delta('n1', epoch, 'c'));
    expect(site.facts('n1')).toEqual({ k: 'c' });
  });

  it('a replica does not forget itself', () => {
    const site = new Replica(1);
    site.put('k', 'a');
    expect(site.take({ type: 'gossip.forget', node: 'n1' }).emitted).toEqual([]);
    expect(site.facts('n1')).toEqual({ k: 'a' });
  });
});

describe('replicas that are equal', () => {
  it('count as equal only while they have the same facts, ignoring empty epochs', () => {
    const a = new Replica(1);
    const b = new Replica(2);
    const views = () =>
      [a, b].map(
        (site): NodeView => ({
          node: site.self,
          actor: site.self,
          role: 'replica',
          up: true,
          value: 'gossiping',
          context: site.context,
        }),
      );
    expect(areReplicasEqual(views())).toBe(true);
    a.put('k', 'a');
    expect(areReplicasEqual(views())).toBe(false);
    exchange(b, a);
    expect(areReplicasEqual(views())).toBe(true);
    b.take({ type: 'gossip.forget', node: 'n1' });
    expect(areReplicasEqual(views())).toBe(false);
  });
});
