import { type Address, actorOf, address, type Message, nodeOf, type Terminated } from '@synod/protocol';
import { isActorName, isAddress } from '@synod/protocol/internal/define';
import { Observable, type Subscriber } from 'rxjs';
import * as v from 'valibot';
import type { Clock, Timer } from './clock.ts';
import { oneOf } from './one-of.ts';

export type { Terminated };

const name = v.pipe(v.string(), v.check(isActorName));
const addressSchema = v.custom<Address>(isAddress);

/** Messages between the `system` actors of two nodes. */
const control = oneOf('type', [
  v.object({ type: v.literal('Watch'), actor: name }),
  v.object({ type: v.literal('Unwatch'), actor: name }),
  v.object({ type: v.literal('Terminated'), actor: addressSchema, reason: v.string() }),
]);
type ControlMessage = v.InferOutput<typeof control>;

/** The sender and receiver of a node's control messages. */
export const SYSTEM_ACTOR = 'system';

/**
 * Interval at which a watch of a remote actor is renewed, so that it survives lost messages and restarts of the remote
 * node.
 */
export const WATCH_RENEWAL_MS = 5_000;

/**
 * A remote watcher may be dropped after this time without a renewal,
 * because nothing reports the end of a node that is no member.
 */
const WATCH_EXPIRY_MS = 600_000;

export interface WatchHost {
  readonly node: string;
  readonly clock: Clock;
  /** Whether an actor with this name runs on this node. */
  isAlive(actor: string): boolean;
  /** The reason why all actors of another node have ended, if they are known to have ended. */
  endOf(node: string): string | undefined;
  send(from: Address, to: Address, message: Message): void;
}

/** Manages watches between actors, on this node and across nodes. */
export class ActorWatches {
  readonly #host: WatchHost;
  readonly #self: Address;
  readonly #subscribers = new Map<Address, Set<Subscriber<Terminated>>>();
  readonly #renewals = new Map<Address, Timer>();
  /** Remote watchers by actor of this node, with the times of their last renewals, oldest first. */
  readonly #watchers = new Map<string, Map<Address, number>>();

  constructor(host: WatchHost) {
    this.#host = host;
    this.#self = address(SYSTEM_ACTOR, host.node);
  }

  /** Emits once when `actor` has ended permanently or does not exist, then completes. */
  watch(actor: Address): Observable<Terminated> {
    return new Observable((subscriber) => {
      const ended = this.#isLocal(actor)
        ? this.#host.isAlive(actorOf(actor))
          ? undefined
          : 'unknown'
        : this.#host.endOf(nodeOf(actor));
      if (ended !== undefined) {
        subscriber.next({ type: 'Terminated', actor, reason: ended });
        subscriber.complete();
        return undefined;
      }
      const subscribers = this.#subscribers.get(actor) ?? new Set();
      this.#subscribers.set(actor, subscribers.add(subscriber));
      if (!this.#isLocal(actor) && subscribers.size === 1) this.#renew(actor);
      return () => {
        if (subscribers.delete(subscriber) && subscribers.size === 0) this.#unwatch(actor);
      };
    });
  }

  /** Must be called when an actor of this node has ended. */
  terminated(actor: string, reason: string): void {
    const terminated: Terminated = { type: 'Terminated', actor: address(actor, this.#host.node), reason };
    const watchers = this.#watchers.get(actor)?.keys() ?? [];
    this.#watchers.delete(actor);
    for (const watcher of watchers) this.#host.send(this.#self, watcher, terminated);
    this.#announce(terminated);
  }

  /** Must be called when a node has ended. Ends the watches of its actors, and its own watches. */
  nodeEnded(node: string, reason: string): void {
    for (const actor of [...this.#subscribers.keys()]) {
      if (nodeOf(actor) === node) this.#announce({ type: 'Terminated', actor, reason });
    }
    for (const watchers of this.#watchers.values()) watchers.delete(address(SYSTEM_ACTOR, node));
  }

  /** Handles a control message from another node. Returns false for other messages. */
  receive(from: Address, message: Message): boolean {
    const parsed = v.safeParse(control, message);
    if (!parsed.success || actorOf(from) !== SYSTEM_ACTOR) return false;
    const { output } = parsed;
    if (output.type === 'Watch') {
      if (!this.#host.isAlive(output.actor)) {
        const actor = address(output.actor, this.#host.node);
        this.#host.send(this.#self, from, { type: 'Terminated', actor, reason: 'unknown' } as Terminated);
      } else this.#addWatcher(output.actor, from);
    } else if (output.type === 'Unwatch') this.#watchers.get(output.actor)?.delete(from);
    // Only the actor's own node may report that it ended.
    else if (output.type === 'Terminated' && nodeOf(output.actor) === nodeOf(from)) this.#announce(output);
    else return false;
    return true;
  }

  close(): void {
    for (const renewal of this.#renewals.values()) renewal.cancel();
    this.#renewals.clear();
    for (const subscribers of this.#subscribers.values()) for (const subscriber of subscribers) subscriber.complete();
    this.#subscribers.clear();
  }

  #addWatcher(actor: string, watcher: Address): void {
    const now = this.#host.clock.now();
    const watchers = this.#watchers.get(actor) ?? new Map<Address, number>();
    watchers.delete(watcher);
    this.#watchers.set(actor, watchers.set(watcher, now));
    for (const [other, renewedAt] of watchers) {
      if (now - renewedAt < WATCH_EXPIRY_MS) break;
      watchers.delete(other);
    }
  }

  #isLocal(actor: Address): boolean {
    return nodeOf(actor) === this.#host.node;
  }

  #renew(actor: Address): void {
    this.#control(actor, 'Watch');
    this.#renewals.set(
      actor,
      this.#host.clock.setTimer(() => this.#renew(actor), WATCH_RENEWAL_MS),
    );
  }

  #unwatch(actor: Address): void {
    this.#subscribers.delete(actor);
    const renewal = this.#renewals.get(actor);
    if (!renewal) return;
    renewal.cancel();
    this.#renewals.delete(actor);
    this.#control(actor, 'Unwatch');
  }

  #control(actor: Address, type: 'Watch' | 'Unwatch'): void {
    const message: ControlMessage = { type, actor: actorOf(actor) };
    this.#host.send(this.#self, address(SYSTEM_ACTOR, nodeOf(actor)), message);
  }

  #announce(terminated: Terminated): void {
    const subscribers = [...(this.#subscribers.get(terminated.actor) ?? [])];
    this.#renewals.get(terminated.actor)?.cancel();
    this.#renewals.delete(terminated.actor);
    this.#subscribers.delete(terminated.actor);
    for (const subscriber of subscribers) {
      subscriber.next(terminated);
      subscriber.complete();
    }
  }
}
