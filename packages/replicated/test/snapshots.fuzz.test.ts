/** @module-tag slow */

import fc from 'fast-check';
import { expect, it } from 'vitest';
import { lossIn } from '../src/commands/losses.ts';
import { packedSnapshots } from '../src/commands/snapshots.ts';

const { save, restore } = packedSnapshots<unknown>((state) => state);

/** Writes a value as tokens. An object that occurs again is written as its number, so the tokens show identities. */
function tokensOf(value: unknown, numbers = new Map<unknown, number>(), tokens: string[] = []): string[] {
  if (typeof value !== 'object' || value === null) tokens.push(`${typeof value} ${value}`);
  else if (numbers.has(value)) tokens.push(`#${numbers.get(value)}`);
  else {
    numbers.set(value, numbers.size);
    tokens.push(value.constructor.name);
    if (value instanceof Date) tokens.push(`${value.getTime()}`);
    else if (value instanceof Uint8Array) tokens.push(Buffer.from(value).toString('hex'));
    else if (value instanceof Set) for (const item of value) tokensOf(item, numbers, tokens);
    else
      for (const entry of value instanceof Map ? value : Object.entries(value))
        for (const each of entry) tokensOf(each, numbers, tokens);
    tokens.push('end');
  }
  return tokens;
}

const leaf = fc.oneof(
  fc.constantFrom(null, undefined, true, `\ufeff${'x'.repeat(70)}`, 'é'.repeat(5_000)),
  fc.double().filter((number) => !Object.is(number, -0)),
  fc.integer(),
  fc.bigInt(),
  fc.string({ unit: 'grapheme' }),
  fc.date(),
  fc.uint8Array({ maxLength: 300, size: 'max' }),
  fc.uint8Array().map((bytes) => Buffer.from(bytes)),
);

/** There are more sets of keys than the 64 records that the encoder remembers. */
const BUILDERS: readonly ((items: [number, unknown][]) => unknown)[] = [
  (items) => items.map(([, item]) => item),
  (items) => new Set(items.map(([, item]) => item)),
  (items) => new Map(items.map(([, item], at) => [item, items.at(at - 1)?.[1]])),
  ...[3, 7, 99].map(
    (keys) => (items: [number, unknown][]) =>
      Object.fromEntries(items.map(([number, item]) => [`k${number % keys}`, item])),
  ),
];

/** Each container refers to leaves and earlier containers, and the state has them all in another order. */
const states = fc
  .tuple(
    fc.array(leaf, { minLength: 1, maxLength: 30, size: 'max' }),
    fc.array(fc.tuple(fc.constantFrom(...BUILDERS), fc.array(fc.nat(), { maxLength: 5 })), {
      maxLength: 400,
      size: 'max',
    }),
  )
  .map(([leaves, containers]) => {
    const values: unknown[] = [...leaves];
    for (const [build, picks] of containers)
      values.push(build(picks.map((pick) => [pick, values[pick % values.length]])));
    return values.reverse();
  });

it('a restored state has the same values, order and shared objects', () => {
  const shared = new Set<string>();
  fc.assert(
    fc.property(states, (state) => {
      const tokens = tokensOf(state);
      const restored = restore([...save(state)]);
      expect(tokensOf(restored).join('\n') === tokens.join('\n')).toBe(true);
      expect(lossIn(state, restored)).toBeUndefined();
      const objects = state.filter((value) => typeof value === 'object' && value !== null);
      for (const item of objects.filter(Array.isArray).flat(1))
        if (objects.includes(item)) shared.add(item.constructor.name);
    }),
  );
  expect([...shared].sort()).toEqual(['Array', 'Buffer', 'Date', 'Map', 'Object', 'Set', 'Uint8Array']);
});

it('a state of over 16 MiB keeps more than 65,536 shared objects', () => {
  const kinds = [(id: number) => ({ id }), Array.of, (id: number) => new Date(id), (id: number) => Uint8Array.of(id)];
  const list = Array.from({ length: 70_000 }, (_, id) => kinds[id % kinds.length]?.(id));
  const state = { list, padding: 'x'.repeat(17 * 2 ** 20), index: new Set(list.toReversed()) };
  expect(tokensOf(restore([...save(state)])).join() === tokensOf(state).join()).toBe(true);
});
