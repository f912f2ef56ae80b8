/** @module-tag slow */

import { setTimeout as sleep } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
// @ts-expect-error The compiled forms of `$state` and `$effect` have no types.
import * as svelte from 'svelte/internal/client';
import { describe, expect, it, vi } from 'vitest';
import { computed, reactive, readonly, ref, watchSyncEffect } from 'vue';
import { assign, createMachine, fromPromise } from 'xstate';
import { replayTest } from '../src/model/app/replay-test.ts';
import { observeApp } from './support/observed-app.ts';

const keeper = createMachine({ on: { KEEP: { actions: assign({ data: ({ event }) => event.data }) } } });
const idIn = (value: unknown) => /"id":"([^"]+)/.exec(JSON.stringify(value))?.[1] ?? '';

describe('an effect that sends reactive state runs once', () => {
  it('in Vue', () => {
    const count = ref(1);
    const note = reactive({
      text: 'a',
      tags: ['x'],
      seen: new Set([1]),
      count,
      twice: computed(() => 2 * count.value),
    });
    const { actor, last } = observeApp(keeper);
    const effect = vi.fn(() => actor.send({ type: 'KEEP', data: readonly(note), count }));
    watchSyncEffect(effect);
    Object.assign(note, { text: 'b', added: true, count: 2 }).tags.push('y');
    note.seen.add(2);
    expect(effect).toHaveBeenCalledOnce();
    expect(last('receive').event).toMatchObject({
      data: { text: 'a', tags: ['x'], seen: { items: [1] }, count: 1, twice: { text: '(getter)' } },
      count: { name: 'Ref', fields: { value: 1 } },
    });
    actor.send({ type: 'OTHER' });
    expect(last('transition')).toMatchObject({ changed: { data: { text: 'b', count: 2 } }, inPlace: ['data'] });
  });

  it.each([true, false])('in Svelte, with untrack: %s', async (hasUntrack) => {
    const note = svelte.proxy({ text: 'a', tags: ['x'] });
    const { actor, observer, last } = observeApp(keeper, hasUntrack ? { untrack: svelte.untrack } : {});
    const effect = vi.fn(() => actor.send({ type: 'KEEP', data: note }));
    const reader = vi.fn(() => void note.text);
    svelte.effect_root(() => void [reader, effect].map((each) => svelte.render_effect(each)));
    Object.assign(note, { text: 'b', added: true }).tags.push('y');
    await sleep(0);
    expect([reader, effect].map(({ mock }) => mock.calls.length)).toEqual([2, 1]);
    const { data } = last('transition').changed;
    if (hasUntrack) expect(data).toEqual({ text: 'a', tags: ['x'] });
    else expect(observer.omitted(idIn(data))).toEqual({ text: 'b', tags: ['x', 'y'], added: true });
  });
});

it('a getter runs only when the page asks for its value, which is redacted', () => {
  const get = vi.fn(() => ({ first: 'Ada', password: 'hunter2' }));
  const { actor, observer, last } = observeApp(keeper);
  actor.send({ type: 'KEEP', data: Object.defineProperty({ value: 1 }, 'name', { get, enumerable: true }) });
  expect(get).not.toHaveBeenCalled();
  expect(observer.omitted(idIn(last('transition').changed))).toEqual({ first: 'Ada', password: '(secret)' });
  get.mockImplementation(() => {
    throw new Error('do not look');
  });
  expect(observer.omitted(idIn(last('transition').changed))).toBe('(unreadable: do not look)');
});

it('`toJSON` runs only when the page asks, and what it omits stays private', () => {
  const data = new (class User {
    iban = 'GB33';
    toJSON = vi.fn(() => ({ name: 'Ada' }));
  })();
  const { actor, observer, records, last } = observeApp(keeper);
  actor.send({ type: 'KEEP', data });
  expect(data.toJSON).not.toHaveBeenCalled();
  expect(JSON.stringify(records)).not.toContain('GB33');
  expect(observer.omitted(idIn(last('receive').event))).toEqual({
    $: 'instance',
    name: 'User',
    fields: { name: 'Ada' },
  });
});

