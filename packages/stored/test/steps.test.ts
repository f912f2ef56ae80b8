import { describe, expect, it, vi } from 'vitest';
import {
  type AnyEventObject,
  assign,
  createActor,
  createMachine,
  emit,
  fromCallback,
  fromPromise,
  sendParent,
  sendTo,
  setup,
  spawnChild,
} from 'xstate';
import { storedMachine } from '../src/index.ts';
import { Table } from './rows.ts';

const counterOf = (action: (args: { context: { n: number } }) => unknown = () => {}) =>
  createMachine({
    context: { n: 0 },
    initial: 'open',
    states: {
      open: {
        on: {
          ADD: { actions: [assign({ n: ({ context }) => context.n + 1 }), action, emit({ type: 'added' })] },
          BREAK: { actions: assign(() => JSON.parse('{')) },
          CLOSE: { guard: ({ context }) => context.n > 0, target: 'closed' },
        },
      },
      closed: { type: 'final' },
    },
  });

const ADD = { type: 'ADD' };

async function created(machine: Parameters<Table['open']>[0] = counterOf()) {
  const table = new Table();
  const stored = table.open(machine);
  await stored.create('1');
  return { table, stored };
}

describe('a step', () => {
  it('gives save the states, the event and the emitted events', async () => {
    const { table, stored } = await created();
    const result = await stored.send('1', ADD);
    expect(result).toMatchObject({ snapshot: { context: { n: 1 } }, outcome: { taken: true }, isRepeat: false });
    expect(table.changes).toMatchObject([
      { before: undefined, event: undefined, state: { value: 'open' } },
      { before: { context: { n: 0 } }, event: ADD, state: { context: { n: 1 } }, emitted: [{ type: 'added' }] },
    ]);
  });

  it('writes nothing for an event that is not taken, a repeated create, or a wake without work', async () => {
    const { table, stored } = await created();
    expect((await stored.send('1', { type: 'CLOSE' })).outcome).toEqual({ taken: false, guards: ['(inline)'] });
    expect((await stored.send('1', { type: 'OTHER' })).outcome).toEqual({ taken: false, guards: [] });
    expect((await stored.create('1')).isRepeat).toBe(true);
    expect((await stored.wake('1')).snapshot.can(ADD)).toBe(true);
    expect(table.changes).toHaveLength(1);
  });

  it('is not taken by a machine that has finished', async () => {
    const { table, stored } = await created();
    await stored.send('1', ADD);
    await stored.send('1', { type: 'CLOSE' });
    expect(await stored.send('1', ADD)).toMatchObject({ snapshot: { status: 'done' }, outcome: { taken: false } });
    expect(table.changes).toHaveLength(3);
  });

  it('stores nothing if it throws', async () => {
    const { table, stored } = await created();
    const refusal = { code: 'EVENT_REFUSED', definite: true, cause: expect.any(SyntaxError) };
    await expect(stored.send('1', { type: 'BREAK' })).rejects.toMatchObject(refusal);
    expect(table.changes).toHaveLength(1);
  });

  it('takes an event with functions and class instances', async () => {
    const machine = createMachine({ on: { SET: { actions: assign({ host: ({ event }) => event.read(event.url) }) } } });
    const { stored } = await created(machine);
    const event = { type: 'SET', url: new URL('https://example.com'), read: (url: URL) => url.host };
    expect((await stored.send('1', event)).snapshot.context).toEqual({ host: 'example.com' });
  });

  it('creates the snapshot of a row that exists without one', async () => {
    const table = new Table();
    table.rows.set('1', { json: null, revision: 7, wakeAt: null });
    await expect(table.open(counterOf()).send('1', ADD)).rejects.toMatchObject({ code: 'STORED_NOT_FOUND' });
    await table.open(counterOf()).create('1');
    expect(table.rows.get('1')?.revision).toBe(8);
  });
});

