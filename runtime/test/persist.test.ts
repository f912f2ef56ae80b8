import { defineProtocol, type Message } from '@synod/protocol';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import {
  type AnyActorRef,
  type AnyStateMachine,
  assign,
  createMachine,
  emit,
  fromPromise,
  raise,
  sendTo,
  setup,
} from 'xstate';
import {
  createMemoryStorage,
  createSystem,
  createVirtualClock,
  type LogEntry,
  type SpawnOptions,
} from '../src/index.ts';
import { ofType, traced } from './support.ts';

const event = (type: string, fields: object = {}) => ({ type, ...fields }) as Message;

/** Simulates a process that can crash and restart. Its storage and clock survive. */
function host() {
  const clock = createVirtualClock();
  const storage = createMemoryStorage();
  let end = async () => {};
  onTestFinished(() => end());
  return {
    clock,
    storage,
    async spawn<T extends AnyStateMachine>(machine: T, options: SpawnOptions = {}) {
      const all = await traced({ clock, storage });
      end = () => all.system.shutdown();
      return { ...all, actor: await all.system.spawn('m', machine, { persist: true, ...options }) };
    },
    async crash(system: { kill(): Promise<void> }) {
      await clock.advance(0);
      await system.kill();
      storage.crash();
    },
  };
}

