import { type Message, SynodError } from '@synod/protocol';
import { isEmptyInput } from '@synod/statechart/internal';
import { isOtherUse } from '../../requests/fingerprints.ts';
import { requestRecount } from '../../requests/recount.ts';
import { isEvent, type NumberedRequest, needsFreeId, type StoredSnapshot } from '../../requests/requests.ts';
import { identityOf, lateEventOf } from '../../row/late-event.ts';
import { currentMessage, parsedMessage } from '../../row/message-versions.ts';
import { isUnchangedSince } from '../../row/same-revisions.ts';
import { entityStatusOf, isImported, versionOf } from '../../row/state.ts';
import { readableOf, storedSnapshotOf } from '../../row/stored-snapshot.ts';
import { withUnsent } from '../../row/waiting.ts';
import { entityNotFoundError, entityTimeoutError } from '../../shared/errors.ts';
import { unpackArgument } from '../../values/values.ts';
import type { CachedRow } from '../commit/cached-row.ts';
import { isFinalRejection } from '../outputs/delivery.ts';
import type { LoadedEntity } from '../start/loaded-entity.ts';
import { migrateEntity, renewFields, resumeEntity, storeWakeTime } from '../start/versions.ts';
import { checkRoom } from '../step/limits.ts';
import { classifyRequest, receiptExpiry, withKey } from '../step/receipts.ts';
import { isReserved, reservationForRefusal, reusedKeyError } from '../step/used-keys.ts';
import { resumeWithEvent } from './correction.ts';
import type { QueuedWork } from './queued-work.ts';
import { send } from './send.ts';

/** For this many milliseconds after a commit, a repeated answer counts as that commit's own. */
const CONFIRMED_MS = 250;

/** Resolves with the request's own snapshot, or with undefined if it gets the current one. */
type Performed = Promise<StoredSnapshot | null | undefined> | undefined;

/** Carries out a request, unless it is a duplicate. It may throw or reject. */
export function performRequest(entity: LoadedEntity, work: QueuedWork, request: NumberedRequest): Performed {
  const { row } = entity;
  const { receipt, isAlone } = work;
  const { type, event, sender, isMigration, storesWakeTime, renewsFields, recountsStranded } = request.operation;
  if (type === 'read' || type === 'watch') {
    if (recountsStranded) row.host.context.peers.get(row.host.context.name)?.recountStranded();
    entity.checkUsable();
    if (storesWakeTime) storeWakeTime(entity);
    if (renewsFields) renewFields(entity);
    return isMigration ? migrateEntity(entity, request.operation) : undefined;
  }
  if (work.isOutdated) throw new SynodError('ENTITY_STORE_REWOUND', "The store may have lost the sender's step.");
  if (receipt?.code) throw new SynodError(receipt.code, `The entity ${row.label} has rejected the message.`);
  const kind = classifyRequest(row.state, request, row.now);
  if (kind === 'applied') return type === 'delete' ? undefined : earlierAnswer(entity, request);
  if (receipt && isOtherUse(receipt.fingerprint, request.operation.fingerprint, row.host.context)) {
    const error = reusedKeyError(row.label, receipt);
    if (sender) noteRejection(row, request, error);
    throw error;
  }
  if (type !== 'delete' && !(receipt && sender)) entity.checkUsable();
  if (receipt) return undefined;
  if (kind === 'overtaken' && !event && !needsFreeId(request.operation)) return undefined;
  if (kind === 'overtaken' || kind === 'undone')
    throw new SynodError(
      'EVENT_REFUSED',
      `The entity ${row.label} refused the request; the answer with its reason was lost.`,
      { definite: kind === 'overtaken' },
    );
  if (kind === 'expired') throw entityTimeoutError(row.label, "it is too old; check the instances' clocks.", false);
  if (sender) return receive(entity, request, isAlone);
  if (type === 'send') reserveIfDone(row, request);
  if (isEvent(request.operation)) return sendRequest(entity, request, isAlone);
  if (type === 'resume' && event) return resumeWithEvent(entity, request);
  if (type === 'resume') return resumeEntity(entity, request.operation);
  if (type === 'delete') return deleteEntity(entity, request);
  if (type === 'create') checkAbsent(row);
  if (type === 'createFrom') checkImportable(row);
  if (row.state.actor) return undefined;
  if (type === 'getOrCreate' && isReserved(row.state, row.now))
    throw new SynodError(
      'ENTITY_DONE',
      `The entity ${row.label} has finished, and keepDoneMs has deleted it. Its id stays taken for keyTtlMs; to use it again now, call create or delete.`,
    );
  return entity.create(request).then((state) => withUnsent(storedSnapshotOf(state), row.outbox));
}

function checkAbsent({ state, label }: CachedRow): void {
  if (state.actor)
    throw new SynodError('ENTITY_EXISTS', `The entity ${label} already exists; use getOrCreate, or another id.`);
}

function checkImportable({ state, label }: CachedRow): void {
  if (state.actor) throw new SynodError('ENTITY_EXISTS', `The entity ${label} already exists, and was left as it is.`);
  if (isImported(state))
    throw new SynodError(
      'ENTITY_EXISTS',
      `The entity ${label} was imported before; it has finished, and keepDoneMs has deleted it. To import it again, call delete first.`,
    );
}