describe('the limit on values', () => {
  const grid = (rows: number) => Array.from({ length: rows }, () => Array(99).fill('cell'));
  const many = (value: unknown) => Object.fromEntries(Array.from({ length: 200 }, (_, at) => [`f${at}`, value]));
  const recorded = (context: object) => observeApp(createMachine({ context })).last('spawn').context;

  it('leaves room for small fields after large ones', () => {
    const small = { user: { name: 'Ada' }, selected: grid(2), ...many(0) };
    expect(recorded({ first: grid(100), second: grid(100), ...small })).toMatchObject(small);
  });

  it('cuts nothing from fields that fit together', () => {
    const context = { rows: grid(17), ...many([]) };
    expect(recorded(context)).toEqual(context);
  });

  it.each([
    [2_000, { rows: grid(100) }],
    [4_000, many(grid(100))],
  ])('keeps a record within %i values', (limit, context) => {
    expect(JSON.stringify(recorded(context)).match(/cell|\[/g)?.length).toBeLessThanOrEqual(limit);
  });
});

describe('a change in place', () => {
  const fresh = () => ({
    count: 0,
    list: Array.from({ length: 200 }, () => ({ n: Number.NaN })),
    map: new Map([['a', { n: 1 }]]),
    set: new Set(),
    date: new Date(0),
    bytes: new Uint8Array(2),
    point: new (class {
      x = 1;
      self = this;
    })(),
  });
  it.each<[string, (context: ReturnType<typeof fresh>) => unknown]>([
    ['count', (context) => context.count++],
    ['list', ({ list }) => list.pop()],
    ['list', ({ list }) => delete Object(list[99]).n],
    ['map', ({ map }) => Object(map.get('a')).n++],
    ['set', ({ set }) => set.add(1)],
    ['date', ({ date }) => date.setTime(1)],
    ['bytes', ({ bytes }) => bytes.fill(1)],
    ['point', ({ point }) => point.x++],
  ])('of %s is recorded once: %s', (field, mutate) => {
    const machine = createMachine({ context: fresh, on: { GO: { actions: ({ context }) => mutate(context) } } });
    const { actor, last } = observeApp(machine);
    actor.send({ type: 'GO' });
    expect([last('transition').inPlace, Object.keys(last('transition').changed)]).toEqual([[field], [field]]);
    actor.send({ type: 'OTHER' });
    expect(last('transition').changed).toEqual({});
  });

  it('is not expected by a copied test, which runs no custom action', () => {
    const machine = createMachine({ context: fresh, on: { GO: { actions: ({ context }) => context.count++ } } });
    const { actor, records } = observeApp(machine);
    actor.send({ type: 'GO' });
    const { code, warnings } = replayTest(records, 1);
    expect(code).not.toContain('context.count');
    expect(warnings).toContain("The field 'count' was changed in place, so it is not compared.");
  });

  it('is not reported for a field that `assign` replaces', () => {
    const { actor, records } = observeApp(keeper);
    for (const data of [undefined, [1], [1], 2]) actor.send({ type: 'KEEP', data });
    expect(records.filter((record) => 'changed' in record && 'data' in record.changed)).toHaveLength(4);
    expect(records.filter((record) => 'inPlace' in record)).toEqual([]);
  });
});

it.each([
  ['bytes', () => new Uint8Array(2_000_000)],
  ['rows', () => Array.from({ length: 1_000 }, (_, at) => `${at}`.padEnd(1_000))],
  ['entries', () => new Map(Array.from({ length: 1_000 }, (_, at) => [at, `${at}`.padEnd(1_000)]))],
])('of large values that the app has dropped, only the latest stay in memory: %s', async (_, create) => {
  const { actor, observer, last } = observeApp(keeper, { limits: { items: 1 } });
  const send = (data: object) => {
    actor.send({ type: 'DROP', data });
    return { id: idIn(last('receive').event), data: new WeakRef(data) };
  };
  const used = create();
  const sent = [send(used), ...Array.from({ length: 20 }, () => send(create()))];
  setFlagsFromString('--expose-gc');
  const survivors = async () => {
    await sleep(0);
    runInNewContext('gc')();
    return sent.map(({ data }) => data.deref() !== undefined);
  };
  const expected = sent.map((_, at) => at === 0 || at > 13);
  // V8 holds a closure and its values while it optimises the closure in the background.
  await expect.poll(survivors, { timeout: 10_000 }).toEqual(expected);
  expect(sent.map(({ id }) => observer.omitted(id) !== undefined)).toEqual(expected);
  expect(sent[0]?.data.deref()).toBe(used);
});

it('does not keep alive the text from which an omitted string was sliced', async () => {
  setFlagsFromString('--expose-gc');
  const heapBytes = async () => {
    await sleep(0);
    runInNewContext('gc')();
    return process.memoryUsage().heapUsed;
  };
  const { actor, observer, last } = observeApp(keeper);
  const before = await heapBytes();
  for (let count = 0; count < 40; count++) actor.send({ type: 'KEEP', data: 'a '.repeat(500_000).slice(0, 30_000) });
  expect((await heapBytes()) - before).toBeLessThan(16_000_000);
  expect(observer.omitted(idIn(last('receive').event))).toBe('a '.repeat(15_000));
});

it('runs no getter to name a class', () => {
  const get = vi.fn();
  const { actor, last } = observeApp(keeper);
  const data = [
    Object.create(Object.defineProperty(class {}.prototype, Symbol.toStringTag, { get })),
    Object.create(Object.defineProperty({}, 'constructor', { get })),
    new (Object.defineProperty(class {}, 'name', { get }))(),
    (function* () {})(),
  ];
  actor.send({ type: 'KEEP', data });
  expect(get).not.toHaveBeenCalled();
  expect(last('receive').event).toMatchObject({
    data: ['Object', 'Object', 'Object', 'Generator'].map((name) => ({ name })),
  });
});

describe('an error does not quote a hidden value', () => {
  const recordsAfter = async (config: object, event: object = {}) => {
    const { actor, records } = observeApp(createMachine(config), { redact: ['diary'] });
    actor.send({ type: 'GO', ...event });
    await sleep(0);
    return JSON.stringify(records);
  };

  it.each([
    ['accessToken', 'QZX1', JSON.parse, /token '\(secret\)', ..\(secret\).. is not valid JSON/],
    ['accessToken', 'QZX2-0123456789-abcdefghijklmnop', JSON.parse, /\(secret\).."?\.\.\. is not valid JSON/],
    ['diary', '{"day":"monday","text": QZX3-0123456789-abcdefghij}', JSON.parse, /\(secret\)/],
    ['password', 'QZX4-0123456789', BigInt, /Cannot convert \(secret\) to a BigInt/],
  ])('in %s: %s', async (name, secret, read, expected) => {
    const guard = ({ context }: { context: Record<string, string> }) => read(context[name] ?? '');
    const ofContext = await recordsAfter({ context: { [name]: secret }, on: { GO: { guard } } });
    const actions = assign({ n: ({ event }) => read(event[name]) });
    const ofEvent = await recordsAfter({ on: { GO: { actions } } }, { [name]: secret.replace('QZX', 'QZXe') });
    for (const text of [ofContext, ofEvent]) {
      expect(text).toMatch(expected);
      expect(text).not.toContain('QZX');
    }
  });

  it.each([
    ['a promise', 'QZX5-0123', fromPromise(async ({ input }) => BigInt(Object(input).password))],
    ['a machine', 'QZX6-0123', createMachine({ context: ({ input }) => ({ n: BigInt(Object(input).password) }) })],
  ])('when a parent copies the message from %s', async (_, password, src) => {
    const onError = { actions: assign({ message: ({ event }) => event.error.message }) };
    const states = { idle: { on: { GO: 'busy' } }, busy: { invoke: { src, input: { password }, onError } } };
    const text = await recordsAfter({ initial: 'idle', states });
    expect(text).toContain('"changed":{"message":"Cannot convert (secret) to a BigInt"}');
    expect(text).not.toContain('QZX');
  });

  it('but quotes other values', async () => {
    const context = { password: 'QZX7-0123', amount: 'twelve euros' };
    const text = await recordsAfter({ context, on: { GO: { guard: () => BigInt(context.amount) } } });
    expect(text).toContain('Cannot convert twelve euros to a BigInt');
  });
});

it('warns that a copied test passes a subclass of Date as a plain date', () => {
  class ZonedDate extends Date {}
  const warningsFor = (data: Date) => {
    const { actor, records, last } = observeApp(keeper);
    actor.send({ type: 'KEEP', data });
    return replayTest(records, records.indexOf(last('receive'))).warnings.join();
  };
  expect(warningsFor(new ZonedDate(0))).toContain('plain stand-ins');
  expect(warningsFor(new Date(0))).not.toContain('plain stand-ins');
});

it('takes no keyword for a variable from outside', () => {
  const guard = () => new (class extends Map {})().size === 0;
  expect(observeApp(createMachine({ on: { GO: { guard } } })).last('spawn').outer).toBeUndefined();
});
