import { applyDurable, type DurableChange, type DurableState, type RandomStream } from '@synod/protocol';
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
 * The disk of a node: a log to which steps append records. A sync makes all records durable that were written before it started. A crash
 * loses the others.
 */
export class Disk {
  /** By actor, what a restart would find. */
  #stable = new Map<number, DurableState>();
  readonly #stream: RandomStream;
  readonly #minUs: Micros;
  readonly #maxUs: Micros;
  #syncing: readonly DiskRecord[] = [];
  #waiting: DiskRecord[] = [];
  #written = 0;
  /** The number of the last record that is durable. */
  synced = 0;
  /** Faults in force that slow it down, each by how many times longer a sync takes. The slowest one counts. */
  readonly slowed: number[] = [];
  /** Faults in force that leave no room, and that tear what a crash meets in the middle of a sync. */
  full = 0;
  torn = 0;
  /** Whether it has taken the place of another one. */
  isReplacement = false;
  /** How often its contents were replaced. The first restarts after that are rare events. */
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

  /** Appends a record. Returns its number: it is durable once `synced` has reached that. */
  write(actor: number, changes: readonly DurableChange[]): number {
    this.#waiting.push({ number: ++this.#written, actor, changes });
    return this.#written;
  }

  /** Begins to sync all that waits. Returns how long it takes. */
  begin(): Micros {
    this.#syncing = this.#waiting;
    this.#waiting = [];
    return Math.max(1, Math.round(this.#stream.between(this.#minUs, this.#maxUs) * Math.max(1, ...this.slowed)));
  }

  /** The sync is done. Returns the records that are durable now. */
  end(): readonly DiskRecord[] {
    const done = this.#syncing;
    this.#syncing = [];
    this.#keep(done);
    return done;
  }

  /** The power fails. Of a sync in progress nothing is left, or a prefix where writes are torn. Returns how many records are lost. */
  crash(): number {
    let kept: readonly DiskRecord[] = [];
    if (this.torn > 0 && this.#syncing.length > 0) {
      // The checksum of one record is wrong: recovery stops there, and reads nothing of what stands behind it.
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

  /** Takes over the contents of another disk, without its faults. Its unsynced records wait for the next sync. */
  copyFrom(other: Disk): void {
    this.replace(other.image());
    this.#waiting = [...other.#syncing, ...other.#waiting];
    this.#written = other.#written;
    this.synced = other.synced;
  }

  /** What an actor finds when it starts; undefined when nothing of it was ever durable. */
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
