import { getEventListeners } from 'node:events';
import { caller } from '@synod/machines/rpc';
import { createMemoryNetwork, createVirtualClock } from '@synod/runtime';
import { type Observable, Subject, tap } from 'rxjs';
import * as v from 'valibot';
import { describe, expect, expectTypeOf, it, onTestFinished } from 'vitest';
import { z } from 'zod';
import { type ConnectOptions, connect, defineInterface, RpcError, type ServeOptions, serve } from '../src/index.ts';
import { ITEMS, implement, RUNS, STOPS } from './bank.mjs';
import { all, bank, closing, connectBank, newCounters, outcomeOf, serveBank, soon, systemOn } from './support.ts';

/** A server and a client in virtual time. Messages whose types are in `lost` do not arrive. */
async function world(limits: ServeOptions = {}, options: ConnectOptions = {}) {
  const clock = createVirtualClock();
  const counters = newCounters();
  const lost = new Set<string>();
  const server = await serve(bank, implement(counters), { clock, onError() {}, ...limits });
  const client = await connect(bank, server, { clock, lose: ({ type }) => lost.has(type), ...options });
  onTestFinished(async () => {
    await Promise.all([client.close(), server.close(), clock.advance(2_000)]);
    expect(clock.pending).toBe(0);
  });
  return { clock, counters, lost, server, client, call: client.call };
}

describe('an interface', () => {
  const shop = defineInterface('shop', {
    price: { input: z.string().transform(Number), output: v.object({ cents: v.number() }), errors: ['SOLD_OUT'] },
    news: { stream: v.string() },
  });

  async function open() {
    const logged = [] as unknown[];
    const news = new Subject<string>();
    const price = (id: number) => {
      if (id === 0) throw new RpcError('SOLD_OUT', 'None is left.', { details: { id } });
      if (id === 1) throw new RpcError('DATABASE', 'secret');
      return { cents: id * 100, margin: 'secret' };
    };
    const server = await closing(serve(shop, { price, news: () => news }, { onError: (error) => logged.push(error) }));
    return { ...(await closing(connect(shop, server))).call, logged, subject: news, server };
  }

  it('types the stubs, and validates both arguments and results', async () => {
    const { price, news, logged } = await open();
    expectTypeOf(price).returns.toEqualTypeOf<Promise<{ cents: number }>>();
    expectTypeOf(news).returns.toEqualTypeOf<Observable<string>>();
    expect(await price('3')).toEqual({ cents: 300 });
    // @ts-expect-error: the argument is text
    await expect(price(3)).rejects.toMatchObject({ code: 'ARGUMENT_INVALID', ran: 'no', definite: true });
    expect(await outcomeOf(price('x'))).toBe('PROCEDURE_FAILED yes');
    expect(logged).toMatchObject([{ code: 'RESULT_INVALID' }]);
  });

  it('passes declared errors to callers, and hides the details of undeclared ones', async () => {
    const { price, logged } = await open();
    await expect(price('0')).rejects.toMatchObject({ code: 'SOLD_OUT', details: { id: 0 }, definite: false });
    await expect(price('1')).rejects.toThrow(/^The procedure failed; see the log of the server\.$/);
    expect(logged).toMatchObject([{ message: 'secret' }]);
  });

  it('passes an unsubscription on to the Observable of the procedure', async () => {
    const { news, subject } = await open();
    const subscription = news().subscribe();
    await soon(() => subject.observed).toBe(true);
    subscription.unsubscribe();
    expect(subject.observed).toBe(false);
  });

  it('is refused if it is invalid, incomplete or different from that of the server', async () => {
    const { server } = await open();
    expect(() => defineInterface('a', { b: { stream: v.any(), output: v.any() } })).toThrow(/"a\.b"/);
    await expect(serve(shop, {} as never)).rejects.toMatchObject({ code: 'PROCEDURE_MISSING' });
    await expect(connect(bank, server)).rejects.toMatchObject({ code: 'INTERFACE_UNKNOWN' });
    await expect(connect(shop, server, { maxCalls: 0 })).rejects.toMatchObject({ code: 'OPTION_INVALID' });
    const { call } = await closing(connect(defineInterface('shop', { toString: {} }), server));
    expect(await outcomeOf(call.toString())).toBe('PROCEDURE_UNKNOWN no');
  });
});

describe('a value', () => {
  it('is not affected by later mutations', async () => {
    const { call, lost, clock } = await world();
    const value = { list: [1] };
    lost.add('Call');
    const echoed = call.echo(value);
    value.list.push(2);
    lost.clear();
    await clock.advance(500);
    expect(await echoed).toEqual({ list: [1] });
  });

  it('that cannot be serialised is refused, also within a thread', async () => {
    const { call } = await world({ maxValueBytes: 100 });
    const cycle: unknown[] = [];
    cycle.push(cycle, cycle);
    for (const value of [new Date(), { a: 1n }, cycle, '\ud800', JSON.parse('{"__proto__":1}')])
      expect(await outcomeOf(call.echo(value))).toBe('NOT_SERIALISABLE no');
    expect(await outcomeOf(call.echo('€'.repeat(33)))).toBe('VALUE_TOO_LARGE no');
    expect(await call.echo('x'.repeat(98))).toHaveLength(98);
  });
});

