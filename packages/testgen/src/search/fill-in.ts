import { possibleStimuli } from '../explore/stimuli.ts';
import type { SubjectState } from '../steps/subject.ts';
import type { Stimulus } from '../steps/test-case.ts';
import { stepOrErrorCode } from '../world/try-step.ts';
import type { SharedSearch } from './run.ts';

/** Returns steps that each fill in more context fields, as in a form. Only the last step may change the state value. */
export function formFillingSteps({ subject, payloads, bounds }: SharedSearch, from: SubjectState): readonly Stimulus[] {
  const steps: Stimulus[] = [];
  let leaving: readonly Stimulus[] = [];
  let world = from;
  for (const stimulus of possibleStimuli(subject, payloads, from, bounds.values)) {
    const taken = stepOrErrorCode(() => subject.step(world, stimulus));
    if (typeof taken === 'string' || taken.world.status !== 'active') continue;
    if (filled(taken.world.context) <= filled(world.context)) continue;
    if (JSON.stringify(taken.world.value) === JSON.stringify(from.value)) {
      steps.push(stimulus);
      world = taken.world;
      leaving = [];
    } else if (taken.guards.length > 0) leaving = [stimulus];
  }
  return [...steps, ...leaving];
}

/** Counts the truthy fields, including nested ones. */
const filled = (value: unknown, depth = 3): number =>
  typeof value === 'object' && value !== null && depth > 0
    ? Object.values(value).reduce<number>((sum, part) => sum + filled(part, depth - 1), 1)
    : Number(Boolean(value));
