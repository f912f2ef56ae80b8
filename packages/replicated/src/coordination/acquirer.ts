import type { SynodError } from '@synod/protocol';
import type { Subscription } from 'rxjs';
import { waitingWarning } from './errors.ts';
import { HolderTracker } from './holder-tracker.ts';
import { Lease } from './lease.ts';
import type { JobRun, LeaseCommand } from './names.ts';
import { type AppliedCommand, type CoordinationDeps, ignoreRetryable, RETRY_MS } from './parts.ts';
import { interruptibleSleep, raceWithAbort } from './waiting.ts';

export interface AcquireRequest {
  readonly name: string;
  /** Skip the acquisition if a run numbered higher than this one ended at `since.at` or later. Null: always acquire. */
  readonly since: JobRun | null;
  /** Cancels the wait. */
  readonly signal: AbortSignal;
  /** Called when the request has to wait for a holder. */
  readonly onHeld?: (() => void) | undefined;
}

/** The acquired lease, or the number of the finished run that made it unnecessary. */
export type AcquireResult = Lease | number;

/** The local calls that wait for the same name. Only the first contends with other nodes. */
interface WaitQueue {
  readonly tracker: HolderTracker;
  /** The other nodes whose last request has found the name held. */
  readonly rivals: Set<string>;
  /** Ends the pause in which this node leaves the name to its rivals. */
  endPause?: () => void;
  /** Callbacks that resume the queued calls, in call order. */
  readonly waiting: (() => void)[];
  /** The `onHeld` callbacks of the calls. */
  readonly onHeld: Set<() => void>;
  /** Whether the first call holds the name, or waits for its holder. */
  isHeld: () => boolean;
}

/**
 * After a release, a node waits until each node that wants the name has got it, but at most this many milliseconds.
 * They learn of the release slightly later, so without this pause a node that keeps requesting it would starve them.
 */
const FAIRNESS_PAUSE_MS = 150;

/** A call logs that it waits after this many milliseconds without a usable answer. */
const UNANSWERED_MS = 5_000;

/** A grant is late if this part of its lease has passed on arrival. */
const LATE_PART = 0.5;

function markHeld(queue: WaitQueue, isHeld: () => boolean): void {
  queue.isHeld = isHeld;
  if (isHeld()) for (const onHeld of queue.onHeld) onHeld();
}

/** Acquires leases on names for this node. */
export class LeaseAcquirer {
  readonly #parts: CoordinationDeps;
  readonly #queues = new Map<string, WaitQueue>();
  readonly #leases = new Set<Lease>();
  readonly #applied: Subscription;

  constructor(parts: CoordinationDeps) {
    this.#parts = parts;
    this.#applied = parts.log.applied$.subscribe((applied) => this.#onApplied(applied));
  }

  /** Returns the node that holds the name. Known only while a local call waits for the name. */
  holderOf(name: string): string | undefined {
    return this.#queues.get(name)?.tracker.node;
  }

  /** Waits to acquire the name. @throws the reason of `signal`; SynodError `SYSTEM_STOPPED`. */
  async enter(attempt: AcquireRequest): Promise<AcquireResult> {
    const { name, signal, onHeld } = attempt;
    signal.throwIfAborted();
    const turn = this.#enqueue(name, signal);
    const queue = this.#queues.get(name) as WaitQueue;
    if (queue.isHeld()) onHeld?.();
    if (onHeld) queue.onHeld.add(onHeld);
    try {
      await turn;
      const acquisition = this.#contend(attempt);
      void this.#follow(acquisition, attempt);
      return await raceWithAbort(acquisition, signal);
    } finally {
      if (onHeld) queue.onHeld.delete(onHeld);
    }
  }

