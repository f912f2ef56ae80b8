import type { Address } from '@synod/protocol';
import { expect, it } from 'vitest';
import { createMachine } from 'xstate';
import { check } from '../src/index.ts';
import { property } from './support.ts';
import { toyProtocol } from './toy-protocol.ts';

const machine = createMachine({
  initial: 'on',
  states: {
    on: { initial: 'a', on: { pause: 'off' }, states: { a: { on: { go: 'b' } }, b: {}, last: { type: 'history' } } },
    off: { on: { resume: 'on.last' } },
  },
});

it('tells states apart by what their history states remember', () => {
  const to: Address = 'player@a';
  const { distinct, properties } = check(
    {
      members: [{ address: to, role: 'player' }],
      requests: ['go', 'pause', 'resume'].map((type) => ({ to, event: { type }, times: 'always' as const })),
      properties: [property('always', 'up', ([node]) => node?.up === true)],
    },
    { player: toyProtocol({ name: 'player', machine, messages: {} }) },
  );
  expect(properties.map(({ verdict }) => verdict)).toEqual(['holds', 'holds']);
  // Without a history: a, b. With a: off, a, b. With b: off, b.
  expect(distinct).toBe(7);
});
