import { isSynodError, SynodError } from '@synod/protocol';
import { isObject } from '@synod/protocol/internal/values';
import { type ActorRecord, type DroppedFields, unexpired } from '@synod/statechart/internal/host';
import type { Subscription } from 'rxjs';
import type { AnyMachineSnapshot, StateValue } from 'xstate';
import type { Cell } from '../cell.ts';
import { type Timer, wallTime } from '../clock.ts';
import type { CellHost } from '../host.ts';
import type { Storage } from '../storage/storage.ts';
import { ACTOR_FIELD, actorFieldChanges } from './actor-field.ts';
import { DROPPED_FIELD, droppedFieldChange, HostingCell } from './hosting-cell.ts';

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
  /** The timers that erase the fields which migrations have dropped. They outlast their actors. */
  readonly #expiries = new Map<string, Timer>();
  readonly #host: () => CellHost;

  constructor(storage: Storage, cells: ReadonlyMap<string, Cell>, host: () => CellHost) {
    this.#host = host;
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
    this.#expire(name, state?.[DROPPED_FIELD]);
    return state;
  };

  readonly write: Storage['write'] = (name, changes) => {
    const last = changes.at(-1);
    if (last?.field === DROPPED_FIELD && last.kind === 'value') this.#expire(name, last.value);
    return this.#watch(name, this.#storage.write(name, changes));
  };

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
    for (const timer of this.#expiries.values()) timer.cancel();
  }

  #expire(name: string, stored?: unknown): void {
    const dropped = (stored ?? []) as readonly DroppedFields[];
    this.#expiries.get(name)?.cancel();
    this.#expiries.delete(name);
    if (dropped.length === 0) return;
    const { clock, warn } = this.#host();
    const erase = () =>
      this.write(name, [droppedFieldChange(unexpired(dropped, wallTime(clock)))]).catch((error: unknown) =>
        warn('CONTEXT_DROPPED', `The dropped fields of "${name}" stay stored until it is spawned again.`, error),
      );
    const first = dropped.reduce((time, { until }) => Math.min(time, until), Infinity);
    this.#expiries.set(name, clock.setTimer(erase, Math.max(0, first - wallTime(clock)), true));
  }

  #watch(name: string, written: Promise<void>): Promise<void> {
    // A full disk has refused the write, and would refuse the repeat too.
    written.catch((error: unknown) => isSynodError(error, 'STORAGE_FULL') || this.#inDoubt.add(name));
    return written;
  }

  #stop(name: string): Promise<void> | undefined {
    const cell = this.#cells.get(name);
    this.#expire(name);
    return cell instanceof HostingCell && cell.isDurable ? cell.stopNow() : undefined;
  }
}