describe('a deadline', () => {
  it.each([
    ['Bound', 'no', 0],
    ['Result', 'maybe', 1],
  ])('with a lost %s reports ran: "%s"', async (type, ran, runs) => {
    const { call, lost, clock, counters } = await world();
    lost.add(type);
    const outcome = outcomeOf(call.deposit());
    await clock.advance(10_000);
    expect([await outcome, counters[RUNS]]).toEqual([`DEADLINE_EXCEEDED ${ran}`, runs]);
  });

  it('survives a retransmission, and aborts a nested call on a second server', async () => {
    const { call, clock, counters, lost } = await world();
    const front = defineInterface('front', { pass: {} });
    const server = await closing(
      serve(front, { pass: async (_, context) => void (await call.hold(_, context)) }, { clock, onError() {} }),
    );
    const client = await closing(connect(front, server, { clock, lose: () => clock.now() === 0 }));
    lost.add('Cancel');
    const outcome = outcomeOf(client.call.pass(undefined, { timeoutMs: 800 }));
    await clock.advance(799);
    expect([counters[RUNS], counters[STOPS]]).toEqual([1, 0]);
    await clock.advance(1);
    expect([await outcome, counters[STOPS]]).toEqual(['DEADLINE_EXCEEDED maybe', 1]);
  });

  it('of Infinity lets a call run until its probes go unanswered', async () => {
    const { call, clock, counters, lost } = await world();
    const outcome = outcomeOf(call.hold(undefined, { timeoutMs: Number.POSITIVE_INFINITY }));
    await clock.advance(200_000);
    expect(counters[STOPS]).toBe(0);
    lost.add('Probe');
    await clock.advance(30_000);
    expect([await outcome, counters[STOPS]]).toEqual(['SERVER_SILENT maybe', 1]);
  });
});

it('an abort signal cancels both running and queued calls', async () => {
  const { call, counters } = await world({}, { maxCalls: 1, maxWaiting: 1 });
  const controller = new AbortController();
  await call.echo(1, controller);
  expect(getEventListeners(controller.signal, 'abort')).toEqual([]);
  const outcomes = [1, 2, 3].map(() => outcomeOf(call.hold(undefined, controller)));
  controller.abort();
  expect(await Promise.all(outcomes)).toEqual(['CANCELLED maybe', 'CANCELLED no', 'CLIENT_BUSY no']);
  expect([counters[RUNS], counters[STOPS], await call.echo(2)]).toEqual([1, 1, 2]);
});

describe('the memory of a server', () => {
  it("is freed of a result at its Ack, and of a caller's state after 30 s of silence", async () => {
    const { call, server, clock } = await world();
    await call.echo(new Uint8Array(1_000));
    expect(server.stats().keptBytes).toBeGreaterThan(1_000);
    await clock.advance(500);
    expect(server.stats()).toMatchObject({ keptBytes: 0, activities: 1 });
    await clock.advance(30_000);
    expect(server.stats().activities).toBe(0);
    expect(await call.deposit()).toBe(1);
  });

  it.each([{ maxActivities: 10 }, { maxKeptBytes: 90 }])(
    'stays within %o, and still no call runs twice',
    async (limit) => {
      const { call, server, clock, lost, counters } = await world(limit);
      lost.add('Result');
      const outcomes = Promise.all(Array.from({ length: 50 }, () => outcomeOf(call.deposit())));
      expect(server.stats().activities).toBeLessThanOrEqual(10);
      lost.clear();
      await clock.advance(500);
      expect([(await outcomes)[0], (await outcomes)[49], counters[RUNS]]).toEqual(['OUTCOME_UNKNOWN maybe', 50, 50]);
    },
  );

  it('is bounded by maxRunning: further calls fail with SERVER_BUSY', async () => {
    const { call } = await world({ maxRunning: 1 });
    void outcomeOf(call.hold());
    expect(await outcomeOf(call.deposit())).toBe('SERVER_BUSY no');
  });

  it('holds at most 32 unacknowledged items of a generator', async () => {
    const { call, clock, lost, counters } = await world();
    lost.add('Item');
    void outcomeOf(all(call.count(1e9)));
    await soon(() => counters[ITEMS]).toBe(32);
    await clock.advance(20_000);
    expect(counters[ITEMS]).toBe(32);
  });

  it('holds 1,024 items of an Observable, and delivers them before it fails', async () => {
    const { call } = await connectBank(await serveBank(newCounters(), { onError() {} }));
    let items = 0;
    expect(await outcomeOf(all(call.burst(1e12).pipe(tap(() => items++))))).toBe('STREAM_OVERFLOW yes');
    expect(items).toBe(1_024);
  });
});

it('a closing server refuses new calls, and aborts running ones after drainMs', async () => {
  const { call, server, clock, counters } = await world();
  const held = outcomeOf(call.hold());
  const closed = server.close();
  expect(await outcomeOf(call.deposit())).toBe('SERVER_CLOSED no');
  await clock.advance(990);
  expect(counters[STOPS]).toBe(0);
  await Promise.all([clock.advance(10), closed]);
  expect([await held, counters[STOPS]]).toEqual(['SERVER_CLOSED maybe', 1]);
});

it('the caller machine, spawned as an actor, calls a server without a stub', async () => {
  const network = createMemoryNetwork();
  await serveBank(newCounters(), { system: await systemOn('n1', network.transport()) });
  const system = await systemOn('n2', network.transport());
  const actor = await system.spawn('teller', caller, { input: { callee: 'bank@n1' } });
  const returned = new Promise((resolve) => actor.on('rpc.returned', resolve));
  actor.send({ type: 'rpc.call', procedure: 'echo', semantics: 'at-most-once', value: 7 });
  expect(await returned).toMatchObject({ value: 7 });
});
