import { isSynodError, SynodError } from '@synod/protocol';
import { isObject } from '@synod/protocol/internal/values';
import type { ActorRecord } from '@synod/statechart/internal/host';
import type { Subscription } from 'rxjs';
import type { AnyMachineSnapshot, StateValue } from 'xstate';
import type { Cell } from '../cell.ts';
import type { Storage } from '../storage/storage.ts';
import { ACTOR_FIELD, actorFieldChanges } from './actor-cell.ts';
import { HostingCell } from './hosting-cell.ts';

/** A machine that was stored with `persist`. */
export interface StoredMachine {
  readonly name: string;
  /** The option `version` with which it was stored. */
  readonly version: number;
  readonly status: AnyMachineSnapshot['status'];
  readonly value: StateValue;
}

/**
 * The access of the app and its persisted machines to a node's storage. Erasing a persisted machine also stops it;
 * otherwise its next step would store it again.
 */
export class StoredActors {
  readonly #storage: Storage;
  readonly #cells: ReadonlyMap<string, Cell>;
  readonly #subscription: Subscription | undefined;
  /** The actors with a failed write or erasure that may still take effect. */
  readonly #inDoubt = new Set<string>();

  constructor(storage: Storage, cells: ReadonlyMap<string, Cell>) {
    this.#storage = storage;
    this.#cells = cells;
    this.#subscription = storage.erasing$?.subscribe((name) => void this.#stop(name));
  }

  /** Writes take effect in order. So once a machine in doubt is written again, the failed write cannot replace it. */
  readonly recover: Storage['recover'] = async (name) => {
    const state = await this.#storage.recover(name);
    const record = state?.[ACTOR_FIELD];
    const cell = this.#cells.get(name);
    if (this.#inDoubt.has(name) && cell instanceof HostingCell && cell.isStarting) {
      if (record) await this.write(name, actorFieldChanges(record));
      this.#inDoubt.delete(name);
    }
    return state;
  };

  readonly write: Storage['write'] = (name, changes) => this.#watch(name, this.#storage.write(name, changes));

  readonly erase: Storage['erase'] = async (name) => {
    const cell = this.#cells.get(name);
    // A protocol writes a step after its subscribers have run, and the erasure must follow that write.
    if (cell?.isProtocol && cell.snapshots.isPublishing) await Promise.resolve();
    await Promise.all([this.#stop(name), this.#watch(name, this.#storage.erase(name))]);
  };

  /** @throws SynodError `STORAGE_UNAVAILABLE` if the storage has no `scan`. */
  async list(prefix: string): Promise<StoredMachine[]> {
    if (!this.#storage.scan)
      throw new SynodError('STORAGE_UNAVAILABLE', 'This storage cannot list its actors; give it the method scan.');
    const found: StoredMachine[] = [];
    for await (const [name, record] of this.#storage.scan(ACTOR_FIELD, prefix)) {
      // A protocol or the app may have a field of the same name.
      if (!isObject(record) || !('snapshot' in record && 'unnamed' in record)) continue;
      const { machineVersion: version = 1, snapshot } = record as unknown as ActorRecord;
      found.push({ name, version, status: snapshot.status, value: snapshot.value });
    }
    return found;
  }

  close(): void {
    this.#subscription?.unsubscribe();
  }

  #watch(name: string, written: Promise<void>): Promise<void> {
    // A full disk has refused the write, and would refuse the repeat too.
    written.catch((error: unknown) => isSynodError(error, 'STORAGE_FULL') || this.#inDoubt.add(name));
    return written;
  }

  #stop(name: string): Promise<void> | undefined {
    const cell = this.#cells.get(name);
    return cell instanceof HostingCell && cell.isDurable ? cell.stopNow() : undefined;
  }
}
