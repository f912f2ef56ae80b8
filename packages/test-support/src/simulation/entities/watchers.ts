import type { EntitySnapshot } from '@synod/entities';
import type { Callers } from './callers.ts';
import type { Instance } from './fleet.ts';
import type { Journal } from './machine.ts';
import { isTransient } from './oracle.ts';

interface Watcher {
  readonly id: string;
  readonly instance: Instance;
  last?: EntitySnapshot;
  subscription?: { unsubscribe(): void };
}

/** The subscribers of `snapshots$`. */
export class Watchers {
  readonly #callers: Callers;
  readonly #open = new Set<Watcher>();

  constructor(callers: Callers) {
    this.#callers = callers;
  }

  add(instance: Instance, id: string): void {
    const { fleet } = this.#callers;
    const { world, app } = fleet;
    const watcher: Watcher = { id, instance };
    const label = `the watcher of ${id} at ${instance.node}`;
    const before = app.oracle.begin(id);
    const next = (snapshot: EntitySnapshot) => {
      if (instance.process.isDead) return;
      const { last } = watcher;
      const journal = snapshot.context as Journal;
      watcher.last = snapshot;
      if (!last) return this.#callers.judge(instance, before, snapshot);
      app.oracle.saw(id, journal, !instance.isHost);
      const isOlder =
        snapshot.revision <= last.revision || (instance.isHost && journal.notes.length < last.context.notes.length);
      if (journal.life === last.context.life)
        world.check(
          'a watcher sees steps in order',
          isOlder && `${label} gets revision ${snapshot.revision} after ${last.revision}`,
        );
    };
    const end = (error?: { code: string; message: string }) => {
      this.#open.delete(watcher);
      if (!watcher.last || instance.phase !== 'open') return;
      const hasReason = error ? error.code === 'ENTITY_PARKED' && this.#callers.mayBeParked(id) : isTransient(id);
      world.check('a watcher ends only with its entity', !hasReason && `${label} ends: ${error?.message}`);
    };
    this.#open.add(watcher);
    instance.process.run(() => {
      watcher.subscription = fleet.entity(instance, id).snapshots$.subscribe({ next, error: end, complete: end });
    });
  }

  /** Checks that each watcher catches up with a read, and unsubscribes it. */
  async finish(): Promise<void> {
    const callers = this.#callers;
    for (const watcher of this.#open) {
      const { id, instance } = watcher;
      await callers.succeeds('a watcher gets the latest snapshot', async (reader) => {
        const read = await callers.read(id)(reader);
        const [seen, latest] = [watcher.last, read.value].map(
          (each) => `${each?.context.notes.at(-1)} of ${each?.context.life}`,
        );
        if (seen === latest || !this.#open.has(watcher) || instance.phase !== 'open') return read;
        return {
          error: { code: `${latest}`, message: `the watcher of ${id} at ${instance.node} has ${seen}`, definite: true },
        };
      });
      watcher.subscription?.unsubscribe();
      this.#open.delete(watcher);
    }
  }
}
