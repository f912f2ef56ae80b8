/** @module-tag slow */
/** @module-tag core */

import { beforeEach, describe, expect, it, vi } from 'vitest';
import { type AnyStateMachine, assign, createMachine, fromCallback, fromPromise, setup } from 'xstate';
import type { EntityTable } from '../src/contract/store.ts';
import type { Entities } from '../src/index.ts';
import { openKind, reportEntity, resumeStored, type StoreAccess } from '../src/operator/index.ts';
import { TestInstances } from './instances.ts';

type Work = () => Promise<unknown>;
type Bug = 'assignment' | 'action' | undefined;

const typo = (): never => {
  throw new Error('typo');
};

/** A region that stores the result of its promise in the field `id`. */
function stepOf(id: string, work: Work, bug?: Bug) {
  const book = assign({
    [id]: ({ event }: { event: { output?: unknown; error?: unknown } }) => event.output ?? event.error,
  } as never);
  const actions = { assignment: assign(typo), action: [book, typo], none: book }[bug ?? 'none'];
  const invoke = {
    id,
    src: fromPromise(work),
    onDone: { target: 'done', actions },
    onError: { target: 'failed', actions },
  };
  return {
    initial: 'running',
    states: { running: { invoke, after: { 3600000: 'late' } }, done: {}, failed: {}, late: {} },
  };
}

const machineOf = (config: object): AnyStateMachine => createMachine({ id: 'order', context: {}, ...config } as never);
const orderOf = (work: Work, bug?: Bug) => machineOf(stepOf('charge', work, bug));
const parallelOf = (states: object) => machineOf({ type: 'parallel', states });

let test: TestInstances;
let orders: Entities;
beforeEach(() => {
  test = new TestInstances();
});

const read = async (afterMs = 0) => {
  await test.clock.advance(afterMs);
  return test.settle(orders.get('1').getSnapshot());
};

async function create(machine: AnyStateMachine, options = {}) {
  orders = await test.open('a', machine, options);
  await test.settle(orders.get('1').create(undefined));
}

async function park(machine: AnyStateMachine, options = {}) {
  await create(machine, options);
  expect((await read(90_000))?.status).toBe('parked');
}

/** Kills the process, and starts another one. */
async function deploy(machine: AnyStateMachine, options = {}) {
  await test.kill('a');
  orders = await test.open('a', machine, options);
  await test.clock.advance(10_000);
}

async function resume(options?: { discardResults: boolean }) {
  await test.settle(orders.get('1').resume(options));
  return read(90_000);
}

async function startOperator(): Promise<StoreAccess> {
  await test.start('operator');
  return {
    system: test.nodes.system('operator'),
    store: { open: async () => ({ ...(test.tables.get('order') as EntityTable), close: async () => {} }) },
    kinds: async () => ['order'],
    deployment: async () => ({
      hosts: [],
      versions: [1],
      tokens: orders.status().ownership.shards.map(({ token }) => token),
    }),
  };
}

function resumeByCommand(access: StoreAccess, discardResults: boolean) {
  const options = { by: 'ada', signal: new AbortController().signal, onProgress() {}, onFailure() {}, discardResults };
  return test.settle(openKind(access, 'order', (kind) => resumeStored(kind, '1', options)));
}

const logged = (wanted = 'ENTITY_RESULT_NOT_STORED') =>
  test.logs.filter(({ code }) => code === wanted).map(({ text }) => text);

const counter = () => {
  let calls = 0;
  return vi.fn(async () => ++calls);
};

