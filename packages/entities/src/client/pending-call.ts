import type { SynodError } from '@synod/protocol';
import type { Clock } from '@synod/runtime';
import { wallTime } from '@synod/runtime/internal/hosting';
import type { RequestDelivery } from '@synod/runtime/internal/wire';
import type { EntityOperation, StoredSnapshot, StoredSnapshots } from '../requests/requests.ts';

/** Judges the option `if` of a `send`. @throws SynodError */
export type Condition = (snapshot: StoredSnapshot) => boolean;

/** A request from its call until its answer. */
export class PendingCall {
  /** With a `condition`, it names the last revision at which that has held. */
  operation: EntityOperation;
  condition: Condition | undefined;
  readonly id: string;
  readonly sequence: number;
  /** The wall-clock time of the call, and the clock time at which it fails. */
  readonly at: number;
  readonly deadline: number;
  readonly timeoutMs: number;
  /** Both are unset once it is settled. */
  resolve: ((snapshots: StoredSnapshots) => void) | undefined;
  reject: ((error: SynodError) => void) | undefined;
  /** The number of tries that may have taken effect. */
  openTries = 0;
  /** Why the last try failed. */
  reason: string | undefined;
  /** The delivery of the last try. If it is withdrawn, the other calls of its batch are tried again. */
  delivery: RequestDelivery | undefined;
  cleanUps: (() => void)[] | undefined;
  older: PendingCall | undefined;
  newer: PendingCall | undefined;

  constructor(id: string, operation: EntityOperation, sequence: number, timeoutMs: number, clock: Clock) {
    this.id = id;
    this.operation = operation;
    this.sequence = sequence;
    this.at = wallTime(clock);
    this.deadline = clock.now() + timeoutMs;
    this.timeoutMs = timeoutMs;
  }

  get isSettled(): boolean {
    return !this.resolve;
  }
}

/** Calls in order of age. The discarded tables of a busy Set would keep them until a full garbage collection. */
export class CallList {
  size = 0;
  oldest: PendingCall | undefined;
  #newest: PendingCall | undefined;

  add(call: PendingCall): void {
    call.older = this.#newest;
    if (this.#newest) this.#newest.newer = call;
    this.oldest ??= call;
    this.#newest = call;
    this.size++;
  }

  remove(call: PendingCall): void {
    const { older, newer } = call;
    if (older) older.newer = newer;
    else this.oldest = newer;
    if (newer) newer.older = older;
    else this.#newest = older;
    call.older = call.newer = undefined;
    this.size--;
  }

  /** The current call may be removed meanwhile. */
  *[Symbol.iterator](): Iterator<PendingCall> {
    for (let call = this.oldest; call;) {
      const { newer } = call;
      yield call;
      call = newer;
    }
  }
}
