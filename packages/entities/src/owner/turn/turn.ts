import { isSynodError } from '@synod/protocol';
import { newestStayingVersion } from '../../hosts/members.ts';
import { isOtherUse } from '../../requests/fingerprints.ts';
import type { NumberedRequest, StoredSnapshot } from '../../requests/requests.ts';
import { isFromInbox } from '../../row/app-messages.ts';
import type { KeyReceipt } from '../../row/state.ts';
import { idOfRow } from '../../values/ids.ts';
import { findReceipt } from '../commit/side-rows.ts';
import { waitingCreationOf } from '../inbox/waiting-creation.ts';
import type { Watchers } from '../outputs/watchers.ts';
import type { LoadedEntity } from '../start/loaded-entity.ts';
import { prepareRead, resumeIfRepaired } from '../start/versions.ts';
import { isRepetition, purposeOfOperation, warnOfEarlierEntity, warnOfOtherPurpose } from '../step/used-keys.ts';
import { performRequest } from './operations.ts';
import type { QueuedWork } from './queued-work.ts';

/** Errors after which a new activation may succeed: the store failed, or the actor stopped. */
const TRANSIENT = ['ENTITY_STORE_UNAVAILABLE', 'SYSTEM_STOPPED', 'ACTOR_UNKNOWN'];

export const isTransient = (error: unknown): boolean => !isSynodError(error) || TRANSIENT.includes(error.code);

export const hasKey = ({ request }: QueuedWork): boolean => request?.operation.key !== undefined;

/** Whether a request is a message that may have ended or blocked a process before. */
const isRepeatedMessage = ({ request, receipt }: QueuedWork): boolean =>
  !receipt && !!request?.operation.sender && (request.operation.isRepeat === true || request.isFirst === false);

/** Whether a request finds no entity, although the inbox may have its creation. Its own load may rule that out. */
function mayOvertakeCreation({ row, driver }: LoadedEntity, { request, isFresh }: QueuedWork): boolean {
  if (!row.host.context.inbox || row.state.actor || row.damage) return false;
  return !!request && !isFromInbox(request.operation) && !(isFresh && driver.hadNoMessages);
}

/** Looks up the keys of a turn, and starts the machine if it is needed. Returns why the turn must wait, if it must. */
export async function prepareTurn(entity: LoadedEntity, turn: readonly QueuedWork[]): Promise<string | undefined> {
  const [first] = turn;
  if (first?.request && mayOvertakeCreation(entity, first)) {
    const { context } = entity.row.host;
    const runningVersion = () => Math.max(context.version, newestStayingVersion(context.ownership()));
    const obstacle = await waitingCreationOf(context, idOfRow(entity.row.id), first.request.operation, runningVersion);
    if (obstacle) return obstacle;
    // A new owner may have delivered the creation since the load.
    first.isFresh = false;
  }
  const lookUp = async (work: QueuedWork) => {
    const operation = work.request?.operation;
    work.receipt = operation && (await findReceipt(entity.row, operation));
    if (operation?.alias) work.receipt ??= await findReceipt(entity.row, { ...operation, key: operation.alias });
    work.isOutdated = !!operation?.epoch && operation.epoch !== entity.row.epoch;
  };
  await Promise.all(turn.map(lookUp));
  const isForMessage = turn.some(isRepeatedMessage);
  const { type, isMigration, renewsFields } = turn[0]?.request?.operation ?? {};
  if (!type || type === 'delete' || renewsFields || entity.driver.isClosed) return undefined;
  if (entity.machine.isRunning && !isForMessage) return undefined;
  if (entity.awaitsNewerOwner) return 'its shard is moving to a newer version.';
  // A plain read agrees with the lists. A request to resume also stores the migration, and records its caller.
  const mayResume = type === 'read' ? isMigration : type !== 'resume';
  if (mayResume && entity.row.state.error !== null) await resumeIfRepaired(entity);
  if (type === 'send' || type === 'late') return entity.start(isForMessage).then(() => entity.obstacle);
  const { startUp, instance } = entity.row.host.context;
  // The machine of a new entity could send to a kind that is still opening, whose version is unknown.
  if (startUp.isOpening && (type === 'create' || type === 'createFrom' || type === 'getOrCreate'))
    await startUp.ended(instance);
  if (!entity.row.host.spaceRulesOf(entity.row.id).makesOptionalWrites && !isMigration) return undefined;
  await entity.startIfDue();
  await prepareRead(entity, type === 'watch');
  return isMigration ? entity.obstacle : undefined;
}

