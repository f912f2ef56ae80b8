import { canonical } from '@synod/protocol/internal';
import { recordModelRun } from '../conformance/suite.ts';
import { findMismatch } from '../conformance/system.ts';
import type { PlayOptions } from '../play/play.ts';
import type { AnyAdapter } from '../steps/implementation.ts';
import { stimulusOfStep } from '../steps/step.ts';
import type { TestSubject } from '../steps/subject.ts';
import type { PropertyReplay, PropertyReplayed } from './replay.ts';

/** Replays a saved run on a real system, with the expectations of the current model. */
export async function replayOnSystem(
  subject: TestSubject,
  adapter: AnyAdapter,
  { input, steps }: Pick<PropertyReplay, 'input' | 'steps'>,
  options: PlayOptions = {},
): Promise<PropertyReplayed> {
  const { test } = recordModelRun(subject, input, steps.map(stimulusOfStep));
  const mismatch = await findMismatch(adapter, test, options);
  const differs = steps.findIndex((step, at) => canonical(step) !== canonical(test.steps[at]));
  return {
    ...(mismatch && { broken: mismatch.broken }),
    sameFailure: mismatch?.test.steps.length === steps.length,
    ...(differs >= 0 && { differsAt: differs + 1 }),
  };
}
