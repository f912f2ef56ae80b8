import { isSynodError, type Message, SynodError } from '@synod/protocol';
import type { StoredSnapshot } from '../../requests/requests.ts';
import { type EntityState, entityStatusOf } from '../../row/state.ts';
import { storedSnapshotOf } from '../../row/stored-snapshot.ts';
import { withUnsent } from '../../row/waiting.ts';
import { entityDoneError, entityNotFoundError, entityParkedError } from '../../shared/errors.ts';
import { unpackArgument } from '../../values/values.ts';
import type { CachedRow } from '../commit/cached-row.ts';
import type { LoadedEntity } from '../start/loaded-entity.ts';
import type { StepCause } from '../step/step.ts';

/** Gives an event to the machine, and resolves with the snapshot after its step, once that is stored. */
export function send({ row, machine }: LoadedEntity, event: Message, origin: Partial<StepCause>, isAlone: boolean) {
  return new Promise<StoredSnapshot | null>((answer, fail) => {
    // A running machine may still undo its last step, so the row's status is reliable only while it is stopped.
    if (!machine.isRunning) throw inactiveError(row) ?? new SynodError('ACTOR_UNKNOWN', `${row.label} has stopped.`);
    const { request, operation, undelivered, path, from, refusal, isCorrection } = origin;
    const caller = (request?.operation ?? operation)?.by;
    const by = caller && unpackArgument(caller);
    const resolve = () => answer(withUnsent(storedSnapshotOf(cause.state as EntityState, cause.outcome), row.outbox));
    const reject = (error: unknown) => {
      const tell = () => fail(isSynodError(error) ? errorOfEvent(row, error) : error);
      // A machine that is being parked rejects its waiting events before the row has its error.
      if (isSynodError(error, 'ACTOR_PARKED')) void Promise.resolve().then(tell);
      else tell();
    };
    const cause: StepCause = {
      request,
      operation,
      isCorrection,
      undelivered,
      by,
      path,
      from,
      state: undefined,
      outcome: undefined,
      resolve,
      reject,
      refusal,
    };
    machine.dispatch(event, cause, isAlone);
  });
}

function inactiveError({ state, label }: CachedRow): SynodError | undefined {
  if (!state.actor) return entityNotFoundError(label);
  if (state.error !== null) return entityParkedError(label, state.error);
  return entityStatusOf(state) === 'done' ? entityDoneError(label) : undefined;
}

/** The error for an event that the machine has not taken. */
function errorOfEvent(row: CachedRow, error: SynodError): SynodError {
  if (error.code === 'ACTOR_UNKNOWN' || error.code === 'ACTOR_PARKED') return inactiveError(row) ?? error;
  return error.definite && isSynodError(error.cause, 'ENTITY_BUSY') ? error.cause : error;
}
