/** @module-tag slow */

import { sendToEntity } from '@synod/entities';
import { fromAsk, sendToActor } from '@synod/protocol';
import { type AppOptions, searchMachine } from '@synod/testgen';
import { expect, it } from 'vitest';
import { type AnyStateMachine, assign, createMachine, fromPromise } from 'xstate';

const log = (field: string) => ({
  actions: assign(({ context, event }) => ({ log: context.log + event[field] })) as never,
});
const receiver = createMachine({ context: { log: '' }, on: { N: log('n') } });

/** Returns every log that the machine `name` can have. */
async function logsOf(machine: AnyStateMachine, name: string, options: AppOptions): Promise<string> {
  const logs = new Set<string>();
  const { gaps } = await searchMachine(machine, {
    ...options,
    properties: [
      { name: 'log', kind: 'always', holds: ({ machines }) => !!logs.add(Object(machines[name]?.context).log ?? '') },
    ],
  });
  expect(gaps).toEqual([]);
  return [...logs].sort().join(' ').trim();
}

it.each([
  ['r@b', true, {}, '1 12'],
  ['r@b', true, { drops: 1 }, '1 12'],
  ['r@b', true, { crashes: 1 }, '1 12'],
  ['r@b', true, { reorder: true }, '1 12 2 21'],
  ['r@a', true, { drops: 1, crashes: 1, reorder: true }, '1 12'],
  ['r@a', false, { crashes: 1 }, '1 11 112 12 121 1212'],
] as const)('delivers two messages to %s, with persist %s and %j', async (address, persist, faults, logs) => {
  const sender = createMachine({ entry: [1, 2].map((n) => sendToActor(address, { type: 'N', n })) as never });
  const deploy = [
    { address: 's@a', persist },
    { address, machine: receiver, persist: true },
  ];
  expect(await logsOf(sender, address, { deploy, outside: [], crashes: 0, drops: 0, ...faults })).toBe(logs);
});

it('leaves a gap only before a message that was sent after the loss', async () => {
  const send = (n: number) => sendToActor('r@b', { type: 'N', n }) as never;
  const sender = createMachine({
    initial: 'a',
    states: { a: { entry: [send(1), send(2)], after: { 70000: 'b' } }, b: { entry: send(3) } },
  });
  const deploy = [{ address: 's@a' }, { address: 'r@b', machine: receiver }];
  expect(await logsOf(sender, 'r@b', { deploy, outside: [], crashes: 0, drops: 1 })).toBe('1 12 123 13 3');
});

it.each<[string, (asker: unknown, log: unknown) => boolean, string]>([
  ['that the request breaks', (_, log) => log === '', 'unknown'],
  ['that the request keeps', (asker, log) => asker !== 'done' || log === '1', 'unknown'],
  ['that a failed request breaks', (asker) => asker !== 'failed', 'violated'],
])('judges a rule %s, although no request reaches a deployed machine', async (_, rule, verdict) => {
  const input = { to: 'r@b', message: { type: 'N', n: 1 } };
  const asker = createMachine({
    initial: 'a',
    states: { a: { invoke: { src: fromAsk(), input, onDone: 'done', onError: 'failed' } }, done: {}, failed: {} },
  } as never);
  const result = await searchMachine(asker, {
    deploy: [{ address: 's@a' }, { address: 'r@b', machine: receiver }],
    outside: [],
    crashes: 0,
    properties: [
      {
        name: 'rule',
        kind: 'always',
        holds: ({ machines: all }) => rule(all['s@a']?.value, Object(all['r@b']?.context).log),
      },
    ],
  });
  expect(result.verdict).toBe(verdict);
});

it('delivers the messages of entities once and in order, or tells the sender', async () => {
  const sender = createMachine({
    context: { log: '' },
    entry: [
      sendToEntity('r', '1', { type: 'N', n: 1 }, { input: {} }),
      sendToEntity('r', '1', { type: 'N', n: 2 }),
      sendToEntity('r', '2', { type: 'N', n: 3 }),
    ],
    on: { 'entity.undelivered': log('code') },
  });
  const deploy = [
    { entity: 's', id: '1' },
    { entity: 'r', machine: receiver },
  ];
  expect(await logsOf(sender, 'r/1', { deploy, outside: [] })).toBe('1 12');
  expect(await logsOf(sender, 's/1', { deploy })).toBe('ENTITY_NOT_FOUND');
});

