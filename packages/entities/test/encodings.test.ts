import { expect, test } from 'vitest';
import { rowEntries } from '../src/stores/sorted/rows.ts';
import { packBytes, packTransient, unpackBytes } from '../src/values/values.ts';

test('a value has the same bytes as in 0.6.0', () => {
  const value = {
    items: [{ id: 64 }, { id: 'é' }],
    map: new Map([[1, undefined]]),
    set: new Set([2n ** 70n]),
    at: new Date(1_000),
    bytes: Uint8Array.of(7),
  };
  expect(Buffer.from(packBytes(value)).toString('hex')).toBe(
    'd4724095a56974656d73a36d6170a3736574a26174a5627974657392d4724191a26964cc4041a2c3a98101d40000d4730091d84200000000000000400000000000000000d6ff00000001c702740107',
  );
  expect(unpackBytes(packBytes(value))).toEqual(value);
});

test('a row has the same bytes as in 0.6.0', () => {
  const details = { updatedAt: 1.5, enteredAt: [1], version: 2, error: null, fields: { a: 1 } };
  const columns = { id: 'a', shard: 3, revision: 2 ** 40, status: 'active', states: ['é"'], wakeAt: null } as const;
  const entries = new Map(rowEntries({ ...columns, details, data: Buffer.from('data') }));
  expect(new TextDecoder().decode(entries.get('ra'))).toBe(
    '[3,1099511627776,"active",["é\\""],null,[1.5,[1],2,null,{"a":1}]]\ndata',
  );
});

test('later values leave the bytes of earlier ones as they are', () => {
  const values = Array.from({ length: 500 }, (_, at) => ({ at, text: 'x'.repeat(at * 3) }));
  expect(values.map(packTransient).map(unpackBytes)).toEqual(values);
});
