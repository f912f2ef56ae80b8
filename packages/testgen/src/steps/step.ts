import { type Address, assert } from '@synod/protocol';
import { callerOf, eventWithCaller } from '@synod/statechart/internal';
import type { Payloads, SubjectStep } from './subject.ts';
import type { AnyEvent, Expectation, Stimulus, TestStep } from './test-case.ts';

/** Extracts the stimulus from a test step. */
export const stimulusOfStep = (step: TestStep): Stimulus => ({
  ...actionOf(step),
  ...(step.guards && { guards: step.guards }),
});

export interface SendStep {
  readonly send: AnyEvent;
  readonly by?: unknown;
  readonly sender?: Address | undefined;
}

/** Extracts the event, its caller and its sender from a step or a command. */
export const sendStepOf = ({ send, by, sender }: SendStep): SendStep => ({
  send,
  ...(by !== undefined && { by }),
  ...(sender && { sender }),
});

/** Returns a step for each event, sender and caller. The steps without a caller come last. */
export function sendStepsOf(
  { callers, senders }: Pick<Payloads, 'callers' | 'senders'>,
  events: readonly AnyEvent[],
  receiver: { readonly context?: unknown },
): readonly SendStep[] {
  const anonymous = senders
    ? events.flatMap((send) => senders.of(send, receiver.context).map((sender) => ({ send, sender })))
    : events.map((send) => ({ send }));
  if (!callers) return anonymous;
  return [
    ...anonymous.flatMap((step) => callers.of(step.send, receiver.context).map((by) => ({ ...step, by }))),
    ...anonymous,
  ];
}

/** Returns a stimulus for properties, which may call `callerOf` and `senderOf` with its event. */
export const stimulusForProperties = (stimulus: Stimulus): Stimulus =>
  'send' in stimulus && (stimulus.by !== undefined || stimulus.sender)
    ? { ...stimulus, send: eventWithCaller(stimulus) }
    : stimulus;

/** A message has no caller, even if it forwards an event that has one. */
export const withoutCaller = (event: AnyEvent): AnyEvent => (callerOf(event) === undefined ? event : { ...event });

function actionOf(step: TestStep): Stimulus {
  if ('send' in step) return step.to ? { ...sendStepOf(step), to: step.to } : sendStepOf(step);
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
