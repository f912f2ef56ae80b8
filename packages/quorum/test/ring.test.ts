import { createHash } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { hashRing, ownerOf, replicasOf, sharesOf, withNode, withoutNode } from '../src/index.ts';
import { murmur3 } from '../src/murmur.ts';

const keys = Array.from({ length: 10_000 }, (_, index) => `key-${index}`);
const nodes = [...'abcdefghij'];
const weighted = hashRing({ a: 1, b: 2, c: 0.5, zürich: 1 });

// Computed in Python, with the package mmh3, from the comment of `hashRing`.
// If one of these changes, users lose their data.
describe('the ring is the same in every process and version', () => {
  it.each([
    ['', 0, 'b a zürich'],
    ['a', 0x3c2569b2, 'a b zürich'],
    ['ab', 0x9bbfd75f, 'a b c'],
    ['abc', 0xb3dd93fa, 'a b zürich'],
    ['user:42', 0xc7a6a375, 'zürich b a'],
    ['größe', 0xe3d3963f, 'b c a'],
    ['鍵🔑', 0x2f958b80, 'b a c'],
    ['0#c', 0xadf628dc, 'c b zürich'],
    ['x'.repeat(2_000), 0xf1e4654f, 'zürich b c'],
  ])('the hash and replicas of a key match golden vector %#', (key, position, replicas) => {
    expect(murmur3(key)).toBe(position);
    expect(replicasOf(weighted, key, 3).join(' ')).toBe(replicas);
  });

  it.each([
    ['as created', weighted],
    ['read from JSON', JSON.parse(JSON.stringify(weighted))],
    ['built in another order', withoutNode(withNode(hashRing({ zürich: 1, x: 3, c: 0.5, b: 7, a: 1 }), 'b', 2), 'x')],
  ])('the replicas of 10,000 keys match a fixed digest: %s', (_, ring) => {
    const all = keys.map((key) => replicasOf(ring, key, 3)).join();
    expect(createHash('sha256').update(all).digest('hex')).toBe(
      'e1d9fd09cdd1b408ea46b85138875066dc958f0bc1e90bcc70e31a2db9e46b14',
    );
  });

  it('the smaller name comes first where two points coincide', () => {
    expect(murmur3('0#n54991')).toBe(murmur3('0#n147752'));
    expect(sharesOf(hashRing(['n54991', 'n147752'], { virtualNodes: 1 }))).toEqual({ n147752: 1, n54991: 0 });
  });
});

describe('consistent hashing', () => {
  it('a node owns keys in proportion to its weight', () => {
    for (const [node, share] of Object.entries(sharesOf(weighted))) {
      expect(share).toBeCloseTo((weighted.weights[node] as number) / 4.5, 1);
      expect(Math.abs(keys.filter((key) => ownerOf(weighted, key) === node).length / keys.length - share)).toBeLessThan(
        0.015,
      );
    }
  });

  it('removing one of N nodes moves about 1/N of the keys, and keeps the order of the other replicas', () => {
    const ring = hashRing(nodes);
    const smaller = withoutNode(ring, 'c');
    const others = (key: string) =>
      replicasOf(ring, key, 4)
        .filter((node) => node !== 'c')
        .slice(0, 3);
    expect(keys.filter((key) => replicasOf(smaller, key, 3).join() !== others(key).join())).toEqual([]);
    const moved = keys.filter((key) => ownerOf(ring, key) !== ownerOf(smaller, key));
    expect(Math.abs(moved.length - 1_000)).toBeLessThan(200);
  });

  it('replicas are distinct nodes, and no more than the ring has', () => {
    expect(replicasOf(hashRing(nodes), 'key', 99).sort()).toEqual(nodes);
    expect(replicasOf(withNode(hashRing([]), '__proto__', 0.0001), 'key', 2)).toEqual(['__proto__']);
  });

  it.each([
    ['RING_INVALID', () => hashRing({ a: 0 })],
    ['RING_INVALID', () => hashRing({ a: 1e9 })],
    ['RING_INVALID', () => hashRing('a' as never)],
    ['RING_INVALID', () => hashRing(nodes, { virtualNodes: 1.5 })],
    ['RING_INVALID', () => ownerOf({ weights: { a: Number.NaN }, virtualNodes: 1 }, 'key')],
    ['RING_INVALID', () => ownerOf(weighted, 7 as never)],
    ['RING_INVALID', () => replicasOf(weighted, 'key', 0)],
    ['RING_INVALID', () => hashRing([{ host: 'a' }, { host: 'b' }] as never)],
    ['RING_INVALID', () => hashRing(new Set(nodes) as never)],
    ['RING_INVALID', () => withNode(weighted, undefined as never)],
    ['RING_EMPTY', () => ownerOf(hashRing([]), 'key')],
  ])('refuses with %s (%#)', (code, call) => {
    expect(call).toThrow(expect.objectContaining({ code }));
  });
});
