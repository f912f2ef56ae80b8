import {
  address,
  defineProtocol,
  isSynodError,
  type Message,
  senderOf,
  sendToActor,
  type TraceRecord,
} from '@synod/protocol';
import { Observable } from 'rxjs';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import {
  assign,
  createMachine,
  emit,
  fromCallback,
  fromObservable,
  fromPromise,
  fromTransition,
  log,
  sendParent,
  sendTo,
  setup,
  spawnChild,
} from 'xstate';
import { createMemoryNetwork, createSystem, createVirtualClock, type SystemOptions } from '../src/index.ts';
import { ofType, traced } from './support.ts';

const event = (type: string, fields: object = {}) => ({ type, ...fields }) as Message;

/** A traced system that ends with its test. */
async function started(options: Partial<SystemOptions> = {}) {
  const all = await traced(options);
  onTestFinished(() => all.system.shutdown());
  return all;
}

describe('a machine of XState', () => {
  it('gets an input without a prototype unchanged, if it runs as an actor of XState', async () => {
    const { system } = await started();
    const input = Object.assign(Object.create(null), { tea: 2 });
    const stock = createMachine({
      context: ({ input }) => ({ items: Object.keys(input as object) }),
      invoke: { src: fromCallback(() => {}) },
    });
    expect((await system.spawn('stock', stock, { input })).getSnapshot().context.items).toEqual(['tea']);
  });

  it('invokes a promise with its input, and receives its output', async () => {
    const order = setup({
      types: { context: {} as { cart: string[]; receipt?: string }, input: {} as { cart: string[] } },
      actors: { pay: fromPromise(async ({ input }: { input: string[] }) => `paid ${input.join()}`) },
    }).createMachine({
      context: ({ input }) => ({ cart: input.cart }),
      initial: 'cart',
      states: {
        cart: { on: { PAY: 'paying' } },
        paying: {
          invoke: {
            src: 'pay',
            input: ({ context }) => context.cart,
            onDone: { target: 'paid', actions: assign({ receipt: ({ event }) => event.output }) },
          },
        },
        paid: { type: 'final' },
      },
      output: ({ context }) => context.receipt,
    });
    const { system } = await started();
    const actor = await system.spawn('order', order, { input: { cart: ['tea'] } });
    const ended = new Promise((resolve) => system.watch(actor.address).subscribe(resolve));
    actor.send(event('PAY'));
    expect(await ended).toMatchObject({ reason: 'stopped' });
    expect(actor.getSnapshot()).toMatchObject({ status: 'done', output: 'paid tea' });
  });

  it('invokes callbacks, observables, transitions and machines, and sends to them by id and by systemId', async () => {
    const heard: string[] = [];
    const echo = fromCallback(({ receive, sendBack }) => {
      receive(({ type }) => sendBack({ type: `echo ${type}` }));
      return () => heard.push('callback ended');
    });
    const child = setup({}).createMachine({
      on: { HELLO: { actions: [sendParent({ type: 'hello from the child' }), log('heard')] } },
    });
    const machine = createMachine({
      invoke: [
        { id: 'echo', src: echo },
        { id: 'child', systemId: 'kid', src: child },
        { id: 'sum', src: fromTransition((sum: number) => sum + 1, 0) },
        {
          src: fromObservable(() => new Observable<number>((subscriber) => subscriber.next(7))),
          onSnapshot: {
            actions: ({ event }) => heard.push(`observed ${(event.snapshot as { context?: number }).context}`),
          },
        },
      ],
      on: {
        GO: {
          actions: [
            sendTo('echo', { type: 'A' }),
            sendTo(({ system }) => system.get('kid'), { type: 'HELLO' }),
            sendTo('sum', { type: 'B' }),
          ],
        },
        '*': { actions: ({ event }) => void heard.push(event.type) },
      },
    });
    const { system } = await started();
    const print = vi.spyOn(console, 'log').mockImplementation(() => {});
    onTestFinished(() => print.mockRestore());
    const actor = await system.spawn('m', machine);
    actor.send(event('GO'));
    await expect.poll(() => heard).toContain('hello from the child');
    expect(print).toHaveBeenCalledWith('heard');
    expect(heard).toEqual(['observed undefined', 'observed 7', 'echo A', 'hello from the child']);
    expect(actor.getSnapshot().children.sum?.getSnapshot()).toHaveProperty('context', 1);
    await actor.stop();
    expect(heard.at(-1)).toBe('callback ended');
  });

  it('spawns actors, in an action and in assign(), and is notified when they finish', async () => {
    const job = fromPromise(async () => 1);
    const machine = createMachine({
      context: ({ spawn }) => ({ first: spawn(job), done: 0 }),
      on: {
        MORE: { actions: spawnChild(job, { id: 'more' }) },
        'xstate.done.actor.*': { actions: assign({ done: ({ context }) => context.done + 1 }) },
      },
    });
    const { system } = await started();
    const actor = await system.spawn('m', machine);
    actor.send(event('MORE'));
    await expect.poll(() => actor.getSnapshot().context.done).toBe(2);
  });

  it('uses the clock of the system for delays', async () => {
    const clock = createVirtualClock();
    const machine = createMachine({
      entry: () => {},
      initial: 'on',
      states: { on: { after: { 3600000: 'off' }, on: { KICK: { target: 'on', reenter: true } } }, off: {} },
    });
    const { system } = await started({ clock });
    const actor = await system.spawn('m', machine);
    await clock.advance(3_000_000);
    actor.send(event('KICK'));
    await clock.advance(3_599_999);
    expect(actor.getSnapshot().value).toBe('on');
    await clock.advance(1);
    expect(actor.getSnapshot().value).toBe('off');
    expect(clock.pending).toBe(0);
  });

  it('answers requests from other nodes', async () => {
    const network = createMemoryNetwork({ serialise: true });
    const [a, b] = await Promise.all([
      started({ node: 'a', transport: network.transport() }),
      started({ node: 'b', transport: network.transport() }),
    ]);
    const types = { events: {} as Message, context: {} as { left: number } };
    const stock = setup({ types }).createMachine({
      context: { left: 3 },
      on: {
        Reserve: {
          actions: [
            assign({ left: ({ context }) => context.left - 1 }),
            () => {},
            emit(({ context, event }) => ({
              type: 'send',
              to: senderOf(event),
              message: { type: 'Left', left: context.left },
            })),
          ],
        },
      },
    });
    await b.system.spawn('stock', stock);
    expect(await a.system.ask(address('stock', 'b'), event('Reserve'))).toEqual({ type: 'Left', left: 2 });
  });

  it('sends to remote actors with sendToActor, also from its children, and knows the sender of a message', async () => {
    const network = createMemoryNetwork({ serialise: true });
    const [a, b] = await Promise.all([
      started({ node: 'a', transport: network.transport() }),
      started({ node: 'b', transport: network.transport() }),
    ]);
    type Reserve = { type: 'Reserve'; item: string };
    const stock = setup({ types: { events: {} as Reserve, context: {} as { asked: string[] } } }).createMachine({
      context: { asked: [] },
      on: {
        Reserve: {
          actions: [
            assign({ asked: ({ context, event }) => [...context.asked, event.item] }),
            sendToActor(
              ({ event }) => senderOf(event),
              ({ context }) => ({ type: 'Reserved', asked: context.asked }),
            ),
          ],
        },
      },
    });
    const child = createMachine({ entry: sendToActor('stock@b', { type: 'Reserve', item: 'milk' }) });
    const order = setup({ types: { emitted: {} as { type: 'told' } }, actors: { child } }).createMachine({
      context: { answers: [] as unknown[] },
      entry: sendToActor('stock@b', { type: 'Reserve', item: 'tea' }),
      invoke: { src: 'child' },
      on: { Reserved: { actions: assign({ answers: ({ context, event }) => [...context.answers, event.asked] }) } },
    });
    await b.system.spawn('stock', stock);
    const actor = await a.system.spawn('order', order);
    await expect.poll(() => actor.getSnapshot().context.answers).toEqual([['milk'], ['milk', 'tea']]);
  });

  it('refuses internal XState events from other nodes', async () => {
    const network = createMemoryNetwork();
    const [a, b] = await Promise.all([
      started({ node: 'a', transport: network.transport() }),
      started({ node: 'b', transport: network.transport() }),
    ]);
    const actor = await b.system.spawn(
      'm',
      createMachine({
        entry: () => {},
        on: { 'xstate.done.actor.pay': '.paid', OK: '.ok' },
        initial: 'cart',
        states: { cart: {}, paid: {}, ok: {} },
      }),
    );
    a.system.send(actor.address, event('xstate.done.actor.pay'));
    a.system.send(actor.address, event('OK'));
    await expect.poll(() => ofType(b.trace, 'drop')).toMatchObject([{ reason: 'invalid-message' }]);
    await expect.poll(() => actor.getSnapshot().value).toBe('ok');
  });

  it('is restarted from its beginning when it throws under explicit supervision, and its children end', async () => {
    const clock = createVirtualClock();
    const ended: string[] = [];
    const machine = createMachine({
      context: { count: 0 },
      invoke: { src: fromCallback(() => () => ended.push('child')) },
      on: {
        ADD: { actions: assign({ count: ({ context }) => context.count + 1 }) },
        FAIL: {
          actions: () => {
            throw new Error('no');
          },
        },
      },
    });
    const { system, trace } = await started({ clock });
    const actor = await system.spawn('m', machine, { supervision: {} });
    actor.send(event('ADD'));
    actor.send(event('FAIL'));
    await clock.advance(0);
    expect(ended).toEqual(['child']);
    await clock.advance(100);
    expect(actor.getSnapshot().context).toEqual({ count: 0 });
    expect(ofType(trace, 'crash')).toMatchObject([{ actor: 'm@n1', reason: 'no' }]);
    actor.send(event('ADD'));
    await clock.advance(0);
    expect(actor.getSnapshot().context).toEqual({ count: 1 });
  });

  it('is also supervised when a promise fails without an onError', async () => {
    const machine = createMachine({
      on: { PAY: '.paying' },
      initial: 'cart',
      states: { cart: {}, paying: { invoke: { src: fromPromise(() => Promise.reject(new Error('no card'))) } } },
    });
    const { system } = await started();
    const actor = await system.spawn('m', machine, { supervision: { onFailure: 'stop' } });
    const ended = new Promise((resolve) => system.watch(actor.address).subscribe(resolve));
    actor.send(event('PAY'));
    expect(await ended).toMatchObject({ reason: 'no card' });
  });

  it('is stopped when its transitions never end', { tags: 'exhaustive' }, async () => {
    const machine = createMachine({
      entry: () => {},
      initial: 'a',
      states: { a: { on: { GO: 'b' } }, b: { always: 'c' }, c: { always: 'b' } },
    });
    const { system } = await started();
    const actor = await system.spawn('m', machine, { supervision: { onFailure: 'stop' } });
    const ended = new Promise((resolve) => system.watch(actor.address).subscribe(resolve));
    actor.send(event('GO'));
    expect(await ended).toMatchObject({ reason: expect.stringContaining('loop of transitions') });
  });
});

