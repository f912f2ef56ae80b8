import { wallTime } from '@synod/runtime/internal/hosting';
import { describeError } from '@synod/statechart/internal';
import { notAppliedError, notResolvedError } from './errors.ts';
import type { NodeContext } from './node.ts';
import type { Held, Resources } from './resources.ts';
import type { Decision, TransactionInDoubt } from './types.ts';

type Host = NodeContext & { readonly resources: Resources };

/** A host's knowledge of the transactions that resources hold. */
export interface Records {
  /** The operations that the host has not finished. */
  unfinished(): Iterable<{ readonly id: string; readonly resource: string }>;
  /** Sees to it that the stored decision is applied. Returns false if there is no record. */
  finish(held: Held): boolean | Promise<boolean>;
}

/** A transaction that a resource holds, although this node has no record that it prepared. */
interface Orphan extends Held {
  readonly since: number;
}

const nameOf = ({ owner, id }: Pick<Held, 'owner' | 'id'>): string => `${owner}:${id}`;

/**
 * Finds the transactions that resources hold without an open part,
 * as when a database completes `prepare` after its client has died.
 */
export class Leftovers {
  readonly #orphans = new Map<string, Orphan>();
  readonly #host: Host;
  readonly #records: Records;
  readonly #scanning = new Set<string>();
  /**
   * The resources that held transactions without an open part.
   * They are scanned more often, because more may wait for those locks.
   */
  readonly #watched = new Set<string>();
  #resolving: Promise<unknown> = Promise.resolve();

  constructor(host: Host, records: Records) {
    this.#host = host;
    this.#records = records;
  }

  /** Scans now, and then periodically. A slow resource does not delay the others. */
  watch(round = 0): void {
    const { settings, scheduler, runtime } = this.#host;
    for (const [name, resource] of settings.resources) {
      const isDue = round % 4 === 0 || this.#watched.has(name);
      if (!isDue || !resource.prepared || this.#scanning.has(name)) continue;
      this.#scanning.add(name);
      void this.#scan(name)
        .catch((error: unknown) => {
          const text = `${name} failed to list its prepared transactions: ${describeError(error)}`;
          if (!scheduler.isStopped) runtime.warn('TRANSACTION_RESOURCE_FAILED', text, error);
        })
        .finally(() => this.#scanning.delete(name));
    }
    scheduler.after(settings.prepareTimeoutMs / 2, () => this.watch(round + 1));
  }

  inDoubt(): TransactionInDoubt[] {
    const orphaned = { protocol: this.#host.settings.protocol, state: 'orphaned', blocked: true, waitingFor: [] };
    return Array.from(this.#orphans.values(), ({ id, resource, since }) => ({ id, resource, since, ...orphaned }));
  }

  has(id: string): boolean {
    return [...this.#orphans.values()].some((orphan) => orphan.id === id);
  }

  /** Applies a decision wherever a resource holds the transaction without an open part. Calls run one at a time. */
  resolve(id: string, decision: Decision, mustExist: boolean): Promise<void> {
    const resolved = this.#resolving.then(async () => {
      const held = await this.#find(id);
      if (mustExist && held.length === 0) throw notResolvedError(id, 'no resource holds it any more');
      for (const each of held) await this.#host.resources.finish(each, decision);
      const [left] = held.length > 0 ? await this.#find(id) : [];
      if (left) throw notAppliedError(id, `${left.resource} still holds it`);
      for (const [name, orphan] of this.#orphans) if (orphan.id === id) this.#orphans.delete(name);
    });
    this.#resolving = resolved.catch(() => {});
    return resolved;
  }

  async #find(id: string): Promise<Held[]> {
    const { settings, resources } = this.#host;
    const lists = await Promise.all(Array.from(settings.resources.keys(), (name) => this.#list(name)));
    const found = new Map<string, Held>();
    // Resources on one database list each other's transactions.
    for (const held of lists.flat())
      if (held.id === id && (resources.owns(held) || !found.has(nameOf(held)))) found.set(nameOf(held), held);
    return [...found.values()];
  }

  async #list(resource: string): Promise<Held[]> {
    const { resources, scheduler } = this.#host;
    const held = await resources.listHeld(resource);
    if (held.length === 0 || scheduler.isStopped) return [];
    const open = new Set<string>();
    for (const { id, resource } of this.#records.unfinished())
      open.add(nameOf({ id, owner: resources.ownerOf(resource) }));
    return held.filter((each) => !open.has(nameOf(each)));
  }

  async #scan(resource: string): Promise<void> {
    const { resources, settings } = this.#host;
    const listed = await this.#list(resource);
    // The recent transactions of other owners most likely belong to nodes that run.
    const isSuspect = (held: Held) => resources.owns(held) || held.ageMs >= settings.prepareTimeoutMs;
    this.#watched[listed.length === 0 ? 'delete' : 'add'](resource);
    // A part may have finished while the first list was on its way.
    const suspects = new Set(listed.filter(isSuspect).map(nameOf));
    const left = suspects.size > 0 ? (await this.#list(resource)).filter((held) => suspects.has(nameOf(held))) : [];
    const areKnown = await Promise.all(left.map((held) => this.#records.finish(held)));
    const unknown = new Map(left.filter((_, index) => !areKnown[index]).map((held) => [nameOf(held), held]));
    for (const [name, orphan] of this.#orphans)
      if (orphan.resource === resource && !unknown.has(name)) this.#orphans.delete(name);
    for (const [name, held] of unknown) if (!this.#orphans.has(name)) this.#report(held);
  }

  #report(held: Held): void {
    const { runtime } = this.#host;
    this.#orphans.set(nameOf(held), { ...held, since: wallTime(runtime.clock) - held.ageMs });
    const text = `${held.resource} holds transaction ${held.id}, of which this node finds no record; unless another node will finish it, find its decision with status, and call resolve.`;
    runtime.warn('TRANSACTION_ORPHANED', text);
  }
}
