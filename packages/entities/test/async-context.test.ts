/** @module-tag slow */

import { AsyncLocalStorage } from 'node:async_hooks';
import { setImmediate } from 'node:timers/promises';
import { setFlagsFromString } from 'node:v8';
import { runInNewContext } from 'node:vm';
import { afterAll, describe, expect, it } from 'vitest';
import { type AnyActorRef, assign, createMachine, fromPromise } from 'xstate';
import type { PromisePolicy } from '../src/api/types.ts';
import { type Entities, type EntityStore, entities, progressOf, sendToEntity } from '../src/index.ts';
import { localStore } from '../src/stores/local/index.ts';
import { range, TestInstances } from './instances.ts';

const scope = new AsyncLocalStorage<{ name: string }>();
const within = <T>(name: string, work: () => T): T => scope.run({ name }, work);
afterAll(() => scope.disable());

/** Each call of the promise "work" notes `LABEL: CONTEXT` in `seen`. `elsewhere` has the contexts of all other code. */
async function start(
  policy?: PromisePolicy,
  work: (label: string) => unknown = () => {},
  inheritAsyncContext?: boolean,
) {
  const test = new TestInstances();
  const seen = [] as string[];
  const elsewhere = new Set<unknown>();
  const look = () => void elsewhere.add(scope.getStore()?.name);
  const actions = [assign(() => look() ?? {}), look];
  const actor = fromPromise<unknown, { label: string; parent: AnyActorRef }>(async ({ input, signal }) => {
    seen.push(`${input.label}: ${scope.getStore()?.name}`);
    await test.sleep(10);
    input.parent.send({ type: 'NOTE' });
    progressOf(signal).append('x');
    return work(input.label);
  });
  const invoke = (label: string, target = 'idle') => ({
    invoke: {
      src: 'work',
      input: ({ context, self }: { context: { id: string }; self: unknown }) => ({
        label: label + context.id,
        parent: self,
      }),
      onDone: { target, actions },
      onError: { target, actions },
    },
  });
  const tell = sendToEntity('job', '1', { type: 'GO' });
  const config = {
    id: 'job',
    context: ({ input }: { input: object }) => input,
    on: { NOTE: { actions }, TELL: { actions: tell } },
    initial: 'new',
    states: {
      new: {
        always: [{ guard: ({ context }: { context: { isBusy?: true } }) => !!context.isBusy, target: 'go' }, 'idle'],
      },
      idle: { on: { GO: { target: 'go', actions }, TWICE: 'first', WAIT: 'waiting' } },
      go: invoke('go'),
      first: invoke('first', 'second'),
      second: invoke('second', 'waiting'),
      waiting: { after: { 100: { target: 'late', actions } } },
      late: invoke('late'),
    },
  };
  const machine = createMachine(config as never, { actors: { work: actor } });
  const options = { inheritAsyncContext, ...(policy && { actors: { work: policy } }) };
  const open = (node: string, version = 1) =>
    within(`app ${node}`, () => test.open(node, machine, { ...options, version })) as Promise<Entities>;
  const jobs = await open('a', 2);
  await test.settle(Promise.all(range(4).map((id) => jobs.get(`${id}`).create({ id }))));
  async function request(...calls: (() => Promise<unknown>)[]) {
    await test.settle(Promise.all(calls.map((call, at) => within(`request ${at}`, call))));
    await within('test', () => test.clock.advance(10_000));
    return seen.splice(0).sort();
  }
  const send =
    (id: number, type: string, to = jobs) =>
    () =>
      to.get(`${id}`).send({ type });
  return { test, machine, jobs, open, request, send, seen, elsewhere };
}

const own = (label: string) => range(4).map((id) => `${label}${id}: request ${id}`);

