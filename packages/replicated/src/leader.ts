import { type Address, isSynodError, type Message } from '@synod/protocol';
import type { Clock, System } from '@synod/runtime';
import { Backoff, DEFAULT_BACKOFF } from '@synod/runtime/wire';
import type { Observable } from 'rxjs';
import type { FailedDisk } from './errors.ts';

/** How long a node waits before it asks again, in milliseconds: twice as long each time. A new leader ends the wait. */
const RETRY = { ...DEFAULT_BACKOFF, minMs: 25, maxMs: 400, jitter: 0 };

/** What a leader answers; one that is no leader says who may be. */
type LeaderReply = Message & { readonly status: string; readonly leaderHint?: Address | null };

/** How a request ended that no leader answered. */
export interface Unanswered {
  /** How many copies of the request may have reached the log. */
  readonly sent: number;
  /** What went wrong last. */
  readonly cause: unknown;
  /** Nobody leads, and with this disk nobody will. */
  readonly failedDisk?: FailedDisk;
}

/** How a request to the leader ended. `reply`: undefined when time ran out. */
export interface Answered<R> extends Unanswered {
  readonly reply: R | undefined;
}

export interface RequestOptions {
  /** How often the request was sent already. Default 0. */
  readonly before?: number;
  /** Whether this node's own server is asked, which then asks the leader. */
  readonly own?: boolean;
}

type Attempt<R> = { readonly reply: R } | { readonly error: unknown } | 'superseded';

export interface LeaderParts {
  readonly system: Pick<System, 'ask' | 'instruments'>;
  readonly clock: Clock;
  /** This node's own Raft actor. */
  readonly self: Address;
  /** The leader as this node's own Raft actor knows it. */
  readonly known: () => Address | null;
  /** Each leader that becomes known. */
  readonly elected$: Observable<Address>;
  /** The disk of this node, while it fails. */
  readonly failedDisk: () => FailedDisk | undefined;
  /** Milliseconds until a request that is not answered is sent again. */
  readonly attemptTimeoutMs: number;
}

/** Brings requests to whoever leads, over elections and lost messages, until a deadline. */
export class Leader {
  readonly #parts: LeaderParts;

  constructor(parts: LeaderParts) {
    this.#parts = parts;
  }

  get isKnown(): boolean {
    return this.#parts.known() !== null;
  }

  /** Tells OpenTelemetry that the calling request waits for `part`: a command, or a message that it shares with others. */
  join(part: unknown): void {
    this.#parts.system.instruments.spans?.join(part);
  }

  /**
   * Sends `message` to the leader, again and again until there is an answer or `deadline` (of the clock) has passed.
   * Only a message that may be applied twice, or that carries its session's number, may go this way.
   */
  async request<R extends LeaderReply>(
    message: Message,
    deadline: number,
    { before = 0, own = false }: RequestOptions = {},
  ): Promise<Answered<R>> {
    const { clock, known, self, failedDisk, attemptTimeoutMs } = this.#parts;
    let [sent, cause]: [number, unknown] = [before, undefined];
    let hint: Address | null = null;
    const backoff = new Backoff(RETRY, () => 0);
    for (;;) {
      const remaining = deadline - clock.now();
      if (remaining <= 0) return { reply: undefined, sent, cause };
      const leader: Address | null = hint ?? known();
      const broken = leader === null ? failedDisk() : undefined;
      if (broken) return { reply: undefined, sent, cause, failedDisk: broken };
      const hinted = hint !== null;
      hint = null;
      if (leader) {
        const to: Address = own ? self : leader;
        const result: Attempt<R> = await this.#attempt(to, leader, message, Math.min(remaining, attemptTimeoutMs));
        if (result === 'superseded') {
          sent++;
          continue;
        }
        if ('error' in result) {
          cause = result.error;
          if (!isSynodError(cause)) throw cause;
          if (!isDefinite(cause)) sent++;
          if (cause.code === 'SYSTEM_STOPPED') return { reply: undefined, sent, cause };
        } else {
          // A leader that steps down answers this too, about a request that is in its log and may yet be committed.
          sent++;
          if (result.reply.status !== 'NOT_LEADER') return { reply: result.reply, sent, cause };
          // One hint is followed at once; hints in a row may lead in a circle.
          if (!hinted && result.reply.leaderHint !== leader) hint = result.reply.leaderHint ?? null;
        }
      }
      if (hint) continue;
      await this.#pause(Math.min(backoff.next(), deadline - clock.now()));
    }
  }

  /** Sends `message` to the leader once, if one is known. `sent`: how many copies may have reached the log. */
  async tryOnce<R extends LeaderReply>(message: Message, deadline: number): Promise<{ reply?: R; sent: number }> {
    const { clock, known, attemptTimeoutMs } = this.#parts;
    const leader = known();
    if (leader === null) return { sent: 0 };
    const result: Attempt<R> = await this.#attempt(
      leader,
      leader,
      message,
      Math.min(deadline - clock.now(), attemptTimeoutMs),
    );
    if (result === 'superseded') return { sent: 1 };
    return 'reply' in result ? { reply: result.reply, sent: 1 } : { sent: isDefinite(result.error) ? 0 : 1 };
  }

  /** One try. Superseded: another leader was elected meanwhile, so the answer may never come. */
  #attempt<R extends LeaderReply>(
    to: Address,
    leader: Address,
    message: Message,
    timeoutMs: number,
  ): Promise<Attempt<R>> {
    const { system, elected$ } = this.#parts;
    return new Promise((resolve) => {
      const elections = elected$.subscribe((elected) => {
        if (elected !== leader) resolve('superseded');
      });
      system
        .ask<R>(to, message, { timeoutMs })
        .then(
          (reply) => resolve({ reply }),
          (error: unknown) => resolve({ error }),
        )
        .finally(() => elections.unsubscribe());
    });
  }

  #pause(ms: number): Promise<void> {
    return new Promise((resolve) => {
      const done = () => {
        timer.cancel();
        elections.unsubscribe();
        resolve();
      };
      const timer = this.#parts.clock.setTimer(done, ms);
      const elections = this.#parts.elected$.subscribe(done);
    });
  }
}

/** Whether the request certainly had no effect. */
const isDefinite = (error: unknown): boolean => isSynodError(error) && error.definite;