describe('a machine with persist: true', () => {
  it('resumes after a crash of its process, with errors, dates and maps intact', async () => {
    const { spawn, crash } = host();
    const machine = setup({ types: { context: {} as Record<string, unknown> } }).createMachine({
      context: {
        count: 0,
        error: new TypeError('card refused'),
        at: new Date(5),
        items: new Map([['tea', { pieces: 2 }]]),
      },
      initial: 'a',
      states: {
        a: { on: { GO: { target: 'b', actions: assign({ count: 7 }) } } },
        b: {},
      },
    });
    const first = await spawn(machine);
    first.actor.send(event('GO'));
    await crash(first.system);
    const { actor, trace } = await spawn(machine);
    const { value, context } = actor.getSnapshot();
    expect(value).toBe('b');
    expect(context).toEqual(first.actor.getSnapshot().context);
    expect(context.error).toBeInstanceOf(Error);
    expect(ofType(trace, 'spawn')).toMatchObject([{ recovered: true }]);
  });

  it('resolves spawn, and emits an event, only when the step is stored', async () => {
    const commits: (() => void)[] = [];
    const storage = createMemoryStorage({ commit: (done) => void commits.push(done) });
    const { system } = await traced({ storage });
    const machine = createMachine({
      context: { count: 0 },
      on: { GO: { actions: [assign({ count: 1 }), emit({ type: 'went' })] } },
    });
    const spawned = system.spawn('m', machine, { persist: true });
    expect(await Promise.race([spawned, new Promise((later) => setImmediate(later, 'waits'))])).toBe('waits');
    commits.shift()?.();
    const actor = await spawned;
    const emitted: unknown[] = [];
    actor.emitted$.subscribe((each) => emitted.push(each));
    actor.send(event('GO'));
    await new Promise(setImmediate);
    expect(actor.getSnapshot().context.count).toBe(1);
    expect(emitted).toEqual([]);
    commits.shift()?.();
    await new Promise(setImmediate);
    expect(emitted).toEqual([{ type: 'went' }]);
    await system.kill();
  });

  it('waits for the rest of a delay, counting the time that the process was down', async () => {
    const { clock, spawn, crash } = host();
    const machine = createMachine({ initial: 'on', states: { on: { after: { 1000: 'off' } }, off: {} } });
    const first = await spawn(machine);
    await clock.advance(300);
    await crash(first.system);
    await clock.advance(300);
    const second = await spawn(machine);
    await clock.advance(399);
    expect(second.actor.getSnapshot().value).toBe('on');
    await crash(second.system);
    const third = await spawn(machine);
    await clock.advance(1);
    expect(third.actor.getSnapshot().value).toBe('off');
    await crash(third.system);
    expect((await spawn(machine)).actor.getSnapshot().value).toBe('off');
  });

  it('fires delays that expired during the downtime at once, in order', async () => {
    const { clock, spawn, crash } = host();
    const machine = createMachine({
      context: { heard: [] as string[] },
      entry: [raise({ type: 'late' }, { delay: 900 }), raise({ type: 'soon' }, { delay: 100 })],
      on: { '*': { actions: assign({ heard: ({ context, event }) => [...context.heard, event.type] }) } },
    });
    await crash((await spawn(machine)).system);
    await clock.advance(5_000);
    const { actor } = await spawn(machine);
    await clock.advance(0);
    expect(actor.getSnapshot().context.heard).toEqual(['soon', 'late']);
  });

  it('starts an invoked promise again, with its input', async () => {
    const { clock, spawn, crash } = host();
    const calls: unknown[] = [];
    const answers: ((answer: string) => void)[] = [];
    const pay = fromPromise<string, unknown>(({ input }) => {
      calls.push(input);
      return new Promise((resolve) => answers.push(resolve));
    });
    const machine = setup({ actors: { pay } }).createMachine({
      initial: 'paying',
      states: { paying: { invoke: { src: 'pay', input: { amount: 3 }, onDone: 'paid' } }, paid: {} },
    });
    await crash((await spawn(machine)).system);
    const { actor } = await spawn(machine);
    expect(calls).toEqual([{ amount: 3 }, { amount: 3 }]);
    answers[0]?.('too late');
    await clock.advance(0);
    expect(actor.getSnapshot().value).toBe('paying');
    answers[1]?.('ok');
    await clock.advance(0);
    expect(actor.getSnapshot().value).toBe('paid');
  });

  it('restores its descendants and their timers', async () => {
    const { clock, spawn, crash } = host();
    const leaf = createMachine({
      context: { ticks: 0 },
      initial: 'on',
      states: {
        on: {
          after: {
            100: { target: 'on', reenter: true, actions: assign({ ticks: ({ context }) => context.ticks + 1 }) },
          },
        },
      },
    });
    const branch = setup({ actors: { leaf } }).createMachine({ invoke: { src: 'leaf', id: 'leaf' } });
    const root = setup({ actors: { branch }, types: { context: {} as { branches: never[] } } }).createMachine({
      context: { branches: [] },
      on: {
        ADD: { actions: assign({ branches: ({ context, spawn }) => [...context.branches, spawn('branch') as never] }) },
      },
    });
    const ticks = (actor: { getSnapshot(): unknown }) =>
      (actor.getSnapshot() as { context: { branches: never[] } }).context.branches.map(
        (each) => (each as AnyActorRef).getSnapshot().children.leaf.getSnapshot().context.ticks,
      );
    const first = await spawn(root);
    first.actor.send(event('ADD'));
    await clock.advance(250);
    await crash(first.system);
    const { actor } = await spawn(root);
    await clock.advance(50);
    expect(ticks(actor)).toEqual([3]);
    // A second child spawned without an id must not replace the restored one.
    actor.send(event('ADD'));
    await clock.advance(100);
    expect(ticks(actor)).toEqual([4, 1]);
    expect(Object.keys(actor.getSnapshot().children)).toEqual(['branch#1', 'branch#2']);
  });

  it('does not start again if it had finished', async () => {
    const { spawn, crash } = host();
    const machine = createMachine({
      initial: 'a',
      states: { a: { on: { END: 'b' } }, b: { type: 'final' } },
      output: 42,
    });
    const first = await spawn(machine);
    first.actor.send(event('END'));
    await crash(first.system);
    expect((await spawn(machine)).actor.getSnapshot()).toMatchObject({ status: 'done', output: 42 });
  });

  it('resumes from its last stored step after an error', async () => {
    const { clock, spawn } = host();
    const fail = () => {
      throw new Error('no');
    };
    const machine = createMachine({
      context: { count: 0 },
      on: { ADD: { actions: assign({ count: ({ context }) => context.count + 1 }) }, FAIL: { actions: fail } },
    });
    const { actor } = await spawn(machine);
    actor.send(event('ADD'));
    actor.send(event('FAIL'));
    await clock.advance(200);
    expect(actor.getSnapshot().context.count).toBe(1);
  });

  it.each([
    { what: 'a function', context: { cart: { items: [1, () => {}] } }, place: 'context.cart.items[1]' },
    { what: 'an instance of URL', context: { page: new URL('https://example.org') }, place: 'context.page' },
    { what: 'a symbol', context: { names: new Set([Symbol()]) }, place: 'context.names[0]' },
  ])('is refused when its context holds $what, with the path', async ({ what, context, place }) => {
    const { spawn } = host();
    await expect(spawn(createMachine({ context: context as object }))).rejects.toMatchObject({
      code: 'NOT_SERIALISABLE',
      message: expect.stringMatching(new RegExp(`${place.replace(/[.[\]]/g, '\\$&')} holds .*${what}`)),
    });
  });

  it('is refused if a child has no named logic, or a stored child is no longer defined', async () => {
    const { spawn } = host();
    const inline = createMachine({
      context: ({ spawn }) => ({
        ref: spawn(
          fromPromise(async () => 1),
          { id: 'pay' },
        ),
      }),
    });
    await expect(spawn(inline)).rejects.toMatchObject({ code: 'NOT_SERIALISABLE', details: { actor: 'pay' } });
    const child = createMachine({});
    const chart = { invoke: { src: 'child', id: 'c' }, initial: 'a', states: { a: {} } } as const;
    const named = setup({ actors: { child } }).createMachine(chart);
    const other = host();
    await other.crash((await other.spawn(named)).system);
    await expect(other.spawn(createMachine({ initial: 'x', states: { x: {} } }))).rejects.toMatchObject({
      code: 'SNAPSHOT_MISMATCH',
    });
  });

  it('is refused if it is a protocol', async () => {
    const { spawn } = host();
    const protocol = defineProtocol({ name: 'p', machine: createMachine({}), messages: {} });
    await expect(spawn(protocol as never)).rejects.toMatchObject({ code: 'PERSIST_REFUSED' });
  });

  it('keeps a delayed message to a child', async () => {
    const { clock, spawn, crash } = host();
    const child = createMachine({ initial: 'a', states: { a: { on: { GO: 'b' } }, b: {} } });
    const machine = setup({ actors: { child } }).createMachine({
      invoke: { src: 'child', id: 'c' },
      on: { GO: { actions: sendTo('c', { type: 'GO' }, { delay: 50 }) } },
    });
    const first = await spawn(machine);
    first.actor.send(event('GO'));
    await crash(first.system);
    const { actor } = await spawn(machine);
    await clock.advance(50);
    expect(actor.getSnapshot().children.c?.getSnapshot()).toMatchObject({ value: 'b' });
  });
});

