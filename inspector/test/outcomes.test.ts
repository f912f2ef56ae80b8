import { expect, it } from 'vitest';
import {
  type AnyStateMachine,
  and,
  assign,
  createMachine,
  enqueueActions,
  fromCallback,
  fromPromise,
  fromTransition,
  not,
  or,
  SimulatedClock,
  sendTo,
  stateIn,
} from 'xstate';
import { guardVerdict } from '../src/model/app/guard-results.ts';
import { didNothing, outcomeOf, unseenWritesOf } from '../src/model/app/outcome.ts';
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

it.for([
  [and([or(['yes', 'no']), 'no']), '(yes or no) and no'],
  [not(or(['no', 'yes'])), 'not (no or yes)'],
  [or([not('yes'), and(['yes', 'no'])]), 'not yes or (yes and no)'],
] as const)('nested guards keep their grouping: %$', ([guard, summary]) => {
  const guards = { yes: () => true, no: () => false };
  const machine = createMachine({ on: { GO: { guard: guard as never } } }, { guards });
  expect(outcomesOf(machine, 'GO')).toMatchObject([{ summary }]);
});

it.for([
  [and([not('locked'), stateIn('in')]), 'stateIn is false', ['false', '✗ false', '✗ false']],
  [and(['full', not(stateIn('out'))]), 'stateIn is true', ['true', '✗ true', '✗ false']],
  [and([not('locked'), not('full')]), 'context.full is true', ['false', '✗ true', '✗ false']],
  ['locked', 'context.locked is false', ['✗ false']],
] as const)('a refusal blames only the condition that decided: %$', ([guard, reason, verdicts]) => {
  const states = { out: { on: { GO: { guard: guard as never } } }, in: {} };
  const { actor, records } = observeApp(
    createMachine(
      { context: { locked: false, full: true }, initial: 'out', states },
      { guards: { locked: ({ context }) => context.locked, full: ({ context }) => context.full } },
    ),
  );
  actor.send({ type: 'GO' });
  const events = listedEvents(records);
  expect(events.map(outcomeOf)[0]?.detail).toContain(`was false: ${reason}.`);
  expect(events[0]?.refusals.map((_, at, all) => guardVerdict(all, at).text)).toEqual(verdicts);
});

const table = createMachine({
  context: () => ({ password: 'a', rows: Array.from({ length: 150 }, (_, at) => at) }),
  initial: 'open',
  states: { open: { on: { REOPEN: { target: 'open', reenter: true }, STAY: 'open' } } },
  on: {
    FAR: { actions: assign({ rows: ({ context }) => context.rows.fill(0, 120) }) },
    ENQUEUE: { actions: enqueueActions(() => {}) },
    TYPE: { actions: assign({ password: 'b' }) },
    POP: { guard: ({ context }) => context.rows.pop() === 0 },
    QUEUE_MISS: { actions: enqueueActions(({ enqueue }) => enqueue('print')) },
    QUEUE_BOTH: {
      actions: enqueueActions(({ enqueue }) => {
        for (const action of [{ type: 'print' }, function track() {}, 'print']) enqueue(action);
      }),
    },
    MISS: { actions: 'save' },
    BOTH: { actions: [{ type: 'save' }, function track() {}] },
    SHIFT: { actions: assign({ rows: ({ context }) => context.rows.slice(1) }) },
    UNSHIFT: { actions: assign({ rows: ({ context }) => [-1, ...context.rows] }) },
    TRIM: { actions: assign({ rows: ({ context }) => context.rows.slice(1, -1) }) },
  },
});

it.for([
  ['FAR', 'ran assign', false],
  ['ENQUEUE', 'ran enqueueActions', false],
  ['REOPEN', 're-entered open', false],
  ['POP', 'rows.pop() === 0 (rows changed in place)', false],
  ['STAY', 'by open', true],
  ['MISS', 'save has no implementation', true],
  ['BOTH', 'ran track; save has no implementation', false],
  ['QUEUE_MISS', 'ran enqueueActions; print has no implementation', false],
  ['QUEUE_BOTH', 'ran enqueueActions, track; print has no implementation', false],
  ['SHIFT', 'rows[0] removed', false],
  ['UNSHIFT', 'rows[0] added', false],
  ['TRIM', expect.stringMatching(/^rows .* → /), false],
] as const)('the row of %s says only what is known', ([type, summary, isIdle]) => {
  const { actor, records } = observeApp(table);
  actor.send({ type });
  const events = listedEvents(records);
  expect(events.map(outcomeOf).map((each) => [each.summary, each.who === `${type} did nothing.`])).toEqual([
    [summary, isIdle],
  ]);
  expect(events.map(didNothing)).toEqual([isIdle]);
});

it('a write to a hidden field is named', () => {
  const { actor, records } = observeApp(table);
  for (const type of ['TYPE', 'SHIFT']) actor.send({ type });
  expect(listedEvents(records).map(unseenWritesOf)).toEqual([['password'], []]);
});

it.for([
  ['passed to the callback', 'handled', fromCallback(() => {})],
  ['passed to the transition', 'handled', fromTransition((state) => state, 0)],
  ['by the promise', 'ignored', fromPromise(() => new Promise(() => {}))],
] as const)('an event that leaves a child as it is has a row: %s', ([summary, kind, src]) => {
  const ping = sendTo('child', { type: 'PING' });
  const machine = createMachine({ invoke: { id: 'child', src }, on: { GO: { actions: [ping, ping] as never } } });
  expect(outcomesOf(machine, 'GO').slice(1)).toMatchObject([
    { kind, summary },
    { kind, summary },
  ]);
});

it("a callback's row precedes that of its reply", () => {
  const src = fromCallback(({ receive, sendBack }) => receive(() => sendBack({ type: 'PONG' })));
  const { actor, records } = observeApp(createMachine({ invoke: { id: 'socket', src } }));
  for (const type of ['A', 'B']) actor.getSnapshot().children.socket.send({ type });
  expect(listedEvents(records).map(({ type }) => type)).toEqual(['A', 'PONG', 'B', 'PONG']);
});
