import { nodeOf, type TraceRecord } from '@synod/protocol';
import { withAxisTime } from '../model/system/lines.ts';
import { GAPLESS_FIELD, NODE_DOWN, NODE_UP, type NodeRecord, TRACE_LATE } from '../model/system/state.ts';

/** A record, with its time on the shared axis and its line for pages. */
export interface TimedRecord {
  readonly record: TraceRecord;
  readonly axisMs: number;
  readonly text: string;
}

/** The wait for a record that is certain to come: its node publishes all records, and is not paused. */
const LONG_WAIT_MS = 5_000;
/** The wait for a record that may never come. */
const SHORT_WAIT_MS = 250;
/** More than the error with which the times of two nodes are aligned. */
const LATER_MS = 1_000;
/** No record waits while the lines of all that wait have more characters than this. */
const MAX_WAITING = 32 * 1024 * 1024;

interface Entry {
  readonly line: TimedRecord;
  readonly lane: Lane;
  readonly arrivedMs: number;
  isReleased: boolean;
  next?: Entry;
}

/** The records of one node that wait, as a linked list. */
interface Lane {
  readonly node: string;
  first?: Entry | undefined;
  last?: Entry;
  /** The node's own clock entry, and the time, in its last released record. */
  tick: number;
  axisMs: number;
  /** The highest value of that entry that was released, or will never be. */
  settled: number;
  isConnected: boolean;
  isGapless: boolean;
  /** Whether a wait for the node has run out, and the node has sent nothing since. */
  isLate: boolean;
  /** `asking`: the causes of `first` are being released. `blocked`: one of them has not arrived. */
  status: 'free' | 'asking' | 'blocked';
}

/**
 * Orders the records of several nodes so that each follows those that its vector clock names. Every prefix is then a
 * consistent cut. A record waits only for connected nodes, and only for a limited time.
 */
export class CausalOrder {
  /** The nodes that are paused. They may have sent a message, but not yet its record. */
  paused: readonly string[] = [];
  readonly #lanes = new Map<string, Lane>();
  #waiting: Entry[] = [];
  #characters = 0;
  #nowMs = 0;
  #released: TimedRecord[] = [];

  get isEmpty(): boolean {
    return this.#waiting.length === 0;
  }

  /** Lets time pass for the records that wait. */
  advance(ms: number): void {
    this.#nowMs += ms;
  }

  /** Takes new records, and returns all that may be shown now. Concurrent records are sorted by time. */
  release(arrived: readonly TimedRecord[]): TimedRecord[] {
    for (const line of arrived) this.#add(line);
    this.#waiting.sort((a, b) => a.line.axisMs - b.line.axisMs);
    for (const entry of this.#waiting) while (!entry.isReleased && this.#releaseFirst(entry.lane));
    this.#waiting = this.#waiting.filter(({ isReleased }) => !isReleased);
    for (const { lane } of this.#waiting) lane.status = 'free';
    return this.#released.splice(0);
  }

  #add(line: TimedRecord): void {
    const { node } = line.record;
    const lane = this.#lanes.get(node) ?? newLane(node);
    this.#lanes.set(node, lane);
    const entry: Entry = { line, lane, arrivedMs: this.#nowMs, isReleased: false };
    if (lane.first && lane.last) lane.last.next = entry;
    else lane.first = entry;
    lane.last = entry;
    this.#waiting.push(entry);
    this.#characters += line.text.length;
  }

  /** Releases a lane's first record, after its causes. Returns false if it must wait. */
  #releaseFirst(lane: Lane): boolean {
    const entry = lane.first;
    if (!entry || lane.status !== 'free') return false;
    lane.status = 'asking';
    const isReady = this.#releaseCauses(entry);
    lane.status = isReady ? 'free' : 'blocked';
    if (!isReady) return false;
    lane.first = entry.next;
    entry.isReleased = true;
    this.#characters -= entry.line.text.length;
    this.#released.push(entry.line);
    follow(lane, entry);
    return true;
  }

  #releaseCauses(effect: Entry): boolean {
    const { record } = effect.line;
    for (const node in record.clock) {
      const lane = this.#lanes.get(node);
      const tick = record.clock[node] as number;
      if (lane && tick > lane.settled && !this.#releaseUpTo(lane, tick, effect)) return false;
    }
    if (record.type !== 'deliver') return true;
    // A node without a disk counts from 0 after a restart, while the others' clocks keep its old value. The id of a
    // message still has the sender's present value.
    const sender = this.#lanes.get(nodeOf(record.from));
    if (!sender || sender.isLate || !record.id.startsWith(`${sender.node}:`)) return true;
    return this.#releaseUpTo(sender, Number(record.id.slice(sender.node.length + 1)), effect);
  }

  /** Releases a lane's records up to a value of its clock. Returns false if `effect` must wait for more of them. */
  #releaseUpTo(lane: Lane, tick: number, effect: Entry): boolean {
    // A lane that is asking is that of the effect, or part of a cycle, which only clocks that restart at 0 can form.
    while (lane.tick < tick && lane.status !== 'asking') {
      if (!lane.first && this.#awaits(lane, effect)) return false;
      if (!lane.first || tickOf(lane.first) > tick) {
        lane.settled = Math.max(lane.settled, tick);
        return true;
      }
      if (!this.#releaseFirst(lane)) return false;
    }
    return true;
  }

  /** Whether `effect` waits for a cause that a node has not published yet. Adds a note if that node is now behind. */
  #awaits(lane: Lane, effect: Entry): boolean {
    const { node, isGapless } = lane;
    // A node that has published a much later record does not have the cause.
    if (!lane.isConnected || lane.axisMs > effect.line.axisMs + LATER_MS) return false;
    const waitMs = isGapless && !this.paused.includes(node) ? LONG_WAIT_MS : SHORT_WAIT_MS;
    if (this.#nowMs - effect.arrivedMs < waitMs && this.#characters <= MAX_WAITING) return true;
    if (isGapless && !lane.isLate) this.#released.push(lateNote(node, effect.line.axisMs));
    lane.isLate = true;
    return false;
  }
}

const newLane = (node: string): Lane => ({
  node,
  tick: 0,
  axisMs: 0,
  settled: 0,
  isConnected: false,
  isGapless: false,
  isLate: false,
  status: 'free',
});

/** Updates a lane with the record that it has just released. */
function follow(lane: Lane, entry: Entry): void {
  const record: NodeRecord = entry.line.record;
  if (tickOf(entry) > 0) {
    lane.tick = tickOf(entry);
    lane.settled = Math.max(lane.settled, lane.tick);
    lane.axisMs = entry.line.axisMs;
    lane.isLate = false;
  } else if (record.type === 'note' && (record.code === NODE_UP || record.code === NODE_DOWN)) {
    lane.tick = 0;
    lane.isConnected = record.code === NODE_UP;
    lane.isGapless = record.about?.[GAPLESS_FIELD] === true;
  }
}

/** The node's own clock entry. 0 for a record that the inspector has written about the node. */
const tickOf = ({ line: { record } }: Entry): number => record.clock[record.node] ?? 0;

function lateNote(node: string, axisMs: number): TimedRecord {
  const text = `The last steps of ${node} have not arrived, so it is shown in an earlier state.`;
  const record: TraceRecord = { seq: 0, at: axisMs, node, clock: {}, type: 'note', code: TRACE_LATE, text };
  return { record, axisMs, text: withAxisTime(axisMs, JSON.stringify(record)) };
}
