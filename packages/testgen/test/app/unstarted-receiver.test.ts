import { expect, it } from 'vitest';
import { createMachine, fromCallback, sendTo } from 'xstate';
import { searchMachine } from '../../src/index.ts';

it.each([
  ['callback', fromCallback(() => {})],
  ['machine', createMachine({})],
])('an event for a %s that is stopped before its start is a violation', async (_, src) => {
  const machine = createMachine({
    initial: 'idle',
    states: {
      idle: { on: { OPEN: 'open' } },
      open: { invoke: { id: 'child', src }, entry: sendTo('child', { type: 'HELLO' }), always: 'idle' },
    },
  });
  expect(await searchMachine(machine)).toMatchObject({ failures: [{ kind: 'stopped' }], gaps: [] });
});