  /** Resolves when all names are released, or after `ms` milliseconds with the leases that are still held. */
  async close(ms: number): Promise<Lease[]> {
    const { clock } = this.#parts;
    await interruptibleSleep(clock, ms, {
      wake: (end) => void Promise.all([...this.#leases].map(({ ended }) => ended)).then(end),
    });
    this.#applied.unsubscribe();
    return [...this.#leases].filter(({ isOver }) => !isOver);
  }

  #onApplied(applied: AppliedCommand): void {
    const { command, answer } = applied;
    const queue = this.#queues.get(command.name);
    if (!queue) return;
    queue.tracker.follow(applied);
    if (command.type !== 'acquire' || command.node === this.#parts.node) return;
    if (answer.type === 'held') queue.rivals.add(command.node);
    else queue.rivals.delete(command.node);
    if (queue.rivals.size === 0) queue.endPause?.();
  }

  /** Lets the next local call contend once this acquisition has failed or its lease has ended. */
  async #follow(acquisition: Promise<AcquireResult>, { name, signal }: AcquireRequest): Promise<void> {
    const lease = await acquisition.catch(() => undefined);
    if (lease instanceof Lease) {
      this.#leases.add(lease);
      // The caller has aborted and will never receive the lease.
      if (signal.aborted) void lease.release();
      await lease.ended;
      this.#leases.delete(lease);
      const queue = this.#queues.get(name) as WaitQueue;
      const wake = (end: () => void) => {
        queue.endPause = end;
      };
      if (queue.rivals.size > 0) {
        this.#parts.log.announce();
        await interruptibleSleep(this.#parts.clock, FAIRNESS_PAUSE_MS, { wake });
      }
      queue.rivals.clear();
    }
    this.#next(name);
  }

  #next(name: string): void {
    const next = this.#queues.get(name)?.waiting.shift();
    if (next) next();
    else this.#queues.delete(name);
  }

  /** Resolves when all earlier local calls have finished with the name. */
  async #enqueue(name: string, signal: AbortSignal): Promise<void> {
    const queue = this.#queues.get(name);
    if (!queue) {
      const tracker = new HolderTracker(this.#parts);
      this.#queues.set(name, { tracker, rivals: new Set(), waiting: [], onHeld: new Set(), isHeld: () => false });
      return;
    }
    let begin = () => {};
    const begun = new Promise<void>((resolve) => {
      begin = resolve;
    });
    queue.waiting.push(begin);
    await raceWithAbort(begun, signal).catch((reason: unknown) => {
      const at = queue.waiting.indexOf(begin);
      if (at >= 0) queue.waiting.splice(at, 1);
      // The call had just reached the front of the queue.
      else this.#next(name);
      throw reason;
    });
  }

  async #contend({ name, since, signal, onHeld }: AcquireRequest): Promise<AcquireResult> {
    const { log, clock, node, leaseMs, warn } = this.#parts;
    const queue = this.#queues.get(name) as WaitQueue;
    const { tracker } = queue;
    const holder = crypto.randomUUID();
    let warnsAt = clock.now() + UNANSWERED_MS;
    let mayRefresh = true;
    const unanswered = (failure?: SynodError) => {
      if (clock.now() < warnsAt || signal.aborted) return;
      warnsAt = Number.POSITIVE_INFINITY;
      warn(waitingWarning(name, failure, this.#parts.obstacle?.()));
    };
    const failed = (error: unknown): undefined => {
      ignoreRetryable(error);
      unanswered(error as SynodError);
    };
    for (;;) {
      signal.throwIfAborted();
      const requestedAt = clock.now();
      const command: LeaseCommand = { type: 'acquire', name, holder, node, leaseMs, over: tracker.over, since };
      const answer = await log.execute(command, { timeoutMs: leaseMs, signal }).catch(failed);
      if (answer?.type !== 'granted') mayRefresh = true;
      if (!answer) await interruptibleSleep(clock, RETRY_MS, { signal });
      else if (answer.type === 'done') return answer.run;
      else if (answer.type === 'granted') {
        // A request that has waited for a majority gets little of its lease. Its repetition renews the lease.
        if (mayRefresh && clock.now() - requestedAt > leaseMs * LATE_PART && !signal.aborted) {
          mayRefresh = false;
          continue;
        }
        const lease = new Lease(this.#parts, { name, token: answer.token, requestedAt });
        // The lease may have expired while the answer was in flight.
        if (lease.isOver) {
          unanswered();
          continue;
        }
        tracker.see(answer);
        if (onHeld) queue.onHeld.delete(onHeld);
        if (!signal.aborted) markHeld(queue, () => !lease.isOver);
        return lease;
      } else if (answer.type === 'held') {
        tracker.see(answer);
        markHeld(queue, () => tracker.isHeld && !signal.aborted);
        await tracker.change(signal);
        warnsAt = clock.now() + UNANSWERED_MS;
      }
    }
  }
}
