import { resultOf } from '../../row/run-result.ts';
import { versionOf } from '../../row/state.ts';
import { entityParkedError } from '../../shared/errors.ts';
import type { RowView } from '../context.ts';
import { causeTextOf, errorTextOf } from '../step/entries.ts';

/** Logs that an entity is parked, and returns the change to its row. `logged` is `cause` without its secrets. */
export function parkingOf({ host, label, state }: RowView, cause: unknown, logged: unknown) {
  const { warn, version } = host.context;
  const kept = state.runs
    ?.filter((run) => ['output', 'error'].includes(resultOf(run).kind))
    .map(({ path }) => `"${path.join('/')}"`);
  const advice = kept?.length
    ? ` The result of ${kept.join(' and ')} is kept, and resume uses it; to call again, resume with discardResults.`
    : '';
  const { code, message } = entityParkedError(label, errorTextOf(logged), advice);
  warn(code, message, logged);
  const parkedBy = versionOf(state.actor) < version ? version : undefined;
  return { error: errorTextOf(cause), errorCause: causeTextOf(logged), parkedBy, attempts: undefined };
}
