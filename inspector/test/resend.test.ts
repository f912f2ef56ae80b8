import { expect, it } from 'vitest';
import { createActor, createMachine } from 'xstate';
import { resendObstacleOf } from '../src/model/app/resend.ts';
import { decodeValue } from '../src/record/decode-value.ts';
import { observeApp } from './support/observed-app.ts';

function received(data: unknown) {
  const { actor, last } = observeApp(createMachine({}));
  actor.send({ type: 'GO', data });
  return last('receive');
}

const recorded = (data: unknown) => received(data).event;
const shared = {};

it.each<[string, unknown]>([
  ['an array with holes or extra fields', 'ab'.match(/b/)],
  ['an array with holes or extra fields', Array(2)],
  ['an array with holes or extra fields', Object.assign(Array(1), { a: 1 })],
  ['an instance of List', new (class List extends Array {})()],
  ['an instance of Failure', new (class Failure extends Error {})()],
  ['a symbol key', new Set([{ [Symbol('a')]: 1 }])],
  ['a field that was not recorded', Object.defineProperty({}, 'a', { value: 1 })],
  ['a field that was not recorded', Object.assign(new Date(), { a: 1 })],
  ['an object without a prototype', new Map([[1, Object.create(null)]])],
  ['a second reference to an object', [shared, shared]],
])('the page refuses an event that has %s', (what, data) => {
  const { event, inexact } = received(data);
  expect(resendObstacleOf(event, false, inexact)).toBe(`event.data has ${what}`);
});

it('an event that can be sent again equals the original', () => {
  const data = [
    new Map([[1n, new Set([-0])]]),
    new Date(5),
    Temporal.PlainDate.from('2030-01-01'),
    new URL('http://a/'),
    /a/g,
    new RangeError('far'),
    { $: 1 },
  ];
  expect(resendObstacleOf(recorded(data), false, received(data).inexact)).toBeUndefined();
  expect(decodeValue(recorded(data))).toStrictEqual({ type: 'GO', data });
});

it.each<[string, unknown]>([
  ['event.data.link has a hidden value', { link: '/a?token=made-up' }],
  ['event.data[0] has a hidden value', [new URL('http://a/?token=made-up')]],
  ['event.data.message has a hidden value', new Error('{"password":"a"}')],
  ['event.data was not recorded in full', Array(2_000).fill(1)],
  ['event.data has a hidden key', { '/a?token=made-up': 1 }],
  ['event.data is a function', () => {}],
  ['event.data is a collection of a custom class', new URLSearchParams('a=1')],
  ['event.data is an instance of HttpError', Object.assign(new Error('no'), { name: 'HttpError' })],
  ['event.data is a snapshot', createActor(createMachine({})).getSnapshot()],
])('the page and the app refuse an event if %s', (reason, data) => {
  expect(resendObstacleOf(recorded(data), false)).toBe(reason);
  expect(() => decodeValue(recorded(data))).toThrow(reason);
});

it('the page refuses an event that is too large, or whose fields passed through serialize', () => {
  expect(resendObstacleOf(recorded('é'.repeat(9_000)), false)).toBe('it is larger than 15 kB');
  expect(resendObstacleOf(recorded(1), true)).toContain('serialize');
  expect(resendObstacleOf({ type: 'GO' }, true)).toBeUndefined();
});
