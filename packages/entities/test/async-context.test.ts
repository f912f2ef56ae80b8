/** @module-tag slow */

import { AsyncLocalStorage } from 'node:async_hooks';
import { afterAll, describe, expect, it } from 'vitest';
import { type AnyActorRef, assign, createMachine, fromPromise } from 'xstate';
import type { PromisePolicy } from '../src/api/types.ts';
import { type Entities, progressOf, sendToEntity } from '../src/index.ts';
import { range, TestInstances } from './instances.ts';

const scope = new AsyncLocalStorage<{ name: string }>();
const within = <T>(name: string, work: () => T): T => scope.run({ name }, work);
afterAll(() => scope.disable());

/** Each call of the promise "work" notes `LABEL: CONTEXT` in `seen`. `elsewhere` has the contexts of all other code. */
async function start(policy?: PromisePolicy, work: (label: string) => unknown = () => {}, more = {}) {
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
  const options = { ...more, ...(policy && { actors: { work: policy } }) };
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
  return { test, jobs, open, request, send, seen, elsewhere };
}

describe('the async context of a machine', () => {
  it('is that of no request, nor of the call of entities', async () => {
    const { jobs, request, send, elsewhere } = await start();
    const create = () => jobs.get('9').create({ id: 9, isBusy: true });
    const labels = ['first0', 'go1', 'go9', 'late0', 'second0'];
    expect(await request(send(0, 'TWICE'), send(2, 'TELL'), create)).toEqual(
      labels.map((each) => `${each}: undefined`),
    );
    expect([...elsewhere]).toEqual([undefined]);
  });

  it('stays empty through a queue and retries', async () => {
    const policy = { attempts: 2, concurrency: 1, rate: { calls: 1, perMs: 50 } };
    const { request, send, elsewhere } = await start(policy, () => Promise.reject(new Error('down')));
    const seen = await request(send(0, 'GO'), send(1, 'GO'));
    expect(seen).toEqual(['go0: undefined', 'go0: undefined', 'go1: undefined', 'go1: undefined']);
    expect([...elsewhere]).toEqual([undefined]);
  });

  it('is empty after a restore, whichever request causes that', async () => {
    const { test, open, request, send, seen, elsewhere } = await start(undefined, () => new Promise(() => {}));
    await request(send(0, 'GO'));
    await test.kill('a');
    const next = await open('b', 2);
    expect([...seen, ...(await request(send(0, 'NOTE', next)))].at(-1)).toBe('go0: undefined');
    expect([...elsewhere]).toEqual([undefined]);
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
    expect(seen).toEqual([undefined, undefined]);
  });
});

it.each([true, false])('says what to do about the removed option inheritAsyncContext: %s', async (value) => {
  const started = start(undefined, undefined, { inheritAsyncContext: value });
  await expect(started).rejects.toThrow(/inheritAsyncContext.*remove it.*option by/);
});
