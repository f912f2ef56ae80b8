import { runInNewContext } from 'node:vm';
import { expect, it } from 'vitest';
import { isBytes, isError, isMap, isPlainObject, isPromise, isSet, localPrototypeOf } from '../src/base/realms.ts';

const PREDICATES = { isPlainObject, isMap, isSet, isBytes, isError, isPromise };

it.each([
  ['({ constructor: 1 })', ['isPlainObject']],
  ['Object.create(null)', ['isPlainObject']],
  ['new Map()', ['isMap']],
  ['new (class extends Set {})()', ['isSet']],
  ['new Uint8Array(1)', ['isBytes']],
  ['new TypeError()', ['isError']],
  ['Promise.resolve()', ['isPromise']],
  ['[]', []],
  ['new Int8Array(1)', []],
  ['new (class Object {})()', []],
  ['new (class Map { get [Symbol.toStringTag]() { return "Map" } })()', []],
  ['Object.create({ constructor: Object })', []],
  ['Object.create(Object.create(null))', []],
])('%s of another realm satisfies %j', (code, names) => {
  const value: unknown = runInNewContext(code);
  expect(Object.entries(PREDICATES).flatMap(([name, is]) => (is(value) ? name : []))).toEqual(names);
});

it("gives this realm's prototype for a built-in class, but not for its subclass", () => {
  const [list, error, subclass] = runInNewContext('[[], new RangeError(), new (class extends Array {})()]');
  expect(localPrototypeOf(list)).toBe(Array.prototype);
  expect(localPrototypeOf(error)).toBe(RangeError.prototype);
  expect(localPrototypeOf(subclass)).toBe(Object.getPrototypeOf(subclass));
});
