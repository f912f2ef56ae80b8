import { preferredActorName } from '@synod/protocol/internal/observer';
import { describe, expect, it } from 'vitest';
import { type AnyActorLogic, type AnyStateMachine, assign, createActor, createMachine, fromCallback } from 'xstate';
import { compileLogic } from '../../src/index.ts';
import { createPureMachine, rebuildMachine, snapshotOf, withWildcardFallback } from '../../src/internal.ts';

// Versions of XState 5 differ in these rules, so the installed one is the oracle.
// packages/cli/test/oldest-peers.test.ts runs this folder with the oldest version.

/** Sends events to an actor, and returns its last snapshot. */
function played(logic: AnyActorLogic, types: readonly string[]) {
  const actor = createActor(logic);
  actor.subscribe({ error: () => {} });
  actor.start();
  for (const type of types) actor.send({ type });
  const { status, value, context, children = {} } = actor.getSnapshot();
  return { status, value, context, children: Object.keys(children) };
}

function playedPurely(machine: AnyStateMachine, types: readonly string[]) {
  const pure = createPureMachine(machine);
  try {
    let { world } = pure.start(undefined);
    for (const type of types) ({ world } = pure.step(world, { kind: 'send', event: { type } }));
    return snapshotOf(world).value;
  } catch {
    return 'error';
  }
}

const account = createMachine({
  initial: 'frozen',
  on: { WITHDRAW: '.paidOut' },
  states: {
    frozen: { on: { WITHDRAW: { guard: () => false, target: 'paidOut' }, '*': 'reported' } },
    reported: {},
    paidOut: {},
  },
});

const idle = fromCallback(() => {});

const CASES: Readonly<Record<string, readonly [AnyStateMachine, ...string[]]>> = {
  'a guard refuses an event beside a wildcard': [account, 'WITHDRAW'],
  'an entry action throws at the start': [
    createMachine({ context: { count: 1 }, entry: assign(() => JSON.parse('')), initial: 'a', states: { a: {} } }),
  ],
  'an action lists the actors of its system': [
    createMachine({ context: {}, on: { LIST: { actions: assign(({ system }) => system.getAll()) } } }),
    'LIST',
  ],
  'a child has the system id of a descendant of the child that it replaces': [
    createMachine({
      initial: 'working',
      states: {
        working: {
          invoke: { id: 'team', src: createMachine({ invoke: { src: idle, systemId: 'worker' } }) },
          on: { AGAIN: { target: 'working', reenter: true } },
        },
      },
    }),
    'AGAIN',
  ],
};

describe('a machine behaves as under the installed XState', () => {
  it.each(Object.entries(CASES))('when %s', (_, [machine, ...types]) => {
    const expected = played(machine, types);
    expect(played(compileLogic(machine), types)).toEqual(expected);
    expect(playedPurely(machine, types)).toEqual(expected.status === 'error' ? 'error' : expected.value);
  });

  it("when nothing handles a child's error, and another child runs", () => {
    const machine = createMachine({ invoke: { id: 'other', src: idle } });
    const types = ['xstate.error.actor.failed'];
    expect(played(compileLogic(machine), types)).toEqual(played(machine, types));
  });
});

it('the inspector names an actor by its system id', () => {
  const actor = createActor(idle, { systemId: 'worker' }) as Parameters<typeof preferredActorName>[0];
  expect(preferredActorName(actor)).toBe('worker');
});

it('a machine with the wildcard fallback behaves the same under every XState, and so do its copies', () => {
  const machine = withWildcardFallback(account);
  for (const copy of [machine, machine.provide({}).provide({}), rebuildMachine(machine, {})]) {
    expect(played(copy, ['WITHDRAW']).value).toBe('reported');
    expect(played(compileLogic(copy), ['WITHDRAW']).value).toBe('reported');
    expect(playedPurely(copy, ['WITHDRAW'])).toBe('reported');
  }
});
