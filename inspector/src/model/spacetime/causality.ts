import { partitionPoint } from '../partition-point.ts';
import type { TraceStore } from '../store/trace-store.ts';
import type { DiagramLane, EventIndex } from './event-index.ts';

/** A record's causal relation to the selected record; `unknown` without a vector clock. */
export type CausalRelation = 'self' | 'past' | 'future' | 'concurrent' | 'unknown';

/** A range of record indexes in the causal future, within one incarnation of a node. */
interface IndexRange {
  readonly from: number;
  readonly to: number;
}

/** The causal past and future of the selected record in one lane. */
interface Cone {
  /** The first index that is not in the causal past. */
  readonly pastEnd: number;
  readonly future: readonly IndexRange[];
  readonly isKnown: boolean;
}

const UNKNOWN: Cone = { pastEnd: 0, future: [], isKnown: false };

/**
 * Computes the happened-before relation to one record from vector clocks (Lamport 1978; Fidge, Mattern 1988). Clock
 * entries only grow within a node's incarnation, so a binary search per lane replaces a comparison with every record.
 */
export class Causality {
  readonly selected: number;
  readonly node: string;
  readonly isClocked: boolean;
  readonly #trace: TraceStore;
  readonly marks: EventIndex;
  readonly #tick: number;
  readonly #clock: Readonly<Record<string, number>>;
  readonly #cones = new Map<number, Cone>();
  #version = -1;

  constructor(marks: EventIndex, selected: number) {
    const { trace } = marks;
    this.marks = marks;
    this.#trace = trace;
    this.selected = selected;
    this.node = trace.node(selected);
    this.#tick = trace.tick(selected);
    this.#clock = trace.record(selected).clock;
    this.isClocked = !Number.isNaN(this.#tick);
  }

  relation(index: number): CausalRelation {
    if (index === this.selected) return 'self';
    if (!this.isClocked) return 'unknown';
    const cone = this.#cone(this.marks.laneOf(index));
    if (!cone.isKnown) return 'unknown';
    if (index < cone.pastEnd) return 'past';
    return cone.future.some(({ from, to }) => index >= from && index < to) ? 'future' : 'concurrent';
  }

  /** Counts the displayed records in each relation, ignoring lanes without clocks. */
  counts(): { readonly past: number; readonly future: number; readonly concurrent: number } {
    const count = { past: 0, future: 0, concurrent: 0 };
    for (const { key, marks } of this.marks.lanes.values()) {
      const cone = this.#cone(key);
      if (!cone.isKnown) continue;
      const past = marks.placeOf(cone.pastEnd);
      const future = cone.future.reduce((sum, { from, to }) => sum + marks.placeOf(to) - marks.placeOf(from), 0);
      const own = marks.placeOf(this.selected + 1) - marks.placeOf(this.selected);
      const isOwn = key === this.marks.laneOf(this.selected);
      count.past += past;
      count.future += future;
      count.concurrent += marks.length - past - future - (isOwn ? own : 0);
    }
    return count;
  }

  #cone(key: number): Cone {
    if (this.#version !== this.marks.version) {
      this.#version = this.marks.version;
      this.#cones.clear();
    }
    const known = this.#cones.get(key);
    if (known) return known;
    const lane = this.marks.lanes.get(key);
    const cone = lane?.isClocked && this.isClocked ? this.#coneOf(lane) : UNKNOWN;
    this.#cones.set(key, cone);
    return cone;
  }

  #coneOf(lane: DiagramLane): Cone {
    const end = this.#trace.length;
    // Events on the same node are totally ordered.
    if (lane.node === this.node)
      return { pastEnd: this.selected, future: [{ from: this.selected + 1, to: end }], isKnown: true };
    return { pastEnd: this.#pastEnd(lane), future: this.#futureOf(lane), isKnown: true };
  }

  /** The end of the selected record's causal past in a lane. */
  #pastEnd({ marks, node }: DiagramLane): number {
    const heard = this.#clock[node];
    if (heard === undefined) return 0;
    // Clocks may restart with each incarnation, so exclude incarnations that began after the selected record.
    const [, to] = this.#incarnationAt(node, this.selected);
    const last = marks.placeOf(to);
    const place = this.#split(marks, 0, last, (index) => this.#trace.tick(index) <= heard);
    return place < marks.length ? marks.at(place) : this.#trace.length;
  }

  /** The causal future of the selected record, for each incarnation of the lane's node. */
  #futureOf({ marks, node }: DiagramLane): IndexRange[] {
    const begins = [0, ...this.#trace.restartsOf(node), this.#trace.length];
    const found: IndexRange[] = [];
    for (let incarnation = 0; incarnation + 1 < begins.length; incarnation++) {
      const to = begins[incarnation + 1] as number;
      const first = marks.placeOf(begins[incarnation] as number);
      const last = marks.placeOf(to);
      if (first === last || !this.#knows(this.#clocked(marks, last - 1, first))) continue;
      const place = this.#split(marks, first, last, (index) => !this.#knows(index));
      found.push({ from: marks.at(place), to });
    }
    return found;
  }

  /** Whether the selected record happened before this one. */
  #knows(index: number | undefined): boolean {
    return (
      index !== undefined && (this.#trace.record(index).clock[this.node] ?? Number.NEGATIVE_INFINITY) >= this.#tick
    );
  }

  /** The latest record with a vector clock at or before a lane position. */
  #clocked(marks: DiagramLane['marks'], place: number, first: number): number | undefined {
    for (let at = place; at >= first; at--) if (!Number.isNaN(this.#trace.tick(marks.at(at)))) return marks.at(at);
    return undefined;
  }

  /**
   * Finds the first position at which `holds` is false.
   * Searches outwards from the selected record, since nearby records are likelier and already parsed.
   */
  #split(marks: DiagramLane['marks'], first: number, last: number, holds: (index: number) => boolean): number {
    const test = (place: number): boolean => {
      const index = this.#clocked(marks, place, first);
      return index === undefined || holds(index);
    };
    let low = first;
    let high = last;
    let step = 1;
    const near = Math.max(first, Math.min(last - 1, marks.placeOf(this.selected)));
    if (test(near)) {
      for (low = near + 1; low + step <= last && test(low + step - 1); step *= 2) low += step;
      high = Math.min(last, low + step - 1);
    } else {
      for (high = near; high - step >= first && !test(high - step); step *= 2) high -= step;
      low = Math.max(first, high - step);
    }
    return partitionPoint(low, high, test);
  }

  /** The record range of the node's incarnation that contains `index`. */
  #incarnationAt(node: string, index: number): readonly [from: number, to: number] {
    const begins = this.#trace.restartsOf(node);
    const at = begins.findIndex((begin) => begin > index);
    const from = at < 0 ? (begins.at(-1) ?? 0) : (begins[at - 1] ?? 0);
    return [from, at < 0 ? this.#trace.length : (begins[at] as number)];
  }
}
