/** @module-tag slow */

import { execFileSync } from 'node:child_process';
import { runInNewContext } from 'node:vm';
import { expect, test } from 'vitest';
import { withDatesOf } from '../src/msgpack-dates.ts';
import { assertStorableChange } from '../src/storage/storable.ts';
import { packValue, unpackValue } from '../src/stored-values.ts';

test('a record keeps its dates if a test had replaced Date when msgpackr loaded', () => {
  const program = `const Real = Date;
    globalThis.Date = class extends Real {};
    const { addChecksum, decodeRecord, encodeRecord } = await import('${new URL('../dist/storage/records.js', import.meta.url)}');
    globalThis.Date = Real;
    const [key, value] = [Buffer.from('k'), { at: [new Date(5)], byId: new Map([[1, new Set([new Date(6)])]]) }];
    console.log(util.isDeepStrictEqual(decodeRecord(key, addChecksum(key, encodeRecord(value))), value));`;
  expect(execFileSync(process.execPath, ['--input-type=module', '-e', program], { encoding: 'utf8' })).toMatch('true');
});

test('dates of another class keep the objects around them shared', () => {
  class Loaded extends Date {}
  const ticket = { at: new Date(5) };
  const [first, second, at] = withDatesOf(Loaded as never, [ticket, ticket, ticket.at]) as (typeof ticket)[];
  expect(second).toBe(first);
  expect(first?.at).toBe(at);
  expect(at).toBeInstanceOf(Loaded);
});

test('a date of another realm is stored as a date, and not as text', () => {
  const value: Date = runInNewContext('new Date(5)');
  assertStorableChange('bill', { kind: 'value', field: 'at', value });
  expect(unpackValue(packValue(value))).toStrictEqual(new Date(5));
});
