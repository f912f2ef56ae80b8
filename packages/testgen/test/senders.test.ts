/** @module-tag slow */

import {
  addressOf,
  fromAsk,
  fromRegistry,
  fromWatch,
  isSynodError,
  nodeOf,
  receivedAt,
  senderOf,
  sendToActor,
  withSender,
} from '@synod/protocol';
import { describe, expect, it } from 'vitest';
import { type AnyStateMachine, assign, createMachine, setup } from 'xstate';
import type { AppOptions } from '../src/app/model/options.ts';
import { searchMachine } from '../src/findings/check-machine.ts';
import { generateTests } from '../src/generate/generate.ts';
import { createPayloads } from '../src/payloads/create.ts';
import { play } from '../src/play/guarded-play.ts';
import { machineAdapter } from '../src/play/machine-adapter.ts';

const chart = (config: object): AnyStateMachine =>
  setup({ actors: { ask: fromAsk(), watch: fromWatch(), follow: fromRegistry() } }).createMachine(
    config as never,
  ) as never;

const answer = sendToActor(({ event }) => senderOf(event), { type: 'Reserved' });

const stock = chart({ on: { Reserve: { actions: answer } } });

const lockWith = (mayRelease: (args: { context: { owner: string }; event: never }) => boolean) =>
  chart({
    initial: 'free',
    states: {
      free: { on: { Acquire: { target: 'held', actions: assign({ owner: ({ event }) => senderOf(event) }) } } },
      held: { on: { Release: { guard: mayRelease, target: 'free' } } },
    },
  });

const lock = lockWith(({ context, event }) => senderOf(event) === context.owner);

const job = chart({
  context: ({ self }: { self: never }) => ({ me: addressOf(self), worker: undefined, ends: 0 }),
  initial: 'looking',
  states: {
    looking: {
      invoke: { src: 'follow', input: { name: 'worker' } },
      on: {
        RegistryChanged: {
          guard: ({ event }: never) => Object(event).actors.length > 0,
          target: 'running',
          actions: assign({ worker: ({ event }) => event.actors[0], ends: 0 }),
        },
      },
    },
    running: {
      invoke: [
        { src: 'watch', input: ({ context }: never) => ({ actor: Object(context).worker }), onDone: 'lost' },
        {
          src: 'ask',
          input: ({ context }: never) => ({ to: Object(context).worker, message: { type: 'Run' } }),
          onDone: 'finished',
          onError: [
            { guard: ({ event }: never) => isSynodError(Object(event).error, 'ASK_TIMEOUT'), target: 'looking' },
            { target: 'finished' },
          ],
        },
      ],
      on: {
        Terminated: {
          actions: assign({ ends: ({ context, event }) => context.ends + (event.actor === context.worker ? 1 : 10) }),
        },
      },
    },
    lost: { after: { 1000: 'looking' } },
    finished: { type: 'final' },
  },
});

const MACHINES = {
  'answers its sender': stock,
  'tells senders apart': lock,
  'names a sender': lockWith(({ event }) => senderOf(event) === 'admin@hq'),
  'has a sender in its context': chart({
    context: { boss: 'boss@hq' },
    initial: 'a',
    states: {
      a: {
        on: { GO: { guard: ({ context, event }: never) => senderOf(event) === Object(context).boss, target: 'b' } },
      },
      b: { type: 'final' },
    },
  }),
  'answers an event that it has kept': chart({
    initial: 'a',
    states: {
      a: { on: { Ask: { target: 'b', actions: assign({ kept: ({ event }) => event }) } } },
      b: {
        after: { 10: { target: 'a', actions: sendToActor(({ context }) => senderOf(context.kept), { type: 'Done' }) } },
      },
    },
  }),
  'reads the time of an event': chart({
    on: { GO: { actions: assign({ time: ({ event }) => (receivedAt(event) as number).toFixed() }) } },
  }),
  'asks, watches and follows': job,
};