describe('concurrent calls', () => {
  it('are all stored, and each action runs once, after its save', async () => {
    const seen: { n: number; stored: number }[] = [];
    const table = new Table();
    const machine = counterOf(({ context }) => seen.push({ n: context.n, stored: table.snapshotOf('1').context.n }));
    const results = await Promise.all([1, 2, 3].map(() => table.open(machine).create('1')));
    expect(results.filter(({ isRepeat }) => !isRepeat)).toHaveLength(1);
    await Promise.all(Array.from({ length: 100 }, () => table.open(machine).send('1', ADD)));
    expect(table.snapshotOf('1').context.n).toBe(100);
    expect(new Set(seen.map(({ n }) => n)).size).toBe(100);
    expect(seen).toHaveLength(100);
    expect(seen.filter(({ n, stored }) => stored < n)).toEqual([]);
  });

  it('with one key take effect once, also after a save that has committed and thrown', async () => {
    const action = vi.fn();
    const { table, stored } = await created(counterOf(action));
    table.fault = () => 'lost';
    await expect(stored.send('1', ADD, { key: 'a' })).rejects.toThrow('connection lost');
    table.fault = () => undefined;
    const results = await Promise.all(['a', 'b', 'b'].map((key) => stored.send('1', ADD, { key })));
    expect(results.map(({ isRepeat }) => isRepeat)).toEqual([true, false, true]);
    expect(table.snapshotOf('1').context.n).toBe(2);
    expect(action).toHaveBeenCalledTimes(1);
  });

  it('give up if load never shows the other write', async () => {
    const { table } = await created();
    const stored = table.open(counterOf(), { save: () => false });
    await expect(stored.send('1', ADD)).rejects.toMatchObject({ code: 'STORED_BUSY', definite: true });
  });
});

it('a keyed event that only an eventless transition reads takes effect once', async () => {
  const count = assign(({ context }) => ({ n: context.n + 1 }));
  const machine = createMachine({
    context: { n: 0 },
    initial: 'idle',
    states: {
      idle: { always: { guard: ({ event }) => event.type === 'ADD', target: 'added', actions: count } },
      added: { after: { 0: 'idle' } },
    },
  });
  const stored = new Table().open(machine);
  await stored.create('1');
  await stored.send('1', ADD, { key: 'a' });
  expect(await stored.send('1', ADD, { key: 'a' })).toMatchObject({ isRepeat: true, snapshot: { context: { n: 1 } } });
});

it('finished children stay, as under XState', async () => {
  const job = createMachine({ initial: 'done', states: { done: { type: 'final' } } });
  const machine = setup({ actors: { job } }).createMachine({
    on: { RUN: { actions: spawnChild('job', { id: ({ event }) => event.id }) } },
  });
  const { table, stored } = await created(machine);
  const ids = Array.from({ length: 20 }, (_, at) => `job-${at}`);
  for (const id of ids) await stored.send('1', { type: 'RUN', id });
  expect(Object.keys(table.snapshotOf('1').children)).toEqual(ids);
});

