import { DEADLINE } from '@synod/machines/internal/rpc';
import { address } from '@synod/protocol';
import { type Clock, systemClock, Tracer } from '@synod/runtime/internal/wire';
import { type FailureReason, notRunError, resolveLimits } from '../errors.ts';
import type { LinkEndpoint, RpcLink } from '../links/link.ts';
import { Marshaller } from '../marshaller.ts';
import { randomName, type TracedMessage } from '../wire.ts';
import { type ActivityOwner, CallerActivity, type PendingCall } from './activity.ts';
import { RpcConnection } from './connection.ts';
import type { Dialer } from './dial.ts';

const LIMITS = {
  /** The time until the deadline of a call. Default 10,000. */
  timeoutMs: 10_000,
  /** The wait before the first retransmission; it then doubles. Default 500. */
  retransmitMs: 500,
  /** The time for a connection and its handshake. Default 10,000. */
  connectMs: 10_000,
  /** Calls and streams that are outstanding at a time; further ones wait. Default 1,024. */
  maxCalls: 1_024,
  /** Calls that may wait; further ones fail with `CLIENT_BUSY`. Default 100,000. */
  maxWaiting: 100_000,
};

export interface CallerPoolOptions extends Partial<typeof LIMITS> {
  /** For tests: decides whether to drop each message that the client sends or receives. */
  readonly lose?: (message: { readonly type: string }, way: 'sent' | 'received') => boolean;
  /** Default: the process's monotonic clock. */
  readonly clock?: Clock;
}

const BUSY = { code: 'CLIENT_BUSY', message: 'Too many calls wait; make fewer at a time, or raise maxWaiting.' };
const UNREACHABLE = { code: 'SERVER_UNREACHABLE', message: 'There is no connection; check that the server runs.' };

/**
 * A client's pool of caller activities, each of which runs one call at a time. A call waits for a free activity and a
 * connection.
 */
export class CallerPool implements ActivityOwner, LinkEndpoint {
  readonly node: string;
  readonly clock: Clock;
  readonly tracer: Tracer;
  readonly marshaller = new Marshaller();
  readonly borrowing = new Set<string>();
  readonly limits: typeof LIMITS;
  readonly connection: RpcConnection;
  readonly #name = randomName(4);
  readonly #lose: CallerPoolOptions['lose'];
  readonly #activities = new Map<string, CallerActivity>();
  /**
   * Idle activities. The most recently used goes first, because it is still bound to the server and its next call
   * doubles as an Ack.
   */
  readonly #free: CallerActivity[] = [];
  readonly #waiting = new Set<PendingCall>();
  #made = 0;
  #isStarting = false;
  /** The start time of the first call since the server's last message, or the time of later bytes from the server. */
  #silentSince: number | undefined;
  #ended: FailureReason | undefined;

