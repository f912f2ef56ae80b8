import type { TraceRecord } from '@synod/protocol';
import type { VectorTimestamp } from '@synod/protocol/internal/define';
import { Mismatch } from '../misfit.ts';
import { shortValueText } from '../same.ts';
import { counterOfMessageId, nodeOfMessageId } from './messages.ts';

/** Record types that do not advance the vector clock. */
const NON_TICKING = new Set<TraceRecord['type']>([
  'transition',
  'timer.set',
  'timer.cancelled',
  'durable',
  'emit',
  'fault',
  'note',
  'stop',
  'restart',
]);

/** Checks the sequence numbers, times and vector clocks of one node's records. */
export class NodeTracker {
  readonly name: string;
  /** Whether the trace includes the node's first record. */
  readonly complete: boolean;
  #seq: number;
  #at = Number.NEGATIVE_INFINITY;
  #clock: VectorTimestamp;
  /** Whether the node has announced that its clock omits nodes that are gone. */
  #isPruned = false;
  /** Ranges of the node's own clock entry that the trace lacks: those before the first record of each incarnation. */
  readonly #untraced: (readonly [from: number, to: number])[] = [];
  /** The clock at which the trace of the current incarnation begins. */
  #first: VectorTimestamp = {};

  constructor(first: TraceRecord) {
    this.name = first.node;
    this.complete = first.seq === 1;
    this.#seq = first.seq - 1;
    this.#clock = {};
    this.#begin(first);
  }

  /** The node's own entry in its vector clock. */
  get own(): number {
    return this.#clock[this.name] ?? 0;
  }

  /** Whether the event with this clock entry happened while the node was not traced. */
  isUntraced(count: number): boolean {
    return this.#untraced.some(([from, to]) => count > from && count <= to);
  }

  /** Whether a message may have arrived before the trace of this incarnation begins. */
  mayHaveHad(id: string): boolean {
    return counterOfMessageId(id) <= (this.#first[nodeOfMessageId(id)] ?? 0);
  }

  /** Whether a record begins a new incarnation. A killed process writes no last record, and the next counts from 1. */
  isNewIncarnation(record: TraceRecord): boolean {
    return record.seq === 1 && this.#seq >= 1;
  }

  /**
   * Checks a record's sequence number, time and clock. Call once per record, in order. `merges` is the clock of the
   * incoming message, if known.
   */
  check(record: TraceRecord, merges: VectorTimestamp | undefined, mayMerge: boolean): void {
    if (this.isNewIncarnation(record)) this.#renew(record);
    const { seq, at } = record;
    if (seq <= this.#seq)
      throw new Mismatch(
        'RECORD_ORDER',
        `Record ${seq} of ${this.name} comes after its record ${this.#seq}; a node's records must be in order, without duplicates.`,
      );
    if (seq > this.#seq + 1)
      throw new Mismatch(
        'RECORD_MISSING',
        `Between record ${this.#seq} and record ${seq} of ${this.name} ${seq - this.#seq - 1 === 1 ? 'a record is' : 'records are'} missing.`,
      );
    if (at < this.#at)
      throw new Mismatch(
        'TIME_BACKWARD',
        `Record ${seq} of ${this.name} has the time ${at} ms, but the previous one has ${this.#at} ms; a node's clock never goes back.`,
      );
    if (record.type === 'note' && record.code === 'CLOCK_PRUNED') this.#isPruned = true;
    this.#checkClock(record, merges, mayMerge);
    this.#seq = seq;
    this.#at = at;
    this.#clock = record.clock;
  }

  #renew(record: TraceRecord): void {
    const own = record.clock[this.name] ?? 0;
    if (own <= this.own)
      throw new Mismatch(
        'CLOCK_DIFFERS',
        `${this.name} restarts with its vector clock at ${own}, but had already reached ${this.own}; the clock must increase.`,
      );
    this.#seq = 0;
    this.#isPruned = false;
    this.#at = Number.NEGATIVE_INFINITY;
    this.#begin(record);
  }

  /** Derives the clock before the first record: the node may have exchanged messages before tracing began. */
  #begin(first: TraceRecord): void {
    const own = first.clock[this.name] ?? 0;
    // A send and the start of an actor each advance the clock.
    const isCounted = first.type === 'send' || (first.type === 'spawn' && first.input !== undefined);
    const before = isCounted ? own - 1 : own;
    this.#untraced.push([this.own, before]);
    this.#clock = { ...first.clock, [this.name]: before };
    if (first.type === 'spawn' && !first.input) this.#first = this.#clock;
  }

  #checkClock(record: TraceRecord, merges: VectorTimestamp | undefined, mayMerge: boolean): void {
    const { clock, type } = record;
    const own = clock[this.name] ?? 0;
    const step = own - this.own;
    const ticks = type === 'send' || type === 'receive' || (type === 'spawn' && record.input !== undefined);
    const known = this.#clock;
    if (step < 0 || step > 1 || (step === 1 && NON_TICKING.has(type)))
      throw this.#clockDiffers(record, this.name, own, step < 0 || !ticks ? this.own : this.own + 1);
    if (type === 'send' && step !== 1) throw this.#clockDiffers(record, this.name, own, this.own + 1);
    for (const node of new Set([...Object.keys(clock), ...Object.keys(known)])) {
      if (node === this.name || (this.#isPruned && !(node in clock))) continue;
      const before = known[node] ?? 0;
      const now = clock[node] ?? 0;
      if (now === before && !merges) continue;
      if (mayMerge && !merges && now >= before) continue;
      // The simulator merges a message's clock when the actor handles it; the runtime does so on arrival.
      const merged = Math.max(before, merges?.[node] ?? 0);
      const arrives = type === 'deliver' || type === 'drop';
      if (now !== merged && !(arrives && now === before)) throw this.#clockDiffers(record, node, now, merged);
    }
  }

  #clockDiffers({ seq, type, clock }: TraceRecord, node: string, recorded: number, expected: number): Mismatch {
    return new Mismatch(
      'CLOCK_DIFFERS',
      `The clock of record ${seq} (${type}) of ${this.name} counts ${recorded} events of ${node}, but must count ${expected}.`,
      { told: shortValueText(clock) },
    );
  }
}
