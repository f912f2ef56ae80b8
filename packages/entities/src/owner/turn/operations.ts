import { isSynodError, type Message, SynodError } from '@synod/protocol';
import {
  entityAnswerLostError,
  entityDoneError,
  entityExistsError,
  entityNotFoundError,
  entityParkedError,
  entityTimeoutError,
} from '../../errors.ts';
import { hasKeptAnswers } from '../../releases/rows.ts';
import type { NumberedRequest } from '../../requests.ts';
import { entityStatusOf, type OutboxMessage, storedSnapshotOf } from '../../row/state.ts';
import { unpackArgument } from '../../values.ts';
import type { CachedRow } from '../commit/cached-row.ts';
import { isFinalRejection } from '../outputs/delivery.ts';
import type { LoadedEntity } from '../start/loaded-entity.ts';
import { migrateEntity, resumeEntity } from '../start/versions.ts';
import { checkRoom } from '../step/limits.ts';
import { classifyRequest } from '../step/receipts.ts';
import type { StepCause } from '../step/step.ts';
import type { QueuedWork } from './queue.ts';

/** An entity that throws on `entity.undelivered` this often in a row is parked. The event may stand for a refund, so it is never dropped. */
const MAX_REFUSED_REPORTS = 10;

/** For this many milliseconds after a commit, a repeated answer counts as that commit's own. */
const CONFIRMED_MS = 250;

type Performed = Promise<void> | undefined;

/** Carries out a request, unless it is a duplicate. One that is neither answered nor rejected gets the current snapshot. */
export function performRequest(entity: LoadedEntity, work: QueuedWork, request: NumberedRequest): Performed {
  const { row, machine } = entity;
  const { receipt } = work;
  const { type, input, sender, isMigration } = request.operation;
  if (type === 'read' || type === 'watch') {
    entity.checkUsable();
    return isMigration ? migrateEntity(entity, request.operation) : undefined;
  }
  if (receipt?.code) throw new SynodError(receipt.code, `The entity ${row.label} has rejected the message.`);
  const kind = classifyRequest(row.state, request, row.now);
  if (kind === 'applied') return type === 'delete' ? undefined : answerAgain(entity, work, request);
  if (type !== 'delete' && !(receipt && sender)) entity.checkUsable();
  if (receipt) return undefined;
  if (kind === 'overtaken' && type !== 'send' && type !== 'create') return undefined;
  if (kind === 'overtaken')
    throw new SynodError(
      'EVENT_REFUSED',
      `The entity ${row.label} refused the request; the answer with its reason was lost.`,
    );
  if (kind === 'expired') throw entityTimeoutError(row.label, "it is too old; check the instances' clocks.", false);
  if (type === 'send' && sender && input && !row.state.actor)
    return entity.create(request).then(() => sendRequest(entity, work, request));
  if (type === 'send') return sendRequest(entity, work, request);
  if (type === 'resume') return resumeEntity(entity, request.operation);
  if (type === 'delete') return void machine.delete(request);
  if (row.state.actor && type === 'create') throw entityExistsError(row.label);
  return row.state.actor ? undefined : entity.create(request);
}

/** Answers an instance that repeats an applied request. */
async function answerAgain({ row, driver }: LoadedEntity, work: QueuedWork, { caller, sequence }: NumberedRequest) {
  const { state, answers } = row;
  const record = state.callers.find((each) => each.caller === caller);
  if (!record || !hasKeptAnswers(record) || !state.actor) return;
  const isLatest = record.revision === state.revision && record.applied.at(-1) === sequence;
  const kept = answers.find((each) => each.caller === caller && each.sequence === sequence)?.snapshot;
  if (!isLatest && !kept) throw entityAnswerLostError(row.label);
  // Large answers are fetched in several tries, which need not each check that the store still has their step.
  if (row.host.context.clock.now() > driver.writer.confirmedAt + CONFIRMED_MS) await driver.confirm();
  work.answer(kept ?? storedSnapshotOf(state, record.outcome));
}

function sendRequest(entity: LoadedEntity, work: QueuedWork, { operation }: NumberedRequest): Performed {
  if (entity.machine.isRunning) checkRoom(entity.row, operation);
  work.by = operation.by && unpackArgument(operation.by);
  work.isSent = true;
  return send(entity, unpackArgument(operation.event as Uint8Array) as Message, work);
}

function send(entity: LoadedEntity, event: Message, cause: StepCause): Performed {
  const { row, machine, driver } = entity;
  if (machine.cell?.hasResult) return entity.catchUp().then(() => send(entity, event, cause));
  if (!machine.isRunning) return void cause.reject(inactiveError(row) ?? stoppedError(row));
  const left = machine.cell?.takeLeftPromises();
  if (!left) return void machine.send(event, cause);
  machine.take(left);
  return driver.commit().then(() => send(entity, event, cause));
}

const stoppedError = ({ label }: CachedRow) => new SynodError('ACTOR_UNKNOWN', `${label} has stopped.`);

function inactiveError({ state, label }: CachedRow): SynodError | undefined {
  if (!state.actor) return entityNotFoundError(label);
  if (state.error !== null) return entityParkedError(label, state.error);
  return entityStatusOf(state) === 'done' ? entityDoneError(label) : undefined;
}

/** The error for an event that the machine has not taken. */
export function errorOfEvent(row: CachedRow, error: unknown = stoppedError(row)): unknown {
  if (!isSynodError(error)) return error;
  if (error.code === 'ACTOR_PARKED') return inactiveError(row) ?? error;
  return error.definite && isSynodError(error.cause, 'ENTITY_BUSY') ? error.cause : error;
}

/** Gives a machine the event `entity.undelivered`, in the step that removes the message from its outbox. Returns false if it cannot take it yet. */
export async function reportUndelivered(
  entity: LoadedEntity,
  message: OutboxMessage,
  code: string,
  isRepeat: boolean,
): Promise<boolean> {
  const { row, machine, driver } = entity;
  const { name, id, revision = 0 } = message;
  // A later entity with the same id has not sent the message.
  if (!row.outbox?.has(message) || revision <= (row.state.deletedAt ?? 0)) return true;
  await entity.start(isRepeat);
  if (entity.obstacle || entity.isStranded) return false;
  const event = { type: 'entity.undelivered', name, id, event: unpackArgument(message.event), code };
  const errors: unknown[] = [];
  await send(entity, event, { undelivered: message, resolve() {}, reject: (error) => errors.push(error) });
  await driver.commit();
  if (errors.length === 0) {
    entity.refusedReports = 0;
    return true;
  }
  const error = errorOfEvent(row, errors[0]);
  if (!isSynodError(error, 'EVENT_REFUSED')) return isFinalRejection(error);
  row.host.context.warn(error.code, error.message, error.cause);
  if (++entity.refusedReports % MAX_REFUSED_REPORTS === 0) machine.park(error);
  return false;
}
