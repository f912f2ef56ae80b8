import { expect, it } from 'vitest';
import { decodeBytesHead, encodeBytesHead, encodeHead } from '../../src/storage/records.ts';

it.each([0, 1, 255, 256, 65_535, 65_536])('stores %i bytes of a table like the value of any field', (length) => {
  for (const value of [Buffer.alloc(length, 'abc'), new Uint8Array(length).fill(7)]) {
    const record = encodeBytesHead(value);
    expect(record.equals(encodeHead({ kind: 'value', value, stale: [] }))).toBe(true);
    expect(Buffer.compare(decodeBytesHead(record), value)).toBe(0);
  }
});
