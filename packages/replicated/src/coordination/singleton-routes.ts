// A lease says which node may run a singleton, but not whether it does. So each node asks the holder with `Follow`, and
// keeps its messages until the answer is `Running`. Before an orderly stop, the holder sends `Stopping` to these nodes.
// Their answers come after their last messages, so the actor has all of them when it stops.

import { address, nodeOf } from '@synod/protocol';
import { type ActorLoader, internalsOf, type StrayMessage } from '@synod/runtime/internal/hosting';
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

/** The name of a singleton's lease. */
export const leaseKeyOf = (name: string): string => `actor/${name}`;

/** A singleton that runs on this node. */
export interface HostedSingleton {
  /** Resolves once the other nodes have stopped sending to the actor. */
  quiesce(): Promise<void>;
  ended(): void;
}

/** This node's routes to the singletons of one coordination, and its answers to the routes of other nodes. */
export class SingletonRoutes {
  readonly #parts: RouteDeps;
  readonly #routes = new Map<string, SingletonRoute>();
  readonly #hosted = new Map<string, { readonly token: number; readonly followers: Set<string> }>();
  readonly #subscription: Subscription;
  #table: LeaseTable | undefined;

  constructor(parts: RouteDeps, state$: Observable<LeaseTable>) {
    this.#parts = parts;
    internalsOf(parts.system).loaders.add(this.#take);
    this.#subscription = state$.subscribe((table) => {
      this.#table = table;
      for (const [name, route] of this.#routes) {
        route.follow(table.held.get(leaseKeyOf(name)));
        if (route.isUnused) this.#routes.delete(name);
      }
    });
  }

  /** The route to a singleton. Keep it only while you subscribe to its address. */
  to(name: string): SingletonRoute {
    const known = this.#routes.get(name);
    if (known) return known;
    const route = new SingletonRoute(this.#parts, name);
    this.#routes.set(name, route);
    if (this.#subscription.closed) route.close();
    else route.follow(this.#table?.held.get(leaseKeyOf(name)));
    return route;
  }

  /** Announces that this node runs a singleton under the lease with this token. */
  host(name: string, token: number): HostedSingleton {
    const { system, gate } = this.#parts;
    const followers = new Set<string>();
    this.#hosted.set(name, { token, followers });
    this.#routes.get(name)?.started(token);
    const ended = () => {
      if (this.#hosted.get(name)?.token === token) this.#hosted.delete(name);
      this.#routes.get(name)?.stopping(system.node, token);
    };
    const tell = (node: string) =>
      system.ask(address(gate, node), { type: 'Stopping', name, lease: token }, { timeoutMs: STOPPING_MS });
    return {
      ended,
      async quiesce() {
        ended();
        await Promise.allSettled([...followers].map(tell));
      },
    };
  }

  close(): void {
    this.#subscription.unsubscribe();
    internalsOf(this.#parts.system).loaders.delete(this.#take);
    for (const route of this.#routes.values()) route.close();
  }

  readonly #take: ActorLoader = (actor, stray) => actor === this.#parts.gate && this.#answer(stray);

  #answer({ from, message }: StrayMessage): boolean {
    const { success, output } = v.safeParse(question, message);
    if (!success) return false;
    const { system, gate } = this.#parts;
    const { type, name, lease } = output;
    const hosted = this.#hosted.get(name);
    const isRunning = type === 'Follow' && hosted?.token === lease;
    if (isRunning) hosted.followers.add(nodeOf(from));
    else if (type === 'Unfollow') hosted?.followers.delete(nodeOf(from));
    else if (type === 'Stopping') this.#routes.get(name)?.stopping(nodeOf(from), lease);
    internalsOf(system).host.send(address(gate, system.node), from, { type: isRunning ? 'Running' : 'Noted' });
    return true;
  }
}
