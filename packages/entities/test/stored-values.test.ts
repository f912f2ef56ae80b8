/** @module-tag slow */

import { Socket } from 'node:net';
import { runInNewContext } from 'node:vm';
import { StorageEncoder } from '@synod/statechart/internal/host';
import * as v from 'valibot';
import { describe, expect, it } from 'vitest';
import { type AnyStateMachine, assign, createMachine, fromPromise } from 'xstate';
import { packArgument, unpackArgument, unpackBytes } from '../src/values/values.ts';
import { TestInstances } from './instances.ts';

/** Describes all that a program can observe of a value, including the identity of its objects. */
function observe(value: unknown, seen = new Map<unknown, number>()): unknown {
  if (typeof value !== 'object' || !value) return `${typeof value} ${Object.is(value, -0) ? '-0' : String(value)}`;
  if (seen.has(value)) return seen.get(value);
  seen.set(value, seen.size);
  const keys: PropertyKey[] =
    value instanceof Error
      ? [...new Set(['name', 'message', 'stack', ...Object.keys(value), ...Reflect.ownKeys(value)])]
      : Reflect.ownKeys(value);
  const fields = keys.map((key) => {
    const { enumerable = false, get } = Object.getOwnPropertyDescriptor(value, key) ?? {};
    return [String(key), enumerable, key !== 'stack' && !!get, observe(Reflect.get(value, key), seen)];
  });
  const content = value instanceof Date ? +value : (value instanceof Map || value instanceof Set) && [...value];
  return [Object.getPrototypeOf(value)?.constructor.name, fields, observe(content, seen)];
}

const PRIMITIVES = [
  ...[undefined, null, true, 0, -0, 1, -1, 0.1, NaN, Infinity, 2 ** 32, 2 ** 53, -(2 ** 31) - 1, 5e-324],
  ...[0n, -1n, 2n ** 63n, 2n ** 64n, -(2n ** 63n) - 1n, 7n ** 500n, '', '\0', '😀', '__proto__', '\ufeff'.repeat(40)],
  ...['\ud800', '\udc00\ud800'.repeat(40), '\ufdd0\ufdef', '\ufdd0\ufdeffdd0', '\ufdd0\ufdef\ud800', '\ufdd0\ud800'],
];
const KEYS = [
  'a',
  'b',
  '',
  '0',
  '7',
  'type',
  'constructor',
  'hasOwnProperty',
  'length',
  'status',
  'price$$',
  'é',
  '\ud800',
];

const LOSSY: (() => object)[] = [
  () => Object.defineProperty({}, 'total', { get: () => 1, enumerable: true }),
  () => Object.defineProperty({}, 'hidden', { value: 1 }),
  () => Object.defineProperty(new Error('no'), 'total', { get: () => 1, enumerable: true }),
  () => ({ [Symbol('tag')]: 1 }),
  () => /a/.exec('a') as object,
  ...[Array, Map, Set, Date, Error, Uint8Array].map(
    (Base) => () => new (class Own extends (Base as new () => object) {})(),
  ),
  ...[Map, Set, Date, Uint8Array].map((Base) => () => Object.assign(new (Base as new () => object)(), { extra: 1 })),
];

function randomValue(seed: number, extras: readonly (() => object)[]): unknown {
  let state = Math.imul(seed, 0x9e3779b9);
  const random = () => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return state / 2 ** 32;
  };
  const pick = <T>(items: readonly T[]) => items[Math.floor(random() * items.length)] as T;
  const made: object[] = [];
  const next = (depth: number): unknown => {
    if (depth > 3 || random() < 0.15 * depth) return pick<unknown>(random() < 0.5 ? made : PRIMITIVES);
    const items = () => Array.from({ length: pick([0, 1, 2, 4]) }, () => next(depth + 1));
    const fields = () => Object.fromEntries(items().map((item) => [pick(KEYS), item]));
    const makers = [
      items,
      fields,
      () => Object.assign(Object.create(null), fields()),
      () => Object.assign(items(), { length: 5 }),
      () => new Set(items()),
      () => new Map(items().map((key) => [key, next(depth + 1)])),
      () => new Date(pick([0, -1, 1_700_000_000_123, NaN, 8.64e15, -8.64e15 + 1, 2 ** 32 * 1_000 + 1])),
      () => pick([Buffer.from('hi'), Uint8Array.of(1), new Uint8Array()]),
      () => Object.assign(new TypeError('no', { cause: next(depth + 1) }), fields()),
      () => Object.assign(new Error(), { name: 'Timeout' }),
      () => new AggregateError(items(), 'all'),
    ];
    made.push(pick(extras.length > 0 && random() < 0.1 ? extras : makers)());
    return made.at(-1);
  };
  return next(0);
}

describe('a random value in MessagePack', () => {
  it.each([
    ['comes back unchanged', []],
    ['is reported if and only if it changes', LOSSY],
  ])('%s', (_, extras) => {
    let changed = 0;
    for (let seed = 1; seed <= 1_000; seed++) {
      const value = randomValue(seed, extras);
      const losses: string[] = [];
      const onLoss = (place: string) => losses.push(place);
      new StorageEncoder('a', () => undefined, { audits: true, onLoss }).value(value, 'input');
      const copy = unpackArgument(packArgument('a', 'input', value));
      const [before, after] = [value, copy].map((each) => JSON.stringify(observe(each)));
      if (losses.length === 0) expect(after, `seed ${seed}`).toBe(before);
      else expect(after, `seed ${seed}: ${losses}`).not.toBe(before);
      if (losses.length > 0) changed++;
    }
    expect(changed > 0).toBe(extras.length > 0);
  });
});

