import { runInNewContext } from 'node:vm';
import { checkSerialisable } from '@synod/protocol/internal/host';
import { expect, it } from 'vitest';
import { SendableParts } from '../src/sendable-parts.ts';
import { assertStorableChange } from '../src/storage/storable.ts';
import { packShared, packValue, unpackValue } from '../src/stored-values.ts';

it('sends plain data of another realm', () => {
  const message: unknown = runInNewContext(`({ type: 'PUT', items: [{ bytes: Uint8Array.of(1) }] })`);
  expect(() => checkSerialisable(message, 'message')).not.toThrow();
  expect(new SendableParts(false).of(message, 'message')).toEqual(message);
  expect(() => checkSerialisable(runInNewContext('new (class Row {})()'), 'message')).toThrow('an instance of Row');
});

it.each([packValue, packShared])('stores the values of another realm with their types', (pack) => {
  const value: unknown = runInNewContext('({ all: [new Date(5), new Map([[1, new Set([2])]]), Uint8Array.of(3)] })');
  assertStorableChange('actor', { field: 'field', kind: 'value', value });
  expect(unpackValue(pack(value))).toStrictEqual({
    all: [new Date(5), new Map([[1, new Set([2])]]), Uint8Array.of(3)],
  });
});
