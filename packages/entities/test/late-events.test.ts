import { describe, expect, it } from 'vitest';
import {
  type AnyActorRef,
  type AnyStateMachine,
  assign,
  createMachine,
  enqueueActions,
  fromPromise,
  sendParent,
} from 'xstate';
import type { EntitiesOptions } from '../src/index.ts';
import { range, TestInstances } from './instances.ts';

const MINUTE = 60_000;
const HOUR = 60 * MINUTE;

/** A job keeps the reference that it is given. An hour after its creation, a timer loads it and enters `working`. */
async function site(workingOf: (keep: Keep) => object = byAssign, options: Partial<EntitiesOptions> = {}) {
  const t = new TestInstances();
  const refs: AnyActorRef[] = [];
  const keep: Keep = ({ self }) => refs.push(self);
  const machine: AnyStateMachine = createMachine({
    id: 'job',
    context: ({ self }: { self: AnyActorRef }) => ({ me: self, notes: [] }),
    on: {
      NOTE: { actions: assign({ notes: ({ context, event }) => [...context.notes, event.read?.() ?? event.text] }) },
      BREAK: { actions: assign(() => JSON.parse('{')) },
      END: '.ended',
    },
    initial: 'waiting',
    states: { waiting: { after: { [HOUR]: 'working' } }, working: workingOf(keep), ended: { type: 'final' } },
  } as never);
  const open = (node: string) => t.open(node, machine, { leaseMs: 10 * MINUTE, ...options });
  const jobs = await open('a');
  async function start(count = 1): Promise<AnyActorRef> {
    await t.settle(Promise.all(range(count).map((id) => jobs.get(`${id}`).create())));
    await t.clock.advance(HOUR + 1_000);
    return refs.at(-1) as AnyActorRef;
  }
  async function notesOf(id = '0', kind = jobs): Promise<unknown> {
    await t.clock.advance(1_000);
    return (await t.settle(kind.get(id).getSnapshot()))?.context.notes;
  }
  return { t, jobs, refs, open, start, notesOf };
}

type Keep = (args: { self: AnyActorRef }) => number;

const byAssign = (keep: Keep) => ({ entry: assign({ kept: keep }) });
const note = (text: unknown) => ({ type: 'NOTE', text });

