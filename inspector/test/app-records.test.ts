import { summariseRecord } from '@synod/test-support/inspector';
import { describe, expect, it, vi } from 'vitest';
import {
  type AnyActorRef,
  type AnyEventObject,
  and,
  assign,
  createActor,
  createMachine,
  fromCallback,
  sendTo,
  stopChild,
} from 'xstate';
import { Storyteller } from '../src/model/narrator/text.ts';
import { decodeValue } from '../src/record/decode-value.ts';
import { recordApp } from '../src/record/offline.ts';
import type { RecordingOptions } from '../src/record/options.ts';
import { firstAppPosition } from '../src/record/stack.ts';
import { recordingLines } from '../src/server/recording.ts';
import { observeApp } from './support/observed-app.ts';

const HERE = { file: expect.stringMatching(/app-records\.test\.ts$/) };
const recorded = (context: object, options?: RecordingOptions) =>
  observeApp(createMachine({ context }), options).last('spawn').context;

describe('values', () => {
  it('keep what JSON loses', () => {
    const context = {
      map: new Map([
        [{ id: 1 }, 'a'],
        [{ id: 2 }, 'b'],
      ]),
      rest: [undefined, 1n, Number.NaN, new Date(0), new Set([1]), { $: 'undefined', '…': 1 }],
    };
    expect(decodeValue(recorded(context))).toStrictEqual(context);
  });

  it('describe errors, files, instances and cycles', () => {
    const loop: unknown[] = [];
    loop.push(loop);
    const point = new (class Point {
      x = 1;
    })();
    expect(
      recorded({ error: new RangeError('far', { cause: 1 }), file: new File(['ab'], 'a.txt'), point, loop }),
    ).toMatchObject({
      error: {
        name: 'RangeError',
        message: 'far',
        stack: expect.stringContaining('app-records'),
        fields: { cause: 1 },
      },
      file: { name: 'a.txt', size: 2 },
      point: { name: 'Point', fields: { x: 1 } },
      loop: [{ $: 'cycle' }],
    });
  });

  it('beyond the limits load on demand, still redacted', () => {
    const context = { list: [1, 2, 3], tokens: ['a', 'b'], text: 'abc', deep: { a: { b: 1 } } };
    const { observer, last } = observeApp(createMachine({ context }), {
      limits: { items: 1, characters: 2, depth: 1 },
    });
    const ids = JSON.stringify(last('spawn').context).match(/(?<="id":")[^"]+/g);
    expect(ids?.map((id) => observer.omitted(id))).toEqual([[2, 3], ['(secret)'], 'abc', { b: 1 }]);
  });

  it('are not truncated again when a saved trace is opened', async () => {
    const { records } = observeApp(createMachine({ context: { list: Array(99).fill('x'.repeat(99)) } }));
    const lines = records.map((record) => JSON.stringify(record));
    for (const source of [records, () => lines])
      expect((await recordingLines({ records: source }).next()).value).toEqual(lines);
  });

  it('hide credentials, but no flag or state', () => {
    const form = createMachine({
      initial: 'password',
      states: { password: { initial: 'empty', states: { empty: {} } } },
    });
    const shown = { showPassword: true, token: null, maxTokens: 5, secret: '' };
    const hidden = {
      apiKey: 'hunter2',
      password: { text: 'hunter2', touched: true },
      change: { name: 'password', value: 'hunter2' },
      headers: new Headers({ authorization: 'hunter2' }),
      texts: ['pg://me:hunter2@db', '/a?access_token=hunter2', 'Bearer hunter2hunter2'],
    };
    const context = recorded({ ...shown, ...hidden, form: createActor(form).getSnapshot() });
    expect(context).toMatchObject({ ...shown, password: { touched: true }, form: { value: { password: 'empty' } } });
    expect(JSON.stringify(context)).not.toContain('hunter2');
    expect(observeApp(form).last('spawn').state).toEqual({ password: 'empty' });
    expect(recorded({ token: 'a' }, { redact: () => false })).toEqual({ token: 'a' });
  });

  it.each<RecordingOptions>([
    { redact: ['user'] },
    { redact: (_, path) => path.join('.') === 'context.user.iban' || undefined },
    { serialize: (value, path) => (path.at(-1) === 'user' ? {} : value) },
  ])('that the app hides stay hidden when a guard reads them: %o', (options) => {
    const machine = createMachine({
      context: { user: { iban: 'GB33' } },
      on: { GO: { guard: ({ context }) => context.user.iban === '' } },
    });
    const { actor, records, last } = observeApp(machine, options);
    actor.send({ type: 'GO' });
    expect(last('transition').guards?.[0]?.reads).toMatchObject([{ value: '(secret)' }]);
    expect(JSON.stringify(records)).not.toContain('GB33');
  });
});

