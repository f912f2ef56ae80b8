/** @module-tag slow */

import { check } from '@synod/checker';
import { type Chart, chartOf, replacing } from '@synod/protocol';
import { compile, type Engine } from '@synod/statechart';
import { expect, it } from 'vitest';
import { activationMachine } from '../activation.ts';
import { driving, modelOwner } from '../verify/owner.ts';
import { specification } from '../verify/specification.ts';

const transitionsIn = ({ transitions, states }: Chart['root']): string[] => [
  ...transitions.map(({ ref }) => ref),
  ...states.flatMap(transitionsIn),
];

// Each atomic state has a transition of its own, so the models also reach every state.
it('the models with one owner take every transition of the chart', () => {
  const missing = new Set(transitionsIn(chartOf(activationMachine).root));
  const engine: Engine = compile(activationMachine);
  const recording: Engine = {
    machine: engine.machine,
    initial: () => engine.initial(),
    step: (snapshot, event) =>
      engine.step(snapshot, event, (_, taken) => {
        for (const ref of taken) missing.delete(ref);
      }),
  };
  const roles = { ...specification.roles, owner: replacing({ driveChart: driving(recording) })(modelOwner) };
  expect(missing.size).toBeGreaterThan(30);
  for (const { nodes, configure } of specification.models) if (nodes.default === 1) check(configure(1), roles);
  expect([...missing]).toEqual([]);
});
