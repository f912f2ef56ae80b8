import type { ActorStep } from '@synod/runtime/internal/hosting';
import { childPathOf, type PromiseFailures, promisesOf, type RetryLoop, retryingOf } from '../../row/unfinished.ts';
import type { RowView } from '../context.ts';
import { timerCallsOf } from './timer-calls.ts';

/** The loops after a step. A loop lasts while a timer leads back to its actor, or the call of such a timer runs. */
export function loopsAfter(
  { state, host }: RowView,
  { record, causes }: ActorStep,
  failures: PromiseFailures | undefined,
): readonly RetryLoop[] | undefined {
  if (!state.actor || !failures?.length || !(state.loops || record.timers.length > 0)) return undefined;
  const succeeded = causes.flatMap(({ child, target, event }) =>
    child === undefined || event.type.startsWith('xstate.error.') ? [] : childPathOf(target, child),
  );
  const loops = state.loops?.filter(({ next }) => !next.some((id) => succeeded.includes(id)));
  const retrying = retryingOf(state.actor, { runs: state.runs, failures, loops });
  if (retrying.length === 0) return undefined;
  const calls = timerCallsOf(host.context.machine, record);
  const running = promisesOf(record.snapshot, {}).map(({ id }) => id);
  const remaining = retrying.flatMap(({ id, actor }) => {
    const timed = calls.filter(({ src }) => src === actor).map((call) => call.id);
    const loop = loops?.find((each) => each.id === id || each.next.includes(id));
    const begun = loop?.next.filter((each) => running.includes(each)) ?? [];
    // Parallel states with one actor each have their own loop.
    const next = [...new Set([...begun, ...(timed.includes(id) ? [id] : timed)])];
    return next.length > 0 ? { id, actor, next } : [];
  });
  return remaining.length > 0 ? remaining : undefined;
}