describe('guards', () => {
  const NOBODY = Object.freeze({ tags: Object.freeze(['a']) });
  const machine = createMachine({
    context: { user: NOBODY },
    on: {
      BOTH: {
        guard: and([
          ({ context }) => context.user.tags.includes('a'),
          ({ event }) => (event as AnyEventObject).card.zip,
        ]),
      },
      SAME: { guard: ({ context }) => context.user === NOBODY },
      NAMED: { guard: 'named' },
    },
  });

  it('report the values that each condition read, also from frozen objects', () => {
    const { actor, last } = observeApp(machine);
    actor.send({ type: 'BOTH', card: {} });
    expect(last('receive').sentFrom).toMatchObject(HERE);
    expect(last('transition').guards).toMatchObject([
      { outcome: true, reads: [{ path: ['context', 'user', 'tags'], value: ['a'] }], definedAt: HERE },
      { outcome: false, reads: [{ path: ['event', 'card', 'zip'], value: { $: 'undefined' } }] },
      { outcome: false },
    ]);
  });

  it('that compare identities keep their result', () => {
    const { actor, last } = observeApp(machine);
    actor.send({ type: 'SAME' });
    expect(last('transition')).toMatchObject({ transitions: [expect.any(String)], guards: [{ outcome: true }] });
  });

  it('that throw are reported with the crash', async () => {
    const { actor, last } = observeApp(machine);
    actor.send({ type: 'BOTH', card: null });
    await Promise.resolve();
    expect(last('crash').guards?.at(-1)).toMatchObject({
      threw: true,
      reads: [{ path: ['event', 'card'], value: null }],
    });
  });

  it('follow the implementations that React replaces at each render', () => {
    const logic = machine.provide({ guards: { named: () => true } });
    const { actor, last } = observeApp(logic);
    actor.send({ type: 'NAMED' });
    logic.implementations = machine.provide({ guards: { named: () => false } }).implementations;
    actor.send({ type: 'NAMED' });
    expect(last('transition').guards).toMatchObject([{ outcome: false }]);
  });

  const fresh = () => ({
    count: 0,
    list: [{ n: 1 }, { n: 2 }, { n: 3 }],
    map: new Map([[1, { n: 1 }]]),
    set: new Set(),
    date: new Date(0),
  });
  it.each<(context: ReturnType<typeof fresh>) => unknown>([
    (context) => ++context.count,
    ({ list }) => list.pop(),
    ({ list }) => list.reverse(),
    ({ list }) => list.every((item) => item.n++),
    ({ list }) => [...list].map((item) => item.n++),
    ({ map }) => Object(map.get(1)).n++,
    ({ map }) => [...map.values()].map((item) => item.n++),
    ({ set }) => set.add(set.size),
    ({ date }) => date.setTime(date.getTime() + 1),
  ])('that mutate leave the context as it is without the inspector: %s', (mutate) => {
    const logic = createMachine({ context: fresh, on: { GO: { guard: ({ context }) => Boolean(mutate(context)) } } });
    const { actor, last } = observeApp(logic);
    const plain = createActor(logic).start();
    for (const each of [actor, plain]) each.send({ type: 'GO' });
    expect(actor.getSnapshot().context).toStrictEqual(plain.getSnapshot().context);
    expect(last('transition').guards).toMatchObject([{ outcome: true }]);
  });

  it('are called only once with `guards: false`', () => {
    const named = vi.fn(() => true);
    observeApp(machine.provide({ guards: { named } }), { guards: false }).actor.send({ type: 'NAMED' });
    expect(named).toHaveBeenCalledOnce();
  });
});

