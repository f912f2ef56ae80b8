import { type EntityResult, MAX_BATCH_REQUESTS, type NumberedRequest, type StoredSnapshot } from '../../requests.ts';
import { type EntityState, type KeyReceipt, storedSnapshotOf } from '../../row/state.ts';
import { withUnsent } from '../../row/waiting.ts';
import type { RowView } from '../context.ts';
import type { StepCause } from '../step/step.ts';

/** A request until its answer, or a task that must not overlap with requests. */
export class QueuedWork implements StepCause {
  readonly request: NumberedRequest | undefined;
  readonly task: (() => unknown) | undefined;
  /** Set if the request's key has been used. */
  receipt: KeyReceipt | undefined;
  /** Whether it may have had an effect, and whether its event was meant for the machine. */
  hasBegun = false;
  isSent = false;
  /** Why it was rejected. The caller learns that once the row is confirmed. */
  error: unknown;
  by: unknown;
  state: StepCause['state'];
  outcome: StepCause['outcome'];
  readonly #row: RowView;
  #settle: ((result: EntityResult) => void) | undefined;

  constructor(row: RowView, work: NumberedRequest | (() => unknown), settle: (result: EntityResult) => void) {
    if (typeof work === 'function') this.task = work;
    else this.request = work;
    this.#row = row;
    this.#settle = settle;
  }

  get isUnanswered(): boolean {
    return this.hasBegun && this.#settle !== undefined;
  }

  resolve(): void {
    this.answer(this.request?.operation.sender ? null : storedSnapshotOf(this.state as EntityState, this.outcome));
  }

  reject(error: unknown): void {
    this.error ??= error;
  }

  answer(snapshot: StoredSnapshot | null): void {
    this.settle({ snapshots: [withUnsent(snapshot, this.#row.outbox)] });
  }

  settle(result: EntityResult): void {
    this.#settle = void this.#settle?.(result);
  }
}

/** Whether two requests can share a commit: both must be events, and neither a possible retry of the other. */
const canShareTurn = ({ request: a }: QueuedWork, { request: b }: QueuedWork): boolean =>
  a?.operation.type === 'send' &&
  b?.operation.type === 'send' &&
  (a.caller !== b.caller || a.sequence < b.sequence) &&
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

/** Tells the callers of a turn to try again. Their queued requests must not overtake, so they get the same answer. */
export function postponeTurn(turn: readonly QueuedWork[], queue: QueuedWork[], retry: string): void {
  for (const work of [...turn, ...queue.splice(0)]) {
    if (work.request && turn.some(({ request }) => request?.caller === work.request?.caller))
      work.settle({ retry, definite: true });
    else queue.push(work);
  }
}
