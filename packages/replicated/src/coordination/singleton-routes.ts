// A lease says which node may run a singleton, but not whether it does. So each node asks the holder with `Follow`, and
// keeps its messages until the answer is `Running`. Before an orderly stop, the holder sends `Stopping` to these nodes.
// Their answers come after their last messages, so the actor has all of them when it stops.
//
// If the holder was paused, or an answer is late, messages reach a node that no longer runs the actor. That node hands
// each back with `Untaken`, and the route of its sender sends it again. A request is refused instead, and its caller
// asks again. So no node sends in the name of another, and one that shuts down need not know its successor.

import { type Address, actorOf, address, type Message, nodeOf } from '@synod/protocol';
import { isActorName } from '@synod/protocol/internal/define';
import { internalsOf, isAskName, type StrayMessage } from '@synod/runtime/internal/hosting';
import type { TrackedAskOptions } from '@synod/runtime/internal/wire';
import type { Observable, Subscription } from 'rxjs';
import * as v from 'valibot';
import type { LeaseTable } from './names.ts';
import { type RouteDeps, SingletonRoute } from './singleton-route.ts';

/** How long the holder waits for the answers to `Stopping`. A shutdown leaves it two seconds in all. */
const STOPPING_MS = 1_000;

const question = v.object({
  type: v.picklist(['Follow', 'Unfollow', 'Stopping']),
  name: v.string(),
  /** The token of the lease. */
  lease: v.optional(v.number(), 0),
});

const untaken = v.object({
  type: v.literal('Untaken'),
  name: v.string(),
  lease: v.optional(v.number(), 0),
  sender: v.string(),
  message: v.custom<Message>((message) => typeof Object(message).type === 'string'),
});

type Received = Pick<StrayMessage, 'from' | 'message'>;

/** The name of a singleton's lease. */
export const leaseKeyOf = (name: string): string => `actor/${name}`;

/** A singleton that runs on this node. */
export interface HostedSingleton {
  /** Resolves once the other nodes have stopped sending to the actor. */
  quiesce(): Promise<void>;
  ended(): void;
  /** The actor has ended by itself, so no successor will take its messages. */
  finished(): void;
}

/** This node's routes to the singletons of one coordination, and its answers to the routes of other nodes. */
export class SingletonRoutes {
  readonly #parts: RouteDeps;
  readonly #routes = new Map<string, SingletonRoute>();
  readonly #hosted = new Map<string, { readonly token: number; readonly followers: Set<string> }>();
  /** For each singleton that has run here: the token of its last lease, and the nodes whose routes have led here. */
  readonly #senders = new Map<string, { token: number; readonly nodes: Set<string> }>();
  /** The nodes to which a route has led. Only they can hand back a message. */
  readonly #holders = new Set<string>();
  readonly #subscription: Subscription;
  #table: LeaseTable | undefined;

  constructor(parts: RouteDeps, state$: Observable<LeaseTable>) {
    this.#parts = parts;
    this.#subscription = state$.subscribe((table) => {
      this.#table = table;
      for (const [name, route] of this.#routes) {
        this.#follow(name, route);
        if (route.isUnused) this.#routes.delete(name);
      }
    });
  }

  get isClosed(): boolean {
    return this.#subscription.closed;
  }

  /** The route to a singleton. Keep it only while you subscribe to its address. */
  to(name: string): SingletonRoute {
    const known = this.#routes.get(name);
    if (known) return known;
    const route = new SingletonRoute(this.#parts, name);
    this.#routes.set(name, route);
    if (this.isClosed) route.close();
    else this.#follow(name, route);
    return route;
  }

  /** Announces that this node runs a singleton under the lease with this token. */
  host(name: string, token: number): HostedSingleton {
    const { system, gate } = this.#parts;
    const followers = new Set<string>();
    this.#hosted.set(name, { token, followers });
    this.#senders.set(name, { token, nodes: this.#senders.get(name)?.nodes ?? new Set([system.node]) });
    this.#routes.get(name)?.started(token);
    const ended = () => {
      if (this.#hosted.get(name)?.token === token) this.#hosted.delete(name);
      this.#routes.get(name)?.stopping(system.node, token);
    };
    // `Stopping` must not wait behind a backlog of this node. If it is lost, the late messages are handed back.
    const options: TrackedAskOptions = { timeoutMs: STOPPING_MS, isLossy: true };
    const tell = (node: string) => system.ask(address(gate, node), { type: 'Stopping', name, lease: token }, options);
    return {
      ended,
      finished: () => void this.#senders.delete(name),
      async quiesce() {
        ended();
        await Promise.allSettled([...followers].map(tell));
      },
    };
  }

  close(): void {
    this.#subscription.unsubscribe();
    for (const route of this.#routes.values()) route.close();
  }

  /** Takes a message for an actor that does not run on this node. Returns false if it is none for these routes. */
  take(actor: string, stray: Received): boolean {
    return actor === this.#parts.gate ? this.#answer(stray) || this.#takeBack(stray) : this.handBack(actor, stray);
  }

  /** Returns a message that a singleton has not taken to the route of its sender. False if there is no such route. */
  handBack(name: string, { from, message }: Received): boolean {
    const { system, gate } = this.#parts;
    const senders = this.#senders.get(name);
    if (!senders?.nodes.has(nodeOf(from)) || isAskName(actorOf(from))) return false;
    const returned = { type: 'Untaken', name, lease: senders.token, sender: from, message };
    internalsOf(system).host.send(address(gate, system.node), address(gate, nodeOf(from)), returned);
    return true;
  }

  #takeBack({ from, message }: Received): boolean {
    const { success, output } = v.safeParse(untaken, message);
    if (!success || !this.#holders.has(nodeOf(from))) return false;
    const { name, lease, sender } = output;
    if (!isAddressOn(this.#parts.system.node, sender)) return false;
    const route = this.to(name);
    route.stopping(nodeOf(from), lease);
    route.resend(sender, output.message);
    return true;
  }

  #follow(name: string, route: SingletonRoute): void {
    const holder = this.#table?.held.get(leaseKeyOf(name));
    if (holder) this.#holders.add(holder.node);
    route.follow(holder);
  }

  #answer({ from, message }: Received): boolean {
    const { success, output } = v.safeParse(question, message);
    if (!success) return false;
    const { system, gate } = this.#parts;
    const { type, name, lease } = output;
    const hosted = this.#hosted.get(name);
    const isRunning = type === 'Follow' && hosted?.token === lease;
    if (isRunning) {
      hosted.followers.add(nodeOf(from));
      this.#senders.get(name)?.nodes.add(nodeOf(from));
    } else if (type === 'Unfollow') hosted?.followers.delete(nodeOf(from));
    else if (type === 'Stopping') this.#routes.get(name)?.stopping(nodeOf(from), lease);
    internalsOf(system).host.send(address(gate, system.node), from, { type: isRunning ? 'Running' : 'Noted' });
    return true;
  }
}

const isAddressOn = (node: string, text: string): text is Address =>
  text.endsWith(`@${node}`) && isActorName(text.slice(0, -node.length - 1));
