import { applyDurable, type DurableChange, type DurableState } from '@synod/protocol/internal/host';
import { checkOptions } from '@synod/statechart/internal';
import { Subject } from 'rxjs';
import { createMemoryTable } from './memory-table.ts';
import { assertStorableChange } from './storable.ts';
import type { Storage, StorageTable } from './storage.ts';
import {
  storageClosedError,
  storageForeignError,
  storageOpenTwiceError,
  writeAfterFailureError,
} from './storage-errors.ts';

export interface MemoryStorageOptions {
  /**
   * Called when a commit begins. Call `done` to make the writes that were waiting at that moment durable.
   * Only one commit runs at a time; writes that arrive during it share the next one. Default: `queueMicrotask`.
   */
  readonly commit?: (done: () => void) => void;
}

/** A storage in memory that can simulate a crash at an exact moment. */
export interface MemoryStorage extends Storage {
  /**
   * Simulates a power failure: writes that are not yet durable are lost, and the storage closes until the next `open`.
   * The promises of lost writes never settle, because their callers crashed too.
   */
  crash(): void;
  /** Number of writes that are not yet durable. */
  readonly pending: number;
}

/**
 * Keeps durable state in memory, for tests, simulations and nodes whose state may be lost. It stores values by
 * reference, so callers must not mutate them; machines never do. It uses no clock and no randomness, so seeded runs
 * stay reproducible.
 */
export function createMemoryStorage(options: MemoryStorageOptions = {}): MemoryStorage {
  checkOptions('createMemoryStorage', options, 'commit');
  // Browsers refuse a call of `queueMicrotask` as a method of another object.
  return new InMemory(options.commit ?? ((done) => queueMicrotask(done)));
}

export const isMemoryStorage = (storage: Storage): boolean => storage instanceof InMemory;

interface Waiting {
  readonly apply: () => void;
  readonly resolve: () => void;
}

class InMemory implements MemoryStorage {
  readonly erasing$ = new Subject<string>();
  readonly #commit: (done: () => void) => void;
  readonly #actors = new Map<string, DurableState>();
  readonly #tables = new Map<string, ReturnType<typeof createMemoryTable>>();
  #node: string | undefined;
  #incarnation = 0;
  #isOpen = false;
  #closing: Promise<void> | undefined;
  #waiting: Waiting[] = [];
  #committing: readonly Waiting[] | undefined;
  #whenIdle: (() => void)[] = [];
  /** Actors with a rejected write since they last recovered. */
  readonly #behind = new Set<string>();

  constructor(commit: (done: () => void) => void) {
    this.#commit = commit;
  }

  get pending(): number {
    return this.#waiting.length + (this.#committing?.length ?? 0);
  }

  async open(node: string): Promise<{ readonly incarnation: number }> {
    if (this.#isOpen) throw storageOpenTwiceError('This memory storage', `node ${this.#node}`);
    if (this.#node !== undefined && this.#node !== node) {
      throw storageForeignError('This memory storage', `node ${this.#node}`, `node ${node}`);
    }
    this.#node = node;
    this.#isOpen = true;
    this.#closing = undefined;
    return { incarnation: ++this.#incarnation };
  }

  async recover(actor: string): Promise<DurableState | undefined> {
    this.#assertOpen();
    await this.#idle();
    this.#behind.delete(actor);
    return this.#actors.get(actor);
  }

  async write(actor: string, changes: readonly DurableChange[]): Promise<void> {
    this.#assertOpen();
    if (this.#behind.has(actor)) throw writeAfterFailureError(actor);
    try {
      for (const change of changes) assertStorableChange(actor, change);
    } catch (error) {
      this.#behind.add(actor);
      throw error;
    }
    return this.#enqueue(() => this.#actors.set(actor, applyDurable(this.#actors.get(actor) ?? {}, changes)));
  }

  async erase(actor: string): Promise<void> {
    this.#assertOpen();
    this.erasing$.next(actor);
    this.#behind.delete(actor);
    return this.#enqueue(() => this.#actors.delete(actor));
  }

  async *scan(field: string, prefix: string): AsyncGenerator<[string, unknown]> {
    this.#assertOpen();
    for (const actor of [...this.#actors.keys()].filter((name) => name.startsWith(prefix)).sort()) {
      const value = this.#actors.get(actor)?.[field];
      if (value !== undefined) yield [actor, value];
    }
  }

  async tableNames(): Promise<string[]> {
    this.#assertOpen();
    return [...this.#tables.keys()];
  }

  table(name: string): StorageTable {
    const table = this.#tables.get(name) ?? createMemoryTable();
    this.#tables.set(name, table);
    const reader = () => {
      this.#assertOpen();
      return table.reader;
    };
    return {
      read: async (query) => query(reader()),
      reader,
      write: async (changes) => {
        this.#assertOpen();
        return this.#enqueue(() => table.apply(changes));
      },
    };
  }

  close(): Promise<void> {
    if (!this.#isOpen) return this.#closing ?? Promise.resolve();
    this.#isOpen = false;
    this.#closing = this.#idle();
    return this.#closing;
  }

  crash(): void {
    this.#isOpen = false;
    this.#closing = undefined;
    this.#waiting = [];
    this.#committing = undefined;
    this.#whenIdle = [];
    this.#behind.clear();
  }

  #enqueue(apply: () => void): Promise<void> {
    const durable = new Promise<void>((resolve) => this.#waiting.push({ apply, resolve }));
    this.#begin();
    return durable;
  }

  #begin(): void {
    if (this.#committing || this.#waiting.length === 0) return;
    const group = this.#waiting;
    this.#waiting = [];
    this.#committing = group;
    this.#commit(() => {
      if (this.#committing === group) this.#end(group);
    });
  }

  #end(group: readonly Waiting[]): void {
    this.#committing = undefined;
    for (const { apply, resolve } of group) {
      apply();
      resolve();
    }
    this.#begin();
    if (!this.#committing) for (const resolve of this.#whenIdle.splice(0)) resolve();
  }

  #idle(): Promise<void> {
    return this.pending === 0 ? Promise.resolve() : new Promise((resolve) => this.#whenIdle.push(resolve));
  }

  #assertOpen(): void {
    if (!this.#isOpen) throw storageClosedError('in memory');
  }
}
