import { expect, it } from 'vitest';
import { type AnyStateMachine, assign, createMachine, SimulatedClock } from 'xstate';
import { outcomeOf } from '../src/pure/app/outcome.ts';
import { listedEvents } from './support/app-log.ts';
import { observeApp } from './support/observed-app.ts';

function outcomesOf(machine: AnyStateMachine, ...types: string[]) {
  const { actor, records } = observeApp(machine);
  for (const type of types) actor.send({ type });
  return listedEvents(records).map(outcomeOf);
}

it('a round trip through another state is a move', () => {
  const states = { idle: { on: { SAVE: 'checking' } }, checking: { always: 'idle' } };
  expect(outcomesOf(createMachine({ initial: 'idle', states }), 'SAVE')).toMatchObject([
    {
      kind: 'moved',
      summary: 'idle → idle via checking',
      text: 'goes from idle through checking back to idle on SAVE.',
    },
  ]);
});

it('states with the same key are named with their parents', () => {
  const guest = { initial: 'idle', states: { idle: { on: { ASK: 'waiting' } }, waiting: { on: { YES: '#member' } } } };
  const member = { id: 'member', initial: 'idle', states: { idle: {} } };
  const outcomes = outcomesOf(createMachine({ initial: 'guest', states: { guest, member } }), 'ASK', 'YES', 'ASK');
  expect(outcomes.map(({ summary }) => summary)).toEqual([
    'guest.idle → waiting',
    'waiting → member.idle',
    'in member.idle, only in guest.idle',
  ]);
});

it('a sentence names the item that left a list', () => {
  const machine = createMachine({
    context: { fruit: ['apple', 'pear', 'plum'] },
    on: { EAT: { actions: assign({ fruit: ['pear', 'plum'] }) } },
  });
  expect(outcomesOf(machine, 'EAT')[0]?.text).toBe('receives EAT and removes fruit[0] ("apple").');
});

it.for([
  [750, '750 ms'],
  [1_250, '1.25 s'],
  [600_000, '10 min'],
  [5_400_000, '1 h 30 min'],
  [172_800_000, '2 d'],
] as const)('a delay of %i reads %s', ([ms, text]) => {
  const clock = new SimulatedClock();
  const machine = createMachine({ initial: 'on', states: { on: { after: { [ms]: 'off' } }, off: {} } });
  const { records } = observeApp(machine, {}, { clock });
  clock.increment(ms);
  expect(listedEvents(records).map(outcomeOf)).toMatchObject([{ text: `goes from on to off after ${text}.` }]);
});

const shop = createMachine({
  context: () => ({ cart: new Map<string, number>() }),
  on: { ADD: { actions: assign({ cart: ({ context }) => context.cart.set('teapot', 1) }) } },
});
const warning = 'context.cart was changed in place, in this step or before it.';

it('a change in place is shown with a warning', () => {
  expect(outcomesOf(shop, 'ADD')).toMatchObject([
    { kind: 'changed', summary: expect.stringContaining('teapot'), warning },
  ]);
});

it('a change in place by other code is not attributed to the next event', () => {
  const { actor, records } = observeApp(shop);
  actor.getSnapshot().context.cart.set('cup', 2);
  actor.send({ type: 'OTHER' });
  expect(listedEvents(records).map(outcomeOf)).toMatchObject([{ kind: 'unknown', warning }]);
});
