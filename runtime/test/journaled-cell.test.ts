// `JournaledCell` is deprecated, but programs for 0.3.0 and 0.4.0 may use it.
// The snapshots record the behaviour of 0.4.0.

import { sendToActor } from '@synod/protocol';
import { expect, it } from 'vitest';
import { assign, createMachine, fromPromise } from 'xstate';
import { type ActorJournal, internalsOf, JournaledCell } from '../src/hosting-deprecated.ts';
import { crashable, throws } from './support.ts';

/** Adds a cell whose journal takes 10 ms for a write. `lines` has the journal's calls, the actions and the answers. */
async function journaled() {
  const { system, clock, log } = await crashable();
  const lines: string[] = [];
  const say = (...words: unknown[]) => void lines.push(words.filter(Boolean).join(' '));
  const count = assign(({ context }) => ({ n: context.n + 1 })) as never;
  const machine = createMachine({
    context: ({ input }) => ({ n: input as number }),
    initial: 'idle',
    on: {
      ADD: { actions: [count, () => say('action'), sendToActor('outbox@journal', { type: 'ADDED' })] },
      REFUSE: { actions: assign(throws) },
      UNDO: { actions: [count, throws] },
      WAIT: '.waiting',
      WORK: '.working',
      CRASH: '.crashing',
    },
    states: {
      idle: {},
      waiting: { after: { 500: 'working' } },
      working: { invoke: { id: 'work', src: fromPromise(async () => say('promise')), onDone: 'idle' } },
      crashing: { after: { 50: { actions: assign(throws) } } },
    },
  });
  let stored: ReturnType<ActorJournal['read']>;
  const write = async (record: typeof stored) => {
    await new Promise<void>((resolve) => clock.setTimer(resolve, 10));
    if (journal.isBroken) throw new Error('no disk');
    stored = record;
    say('written');
  };
  const journal: ActorJournal & { isBroken?: boolean; isLeaving?: boolean } = {
    ownAddress: 'outbox@journal',
    read: () => stored,
    append({ record, causes, outputs, ...step }) {
      const flags = (['hasChanged', 'isBusy', 'isRestore', 'receipt'] as const).filter((flag) => step[flag]);
      const events = causes.map(({ kind, event }) => `${kind}:${event.type}`);
      say('append', record.snapshot.value, ...events, ...flags, ...outputs.map(({ kind }) => kind));
      const before = stored;
      return { written: write(record), keep: () => say('keep'), undo: () => say('undo') ?? write(before) };
    },
    failed: ({ error, cause, receipt }) => say('failed', error, cause?.kind, receipt && 'receipt'),
    parked: (error) => say('parked', error),
  };
  const create = () => new JournaledCell(internalsOf(system), 'job@a', machine, { input: 5, journal });
  const cell = create();
  await Promise.all([cell.add().then(() => say('added')), clock.advance(10)]);
  const dispatch = (type: string, ms = 1_000, to = cell) => {
    to.dispatch(
      { type },
      {
        resolve: ({ value, context }) => say(type, 'resolved', value, context.n),
        reject: (error) => say(type, 'rejected', (error as { code: string }).code),
      },
    );
    return clock.advance(ms);
  };
  return { system, clock, log, journal, cell, create, dispatch, creation: lines.splice(0), lines };
}

it('add stores the first step in the journal only, and takes the name', async () => {
  const { system, create, creation } = await journaled();
  expect(creation).toMatchSnapshot();
  expect(await system.stored()).toEqual([]);
  expect(() => create().add()).toThrow(expect.objectContaining({ code: 'NAME_TAKEN' }));
});

it.each(['IGNORED', 'REFUSE', 'UNDO', 'WAIT'])('the journal sees the steps of %s and the next event', async (type) => {
  const { dispatch, lines, log } = await journaled();
  await dispatch(type);
  await dispatch('ADD');
  expect(lines).toMatchSnapshot();
  expect(log).toEqual([]);
});

it('a write that rejects restarts the actor from the journal', async () => {
  const { journal, dispatch, lines } = await journaled();
  journal.isBroken = true;
  await dispatch('ADD', 10);
  journal.isBroken = false;
  await dispatch('EARLY');
  await dispatch('ADD');
  expect(lines).toMatchSnapshot();
});

it('a restored actor takes an overdue timer before the first event', async () => {
  const { clock, cell, create, dispatch, lines } = await journaled();
  await dispatch('WAIT', 10);
  cell.remove();
  await clock.advance(1_000);
  const next = create();
  await next.add();
  await dispatch('ADD', 100, next);
  expect(lines).toMatchSnapshot();
});

it('while the journal is leaving, a promise starts only with the next event', async () => {
  const { journal, cell, dispatch, lines } = await journaled();
  journal.isLeaving = true;
  await dispatch('WORK');
  expect([lines.includes('promise'), cell.effects.length, cell.promises.length]).toEqual([false, 1, 0]);
  await dispatch('ADD');
  expect(lines).toContain('promise');
});

it('an actor is parked after ten restarts', async () => {
  const { cell, dispatch, lines } = await journaled();
  await dispatch('CRASH', 60_000);
  await dispatch('ADD');
  expect(lines.filter((line) => line.startsWith('failed'))).toHaveLength(11);
  expect(lines.slice(-2)).toEqual(['parked Error: no such item', 'ADD rejected ACTOR_PARKED']);
  expect(cell.isParked).toBe(true);
});

it.each(['stop', 'remove'] as const)('%s ends an actor whose action waits for a write', async (end) => {
  const { system, clock, cell, dispatch, lines } = await journaled();
  system.watch(cell.address).subscribe(({ reason }) => lines.push(reason));
  await dispatch('ADD', 5);
  await Promise.all([cell[end](), clock.advance(100)]);
  expect(lines).toMatchSnapshot();
  expect(cell.hasEnded).toBe(true);
});