describe.each(['assignment', 'action'] as const)('after a bug in an %s', (bug) => {
  it('an output outlasts its process, a vain resume and an overdue timer', async () => {
    const charge = counter();
    await park(orderOf(charge, bug));
    await deploy(orderOf(charge, bug));
    expect(await resume()).toMatchObject({ status: 'parked', waiting: { promises: [{ hasResult: true }] } });
    await test.clock.advance(3_600_000);
    await deploy(orderOf(charge));
    expect(await resume()).toMatchObject({ value: 'done', context: { charge: 1 }, waiting: { promises: [] } });
    expect(charge).toHaveBeenCalledOnce();
  });

  it('an error outlasts its process and a vain resume, and is not migrated', async () => {
    const charge = vi.fn(() => Promise.reject(Object.assign(new RangeError('declined'), { code: 51 })));
    await park(orderOf(charge, bug));
    charge.mockClear();
    await deploy(orderOf(charge, bug));
    expect((await resume())?.status).toBe('parked');
    await deploy(orderOf(charge), { version: 2, migrate: { 1: { actors: { charge: { output: typo } } } } });
    const snapshot = await resume();
    expect(snapshot).toMatchObject({ value: 'failed', context: { charge: { message: 'declined', code: 51 } } });
    expect(snapshot?.context.charge).toBeInstanceOf(RangeError);
    expect(charge).not.toHaveBeenCalled();
  });

  it('the output of a promise in a child machine is kept', async () => {
    const charge = counter();
    const parentOf = (bug?: Bug) =>
      setup({ actors: { payment: orderOf(charge, bug) } }).createMachine({
        id: 'order',
        invoke: { id: 'payment', src: 'payment' },
      });
    await park(parentOf(bug));
    expect((await read())?.waiting.promises).toMatchObject([{ id: 'payment/charge', hasResult: true }]);
    await deploy(parentOf());
    expect(await resume()).toMatchObject({ status: 'active', waiting: { promises: [] } });
    expect(charge).toHaveBeenCalledOnce();
  });
});

describe('while an entity restarts after a bug in an assignment', () => {
  it('a list of retrying entities says that the call has its result', async () => {
    await park(orderOf(counter(), 'assignment'));
    await test.settle(orders.get('1').resume());
    await test.clock.advance(1_000);
    const { value } = await test.settle(orders.list({ trouble: 'retrying' })[Symbol.asyncIterator]().next());
    expect(value).toMatchObject({ id: '1', retrying: [{ id: 'charge', hasResult: true }] });
  });

  it('an output outlasts a crash before the entity is parked', async () => {
    const charge = counter();
    await create(orderOf(charge, 'assignment'));
    await test.clock.advance(20);
    await deploy(orderOf(charge));
    expect([(await read())?.value, charge.mock.calls.length]).toEqual(['done', 1]);
  });
});

it('an error is stored in the write that parks its entity', async () => {
  await create(orderOf(() => test.sleep(10).then(() => Promise.reject(new Error('no'))), 'assignment'));
  const table = test.tables.get('order') as Required<EntityTable>;
  const commit = vi.spyOn(table, 'commit');
  await read(90_000);
  const writes = commit.mock.calls.flatMap(([each]) => each);
  const hasResult = writes.map(({ data }) => Buffer.from(data ?? []).includes('arrived'));
  expect(hasResult).toContain(true);
  expect(hasResult).toEqual(writes.map(({ status }) => status === 'parked'));
});

it('a promise without onError is called again after resume', async () => {
  const charge = vi.fn<Work>(() => Promise.reject(new Error('down')));
  const machine = machineOf({ invoke: { src: fromPromise(charge) } });
  await park(machine);
  expect(logged('ENTITY_PARKED')).toEqual([expect.not.stringContaining('discardResults')]);
  charge.mockClear().mockResolvedValue(1);
  expect([(await resume())?.status, charge.mock.calls.length, logged()]).toEqual(['active', 1, []]);
});

it('an onError that throws parks its entity without another call', async () => {
  const charge = vi.fn<Work>().mockRejectedValueOnce(new Error('down')).mockResolvedValue(1);
  await create(machineOf({ invoke: { src: fromPromise(charge), onError: { actions: typo } } }));
  expect([(await read(90_000))?.status, charge.mock.calls.length]).toEqual(['parked', 1]);
});

it('the log names discardResults whenever an entity is parked with a result', async () => {
  await park(orderOf(counter(), 'assignment'));
  await deploy(orderOf(counter(), 'assignment'));
  await resume();
  const advice = expect.stringMatching(/result of "charge" is kept.*discardResults.*typo/);
  expect(logged('ENTITY_PARKED')).toEqual([advice, advice]);
});

