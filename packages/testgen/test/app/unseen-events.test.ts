/** @module-tag slow */

import { sendToActor } from '@synod/protocol';
import { describe, expect, it, vi } from 'vitest';
import {
  type AnyActorRef,
  type AnyStateMachine,
  assign,
  createMachine,
  enqueueActions,
  fromCallback,
  fromPromise,
} from 'xstate';
import { type AppOptions, type AppProperty, explore, searchMachine } from '../../src/index.ts';

const chart = (states: object, rest = {}): AnyStateMachine =>
  createMachine({ initial: Object.keys(states)[0], states, ...rest } as never);

const EDIT = { actions: assign({ isEdited: true }) };
const editor = (saving: object, rest = {}) =>
  chart({ editing: { on: { EDIT, SAVE: 'saving' } }, saving, bad: {} }, { context: { isEdited: false }, ...rest });
const KEPT: AppProperty = {
  name: 'kept',
  kind: 'step',
  holds: (_, after, step) => !JSON.stringify(step).includes('EDIT') || Object(after.context).isEdited === true,
};

describe.each([
  ['check', searchMachine],
  [
    'sim',
    (machine: AnyStateMachine, options: AppOptions) =>
      searchMachine(machine, { ...options, seeds: { from: 1, to: 10 }, maxDepth: 10 }),
  ],
  [
    'property',
    (machine: AnyStateMachine, options: object) =>
      explore(machine, { ...options, runs: 20, length: 10, seed: 1, roundTrip: false }),
  ],
])('an ignored event in %s', (_, run) => {
  const SAVE_THEN_EDIT = [{ steps: [{ send: { type: 'SAVE' } }, { send: { type: 'EDIT' } }] }];

  it('is judged by step properties', async () => {
    expect((await run(editor({}), { properties: [KEPT] })).failures).toMatchObject(SAVE_THEN_EDIT);
    expect((await run(editor({ on: { EDIT } }), { properties: [KEPT] })).failures).toEqual([]);
  });

  it('can enable an eventless transition', async () => {
    const always = { guard: ({ event }: { event: { type: string } }) => event.type === 'EDIT', target: 'bad' };
    const properties: AppProperty[] = [{ name: 'good', kind: 'always', holds: ({ value }) => value !== 'bad' }];
    expect((await run(editor({ always }), { properties })).failures).toMatchObject(SAVE_THEN_EDIT);
  });

  it('does not count towards withinSteps', async () => {
    const machine = editor({ invoke: { src: fromPromise(async () => {}), onDone: 'editing', onError: 'editing' } });
    const properties: AppProperty[] = [
      { name: 'any', kind: 'step', holds: () => true },
      {
        name: 'saves',
        kind: 'leadsTo',
        when: (s) => s.value === 'saving',
        holds: (s) => s.value === 'editing',
        withinSteps: 1,
      },
    ];
    expect((await run(machine, { properties })).failures).toEqual([]);
  });
});

it('sends the ignored events of a callback', async () => {
  const invoke = { id: 'keys', src: fromCallback(({ sendBack }) => sendBack({ type: 'EDIT' })) };
  const { failures } = await searchMachine(editor({}, { invoke }), { properties: [KEPT] });
  expect(failures[0]?.steps.at(-1)).toMatchObject({ relay: 'keys' });
});

it.each([{ outside: ['SAVE'] }, { maxEvents: 1 }])('sends no ignored event beyond %j', async (bounds) => {
  expect((await searchMachine(editor({}), { ...bounds, properties: [KEPT] })).verdict).toBe('holds');
});

describe('code that is not run', () => {
  type Context = { worker: AnyActorRef; rows: { ref: AnyActorRef; title: string }[]; at: number };
  type Args = { context: Context; self: AnyActorRef; system: AnyActorRef['system'] };
  const helper = vi.fn();
  const gapsOf = async (b: object, options = {}) => {
    const context = ({ spawn }: { spawn(logic: unknown, options: object): AnyActorRef }) => {
      const worker = spawn(createMachine({}), { systemId: 'worker' });
      return { worker, rows: [{ ref: worker, title: 'a' }], at: 0 };
    };
    const { gaps } = await searchMachine(chart({ a: { on: { GO: 'b' } }, b }, { context }), options);
    expect(helper).not.toHaveBeenCalled();
    return gaps;
  };

  it.each<(args: Args) => unknown>([
    ({ context }) => helper(context.worker),
    ({ context }) => helper({ context }),
    ({ context: { rows, at } }) => helper(rows[at]?.ref),
    ({ context }) => context.rows.map(helper),
    ({ self: { send } }) => helper(send),
    ({ self }) => helper(self.getSnapshot().children),
    ({ self }) => helper(self.getSnapshot().context.worker),
    ({ system }) => helper(system.get('worker')),
    ({ context: _, ...rest }) => helper(rest),
    (...args) => helper(...args),
    (args) => {
      const { worker } = args.context;
      helper(worker);
    },
    ((args: Args) => helper(args)).bind(null),
    enqueueActions(({ context, enqueue }) => enqueue(() => helper(context.worker))) as never,
  ])('is a gap if it can reach an actor (%#)', async (entry) => {
    expect(await gapsOf({ entry })).toEqual([expect.stringContaining('can send to an actor')]);
  });

  it.each<(args: Args) => unknown>([
    ({ context, self }) => helper(context.rows.length, context.rows[context.at]?.title, self.id),
    ({ context }) => context.worker && helper({ self: JSON.stringify(context) }),
    // biome-ignore lint/suspicious/noConsole: the action under test logs
    ({ context }) => console.warn({ context }),
    ({ system }) => helper(system.get('worker').getSnapshot().value),
    (args) => {
      const { at } = args.context;
      helper(at);
    },
    helper,
  ])('is no gap if it only reads data (%#)', async (entry) => expect(await gapsOf({ entry })).toEqual([]));

  it.each([fromPromise(async ({ input }) => helper(input)), fromCallback(({ input }) => helper(input))])(
    'is a gap of a complete search if its input has an actor, until it has relay cases (%#)',
    async (src) => {
      const invoking = (input: unknown) => ({ invoke: { id: 'p', src, input, onError: 'a' } });
      const withActor = invoking(({ self }: Args) => ({ boss: self }));
      expect(await gapsOf(withActor, { complete: true })).toEqual([expect.stringContaining('can send to an actor')]);
      expect(await gapsOf(withActor, { complete: true, cases: { actors: { p: { relay: [] } } } })).toEqual([]);
      expect(await gapsOf(invoking({ boss: 'Ada' }), { complete: true })).toEqual([]);
    },
  );
});

it('states that the receiver of a message at the start must exist', async () => {
  const greet = sendToActor('server@a', { type: 'Hello' });
  const deploy = [{ address: 'client@a' }, { address: 'server@a', machine: createMachine({}) }];
  const boundsOf = async (a: object) => (await searchMachine(chart({ a, b: {} }), { deploy })).bounds.join();
  expect(await boundsOf({ entry: greet })).toContain('server@a is spawned before client@a');
  expect(await boundsOf({ on: { GO: { target: 'b', actions: greet } } })).not.toContain('spawned');
});
