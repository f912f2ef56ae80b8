import { streamOf } from '@synod/protocol';
import { toTimedEvent } from '@synod/protocol/internal/define';
import type { DurableChange } from '@synod/protocol/internal/host';
import type { SimActor } from './actor.ts';
import { NodeClock } from './clock.ts';
import { type DiskImage, type DiskOptions, SimDisk } from './disk.ts';
import type { NodeResources, SimHost, UnsentMessage } from './host.ts';
import { ScheduledEvent } from './queue.ts';
import { type Micros, micros, millis } from './time.ts';

/** A simulated computer: its clock, its disk, and the actors that crash with it. */
export class SimNode implements NodeResources {
  readonly index: number;
  readonly name: string;
  /** Whether the node is exempt from crashes, pauses and partitions. */
  readonly stable: boolean;
  readonly clock = new NodeClock();
  readonly disk: SimDisk;
  readonly actors: SimActor[] = [];
  up = true;
  /** A paused node handles no events. */
  paused = false;
  /** A blocked node's timers fire, but its messages wait in both directions. */
  blocked = false;
  /** Events that arrived while the node was paused or blocked. */
  backlog: ScheduledEvent[] = [];
  /** Sends that were deferred while the node was blocked. */
  deferredSends: UnsentMessage[] = [];
  readonly #host: SimHost;
  /** The active faults that keep the node down, pause it, block it, or change its clock's rate. */
  #down = 0;
  #pauses = 0;
  #blocks = 0;
  readonly #drifts: number[] = [];
  /** Whether the actors' last disk event was `storage.full`. */
  #reportedFull = false;
  /** The queued event that completes the sync in progress. */
  #sync: ScheduledEvent | undefined;

  constructor(index: number, name: string, stable: boolean, host: SimHost, disk?: DiskOptions) {
    this.index = index;
    this.name = name;
    this.stable = stable;
    this.#host = host;
    this.disk = new SimDisk(streamOf(host.seed, 'disk', name), disk);
  }

  write(actor: number, changes: readonly DurableChange[]): number {
    if (this.disk.full > 0 && !this.#handlesFullDisk) {
      // The node stays down until the fault ends and `fill` restarts it.
      this.crash('the disk is full');
      return 0;
    }
    const record = this.disk.write(actor, changes);
    if (!this.disk.busy) this.#beginSync();
    return record;
  }