it('a kept result precedes the event that a callback sends as it starts', async () => {
  const charge = counter();
  await park(orderOf(charge, 'assignment'));
  const invoke = { src: fromCallback(({ sendBack }) => sendBack({ type: 'CANCEL' })) };
  const { initial, states } = stepOf('charge', charge);
  await deploy(
    machineOf({ invoke, initial, states: { ...states, running: { ...states.running, on: { CANCEL: 'late' } } } }),
  );
  expect((await resume())?.value).toBe('done');
});

describe('the output of another promise', () => {
  const start = async (mailMs: number, options = {}) => {
    const charge = counter();
    const mail = vi.fn(() => test.sleep(mailMs).then(() => 'sent'));
    const of = (bug?: Bug) => parallelOf({ mail: stepOf('mail', mail), charge: stepOf('charge', charge, bug) });
    await park(of('assignment'), options);
    return async () => {
      await deploy(of());
      expect((await resume())?.context).toEqual({ charge: 1, mail: 'sent' });
      expect([charge.mock.calls.length, mail.mock.calls.length]).toEqual([1, 1]);
    };
  };

  it.each([
    ['restarts', 5_000],
    ['is parked', 100_000],
  ])('is kept if it arrives while the entity %s', async (_, mailMs) => {
    const checkFix = await start(mailMs);
    await test.clock.advance(20_000);
    expect((await read())?.waiting.promises).toMatchObject([{ hasResult: true }, { hasResult: true }]);
    await checkFix();
  });

  it('is kept if the parked entity has left memory', async () => {
    const checkFix = await start(150_000, { maxActive: 1 });
    await test.settle(orders.get('other').getSnapshot());
    await test.clock.advance(30_000);
    expect(orders.status().active).toBe(0);
    await test.clock.advance(40_000);
    await checkFix();
  });

  it('is kept if its first write fails', async () => {
    const checkFix = await start(100_000);
    const fault = vi.fn().mockReturnValueOnce('refused');
    test.storeFault = (_, method) => (method === 'commit' ? fault() : undefined);
    await test.clock.advance(20_000);
    expect(fault.mock.calls.length).toBeGreaterThan(1);
    await checkFix();
  });

  it('does not answer for a new run that the first result has started', async () => {
    let calls = 0;
    const mail = () => test.sleep(1_000).then(() => ++calls);
    const of = (actions: object) => {
      const invoke = { src: fromPromise(async () => 1), onDone: { target: '#order.second', actions } };
      const { states } = stepOf('mail', mail);
      const first = { invoke: [{ ...states.running.invoke, onDone: {}, onError: {} }, invoke] };
      return machineOf({ initial: 'first', states: { first, second: stepOf('mail', mail) } });
    };
    await park(of(assign(typo)));
    await deploy(of([]));
    expect((await resume())?.context).toEqual({ mail: 2 });
  });
});

describe('a new version', () => {
  const migrate = { 1: { actors: { charge: { output: (old: number) => old * 100 } } } };

  it('converts the output once, even if it still has the bug', async () => {
    const charge = counter();
    await park(orderOf(charge, 'assignment'));
    await deploy(orderOf(charge, 'action'), { version: 2, migrate });
    expect((await resume())?.status).toBe('parked');
    await deploy(orderOf(charge), { version: 2, migrate });
    expect((await resume())?.context).toEqual({ charge: 100 });
  });

  it.each(['assignment', 'action'] as const)(
    'does not convert the output on which its own %s has failed',
    async (bug) => {
      await create(orderOf(() => new Promise(() => {})));
      const charge = vi.fn(() => test.sleep(10).then(() => 7));
      await deploy(orderOf(charge, bug), { version: 2, migrate });
      expect((await read(90_000))?.status).toBe('parked');
      await deploy(orderOf(charge), { version: 2, migrate });
      expect([(await resume())?.context, charge.mock.calls.length]).toEqual([{ charge: 7 }, 1]);
    },
  );

  it('is not stored by migrateAll, which asks for a resume', async () => {
    const charge = counter();
    await park(orderOf(charge, 'assignment'));
    await deploy(orderOf(charge), { version: 2, migrate });
    expect(await test.settle(orders.migrateAll())).toEqual({ checked: 1, migrated: 0, failed: 1 });
    expect(logged('ENTITY_NOT_MIGRATED')).toEqual([expect.stringMatching(/1 of the entities "order".*call resume/)]);
    expect((await resume())?.context).toEqual({ charge: 100 });
    expect(await test.settle(orders.migrateAll())).toMatchObject({ failed: 0 });
    expect(logged('ENTITY_NOT_MIGRATED')).toHaveLength(1);
  });

  it('that drops the actor needs the result to be discarded', async () => {
    await park(orderOf(counter(), 'assignment'));
    const dropping = { 1: { children: { charge: null }, delays: { 3600000: null } } };
    await deploy(machineOf({ initial: 'running', states: { running: {} } }), { version: 2, migrate: dropping });
    await expect(resume()).rejects.toThrow('resume with discardResults');
    expect((await resume({ discardResults: true }))?.status).toBe('active');
  });
});

