import { isSynodError, type Message, SynodError } from '@synod/protocol';
import { wallTime } from '@synod/runtime/internal/hosting';
import {
  entityAnswerLostError,
  entityBusyError,
  entityDoneError,
  entityExistsError,
  entityNotFoundError,
  entityParkedError,
  entityTimeoutError,
} from '../../errors.ts';
import type { EntityOperation, NumberedRequest, StoredSnapshot } from '../../requests.ts';
import { entityStatusOf, type KeyReceipt, type OutboxMessage, storedSnapshotOf } from '../../row/state.ts';
import type { EntityUndelivered } from '../../send-to-entity.ts';
import { unpackArgument } from '../../values.ts';
import { FINAL_REJECTIONS } from '../activation/delivery.ts';
import type { CachedRow } from '../commit/row.ts';
import type { StepCause } from '../driver/machine.ts';
import { classifyRequest, receiptExpiry, withKey } from '../step/receipts.ts';
import type { LoadedEntity } from './loaded-entity.ts';

/** With this many unsent messages, an entity refuses events from apps. */
const MAX_UNSENT = 1_000;

/** With unsent messages of this weight, an entity also lets the messages of other entities wait. */
const CONGESTED_WEIGHT = 4 * 1_048_576;

/** An entity that throws on `entity.undelivered` this often in a row is parked. The event may stand for a refund, so it is never dropped. */
const MAX_REFUSED_REPORTS = 10;

/** For this many milliseconds after a commit, a repeated answer counts as that commit's own. */
const CONFIRMED_MS = 250;

/** Resolves with the request's own snapshot, or with undefined if it changes nothing and gets the current one. */
type Performed = Promise<StoredSnapshot | null | undefined> | undefined;

/** Carries out a request, unless it is a duplicate. It may throw or reject. */
export function performRequest(
  entity: LoadedEntity,
  request: NumberedRequest,
  receipt: KeyReceipt | undefined,
): Performed {
  const { row, machine } = entity;
  const { type, input, sender, isMigration } = request.operation;
  if (type === 'read' || type === 'watch') {
    entity.checkUsable();
    return isMigration ? entity.migrate(request.operation) : undefined;
  }
  if (receipt?.code) throw new SynodError(receipt.code, `The entity ${row.label} has rejected the message.`);
  const kind = classifyRequest(row.state, request, wallTime(row.host.context.clock));
  if (kind === 'applied') return type === 'delete' ? undefined : earlierAnswer(row, request);
  if (type !== 'delete' && !(receipt && sender)) entity.checkUsable();
  if (receipt) return undefined;
  if (kind === 'overtaken' && type !== 'send' && type !== 'create') return undefined;
  if (kind === 'overtaken')
    throw new SynodError(
      'EVENT_REFUSED',
      `The entity ${row.label} refused the request; the answer with its reason was lost.`,
    );
  if (kind === 'expired') throw entityTimeoutError(row.label, "it is too old; check the instances' clocks.", false);
  if (type === 'send') return sender ? receive(entity, request) : sendRequest(entity, request);
  if (type === 'resume') return entity.resume(request.operation);
  if (type === 'delete') return machine.delete(request).then(storedSnapshotOf);
  if (row.state.actor && type === 'create') throw entityExistsError(row.label);
  return row.state.actor ? undefined : machine.create(input && unpackArgument(input), request).then(storedSnapshotOf);
}

/** The snapshot for an instance that repeats an applied request. */
async function earlierAnswer(row: CachedRow, { caller, sequence }: NumberedRequest): NonNullable<Performed> {
  const { state, answers } = row;
  const record = state.callers.find((each) => each.caller === caller);
  // An owner of 0.3.0 records no revision, and keeps no answers.
  if (record?.revision === undefined || !state.actor) return undefined;
  const isLatest = record.revision === state.revision && record.applied.at(-1) === sequence;
  const kept = answers.find((each) => each.caller === caller && each.sequence === sequence)?.snapshot;
  if (!isLatest && !kept) throw entityAnswerLostError(row.label);
  // Large answers are fetched in several tries, which need not each check that the store still has their step.
  if (row.host.context.clock.now() > row.confirmedAt + CONFIRMED_MS) await row.verify();
  return kept ?? storedSnapshotOf(state, record.outcome);
}

