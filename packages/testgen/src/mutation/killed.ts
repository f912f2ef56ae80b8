import { canonical } from '@synod/protocol/internal';
import type { AnyStateMachine } from 'xstate';
import type { SubjectState, TestSubject } from '../steps/subject.ts';
import type { TestCase } from '../steps/test-case.ts';
import { toTestSubject } from '../world/subject.ts';
import { stepOrErrorCode } from '../world/try-step.ts';

/** A test with the serialised observations of its start and of each step. */
export interface TestRecording<T extends TestCase = TestCase> {
  readonly test: T;
  readonly seen: readonly string[];
}

/** Records the observations of the original machine for each test. */
export function recordTests<T extends TestCase>(
  subject: TestSubject,
  tests: readonly T[],
): readonly TestRecording<T>[] {
  return tests.map((test) => {
    const seen: string[] = [];
    replay(subject, test, (each) => {
      seen.push(each);
      return true;
    });
    return { test, seen };
  });
}

/** Returns the first test that a machine fails and the failing step (0 is the start), or undefined if it passes all tests. */
export function killedBy<T extends TestCase>(
  machine: AnyStateMachine | TestSubject,
  recordings: readonly TestRecording<T>[],
): { readonly test: T; readonly step: number } | undefined {
  const subject = toTestSubject(machine);
  for (const { test, seen } of recordings) {
    let step = 0;
    const passed = replay(subject, test, (each) => each === seen[step] && ++step > 0);
    if (!passed) return { test, step };
  }
  return undefined;
}

/** Replays a test until `judge` rejects an observation. Returns true if it rejects none. */
function replay(subject: TestSubject, test: TestCase, judge: (seen: string) => boolean): boolean {
  let world: SubjectState | undefined;
  for (const step of [undefined, ...test.steps]) {
    const before = world;
    const taken = stepOrErrorCode(() => (step && before ? subject.step(before, step) : subject.start(test.input)));
    if (!judge(typeof taken === 'string' ? taken : canonical(taken.seen))) return false;
    if (typeof taken === 'string') return true;
    world = taken.world;
  }
  return true;
}
