/** @module-tag slow */

import { createMemoryStorage, createSystem } from '@synod/runtime';
import { type ActorHost, HostedActor, SaveMemory, saveActor } from '@synod/statechart/internal/host';
import fc from 'fast-check';
import { describe, expect, it, vi } from 'vitest';
import { type AnyActorRef, assign, createMachine, enqueueActions, fromPromise, sendTo, setup } from 'xstate';
import { entities } from '../src/index.ts';
import { PartPacker } from '../src/values/part-packer.ts';
import { packTransient, unpackBytes } from '../src/values/values.ts';

const itemsOf = (length: number) => Array.from({ length }, (_, at) => ({ sku: `article-${at}`, tags: [at] }));

const objectsIn = (value: unknown): object[] =>
  typeof value === 'object' && value ? [value, ...Object.values(value).flatMap(objectsIn)] : [];

describe('the packer of rows', () => {
  it('gives bytes that decode as those of a whole value do, and are about as long', () => {
    const values = fc.oneof(
      fc.anything({ withMap: true, withSet: true, withDate: true, withBigInt: true, maxDepth: 2 }),
      fc.constantFrom('x'.repeat(3_000), `\ufeff${'y'.repeat(99)}`, new Uint8Array(2_500), itemsOf(150), 0x40, []),
    );
    const edit = fc.tuple(fc.constantFrom('list', 'fields', 'map'), fc.nat(400), fc.nat(30), fc.array(values));
    const property = fc.property(fc.array(edit, { minLength: 15, maxLength: 15 }), (edits) => {
      const packer = new PartPacker();
      const first: [string, unknown][] = itemsOf(300).map((item) => [item.sku, item]);
      const entries = { list: first, fields: first, map: first };
      let value: object = {};
      for (const [step, [name, at, removed, added]] of edits.entries()) {
        const next = entries[name].toSpliced(at, removed, ...added.map((item, n) => [`${step}.${n}`, item] as never));
        entries[name] = next;
        const part = name === 'list' ? next.map(([, item]) => item) : new Map(next);
        value = { ...value, step, [name]: [{ part: name === 'fields' ? Object.fromEntries(next) : part }] };
        const bytes = packer.pack(value);
        const whole = packTransient(value);
        expect(Buffer.compare(packTransient(unpackBytes(bytes)), packTransient(unpackBytes(whole)))).toBe(0);
        expect(bytes.length).toBeLessThan(1.2 * whole.length);
      }
    });
    fc.assert(property, { seed: 1, numRuns: 25 });
  });

  it('reads little of a queue that moves on, and keeps its size', () => {
    const packer = new PartPacker();
    const read = new Set<number>();
    const itemAt = (at: number) => ({
      get sku() {
        read.add(at);
        return `article-${at}`;
      },
    });
    let queue = Array.from({ length: 3_000 }, (_, at) => itemAt(at));
    for (let step = 0; step < 3; step++) packer.pack({ queue });
    for (let step = 0; step < 300; step++) {
      queue = [...queue.toSpliced(step % 2 ? 0 : (step * 97) % 3_000, 1), itemAt(3_000 + step)];
      read.clear();
      packer.pack({ queue });
      expect(read.size).toBeLessThan(900);
    }
    expect(packer.pack({ queue }).length).toBeLessThan(1.05 * packTransient({ queue }).length);
  });

  it('adds no byte to a row that is nearly full', () => {
    const packer = new PartPacker();
    const value = { items: itemsOf(50_000) };
    const { length } = packTransient(value);
    expect(length).toBeGreaterThan(900_000);
    for (let step = 0; step < 3; step++) expect(packer.pack(value)).toHaveLength(length);
  });
});

interface Context {
  items: { sku: string; tags: unknown[] }[];
  other?: unknown;
}

