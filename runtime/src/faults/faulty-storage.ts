import { serialize } from 'node:v8';
import type { DurableChange, DurableState } from '@synod/protocol/internal/host';
import { checkOptions } from '@synod/statechart/internal';
import { BehaviorSubject, combineLatest, map, type Observable, of } from 'rxjs';
import { type Clock, systemClock } from '../clock.ts';
import { createSeededRandom } from '../random.ts';
import type { Storage, StorageCondition, StorageTable } from '../storage/storage.ts';
import { storageFullError, writeAfterFailureError } from '../storage/storage-errors.ts';

/** The faults of a disk. */
export interface StorageFaults {
  /** Range of the extra time that each sync takes, in milliseconds. Default: none. */
  readonly syncMs?: readonly [min: number, max: number] | undefined;
  /**
   * Whether the disk is full: `condition$` emits `full`, and writes of more than 16 kB fail with `STORAGE_FULL`.
   * Default false.
   */
  readonly isFull?: boolean;
}

/** The options of `createFaultyStorage`. */
export interface FaultyStorageOptions {
  /** Seed for the random times. Default: random. */
  readonly seed?: number;
  /** The clock for slow syncs. Default: the system clock. */
  readonly clock?: Clock;
}

/** A storage with faults that can be changed while it runs. */
export interface FaultyStorage extends Storage {
  /** Replaces the active faults. A sync that is already slow stays so. */
  setFaults(faults: StorageFaults): void;
}

/**
 * Wraps a storage and injects the faults of a disk. On a slow disk, writes that arrive during a sync share the next
 * sync. On a full disk, an actor whose write failed must recover before it writes again, as with any storage.
 */
export function createFaultyStorage(inner: Storage, options: FaultyStorageOptions = {}): FaultyStorage {
  checkOptions('createFaultyStorage', options, 'clock seed');
  return new Faulty(inner, options);
}

const FULL = 'its storage (a fault fills the disk)';

/** Writes up to this size succeed on a full disk. */
const SMALL_BYTES = 16_384;

class Faulty implements FaultyStorage {
  readonly condition$: Observable<StorageCondition>;
  readonly erasing$: Storage['erasing$'];
  readonly lagChecks: unknown;
  readonly rename: Storage['rename'];
  readonly scan: Storage['scan'];
  readonly table: Storage['table'];
  readonly tableNames: Storage['tableNames'];
  readonly #isFull$ = new BehaviorSubject(false);
  readonly #inner: Storage;
  readonly #clock: Clock;
  readonly #random: () => number;
  #faults: StorageFaults = {};
  /** Actors that must recover before they write again, because an injected fault rejected one of their writes. */
  readonly #behind = new Set<string>();
  /** `#running` is the slow sync in progress. `#next` is the following sync, which new writes wait for. */
  #running: Promise<void> | undefined;
  #next: Promise<void> | undefined;

  constructor(inner: Storage, { seed, clock = systemClock }: FaultyStorageOptions) {
    this.#inner = inner;
    this.erasing$ = inner.erasing$;
    this.lagChecks = Reflect.get(inner, 'lagChecks');
    this.rename = inner.rename?.bind(inner);
    this.scan = inner.scan?.bind(inner);
    this.tableNames = inner.tableNames?.bind(inner);
    const table = inner.table?.bind(inner);
    this.table = table && ((name) => this.#faultyTable(table(name)));
    const known$ = inner.condition$ ?? of<StorageCondition>({ state: 'ready' });
    this.condition$ = combineLatest([known$, this.#isFull$]).pipe(
      map(([condition, isFull]) => (isFull ? { state: 'full', where: FULL, room: 0 } : condition)),
    );
    this.#clock = clock;
    this.#random = createSeededRandom(seed ?? Math.floor(Math.random() * 2 ** 32));
  }

  setFaults(faults: StorageFaults): void {
    this.#faults = faults;
    this.#isFull$.next(faults.isFull === true);
  }

  open(node: string): Promise<{ readonly incarnation: number }> {
    this.#behind.clear();
    return this.#inner.open(node);
  }

  recover(actor: string): Promise<DurableState | undefined> {
    this.#behind.delete(actor);
    return this.#inner.recover(actor);
  }

  async write(actor: string, changes: readonly DurableChange[]): Promise<void> {
    if (this.#behind.has(actor)) throw writeAfterFailureError(actor);
    if (this.#faults.isFull && serialize(changes).length > SMALL_BYTES) {
      this.#behind.add(actor);
      throw storageFullError(FULL);
    }
    await this.#delayed(this.#inner.write(actor, changes));
  }

  #faultyTable(table: StorageTable): StorageTable {
    return {
      read: (query) => table.read(query),
      reader: () => table.reader(),
      write: async (changes) => {
        if (this.#faults.isFull && serialize(changes).length > SMALL_BYTES) throw storageFullError(FULL);
        await this.#delayed(table.write(changes));
      },
    };
  }

  async #delayed(written: Promise<void>): Promise<void> {
    // Even after the fault has ended, a write must not overtake an earlier slow one.
    const sync = this.#faults.syncMs || this.#running || this.#next ? this.#sync() : undefined;
    await written;
    await sync;
  }

  erase(actor: string): Promise<void> {
    this.#behind.delete(actor);
    return this.#inner.erase(actor);
  }

  close(): Promise<void> {
    return this.#inner.close();
  }

  #sync(): Promise<void> {
    if (this.#next) return this.#next;
    const sync = (this.#running ?? Promise.resolve()).then(() => {
      this.#running = sync;
      this.#next = undefined;
      return this.#slow();
    });
    void sync.then(() => {
      if (this.#running === sync) this.#running = undefined;
    });
    this.#next = sync;
    return sync;
  }

  #slow(): Promise<void> {
    const [min, max] = this.#faults.syncMs ?? [0, 0];
    return new Promise((resolve) => this.#clock.setTimer(resolve, min + this.#random() * (max - min)));
  }
}
