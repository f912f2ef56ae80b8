/** @module-tag slow */

import { type Address, type CheckConfiguration, type NodeView, type SendEvent, send } from '@synod/protocol';
import { describe, expect, it } from 'vitest';
import { type AnyStateMachine, assign, createMachine, emit, raise, setup } from 'xstate';
import { check, ModelBrowser } from '../src/index.ts';
import { property } from './support.ts';
import { toyProtocol } from './toy-protocol.ts';

const to: Address = 'server@s';
const emitted = {} as SendEvent<{ type: string; token?: object }>;
const role = (machine: AnyStateMachine) => toyProtocol({ name: 'role', machine, messages: {} });
const contextOf = (nodes: readonly NodeView[]) =>
  nodes[0]?.context as { waiting: object; first?: string; result?: unknown };
const reaches = (result: unknown) => property('sometimes', `${result}`, (nodes) => contextOf(nodes).result === result);
const alone = (...types: string[]) => ({
  members: [{ address: to, role: 'server' }],
  requests: types.map((type) => ({ to, event: { type } })),
});

const server = createMachine({
  context: { waiting: {} } as ReturnType<typeof contextOf>,
  on: {
    Join: { actions: assign(({ context, event }) => ({ waiting: { ...context.waiting, [event.from]: true } })) },
    Pick: { actions: assign(({ context, event }) => ({ first: context.first ?? event.from })) },
    serve: {
      guard: ({ context }) => Object.keys(context.waiting).length === 2 && context.first !== undefined,
      actions: assign(({ context }) => ({ result: Object.keys(context.waiting)[0] === context.first })),
    },
  },
});
const client = (picks: boolean) =>
  role(
    setup({
      types: { emitted },
      actions: {
        join: send(() => ({ to, message: { type: 'Join' } })),
        pick: send(() => ({ to, message: { type: 'Pick' } })),
      },
    }).createMachine({ entry: picks ? ['join', 'pick'] : 'join' }),
  );
const roles = { server: role(server), joins: client(false), picks: client(true) };
const queue = (names: string, role: string, more: Partial<CheckConfiguration>): CheckConfiguration => ({
  members: [
    { address: to, role: 'server' },
    ...[...names].map((name) => ({ address: `client@${name}` as Address, role })),
  ],
  properties: [],
  ...more,
});
const verdicts = (...given: Parameters<typeof check>) =>
  check(...given)
    .properties.slice(0, -1)
    .map(({ verdict }) => verdict);
const orderOf = (nodes: readonly NodeView[]) =>
  Object.keys(contextOf(nodes).waiting).join('').replaceAll('client@', '');

