import { isSynodError } from '@synod/protocol';
import { canonical } from '@synod/protocol/internal/values';
import type { AnyStateMachine } from 'xstate';
import type { TestSubject } from '../steps/subject.ts';
import type { TestCase } from '../steps/test-case.ts';
import { toTestSubject } from '../world/subject.ts';
import { runOf } from '../world/try-step.ts';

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

/** Returns the first test that a machine fails and the failing step (0 is the start), or undefined if all pass. */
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

function* observationsOf(subject: TestSubject, { input, steps }: TestCase): Generator<string> {
  for (const taken of runOf(subject, input, steps)) yield isSynodError(taken) ? taken.code : canonical(taken.seen);
}
