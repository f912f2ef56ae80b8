import { isSynodError, type SynodError } from '@synod/protocol';
import type { EntityResult } from '../../requests.ts';
import { findReceipt, mustSpillReceipts, spillReceipts } from '../commit/side-rows.ts';
import { isFinalRejection } from '../outputs/delivery.ts';
import type { Watchers } from '../outputs/watchers.ts';
import type { LoadedEntity } from '../start/loaded-entity.ts';
import { prepareRead } from '../start/versions.ts';
import { receiptExpiry, withKey } from '../step/receipts.ts';
import { errorOfEvent, performRequest } from './operations.ts';
import type { QueuedWork } from './queue.ts';

/** Errors after which a new activation may succeed: the store failed, or the actor stopped. */
const TRANSIENT = ['ENTITY_STORE_UNAVAILABLE', 'SYSTEM_STOPPED', 'ACTOR_UNKNOWN'];

export const isTransient = (error: unknown): boolean => !isSynodError(error) || TRANSIENT.includes(error.code);

const hasKey = ({ request }: QueuedWork): boolean => request?.operation.key !== undefined;

/** Whether a request is a message that may have ended or blocked a process before. */
const isRepeatedMessage = ({ request, receipt }: QueuedWork): boolean =>
  !receipt && !!request?.operation.sender && (request.operation.isRepeat === true || request.isFirst === false);

/**
 * Takes the machine's own inputs, and then the work of a turn. Steps share a commit until one has effects. Returns why
 * the work must wait, if it must.
 */
export async function takeTurn(entity: LoadedEntity, turn: readonly QueuedWork[], watchers: Watchers) {
  const { row, machine, driver } = entity;
  const hasKeys = turn.some(hasKey);
  if (hasKeys) await Promise.all(turn.map((work) => lookUpKey(entity, work)));
  const isForMessage = hasKeys && turn.some(isRepeatedMessage);
  const obstacle = isForMessage || !machine.isRunning ? await prepare(entity, turn, isForMessage) : undefined;
  if (machine.cell?.inputs) await entity.catchUp();
  if (obstacle || turn[0]?.request?.operation.type !== 'send') await driver.commit();
  if (obstacle) return obstacle;
  for (const work of turn) {
    work.hasBegun = true;
    try {
      const performed = work.request ? performRequest(entity, work, work.request) : work.task?.();
      if (performed) await performed;
    } catch (error) {
      if (!work.request) throw error;
      work.reject(error);
    }
    if (!machine.cell?.awaitsCommit && work !== turn.at(-1)) continue;
    await driver.commit();
    const rest = turn.filter(({ isUnanswered }) => isUnanswered);
    if (rest.length > 0) await answerRest(entity, rest, watchers);
  }
  if (hasKeys && mustSpillReceipts(row.state)) row.note(await spillReceipts(row));
  return undefined;
}

async function lookUpKey({ row }: LoadedEntity, work: QueuedWork): Promise<void> {
  work.receipt = work.request && (await findReceipt(row, work.request.operation));
}

/** Starts the machine if the turn needs it. Returns why the turn must wait, if it must. */
async function prepare(entity: LoadedEntity, [first]: readonly QueuedWork[], isForMessage: boolean) {
  const { type = 'delete', isMigration } = first?.request?.operation ?? {};
  if (type === 'delete') return undefined;
  if (entity.awaitsNewerOwner) return 'its shard is moving to a newer version.';
  if (type === 'send') return entity.start(isForMessage).then(() => entity.obstacle);
  if (!entity.row.host.spaceRulesOf(entity.row.id).makesOptionalWrites && !isMigration) return undefined;
  await entity.startIfDue();
  await prepareRead(entity, type === 'watch');
  return isMigration ? entity.obstacle : undefined;
}

/** Answers the work that no step of the machine has answered. */
async function answerRest({ row, driver }: LoadedEntity, rest: readonly QueuedWork[], watchers: Watchers) {
  for (const work of rest) {
    if (work.isSent) work.error = errorOfEvent(row, work.error);
    const { error, request, receipt } = work;
    if (error && isTransient(error)) throw error;
    if (!request?.operation.sender || receipt || !isFinalRejection(error)) continue;
    const receipts = withKey(row.state.receipts, request.operation, { code: error.code });
    row.note({ receipts, expiresAt: receiptExpiry(row.host.context, row.now) });
  }
  if (rest[0]?.request) await driver.confirm();
  for (const work of rest) work.settle(resultOf(work, watchers));
}

function resultOf({ request, receipt, error }: QueuedWork, watchers: Watchers): EntityResult {
  if (error) return { error: error as SynodError };
  const { type = 'delete', sender } = request?.operation ?? {};
  const current = sender || type === 'delete' ? null : watchers.read(type === 'watch');
  return { snapshots: [current && { ...current, outcome: type === 'send' ? receipt?.outcome : undefined }] };
}
