import type { FaultyStorage } from '@synod/runtime';
import { createFaultyStorage, createMemoryStorage, type Storage } from '@synod/runtime';
import type { VirtualProcess } from './process.ts';

/** The disk of a node. It outlasts the node's processes, and keeps only the writes whose sync has finished. */
export class SimulatedDisk {
  /** The duration of a sync, in milliseconds. */
  syncMs = 1;
  readonly #data = createMemoryStorage({ commit: (done) => this.#sync(done) });
  #mounted: { readonly process: VirtualProcess; readonly storage: FaultyStorage } | undefined;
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
    return storage;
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

  #sync(done: () => void): void {
    if (this.#isHung) this.#hungSync = done;
    else this.#mounted?.process.clock.setTimer(done, this.syncMs);
  }
}
