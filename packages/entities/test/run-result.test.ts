import { expect, it } from 'vitest';
import { fieldsOfResult, type ResultFields, type RunResult, resultOf, storedResultOf } from '../src/row/run-result.ts';
import { packBytes, unpackBytes } from '../src/values/values.ts';

const bytes = new Uint8Array([7]);

it.each<[Exclude<RunResult, { kind: 'none' }>, ResultFields]>([
  [{ kind: 'committed', bytes }, { result: bytes }],
  [
    { kind: 'output', bytes },
    { result: bytes, arrived: 'output' },
  ],
  [
    { kind: 'error', bytes },
    { result: bytes, arrived: 'error' },
  ],
  [{ kind: 'unstored' }, { arrived: 'output' }],
])('the result %j has the fields that earlier releases store', (result, fields) => {
  expect(fieldsOfResult(result)).toEqual(fields);
  expect(resultOf(fields)).toEqual(result);
  expect(resultOf(unpackBytes(packBytes(fieldsOfResult(result))) as ResultFields).kind).toBe(result.kind);
});

it('a run without a value has no stored result', () => {
  expect(resultOf({})).toEqual({ kind: 'none' });
  expect(storedResultOf({})).toBeUndefined();
  expect(storedResultOf({ arrived: 'output' })).toBeUndefined();
});
