/** @module-tag slow */

import { describe, expect, it } from 'vitest';
import { type AnyStateMachine, and, assign, createMachine, not, or, stateIn } from 'xstate';
import { createPayloads, createSubject, failingTests, generateTests, writeTests } from '../../src/index.ts';

/** Compiles a function of `context` and `event`, so that a correct machine has no trace of its bugs in its code. */
const code = (body: string) => new Function(`return ({ context, event }) => ${body}`)() as never;
const set = (field: string, body: string) => ({ actions: assign({ [field]: code(body) }) as never });

async function expectToCatch<T>(create: (part: T) => AnyStateMachine, correct: T, bugs: readonly T[]) {
  const machine = create(correct);
  const file = { module: './machine.ts', name: 'machine' };
  const suite = generateTests(machine);
  expect(suite.unreached.filter(({ target }) => !['conditions', 'items', 'inherited'].includes(target.kind))).toEqual(
    [],
  );
  expect(await failingTests(createSubject(machine), suite.tests)).toEqual([]);
  for (const [at, bug] of bugs.entries())
    expect(await failingTests(createSubject(create(bug)), suite.tests), `bug ${at}`).not.toEqual([]);
  const previous = writeTests(suite, file).source;
  expect(writeTests(generateTests(machine, { previous }), { ...file, previous }).source).toBe(previous);
}

const ITEM = '{ id: event.id, title: event.title, done: false }';
const AT = 'context.items.findIndex((item) => item.id === event.id)';

/** Adding an item takes two steps. */
const added = (items: unknown, add: string) => (update: string) =>
  createMachine({
    context: { items },
    initial: 'ready',
    states: {
      ready: { on: { NEW: 'adding', UPDATE: set('items', update) } },
      adding: { on: { ADD: { target: 'ready', ...set('items', add) } } },
    },
  });

const loaded = (update: string) =>
  createMachine({
    context: { items: [] },
    initial: 'loading',
    states: {
      loading: {
        on: {
          LOAD: { target: 'ready', ...set('items', 'event.items.map((each) => ({ id: each.id, title: each.title }))') },
        },
      },
      ready: { on: { UPDATE: set('items', update) } },
    },
  });

const rename = (picks: string) =>
  `context.items.map((item, at) => (${picks} ? { ...item, title: event.title } : item))`;
const ifFound = (update: string) => `(${AT} < 0 ? context.items : ${update})`;

describe.each([
  ['that an event loads', loaded],
  ['that events build', added([], `[...context.items, ${ITEM}]`)],
])('the default tests of a list %s', (_, create) => {
  it.each([
    ['map', rename('item.id === event.id'), [rename('true'), rename('at === 0'), rename(`at >= ${AT}`)]],
    [
      'filter',
      'context.items.filter((item) => item.id !== event.id)',
      ['[]', 'context.items.slice(1)', 'context.items.slice(0, -1)'],
    ],
    [
      'findIndex',
      ifFound(`context.items.toSpliced(${AT}, 1)`),
      [`context.items.toSpliced(${AT})`, 'context.items.toSpliced(0, 1)'],
    ],
  ])('catch an update with %s that hits other items', (_, correct, bugs) =>
    expectToCatch(create, correct, bugs.map(ifFound)),
  );
});

describe('the default tests catch the loss of other items', () => {
  it('in a record', () => {
    const update = (rest: string) =>
      `context.items[event.id] ? { ${rest} [event.id]: { ...context.items[event.id], done: true } } : context.items`;
    return expectToCatch(added({}, `({ ...context.items, [event.id]: ${ITEM} })`), update('...context.items,'), [
      update(''),
    ]);
  });

  it('in a Map', () => {
    const update = (call: string) =>
      `{ const next = new Map(context.items); if (context.items.has(event.id)) next.${call}; return next; }`;
    return expectToCatch(
      added(new Map(), `new Map(context.items).set(event.id, ${ITEM})`),
      update('delete(event.id)'),
      [update('clear()')],
    );
  });

  it('in a nested list', () => {
    const update = (rest: string) => `context.items.tags.includes(event.tag) ? { tags: ${rest} } : context.items`;
    const create = added({ tags: [] }, '({ tags: [...context.items.tags, event.tag] })');
    return expectToCatch(create, update('context.items.tags.filter((tag) => tag !== event.tag)'), [update('[]')]);
  });
});