describe('a shutdown', () => {
  const counter = createMachine({
    context: { count: 0 },
    on: { ADD: { actions: assign({ count: ({ context }) => context.count + 1 }) } },
  });

  it.each([100, 3_000])('stores all %i events of the mailbox', async (count) => {
    const { spawn } = host();
    const { actor, system } = await spawn(counter);
    for (let sent = 0; sent < count; sent++) actor.send({ type: 'ADD' });
    await system.shutdown();
    expect((await spawn(counter)).actor.getSnapshot().context).toEqual({ count });
  });

  it('logs the events that came too late', async () => {
    const logs: LogEntry[] = [];
    const options = { clock: createVirtualClock(), storage: createMemoryStorage() };
    const system = await createSystem({ ...options, node: 'a', log: (entry) => logs.push(entry) });
    const again = () => actor.send({ type: 'AGAIN' });
    const endless: AnyStateMachine = createMachine({ on: { AGAIN: { actions: again } } });
    const actor = await system.spawn('m', endless, { persist: true });
    again();
    await system.shutdown();
    expect(logs).toMatchObject([{ code: 'EVENTS_DROPPED', text: expect.stringContaining('"AGAIN"') }]);
  });
});

describe('the output of a promise whose onDone fails', () => {
  const HOUR = 3_600_000;

  /** `take` runs within the step, and `act` after it is stored. Both fail until `fix` is called. */
  function order(where: 'take' | 'act' = 'take', output: () => object = () => ({ ids: [7] })) {
    const charge = vi.fn(async () => output());
    let isFixed = false;
    const fail = (place: string) => {
      if (!isFixed && place === where) throw new Error('a bug');
    };
    const take = assign(({ event }) => {
      const id = event.output.ids.shift();
      fail('take');
      return { id };
    });
    const machineWith = (more: object = {}): AnyStateMachine =>
      createMachine({
        context: {},
        initial: 'paying',
        states: {
          paying: {
            invoke: { src: fromPromise(charge), onDone: { target: 'paid', actions: [take, () => fail('act')] } },
            after: { [2 * HOUR]: 'late' },
          },
          paid: { on: { AGAIN: 'paying' } },
          late: {},
        },
        ...more,
      } as never);
    const fix = () => {
      isFixed = true;
    };
    return { charge, machineWith, fix };
  }

  class Receipt {
    ids = [7, 7];
  }

  it.each(['take', 'act'] as const)('is kept over restarts and a resume, if %s throws', async (where) => {
    const { spawn, clock } = host();
    const { charge, machineWith, fix } = order(where);
    const { system, actor } = await spawn(machineWith());
    await clock.advance(HOUR);
    expect([system.parked.length, charge.mock.calls.length]).toEqual([1, 1]);
    fix();
    await system.resume('m');
    await clock.advance(0);
    expect([actor.getSnapshot().value, actor.getSnapshot().context]).toEqual(['paid', { id: 7 }]);
    expect(charge).toHaveBeenCalledOnce();
    await actor.dispatch(event('AGAIN'));
    expect(charge).toHaveBeenCalledTimes(2);
  });

  it('precedes an overdue timer', async () => {
    const { spawn, clock } = host();
    const { machineWith, fix } = order();
    const { system, actor } = await spawn(machineWith());
    await clock.advance(3 * HOUR);
    fix();
    await system.resume('m');
    await clock.advance(0);
    expect(actor.getSnapshot().value).toBe('paid');
  });

  it('is kept even if it cannot be stored', async () => {
    const { spawn, clock } = host();
    const { charge, machineWith } = order('take', () => new Receipt());
    const { system } = await spawn(machineWith());
    await clock.advance(HOUR);
    expect([system.parked.length, charge.mock.calls.length]).toEqual([1, 1]);
  });

  it('is not given to the next run of the promise', async () => {
    const { spawn, clock, crash } = host();
    const { charge, machineWith, fix } = order();
    const { system, actor } = await spawn(machineWith());
    await clock.advance(0);
    fix();
    await clock.advance(1_000);
    charge.mockReturnValueOnce(new Promise(() => {}));
    await actor.dispatch(event('AGAIN'));
    await crash(system);
    await spawn(machineWith());
    expect(charge).toHaveBeenCalledTimes(3);
  });

  it('is taken before the promises that its failure has interrupted start again', async () => {
    const { spawn, clock } = host();
    const { machineWith, fix } = order();
    const other = vi.fn(() => new Promise(() => {}));
    const { system } = await spawn(machineWith({ invoke: { src: fromPromise(other) } }));
    await clock.advance(HOUR);
    expect(other).toHaveBeenCalledOnce();
    fix();
    await system.resume('m');
    await clock.advance(0);
    expect(other).toHaveBeenCalledTimes(2);
  });
});