describe('a protocol whose chart needs a live actor', () => {
  it.each([
    { chart: { invoke: { src: fromPromise(async () => 1) } }, says: 'invokes' },
    { chart: { entry: () => {} }, says: 'runs' },
    { chart: { on: { GO: { actions: sendParent({ type: 'x' }) } } }, says: 'sendTo()' },
  ])('is refused at spawn: $says', async ({ chart, says }) => {
    const { system } = await started();
    const machine = createMachine({ id: 'lease', initial: 'held', states: { held: chart } } as never);
    const protocol = defineProtocol({ name: 'lease', machine, messages: {} });
    const refused = await system.spawn('l', protocol).then(null, (error: unknown) => error);
    expect(isSynodError(refused, 'PROTOCOL_IMPURE')).toBe(true);
    expect(String(refused)).toContain('"lease.held"');
    expect(String(refused)).toContain(says);
  });
});

describe('the trace of a machine of XState', () => {
  /** Formats a trace record as one short line, without its time. */
  const short = ({ type, ...rest }: Record<string, unknown> & { type: string }) =>
    [
      type,
      rest.actor ?? rest.to,
      rest.event && ((rest.event as { type?: string }).type ?? rest.event),
      rest.id ?? rest.state,
    ]
      .filter((part) => part !== undefined)
      .join(' ');

  const job = fromPromise(async () => 'ok');
  const machine = setup({ actors: { job }, delays: { patience: 1_000 } }).createMachine({
    id: 'order',
    initial: 'cart',
    states: {
      cart: { on: { PAY: 'paying' } },
      paying: { after: { patience: 'cart' }, invoke: { id: 'pay', src: 'job', onDone: 'paid' } },
      paid: { entry: sendToActor('other@n1', { type: 'Paid' }), type: 'final' },
    },
  });

  it('shows its messages, steps, timers and children', async () => {
    const clock = createVirtualClock();
    const { system, trace } = await started({ clock });
    const actor = await system.spawn('order', machine);
    actor.send(event('PAY'));
    await clock.advance(0);
    expect(trace.map((record) => short(record as never))).toMatchSnapshot();
    const receive = ofType(trace, 'receive')[0];
    expect(receive).toMatchObject({
      actor: 'order@n1',
      from: 'system@n1',
      event: { type: 'PAY' },
      receivedAt: 0,
    });
    expect(receive?.id).toBe(ofType(trace, 'send')[0]?.id);
  });

  it('gives a late subscriber the machine, its children and their timers', async () => {
    const clock = createVirtualClock();
    const { system } = await started({ clock });
    const actor = await system.spawn(
      'order',
      machine.provide({ actors: { job: fromPromise(() => new Promise<string>(() => {})) } }),
    );
    actor.send(event('PAY'));
    await clock.advance(0);
    const late: string[] = [];
    system.trace$.subscribe((record) => late.push(short(record as never)));
    expect(late).toEqual([
      'spawn order@n1 paying',
      'timer.set order@n1 xstate.after.patience.order.paying',
      'spawn order.pay@n1 active',
    ]);
  });

  it('gives a timer event no sender, even after untraced messages', async () => {
    const clock = createVirtualClock();
    const system = await createSystem({ node: 'n1', clock });
    onTestFinished(() => system.shutdown());
    const actor = await system.spawn(
      'order',
      machine.provide({ actors: { job: fromPromise(() => new Promise<string>(() => {})) } }),
    );
    actor.send(event('PAY'));
    await clock.advance(0);
    const late: TraceRecord[] = [];
    system.trace$.subscribe((record) => late.push(record));
    await clock.advance(1_000);
    const received = ofType(late, 'receive').filter((record) => record.actor === actor.address);
    expect(received.map(({ event: { type }, from }) => [type, from])).toEqual([
      ['xstate.after.patience.order.paying', undefined],
    ]);
    expect(actor.getSnapshot().value).toBe('cart');
  });
});
