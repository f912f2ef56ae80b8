import { expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import { checkMachine, propertyTest } from '../src/index.ts';

const TEXT = '::error::\x1b[2J\r\nFORGED';

const fail = () => {
  throw new Error(TEXT);
};
const machine = createMachine({ id: TEXT, initial: 'a', states: { a: {} }, on: { [TEXT]: { actions: assign(fail) } } });

it.each([
  ['checkMachine', () => checkMachine(machine)],
  ['propertyTest', () => propertyTest(machine, { seed: 1, runs: 5 })],
])('the error of %s shows control characters and workflow commands as text', async (_, test) => {
  const message = await test().catch((error: Error) => error.message);
  expect(message).toContain('FORGED');
  expect(message).not.toMatch(/(?!\n)\p{Cc}|^\s*(FORGED|::)/mu);
});
