import fc from 'fast-check';
import { Packr } from 'msgpackr';
import { expect, it } from 'vitest';
import { packArgument, packTransient, unpackArgument } from '../src/values.ts';

const packr = new Packr({ useRecords: true, moreTypes: true, useBigIntExtension: true });
const hex = (bytes: Uint8Array) => Buffer.from(bytes).toString('hex');
const times = <T>(length: number, item: (at: number) => T) => Array.from({ length }, (_, at) => item(at));

/** Packs all values first, so that one result that overwrites another shows. */
const expectSameBytes = (values: unknown[]) =>
  expect(values.map(packTransient).map(hex)).toEqual(values.map((value) => hex(packr.pack(value))));

it('writes the bytes of msgpackr at the limits of each form', () => {
  const limits = times(35, (bits) => [2 ** bits - 1, 2 ** bits, 2 ** bits + 1]).flat();
  expectSameBytes([...limits, ...limits.map((each) => -each), NaN, Infinity, 0.5]);
  expectSameBytes([{ constructor: 1 }, { hasOwnProperty: 1 }, Object.create({ a: 1 }), new Array(2), Buffer.of(1)]);
  for (const size of limits.filter((each) => each < 5_000))
    expectSameBytes([
      ...['a', 'é', '\ud800'].map((last) => 'a'.repeat(size) + last),
      { ['k'.repeat(size)]: new Uint8Array(size) },
      [times(size, () => 1), 'a'.repeat(127)],
      times(Math.min(2 * size, 300), (at) => ({ id: at, [`k${at % size}`]: {} })),
    ]);
});

it.each([false, true])('writes the bytes of msgpackr for random values (unusual: %s)', (isUnusual) => {
  const unusual = { withMap: true, withSet: true, withBigInt: true, withNullPrototype: true, withTypedArray: true };
  const key = fc.constantFrom('a', 'b', '', '7', 'ü');
  const value = fc.anything({ key, withDate: true, withUnicodeString: true, ...(isUnusual && unusual) });
  expectSameBytes(fc.sample(value, { seed: 1, numRuns: 1_000 }));
});

it('a small argument gets no bytes of another one', () => {
  const values = [1, 2].map((byte) => ({ text: '\ufeffa', bytes: Uint8Array.of(byte) }));
  const packed = values.map((value) => packArgument('a', 'input', value));
  expect(packed.map(unpackArgument)).toStrictEqual(values);
  for (const bytes of packed) expect(() => unpackArgument(bytes.slice(0, -1))).toThrow();
});