describe('the order of keys', () => {
  it('adds no states if nothing depends on it', () => {
    const properties = [property('always', 'few', (nodes) => orderOf(nodes).length <= 4)];
    expect(check(queue('abcd', 'joins', { properties }), roles).distinct).toBe(2 ** 4);
  });

  it.each([{}, { symmetry: { nodes: ['a', 'b'] } }])('counts if a machine depends on it: %j', (more) => {
    const model = queue('ab', 'picks', {
      requests: alone('serve').requests,
      properties: [reaches(true), reaches(false)],
      ...more,
    });
    expect(verdicts(model, roles)).toEqual(['holds', 'holds']);
    expect(verdicts(model, roles, { order: 'walk', maxStates: 1 })).toEqual(['holds', 'holds']);
  });

  it.each(['ab', 'ba'])('counts if an assumption depends on it: %s', (order) => {
    const model = queue('ab', 'joins', {
      requests: [{ to, from: to, event: { type: 'Pick' } }],
      requestMayCome: (_, nodes) => orderOf(nodes) === order,
      properties: [property('always', 'none', (nodes) => !contextOf(nodes).first)],
    });
    expect(verdicts(model, roles)).toEqual(['violated']);
    expect(new ModelBrowser(model, roles).counterexample()?.property).toBe('none');
  });

  it('adds no states if a property clones the context', () => {
    const properties = [property('always', 'clone', (nodes) => Boolean(structuredClone(nodes[1]?.context)))];
    expect(check(queue('abc', 'joins', { properties }), roles).distinct).toBe(2 ** 3);
  });

  it.each([
    ['state', { target: '.open' }],
    ['context', { actions: assign({ result: 'open' }) }],
  ])('counts if a property depends on it only after the %s of another actor has changed', (_, open) => {
    const gate = role(createMachine({ initial: 'shut', states: { shut: {}, open: {} }, on: { open } }));
    const isOpen = (nodes: readonly NodeView[]) => nodes[0]?.value === 'open' || contextOf(nodes).result === 'open';
    const model: CheckConfiguration = {
      members: [...queue('ab', 'joins', {}).members, { address: 'gate@g', role: 'gate' }],
      requests: [{ to: 'gate@g', event: { type: 'open' } }],
      properties: [property('sometimes', 'ba', (nodes) => orderOf(nodes) === 'ba' && isOpen(nodes.slice(3)))],
    };
    expect(verdicts(model, { ...roles, gate })).toEqual(['holds']);
  });

  it('counts if only a restart depends on it', () => {
    const machine = createMachine({
      context: ({ input }) => ({ waiting: {}, result: Object.keys(Object(input).recovered?.waiting ?? {}).join('') }),
      on: { '*': { actions: assign(({ context, event }) => ({ waiting: { ...context.waiting, [event.type]: 1 } })) } },
    });
    const durable = toyProtocol({ name: 'server', machine, messages: {}, durable: ['waiting'] });
    const model = { ...alone('a', 'b'), faults: { crashes: 1 }, properties: [reaches('ab'), reaches('ba')] };
    expect(verdicts(model, { server: durable })).toEqual(['holds', 'holds']);
  });

  it('counts if it first differs late in a search', { tags: ['exhaustive'] }, () => {
    const machine = createMachine({
      context: { waiting: {}, count: 0 },
      on: {
        tick: { actions: assign({ count: ({ context }) => Math.min(context.count + 1, 4_200) }) },
        Join: {
          guard: ({ context }) => context.count === 4_200,
          actions: assign(({ context, event }) => ({ waiting: { ...context.waiting, [event.name]: 1 } })),
        },
      },
    });
    const events = [{ type: 'tick' }, { type: 'Join', name: 'a' }, { type: 'Join', name: 'b' }];
    const requests = events.map((event) => ({ to, event, times: 'always' as const }));
    const model = {
      ...alone(),
      requests,
      properties: [],
      within: (nodes: readonly NodeView[]) => orderOf(nodes) !== 'ba',
    };
    expect(check(model, { server: role(machine) }).outside).toBe(1);
  });

  it('is only sampled among many interchangeable nodes, and the verdict says so', () => {
    const result = (names: string) => check(queue(names, 'joins', { symmetry: { nodes: [...names] } }), roles);
    expect(result('abcd').properties[0]?.message).toBeUndefined();
    expect(result('abcdefgh')).toMatchObject({
      distinct: 9,
      properties: [{ verdict: 'holds', message: expect.stringContaining('sample') }],
    });
  });

  it.each([
    ['a', 'holds'],
    ['b', 'holds'],
    ['c', 'violated'],
  ])('counts in a sequential object: answer %s %s', (output, verdict) => {
    const invoked = (operation: number, input: string) => emit({ type: 'operation.invoked', operation, input });
    const returned = (operation: number, output?: string) => emit({ type: 'operation.returned', operation, output });
    const actions = [
      invoked(1, 'a'),
      invoked(2, 'b'),
      returned(1),
      returned(2),
      invoked(3, 'first'),
      returned(3, output),
    ];
    const machine = createMachine({ on: { run: { actions: [...actions, assign({ result: 1 })] as never } } });
    const object = {
      initial: new Set(),
      apply: (set: Set<unknown>, input: unknown) =>
        input === 'first' ? ([set, [...set][0]] as const) : ([new Set([...set, input]), undefined] as const),
    };
    expect(verdicts({ ...alone('run'), object, properties: [] }, { server: role(machine) })).toEqual([verdict]);
  });
});

describe('the identity of objects', () => {
  const machine = createMachine({
    types: { emitted },
    context: () => ({ token: {}, result: undefined as unknown }),
    on: {
      arm: { actions: raise(({ context }) => ({ type: 'Compare', token: context.token }), { delay: 1, id: 'timer' }) },
      post: { actions: send(({ context }) => ({ to, message: { type: 'Compare', token: context.token } })) },
      renew: { actions: assign({ token: () => ({}) }) },
      Compare: { actions: assign({ result: ({ context, event }) => context.token === event.token }) },
    },
  });
  const results = (...types: string[]) =>
    verdicts({ ...alone(...types), properties: [reaches(true), reaches(false)] }, { server: role(machine) });

  it('is kept by a timer', () => {
    expect(results('arm')).toEqual(['holds', 'violated']);
    expect(results('arm', 'renew')).toEqual(['holds', 'holds']);
  });

  it('is lost in a message', () => {
    expect(results('post')).toEqual(['violated', 'holds']);
  });
});
