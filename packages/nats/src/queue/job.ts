import { randomBytes } from 'node:crypto';
import { InvalidArgumentError, type Subscription } from '@nats-io/transport-node';
import { SynodError } from '@synod/protocol';
import { packValue } from '@synod/runtime/internal/wire';
import type { NatsOptions } from '../options.ts';
import { decodeQueueMessage, jobSubject, OFFERS_SUBJECT, OfferReply, OutcomePart, PART_ACK } from './messages.ts';
import { PendingTasks } from './pending-tasks.ts';
import { type QueueSession, type QueueSessionOptions, withQueueSession } from './session.ts';
import {
  ensureStream,
  isClustered,
  isElectionError,
  jetStreamFailure,
  removeOrphanedStreams,
  removeStream,
} from './streams.ts';
import { type WorkerEvents, WorkerRegistry } from './worker-registry.ts';

const OFFER_MS = 1_000;
const LEASE_MS = 10_000;

/**
 * Limits on the number of tasks queued in the stream, scaled by the workers' slots. A job may have millions of tasks.
 */
const WINDOW = { min: 256, perSlot: 4, max: 65_536 };

/** The job reports JetStream failures after this many in a row. Every server restart causes a few. */
const QUIET_FAILURES = 5;

/** In a NATS cluster, a stream that fails for this long is replaced. A leader election takes less time. */
const OFFLINE_MS = 20_000;

const newJobId = (): string => randomBytes(8).toString('hex');

export interface QueueJob<T> extends QueueSessionOptions, WorkerEvents {
  /** The job's requirements, as plain data. A worker uses them to decide whether it can take the job. */
  readonly needs: unknown;
  /** The tasks, as plain data. They are read lazily. */
  readonly tasks: Iterable<T>;
  /** Called once for each task, in any order. If it throws, the job fails. */
  onResult(task: T, result: unknown): void;
  /** A task is reassigned if its worker is silent for this long. At least 100. Default 10,000. */
  readonly leaseMs?: number;
}

/**
 * Runs tasks on workers until each has a result or the signal is aborted, then removes the job.
 * It waits indefinitely for workers, and for a server that has become unreachable.
 * @throws SynodError `NATS_…`, `TASK_TOO_LARGE`, `TASK_FATAL` or `RESULT_INVALID`.
 */
export const runJob = <T>(nats: NatsOptions, job: QueueJob<T>): Promise<void> =>
  withQueueSession(nats, 'synod job', job, (session) => new Owner(session, job).run());

/** Offers a job, keeps its stream filled, and collects the results. */
class Owner<T> {
  #id = newJobId();
  #subscriptions: Subscription[] = [];
  readonly #session: QueueSession;
  readonly #job: QueueJob<T>;
  readonly #leaseMs: number;
  readonly #pending: PendingTasks<T>;
  readonly #workers: WorkerRegistry;
  #filling: Promise<void> | undefined;
  #failures = 0;
  #lastFilledAt = performance.now();

  constructor(session: QueueSession, job: QueueJob<T>) {
    this.#session = session;
    this.#job = job;
    this.#leaseMs = job.leaseMs ?? LEASE_MS;
    this.#pending = new PendingTasks(job.tasks, (task, result) => job.onResult(task, result));
    this.#workers = new WorkerRegistry(job);
  }

  async run(): Promise<void> {
    const { connection, manager, ended, fail } = this.#session;
    if (this.#pending.isDone) return;
    this.#listen();
    let timer: NodeJS.Timeout | undefined;
    try {
      await removeOrphanedStreams(connection, manager);
      await this.#fill().catch((error: unknown) => {
        if (!isElectionError(connection, error)) fail(jetStreamFailure(error));
      });
      timer = setInterval(() => this.#tick(), OFFER_MS);
      this.#tick();
      await ended;
    } finally {
      clearInterval(timer);
      if (!connection.isClosed()) connection.publish(OFFERS_SUBJECT, packValue({ kind: 'end', job: this.#id }));
      // A fill in progress could recreate the stream after its removal.
      await this.#filling;
      await removeStream(manager, this.#id);
    }
  }

  #listen(): void {
    const on: (...args: Parameters<QueueSession['on']>) => void = (...args) =>
      this.#subscriptions.push(this.#session.on(...args));
    on(jobSubject(this.#id, 'alive'), (message) => message.respond());
    on(jobSubject(this.#id, 'answers'), ({ data }) => {
      const answer = decodeQueueMessage(OfferReply, data);
      if (answer) this.#workers.answered(answer);
    });
    on(jobSubject(this.#id, 'results'), (message) => {
      const part = decodeQueueMessage(OutcomePart, message.data);
      message.respond(part && this.#pending.take(part) ? PART_ACK : '');
      if (this.#pending.isDone) this.#session.end();
      else if (this.#pending.isLow(this.#window())) this.#refill();
    });
  }

  #tick(): void {
    const { connection, signal, fail } = this.#session;
    if (signal.aborted) return;
    try {
      const offer = { kind: 'offer', job: this.#id, needs: this.#job.needs, leaseMs: this.#leaseMs };
      connection.publish(OFFERS_SUBJECT, packValue(offer));
      this.#workers.offered();
      this.#refill();
    } catch (error) {
      fail(error instanceof InvalidArgumentError ? tooLarge() : error);
    }
  }

  #refill(): void {
    this.#filling ??= this.#fill()
      .then(() => {
        this.#failures = 0;
        this.#lastFilledAt = performance.now();
      })
      .catch((error: unknown) => {
        if (++this.#failures === QUIET_FAILURES) this.#job.onTrouble?.(jetStreamFailure(error));
        if (this.#failures > 1 && performance.now() - this.#lastFilledAt > OFFLINE_MS) this.#replaceStream();
      })
      .finally(() => {
        this.#filling = undefined;
      });
  }

  /**
   * Continues under a new id, and so with a new stream.
   * A stream that has lost the majority of its replicas is offline, not missing, so its name cannot be used again.
   */
  #replaceStream(): void {
    const { connection, manager, signal } = this.#session;
    if (signal.aborted || connection.isClosed() || !isClustered(connection)) return;
    for (const subscription of this.#subscriptions.splice(0)) subscription.unsubscribe();
    connection.publish(OFFERS_SUBJECT, packValue({ kind: 'end', job: this.#id }));
    void removeStream(manager, this.#id);
    this.#id = newJobId();
    this.#lastFilledAt = performance.now();
    this.#listen();
  }

  async #fill(): Promise<void> {
    const { connection, manager, signal, fail } = this.#session;
    // A worker acknowledges a task only after the owner has its result. An empty stream has therefore lost any
    // pending tasks.
    const isEmpty = (await ensureStream(manager, this.#id, this.#leaseMs, isClustered(connection))) === 0;
    if (signal.aborted) return;
    const entries = this.#pending.unqueued(this.#window(), isEmpty);
    const most = connection.info?.max_payload ?? Number.POSITIVE_INFINITY;
    if (entries.some(({ payload }) => payload.length > most)) return fail(tooLarge());
    const stream = manager.jetstream();
    await Promise.all(
      entries.map(async (entry) => {
        await stream.publish(jobSubject(this.#id, 'tasks'), entry.payload);
        entry.isQueued = true;
      }),
    );
  }

  #window(): number {
    return Math.min(WINDOW.max, Math.max(WINDOW.min, WINDOW.perSlot * this.#workers.slots));
  }
}

const tooLarge = (): SynodError =>
  new SynodError('TASK_TOO_LARGE', "A task of this job is larger than the NATS server's max_payload; raise that.");
