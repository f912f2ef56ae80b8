import { expect, it } from 'vitest';
import { createMachine } from 'xstate';
import { searchMachine } from '../../src/index.ts';

it('refuses a guard that changes a list in place and returns false', async () => {
  const machine = createMachine({
    context: { list: [1, 2, 3] },
    initial: 'a',
    states: { a: { on: { GO: { guard: ({ context }) => context.list.pop() === 1, target: 'b' } } }, b: {} },
  });
  await expect(searchMachine(machine)).rejects.toThrow('mutates "list" of the context in a guard');
});