it('a payload with cases gets no further item', () => {
  const machine = loaded(rename('item.id === event.id'));
  const items = [{ id: 'x', title: 'Tea' }];
  const { tests } = generateTests(machine, { payloads: createPayloads(machine, { events: { LOAD: [{ items }] } }) });
  expect(tests).not.toEqual([]);
  for (const { steps } of tests) expect(steps[0]).toMatchObject({ send: { items } });
});

const PARTS = [
  'context.user',
  'context.hasAgreed',
  '!context.isLocked',
  'context.tries < 3',
  "event.code === 'ok'",
  'event.isSure',
];
const withoutEach = <T>(parts: readonly T[]) => parts.map((_, at) => parts.toSpliced(at, 1));

const form = (guard: unknown, guards = {}) =>
  createMachine(
    {
      context: { user: null, hasAgreed: false, isLocked: false, tries: 0 },
      initial: 'open',
      states: {
        open: {
          initial: 'editing',
          states: {
            editing: { on: { FAIL: 'failed' } },
            failed: { on: { RETRY: { target: 'editing', ...set('tries', 'context.tries + 1') } } },
          },
          on: {
            LOG_IN: set('user', '({ name: event.name })'),
            AGREE: set('hasAgreed', 'true'),
            LOCK: set('isLocked', 'true'),
            SUBMIT: { guard: guard as never, target: 'sent' },
          },
        },
        sent: {},
      },
    },
    { guards },
  );

describe('the default tests catch each missing part', () => {
  const named = Object.fromEntries(PARTS.map((part) => [part, code(part)]));
  it.each<[string, (parts: string[]) => AnyStateMachine]>([
    ['&& in an inline guard', (parts) => form(code(parts.join(' && ')))],
    ['&& in a named guard', (parts) => form('isValid', { isValid: code(parts.join(' && ')) })],
    ['||', (parts) => form(code(parts.join(' || ')))],
    ['and', (parts) => form(and(parts.map(code)))],
    ['a named and', (parts) => form('isValid', { ...named, isValid: and(parts as never[]) })],
    ['or within not', (parts) => form(not(or(parts as never[])), named)],
  ])('of %s', (_, create) => expectToCatch(create, PARTS, withoutEach(PARTS)));

  it('of an and with stateIn', () => {
    const parts = [stateIn({ open: 'failed' }), code('context.user'), code('context.hasAgreed')] as never[];
    return expectToCatch((each) => form(and(each)), parts, withoutEach(parts));
  });

  it('of an && that protects a read', () =>
    expectToCatch((body) => form(code(body)), 'context.hasAgreed && context.user && context.user.name', [
      'context.hasAgreed && context.user.name',
    ]));

  it('of an && in an assignment', () => {
    const parts = ['item.id === event.id', 'event.isSure', 'at > 0'];
    return expectToCatch((each) => loaded(rename(each.join(' && '))), parts, withoutEach(parts));
  });

  it('of an && that decides the initial state', () => {
    const parts = ['context.isKnown', 'context.isPaid', 'context.isActive'];
    const create = (each: string[]) =>
      createMachine({
        context: ({ input }: { input: Record<string, boolean> }) => ({
          isKnown: input.isKnown,
          isPaid: input.isPaid,
          isActive: input.isActive,
        }),
        initial: 'outside',
        states: { outside: { always: { guard: code(each.join(' && ')), target: 'inside' } }, inside: {} },
      });
    return expectToCatch(create, parts, withoutEach(parts));
  });
});

