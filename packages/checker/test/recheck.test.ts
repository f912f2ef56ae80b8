/** @module-tag slow */

import { defineSpecification, type Property } from '@synod/protocol';
import { expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import { recheck } from '../src/index.ts';
import { toyProtocol } from './toy-protocol.ts';

const machine = createMachine({
  context: { ticks: 0 },
  initial: 'running',
  states: {
    running: {
      after: {
        10: {
          target: 'running',
          reenter: true,
          actions: assign({ ticks: ({ context }) => (context.ticks + 1) % 500 }),
        },
      },
    },
  },
});

/** Clocks that count to 500. Three of them have too many states for a complete search. */
const clocks = (...properties: Property[]) =>
  defineSpecification({
    name: 'clocks',
    roles: { clock: toyProtocol({ name: 'clock', machine, messages: {} }) },
    properties,
    models: [
      {
        name: 'free',
        nodes: { default: 1, min: 1, max: 3 },
        configure: (nodes) => ({
          members: Array.from({ length: nodes }, (_, at) => ({ address: `clock@n${at}` as const, role: 'clock' })),
        }),
      },
    ],
  });

const below = (name: string, limit: number): Property => ({
  name,
  source: '',
  kind: 'always',
  holds: ([first]) => Object(first?.context).ticks < limit,
});

it('stops in a large model, but not before it has covered runs as long as the saved one', async () => {
  const search = { model: 'free', nodes: 3, property: 'Below' };
  expect(await recheck(clocks(below('Below', 110)), search)).toEqual({
    violation: undefined,
    covered: expect.stringMatching(/which are not all, with every run of up to \d+ steps/),
  });
  const { violation } = await recheck(clocks(below('Below', 110)), { ...search, minSteps: 110 });
  expect(violation).toMatch(/^Below is violated.*\n110\. /s);
});

it('ignores the other properties', async () => {
  const specification = clocks(below('Other', 1), below('Below', 500));
  expect(await recheck(specification, { model: 'free', nodes: 1, property: 'Below' })).toEqual({
    violation: undefined,
    covered: '"Below" in model free with 1 node: all 500 states.',
  });
});

it('fails if the search cannot judge the property', async () => {
  const idle: Property = { name: 'Idle', source: '', kind: 'leadsTo', when: () => false, holds: () => true };
  await expect(recheck(clocks(idle), { model: 'free', nodes: 1, property: 'Idle' })).rejects.toMatchObject({
    code: 'NOTHING_RECHECKED',
  });
});