const child = createMachine({
  context: ({ input }: { input: unknown }) => ({ input, hits: [0] }),
  initial: 'waiting',
  states: {
    waiting: {
      after: { 1000: { guard: () => false }, 2000: 'done' },
      on: {
        HIT: { actions: assign(({ context }) => ({ hits: [...context.hits, 1] })) },
        PUSH: { actions: assign(({ context }) => ({ count: context.hits.push(2) }) as object) },
      },
    },
    done: { type: 'final' },
  },
  output: ({ context }) => context,
});

const itemAt = ({ items }: Context, at: number) => items[at % items.length] as Context['items'][number];
const change = (edit: (context: Context, at: number) => unknown) => ({
  actions: assign(({ context, event }) => ({ other: edit(context as Context, event.at) ?? context.other })) as never,
});
const ODD_VALUES = [Number.NaN, -0, 0, new Date(5), new Map([[1, {}]]), Object.create(null), new Error('no'), 'text'];

const call = fromPromise(() => new Promise(() => {}));

const parent = setup({ types: { context: {} as Context }, actors: { child, call } }).createMachine({
  context: (): Context => ({ items: itemsOf(50) }),
  on: {
    ADD: { actions: assign({ items: ({ context }) => [...context.items, ...itemsOf(1)] }) },
    SHARE: change(itemAt),
    LINK: change((context, at) => void itemAt(context, at).tags.push(itemAt(context, 3 * at + 1))),
    SET: change((context, at) => void itemAt(context, at % 3).tags.splice(0, 1, ODD_VALUES[at % ODD_VALUES.length])),
    KEEP: change((context, at) => void itemAt(context, at).tags.splice(0, 1, context.other)),
    REMOVE: change((context, at) => void context.items.splice(at, 1)),
    SPAWN: {
      actions: assign({
        other: ({ context, event: { at }, spawn }) => [
          spawn(at % 4 ? 'child' : 'call', { id: `c${at % 5}`, input: itemAt(context, at) }),
        ],
      }),
    },
    STOP: { actions: enqueueActions(({ enqueue, event }) => enqueue.stopChild(`c${event.at % 5}`)) },
    TELL: {
      actions: enqueueActions(({ enqueue, event: { at }, self }) => {
        const to = self.getSnapshot().children[`c${at % 5}`] as AnyActorRef | undefined;
        if (to) enqueue.sendTo(to, { type: at % 2 ? 'HIT' : 'PUSH' }, at % 3 ? {} : { delay: 5 });
      }),
    },
    PLAN: {
      actions: enqueueActions(({ enqueue, context, event: { at } }) => {
        enqueue.raise({ type: 'ADD', item: at % 2 ? itemAt(context, at) : { at } }, { delay: 5, id: `t${at % 4}` });
      }),
    },
    CANCEL: { actions: enqueueActions(({ enqueue, event }) => enqueue.cancel(`t${event.at % 4}`)) },
  },
});

const ignore = () => {};
const host: ActorHost = {
  defersEffects: true,
  wallTime: () => 0,
  setTimer: () => ({ cancel: ignore }),
  request: ignore,
  log: ignore,
  inspect: ignore,
};