describe.each(Object.entries(MACHINES))('a machine that %s', (_, machine) => {
  it('passes the check without a warning', async () => {
    expect(await searchMachine(machine, { strict: true })).toMatchObject({ verdict: 'holds', warnings: [] });
  });

  it('is covered by tests that pass', async () => {
    const { tests, coverage, unreached } = generateTests(machine, { payloads: createPayloads(machine) });
    expect([unreached, coverage.filter(({ covered, total }) => covered < total)]).toEqual([[], []]);
    expect(tests.length).toBeGreaterThan(0);
    for (const test of tests) await play(machineAdapter(machine), test);
  });
});

it("the conditions of a message count, and those of Synod's own code do not", () => {
  const actions = sendToActor('log@b', ({ event }) => ({ type: Object(event).isLoud ? 'Rang' : 'Knocked' }));
  const machine = chart({ on: { RING: { actions } } });
  const { coverage } = generateTests(machine, { payloads: createPayloads(machine) });
  expect(coverage).toContainEqual({ kind: 'conditions', covered: 2, total: 2 });
});

it('the check finds what only a second sender can do', async () => {
  const properties: AppOptions['properties'] = [
    {
      name: 'only the owner releases',
      kind: 'step',
      holds: (before, after, step) =>
        before.value !== 'held' ||
        after.value === 'held' ||
        ('send' in step && senderOf(step.send) === Object(before.context).owner),
    },
  ];
  expect((await searchMachine(lock, { properties })).failures).toEqual([]);
  const { failures } = await searchMachine(
    lockWith(() => true),
    { properties },
  );
  expect(failures).toMatchObject([{ steps: [{ sender: 'client@outside' }, { sender: 'other@outside' }] }]);
});

it('a case keeps the sender that withSender has given it', async () => {
  const machine = lockWith(({ event }) => nodeOf(senderOf(event) as never) === 'hq');
  const events = { Release: [withSender({ type: 'Release' }, 'a@hq'), withSender({ type: 'Release' }, 'a@web')] };
  const { coverage, unreached } = generateTests(machine, { payloads: createPayloads(machine, { events }) });
  expect([unreached, coverage.filter(({ covered, total }) => covered < total)]).toEqual([[], []]);
});

it('a watch sends one Terminated for its actor, and then finishes', async () => {
  const holds = ({ value, context }: { value: unknown; context: unknown }) =>
    value === 'lost' ? Object(context).ends === 1 : Object(context).ends <= 1;
  const properties: AppOptions['properties'] = [
    { name: 'once', kind: 'always', holds },
    { name: 'lost', kind: 'sometimes', holds: ({ value }) => value === 'lost' },
  ];
  expect((await searchMachine(job, { properties })).failures).toEqual([]);
});

it('an ask without onError fails the check', async () => {
  const machine = chart({ invoke: { src: 'ask', input: { to: 'stock@b', message: { type: 'Reserve' } } } });
  expect((await searchMachine(machine, {})).failures).toMatchObject([{ kind: 'error' }]);
});

it('a deployed actor has its address, and a watch of it waits for its end', async () => {
  const watcher = chart({
    context: ({ self }: { self: never }) => ({ me: addressOf(self) }),
    initial: 'a',
    states: { a: { invoke: { src: 'watch', input: { actor: 'door@b' }, onDone: 'b' } }, b: {} },
  });
  const door = createMachine({ initial: 'open', states: { open: { on: { END: 'ended' } }, ended: { type: 'final' } } });
  const { failures } = await searchMachine(watcher, {
    crashes: 0,
    deploy: [{ address: 'watcher@a' }, { address: 'door@b', machine: door }],
    properties: [
      { name: 'knows itself', kind: 'always', holds: ({ context }) => Object(context).me === 'watcher@a' },
      { name: 'is told', kind: 'sometimes', holds: ({ value }) => value === 'b' },
      {
        name: 'not early',
        kind: 'always',
        holds: ({ value, machines }) => value === 'a' || machines['door@b']?.value === 'ended',
      },
    ],
  });
  expect(failures).toEqual([]);
});
