import { deviationsUntil, estimateOf, silenceOf } from '@synod/machines/internal/phi-accrual';
import type { raftMachine } from '@synod/machines/internal/raft';
import type { RaftContext } from '@synod/machines/raft';
import { nodeOf } from '@synod/protocol';
import type { Actor, Clock, Timer } from '@synod/runtime';
import { takeUntil } from 'rxjs';

export type RaftActor = Actor<ReturnType<typeof raftMachine>>;

/** φ = 8 and a deviation of at least a fifth of the interval, as in `npm run bench -- failover`. */
const DEVIATIONS = deviationsUntil(8);
const LEAST_DEVIATION = 0.2;

/** Number of intervals in the sampling window. */
const WINDOW = 100;

/**
 * A follower's φ failure detector. It uses the leader's AppendEntries as heartbeats, so it sends no messages and works
 * alongside nodes without a detector. A busy leader sends too many for the φ statechart to process cheaply, and may
 * become idle at any moment.
 * A sample is therefore the longest silence within a heartbeat interval, and at least that interval.
 */
class Detector {
  readonly #actor: RaftActor;
  readonly #clock: Clock;
  readonly #intervalMs: number;
  readonly #samples: number[] = [];
  #patienceMs = 0;
  #before: RaftContext;
  #heardAt = 0;
  #sampledAt = 0;
  #longestMs = 0;
  #timer: Timer | undefined;

  constructor(actor: RaftActor, clock: Clock) {
    this.#actor = actor;
    this.#clock = clock;
    this.#before = actor.getSnapshot().context;
    this.#intervalMs = this.#before.settings.heartbeatIntervalMs;
    this.#sample(0);
  }

  see(context: RaftContext): void {
    const before = this.#before;
    this.#before = context;
    // Each message from the leader redraws the election timeout, which changes `random`.
    if (context.random === before.random || context.hasty || !follows(context)) return;
    const now = this.#clock.now();
    // A silence that spans a leader change or exceeds the election timeout is an outage, not a sample.
    const silentMs = now - this.#heardAt;
    if (context.leader === before.leader && silentMs < context.settings.electionTimeoutMs[1])
      this.#longestMs = Math.max(this.#longestMs, silentMs);
    this.#heardAt = now;
    if (now - this.#sampledAt >= this.#intervalMs / 2) this.#sample(now);
    if (!this.#timer) this.#wait(this.#patienceMs);
  }

  close(): void {
    this.#timer?.cancel();
  }

  #sample(now: number): void {
    if (this.#samples.push(Math.max(this.#intervalMs, this.#longestMs)) > WINDOW) this.#samples.shift();
    this.#patienceMs = silenceOf(DEVIATIONS, estimateOf(this.#samples, LEAST_DEVIATION * this.#intervalMs));
    this.#sampledAt = now;
    this.#longestMs = 0;
  }

  #wait(ms: number): void {
    const due = this.#clock.now() + ms;
    this.#timer = this.#clock.setTimer(() => {
      this.#timer = undefined;
      const now = this.#clock.now();
      const context = this.#before;
      // A late timer means that this process was paused, which is no evidence against the leader.
      if (!follows(context) || now > due + this.#intervalMs / 2) return;
      const restMs = this.#heardAt + this.#patienceMs - now;
      if (restMs >= 1) this.#wait(restMs);
      else this.#actor.send({ type: 'detector.suspected', node: nodeOf(context.leader) });
    }, ms);
  }
}

const follows = (context: RaftContext): context is RaftContext & { readonly leader: string } =>
  context.leader !== null && context.leader !== context.self;

/** Notifies a server when its leader has been silent for unusually long, until the server ends or `closed` resolves. */
export function watchLeader(actor: RaftActor, clock: Clock, closed: Promise<unknown>): void {
  const detector = new Detector(actor, clock);
  actor.snapshots$
    .pipe(takeUntil(closed))
    .subscribe({ next: ({ context }) => detector.see(context), complete: () => detector.close() });
}
