import { type AppSnapshot, replayRun } from '@synod/testgen/internal';
import { expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import { withDefaultEvidence } from '../src/diagnosis/app-evidence.ts';

const players = ['ann', 'bob', 'cy', 'di'].map((name) => ({ name, chips: 10 }));
const bank = createMachine({
  context: { password: '', players },
  on: {
    LOGIN: { actions: assign({ password: ({ event }) => event.password ?? event.value }) },
    BET: {
      guard: ({ context }) => context.password !== '',
      actions: assign({ players: players.with(3, { name: 'dee', chips: -4 }) }),
    },
  },
});
const holds = ({ context }: AppSnapshot) =>
  (context as { players: typeof players }).players.filter(({ chips }) => chips < 0).length === 0;

function explain(fields: object = { password: 'SEKRET' }) {
  const steps = [{ send: { type: 'LOGIN', ...fields } }, { send: { type: 'BET' } }];
  const properties = withDefaultEvidence([{ name: 'No debt', kind: 'always', holds }]);
  return replayRun(bank, { property: 'No debt', steps }, { properties }) ?? expect.unreachable();
}

it.each(['password', 'value'])('a password in the field %s is hidden in the story, and kept for a replay', (field) => {
  const { story, steps } = explain({ [field]: 'SEKRET' });
  expect(story[1]?.[0]).toBe(`LOGIN { ${field}: '(secret)' } arrives`);
  expect(JSON.stringify(story)).not.toContain('SEKRET');
  expect(JSON.stringify(steps)).toContain('SEKRET');
});

it('the evidence is the part of a long value that the last step changed and the property read', () => {
  expect(explain().evidence).toBe('At the end, context.players[3].chips is -4.');
});

it('a run in which a guard refuses the moved event is no passing run', () => {
  expect(explain().deciding).toEqual({ step: 2, instead: [] });
});

it('the evidence has a record in braces, and no state for a machine without states', () => {
  const shop = createMachine({ context: { stock: {} }, on: { FILL: { actions: assign({ stock: { a: 1, b2: 2 } }) } } });
  const isEmpty = ({ value, context }: AppSnapshot) =>
    value !== undefined && Object.keys((context as { stock: object }).stock).length === 0;
  const properties = withDefaultEvidence([{ name: 'Empty', kind: 'always', holds: isEmpty }]);
  const failure = replayRun(shop, { property: 'Empty', steps: [{ send: { type: 'FILL' } }] }, { properties });
  expect(failure?.evidence).toBe('At the end, context.stock is { a: 1, b2: 2 }.');
});