describe('a record that shares parts with the last one', () => {
  it('equals a fresh one after changes in place, shared objects, children, timers and undos', () => {
    const types = fc.constantFrom(...Object.keys(parent.config.on ?? {}), 'FIRE', 'SPAWN');
    const steps = fc.array(fc.tuple(types, fc.nat(11), fc.nat(5)), { minLength: 40, maxLength: 40 });
    const property = fc.property(steps, (events) => {
      const tree = new HostedActor(parent, 'parent', { input: undefined }, host);
      tree.start().keep();
      const memory = new SaveMemory();
      const save = (audits: boolean, used?: SaveMemory) => {
        const notes: unknown[] = [];
        const note = (place: string) => notes.push(place);
        try {
          return { record: saveActor('a', tree, {}, [], { audits, onLoss: note, onNaN: note }, used), notes };
        } catch (error) {
          return { error: String(error) };
        }
      };
      const earlier: [record: unknown, copy: unknown][] = [];
      const check = (audits: boolean) => {
        const saved = save(audits, memory);
        const copy = structuredClone(saved);
        expect(copy).toStrictEqual(structuredClone(save(audits)));
        earlier.push([saved, copy]);
        return !saved.error;
      };
      for (const [type, at, fate] of events) {
        const timer = type === 'FIRE' ? tree.timers[at % tree.timers.length] : undefined;
        const step = timer ? tree.fire(timer, () => ({ ...timer.event })) : tree.send({ type, at } as never);
        if (!step.failure && check(fate === 1) && fate > 0) {
          tree.runEffects(step).keep();
          step.keep();
        } else tree.undo(step);
      }
      check(false);
      expect(memory.copies).toBeDefined();
      for (const [saved, copy] of earlier.slice(-8)) expect(structuredClone(saved)).toStrictEqual(copy);
    });
    fc.assert(property, { seed: 1, numRuns: 30, endOnFailure: true });
  });

  it('has new objects only on the way to a change', () => {
    const tree = new HostedActor(parent, 'parent', { input: undefined }, host);
    tree.start();
    const memory = new SaveMemory();
    const save = () => saveActor('a', tree, {}, [], { audits: true }, memory);
    for (const at of [1, 2, 4]) for (const type of ['SPAWN', 'PLAN']) tree.send({ type, at } as never);
    save();
    const before = save();
    tree.send({ type: 'TELL', at: 1 } as never);
    const { snapshot, timers } = save();
    expect(timers).toBe(before.timers);
    expect(snapshot.context).toBe(before.snapshot.context);
    const isNew = (id: string) => snapshot.children[id] !== before.snapshot.children[id];
    expect(Object.keys(snapshot.children).filter(isNew)).toEqual(['c1']);
  });
});

describe('a step of a large entity', () => {
  const counter = createMachine({
    context: () => ({ hits: 0 }),
    on: { HIT: { actions: assign({ hits: ({ context }) => context.hits + 1 }) } },
  });
  const large = setup({ actors: { child: counter } }).createMachine({
    context: { count: 0, items: itemsOf(2_000) },
    entry: enqueueActions(({ enqueue }) => {
      for (let at = 0; at < 1_000; at++) {
        enqueue.raise({ type: 'REMIND', at }, { delay: 86_400_000, id: `t${at}` });
        enqueue.spawnChild('child', { id: `c${at}` });
      }
    }),
    on: {
      REMIND: {},
      COUNT: { actions: assign({ count: ({ context }) => context.count + 1 }) },
      CANCEL: { actions: enqueueActions(({ enqueue }) => enqueue.cancel('t500')) },
      TELL: { actions: sendTo('c500', { type: 'HIT' }) },
    },
  });

  it('gives the packer few new objects, and its row restores as a whole', async () => {
    const storage = createMemoryStorage();
    const open = async () => {
      const system = await createSystem({ node: 'a', storage });
      return { system, plan: (await entities({ system, name: 'plan', machine: large })).get('1') };
    };
    const { system, plan } = await open();
    await plan.create();
    const { mock } = vi.spyOn(PartPacker.prototype, 'pack');
    await plan.send({ type: 'COUNT' });
    for (const type of ['COUNT', 'CANCEL', 'TELL']) {
      const known = new Set(objectsIn(mock.lastCall));
      await plan.send({ type });
      const objects = objectsIn(mock.lastCall);
      expect(objects.length).toBeGreaterThan(8_000);
      expect(objects.filter((each) => !known.has(each)).length, type).toBeLessThan(20);
    }
    await system.shutdown();
    const later = await open();
    const { context, waiting } = await later.plan.send({ type: 'COUNT' });
    await later.system.shutdown();
    expect(context).toEqual({ count: 3, items: itemsOf(2_000) });
    expect(waiting?.timers).toHaveLength(999);
  });
});