describe('an event for an entity that has left memory', () => {
  it.each<[string, (keep: Keep) => object]>([
    ['assign', byAssign],
    [
      'a function that enqueue.assign gets',
      (keep) => ({ entry: enqueueActions(({ enqueue }) => enqueue.assign({ kept: keep })) }),
    ],
    ['the context', (keep) => ({ entry: assign({ kept: ({ context }) => keep({ self: context.me }) }) })],
  ])('arrives in order through a reference from %s', async (_, workingOf) => {
    const { t, jobs, start, notesOf } = await site(workingOf);
    const self = await start();
    expect(jobs.status().active).toBe(0);
    for (const text of range(3)) self.send(note(text));
    expect(await notesOf()).toEqual([0, 1, 2]);
    expect(t.logs).toEqual([]);
  });

  it('arrives long after idleMs, and again after that', async () => {
    const { t, jobs, start, notesOf } = await site((keep) => ({ entry: keep }));
    const self = await start();
    for (const text of ['first', 'second']) {
      await t.clock.advance(HOUR);
      expect(jobs.status().active).toBe(0);
      self.send(note(text));
    }
    expect(await notesOf()).toEqual(['first', 'second']);
  });

  it('arrives at a child, also through its systemId', async () => {
    const workingOf = (keep: Keep) => {
      const on = { GO: { actions: sendParent(({ event }) => note(Object(event).text)) } };
      return { invoke: { systemId: 'helper', src: createMachine({ entry: keep, on } as never) } };
    };
    const { t, jobs, start, notesOf } = await site(workingOf);
    const child = await start();
    await t.clock.advance(HOUR);
    expect(jobs.status().active).toBe(0);
    child.send({ type: 'GO', text: 'direct' });
    child.system.get('helper').send({ type: 'GO', text: 'by systemId' });
    expect(await notesOf()).toEqual(['direct', 'by systemId']);
  });

  it('may hold what cannot be stored', async () => {
    const { start, notesOf } = await site();
    (await start()).send({ type: 'NOTE', read: () => 'from a function' });
    expect(await notesOf()).toEqual(['from a function']);
  });

  it('follows the entity to another instance', async () => {
    const { t, refs, open, start, notesOf } = await site();
    await start(20);
    const other = await open('b');
    await t.clock.advance(20 * MINUTE);
    for (const self of refs) self.send(note('moved'));
    await t.clock.advance(1_000);
    expect(other.status().active).toBeGreaterThan(0);
    for (const id of range(20)) expect(await notesOf(`${id}`)).toEqual(['moved']);
  });

  it('arrives once although the answer to its commit is lost', async () => {
    const { t, start, notesOf } = await site();
    const self = await start();
    t.storeFault = (_, method) => (method === 'commit' ? 'lost' : undefined);
    self.send(note('once'));
    await t.clock.advance(MINUTE);
    t.storeFault = () => undefined;
    await t.clock.advance(MINUTE);
    expect(await notesOf()).toEqual(['once']);
  });

  it('waits while the instance has too many requests', async () => {
    const { t, jobs, refs, notesOf } = await site(byAssign, { maxPending: 2 });
    for (const id of range(9)) await t.settle(jobs.get(`${id}`).create());
    await t.clock.advance(HOUR + 1_000);
    for (const self of refs) for (const text of range(2)) self.send(note(text));
    await t.clock.advance(10_000);
    for (const id of range(9)) expect(await notesOf(`${id}`)).toEqual([0, 1]);
  });

  it('is stored by a shutdown that follows it at once, and logged if it comes after the shutdown', async () => {
    const { t, open, start, notesOf } = await site();
    const self = await start();
    for (const text of range(3)) self.send(note(text));
    await t.shutdown('a');
    expect(t.logs).toEqual([]);
    self.send(note('too late'));
    expect(await notesOf('0', await open('a'))).toEqual([0, 1, 2]);
    expect(t.logs).toMatchObject([{ code: 'ENTITY_EVENT_LOST', text: expect.stringContaining('"NOTE"') }]);
  });

  it('is logged if the machine throws on it, and holds up no later one', async () => {
    const { t, start, notesOf } = await site();
    const self = await start();
    self.send({ type: 'BREAK' });
    self.send(note('next'));
    expect(await notesOf()).toEqual(['next']);
    expect(t.logs).toMatchObject([{ code: 'ENTITY_EVENT_LOST' }]);
  });

  it.each([
    ['at once', 0],
    ['after its row has expired', 5 * 24 * HOUR],
  ])('does not reach an entity that gets its id %s', async (_, pauseMs) => {
    const { t, jobs, start, notesOf } = await site();
    const self = await start();
    await t.settle(jobs.get('0').delete());
    await t.clock.advance(pauseMs);
    await t.settle(jobs.get('0').create());
    self.send(note('for the first'));
    expect(await notesOf()).toEqual([]);
    expect(t.logs).toEqual([]);
  });

  it('is dropped and logged if a hand-over has aborted the promise that sends it', async () => {
    const src = fromPromise<void, AnyActorRef>(async ({ input: parent, signal }) => {
      await new Promise((resolve) => signal.addEventListener('abort', resolve));
      parent.send(note('aborted'));
    });
    const { t, open, start, notesOf } = await site(() => ({ invoke: { src, input: ({ self }: never) => self } }));
    await start();
    const other = await open('b');
    await t.shutdown('a');
    expect(await notesOf('0', other)).toEqual([]);
    expect(t.logs.map(({ code }) => code)).toContain('ENTITY_EVENT_LOST');
  });
});

describe('a kept reference to an entity that has left memory early', () => {
  it('shows the current snapshot for idleMs', async () => {
    const { t, jobs, start } = await site();
    const self = await start();
    expect(self.getSnapshot()).toMatchObject({ status: 'active', value: 'working', context: { notes: [] } });
    await t.settle(jobs.get('0').send(note('request')));
    expect(self.getSnapshot()).toMatchObject({ status: 'active', context: { notes: ['request'] } });
    await t.clock.advance(2 * MINUTE);
    expect(self.getSnapshot().status).toBe('stopped');
  });

  it('is no longer active once the entity has finished', async () => {
    const { t, jobs, start } = await site();
    const self = await start();
    await t.settle(jobs.get('0').send({ type: 'END' }));
    expect(self.getSnapshot().status).toBe('stopped');
  });
});

it('keeps an entity in memory whose code has subscribed to it', async () => {
  const seen: unknown[] = [];
  const subscribe = ({ self }: { self: AnyActorRef }) => !!self.subscribe(({ context }) => seen.push(context.notes));
  const { t, jobs, start } = await site(() => ({ entry: assign({ isSubscribed: subscribe }) }));
  await start();
  await t.settle(jobs.get('0').send(note('request')));
  expect(seen.at(-1)).toEqual(['request']);
});
