import { IndexList } from '../store/indexes.ts';
import type { TraceStore } from '../store/trace-store.ts';
import { RECORD_KIND_CODES } from '../system/read.ts';
import { snapshotIdAt } from './cut.ts';
import type { DiagramSettings } from './settings.ts';
import { StateHistory } from './state-history.ts';

/** The settings that determine a diagram's lanes and events. */
export type EventIndexOptions = Pick<DiagramSettings, 'by' | 'hidden' | 'timers' | 'node' | 'start' | 'end'>;

/** The displayed events of one node or actor. */
export interface DiagramLane {
  /** The string id of the lane's name. */
  readonly key: number;
  readonly name: string;
  readonly node: string;
  readonly marks: IndexList;
  readonly losses: IndexList;
  /** The number of messages sent, delivered or lost in this lane. */
  traffic: number;
  /** Whether the lane's records have vector clocks. */
  isClocked: boolean;
}

/** The number of records processed between checks of the time budget. */
const STRIDE = 512;
/** The number of record indexes per entry of `#lastEnds`. */
const CHUNK = 256;

/** An index of the records that a diagram shows, per lane and overall. Built incrementally from the store's columns. */
export class EventIndex {
  readonly trace: TraceStore;
  readonly choice: EventIndexOptions;
  readonly lanes = new Map<number, DiagramLane>();
  readonly all = new IndexList();
  readonly sends = new IndexList();
  /** Deliveries and losses. */
  readonly ends = new IndexList();
  /** Deliveries and losses of messages that were already delivered or lost. */
  readonly again = new IndexList();
  /** The largest index distance between a duplicate in `again` and its send record. */
  againReach = 0;
  readonly faults = new IndexList();
  /** The records in which actors saved their state for a global snapshot. */
  readonly cuts = new IndexList();
  readonly phases = new StateHistory();
  /** How many messages of each type were sent, hidden ones too. */
  readonly types = new Map<string, number>();
  /** The most that any record's time lags behind an earlier record's. */
  disorderMs = 0;
  /** The latest time so far. */
  latest = Number.NEGATIVE_INFINITY;
  /** For each chunk of records, the latest delivery or loss time of the messages sent in it. */
  readonly #lastEnds: number[] = [];
  readonly #hidden = new Set<number>();
  readonly #actorsByNode = new Map<number, number>();
  readonly #fired = new Set<number>();
  #next: number;
  #first: number;
  #isBegun = false;
  #version = 0;

  constructor(trace: TraceStore, choice: EventIndexOptions) {
    this.trace = trace;
    this.choice = choice;
    this.#next = trace.first;
    this.#first = trace.first;
  }

  /** Increments on every change. */
  get version(): number {
    return this.#version;
  }

  get isDone(): boolean {
    return this.#next >= this.trace.length;
  }

