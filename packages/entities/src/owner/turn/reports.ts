import { isSynodError, type SynodError } from '@synod/protocol';
import { MAX_BATCH_REQUESTS } from '../../requests/requests.ts';
import { currentMessage, versionsUpTo } from '../../row/message-versions.ts';
import type { OutboxMessage } from '../../row/state.ts';
import { unpackArgument } from '../../values/values.ts';
import { isFinalRejection, type NotifySender } from '../outputs/delivery.ts';
import { UNKNOWN_VERSION } from '../receiver-versions.ts';
import type { LoadedEntity } from '../start/loaded-entity.ts';
import { send } from './send.ts';

// Reports rejected messages to their sender. If that takes a report, the step removes the message.

/**
 * An entity that throws on `entity.undelivered` this often in a row is parked, and at once if an action has run.
 * The event may stand for a refund, so it is never dropped.
 */
const MAX_REFUSED_REPORTS = 10;

interface Rejection {
  readonly message: OutboxMessage;
  readonly code: string;
  readonly isRepeat: boolean;
  /** Gets false if the report must be tried again. */
  settle(isOver: boolean): void;
}

/** Whether a report is over, or the error with which the machine has thrown. `stored`: it has had its step. */
type Outcome = boolean | 'stored' | SynodError;

const reportTypeOf = (code: string) => (code === 'EVENT_NOT_TAKEN' ? 'entity.notTaken' : 'entity.undelivered');

/** Whether a rejection is over although the machine does not get it, or undefined if it needs the machine. */
function outcomeWithoutMachine({ row, isStranded }: LoadedEntity, { message, code }: Rejection): boolean | undefined {
  // A later entity with the same id has not sent the message.
  if (!row.outbox?.has(message) || (message.revision ?? 0) <= (row.state.deletedAt ?? 0)) return true;
  if (code === 'ENTITY_MESSAGE_IN_DOUBT') return true;
  const type = reportTypeOf(code);
  // A wildcard would take this event for any other, so only a machine that names it gets it.
  return type === 'entity.notTaken' && !row.host.context.machine.events.includes(type) ? !isStranded : undefined;
}

async function sendReport(entity: LoadedEntity, { message, code }: Rejection, isAlone: boolean): Promise<Outcome> {
  const { peers, receivers } = entity.row.host.context;
  const { name, id } = message;
  if (entity.obstacle || entity.heldTimers?.timers.size || entity.isStranded) return false;
  const receiver = peers.get(name);
  const version = receivers.of(name);
  if (!receiver || version === UNKNOWN_VERSION) return false;
  let current: OutboxMessage;
  try {
    // During a reload, the sender may not know the receiver's latest version yet.
    current = currentMessage(message, name, versionsUpTo(version, receiver));
  } catch {
    // The machine would misread the old event, so the message is kept.
    return true;
  }
  const event = { type: reportTypeOf(code), name, id, event: unpackArgument(current.event), code };
  return send(entity, event, { undelivered: message }, isAlone).then(
    () => 'stored',
    (error: unknown) => (isSynodError(error, 'EVENT_REFUSED') ? error : isFinalRejection(error)),
  );
}

async function reportAll(entity: LoadedEntity, rejections: readonly Rejection[]): Promise<void> {
  const { row, machine } = entity;
  const open: Rejection[] = [];
  for (const rejection of rejections) {
    const isOver = outcomeWithoutMachine(entity, rejection);
    if (isOver === undefined) open.push(rejection);
    else rejection.settle(isOver);
  }
  if (open.length === 0) return;
  await entity.start(open.some(({ isRepeat }) => isRepeat));
  const outcomes = await Promise.all(open.map((each) => sendReport(entity, each, open.length === 1)));
  let reasonToPark: SynodError | undefined;
  for (const outcome of outcomes) {
    if (outcome === 'stored') entity.refusedReports = 0;
    if (!isSynodError(outcome)) continue;
    row.host.context.warn(outcome.code, outcome.message, outcome.cause);
    if (++entity.refusedReports % MAX_REFUSED_REPORTS === 0 || !outcome.definite) reasonToPark = outcome;
  }
  if (reasonToPark) await machine.stop()?.then(() => machine.park(reasonToPark));
  for (const [at, { settle }] of open.entries()) settle(outcomes[at] === true || outcomes[at] === 'stored');
}

/** The rejections that wait for a turn share it, and so their steps can share a commit. */
export function reporterOf(entity: LoadedEntity, inTurn: (task: () => unknown) => unknown): NotifySender {
  const waiting: Rejection[] = [];
  return (message, code, isRepeat) =>
    new Promise((settle) => {
      const needsTurn = waiting.length % MAX_BATCH_REQUESTS === 0;
      waiting.push({ message, code, isRepeat, settle });
      if (needsTurn) inTurn(() => reportAll(entity, waiting.splice(0, MAX_BATCH_REQUESTS)));
    });
}