describe('the async context of a promise', () => {
  it('is that of its request, also after other promises, and that of the app after a timer', async () => {
    const { request, send, elsewhere } = await start();
    const seen = await request(...range(4).map((id) => send(id, 'TWICE')));
    expect(seen).toEqual([...own('first'), ...range(4).map((id) => `late${id}: app a`), ...own('second')]);
    expect([...elsewhere]).toEqual(['app a']);
  });

  it('is that of its own event in a batch, or of its creation', async () => {
    const { jobs, request, send } = await start();
    const create = () => jobs.get('9').getOrCreate({ id: 9, isBusy: true });
    const seen = await request(send(0, 'NOTE'), send(0, 'GO'), send(0, 'NOTE'), create, create);
    expect(seen).toEqual(['go0: request 1', 'go9: request 3']);
  });

  it('stays through a queue and retries', async () => {
    const policy = { attempts: 2, concurrency: 1, rate: { calls: 1, perMs: 50 } };
    const { request, send, elsewhere } = await start(policy, () => Promise.reject(new Error('down')));
    expect(await request(...range(4).map((id) => send(id, 'GO')))).toEqual([...own('go'), ...own('go')].sort());
    expect([...elsewhere]).toEqual(['app a']);
  });

  it("is that of the app after a message, or another instance's request", async () => {
    const { open, request, send } = await start();
    const other = await open('b');
    expect(await request(send(0, 'TELL'), send(2, 'GO', other))).toEqual(['go1: app a', 'go2: app a']);
  });

  it('is that of the app after a restore, whichever request causes that', async () => {
    const { test, open, request, send, seen } = await start(undefined, () => new Promise(() => {}));
    await request(send(0, 'GO'));
    await test.kill('a');
    const next = await open('b', 2);
    expect([...seen, ...(await request(send(0, 'NOTE', next)))].at(-1)).toBe('go0: app b');
  });

  it('is not changed by `enterWith` in another call', async () => {
    const test = new TestInstances();
    const seen: unknown[] = [];
    const src = fromPromise(async () => {
      seen.push(scope.getStore()?.name);
      scope.enterWith({ name: 'tenant' });
    });
    const machine = createMachine({
      id: 'job',
      initial: 'a',
      states: { a: { after: { 5: 'b' } }, b: { invoke: { src } } },
    });
    const jobs = await within('app', () => test.open('a', machine));
    await test.settle(Promise.all(['1', '2'].map((id) => jobs.get(id).create())));
    await test.clock.advance(100);
    expect(seen).toEqual(['app', 'app']);
  });

  it('is that of a request which has waited for a reload', async () => {
    const { test, machine, request } = await start();
    await test.start('b', { reuse: 'async-context' });
    const system = test.nodes.system('b');
    const load = (store?: EntityStore) => entities({ system, name: 'other', machine, store });
    const jobs = (await test.settle(load())) as Entities;
    const reloaded = load({ open: (options) => test.sleep(1_000).then(() => localStore().open(options)) });
    await test.clock.advance(500);
    const create = (id: number) => () => jobs.get(`${id}`).create({ id, isBusy: true });
    expect(await request(...range(4).map(create))).toEqual(own('go'));
    await reloaded;
  });

  it('is released when its promises have ended, although a timer waits', async () => {
    const { test, send } = await start();
    const values = ['TWICE', 'GO', 'WAIT', 'NOTE'].map((type, id) =>
      within('request', () => {
        void send(id, type)();
        return new WeakRef(scope.getStore() as object);
      }),
    );
    await test.clock.advance(80);
    setFlagsFromString('--expose-gc');
    await setImmediate();
    runInNewContext('gc')();
    expect(values.map((value) => value.deref())).toEqual(Array(4).fill(undefined));
  });
});

describe('inheritAsyncContext: false', () => {
  it('gives no code the context of a request, or of the call of entities', async () => {
    const { jobs, request, send, elsewhere } = await start(undefined, undefined, false);
    const create = () => jobs.get('9').create({ id: 9, isBusy: true });
    const labels = ['first0', 'go1', 'go9', 'late0', 'second0'];
    expect(await request(send(0, 'TWICE'), send(2, 'TELL'), create)).toEqual(
      labels.map((each) => `${each}: undefined`),
    );
    expect([...elsewhere]).toEqual([undefined]);
  });

  it('holds through a queue and retries', async () => {
    const policy = { attempts: 2, concurrency: 1 };
    const { request, send, elsewhere } = await start(policy, () => Promise.reject(new Error('down')), false);
    const seen = await request(send(0, 'GO'), send(1, 'GO'));
    expect(seen).toEqual(['go0: undefined', 'go0: undefined', 'go1: undefined', 'go1: undefined']);
    expect([...elsewhere]).toEqual([undefined]);
  });

  it('must be a boolean', async () => {
    await expect(start(undefined, undefined, 'no' as never)).rejects.toThrow('Invalid option inheritAsyncContext');
  });
});
