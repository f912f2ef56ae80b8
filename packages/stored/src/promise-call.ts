import { SynodError } from '@synod/statechart/internal';
import { isRetryable, type PromiseStart, pauseAfterFailure } from '@synod/statechart/internal/host';
import type { Settings } from './settings.ts';
import type { Run } from './work.ts';

/** With `pauseMs`, the promise is called again after that time. Otherwise the machine gets the error. */
export type CallResult = { readonly output: unknown } | { readonly error: unknown; readonly pauseMs?: number };

/** Makes one call of a promise. It never rejects. */
export async function callPromise(
  settings: Settings,
  start: PromiseStart,
  { failures }: Run,
  report: (error: unknown) => void,
): Promise<CallResult> {
  const policy = settings.policyOf(start.actor);
  try {
    return { output: await withinTime(start, policy.timeoutMs) };
  } catch (error) {
    if (failures + 1 >= (policy.attempts ?? 1) || !(await isRetryable(policy, error, report))) return { error };
    const pauseMs = await pauseAfterFailure(policy, failures + 1, error, {
      owner: `the promise "${start.actor.id}"`,
      random: settings.testClock ? undefined : Math.random,
      warn: (text, cause) => report(new SynodError('STORED_INVALID', text, { cause })),
    });
    return { error, pauseMs };
  }
}

/** Calls a promise whose step has left its state. As under XState, it is aborted, and its result is dropped. */
export function callWithoutResult(settings: Settings, start: PromiseStart): Promise<unknown> {
  const controller = new AbortController();
  const called = withinTime(start, settings.policyOf(start.actor).timeoutMs, controller);
  controller.abort();
  return called.catch(() => {});
}

function withinTime(
  { actor, args, create, guard }: PromiseStart,
  timeoutMs: number,
  controller = new AbortController(),
): Promise<unknown> {
  guard(controller.signal);
  let timer: ReturnType<typeof setTimeout>;
  return new Promise((resolve, reject) => {
    timer = setTimeout(() => {
      const text = `The promise "${actor.id}" has not ended within ${timeoutMs} ms; its policy in "actors" sets timeoutMs.`;
      const error = new SynodError('ENTITY_PROMISE_TIMEOUT', text, { definite: false });
      reject(error);
      controller.abort(error);
    }, timeoutMs);
    Promise.resolve(create({ ...args, signal: controller.signal })).then(resolve, reject);
  }).finally(() => clearTimeout(timer));
}