  /** The indexing progress, from 0 to 1. */
  get share(): number {
    const all = this.trace.length - this.trace.first;
    return all === 0 ? 1 : Math.max(0, this.#next - this.trace.first) / all;
  }

  /** Indexes records until done or until `isLate` returns true. */
  go(isLate: () => boolean = () => false): void {
    if (!this.#isBegun) this.#begin();
    const { trace } = this;
    if (trace.first > this.#first) this.#forget();
    if (this.isDone) return;
    this.#version++;
    for (const type of this.choice.hidden) this.#hidden.add(trace.names.number(type));
    for (let seen = 1; this.#next < trace.length; seen++) {
      this.#add(this.#next++);
      if (seen % STRIDE === 0 && isLate()) return;
    }
  }

  /** Calls `found` for each send before `index` whose message may still have been in flight at time `ms`. */
  longBefore(index: number, ms: number, found: (send: number) => void): void {
    for (let chunk = Math.floor(this.#first / CHUNK); chunk * CHUNK < index; chunk++) {
      if (!((this.#lastEnds[chunk] ?? Number.NEGATIVE_INFINITY) >= ms)) continue;
      const to = Math.min(index, (chunk + 1) * CHUNK);
      let place = this.sends.placeOf(chunk * CHUNK);
      for (; place < this.sends.length && this.sends.at(place) < to; place++) found(this.sends.at(place));
    }
  }

  /** The key of a record's lane: the string id of its node or actor. */
  laneOf(index: number): number {
    const node = this.trace.number('node', index);
    if (this.choice.by === 'node') return node;
    return this.trace.number('actor', index) || this.#actorsByNode.get(node) || 0;
  }

  /** The lane of an address. */
  laneOfAddress(address: number): number {
    if (this.choice.by === 'actor') return address;
    const text = this.trace.names.text(address);
    return this.trace.names.known(text.slice(text.lastIndexOf('@') + 1)) ?? 0;
  }

  #begin(): void {
    this.#isBegun = true;
    const { names } = this.trace;
    if ((this.choice.start ?? -1) > this.trace.first) return;
    this.phases.begin(this.trace);
    for (const [name, { actors }] of Object.entries(this.trace.systemAt(this.trace.first)))
      for (const address of Object.keys(actors))
        this.#lane(names.number(this.choice.by === 'node' ? name : address), name);
  }

  #forget(): void {
    const { first } = this.trace;
    this.#first = first;
    if (this.#next < first) this.#next = first;
    for (const list of [this.all, this.sends, this.ends, this.again, this.faults, this.cuts]) list.forget(first);
    for (const { marks, losses } of this.lanes.values()) {
      marks.forget(first);
      losses.forget(first);
    }
    this.phases.forget(first);
    this.#version++;
  }

  #add(index: number): void {
    const { trace } = this;
    const { start, end = Infinity } = this.choice;
    if (start !== undefined && (index < start || index >= end || trace.node(index) !== this.choice.node)) return;
    const kind = trace.number('kind', index);
    const at = trace.number('at', index);
    if (at > this.latest) this.latest = at;
    else if (this.latest - at > this.disorderMs) this.disorderMs = this.latest - at;
    const node = trace.number('node', index);
    const actor = trace.number('actor', index);
    if (actor !== 0 && !this.#actorsByNode.has(node)) this.#actorsByNode.set(node, actor);
    this.phases.follow(trace, index, kind);
    const key = this.laneOf(index);
    if (key === 0) return;
    const lane = this.#lane(key, trace.node(index));
    if (!lane.isClocked && !Number.isNaN(trace.number('tick', index))) lane.isClocked = true;
    if (!this.#isShown(kind, node, index)) return;
    lane.marks.push(index);
    this.all.push(index);
    if (kind === RECORD_KIND_CODES.fault) this.faults.push(index);
    if (kind === RECORD_KIND_CODES.emit && snapshotIdAt(trace, index) !== undefined) this.cuts.push(index);
    if (kind !== RECORD_KIND_CODES.send && kind !== RECORD_KIND_CODES.deliver && kind !== RECORD_KIND_CODES.drop)
      return;
    lane.traffic++;
    if (kind === RECORD_KIND_CODES.send) this.sends.push(index);
    else this.ends.push(index);
    if (kind === RECORD_KIND_CODES.drop) lane.losses.push(index);
    this.#reach(kind, index, at);
  }

  #lane(key: number, node: string): DiagramLane {
    const known = this.lanes.get(key);
    if (known) return known;
    const name = this.trace.names.text(key);
    const marks = new IndexList();
    const losses = new IndexList();
    const lane: DiagramLane = { key, name, node, marks, losses, traffic: 0, isClocked: false };
    this.lanes.set(key, lane);
    return lane;
  }

  #isShown(kind: number, node: number, index: number): boolean {
    const label = this.trace.number('label', index);
    switch (kind) {
      case RECORD_KIND_CODES.send:
        this.#count(label);
        return !this.#hidden.has(label);
      case RECORD_KIND_CODES.deliver:
      case RECORD_KIND_CODES.drop:
        return !this.#hidden.has(label);
      case RECORD_KIND_CODES.receive: {
        // Show only external requests. Timers and messages already have their own symbols.
        const isTimer = this.#fired.delete(node);
        return !isTimer && this.trace.number('other', index) === 0;
      }
      case RECORD_KIND_CODES.transition:
        return this.trace.weight(index) === 'rare';
      case RECORD_KIND_CODES.durable:
      case RECORD_KIND_CODES['timer.cancelled']:
        return false;
      case RECORD_KIND_CODES['timer.set']:
        return this.choice.timers;
      case RECORD_KIND_CODES['timer.fired']:
        this.#fired.add(node);
        return this.choice.timers;
      default:
        return true;
    }
  }

  #count(label: number): void {
    const type = this.trace.names.text(label);
    this.types.set(type, (this.types.get(type) ?? 0) + 1);
  }

  /** Tracks when messages end, to find the long arrows that cross the visible range. */
  #reach(kind: number, index: number, at: number): void {
    const { trace } = this;
    const link = trace.number('link', index);
    if (link < this.#first) return;
    if (kind !== RECORD_KIND_CODES.send && trace.number('link', link) !== index) {
      this.again.push(index);
      this.againReach = Math.max(this.againReach, index - link);
    }
    const [send, end] = kind === RECORD_KIND_CODES.send ? [index, trace.number('at', link)] : [link, at];
    const chunk = Math.floor(send / CHUNK);
    const last = this.#lastEnds[chunk];
    if (last === undefined || end > last) this.#lastEnds[chunk] = end;
  }
}
