import { isPlainObject } from '@synod/protocol';
import type { AnyEvent } from '../test-case.ts';
import type { GivenValues } from './given.ts';
import type { ModelEdge, ModelGraph } from './graph.ts';

/**
 * Finds the boundaries that are not comparisons of numbers, such as a regular expression or `trim()`. It changes each field of an accepted
 * event slightly, and returns the steps in which the model takes other transitions or treats the value as the same.
 */
export function stepsWithNearValues(graph: ModelGraph, given: GivenValues, edge: ModelEdge): readonly ModelEdge[] {
  const { from, stimulus, label, taken } = edge;
  if (!('send' in stimulus)) return [];
  const stepsWith = (events: readonly unknown[]) =>
    events
      .map((send) => ({ ...stimulus, send: send as AnyEvent }))
      .flatMap((each) => (given.allows(each, from) && graph.step(from, each)) || []);
  const fractions = variantsByField(stimulus.send, (value) => (typeof value === 'number' ? [value + 0.5] : []));
  const near = variantsByField(stimulus.send, nearValues)
    .map(stepsWith)
    .flatMap((steps) => {
      const isSame = (step: ModelEdge) => step.label === label && step.taken.world.key === taken.world.key;
      // Odd values that the model merely stores or ignores are left out: it probably does not specify them.
      return steps.every(isSame) ? [] : steps.filter((step) => step.label !== label || isSame(step));
    });
  return [...near, ...fractions.flatMap(stepsWith).filter(({ isRefused }) => isRefused)];
}

function variantsByField(
  value: unknown,
  vary: (value: unknown) => readonly unknown[],
): readonly (readonly unknown[])[] {
  if (Array.isArray(value))
    return variantsByField(value[0], vary).map((variants) => variants.map((each) => value.with(0, each)));
  if (!isPlainObject(value)) return [[...new Set(vary(value))].filter((each) => each !== value)];
  return Object.entries(value).flatMap(([key, part]) =>
    key === 'type'
      ? []
      : variantsByField(part, vary).map((variants) => variants.map((each) => ({ ...value, [key]: each }))),
  );
}

function nearValues(value: unknown): readonly unknown[] {
  if (typeof value === 'boolean') return [!value];
  if (typeof value === 'number') return [value + 1, value - 1, 0, -1];
  if (typeof value !== 'string') return [];
  const longer = [value + value.slice(-1), value.slice(0, 1) + value, `${value}x`, `x${value}`, ` ${value} `];
  return [value.toLowerCase(), value.toUpperCase(), ...longer, value.slice(0, -1), '', ' '.repeat(value.length)];
}