it.each([
  ['GUARDED', false, 'entity.notTaken', 'EVENT_NOT_TAKEN'],
  ['UNKNOWN', false, 'entity.notTaken', 'EVENT_NOT_TAKEN'],
  ['FORBIDDEN', false, 'entity.notTaken', 'EVENT_NOT_TAKEN'],
  ['WATCHED', false, 'entity.notTaken', ''],
  ['TAKEN', false, 'entity.notTaken', ''],
  ['GUARDED', true, 'entity.notTaken', ''],
  ['GUARDED', false, 'entity.*', ''],
])('reports %s (optional: %s) to a handler of %s as "%s"', async (type, optional, handled, logs) => {
  const machine = createMachine({
    initial: 'a',
    states: { a: { always: { guard: ({ event }) => event.type === 'WATCHED', target: 'b' } }, b: {} },
    on: { GUARDED: { guard: () => false, target: '.b' }, FORBIDDEN: {}, TAKEN: { actions: () => {} } },
  });
  const sender = createMachine({
    context: { log: '' },
    entry: [
      sendToEntity('r', '1', { type: 'CREATING' }, { input: { amount: 5 } }),
      sendToEntity('r', '1', { type }, { optional }),
    ],
    on: { [handled]: log('code') },
  });
  const deploy = [
    { entity: 's', id: '1' },
    { entity: 'r', machine },
  ];
  expect(await logsOf(sender, 's/1', { deploy, outside: [] })).toBe(logs);
});

it('reports a rejected message that has created its receiver with an empty input', async () => {
  const sender = createMachine({
    context: { log: '' },
    entry: sendToEntity('r', '1', { type: 'UNKNOWN' }, { input: {} }),
    on: { 'entity.notTaken': log('code') },
  });
  const deploy = [
    { entity: 's', id: '1' },
    { entity: 'r', machine: receiver },
  ];
  expect(await logsOf(sender, 's/1', { deploy, outside: [] })).toBe('EVENT_NOT_TAKEN');
});

it.each([
  ['a crash', { crashes: 1, cases: { actors: { charge: { fail: [] } } } }, 4],
  ['a rejection without onError', { crashes: 0, ignore: ['error'] }, 3],
] as const)('charges twice after %s, unless the call has a key', async (_, faults, steps) => {
  const check = (key?: string) =>
    searchMachine(createMachine({ invoke: { id: 'charge', src: fromPromise(async () => {}), input: key } }), {
      ...faults,
      first: true,
      deploy: [{ entity: 'order', id: '17' }],
      shared: [] as unknown[],
      fakes: { charge: ({ input, shared }) => (input && shared.includes(input)) || shared.push(input) },
      properties: [{ name: 'once', kind: 'always', holds: ({ shared }) => shared.length <= 1 }],
    });
  expect((await check()).failures[0]?.steps).toHaveLength(steps);
  expect((await check('17')).verdict).toBe('holds');
});

it('fires the timers that ended while a node was down before those that they set', async () => {
  const machine = createMachine({
    initial: 'a',
    after: { 250: { guard: ({ context }) => !context.isRenewed, target: '.expired' } },
    states: {
      a: { after: { 100: 'b' } },
      b: { after: { 100: { actions: assign({ isRenewed: true }) } } },
      expired: {},
    },
  });
  const check = (crashes: number) =>
    searchMachine(machine, {
      crashes,
      deploy: [{ address: 'lease@a', persist: true }],
      properties: [{ name: 'renewed', kind: 'always', holds: ({ value }) => value !== 'expired' }],
    });
  expect([(await check(0)).verdict, (await check(1)).verdict]).toEqual(['holds', 'violated']);
});

it.each([{ type: 'N', n: 1 }, ({ event }: { event: object }) => event])(
  'sends an event from outside only to the machine that passes it on',
  async (message) => {
    const N = { target: 'b', actions: sendToActor('r@b', message as never) as never };
    const sender = createMachine({ initial: 'a', states: { a: { on: { N } }, b: {} } });
    const deploy = [{ address: 's@a' }, { address: 'r@b', machine: receiver }];
    const cases = { events: { N: [{ n: 1 }] } };
    const result = await searchMachine(sender, { deploy, cases, crashes: 0, drops: 0, maxEvents: 2 });
    expect(result).toMatchObject({ verdict: 'holds', states: 3 });
  },
);
