import { inspect } from 'node:util';
import { deadline, dueAt } from '@synod/protocol';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { assign, createMachine, fromPromise, raise, sendParent, sendTo, setup } from 'xstate';
import { START, Table } from './rows.ts';

const HOUR = 3_600_000;

describe('a timer', () => {
  const orderOf = (onExpiry: object = {}) =>
    createMachine({
      context: { isBroken: true },
      initial: 'unpaid',
      on: { FIX: { actions: assign({ isBroken: false }) } },
      states: { unpaid: { after: { [HOUR]: 'expired' }, on: { PAY: 'paid' } }, paid: {}, expired: onExpiry },
    });

  it('fires once at wakeAt, whichever process wakes the row', async () => {
    const entry = vi.fn();
    const table = new Table();
    const orders = table.open(orderOf({ entry }));
    await orders.create('1');
    table.now += HOUR - 1;
    expect((await orders.wake('1')).snapshot.value).toBe('unpaid');
    expect(table.wakesIn('1')).toBe(1);
    table.now++;
    const results = await Promise.all([1, 2, 3].map(() => orders.wake('1')));
    expect(results.map(({ snapshot }) => snapshot.value)).toEqual(['expired', 'expired', 'expired']);
    expect(entry).toHaveBeenCalledTimes(1);
    expect(table.wakesIn('1')).toBeNull();
  });

  it('that is overdue fires before an event', async () => {
    const table = new Table();
    const orders = table.open(orderOf());
    await orders.create('1');
    table.now += 2 * HOUR;
    const result = await orders.send('1', { type: 'PAY' });
    expect(result).toMatchObject({ snapshot: { value: 'expired' }, outcome: { taken: false } });
  });

  it('of a deadline tells its step when it was due', async () => {
    const machine = setup({ delays: { end: deadline(() => START + HOUR) } }).createMachine({
      after: { end: { actions: assign({ due: ({ event }) => dueAt(event) }) } },
    });
    const table = new Table();
    await table.open(machine).create('1');
    expect(table.wakesIn('1')).toBe(HOUR);
    table.now += 5 * HOUR;
    expect((await table.open(machine).wake('1')).snapshot.context).toEqual({ due: START + HOUR });
  });

  it.each([
    ['a delay that is undefined', () => undefined],
    ['a deadline in seconds', deadline(() => START / 1_000 + 60)],
  ])('with %s fails the call, and nothing is stored', async (_, end) => {
    const table = new Table();
    const machine = setup({ delays: { end: end as never } }).createMachine({ after: { end: { actions: assign({}) } } });
    const refusal = { code: 'EVENT_REFUSED', definite: true, cause: { code: 'DELAY_INVALID' } };
    await expect(table.open(machine).create('1')).rejects.toMatchObject(refusal);
    expect(table.changes).toEqual([]);
  });

  it('whose step throws waits for retry, and events can correct the row', async () => {
    const check = vi.fn(({ context }) => (context.isBroken ? JSON.parse('{') : {}));
    const table = new Table();
    const orders = table.open(orderOf({ entry: assign(check) }));
    await orders.create('1');
    table.now += HOUR;
    for (const _ of [1, 2]) expect((await orders.wake('1')).error).toMatch(/^The timer "xstate.after.*has failed/);
    expect(check).toHaveBeenCalledTimes(1);
    expect(table.changes.at(-1)).toMatchObject({ wakeAt: null, error: expect.stringContaining('JSON') });
    expect(table.codes).toEqual(['STORED_WORK_FAILED']);

    expect(await orders.retry('1')).toMatchObject({ snapshot: { value: 'unpaid' }, error: expect.any(String) });
    expect((await orders.send('1', { type: 'FIX' })).outcome.taken).toBe(true);
    expect(await orders.retry('1')).toMatchObject({ snapshot: { value: 'expired' }, error: null });
  });

  it('that has failed ends with its state', async () => {
    const table = new Table();
    const orders = table.open(orderOf({ entry: assign(() => JSON.parse('{')) }));
    await orders.create('1');
    table.now += HOUR;
    expect(await orders.send('1', { type: 'PAY' })).toMatchObject({ snapshot: { value: 'paid' }, error: null });
  });

  it('that has failed does not hold up another one with the same type and time', async () => {
    const machine = createMachine({
      entry: ['{', '"second"'].map((json) => raise({ type: 'READ', ...{ json } }, { delay: HOUR })),
      on: { READ: { actions: assign({ read: ({ event }) => JSON.parse(event.json) }) } },
    });
    const table = new Table();
    await table.open(machine).create('1');
    table.now += HOUR;
    const { snapshot, error } = await table.open(machine).wake('1');
    expect(snapshot.context).toEqual({ read: 'second' });
    expect(error).toMatch(/^The timer "READ" has failed/);
    expect(table.wakesIn('1')).toBeNull();
  });

  it('that is due after 100 steps of a call does not cost the events of its actions', async () => {
    const types = [...Array(120).fill('ADD'), 'CLOSE', 'ADD'];
    const machine = createMachine({
      context: { n: 0 },
      entry: ({ self }) => {
        for (const type of types) self.send({ type });
      },
      on: { ADD: { actions: assign({ n: ({ context }) => context.n + 1 }) } },
      initial: 'open',
      states: { open: { on: { CLOSE: 'closing' } }, closing: { after: { 0: 'closed' } }, closed: {} },
    });
    const table = new Table();
    expect((await table.open(machine).create('1')).snapshot).toMatchObject({ value: 'closed', context: { n: 121 } });
    expect(table.codes).toEqual([]);
  });

  it('without a delay leaves an endless loop to wake after 100 steps', async () => {
    const table = new Table();
    const loop = table.open(
      createMachine({ initial: 'a', states: { a: { after: { 0: 'b' } }, b: { after: { 0: 'a' } } } }),
    );
    await loop.create('1');
    expect(table.changes).toHaveLength(100);
    expect(table.wakesIn('1')).toBe(0);
    await expect(loop.send('1', { type: 'LATE' })).rejects.toMatchObject({ code: 'STORED_BUSY' });
  });
});

describe('a promise', () => {
  const paymentOf = (charge: (args: { signal: AbortSignal }) => Promise<unknown>, invoke: object = {}, paying = {}) =>
    setup({ actors: { charge: fromPromise(charge) } }).createMachine({
      initial: 'paying',
      states: {
        paying: {
          invoke: {
            id: 'charge',
            src: 'charge',
            onDone: { target: 'paid', actions: assign({ receipt: ({ event }) => event.output }) },
            onError: { target: 'failed', actions: assign({ error: ({ event }) => event.error }) },
            ...invoke,
          },
          on: { CANCEL: 'cancelled', AGAIN: { target: 'paying', reenter: true } },
          ...paying,
        },
        paid: {},
        failed: {},
        cancelled: {},
      },
    });

  /** The effects are never run, as if the process had died after the save. */
  const DIES = { defer() {} };

  it('is called after the save, and the call waits for its result', async () => {
    const table = new Table();
    const { snapshot } = await table.open(paymentOf(async () => table.snapshotOf('1').value)).create('1');
    expect(snapshot).toMatchObject({ value: 'paid', context: { receipt: 'paying' } });
    expect(table.wakesIn('1')).toBeNull();
  });

  it('leaves no work once it has finished, even if its state stays active', async () => {
    const table = new Table();
    const payments = table.open(paymentOf(async () => 'R-1', { onDone: { actions: assign({ isPaid: true }) } }));
    await payments.create('1');
    expect((await payments.wake('1')).snapshot).toMatchObject({ value: 'paying', context: { isPaid: true } });
    expect(table.wakesIn('1')).toBeNull();
    expect(table.changes).toHaveLength(2);
  });

  it('is called again by one of several wakes after its process has died', async () => {
    const charge = vi.fn(async () => 'R-1');
    const table = new Table();
    const payments = table.open(paymentOf(charge));
    await payments.create('1', undefined, DIES);
    await payments.wake('1');
    expect(charge).not.toHaveBeenCalled();
    expect(table.wakesIn('1')).toBe(61_000);
    table.now += 61_000;
    await Promise.all([1, 2, 3].map(() => payments.wake('1')));
    expect(charge).toHaveBeenCalledTimes(1);
    expect(table.snapshotOf('1').value).toBe('paid');
  });

  it('is not called by a process whose claim has ended before its effects run', async () => {
    const charge = vi.fn(async () => 'R-1');
    const table = new Table();
    const payments = table.open(paymentOf(charge));
    const deferred: (() => Promise<void>)[] = [];
    await payments.create('1', undefined, { defer: (effects) => deferred.push(effects) });
    table.now += 61_000;
    await payments.wake('1', { defer: (effects) => deferred.push(effects) });
    await Promise.all(deferred.map((effects) => effects()));
    expect(charge).toHaveBeenCalledTimes(1);
    expect(table.snapshotOf('1').value).toBe('paid');
  });

  it('fails after 20 calls that have ended their processes', async () => {
    const table = new Table();
    const payments = table.open(paymentOf(async () => 'R-1'));
    await payments.create('1', undefined, DIES);
    for (let wakeIn = table.wakesIn('1'); wakeIn !== null; wakeIn = table.wakesIn('1')) {
      table.now += wakeIn;
      await payments.wake('1', DIES);
    }
    expect(table.changes).toHaveLength(21);
    expect(table.changes.at(-1)?.error).toContain('20 calls');
    expect((await payments.retry('1')).snapshot.value).toBe('paid');
  });

  it('is retried at wakeAt with a growing pause, and then gives its error to the machine', async () => {
    const charge = vi.fn(() => Promise.reject(new RangeError('down')));
    const table = new Table();
    const payments = table.open(paymentOf(charge), { actors: { charge: { attempts: 3, backoffMs: 100 } } });
    await payments.create('1');
    for (const pauseMs of [100, 200]) {
      expect(table.wakesIn('1')).toBe(pauseMs);
      table.now += pauseMs;
      await payments.wake('1');
    }
    expect(charge).toHaveBeenCalledTimes(3);
    expect((await payments.wake('1')).snapshot.context.error).toEqual(new RangeError('down'));
  });

  it('follows retryIf and retryAfterMs', async () => {
    const charge = vi.fn().mockRejectedValueOnce({ wait: 5_000 }).mockRejectedValue({ isFinal: true });
    const policy = {
      attempts: 9,
      retryIf: (error: unknown) => !Object(error).isFinal,
      retryAfterMs: (error: unknown) => Object(error).wait,
    };
    const table = new Table();
    const payments = table.open(paymentOf(charge), { actors: { charge: policy } });
    await payments.create('1');
    expect(table.wakesIn('1')).toBe(5_000);
    table.now += 5_000;
    expect((await payments.wake('1')).snapshot.value).toBe('failed');
  });

  it('fails after timeoutMs, and its signal is aborted', async () => {
    const signals: AbortSignal[] = [];
    const machine = paymentOf(({ signal }) => new Promise(() => signals.push(signal)));
    const { snapshot } = await new Table().open(machine, { actors: { charge: { timeoutMs: 5 } } }).create('1');
    expect(snapshot.context.error.code).toBe('ENTITY_PROMISE_TIMEOUT');
    expect(signals.map(({ aborted }) => aborted)).toEqual([true]);
  });

  it.each([
    ['CANCEL', 'cancelled'],
    ['AGAIN', 'paying'],
  ])('loses its result if %s has left its state', async (type, value) => {
    const table = new Table();
    const payments = table.open(paymentOf(() => payments.send('1', { type }, DIES).then(() => 'stale')));
    expect((await payments.create('1')).snapshot).toMatchObject({ value, context: {} });
  });

  it('does not start again after an overdue timer has left its state', async () => {
    const charge = vi.fn(async () => 'R-1');
    const table = new Table();
    const payments = table.open(paymentOf(charge, {}, { after: { [HOUR]: 'cancelled' } }));
    await payments.create('1', undefined, DIES);
    table.now += 2 * HOUR;
    expect((await payments.wake('1')).snapshot.value).toBe('cancelled');
    expect(charge).not.toHaveBeenCalled();
  });

  it('without onError is stored as failed, and retry calls it again', async () => {
    const charge = vi.fn().mockRejectedValueOnce(new Error('down')).mockResolvedValue('R-1');
    const table = new Table();
    const payments = table.open(paymentOf(charge, { onError: undefined }));
    expect((await payments.create('1')).error).toBe('The promise "charge" has failed: down');
    table.now += HOUR;
    await payments.wake('1');
    expect(charge).toHaveBeenCalledTimes(1);
    expect(table.wakesIn('1')).toBeNull();
    expect(await payments.retry('1')).toMatchObject({ snapshot: { value: 'paid' }, error: null });
  });

  it.each([
    [false, 1],
    [true, 2],
  ])('keeps its result after a bug in onDone (discardResults: %s)', async (discardResults, calls) => {
    const charge = vi.fn(async () => ({ at: new Date(START) }));
    const table = new Table();
    await table.open(paymentOf(charge, { onDone: { guard: () => JSON.parse('{') } })).create('1');
    expect(table.codes).toEqual(['STORED_WORK_FAILED']);
    const output = (old: object) => ({ ...old, isMigrated: true });
    const fixed = table.open(paymentOf(charge), { version: 2, migrate: { 1: { actors: { charge: { output } } } } });
    const { snapshot } = await fixed.retry('1', { discardResults });
    expect(snapshot.context.receipt).toEqual({ at: new Date(START), isMigrated: discardResults ? undefined : true });
    expect(charge).toHaveBeenCalledTimes(calls);
  });

  it('whose result cannot be stored is called once', async () => {
    const charge = vi.fn(async () => new URL('https://example.com'));
    const table = new Table();
    expect((await table.open(paymentOf(charge)).create('1')).error).toContain(
      'context.receipt holds an instance of URL',
    );
    expect(table.wakesIn('1')).toBeNull();
    expect(charge).toHaveBeenCalledTimes(1);
  });

  describe('whose result meets a failing save', () => {
    /** The table's clock stands still, while the pauses between the tries pass. */
    async function pay(fault: Table['fault'], onDone: object = {}) {
      vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] });
      onTestFinished(() => void vi.useRealTimers());
      const charge = vi.fn(async () => 'R-1');
      const table = new Table();
      const payments = table.open(paymentOf(charge, onDone));
      table.fault = fault;
      const created = payments.create('1');
      await vi.advanceTimersByTimeAsync(61_000);
      const result = await created;
      table.fault = () => undefined;
      table.now += HOUR;
      await payments.wake('1');
      return { result, table, payments, charge };
    }

    it.each(['refused', 'lost'] as const)('is called once, and its action runs once (%s)', async (fault) => {
      const mail = vi.fn();
      let failures = 0;
      const { result, table, charge } = await pay(
        ({ state }) => (state.value === 'paid' && failures++ < 30 ? fault : undefined),
        { onDone: { target: 'paid', actions: mail } },
      );
      expect(result).toMatchObject({ snapshot: { value: 'paid' }, error: null });
      expect([charge.mock.calls.length, mail.mock.calls.length]).toEqual([1, 1]);
      expect(table.codes).toEqual([`connection ${fault}`]);
    });

    it('is stored as failed at the end of its claim, with the result for retry', async () => {
      const { result, payments, charge } = await pay(({ state }) => (state.value === 'paid' ? 'refused' : undefined));
      expect(result.error).toBe('The promise "charge" has failed: connection refused');
      expect((await payments.retry('1')).snapshot.context).toEqual({ receipt: 'R-1' });
      expect(charge).toHaveBeenCalledTimes(1);
    });

    it('is stored as failed without a result that the database refuses', async () => {
      const { result, charge } = await pay(({ snapshot }) =>
        JSON.stringify(snapshot).includes('R-1') ? 'refused' : undefined,
      );
      expect(result.error).toContain('whose result cannot be stored');
      expect(charge).toHaveBeenCalledTimes(1);
    });

    it('is called again if the database takes nothing during the whole claim', async () => {
      const { table, charge } = await pay(({ before }) => before && 'refused');
      expect(table.snapshotOf('1').value).toBe('paid');
      expect(charge).toHaveBeenCalledTimes(2);
    });
  });

  it("is called, in its place among the actions, if a child's answer leaves its state within the step", async () => {
    const log: string[] = [];
    const stock = createMachine({ on: { RESERVE: { actions: sendParent({ type: 'RESERVED' }) } } });
    const mail = fromPromise(({ signal }) => {
      log.push('mail');
      return new Promise((_, reject) => signal.addEventListener('abort', reject));
    });
    const machine = setup({ actors: { stock, mail } }).createMachine({
      invoke: { id: 'stock', src: 'stock' },
      initial: 'cart',
      states: {
        cart: { on: { ORDER: 'ordered' } },
        ordered: {
          entry: [() => log.push('ordered'), sendTo('stock', { type: 'RESERVE' })],
          invoke: { src: 'mail' },
          on: { RESERVED: 'packing' },
        },
        packing: { entry: () => log.push('packing') },
      },
    });
    const table = new Table();
    await table.open(machine).create('1');
    expect((await table.open(machine).send('1', { type: 'ORDER' })).snapshot.value).toBe('packing');
    expect(log).toEqual(['ordered', 'mail', 'packing']);
    expect([table.wakesIn('1'), table.errors]).toEqual([null, []]);
  });

  it('is called if one overdue timer enters its state, and the next one leaves it', async () => {
    const remind = vi.fn(() => new Promise(() => {}));
    const machine = setup({ actors: { remind: fromPromise(remind) } }).createMachine({
      after: { [2 * HOUR]: '.expired' },
      initial: 'unpaid',
      states: { unpaid: { after: { [HOUR]: 'reminding' } }, reminding: { invoke: { src: 'remind' } }, expired: {} },
    });
    const table = new Table();
    const orders = table.open(machine, { actors: { remind: { timeoutMs: 1 } } });
    await orders.create('1');
    table.now += 3 * HOUR;
    expect((await orders.wake('1')).snapshot.value).toBe('expired');
    expect(remind).toHaveBeenCalledTimes(1);
  });

  it('sends its onSnapshot event when it starts, and not with each call to the row', async () => {
    const actions = vi.fn();
    const table = new Table();
    const payments = table.open(paymentOf(async () => 'R-1', { onSnapshot: { actions } }));
    const deferred: (() => Promise<void>)[] = [];
    await payments.create('1', undefined, { defer: (effects) => deferred.push(effects) });
    await payments.wake('1');
    expect(table.changes).toHaveLength(1);
    await deferred[0]?.();
    expect(actions).toHaveBeenCalledTimes(1);
  });

  it('prints and stores no credentials of its error', async () => {
    const print = vi.spyOn(console, 'error').mockImplementation(() => {});
    onTestFinished(() => print.mockRestore());
    const error = Object.assign(new Error('postgres://app:made-up-password@db/shop is down'), {
      config: { headers: { Authorization: 'Bearer made-up-token' } },
    });
    const table = new Table();
    await table
      .open(
        paymentOf(() => Promise.reject(error), { onError: undefined }),
        { onError: undefined },
      )
      .create('1');
    await vi.waitFor(() => expect(print).toHaveBeenCalled());
    const shown = inspect([print.mock.calls, table.rows], { depth: 12 });
    expect(shown).toContain('is down');
    expect(shown).not.toContain('made-up');
  });
});

