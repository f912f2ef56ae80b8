import { canonical } from '@synod/protocol/internal';
import type { AnyStateMachine } from 'xstate';
import { follow } from '../explore/walk.ts';
import type { SubjectStep, TestSubject } from '../steps/subject.ts';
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
  return tests.map((test) => ({ test, seen: [...observationsOf(subject, test)] }));
}

/** Returns the first test that a machine fails and the failing step (0 is the start), or undefined if it passes all tests. */
export function killedBy<T extends TestCase>(
  machine: AnyStateMachine | TestSubject,
  recordings: readonly TestRecording<T>[],
): { readonly test: T; readonly step: number } | undefined {
  const subject = toTestSubject(machine);
  for (const { test, seen } of recordings) {
    let step = 0;
    for (const each of observationsOf(subject, test)) if (each !== seen[step++]) return { test, step: step - 1 };
  }
  return undefined;
}

const observationOf = (taken: SubjectStep | string): string =>
  typeof taken === 'string' ? taken : canonical(taken.seen);

function* observationsOf(subject: TestSubject, { input, steps }: TestCase): Generator<string> {
  const start = stepOrErrorCode(() => subject.start(input));
  yield observationOf(start);
  if (typeof start !== 'string') for (const taken of follow(subject, start.world, steps)) yield observationOf(taken);
}
