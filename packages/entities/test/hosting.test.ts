/** @module-tag slow */

// Tests the trace, address and restarts of an entity's machine. The snapshots record the behaviour of 0.4.0.

import { receivedAt, senderOf, sendToActor } from '@synod/protocol';
import { describe, expect, it, vi } from 'vitest';
import { type AnyEventObject, assign, createMachine, emit, fromCallback, fromPromise, log, sendTo } from 'xstate';
import { sendToEntity } from '../src/index.ts';
import { TestInstances } from './instances.ts';

const ADDRESS = 'job/1@a';
const count = assign(({ context }) => ({ n: context.n + 1 }));
const answer = sendToActor(({ event }) => senderOf(event), { type: 'PONG' });
const fail = (): never => {
  throw new Error('broken');
};

/** Opens the entity `job/1`. `config` gets a function that makes actions which write to `lines`. */
async function open(config: (say: (text: string) => () => void) => object, idleMs = 600_000) {
  const test = new TestInstances();
  // The trace computes the remaining delay of a timer with `Date.now`.
  vi.spyOn(Date, 'now').mockImplementation(() => Math.floor(test.clock.now()));
  // The answers have their own list, because their order among the other lines depends on microtasks.
  const lines = [] as string[];
  const answers = [] as string[];
  const say = (text: string) => () => void lines.push(text);
  await test.start('a', { log: ({ code, text }) => lines.push(`log ${code}: ${text}`) });
  const system = test.nodes.system('a');
  const machine = createMachine({ id: 'job', context: () => ({ n: 0 }), ...config(say) });
  const jobs = await test.open('a', machine, { shards: 1, idleMs });
  jobs.emitted$.subscribe(({ event }) => lines.push(`emitted ${event.type}`));
  const job = jobs.get('1');
  const report = (name: string, call: Promise<{ value: unknown; context: unknown } | undefined>) =>
    call.then(
      (snapshot) => answers.push(`${name}: ${JSON.stringify(snapshot && [snapshot.value, snapshot.context])}`),
      (error) => answers.push(`${name}: ${error.code}, definite: ${error.definite}, ${error.message}`),
    );
  const post = (...types: string[]) => Promise.all(types.map((type) => report(type, job.send({ type }))));
  return {
    ...{ test, system, machine, jobs, job, lines, answers, post },
    create: () => test.settle(report('create', job.create())),
    read: () => test.settle(report('read', job.getSnapshot())),
    send: (...types: string[]) => test.settle(post(...types)),
    /** Each commit takes 300 ms from now on. */
    slowDown() {
      test.storeFault = (_, method) => (method === 'commit' ? 'slow' : undefined);
    },
    /** Collects the entity's trace records without their clocks and charts. Message ids are numbered from 0. */
    trace() {
      const records = [] as string[];
      const ids = new Set<unknown>();
      system.trace$.subscribe((record) => {
        const { v, seq, node, at, clock, chart, receivedAt, id, ...rest } = record as unknown as Record<
          string,
          unknown
        >;
        if (![rest.actor, rest.from, rest.to].some((name) => String(name).startsWith('job/1'))) return;
        const stable = { ...rest, id: id && [...ids.add(id)].indexOf(id), receivedAt: receivedAt && receivedAt === at };
        records.push(JSON.stringify(stable).replace(/\\?"/g, ''));
      });
      return records;
    },
  };
}

describe('the trace, effects and answers of', () => {
  const worker = (say: (text: string) => () => void) => ({
    entry: [say('entry'), emit({ type: 'created' })],
    initial: 'idle',
    on: {
      ADD: { actions: [count, emit({ type: 'added' }), say('action')] },
      REFUSE: { actions: [say('refused action'), assign(fail)] },
      UNDO: { actions: [count, emit({ type: 'added' }), say('action'), fail] },
      MUTATE: { actions: assign(({ context }) => ++context.n && fail()) },
      WARN: { actions: async () => fail() },
      LOST: { actions: sendToActor('nobody@a', { type: 'PING' }) },
      WORK: '.working',
      CRASH: '.crashing',
      FINISH: '.done',
    },
    states: {
      idle: {},
      working: { invoke: { id: 'work', src: fromPromise(async () => 7), onDone: 'resting' } },
      resting: { after: { 50: 'idle' } },
      crashing: { after: { 50: { actions: assign(fail) } } },
      done: { type: 'final' },
    },
  });

  it('a creation, an eviction, a restore and a deletion', async () => {
    const { test, job, lines, answers, create, send, trace } = await open(worker, 1_000);
    const records = trace();
    await create();
    await test.clock.advance(5_000);
    await send('ADD');
    await test.settle(job.delete());
    expect({ lines, answers, records }).toMatchSnapshot();
  });

  it.each([
    ['an ignored event', 'OTHER'],
    ['a promise and a timer', 'WORK'],
    ['a refusal', 'REFUSE ADD'],
    ['an undo', 'UNDO ADD'],
    ['a context that is changed in place before a throw', 'MUTATE ADD'],
    ['an async action that rejects', 'WARN'],
    ['a message to an unknown actor', 'LOST'],
    ['a final state', 'FINISH ADD'],
  ])('%s, for a late subscriber', async (_, types) => {
    const { test, lines, answers, create, send, trace } = await open(worker);
    await create();
    lines.length = answers.length = 0;
    const records = trace();
    await send(...types.split(' '));
    await test.clock.advance(100);
    expect({ lines, answers, records }).toMatchSnapshot();
  });

  it('crashes, restarts and parking', async () => {
    const { test, system, lines, answers, create, send, trace } = await open(worker);
    await create();
    await send('CRASH');
    const records = trace();
    await test.clock.advance(60);
    await send('ADD');
    await test.clock.advance(60_000);
    await send('ADD');
    expect({ lines, answers, records, parked: system.parked }).toMatchSnapshot();
  });
});

describe('the address of an entity', () => {
  it('gets replies, messages and questions, each with its sender and time', async () => {
    const seen: unknown[] = [];
    const see = assign(({ event }) => {
      seen.push([{ ...event }, senderOf(event), receivedAt(event) === test.clock.now()]);
      return {};
    });
    const CALL = { actions: [see, sendToActor('echo@a', { type: 'PING' })] };
    const on = { CALL, PONG: { actions: [see, count] }, PING: { actions: [count, answer] } };
    const { test, system, lines, answers, create, send, read } = await open(() => ({
      on,
      after: { 500: { actions: see } },
    }));
    await system.spawn('echo', createMachine({ on: { PING: { actions: [see, answer] as never } } }));
    await create();
    await send('CALL');
    await test.clock.advance(1_000);
    system.send(ADDRESS, { type: 'PONG' });
    expect(await test.settle(system.ask(ADDRESS, { type: 'PING' }))).toMatchObject({ type: 'PONG' });
    await read();
    expect({ lines, answers, seen }).toMatchSnapshot();
  });

  it('answers only after the commit, and reports a refusal to the asker or else to the log', async () => {
    const on = { PING: { actions: [count, answer] }, REFUSE: { actions: assign(fail) } };
    const { test, system, lines, create, slowDown } = await open(() => ({ on }));
    await create();
    slowDown();
    const start = test.clock.now();
    await test.settle(system.ask(ADDRESS, { type: 'PING' }));
    expect(test.clock.now() - start).toBeGreaterThan(300);
    await expect(test.settle(system.ask(ADDRESS, { type: 'REFUSE' }))).rejects.toMatchObject({ code: 'EVENT_REFUSED' });
    expect(lines).toEqual([]);
    system.send(ADDRESS, { type: 'REFUSE' });
    await test.clock.advance(1_000);
    expect(lines).toEqual([expect.stringContaining('log EVENT_REFUSED')]);
  });

  it.each(['an eviction', 'system.stop'])('is taken and can be watched until %s', async (end) => {
    const { test, system, machine, lines, answers, create, send } = await open(
      () => ({ on: { ADD: { actions: count } } }),
      1_000,
    );
    await create();
    await expect(system.spawn('job/1', machine)).rejects.toMatchObject({ code: 'NAME_TAKEN' });
    system.watch(ADDRESS).subscribe(({ actor, reason }) => lines.push(`${actor} ${reason}`));
    await send('ADD');
    await test.settle(end === 'an eviction' ? test.sleep(5_000) : system.stop('job/1'));
    await send('ADD');
    expect({ lines, answers }).toMatchSnapshot();
  });
});

it('a machine finds its child by systemId and can log, also after a restore', async () => {
  const printed = vi.spyOn(console, 'log').mockImplementation(() => {});
  const src = createMachine({ on: { HELLO: { actions: log(() => ({ n: 1 }), 'child') } } });
  const actions = [log(({ self }) => self.id), sendTo(({ system }) => system.get('aide'), { type: 'HELLO' })];
  const config = { invoke: { id: 'child', systemId: 'aide', src }, on: { GO: { actions } } };
  const { test, create, send, trace } = await open(() => config, 1_000);
  await create();
  const records = trace();
  await send('GO');
  await test.clock.advance(5_000);
  await send('GO');
  const linesOfGo = [['job/1'], ['child', { n: 1 }]];
  expect(printed.mock.calls).toEqual([...linesOfGo, ...linesOfGo]);
  // The second greeting reaches the restored child, not the one from before the eviction.
  const ofChild = records.filter((record) => /^{type:(spawn|receive),actor:job\/1\.aide@a/.test(record));
  expect(ofChild).toEqual(
    ['recovered:false', 'HELLO', 'recovered:true', 'HELLO'].map((text) => expect.stringContaining(text)),
  );
  expect({ printed: printed.mock.calls, records }).toMatchSnapshot();
});

describe('during a slow commit', () => {
  it('the events of its effects come first, then other events in order, then requests', async () => {
    let sendBack = (_: AnyEventObject) => {};
    const callback = fromCallback((args) => {
      sendBack = args.sendBack;
    });
    const actions = assign(({ context, event }) => ({ seen: [...context.seen, event.type] }));
    const { test, system, lines, answers, create, post, read, slowDown } = await open((say) => ({
      context: { seen: [] },
      invoke: [
        { src: callback },
        { id: 'work', src: fromPromise((): Promise<void> => test.sleep(150)), onDone: { actions } },
      ],
      after: { 100: { actions } },
      on: { GO: { actions: [actions, say('action'), () => sendBack({ type: 'EFFECT' })] }, '*': { actions } },
    }));
    await create();
    slowDown();
    void post('GO');
    test.clock.setTimer(() => post('EARLY'), 20);
    test.clock.setTimer(() => sendBack({ type: 'CALLBACK' }), 40);
    test.clock.setTimer(() => system.send(ADDRESS, { type: 'MESSAGE' }), 200);
    test.clock.setTimer(() => post('LATE'), 250);
    await test.clock.advance(290);
    expect(lines).not.toContain('action');
    await test.clock.advance(3_000);
    await read();
    expect({ lines, answers }).toMatchSnapshot();
  });

  it('events without effects share the next commit, and each caller gets the state after its own event', async () => {
    const { test, lines, answers, create, post, send, slowDown } = await open(() => ({
      on: { '*': { actions: count } },
    }));
    await create();
    slowDown();
    test.commits = 0;
    void post('A');
    await test.clock.advance(50);
    await send('B', 'C', 'D');
    expect({ lines, answers, commits: test.commits }).toMatchSnapshot();
  });

  it.each(['shutdown', 'kill'] as const)('a %s decides whether the waiting effects run', async (end) => {
    const { test, lines, answers, create, post, slowDown } = await open((say) => ({
      invoke: { src: fromCallback(() => say('cleanup')) },
      exit: say('exit'),
      on: { '*': { actions: [count, say('action')] } },
    }));
    await create();
    slowDown();
    void post('A', 'B');
    await test.clock.advance(50);
    await test[end]('a');
    await test.clock.advance(1_000);
    expect({ lines, answers }).toMatchSnapshot();
  });
});

it.each([
  ['an assignment', { entry: assign(fail) }],
  ['an action', { entry: [emit({ type: 'created' }), fail] }],
  ['a callback', { invoke: { id: 'child', src: fromCallback(fail) } }],
  ['a promise', { invoke: { id: 'child', src: fromPromise(async () => fail()) } }],
])('%s throws at the creation', async (_, config) => {
  const { lines, answers, create, read, trace } = await open(() => config);
  const records = trace();
  await create();
  await read();
  expect({ lines, answers, records }).toMatchSnapshot();
});

it('a callback that throws at a restore is logged, and the entity restarts and takes events', async () => {
  let starts = 0;
  const invoke = { id: 'child', src: fromCallback(() => void (++starts === 2 && fail())) };
  const on = { ADD: { actions: count } };
  const { test, jobs, machine, lines, answers, create, trace } = await open(() => ({ invoke, on }));
  await create();
  await test.settle(jobs.close());
  const records = trace();
  const reopened = await test.open('a', machine, { shards: 1 });
  await test.until(() => starts === 3);
  expect(lines).toEqual([expect.stringMatching(/^log ACTOR_CRASHED: job\/1@a failed: broken\. It restarts/)]);
  expect({ lines, answers, records }).toMatchSnapshot();
  const { status, context } = await test.settle(reopened.get('1').send({ type: 'ADD' }));
  expect({ status, context, starts }).toEqual({ status: 'active', context: { n: 1 }, starts: 3 });
});

it('promises that settle at once finish before an event that is already waiting', async () => {
  const test = new TestInstances();
  const work = (onDone: string) => ({ invoke: { src: fromPromise(async () => {}), onDone } });
  const states = { idle: { on: { GO: 'a' } }, a: work('b'), b: work('c'), c: work('d'), d: { on: { GO: 'e' } }, e: {} };
  const job = (await test.open('a', createMachine({ id: 'job', initial: 'idle', states }))).get('1');
  await test.settle(job.create());
  const answers = await test.settle(Promise.all([job.send({ type: 'GO' }), job.send({ type: 'GO' })]));
  expect(answers.map(({ value }) => value)).toEqual(['a', 'e']);
});

it('the answer to an event with an action omits the messages of the next event', async () => {
  const test = new TestInstances();
  const on = { ACT: { actions: () => {} }, TELL: { actions: sendToEntity('job', '2', { type: 'ACT' }) } };
  const job = (await test.open('a', createMachine({ id: 'job', on }))).get('1');
  await test.settle(job.create());
  const answers = await test.settle(Promise.all([job.send({ type: 'ACT' }), job.send({ type: 'TELL' })]));
  expect(answers.map(({ waiting }) => waiting?.unsent)).toEqual([0, 1]);
});

it('a refusal does not wait for the undo of the next event', async () => {
  const test = new TestInstances();
  const fail = () => expect.fail('broken');
  const blockStore = () => {
    test.storeFault = () => 'hangs';
  };
  const on = { REFUSE: { actions: assign(fail) }, UNDO: { actions: [blockStore, fail] } };
  const machine = createMachine({ id: 'job', context: {}, on });
  const job = (await test.open('a', machine)).get('1');
  await test.settle(job.create());
  test.storeFault = (_, method) => (method === 'commit' ? 'slow' : undefined);
  const [refused] = await test.settle(Promise.allSettled([job.send({ type: 'REFUSE' }), job.send({ type: 'UNDO' })]));
  expect(refused).toMatchObject({ reason: { code: 'EVENT_REFUSED', definite: true } });
});

it('an overdue timer that sends a message does not fail during a slow start of its instance', async () => {
  const test = new TestInstances();
  let updates = 0;
  let tries = 0;
  const idle = { after: { 1000: { guard: () => ++tries > 0, actions: sendToEntity('job', '1', { type: 'HELLO' }) } } };
  const machine = createMachine({ id: 'job', initial: 'idle', states: { idle } });
  await test.settle((await test.open('a', machine)).get('1').create());
  await test.shutdown('a');
  await test.clock.advance(5_000);
  test.storeFault = (_, method) => (method === 'updateOwnership' && ++updates === 2 ? 'hangs' : undefined);
  await test.open('a', machine, { leaseMs: 1_000 });
  await test.clock.advance(5_000);
  expect(tries).toBe(1);
});
