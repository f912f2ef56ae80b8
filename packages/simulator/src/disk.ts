import { applyDurable, type DurableChange, type DurableState } from '@synod/protocol/internal/host';
import type { RandomStream } from '@synod/protocol/internal/values';
import { type Micros, micros } from './time.ts';

export interface DiskOptions {
  /** Range of the duration of a sync in milliseconds, drawn uniformly. Default 0.2 to 1. */
  readonly syncMs?: readonly [min: number, max: number];
}

/** The durable changes of one step, as a record of a write-ahead log. */
export interface DiskRecord {
  readonly number: number;
  readonly actor: number;
  readonly changes: readonly DurableChange[];
}

/** A copy of a disk: the durable state by actor. */
export interface DiskImage {
  readonly stable: ReadonlyMap<number, DurableState>;
  readonly isReplacement: boolean;
}

/**
 * The disk of a node: a log to which steps append records.
 * A sync makes all records durable that were written before it started. A crash loses the others.
 */
export class SimDisk {
  /** The durable state of each actor. */
  #stable = new Map<number, DurableState>();
  readonly #stream: RandomStream;
  readonly #minUs: Micros;
  readonly #maxUs: Micros;
  #syncing: readonly DiskRecord[] = [];
  #waiting: DiskRecord[] = [];
  #written = 0;
  /** The number of the last record that is durable. */
  synced = 0;
  /** The slowdown factors of the active `slow` faults. The largest applies. */
  readonly slowed: number[] = [];
  /** The numbers of active `full` and `torn` faults. */
  full = 0;
  torn = 0;
  /** Whether this disk has replaced the node's original one. */
  isReplacement = false;
  /**
   * How often the disk's contents were replaced. The first restarts after a replacement count as rare events, which
   * may trigger a fork.
   */
  replacements = 0;

  constructor(stream: RandomStream, { syncMs = [0.2, 1] }: DiskOptions = {}) {
    this.#stream = stream;
    this.#minUs = micros(syncMs[0]);
    this.#maxUs = micros(syncMs[1]);
  }

  get busy(): boolean {
    return this.#syncing.length > 0;
  }

  get hasWaiting(): boolean {
    return this.#waiting.length > 0;
  }

  /** Appends a record. Returns its number; the record is durable once `synced` reaches that number. */
  write(actor: number, changes: readonly DurableChange[]): number {
    this.#waiting.push({ number: ++this.#written, actor, changes });
    return this.#written;
  }

  /** Starts a sync of all waiting records, and returns its duration. */
  begin(): Micros {
    this.#syncing = this.#waiting;
    this.#waiting = [];
    return Math.max(1, Math.round(this.#stream.between(this.#minUs, this.#maxUs) * Math.max(1, ...this.slowed)));
  }

  /** Completes the sync, and returns the records that became durable. */
  end(): readonly DiskRecord[] {
    const done = this.#syncing;
    this.#syncing = [];
    this.#keep(done);
    return done;
  }

  /**
   * Simulates a power failure. The sync in progress is lost, except for a prefix if writes are torn. Returns the number
   * of lost records.
   */
  crash(): number {
    let kept: readonly DiskRecord[] = [];
    if (this.torn > 0 && this.#syncing.length > 0) {
      // One record has a bad checksum, so recovery ignores it and all later records.
      kept = this.#syncing.slice(0, this.#stream.integer(0, this.#syncing.length - 1));
    }
    const lost = this.#syncing.length + this.#waiting.length - kept.length;
    this.#keep(kept);
    this.#syncing = [];
    this.#waiting = [];
    this.synced = this.#written;
    return lost;
  }

  /** The durable contents. */
  image(): DiskImage {
    return { stable: new Map(this.#stable), isReplacement: this.isReplacement };
  }

  /** Replaces the contents while the node is down. Default: an empty disk. */
  replace({ stable, isReplacement }: DiskImage = { stable: new Map(), isReplacement: true }): void {
    this.#stable = new Map(stable);
    this.isReplacement = isReplacement;
    this.replacements++;
  }

  /** Copies the contents of another disk, without its faults. Its unsynced records wait for the next sync. */
  copyFrom(other: SimDisk): void {
    this.replace(other.image());
    this.#waiting = [...other.#syncing, ...other.#waiting];
    this.#written = other.#written;
    this.synced = other.synced;
  }

  /** Returns an actor's durable state, or undefined if it has none. */
  recover(actor: number): DurableState | undefined {
    return this.#stable.get(actor);
  }

  #keep(records: readonly DiskRecord[]): void {
    for (const { number, actor, changes } of records) {
      this.#stable.set(actor, applyDurable(this.#stable.get(actor) ?? {}, changes));
      this.synced = number;
    }
  }
}
