import { durableChanges } from '@synod/protocol/internal/host';
import type { FaultyStorage } from '@synod/runtime';
import { createFaultyStorage, createMemoryStorage, type Storage, type StorageTable } from '@synod/runtime';
import { storageFailedError } from '../../../../runtime/src/storage/storage-errors.ts';
import type { VirtualProcess } from './process.ts';

/** Decides whether a write to a table fails, and whether it takes effect nevertheless. */
type WriteFault = () => 'lost' | 'stored' | undefined;

/** The disk of a node. It outlasts the node's processes, and keeps only the writes whose sync has finished. */
export class SimulatedDisk {
  /** The duration of a sync, in milliseconds. */
  syncMs = 1;
  /** By actor, what a backup asks first: why the replica may lack writes of its group, or null. */
  readonly lagChecks = new Map<string, () => Promise<string | null>>();
  readonly #data = createMemoryStorage({ commit: (done) => this.#sync(done) });
  #mounted: { readonly process: VirtualProcess; readonly storage: FaultyStorage } | undefined;
  readonly #tables = new Map<string, StorageTable>();
  #writeFault: WriteFault | undefined;
  #isFull = false;
  #isHung = false;
  #hungSync: (() => void) | undefined;

  get isFull(): boolean {
    return this.#isFull;
  }

  mount(process: VirtualProcess): Storage {
    const storage = createFaultyStorage(this.#data, { clock: process.clock, seed: 1 });
    this.#mounted = { process, storage };
    this.setFull(this.#isFull);
    const table = storage.table as (name: string) => StorageTable;
    const { lagChecks } = this;
    return Object.assign(storage, { lagChecks, table: (name: string) => this.#watched(name, table(name)) });
  }

  /** Copies the Raft groups of a stopped node to a new disk. */
  async copy(node: string): Promise<SimulatedDisk> {
    const copy = new SimulatedDisk();
    const source = this.#data;
    const target = copy.#data;
    await Promise.all([source.open(node), target.open(node)]);
    for await (const [actor] of source.scan?.('currentTerm', '') ?? []) {
      const fields = (await source.recover(actor)) ?? {};
      await target.write(actor, durableChanges(Object.keys(fields), {}, fields) ?? []);
    }
    await Promise.all([source.close(), target.close()]);
    return copy;
  }

  /** The keys in all tables. The node must be running. */
  rows(): string[] {
    return [...this.#tables.values()].flatMap((table) => table.reader().keys('', '', Infinity));
  }

  /** Returns the function that ends the fault. */
  failWrites(fault: WriteFault): () => void {
    this.#writeFault = fault;
    return () => {
      this.#writeFault = undefined;
    };
  }

  /** Loses the writes that are not durable. */
  crash(): void {
    this.#data.crash();
    this.#mounted = undefined;
    this.#hungSync = undefined;
  }

  setFull(isFull: boolean): void {
    const mounted = this.#mounted;
    this.#isFull = isFull;
    mounted?.process.run(() => mounted.storage.setFaults({ isFull }));
  }

  /** A hung disk finishes no sync, and reports no error. */
  setHung(isHung: boolean): void {
    const waiting = this.#hungSync;
    this.#isHung = isHung;
    this.#hungSync = undefined;
    if (waiting) this.#sync(waiting);
  }

  /** As with LMDB, `reader` throws after a failed write, until `read` reopens the storage. */
  #watched(name: string, table: StorageTable): StorageTable {
    this.#tables.set(name, table);
    let hasFailed = false;
    const fail = () => {
      hasFailed = true;
      throw storageFailedError('a disk', new Error('simulated failure'));
    };
    return {
      reader: () => (hasFailed ? fail() : table.reader()),
      read: (query) => {
        hasFailed = false;
        return table.read(query);
      },
      write: (changes) => {
        const fate = this.#writeFault?.();
        return fate ? table.write(fate === 'stored' ? changes : []).then(fail) : table.write(changes);
      },
    };
  }

  #sync(done: () => void): void {
    if (this.#isHung) this.#hungSync = done;
    else if (this.#mounted) this.#mounted.process.clock.setTimer(done, this.syncMs);
    else queueMicrotask(done);
  }
}
