import { expect, it } from 'vitest';
import { createMachine } from 'xstate';
import { generateTests } from '../../src/index.ts';

it('does not count a transition as covered if another region always preempts it', () => {
  const machine = createMachine({
    id: 'm',
    initial: 'both',
    states: {
      both: {
        type: 'parallel',
        states: { first: { on: { GO: '#m.won' } }, second: { on: { GO: '#m.lost' } }, third: { on: { GO: {} } } },
      },
      won: {},
      lost: {},
    },
  });
  expect(generateTests(machine).coverage).toContainEqual({ kind: 'transitions', covered: 2, total: 3 });
});