it('a reader that knows no traits gets an argument as plain copies', () => {
  const item = { name: 'tea' };
  for (const value of [{ item, again: item }, [item, item], new Map([[item, item]]), new Set([item, [item]])])
    expect(unpackBytes(packArgument('a', 'input', value))).toStrictEqual(value);
});

/** Creates an entity, and reads it on another instance after its owner has stopped. */
async function afterRestart(machine: AnyStateMachine, input?: unknown) {
  const test = new TestInstances();
  await test.settle((await test.open('a', machine)).get('1').create(input));
  await test.clock.advance(100);
  await test.shutdown('a');
  const snapshot = await test.settle((await test.open('b', machine)).get('1').getSnapshot());
  const warnings = test.logs.filter(({ code }) => code === 'VALUE_NOT_PRESERVED').map(({ text }) => text);
  return { ...snapshot, warnings };
}

it('an object stays shared from the input to the context and the output that a caller gets', async () => {
  const item = { name: 'tea' };
  const machine = createMachine({
    id: 'cart',
    context: ({ input }) => input as { selected: object },
    output: ({ context }) => context.selected,
    initial: 'end',
    states: { end: { type: 'final' } },
  });
  const { context, output, warnings } = await afterRestart(machine, { items: [item], selected: item });
  expect([context.items[0] === context.selected, output === context.selected, warnings]).toEqual([true, true, []]);
});

it('a context that fits only without its traits is stored as copies, with a warning', async () => {
  const given = { text: 'x'.repeat(990_000), rows: Array(5_000).fill([]) };
  const { context, warnings } = await afterRestart(createMachine({ id: 'grid', context: given }));
  expect(context).toEqual(given);
  expect(warnings).toEqual([expect.stringContaining('context.rows[1] loses its identity')]);
});

describe('a context keeps what a promise rejects with:', () => {
  const error = (fields: object) => Object.assign(new Error('no'), fields);
  const huge = 'x'.repeat(5_000_000);
  const http = error({ request: new Socket(), toJSON: () => ({}), code: 'BAD' });
  Object.assign(http, { response: { error: http, status: 402, data: { reason: 'card' } } });
  const graph = Array.from({ length: 30 }, () => ({ peers: [] as object[] }));
  for (const node of graph) node.peers.push(...graph);
  const broken = () => {
    throw new Error('not readable');
  };
  class Refusal {
    readonly retry = () => {};
    readonly reason = 'card';
  }

  it.each<[string, unknown, object]>([
    [
      'valibot',
      new v.ValiError(v.safeParse(v.pipe(v.string(), v.uuid()), 'a').issues as never),
      { name: 'ValiError', issues: [{ type: 'uuid' }] },
    ],
    [
      'a subclass',
      Object.assign(new (class DatabaseError extends Error {})(), { name: 'error', code: '23505' }),
      { code: '23505' },
    ],
    ['a socket, a cycle and toJSON', http, { code: 'BAD', response: { status: 402, data: { reason: 'card' } } }],
    ['a cause', new TypeError('fetch failed', { cause: http }), { cause: { code: 'BAD' } }],
    ['a DOMException', new DOMException('late', 'TimeoutError'), { name: 'TimeoutError', message: 'late', code: 23 }],
    ['an AggregateError', new AggregateError([http, new Refusal()]), { errors: [{ code: 'BAD' }, { reason: 'card' }] }],
    [
      'another realm',
      runInNewContext('Object.assign(new Error("no"), { data: [{ a: 1 }], retry() {} })'),
      { message: 'no', data: [{ a: 1 }] },
    ],
    [
      'a hidden field',
      Object.defineProperty(error({}), 'issues', { value: [{ a: 1, broken }] }),
      { issues: [{ a: 1 }] },
    ],
    ['a getter that throws', Object.defineProperty(error({ code: 1 }), 'message', { get: broken }), { code: 1 }],
    ['half a surrogate pair', error({ message: '\ud800', '\ud800': 1, broken }), { message: '\ud800', '\ud800': 1 }],
    ['huge fields', error({ message: huge, body: Buffer.from(huge), rows: Array(9).fill(huge), code: 1 }), { code: 1 }],
    ['many cycles', error({ graph, code: 1 }), { code: 1 }],
    ['an instance of a class', new Refusal(), { reason: 'card' }],
    ['a Response', new Response('', { status: 503 }), { status: 503, ok: false }],
    ['an object with a function', { code: 1, broken }, { code: 1 }],
  ])('%s', async (_, thrown, kept) => {
    const onError = { target: 'failed', actions: assign({ error: ({ event }) => event.error }) } as never;
    const paying = { invoke: { src: fromPromise(() => Promise.reject(thrown)), onError } };
    const { value, context, warnings } = await afterRestart(
      createMachine({ id: 'order', initial: 'paying', states: { paying, failed: {} } }),
    );
    expect([value, context.error]).toMatchObject(['failed', kept]);
    expect(warnings[0]).toContain('context.error loses');
  });
});
