import { isObject, isPlain, isPlainObject } from '@synod/protocol/internal/values';
import { expect, it } from 'vitest';

it.each([
  ['an object literal', {}, [true, true, true]],
  ['an object without a prototype', Object.create(null), [true, true, true]],
  ['an array', [], [true, true, false]],
  ['a map', new Map(), [true, false, false]],
  ['an instance of a class', new (class Card {})(), [true, false, false]],
  ['a function', () => {}, [false, false, false]],
  ['null', null, [false, false, false]],
])('isObject, isPlain and isPlainObject classify %s', (_, value, expected) => {
  expect([isObject(value), isPlain(value), isPlainObject(value)]).toEqual(expected);
});