describe('the default tests catch', () => {
  const feed = (list: string) => createMachine({ context: { list: null }, on: { UPDATE: set('list', list) } });

  it.each([
    ['??', 'event.list ?? context.list', ['event.list ?? null', 'context.list']],
    ['?:', 'event.list ? event.list : context.list', ['event.list ? event.list : null']],
    ['a default', '{ const { list = context.list } = event; return list; }', ['event.list ?? null']],
  ])('another fallback of %s', async (_, correct, bugs) => {
    const machine = feed(correct);
    const payloads = createPayloads(machine, { events: { UPDATE: [{ list: ['a'] }, { list: [] }, {}] } });
    const { tests } = generateTests(machine, { payloads, coverage: ['conditions'] });
    for (const bug of bugs) expect(await failingTests(createSubject(feed(bug)), tests), bug).not.toEqual([]);
  });

  it('a missing if', () => {
    const body = (test: string) => `{ if (${test}) return context.list; return [...(context.list ?? []), event.id]; }`;
    return expectToCatch(feed, body('context.list?.length >= 5'), [body('false'), body('context.list?.length >= 6')]);
  });

  it('a lost field of the context', () =>
    expectToCatch((context: object) => createMachine({ context }), { tries: 0, name: 'a' }, [{ tries: 0 }]));

  it('other tags', () => {
    const create = (tags: string[]) =>
      createMachine({ initial: 'idle', states: { idle: { on: { LOAD: 'loading' } }, loading: { tags } } });
    return expectToCatch(create, ['busy'], [[], ['busy', 'locked']]);
  });

  it.each(['entry', 'on'])('an action that has moved past an assignment: %s', (place) => {
    const create = (actions: unknown[]) =>
      createMachine({
        context: { folder: '', count: 0 },
        [place]: place === 'on' ? { OPEN: { actions } } : actions,
      } as never);
    const keep = assign({ folder: 'inbox' });
    const count = assign({ count: 1 });
    return expectToCatch(
      create,
      [keep, 'report', count],
      [
        ['report', keep, count],
        [count, 'report', keep],
      ],
    );
  });

  it('a handler that only one child has kept', () => {
    const create = (owner: string) => {
      const pause = (state: string) => (owner === state ? { PAUSE: '#paused' } : {});
      const states = { flying: { on: { LAND: 'landed', ...pause('flying') } }, landed: { on: pause('landed') } };
      return createMachine({
        initial: 'playing',
        states: { playing: { initial: 'flying', on: pause('playing'), states }, paused: { id: 'paused' } },
      } as never);
    };
    return expectToCatch(create, 'playing', ['flying', 'landed']);
  });
});

it('each case is played, where the machine accepts it if it ever does', () => {
  const machine = createMachine({
    context: { limit: 1 },
    on: { RAISE: set('limit', '5'), TAKE: { guard: code('event.amount <= context.limit'), actions: 'take' } },
  });
  const amounts = [0, 1, 4, 5, 8, 9];
  const payloads = createPayloads(machine, { events: { TAKE: amounts.map((amount) => ({ amount })) } });
  const { tests, coverage } = generateTests(machine, { payloads });
  const steps = tests.flatMap((test) => test.steps) as { send: { amount?: number }; actions?: unknown }[];
  const played = (some: typeof steps) => amounts.filter((amount) => some.some(({ send }) => send.amount === amount));
  expect(played(steps)).toEqual(amounts);
  expect(played(steps.filter(({ actions }) => actions))).toEqual([0, 1, 4, 5]);
  expect(coverage).toContainEqual({ kind: 'cases', covered: 6, total: 6 });
});

it('the counts include the conditions and effects that no test has', () => {
  const { unreached, coverage } = generateTests(form(code('context.tries > 0 && context.tries > 1')));
  expect(unreached.map(({ target }) => target.title)).toEqual([expect.stringMatching(/^context.tries > 0 is false/)]);
  expect(coverage).toContainEqual({ kind: 'conditions', covered: 3, total: 4 });
  const closed = createMachine({ on: { OPEN: { guard: () => false, actions: 'open' } } });
  expect(generateTests(closed).coverage).toContainEqual({ kind: 'effects', covered: 0, total: 1 });
});

it('a step that clears a list has no item to keep', () => {
  const { unreached } = generateTests(added([], `[...context.items, ${ITEM}]`)('[]'));
  expect(unreached).toEqual([]);
});

it('a limit is reached with ever new items', () => {
  const add = 'context.ids.includes(event.id) ? context.ids : [...context.ids, event.id]';
  const create = (limit: string) =>
    createMachine({
      context: { ids: [] },
      on: { LOCK: { guard: code(`context.ids.length ${limit}`), ...set('ids', add) } },
    });
  return expectToCatch(create, '< 8', ['<= 8']);
});