/** The result of SQL whose commit has been sent comes first, because its step may send messages. */
async function deleteEntity(entity: LoadedEntity, request: NumberedRequest): Promise<null> {
  const { machine, driver } = entity;
  if (machine.sqlCommit) await machine.sqlCommit.then(() => driver.commit());
  const { state, host } = entity.row;
  const { version, peers, name, shards } = host.context;
  const mayBeStranded = !!state.actor && versionOf(state.actor) !== version;
  entity.delete(request);
  await driver.commit();
  const peer = peers.get(name);
  if (mayBeStranded && peer) void requestRecount(peer.request, shards);
  return null;
}

function reserveIfDone(row: CachedRow, { operation }: NumberedRequest): void {
  const { context } = row.host;
  const mayExpire = operation.key !== undefined && Number.isFinite(context.keepDoneMs) && row.state.actor;
  if (mayExpire && entityStatusOf(row.state) === 'done')
    row.note({ reservation: reservationForRefusal(context, row.now) });
}

/** The snapshot for an instance that repeats an applied request. */
async function earlierAnswer({ row, driver }: LoadedEntity, { caller, sequence }: NumberedRequest) {
  const { state, answers } = row;
  const record = state.callers.find((each) => each.caller === caller);
  if (!record || !state.actor) return undefined;
  const isLatest = record.revision === state.revision && record.applied.at(-1) === sequence;
  const kept = answers.find((each) => each.caller === caller && each.sequence === sequence)?.snapshot;
  if (!isLatest && !kept) {
    const text = `The entity ${row.label} has applied the request, but the snapshot after it was lost; read the current one, and do not repeat the request without a key.`;
    throw new SynodError('ENTITY_ANSWER_LOST', text, { definite: false });
  }
  // Large answers are fetched in several tries, which need not each check that the store still has their step.
  if (row.host.context.clock.now() > driver.confirmedAt + CONFIRMED_MS) await driver.confirm();
  const answer = kept ? { readable: readableOf(state), ...kept } : storedSnapshotOf(state, record.outcome);
  return withUnsent(answer, row.outbox);
}

/** A late copy of a rejected message must be rejected too. */
function noteRejection(row: CachedRow, { operation }: NumberedRequest, { code }: SynodError): void {
  const receipts = withKey(row.state.receipts, operation, { code });
  row.note({ receipts, expiresAt: receiptExpiry(row.host.context, row.now) });
}

async function receive(entity: LoadedEntity, request: NumberedRequest, isAlone: boolean): Promise<null> {
  const { row } = entity;
  try {
    const { context } = row.host;
    const operation = parsedMessage(currentMessage(request.operation, context.name, context), row.label, context);
    const current = operation === request.operation ? request : { ...request, operation };
    const isCreation = operation.type === 'create';
    if (operation.sentAt !== undefined) entity.heldTimers?.release(operation.sentAt);
    if (isCreation) checkAbsent(row);
    const { input } = request.operation;
    if ((isCreation || input) && !row.state.actor)
      await entity.create(current, isEmptyInput(input && unpackArgument(input)));
    if (!isCreation) await sendRequest(entity, current, isAlone);
  } catch (cause) {
    if (!isFinalRejection(cause)) throw cause;
    const { key, mustBeTaken } = request.operation;
    // The receiver keeps its input, so the sender must not refund it.
    const hasCreated = mustBeTaken && !!row.state.actor && row.state.createdBy === key;
    const error = hasCreated ? new SynodError('ENTITY_MESSAGE_IN_DOUBT', cause.message, { cause }) : cause;
    noteRejection(row, request, error);
    throw error;
  }
  const code = row.state.receipts.find(({ key }) => key === request.operation.key)?.code;
  if (code) throw new SynodError(code, `The entity ${row.label} has not taken the event.`);
  return null;
}

function sendRequest(entity: LoadedEntity, request: NumberedRequest, isAlone: boolean) {
  if (entity.machine.isRunning) checkRoom(entity.row, request.operation);
  const { row } = entity;
  const { operation } = request;
  if (operation.type === 'late') {
    const { identity, path, from } = operation;
    if (identity !== undefined && identity !== identityOf(row.state)) throw entityNotFoundError(row.label);
    return send(entity, lateEventOf(operation), { request, path, from }, isAlone);
  }
  const { event, ifRevision, showsChange } = operation;
  // Timers and promises may take steps until the event's turn comes.
  const refusal = ifRevision === undefined ? undefined : () => changedError(row, ifRevision);
  // As in a row, a condition goes before the end of the machine.
  const changed = showsChange && !entity.machine.isRunning && entityStatusOf(row.state) === 'done' && refusal?.();
  if (changed) throw changed;
  return send(entity, unpackArgument(event as Uint8Array) as Message, { request, refusal }, isAlone);
}

const changedError = ({ state, label }: CachedRow, required: number): SynodError | undefined =>
  isUnchangedSince(state, required)
    ? undefined
    : new SynodError('ENTITY_CHANGED', `The entity ${label} is no longer at revision ${required}; read it again.`);