async function receive(entity: LoadedEntity, request: NumberedRequest): NonNullable<Performed> {
  const { row, machine } = entity;
  const { operation } = request;
  try {
    if (operation.input && !row.state.actor) await machine.create(unpackArgument(operation.input), request);
    await sendRequest(entity, request);
    return null;
  } catch (error) {
    if (isSynodError(error) && FINAL_REJECTIONS.includes(error.code)) {
      const receipts = withKey(row.state.receipts, operation, { code: error.code });
      await row.update({ receipts, expiresAt: receiptExpiry(row.host.context) });
    }
    throw error;
  }
}

function sendRequest(entity: LoadedEntity, request: NumberedRequest): Promise<StoredSnapshot | null> {
  if (entity.machine.isRunning) checkRoom(entity.row, request.operation);
  return send(entity, unpackArgument(request.operation.event as Uint8Array) as Message, { request });
}

/** A sender whose own backlog is at least as large always gets through, so entities that send in a cycle cannot deadlock. */
function checkRoom(row: CachedRow, { sender, backlog = Infinity }: EntityOperation): void {
  const weight = row.outbox?.weight ?? 0;
  const isCongested = weight >= CONGESTED_WEIGHT;
  if (sender ? isCongested && backlog < weight : isCongested || row.unsent >= MAX_UNSENT)
    throw entityBusyError(`${MAX_UNSENT} or 4 MiB of unsent messages of ${row.label}`);
}

/** Gives a machine the event `entity.undelivered`, in the step that removes the message from its outbox. Returns false if it cannot take it yet. */
export async function reportUndelivered(
  entity: LoadedEntity,
  message: OutboxMessage,
  code: string,
  isRepeat: boolean,
): Promise<boolean> {
  const { row } = entity;
  const { name, id, revision = 0 } = message;
  // A later entity with the same id has not sent the message.
  if (!row.outbox?.has(message) || revision <= (row.state.deletedAt ?? 0)) return true;
  await entity.start(isRepeat);
  if (entity.obstacle || entity.isStranded) return false;
  const event = {
    type: 'entity.undelivered',
    name,
    id,
    event: unpackArgument(message.event),
    code,
  } as EntityUndelivered;
  return send(entity, event, { undelivered: message }).then(
    () => {
      entity.refusedReports = 0;
      return true;
    },
    async (error: unknown) => {
      if (!isSynodError(error)) return false;
      if (error.code !== 'EVENT_REFUSED') return FINAL_REJECTIONS.includes(error.code);
      row.host.context.warn(error.code, error.message, error.cause);
      if (++entity.refusedReports % MAX_REFUSED_REPORTS === 0)
        await entity.machine.stop().then(() => entity.machine.parked(error));
      return false;
    },
  );
}

function inactiveError({ state, label }: CachedRow): SynodError | undefined {
  if (!state.actor) return entityNotFoundError(label);
  if (state.error !== null) return entityParkedError(label, state.error);
  return entityStatusOf(state) === 'done' ? entityDoneError(label) : undefined;
}

function send({ row, machine }: LoadedEntity, event: Message, cause: StepCause): Promise<StoredSnapshot | null> {
  return new Promise((resolve, reject) => {
    // A running machine may still undo its last step, so the row's status is reliable only while it is stopped.
    if (!machine.isRunning) throw inactiveError(row) ?? new SynodError('ACTOR_UNKNOWN', `${row.label} has stopped.`);
    const refused = (error: unknown) => {
      if (!isSynodError(error)) return reject(error);
      if (error.code === 'ACTOR_UNKNOWN' || error.code === 'ACTOR_PARKED') return reject(inactiveError(row) ?? error);
      reject(error.definite && isSynodError(error.cause, 'ENTITY_BUSY') ? error.cause : error);
    };
    machine.dispatch(event, cause, (state, outcome) => resolve(storedSnapshotOf(state, outcome)), refused);
  });
}