/** Returns whether the app has repeated a key, and logs a repetition that may be a mistake. */
function noteRepetition({ row }: LoadedEntity, request: NumberedRequest, receipt: KeyReceipt): boolean {
  const { sender, alias } = request.operation;
  if (sender ? receipt.key !== alias : !isRepetition(row.state, request, receipt, row.now)) return false;
  if (isOtherUse(receipt.fingerprint, request.operation.fingerprint, row.host.context)) return false;
  warnOfOtherPurpose(row.host.context, row.label, receipt, purposeOfOperation(request.operation));
  warnOfEarlierEntity(row.host.context, row.label, receipt, row.state);
  return true;
}

/** The part of a turn that follows its requests and tasks. */
export interface WorkListener {
  workEnded(): void;
  /** The entity must leave memory. */
  workFailed(error: unknown): void;
}

/** Carries out a request or a task, and answers it. It never calls the listener at once. */
export function performWork(entity: LoadedEntity, work: QueuedWork, watchers: Watchers, listener: WorkListener): void {
  const answerLater = (error?: unknown) =>
    answerWithCurrent(entity, work, watchers, error).then(
      () => listener.workEnded(),
      (failure: unknown) => listener.workFailed(failure),
    );
  const answer = (own: StoredSnapshot | null | undefined) => {
    if (own === undefined) return answerLater();
    work.settle({ snapshots: [own] });
    return listener.workEnded();
  };
  void startWork(entity, work).then(answer, (error: unknown) => answerLater(error ?? new Error('a task has failed')));
}

/** Resolves with the request's own snapshot, if it has one. */
function startWork(entity: LoadedEntity, work: QueuedWork): Promise<StoredSnapshot | null | undefined> {
  const { request, receipt } = work;
  work.hasBegun = true;
  try {
    if (!request) return Promise.resolve(work.task?.()).then(() => undefined);
    if (receipt) work.isRepeated = noteRepetition(entity, request, receipt);
    return Promise.resolve(performRequest(entity, work, request));
  } catch (error) {
    return Promise.reject(error);
  }
}

/**
 * Gives an answer that no step has proved to be current. It rejects for an error that is not the request's own.
 *
 * This owner may have been replaced without knowing it, and only the store can tell. So the row is confirmed, unless it
 * was loaded for this request. An error needs that too: "not found" from a stale copy would deny a creation that the
 * new owner has acknowledged. Both ways wait for the pending commit, so that no answer rests on a step that is then
 * lost.
 */
async function answerWithCurrent({ driver, row }: LoadedEntity, work: QueuedWork, watchers: Watchers, error: unknown) {
  const { request, receipt } = work;
  if (error !== undefined && (!request || isTransient(error))) throw error;
  await (work.isFresh || !request ? driver.commit() : driver.confirm());
  const { type, event, sender, isMigration, showsChange } = request?.operation ?? {};
  const isChanged = showsChange && isSynodError(error, 'ENTITY_CHANGED');
  if (isSynodError(error) && !isChanged) return work.settle({ error });
  const current = !request || sender || type === 'delete' ? null : watchers.read(type === 'watch');
  const outcome = event ? receipt?.outcome : undefined;
  // A damaged receipt, or one that 0.3.0 has stored, has no outcome that could carry the mark.
  const isRepeated = type === 'getOrCreate' || (work.isRepeated && (type !== 'send' || !!outcome));
  const mark = isChanged ? { isChanged } : isRepeated && { isRepeated };
  const fields = isMigration && row.details?.fields === null && { lacksFields: true };
  work.settle({ snapshots: [current && { ...current, outcome, ...mark, ...fields }] });
}