describe('actions', () => {
  it('are awaited, and the errors of async ones go to onError', async () => {
    const ended = vi.fn();
    const slow = () => new Promise((resolve) => setTimeout(resolve, 5)).then(ended);
    const actions = [() => Promise.reject(new Error('no mail')), slow];
    const { table, stored } = await created(createMachine({ on: { GO: { actions } } }));
    await stored.send('1', { type: 'GO' });
    expect(ended).toHaveBeenCalledTimes(1);
    expect(table.errors).toEqual([new Error('no mail')]);
  });

  describe('that throw', () => {
    async function paying() {
      const charge = vi.fn(async () => {});
      const states = {
        cart: { on: { PAY: { target: 'paying', actions: () => JSON.parse('{') } } },
        paying: { invoke: { id: 'charge', src: fromPromise(charge), onDone: 'paid' } },
        paid: {},
      };
      return { charge, ...(await created(createMachine({ initial: 'cart', states }))) };
    }

    const FAILED = { code: 'ACTION_FAILED', definite: false, cause: expect.any(SyntaxError) };

    it.each([undefined, 'refused', 'lost'] as const)('leave their promises to retry (a save %s)', async (fault) => {
      const { table, stored, charge } = await paying();
      let faults = 2;
      table.fault = ({ error }) => (error && faults-- > 0 ? fault : undefined);
      await expect(stored.send('1', { type: 'PAY' })).rejects.toMatchObject(FAILED);
      expect(table.changes.at(-1)).toMatchObject({ wakeAt: null, error: expect.stringContaining('promise "charge"') });
      table.now += 86_400_000;
      await stored.wake('1');
      expect(charge).not.toHaveBeenCalled();
      expect(await stored.retry('1')).toMatchObject({ error: null, snapshot: { value: 'paid' } });
      expect(charge).toHaveBeenCalledOnce();
    });

    it('leave their promises to retry after a transaction', async () => {
      const { table, stored, charge } = await paying();
      const deferred: (() => Promise<void>)[] = [];
      await stored.send('1', { type: 'PAY' }, { rows: table, defer: (effects) => deferred.push(effects) });
      await expect(deferred[0]?.()).rejects.toMatchObject(FAILED);
      expect([table.wakesIn('1'), charge.mock.calls]).toEqual([null, []]);
    });
  });

  it('send their events as further steps, in order, and each once', async () => {
    const note = vi.fn(({ context, event }) => [...context.notes, event.text]);
    const machine = createMachine({
      context: { notes: [] as string[] },
      on: {
        NOTE: { actions: assign({ notes: note }) },
        GO: {
          actions: async ({ self }) => {
            self.send({ type: 'NOTE', text: 'first' });
            self.send({ type: 'NOTE', text: 'second' });
            await new Promise((resolve) => setTimeout(resolve, 5));
            self.send({ type: 'NOTE', text: 'third' });
          },
        },
      },
    });
    const { stored } = await created(machine);
    expect((await stored.send('1', { type: 'GO' })).snapshot.context.notes).toEqual(['first', 'second', 'third']);
    expect(note).toHaveBeenCalledTimes(3);
  });

  it('that send without end are stopped and reported', async () => {
    const { table, stored } = await created(
      createMachine({ on: { GO: { actions: ({ self }) => self.send({ type: 'GO' }) } } }),
    );
    await stored.send('1', { type: 'GO' });
    expect(table.codes).toEqual(['STORED_BUSY']);
  });

  it('reach an actor of the app after the save, and a child within the step', async () => {
    const received = vi.fn();
    const outside = createActor(createMachine({ on: { PING: { actions: received } } })).start();
    const child = createMachine({ on: { PING: { actions: sendParent({ type: 'PONG' }) } } });
    const machine = setup({ actors: { child } }).createMachine({
      invoke: { id: 'child', src: 'child' },
      on: {
        GO: { actions: [sendTo(outside, { type: 'PING' }), sendTo('child', { type: 'PING' })] },
        PONG: { actions: assign({ hasAnswer: true }) },
      },
    });
    const { table, stored } = await created(machine);
    table.fault = () => 'refused';
    await expect(stored.send('1', { type: 'GO' })).rejects.toThrow('connection refused');
    expect(received).not.toHaveBeenCalled();
    table.fault = () => undefined;
    expect((await stored.send('1', { type: 'GO' })).snapshot.context).toEqual({ hasAnswer: true });
    expect(received).toHaveBeenCalledTimes(1);
    expect(table.changes).toHaveLength(2);
  });
});

it("runs a step in the app's transaction, and its effects only once that has committed", async () => {
  const action = vi.fn();
  const { table, stored } = await created(counterOf(action));
  const transaction = new Table();
  transaction.put('1', table.snapshotOf('1'));
  const deferred: (() => Promise<void>)[] = [];
  await stored.send('1', ADD, { rows: transaction, defer: (effects) => deferred.push(effects) });
  expect(transaction.snapshotOf('1').context.n).toBe(1);
  expect(table.snapshotOf('1').context.n).toBe(0);
  expect(action).not.toHaveBeenCalled();

  await deferred[0]?.();
  expect(action).not.toHaveBeenCalled();
  expect(table.codes).toEqual(['STORED_NOT_COMMITTED']);

  table.put('1', transaction.snapshotOf('1'));
  for (const effects of [...deferred, ...deferred]) await effects();
  expect(action).toHaveBeenCalledTimes(1);
});