it('reports the failure of a deferred action at once, although a promise of its step still runs', async () => {
  const table = new Table();
  const result = Promise.withResolvers();
  const child = createMachine({ on: { ASK: { actions: sendParent({ type: 'ANSWER' }) } } });
  const machine = createMachine(
    {
      invoke: { id: 'child', src: 'child' },
      initial: 'idle',
      states: {
        idle: { on: { GO: 'busy' } },
        busy: {
          invoke: { src: 'work' },
          initial: 'asking',
          states: { asking: { entry: sendTo('child', { type: 'ASK' }) } },
          on: { ANSWER: { actions: () => JSON.parse('planted') } },
        },
      },
    },
    { actors: { child, work: fromPromise(() => result.promise) } },
  );
  const stored = table.open(machine);
  await stored.create('1');
  const deferred: (() => Promise<void>)[] = [];
  await stored.send('1', { type: 'GO' }, { defer: (effects) => deferred.push(effects) });
  const ended = Promise.all(deferred.map((effects) => effects()));
  await expect.poll(() => table.errors).toMatchObject([{ code: 'ACTION_FAILED' }]);
  result.resolve(undefined);
  await expect(ended).rejects.toMatchObject({ code: 'ACTION_FAILED' });
  expect(table.errors).toHaveLength(1);
});

it('saves nothing for a timer that has outlasted its machine', async () => {
  const table = new Table();
  // XState cannot cancel a timer once another has taken its id.
  const later = raise({ type: 'LATER' }, { id: 'same', delay: 10 });
  const states = { open: { entry: [later, later], on: { END: 'ended' } }, ended: { type: 'final' } };
  const stored = table.open(createMachine({ initial: 'open', states } as never));
  await stored.create('1');
  await stored.send('1', { type: 'END' });
  table.now += 20;
  await stored.wake('1');
  expect(table.changes).toHaveLength(2);
});
