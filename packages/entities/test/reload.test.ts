import {
  createMemoryStorage,
  createSystem,
  createVirtualClock,
  createWebSocketTransport,
  type SystemOptions,
} from '@synod/runtime';
import { expect, it, onTestFinished } from 'vitest';
import { assign, createMachine, emit, fromPromise } from 'xstate';
import { type EntitiesOptions, entities, sendToEntity } from '../src/index.ts';
import { observeEntities } from '../src/observe/index.ts';
import { range, TestInstances } from './instances.ts';

const ADD = { type: 'ADD' };

const machineOf = (code: string) =>
  createMachine({
    context: { text: '' },
    on: {
      ADD: { actions: [assign({ text: ({ context }) => context.text + code }), emit({ type: code })] },
      TELL: { actions: sendToEntity('note', '1', ADD) },
    },
  });

async function start(options?: Partial<SystemOptions>) {
  const system = await createSystem({
    node: crypto.randomUUID(),
    reuse: 'reload',
    storage: createMemoryStorage(),
    ...options,
  });
  onTestFinished(() => system.shutdown());
  return system;
}

const load = async (code: string, options?: Partial<EntitiesOptions>) =>
  entities({ system: await start(), name: 'note', machine: machineOf(code), ...options });

it('keeps one system for each name, until it stops or fails to start', async () => {
  const failed = start({ seed: -1 });
  const first = start();
  const second = start();
  await expect(failed).rejects.toThrow('seed');
  const system = await first;
  expect(await second).toBe(system);
  expect(await start({ reuse: 'other' })).not.toBe(system);
  await load('a');
  void system.shutdown();
  expect(await start()).not.toBe(system);
  await expect(start({ reuse: '' })).rejects.toMatchObject({ code: 'OPTION_INVALID' });
});

it('applies the requests of an old handle once and in order while loads overlap', async () => {
  const note = (await load('a')).get('1');
  await note.create();
  let isLoading = true;
  const loads = Promise.all([load('b'), load('c')]).finally(() => (isLoading = false));
  const sent = [];
  for (let turn = 0; isLoading; turn++) {
    if (turn % 10 === 0 && sent.length < 200) sent.push(note.send(ADD));
    await (turn % 100 === 99 && new Promise(setImmediate));
  }
  await loads;
  const texts = (await Promise.all([...sent, note.send(ADD)])).map(({ context }) => context.text);
  expect(texts.map(({ length }) => length - 1)).toEqual(range(texts.length));
  expect(texts.at(-1)).toMatch(/^a+b*c+$/);
});

it('keeps the previous code if a load fails', async () => {
  const note = (await load('a')).get('1');
  await note.create();
  await expect(load('b', { shards: 0 })).rejects.toMatchObject({ code: 'ENTITY_INVALID' });
  await expect(load('c', { store: { open: () => Promise.reject(new Error('down')) } })).rejects.toThrow('down');
  await note.send(ADD);
  await load('d');
  expect((await note.send(ADD)).context.text).toBe('ad');
});

it('resumes an entity that did not fit an earlier load, but none that has failed otherwise', async () => {
  const clock = createVirtualClock();
  await start({ clock, log: () => {} });
  let runs = 0;
  const broken = { invoke: { src: fromPromise(() => Promise.reject(new Error(`run ${++runs}`))) } };
  const loadWith = (initial: string) =>
    load('a', { machine: createMachine({ initial, states: { [initial]: { on: { BREAK: 'broken' } }, broken } }) });
  const notes = await loadWith('open');
  const note = notes.get('1');
  const failed = notes.get('2');
  await Promise.all([note.create(), failed.create()]);
  await failed.send({ type: 'BREAK' });
  await clock.advance(60_000);
  expect((await failed.getSnapshot())?.status).toBe('parked');
  const runsBefore = runs;
  for (const typo of ['opne', 'opn']) {
    await loadWith(typo);
    await expect(note.send(ADD)).rejects.toMatchObject({ code: 'ENTITY_PARKED' });
  }
  await loadWith('open');
  expect(await note.send(ADD)).toMatchObject({ status: 'active', value: 'open' });
  expect([(await failed.getSnapshot())?.status, runs]).toEqual(['parked', runsBefore]);
});

