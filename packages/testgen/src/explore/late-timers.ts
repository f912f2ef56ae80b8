import { VirtualEnvironment } from '@synod/statechart/internal';
import type { SubjectState, TestSubject } from '../steps/subject.ts';
import type { Stimulus } from '../steps/test-case.ts';
import { stepOrErrorCode } from '../world/try-step.ts';

/** A second, a minute, an hour and a day. */
const LATENESS = [1_000, 60_000, 3_600_000, 86_400_000];

/** Returns a subject whose timers may also fire late, where that changes the result of a guard. */
export const withLateTimers = (subject: TestSubject): TestSubject => ({
  ...subject,
  guardVariants: (world, stimulus) =>
    (subject.guardVariants?.(world, stimulus) ?? [stimulus]).flatMap((each) =>
      'wait' in each ? waitVariants(subject, world, each) : each,
    ),
});

/** Returns the wait itself, and the least late wait for each other result of the guards. */
function waitVariants(subject: TestSubject, world: SubjectState, wait: Stimulus & { wait: number }): Stimulus[] {
  const resultsOf = (stimulus: Stimulus): string => {
    const taken = stepOrErrorCode(() => subject.step(world, stimulus));
    return typeof taken === 'string' ? taken : taken.guards.map(({ outcome }) => outcome).join();
  };
  const { clockReads } = VirtualEnvironment;
  const onTime = resultsOf(wait);
  // A protocol reads the time from its event.
  if (onTime === '' || (!subject.hosted && VirtualEnvironment.clockReads === clockReads)) return [wait];
  const variants = new Map<string, Stimulus>([[onTime, wait]]);
  for (const late of LATENESS) {
    const results = resultsOf({ ...wait, late });
    if (!variants.has(results)) variants.set(results, { ...wait, late });
  }
  return [...variants.values()];
}
