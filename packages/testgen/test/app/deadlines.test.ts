import { expect, it } from 'vitest';
import { createMachine } from 'xstate';
import type { AppSnapshot } from '../../src/app/model/options.ts';
import { searchMachine } from '../../src/findings/check-machine.ts';

it('does not count the missed deadline of one property as a step of another', async () => {
  const door = createMachine({ initial: 'open', states: { open: { after: { 100: 'closed' } }, closed: {} } });
  const closes = { kind: 'leadsTo', when: () => true, holds: ({ value }: AppSnapshot) => value === 'closed' } as const;
  const { failures } = await searchMachine(door, {
    properties: [
      { ...closes, name: 'Closes soon', withinMs: 10 },
      { ...closes, name: 'Closes next', withinSteps: 1 },
    ],
  });
  expect(failures.map(({ property }) => property)).toEqual(['Closes soon']);
});