describe('the effects of steps in a transaction', () => {
  async function site() {
    const charge = vi.fn(async ({ input }: { input: number }) => input);
    const mail = vi.fn();
    const machine = setup({ actors: { charge: fromPromise(charge) } }).createMachine({
      initial: 'cart',
      on: { MAIL: { actions: ({ event }) => mail(event.to) } },
      states: {
        cart: { on: { PAY: 'paying' } },
        paying: {
          invoke: { src: 'charge', input: ({ event }) => event.cents, onDone: 'paid' },
          on: { CANCEL: 'cart' },
        },
        paid: {},
      },
    });
    const { table, stored } = await created(machine);
    const deferred: (() => Promise<void>)[] = [];
    async function transact(end: 'commit' | 'rollback', ...events: AnyEventObject[]): Promise<void> {
      const rows = new Table();
      rows.put('1', table.snapshotOf('1'));
      for (const event of events) await stored.send('1', event, { rows, defer: (run) => deferred.push(run) });
      if (end === 'commit') table.put('1', rows.snapshotOf('1'));
    }
    async function runEffects() {
      for (const run of deferred) await run();
      return { mails: mail.mock.calls.flat(), charges: charge.mock.calls.map(([{ input }]) => input) };
    }
    return { table, transact, runEffects };
  }

  it('run only for the attempt that has committed', async () => {
    const { table, transact, runEffects } = await site();
    await transact('rollback', { type: 'MAIL', to: 'ann' }, { type: 'PAY', cents: 100 });
    await transact('commit', { type: 'MAIL', to: 'bob' }, { type: 'PAY', cents: 5 });
    expect(await runEffects()).toEqual({ mails: ['bob'], charges: [5] });
    expect(table.codes).toEqual(['STORED_NOT_COMMITTED', 'STORED_NOT_COMMITTED']);
    expect(table.snapshotOf('1').value).toBe('paid');
  });

  it('call a promise whose state a later step has left, as XState does, and drop its result', async () => {
    const { table, transact, runEffects } = await site();
    await transact('commit', { type: 'PAY', cents: 100 }, { type: 'CANCEL' }, { type: 'PAY', cents: 5 });
    expect(await runEffects()).toEqual({ mails: [], charges: [100, 5] });
    expect(table.changes.at(-1)?.event).toMatchObject({ output: 5 });
    expect(table.errors).toEqual([]);
  });
});

describe('a refusal', () => {
  const table = new Table();
  const { load, save } = table;
  const machine = counterOf();

  it.each<[string, object]>([
    ['load', { machine, save }],
    ['machine', { machine: {}, load, save }],
    ['plainVersion', { machine, load, save, plainVersion: 2 }],
    ['actors.pay', { machine, load, save, actors: { pay: {} } }],
    ['onCommit', { machine, load, save, onCommit: true }],
    ['onError', { machine, load, save, onError: true }],
  ])('names the invalid option %s', (name, options) => {
    expect(() => storedMachine(options as never)).toThrow(
      expect.objectContaining({ code: 'STORED_INVALID', message: expect.stringContaining(name) }),
    );
  });

  it.each<[string, object, object?]>([
    ['load', { load: () => ({ state: {}, revision: 1 }) }],
    ['load', { load: () => ({ snapshot: null }) }],
    ['save', { save: () => undefined }],
    ['defer', {}, { rows: table }],
  ])('names a mistake in %s', async (name, options, callOptions) => {
    await expect(table.open(machine, options).create('1', undefined, callOptions)).rejects.toMatchObject({
      code: 'STORED_INVALID',
      message: expect.stringContaining(name),
    });
  });

  it.each([undefined, null])('refuses the id %s before it loads a row', async (id) => {
    let loads = 0;
    const stored = table.open(machine, { load: () => void loads++ });
    const refusal = { code: 'STORED_INVALID', message: expect.stringContaining(`not ${id}`) };
    for (const method of ['get', 'create', 'wake', 'retry'] as const)
      await expect(stored[method](id as never)).rejects.toMatchObject(refusal);
    await expect(stored.send(id as never, { type: 'GO' })).rejects.toMatchObject(refusal);
    expect(loads).toBe(0);
  });

  it.each(['xstate.stop', 'xstate.done.actor.charge'])("meets XState's own event %s", async (type) => {
    const { table, stored } = await created(createMachine({ on: { '*': { actions: assign({ isTaken: true }) } } }));
    await expect(stored.send('1', { type })).rejects.toMatchObject({ code: 'STORED_INVALID', definite: true });
    expect(table.changes).toHaveLength(1);
  });

  it.each([
    [{ tenant: 'north', user: 7n }, '{"tenant":"north","user":"7"}'],
    [[{ day: 3 }], '[{"day":3}]'],
    [new URL('urn:order:7'), 'urn:order:7'],
  ])('names a row whose id is an object', async (id, name) => {
    await expect(table.open(machine).wake(id as never)).rejects.toThrow(name);
  });

  it('points to entities for a callback, which it does not start', async () => {
    const start = vi.fn();
    const listening = createMachine({ invoke: { id: 'socket', src: fromCallback(start) } });
    await expect(table.open(listening).create('1')).rejects.toMatchObject({ code: 'ENTITY_REQUIRED' });
    expect(start).not.toHaveBeenCalled();
    expect(table.rows.size).toBe(0);
  });
});
