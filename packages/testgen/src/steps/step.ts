import { assert } from '@synod/protocol';
import type { SubjectStep } from './subject.ts';
import type { Expectation, Stimulus, TestStep } from './test-case.ts';

/** Extracts the stimulus from a test step. */
export const stimulusOfStep = (step: TestStep): Stimulus => ({
  ...actionOf(step),
  ...(step.guards && { guards: step.guards }),
});

function actionOf(step: TestStep): Stimulus {
  if ('send' in step) return step.to ? { send: step.send, to: step.to } : { send: step.send };
  if ('wait' in step) return step.late ? { wait: step.wait, late: step.late } : { wait: step.wait };
  if ('done' in step) return 'output' in step ? { done: step.done, output: step.output } : { done: step.done };
  if ('fail' in step) return 'error' in step ? { fail: step.fail, error: step.error } : { fail: step.fail };
  if ('relay' in step) return { relay: step.relay, event: step.event };
  assert('next' in step, 'a step does something');
  return { next: step.next, value: step.value };
}

/** Combines a stimulus and its expectation into a test step. */
export const toTestStep = (stimulus: Stimulus, { output, ...seen }: Expectation): TestStep => ({
  ...stimulus,
  ...seen,
  ...(output !== undefined && { result: output }),
});

/** Whether the model refuses the event of a step. */
export const isRefusal = (taken: SubjectStep): boolean => taken.transitions.length === 0 || taken.isForbidden === true;

/** Like `toTestStep`, but marks a refused event, which an adapter may treat differently. */
export const toMarkedStep = (stimulus: Stimulus, taken: SubjectStep): TestStep =>
  toTestStep({ ...stimulus, ...('send' in stimulus && isRefusal(taken) && { refused: true }) }, taken.seen);

export const withoutMark = ({ refused: _, ...step }: TestStep): TestStep => step;
