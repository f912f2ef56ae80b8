import { type Address, actorOf, nodeOf } from '@synod/protocol';
import type { Profile } from '../messages.ts';
import type { HostContext } from './context.ts';

/** The number of requests for a profile within `prepareTimeoutMs`. */
const TRIES = 10;

export function sendProfile({ endpoint, store, settings }: HostContext, node: string, answer?: Partial<Profile>): void {
  endpoint.send(node, {
    kind: 'profile',
    storage: store.identity,
    resources: [...settings.resources.keys()],
    ...answer,
  });
}

/**
 * The storage and the resources of each node that this one has used.
 * A node corrects an outdated entry when it sees its effect.
 */
export class Directory {
  readonly #host: HostContext;
  readonly #profiles = new Map<string, Profile>();
  readonly #waiting = new Map<string, Set<() => void>>();

  constructor(host: HostContext) {
    this.#host = host;
  }

  /** Undefined if the node of the resource has not answered. */
  has(resource: Address): boolean | undefined {
    const { node, settings } = this.#host;
    if (nodeOf(resource) === node) return settings.resources.has(actorOf(resource));
    return this.#profiles.get(nodeOf(resource))?.resources.includes(actorOf(resource));
  }

  storageOf(resource: Address): string {
    const { node, store } = this.#host;
    return nodeOf(resource) === node ? store.identity : (this.#profiles.get(nodeOf(resource))?.storage ?? '');
  }

  receive(profile: Profile, node: string): void {
    if (this.#profiles.has(node) || this.#waiting.has(node)) this.#profiles.set(node, profile);
    for (const done of this.#waiting.get(node) ?? []) done();
  }

  /**
   * Asks a node for its profile, and waits up to `prepareTimeoutMs`.
   * Without an answer, it drops the earlier profile, which may be outdated.
   */
  async refresh(node: string): Promise<void> {
    const { endpoint, scheduler, settings } = this.#host;
    if (node === this.#host.node) return;
    const waiting = this.#waiting.get(node) ?? new Set();
    this.#waiting.set(node, waiting);
    await new Promise<void>((resolve) => {
      const done = () => {
        if (waiting.delete(done) && waiting.size === 0) this.#waiting.delete(node);
        resolve();
      };
      const ask = (tries: number) => {
        if (!waiting.has(done)) return;
        if (tries === TRIES) {
          this.#profiles.delete(node);
          return done();
        }
        const [oldest] = waiting;
        if (oldest === done) endpoint.send(node, { kind: 'profileRequest' });
        scheduler.after(settings.prepareTimeoutMs / TRIES, () => ask(tries + 1));
      };
      waiting.add(done);
      ask(0);
    });
  }
}
