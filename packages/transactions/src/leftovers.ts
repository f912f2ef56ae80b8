import { describeError } from '@synod/protocol/internal';
import { wallTime } from '@synod/runtime/internal/hosting';
import type { HostContext } from './context.ts';
import { notResolvedError } from './errors.ts';
import { isId } from './messages.ts';
import type { Parts } from './parts.ts';
import { nameOf } from './store.ts';
import type { Decision, ResourceCall } from './types.ts';

/** A transaction that a resource holds, although this node has no record that it prepared. */
interface Orphan {
  readonly id: string;
  readonly resource: string;
  readonly since: number;
}

/** Finds the transactions that resources hold without an open part, as when a database completes `prepare` after its client has died. */
export class Leftovers {
  /** By the name of the missing part. */
  readonly orphans = new Map<string, Orphan>();
  readonly #host: HostContext;
  readonly #parts: Parts;
  readonly #scanning = new Set<string>();
  #resolving: Promise<unknown> = Promise.resolve();

  constructor(host: HostContext, parts: Parts) {
    this.#host = host;
    this.#parts = parts;
  }

  /** Scans now, and then periodically. A slow resource does not delay the others. */
  watch(): void {
    const { settings, scheduler, runtime } = this.#host;
    for (const [name, resource] of settings.resources) {
      if (!resource.prepared || this.#scanning.has(name)) continue;
      this.#scanning.add(name);
      void this.#scan(name)
        .catch((error: unknown) => {
          const text = `${name} failed to list its prepared transactions: ${describeError(error)}`;
          if (!scheduler.isStopped) runtime.warn('TRANSACTION_RESOURCE_FAILED', text, error);
        })
        .finally(() => this.#scanning.delete(name));
    }
    scheduler.after(2 * settings.prepareTimeoutMs, () => this.watch());
  }

  /** Applies a decision to the orphans of a transaction, whose operations are unknown. Calls run one at a time. */
  resolve(id: string, decision: Decision): Promise<void> {
    const resolved = this.#resolving.then(async () => {
      const held = [...this.orphans].filter(([, orphan]) => orphan.id === id);
      if (held.length === 0) throw notResolvedError(id, 'no resource holds it any more');
      for (const [name, { resource }] of held) {
        await this.#host.settings.resources.get(resource)?.[decision](id, undefined, this.#callOf(resource));
        this.orphans.delete(name);
      }
    });
    this.#resolving = resolved.catch(() => {});
    return resolved;
  }

  #callOf(resource: string): ResourceCall {
    return { owner: this.#host.store.ownerOf(resource), signal: this.#host.scheduler.signal };
  }

  #nameOf(id: string, resource: string): string {
    return nameOf({ id, self: `${resource}@${this.#host.node}` });
  }

  async #list(resource: string): Promise<string[]> {
    const { settings, scheduler } = this.#host;
    const held = (await settings.resources.get(resource)?.prepared?.(this.#callOf(resource))) ?? [];
    return scheduler.isStopped ? [] : held.filter((id) => !this.#parts.open.has(this.#nameOf(id, resource)));
  }

  async #scan(resource: string): Promise<void> {
    // A part may have finished while the first list was on its way.
    const suspects = new Set(await this.#list(resource));
    const left = new Set(suspects.size > 0 ? (await this.#list(resource)).filter((id) => suspects.has(id)) : []);
    for (const [name, orphan] of this.orphans)
      if (orphan.resource === resource && !left.has(orphan.id)) this.orphans.delete(name);
    for (const id of left) this.#finish(id, resource);
  }

  #finish(id: string, resource: string): void {
    const { store, runtime } = this.#host;
    const name = this.#nameOf(id, resource);
    const row = isId(id) ? store.finishedRow(name) : undefined;
    if (row?.operation) {
      this.#parts.forgetting.delete(name);
      this.#parts.create(store.reopen(row)).resume();
    } else if (!this.orphans.has(name)) {
      this.orphans.set(name, { id, resource, since: wallTime(runtime.clock) });
      const text = `${resource} holds transaction ${id}, of which this node has no record; find its decision, and call resolve.`;
      runtime.warn('TRANSACTION_ORPHANED', text);
    }
  }
}