describe('a result that cannot be stored', () => {
  class Declined extends Error {}

  it.each<[string, Work]>([
    ['an instance of Decimal', async () => new (class Decimal {})()],
    ['1000000 are allowed', async () => 'x'.repeat(1_000_000)],
    ['lose the class Declined', () => Promise.reject(new Declined())],
  ])('is logged with "%s", and can be discarded', async (reason, work) => {
    const charge = vi.fn(work);
    const bug = vi.fn().mockImplementation(typo);
    await park(
      machineOf({
        invoke: { id: 'charge', src: fromPromise(charge), onDone: { actions: bug }, onError: { actions: bug } },
      }),
    );
    expect(logged()).toEqual([expect.stringContaining(reason)]);
    expect((await read())?.waiting.promises[0]).not.toHaveProperty('hasResult');
    charge.mockClear().mockResolvedValue(1);
    bug.mockReset();
    expect([(await resume({ discardResults: true }))?.status, charge.mock.calls.length]).toEqual(['active', 1]);
  });
});

describe.each([
  [false, 1],
  [true, 2],
])('with discardResults: %s', (discardResults, receipt) => {
  const start = async () => {
    const book = vi.fn((): object => typo());
    const onDone = { actions: [assign(book), assign({ charge: ({ event }) => event.output })] };
    await park(machineOf({ invoke: { id: 'charge', src: fromPromise(counter()), onDone } }));
    book.mockReturnValue({});
  };

  it(`resume gets the result of call ${receipt}, also from another instance`, async () => {
    await start();
    orders = await test.open('b', machineOf({ invoke: { id: 'charge', src: fromPromise(typo) } }), { host: false });
    expect((await resume({ discardResults }))?.context).toEqual({ charge: receipt });
  });

  it(`the command gets the result of call ${receipt}`, async () => {
    await start();
    const access = await startOperator();
    const report = await test.settle(openKind(access, 'order', (kind) => reportEntity(kind, '1', { last: 0 })));
    expect([report.committed, report.waiting.promises]).toMatchObject([undefined, [{ hasResult: true }]]);
    await resumeByCommand(access, discardResults);
    await read();
    expect((await read(1_000))?.context).toEqual({ charge: receipt });
  });
});

describe.each(['assignment', 'action'] as const)('a discard before the fix of an %s', (bug) => {
  it.each([
    ['resume', 'the same process', 0],
    ['resume', 'the same process', 10],
    ['resume', 'a new process', 0],
    ['resume', 'a new version', 0],
    ['resume', 'a new version', 10],
    ['the command', 'the same process', 0],
    ['the command', 'a new process', 10],
  ])('by %s in %s makes one call of %i ms, and keeps its result', async (way, place, callMs) => {
    const count = counter();
    const charge = callMs ? () => test.sleep(callMs).then(count) : count;
    const options = place === 'a new version' ? { version: 2, migrate: { 1: {} } } : {};
    await park(orderOf(charge, bug));
    if (place !== 'the same process') await deploy(orderOf(charge, bug), options);
    if (way === 'resume') await resume({ discardResults: true });
    else await resumeByCommand(await startOperator(), true);
    await read();
    const parked = { status: 'parked', waiting: { promises: [{ hasResult: true }] } };
    expect([await read(90_000), count.mock.calls.length]).toMatchObject([parked, 2]);
    expect(await resume()).toMatchObject(parked);
    await deploy(orderOf(charge), options);
    expect([(await resume())?.context, count.mock.calls.length]).toEqual([{ charge: 2 }, 2]);
  });
});
