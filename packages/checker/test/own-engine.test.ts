import { type Engine, engineFor } from '@synod/statechart';
import { expect, it } from 'vitest';
import { createMachine } from 'xstate';
import { check } from '../src/index.ts';
import { toyProtocol } from './toy-protocol.ts';

it("the caller's engine takes the steps of the search, and none with other seeds or times", () => {
  const machine = createMachine({ initial: 'off', states: { off: { on: { flip: 'on' } }, on: {} } });
  const engine = engineFor(machine);
  const seeds = new Set();
  const times = new Set();
  const watching: Engine = {
    machine,
    initial(input) {
      seeds.add((input as { seed: number }).seed);
      return engine.initial(input);
    },
    step(snapshot, event, taken) {
      times.add((event as { at?: number }).at);
      return engine.step(snapshot, event, taken);
    },
  };
  check(
    {
      members: [{ address: 'lamp@n1', role: 'lamp' }],
      requests: [{ to: 'lamp@n1', event: { type: 'flip' } }],
      properties: [{ name: 'Anything', source: 'a test', kind: 'always', holds: () => true }],
    },
    { lamp: toyProtocol({ name: 'lamp', machine, messages: {} }) },
    { engineOf: () => watching },
  );
  expect([seeds.size, [...times]]).toEqual([1, [0]]);
});
