import { pathTitle } from '@synod/statechart/internal';
import type { StateValue } from 'xstate';
import type { PreviousTest } from '../previous/file.ts';
import type { Expectation, Stimulus, TestStep } from '../steps/test-case.ts';

/** A step of a previous test, or its start. */
export interface RecordedStep {
  readonly stimulus?: Stimulus;
  readonly seen: Expectation;
  /** The paths of the active states before and after the step. */
  readonly from: readonly string[];
  readonly to: readonly string[];
}

export function recordedSteps({ start = {}, steps, stimuli }: PreviousTest): readonly RecordedStep[] {
  const all = [start, ...steps.map((step: TestStep) => ({ ...step, output: step.result }))];
  const states = all.map(({ state }) => statePaths(state));
  return all.map((seen, at) => ({
    ...(at > 0 && { stimulus: stimuli[at - 1] as Stimulus }),
    seen,
    from: states[at - 1] ?? [],
    to: states[at] ?? [],
  }));
}

/** Lists the active states, outermost first: `open`, `open.paying`. */
export const statePaths = (value: StateValue = {}): readonly string[] =>
  typeof value === 'string'
    ? [value]
    : Object.entries(value).flatMap(([key, inner]) => [key, ...statePaths(inner).map((path) => `${key}.${path}`)]);

export const without = <T>(all: readonly T[], others: readonly T[]): readonly T[] =>
  all.filter((each) => !others.includes(each));

export const innermost = (paths: readonly string[]): string =>
  paths.filter((path) => !paths.some((other) => other.startsWith(`${path}.`))).join(' + ');

export const outermost = (paths: readonly string[]): readonly string[] =>
  paths.filter((path) => !paths.some((other) => path.startsWith(`${other}.`)));

export const hasEffect = ({ seen, from, to }: RecordedStep): boolean =>
  without(to, from).length > 0 || Boolean(seen.context ?? seen.actions ?? seen.emitted ?? seen.told ?? seen.actors);

/** Formats a stimulus as the title of a transition has it. A wait does not show its delay. */
export function triggerOf(stimulus: Stimulus): string {
  if ('send' in stimulus) return `on ${stimulus.send.type}`;
  if ('relay' in stimulus) return `on ${stimulus.event.type}`;
  if ('done' in stimulus) return `on ${pathTitle(stimulus.done)} done`;
  if ('fail' in stimulus) return `on ${pathTitle(stimulus.fail)} failed`;
  return 'next' in stimulus ? `on ${pathTitle(stimulus.next)} snapshot` : 'after a delay';
}
