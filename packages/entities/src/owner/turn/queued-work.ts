import { type EntityResult, isEvent, MAX_BATCH_REQUESTS, type NumberedRequest } from '../../requests/requests.ts';
import { isFromInbox } from '../../row/app-messages.ts';
import type { KeyReceipt } from '../../row/state.ts';

/** A request until its answer, or a task that must not overlap with requests. */
export class QueuedWork {
  readonly request: NumberedRequest | undefined;
  readonly task: (() => unknown) | undefined;
  /** Set if the request's key has been used. */
  receipt: KeyReceipt | undefined;
  /** Whether the row is loaded for it, and so needs no confirmation. */
  isFresh = false;
  /** Whether it is a message from an earlier epoch of the store. */
  isOutdated = false;
  isAlone = false;
  /** Whether the app has used its key before. */
  isRepeated = false;
  /** Whether it may have had an effect. */
  hasBegun = false;
  #settle: ((result: EntityResult) => void) | undefined;

  constructor(work: NumberedRequest | (() => unknown), settle: (result: EntityResult) => void) {
    if (typeof work === 'function') this.task = work;
    else this.request = work;
    this.#settle = settle;
  }

  settle(result: EntityResult): void {
    this.#settle = void this.#settle?.(result);
  }
}

/**
 * Whether two requests can share a commit: both must be events, and neither a possible retry of the other.
 *
 * A turn looks up all its keys before its first step, and does not wait for one request's step before it checks the
 * next. Two tries in one turn could thus both count as new. In a later turn, the second finds the record of the first.
 */
const canShareTurn = ({ request: a }: QueuedWork, { request: b }: QueuedWork): boolean =>
  !!a &&
  !!b &&
  isEvent(a.operation) &&
  isEvent(b.operation) &&
  (a.caller !== b.caller || a.sequence < b.sequence) &&
  (a.operation.alias ?? b.operation.alias) === undefined &&
  (a.operation.key === undefined || a.operation.key !== b.operation.key);

/** Removes the work of the next turn from a queue. Only a running machine takes several events in one turn. */
export function nextTurn(queue: QueuedWork[], isRunning: boolean): QueuedWork[] {
  const turn = queue.splice(0, 1);
  while (isRunning && queue.length > 0 && turn.length < MAX_BATCH_REQUESTS) {
    const next = queue[0] as QueuedWork;
    if (!turn.every((each) => canShareTurn(each, next))) break;
    turn.push(queue.shift() as QueuedWork);
  }
  return turn;
}

/** The requests of a caller keep their order. They do not hold up its deliveries from the inbox, which they await. */
const areOrdered = ({ request: a }: QueuedWork, { request: b }: QueuedWork): boolean =>
  !!a && !!b && a.caller === b.caller && isFromInbox(a.operation) === isFromInbox(b.operation);

/**
 * Tells the callers of a turn to try again. Their queued requests get the same answer. If one of those were applied
 * first, `classifyRequest` would take the postponed request for one that has been handled.
 */
export function postponeTurn(turn: readonly QueuedWork[], queue: QueuedWork[], retry: string): void {
  for (const work of [...turn, ...queue.splice(0)]) {
    if (turn.some((each) => areOrdered(each, work))) work.settle({ retry, definite: true });
    else queue.push(work);
  }
}
