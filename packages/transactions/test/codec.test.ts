import { expect, onTestFinished, test, vi } from 'vitest';
import { pack, packOperation, unpack, unpackOperation } from '../src/codec.ts';

const cycle: Record<string, unknown> = {};
cycle.self = cycle;

test.each([
  undefined,
  { cents: 5n, huge: 2n ** 90n, safe: 2 ** 53 - 1 },
  { bytes: Uint8Array.of(1, 2), at: new Date(5), byId: new Map([[1, new Set(['a'])]]) },
  { buffer: Buffer.from('tea'), bytes: Uint8Array.of(1) },
  { text: `\ufeff${'x'.repeat(100)}` },
])('an operation is unchanged after it was stored in a row: %#', (operation) => {
  const row = unpack(pack({ operation: packOperation('stock@a', operation) })) as { operation: Uint8Array };
  expect(unpackOperation(row.operation)).toStrictEqual(operation);
});

test.each([{ call() {} }, { price: new (class Money {})() }, { text: '\ud800'.repeat(100) }, cycle])(
  'an operation that storing would change is refused: %#',
  (operation) => {
    expect(() => packOperation('stock@a', operation)).toThrow(expect.objectContaining({ code: 'NOT_SERIALISABLE' }));
  },
);

test('an operation may have a date that was made before a test replaced Date', () => {
  const operation = { at: [new Date(5)] };
  vi.setSystemTime(0);
  onTestFinished(() => void vi.useRealTimers());
  expect(unpackOperation(packOperation('stock@a', operation))).toEqual({ at: [new Date(5)] });
});
