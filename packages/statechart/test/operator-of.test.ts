import { expect, it } from 'vitest';
import { and, createMachine, not, or } from 'xstate';
import { chartOf } from '../src/chart/chart.ts';
import { createEngine, engineFor } from '../src/index.ts';

/** Renames a guard, as a minifier would. */
const minified = <T extends object>(guard: T): T => Object.defineProperty(guard, 'name', { value: 't' });

it('and, or and not are recognised after minification', () => {
  const yes = () => true;
  const no = () => false;
  const machine = createMachine({
    id: 'm',
    initial: 'a',
    states: {
      a: {
        on: {
          GO: [
            { guard: minified(and([yes, no])), target: 'wrong' },
            { guard: minified(not(yes)), target: 'wrong' },
            { guard: minified(or([no, yes])), target: 'right' },
          ],
        },
      },
      wrong: {},
      right: {},
    },
  });
  const guards = chartOf(machine).root.states[0]?.transitions.map(({ guard }) => guard);
  expect(guards).toEqual(['yes and no', 'not yes', 'no or yes']);
  for (const engine of [createEngine(machine), engineFor(machine)]) {
    const { snapshot } = engine.initial();
    const outcomes: boolean[] = [];
    expect(engine.step(snapshot, { type: 'GO' }).snapshot.value).toBe('right');
    const heard = engine.step(snapshot, { type: 'GO' }, undefined, ({ condition, outcome }) => {
      if (guards?.includes(condition)) outcomes.push(outcome);
    });
    expect(heard.snapshot.value).toBe('right');
    expect(outcomes).toEqual([false, false, true]);
  }
});