it('keeps watchers, metrics and messages working, and emits each event once', async () => {
  const first = await load('a');
  const sender = (await load('x', { name: 'sender' })).get('1');
  const note = first.get('1');
  const observer = observeEntities(first);
  await Promise.all([note.create(), sender.create()]);
  const seen: string[] = [];
  const emitted: string[] = [];
  const watching = note.snapshots$.forEach(({ context }) => void seen.push(context.text));
  const waiting = note.waitFor(({ context }) => context.text === 'bb');
  first.emitted$.subscribe(({ event }) => emitted.push(`first ${event.type}`));
  const second = await load('b');
  const newObserver = observeEntities(second);
  await note.send(ADD);
  second.emitted$.subscribe(({ event }) => emitted.push(`second ${event.type}`));
  await sender.send({ type: 'TELL' });
  await waiting;
  await expect.poll(() => [seen.at(-1), ...emitted]).toEqual(['bb', 'first b', 'second b']);
  const counters = (text: string) => text.split('\n').filter((line) => /_total\{.*"note"/.test(line));
  expect(counters(await observer.metrics())).not.toEqual([]);
  expect(counters(await observer.metrics())).toEqual(counters(await newObserver.metrics()));
  await Promise.all([first.close(), expect(watching).resolves.toBeUndefined()]);
});

it('finishes a running promise that calls its own kind, without running it again', async () => {
  let runs = 0;
  let proceed = () => {};
  const gate = new Promise<void>((resolve) => (proceed = resolve));
  const src = fromPromise(async (): Promise<void> => {
    runs++;
    await gate.then(() => notes.get('2').getSnapshot());
  });
  const machine = createMachine({ initial: 'busy', states: { busy: { invoke: { src, onDone: 'idle' } }, idle: {} } });
  const notes = await load('a', { machine });
  await notes.get('1').create();
  await expect.poll(() => runs).toBe(1);
  setImmediate(proceed);
  await load('b', { machine });
  expect([(await notes.get('1').getSnapshot())?.value, runs]).toEqual(['idle', 1]);
});

it('names this process if it already has the port or the entities', async () => {
  const transport = createWebSocketTransport({ cluster: 'shop' });
  const system = await start({ reuse: undefined, transport });
  const second = createWebSocketTransport({
    cluster: 'shop',
    listen: { port: Number(new URL(String(transport.url)).port) },
  });
  await expect(start({ reuse: undefined, transport: second })).rejects.toThrow(/same process.*reuse/);
  await load('a', { system });
  await expect(load('b', { system })).rejects.toThrow(/same process.*reuse/);
});

it('lists kept messages during a reload', async () => {
  const { keptMessages } = await load('a');
  const reloaded = load('b');
  const firsts = [] as Promise<{ done?: boolean }>[];
  for (const _ of range(100)) await firsts.push(keptMessages.list().next());
  await reloaded;
  expect((await Promise.all(firsts)).every(({ done }) => done)).toBe(true);
});

const RELOADS = ['sender', 'receiver'].flatMap((first) => [
  { first, promiseMs: 0, pauseMs: 0 },
  { first, promiseMs: 3_000, pauseMs: 0 },
  { first, promiseMs: 0, pauseMs: 2_000 },
]);

it.each([false, true].flatMap((isRefused) => RELOADS.map((reload) => ({ ...reload, isRefused }))))(
  'keeps the unit of a message while a reload raises both versions: %j',
  async ({ first, promiseMs, pauseMs, isRefused }) => {
    const time = new TestInstances();
    const system = await createSystem({ node: 'a', reuse: crypto.randomUUID(), clock: time.clock });
    onTestFinished(() => system.kill());
    const cents = <T extends object>(old: T) => ({ ...old, sum: 100 * Object(old).sum });
    const open = (name: string, version: number) => {
      const machine = createMachine({
        context: { sum: 0 },
        invoke: { src: fromPromise(() => time.sleep(promiseMs)) },
        on: {
          PAY: { actions: sendToEntity('receiver', '1', { type: 'CREDIT', sum: version > 1 ? 100 : 1 }) },
          CREDIT: {
            guard: () => !isRefused,
            actions: assign({ sum: ({ context, event }) => context.sum + event.sum }),
          },
          'entity.notTaken': { actions: assign({ sum: ({ context, event }) => context.sum + event.event.sum }) },
        },
      });
      const migrate = version > 1 ? { 1: { context: cents, events: { CREDIT: cents } } } : undefined;
      return entities({ system, name, machine, version, migrate });
    };
    const kinds = { sender: (await open('sender', 1)).get('1'), receiver: (await open('receiver', 1)).get('1') };
    const second = first === 'sender' ? 'receiver' : 'sender';
    await time.settle(kinds[first as keyof typeof kinds].create());
    await time.clock.advance(10_000);
    await time.settle(kinds[second].create());
    const loaded = open(first, 2).then(async () => {
      const paid = kinds.sender.send({ type: 'PAY' });
      if (pauseMs > 0) await time.sleep(pauseMs);
      return Promise.all([paid, open(second, 2)]);
    });
    await time.clock.advance(1_000);
    await time.settle(Promise.all([loaded, kinds.sender.send({ type: 'PAY' })]));
    await time.clock.advance(30_000);
    expect((await time.settle(kinds[isRefused ? 'sender' : 'receiver'].getSnapshot()))?.context).toEqual({ sum: 200 });
  },
);