describe('actors', () => {
  const machine = createMachine({
    id: 'm',
    context: { moves: 0 },
    invoke: { id: 'child', src: fromCallback(() => {}) },
    on: {
      MOVE: { actions: assign({ moves: ({ context }) => context.moves + 1 }) },
      TELL: { actions: sendTo('child', { type: 'HI' }) },
      END: { actions: stopChild('child') },
    },
    initial: 'a',
    states: { a: { on: { GO: 'b' } }, b: {} },
  });
  /** Stops an actor as `@xstate/react` does. */
  const unmount = (actor: AnyActorRef) => {
    const _snapshot = actor.getSnapshot();
    actor.stop();
    Object.assign(actor, { _processingStatus: 0, _snapshot });
  };

  it('that React restarts at once do not stop; a later restart is a new start', async () => {
    const { actor, records } = observeApp(createMachine({ id: 'm' }));
    unmount(actor);
    actor.start();
    await Promise.resolve();
    expect(records).toHaveLength(1);
    unmount(actor);
    await Promise.resolve();
    actor.start();
    expect(records.map(summariseRecord)).toEqual(['spawn m {}', 'stop m', 'spawn m {}']);
  });

  it('lose only the events that come after their stop', async () => {
    vi.spyOn(console, 'warn').mockImplementation(() => {});
    const { actor, records } = observeApp(machine);
    const { child } = actor.getSnapshot().children;
    for (const type of ['TELL', 'END']) actor.send({ type });
    child.send({ type: 'LATE', count: 1 });
    await Promise.resolve();
    expect(records.filter(({ type }) => type === 'drop')).toMatchObject([
      { event: { type: 'LATE', count: 1 }, sentFrom: HERE },
    ]);
  });

  it('and events can be filtered without a wrong state or context', () => {
    const { actor, records } = observeApp(machine, { filter: ({ actor, event }) => actor !== 'child' && !event });
    for (const type of ['MOVE', 'MOVE', 'TELL', 'MOVE', 'GO']) actor.send({ type });
    expect(records.slice(2)).toMatchObject([
      { code: 'EVENTS_FILTERED' },
      { event: { type: 'MOVE' } },
      { changed: { moves: 3 } },
      { event: { type: 'GO' } },
      { state: 'b' },
    ]);
  });
});

it.each([
  'Error\n    at send (/node_modules/x.js:1:1)\n    at pay (http://localhost/@fs/a.ts:2:3)',
  'pay@http://localhost/@fs/a.ts:2:3',
])("the app's position is found in the stack %j", (stack) => {
  expect(firstAppPosition(stack)).toEqual({ name: 'pay', file: 'http://localhost/@fs/a.ts', line: 2, column: 3 });
});

it("the story of an app's trace gives the outcome of each event", () => {
  const teller = new Storyteller();
  const machine = createMachine({
    id: 'shop',
    initial: 'cart',
    states: { cart: { on: { PAY: { guard: () => false } } }, paid: { on: { SHIP: 'cart' } } },
  });
  const actor = createActor(machine, { inspect: recordApp('app', (record) => teller.add(record)) }).start();
  for (const type of ['PAY', 'SHIP', 'PAI']) actor.send({ type });
  expect(
    teller
      .tell()
      .lines.slice(-3)
      .map(({ detail }) => detail),
  ).toEqual(['The guard () => false was false.', 'It is handled in paid.', 'Did you mean PAY?']);
});

it("the story of an app's trace does not hide a flag that is named like a credential", () => {
  const teller = new Storyteller();
  const machine = createMachine({ context: { token: false }, on: { SET: { actions: assign({ token: true }) } } });
  createActor(machine, { inspect: recordApp('app', (record) => teller.add(record)) })
    .start()
    .send({ type: 'SET' });
  expect(teller.tell().lines.at(-1)?.text).toContain('sets token to true');
});

it('a handler in a Vue template has a position, but no name', () => {
  const stack = '    at _createElementBlock.onClick._cache.<computed>._cache.<computed> (http://localhost/a.vue:2:3)';
  expect(firstAppPosition(stack)).toEqual({ file: 'http://localhost/a.vue', line: 2, column: 3 });
});
