import { runInNewContext } from 'node:vm';
import { expect, it } from 'vitest';
import { withSender } from '../src/authoring/sender.ts';
import { fingerprintOf, hashOfText, isOtherRequest, keyReusedError } from '../src/base/fingerprint.ts';

class Decimal {
  readonly #digits: string;
  constructor(digits: string) {
    this.#digits = digits;
  }
  toJSON() {
    return this.#digits;
  }
}

it.each([
  ['the identity of an instance', { sum: new Decimal('1.5') }, { sum: new Decimal('1.5') }],
  ['a trip through JSON of an instance', { sum: new Decimal('1.5') }, { sum: '1.5' }],
  ['what has no toJSON', { a: 1, reply() {}, tag: Symbol(), abort: new AbortController() }, { a: 1 }],
  ['a hidden toJSON', Object.defineProperty({ a: 1 }, 'toJSON', { value: () => 2 }), { a: 1 }],
  ['the toJSON of an error', Object.assign(new Error('down'), { toJSON: () => 2 }), new Error('down')],
  ['the order of fields', { a: 1, b: { c: 2, d: 3 } }, { b: { d: 3, c: 2 }, a: 1 }],
  ['an undefined field', { a: 1, b: undefined }, { a: 1 }],
  ['the order of a Set', new Set([1, 2]), new Set([2, 1])],
  ['the order of a Map', new Map(Object.entries({ a: 1, b: 2 })), new Map(Object.entries({ b: 2, a: 1 }))],
  ['the stack of an error', new Error('down'), new Error('down')],
  ['the class of bytes', Buffer.from([1, 2]), Uint8Array.of(1, 2)],
  ['the sign of zero', -0, 0],
  ['the sender', withSender({ type: 'PAY' }, 'shop@a', 5), { type: 'PAY' }],
  ['the realm', runInNewContext('({ at: new Date(5), ids: new Set([1]) })'), { at: new Date(5), ids: new Set([1]) }],
])('a fingerprint ignores %s', (_, one, other) => {
  expect(fingerprintOf(one)).toMatch(/^[a-z\d]{13}$/);
  expect(fingerprintOf(one)).toBe(fingerprintOf(other));
});

it('tells values apart that JSON or joined texts would confuse', () => {
  const values = [
    ...[undefined, null, 'null', Number.NaN, Infinity, 1, '1', 1n, true, '', '\0', '\ud800', '\ud801'],
    ...[[], {}, new Set(), new Map(), new Uint8Array(), [[]], [undefined], [null], [1, 2], [2, 1], ['1,2'], ['1', '2']],
    ...[
      { a: null },
      { a: { b: 1 } },
      { 'a:b': 1 },
      new Date(0),
      new Date(1),
      new Date(0).toJSON(),
      Uint8Array.of(1, 2),
    ],
    ...[new Error('a'), new Error('b'), new TypeError('a'), new Map([[1, 2]]), new Map([[2, 1]]), new Set([[1, 2]])],
  ];
  expect(new Set(values.map(fingerprintOf)).size).toBe(values.length);
});

it.each<[string, (n: number) => unknown]>([
  ['an instance', (n) => new Decimal(`${n}.5`)],
  ['a URL', (n) => new URL(`https://example.com/${n}`)],
  ['a value of Temporal', (n) => Temporal.Instant.fromEpochMilliseconds(n)],
  ['a plain object with methods', (n) => ({ add() {}, toJSON: () => n })],
  ['the fields beside an instance without toJSON', (n) => ({ n, abort: new AbortController() })],
])('compares %s', (_, make) => {
  const [first, again, other] = [1, 1, 2].map((n) => fingerprintOf({ type: 'PAY', value: make(n) }));
  expect([isOtherRequest(first, again), isOtherRequest(first, other)]).toEqual([false, true]);
});

it('has no fingerprint for a value that is no data, or holds itself', () => {
  const loop: Record<string, unknown> = {};
  Object.assign(loop, { left: loop, right: loop });
  const values = [() => {}, Symbol(), new AbortController(), loop, { toJSON: () => JSON.parse('{') }];
  expect(values.map(fingerprintOf)).toEqual(values.map(() => undefined));
});

it('keeps the fingerprints that rows have stored', () => {
  const event = { type: 'PAY', cents: 100, at: new Date(5), ids: new Set([1n]), more: [new Map([[null, true]])] };
  expect([fingerprintOf(event), hashOfText('order-17')]).toMatchInlineSnapshot(`
    [
      "1rbx8qi579z2u",
      "02m9duzrszu97",
    ]
  `);
});

it('gives similar keys different hashes', () => {
  const hashes = Array.from({ length: 50_000 }, (_, at) => hashOfText(`order-${at}`));
  expect(new Set(hashes).size).toBe(hashes.length);
});

it('refuses only if both requests have a fingerprint', () => {
  expect(isOtherRequest('a', 'b')).toBe(true);
  expect([isOtherRequest('a', 'a'), isOtherRequest(undefined, 'a'), isOtherRequest('a', undefined)]).not.toContain(
    true,
  );
  const details = { outcome: { taken: true } };
  expect(keyReusedError('"17"', { taken: true })).toMatchObject({ code: 'KEY_REUSED', definite: false, details });
});