  constructor(name: string, dial: Dialer, options: CallerPoolOptions) {
    this.node = `client-${this.#name}`;
    this.limits = resolveLimits(LIMITS, options);
    this.clock = options.clock ?? systemClock;
    this.#lose = options.lose;
    const present = () => [...this.#activities.values()].map((each) => each.present());
    this.tracer = new Tracer(this.node, this.clock, 1, present);
    this.connection = new RpcConnection({
      ...{ name, dial, end: this, connectMs: this.limits.connectMs },
      reconnected: () => this.#reconnected(),
      ended: (reason) => void this.close(reason),
    });
  }

  start(call: PendingCall): void {
    if (this.#ended) return call.outcome.reject(notRunError(this.#ended));
    const activity = this.#waiting.size === 0 && this.#activity();
    if (activity) return this.#begin(activity, call, call.at);
    if (this.#waiting.size >= this.limits.maxWaiting) return call.outcome.reject(notRunError(BUSY));
    this.#waiting.add(call);
    this.#watch(call);
  }

  cancel(call: PendingCall, reason: FailureReason): void {
    if (!this.#waiting.delete(call)) return call.activity?.cancel(reason);
    call.timer?.cancel();
    call.outcome.reject(notRunError(reason));
  }

  receive(message: TracedMessage, link: RpcLink): void {
    if (this.#lose?.(message, 'received')) return;
    this.#silentSince = undefined;
    if (link.via === 'shared-memory' && ('value' in message || 'error' in message)) this.marshaller.own(message);
    this.#activities.get(message.activity)?.receive(message, link);
  }

  reading(): void {
    if (this.#silentSince !== undefined) this.#silentSince = this.clock.now();
  }

  linkFor(message: TracedMessage): RpcLink | undefined {
    return this.#lose?.(message, 'sent') ? undefined : this.connection.link;
  }

  release(activity: CallerActivity, code: string | undefined): void {
    if (code !== undefined) this.connection.link?.withdraw?.(activity.context.activity);
    if (code === 'OUTCOME_UNKNOWN') this.#tell('rpc.unbind');
    const since = this.#silentSince;
    if (since !== undefined && this.clock.now() - since >= this.connection.welcome.silenceMs / 2)
      this.connection.reset();
    this.#free.push(activity);
    if (this.#waiting.size > 0) this.#startWaiting();
  }

  /** Fails all calls, and those that follow. */
  async close(reason: FailureReason): Promise<void> {
    if (!this.#ended) {
      this.#ended = reason;
      for (const call of this.#waiting) this.cancel(call, reason);
      for (const activity of this.#activities.values()) {
        activity.cancel(reason);
        activity.stop();
      }
      this.#activities.clear();
      this.tracer.complete();
    }
    await this.connection.close();
  }

  /**
   * Sets the timeout of a queued call. The call fails at its deadline, or after `silenceMs` if there is no
   * connection.
   */
  #watch(call: PendingCall): void {
    const leftMs = call.at + call.timeoutMs - this.clock.now();
    const { silenceMs } = this.connection.welcome;
    const look = () => {
      if (!this.connection.link) this.cancel(call, UNREACHABLE);
      else if (leftMs <= silenceMs) this.cancel(call, DEADLINE);
      else this.#watch(call);
    };
    call.timer = this.clock.setTimer(look, Math.min(leftMs, silenceMs));
  }

  #begin(activity: CallerActivity, call: PendingCall, at: number): void {
    this.#silentSince ??= at;
    activity.begin(call, at);
  }

  #startWaiting(): void {
    // A call within the thread may end before `begin` returns.
    if (this.#isStarting) return;
    this.#isStarting = true;
    for (const call of this.#waiting) {
      const activity = this.#activity();
      if (!activity) break;
      this.#waiting.delete(call);
      call.timer?.cancel();
      this.#begin(activity, call, this.clock.now());
    }
    this.#isStarting = false;
  }

  #activity(): CallerActivity | undefined {
    if (!this.connection.link) return undefined;
    const { silenceMs } = this.connection.welcome;
    for (let free = this.#free.pop(); free; free = this.#free.pop()) {
      if (free.context.silenceMs === silenceMs) return free;
      // This activity was created with the `silenceMs` of an earlier server, so discard it.
      free.stop();
      this.#activities.delete(free.context.activity);
    }
    if (this.#activities.size >= this.limits.maxCalls) return undefined;
    const number = ++this.#made;
    const input = { activity: `${this.#name}-${number}`, retransmitMs: this.limits.retransmitMs, silenceMs };
    const activity = new CallerActivity(this, address(`caller-${number}`, this.node), input);
    this.#activities.set(input.activity, activity);
    return activity;
  }

  #reconnected(): void {
    this.#silentSince = undefined;
    this.#tell('rpc.unbind');
    this.#tell('rpc.reconnected');
    this.#startWaiting();
  }

  #tell(type: 'rpc.unbind' | 'rpc.reconnected'): void {
    const told = [...this.#activities.values()].filter(({ context }) =>
      type === 'rpc.unbind' ? context.boundUntil > 0 : context.request !== null,
    );
    for (const activity of told) activity.take({ type, at: this.clock.now() });
  }
}
