import { RECORD_KIND_CODES, RECORD_KINDS } from '../system/read.ts';
import { NO_RECORD } from './block.ts';
import { IdCounter } from './counts.ts';
import { Histogram } from './histogram.ts';
import { RateBuckets } from './rates.ts';
import { TraceScan } from './scan.ts';
import { splitTransitions, type TraceStore } from './trace-store.ts';

/** Statistics for one message type. */
export interface MessageStatistics {
  sent: number;
  delivered: number;
  lost: number;
  /** The number of duplicate deliveries. */
  again: number;
  /** The times from send to first delivery, in milliseconds. */
  readonly latencies: Histogram;
}

/** Incrementally counts a trace's records, optionally only up to an index. Evicted records stay counted. */
export class TraceStatistics extends TraceScan {
  readonly #to: number;
  #all = 0;
  #none = 0;
  readonly kinds = new Uint32Array(RECORD_KINDS.length);
  /** Counts keyed by the ids in `TraceStore.names`. */
  readonly nodes = new IdCounter();
  readonly actors = new IdCounter();
  readonly labels = new IdCounter();
  /** Counts keyed by the ids in `TraceStore.states`. */
  readonly states = new IdCounter();
  readonly #steps = new IdCounter();
  /** Keyed by the string id of the message type. */
  readonly messages = new Map<number, MessageStatistics>();
  readonly rates = new RateBuckets(['records', 'messages', 'losses']);
  /** The indexes of the spawn records. */
  readonly spawns: number[] = [];

  constructor(trace: TraceStore, to = Number.POSITIVE_INFINITY) {
    super(trace);
    this.#to = to;
  }

  /** The number of records counted. */
  get all(): number {
    return this.#all;
  }

  /** The number of steps that took no transition. */
  get ignored(): number {
    return this.#none;
  }

  /** How often each transition was taken, by its name in the chart. */
  taken(): ReadonlyMap<string, number> {
    const counts = new Map<string, number>();
    for (const [step, count] of this.#steps.entries()) {
      for (const ref of splitTransitions(this.trace.steps.text(step))) counts.set(ref, (counts.get(ref) ?? 0) + count);
    }
    return counts;
  }

  protected override get goal(): number {
    return Math.min(this.#to, this.trace.length);
  }

  protected visit(index: number): void {
    const { trace } = this;
    const kind = trace.number('kind', index);
    const label = trace.number('label', index);
    this.#all++;
    this.kinds[kind] = (this.kinds[kind] as number) + 1;
    this.nodes.add(trace.number('node', index));
    this.actors.add(trace.number('actor', index));
    this.labels.add(label);
    const at = trace.at(index);
    this.rates.add('records', at);
    if (kind === RECORD_KIND_CODES.send || kind === RECORD_KIND_CODES.deliver || kind === RECORD_KIND_CODES.drop)
      this.#message(kind, label, index, at);
    else if (kind === RECORD_KIND_CODES.transition) this.#step(index);
    else if (kind === RECORD_KIND_CODES.spawn) this.spawns.push(index);
  }

  #step(index: number): void {
    this.states.add(this.trace.number('state', index));
    const step = this.trace.number('step', index);
    if (step === 0) this.#none++;
    else this.#steps.add(step);
  }

  #message(kind: number, label: number, index: number, at: number): void {
    const { trace } = this;
    let stats = this.messages.get(label);
    if (!stats) {
      stats = { sent: 0, delivered: 0, lost: 0, again: 0, latencies: new Histogram() };
      this.messages.set(label, stats);
    }
    if (kind === RECORD_KIND_CODES.send) {
      stats.sent++;
      this.rates.add('messages', at);
    } else if (kind === RECORD_KIND_CODES.drop) {
      stats.lost++;
      this.rates.add('losses', at);
    } else this.#delivery(stats, trace.link(index), index, at);
  }

  #delivery(stats: MessageStatistics, send: number, index: number, at: number): void {
    const { trace } = this;
    const isKnown = send !== NO_RECORD && send >= trace.first;
    const first = isKnown ? trace.link(send) : index;
    if (
      first !== index &&
      first !== NO_RECORD &&
      first >= trace.first &&
      trace.number('kind', first) === RECORD_KIND_CODES.deliver
    )
      stats.again++;
    else {
      stats.delivered++;
      // Clocks are aligned only approximately, so a delivery may appear to precede its send.
      if (isKnown && first === index) stats.latencies.add(Math.max(0, at - trace.at(send)));
    }
  }
}