  /** Completes a sync, and releases the outputs that waited for it. */
  synced(scheduled: ScheduledEvent): void {
    if (scheduled !== this.#sync) return;
    this.#sync = undefined;
    const records = this.disk.end();
    for (const { actor, changes } of records) {
      if (this.#host.recorder) this.actors.find(({ index }) => index === actor)?.traceDurable(changes);
    }
    if (this.disk.hasWaiting) this.#beginSync();
    for (const actor of this.actors) actor.release();
    for (const { changes } of records) this.#host.synced(this.index, changes);
  }

  /** Crashes the node, and keeps it down until a matching `release`. */
  hold(reason: string): void {
    this.#down++;
    this.crash(reason);
  }

  /** Undoes one `hold`, and restarts the node if nothing else keeps it down. */
  release(): void {
    this.#down--;
    this.restart();
  }

  /** Starts (1) or ends (-1) a fault that fills the disk. */
  fill(by: 1 | -1): void {
    this.disk.full += by;
    this.restart();
    this.#announceDisk();
  }

  /** Sends `storage.full` or `storage.room` to the actors. Called only if all of them handle a full disk. */
  reportDisk(): void {
    const full = { type: 'storage.full', where: this.name, room: Number.MAX_SAFE_INTEGER };
    this.#reportedFull = this.disk.full > 0;
    const event = this.#reportedFull ? full : { type: 'storage.room' };
    for (const actor of this.actors) if (this.up) actor.take(toTimedEvent(event, this.clock.read(this.#host.now)));
  }

  /** Copies the state of the same node in another simulated cluster, without its faults. */
  copyFrom(other: SimNode): void {
    const { now } = this.#host;
    this.up = other.up;
    this.clock.copyFrom(other.clock, now);
    this.disk.copyFrom(other.disk);
    for (const [index, actor] of this.actors.entries()) actor.copyFrom(other.actors[index] as SimActor);
    if (this.disk.hasWaiting) this.#beginSync();
    if (other.#reportedFull) this.#announceDisk();
  }

  /** Holds the node down, and replaces its disk with a copy or an empty one. */
  replaceDisk(copy?: DiskImage): void {
    this.hold(copy ? 'its disk is restored from a copy' : 'its disk is replaced');
    this.disk.replace(copy);
    // Recompute the states in which the actors would restart.
    for (const actor of this.actors) actor.crash();
  }

  crash(reason: string): void {
    if (!this.up) return;
    this.up = false;
    this.#sync = undefined;
    const lost = this.disk.crash();
    const suffix = lost > 0 ? `; ${lost} unsynced ${lost === 1 ? 'write is' : 'writes are'} lost` : '';
    this.#host.recorder?.record(millis(this.#host.now), this.name, { type: 'crash', reason: `${reason}${suffix}` });
    for (const { envelope } of this.backlog) {
      if (envelope) this.#host.recorder?.drop(millis(this.#host.now), envelope, 'stopped');
    }
    this.backlog = [];
    this.deferredSends = [];
    for (const actor of this.actors) actor.crash();
  }

  /** Whether the node is down and no fault keeps it down. */
  get mayRestart(): boolean {
    return !this.up && this.#down === 0 && (this.disk.full === 0 || this.#handlesFullDisk);
  }

  /** Restarts the node, unless a fault keeps it down. */
  restart(): void {
    if (!this.mayRestart) return;
    this.up = true;
    for (const actor of this.actors) {
      actor.start();
      // A disk that is full again halts the whole node in the middle of its start.
      if (!this.up) return;
    }
    if (this.disk.full > 0) this.#announceDisk();
  }

  pause(timers: 'stop' | 'run' = 'stop'): void {
    if (timers === 'stop') this.#pauses++;
    else this.#blocks++;
    this.#wait();
  }

  /** Ends one pause. If it was the last, sends the deferred messages and returns the events that arrived meanwhile. */
  resume(timers: 'stop' | 'run' = 'stop'): readonly ScheduledEvent[] {
    if (timers === 'stop') this.#pauses--;
    else this.#blocks--;
    this.#wait();
    if (this.paused || this.blocked) return [];
    const { backlog, deferredSends } = this;
    this.backlog = [];
    this.deferredSends = [];
    for (const { sender, to, message } of deferredSends) this.#host.send(sender, to, message);
    return backlog;
  }

  #wait(): void {
    this.paused = this.#pauses > 0;
    this.blocked = this.#blocks > 0;
  }

  skew(drift: number, jumpMs: number): void {
    this.#drifts.push(drift);
    this.#adjust(micros(jumpMs));
  }

  unskew(drift: number): void {
    this.#drifts.splice(this.#drifts.indexOf(drift), 1);
    this.#adjust(0);
  }

  #adjust(jump: Micros): void {
    const drift = this.#drifts.reduce((sum, each) => sum + each, 0);
    this.clock.adjust(this.#host.now, Math.max(-0.9, drift), jump);
    for (const actor of this.actors) actor.adjustTimers();
  }

  get #handlesFullDisk(): boolean {
    return this.actors.every((actor) => actor.handlesFullDisk);
  }

  #announceDisk(): void {
    const { queue, now } = this.#host;
    if (this.up && this.#handlesFullDisk) queue.push(new ScheduledEvent('diskNews', now, this.index));
  }

  #beginSync(): void {
    const { queue, now } = this.#host;
    this.#sync = new ScheduledEvent('synced', now + this.disk.begin(), this.index);
    queue.push(this.#sync);
  }
}
