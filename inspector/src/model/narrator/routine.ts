import type { TraceStore } from '../store/trace-store.ts';
import type { NarratedLine } from './lines.ts';
import type { Phrasebook } from './phrasebook.ts';
import { joinWithAnd, pluralize } from './phrases.ts';

/** The repeat count of one kind of event. */
export interface RepeatCount {
  count: number;
  lastAt: number;
  /** The number of faults and repairs before the last occurrence. */
  faults: number;
  /** The last sentence narrated for this event. */
  lastSentence?: string;
}

/**
 * A repeating notable event is narrated again once it has not occurred for this long. After a fault, `PAUSE_MS`
 * applies to all events.
 */
const NOTABLE_PAUSE_MS = 2_000;
const PAUSE_MS = 1_000;
/** After a fault, a notable event is narrated again without a pause, unless it has repeated this often. */
const MAX_REPEATS_AFTER_FAULT = 12;
const MAX_COUNTERS = 5_000;

/** Counts repeated events, so that the narrator can skip them. */
export class RepeatCounter {
  faults = 0;
  readonly #all = new Map<string, RepeatCount>();

  /** Counts all events from zero again. */
  reset(): void {
    this.#all.clear();
  }

  /** Returns an event's counter, resetting it after a pause or a fault. */
  of(key: string, at: number, isNotable: boolean): RepeatCount {
    let repeat = this.#all.get(key);
    if (!repeat) {
      if (this.#all.size >= MAX_COUNTERS) this.#all.clear();
      repeat = { count: 0, lastAt: at, faults: this.faults };
      this.#all.set(key, repeat);
    }
    const pause = at - repeat.lastAt;
    const isAfterFault =
      repeat.faults !== this.faults && (pause > PAUSE_MS || (isNotable && repeat.count < MAX_REPEATS_AFTER_FAULT));
    if (isAfterFault || (isNotable && pause > NOTABLE_PAUSE_MS)) repeat.count = 0;
    repeat.lastAt = at;
    repeat.faults = this.faults;
    return repeat;
  }
}

/** Routine activity gets a summary line only if it has at least this many messages and steps, and lasts `MIN_MS`. */
const MIN_COUNT = 10;
const MIN_MS = 300;
/** A node is reported as silent after this many heartbeats without any reply. */
const SILENT_AFTER = 3;

/** Counts the routine activity between two story lines. */
export class RoutineSummary {
  readonly #trace: TraceStore;
  #from = -1;
  #fromAt = 0;
  #last = 0;
  #lastAt = 0;
  #name = '';
  #isAnswered = false;
  /** Heartbeat counts, by the string id of the receiver. */
  readonly #beats = new Map<number, { sent: number; answered: number }>();
  /** Counts of other messages, by the string id of their type. */
  readonly #messages = new Map<number, number>();
  readonly #repeats = new Map<RepeatCount, number>();
  #steps = 0;
  #lost = 0;

  constructor(trace: TraceStore) {
    this.#trace = trace;
  }

  send(index: number, book: Phrasebook | undefined): void {
    const trace = this.#see(index);
    const routine = book?.view.story?.routine;
    const type = routine && trace.label(index);
    if (routine && type === routine.message && isEmpty(trace, index, routine.empty)) {
      const beats = this.#beats.get(trace.number('other', index)) ?? { sent: 0, answered: 0 };
      this.#beats.set(trace.number('other', index), beats);
      beats.sent++;
      this.#name = routine.name;
      this.#isAnswered = routine.answer !== undefined;
      return;
    }
    const beats = routine && type === routine.answer ? this.#beats.get(trace.number('actor', index)) : undefined;
    if (beats && beats.answered < beats.sent) beats.answered++;
    else add(this.#messages, trace.number('label', index));
  }

  loss(index: number): void {
    this.#see(index);
    this.#lost++;
  }

  /** Counts a step that is not narrated. `repeat` is given if the step was skipped as a repeat. */
  step(index: number, repeat?: RepeatCount): void {
    this.#see(index);
    this.#steps++;
    if (repeat?.lastSentence !== undefined) add(this.#repeats, repeat);
  }

  /** The summary line; undefined if there was too little activity. */
  line(named: (address: string) => string): NarratedLine | undefined {
    const beats = sum([...this.#beats.values()].map(({ sent }) => sent));
    const messages = sum(this.#messages.values());
    if (beats + messages + this.#steps < MIN_COUNT || this.#lastAt - this.#fromAt < MIN_MS) return undefined;
    const parts = [
      beats > 0 && `${pluralize(beats, this.#name)}${this.#answers(named)}`,
      messages > 0 &&
        (beats > 0 ? pluralize(messages, 'other message') : pluralize(messages, 'message') + this.#types(messages)),
      beats + messages === 0 && pluralize(this.#steps, 'step'),
      this.#lost > 0 && `${this.#lost.toLocaleString('en')} lost`,
    ];
    const [repeat, times = 0] = [...this.#repeats].sort(([, a], [, b]) => b - a)[0] ?? [];
    return {
      ...{ index: this.#last, from: this.#from, at: this.#fromAt, until: this.#lastAt, tone: 'routine', who: '' },
      text: `${parts.filter(Boolean).join('; ')}.`,
      detail: repeat && beats === 0 ? `With ${pluralize(times, 'step')} like “${repeat.lastSentence}”` : undefined,
    } as const;
  }

  #see(index: number): TraceStore {
    this.#last = index;
    this.#lastAt = this.#trace.at(index);
    if (this.#from < 0) [this.#from, this.#fromAt] = [index, this.#lastAt];
    return this.#trace;
  }

  #answers(named: (address: string) => string): string {
    if (!this.#isAnswered) return '';
    const all = [...this.#beats];
    const silent = all.filter(([, { sent, answered }]) => answered === 0 && sent >= SILENT_AFTER);
    if (silent.length > 0)
      return `, no answer from ${joinWithAnd(silent.map(([to]) => named(this.#trace.names.text(to))))}`;
    // The last heartbeat to each node may still be in flight.
    const missing = sum(all.map(([, { sent, answered }]) => Math.max(0, sent - answered - 1)));
    if (missing > 0) return `, ${missing.toLocaleString('en')} not answered`;
    return this.#lost === 0 && all.every(([, { answered }]) => answered > 0) ? ', all answered' : '';
  }

  /** Names the most frequent message types. */
  #types(all: number): string {
    const most = [...this.#messages].sort(([, a], [, b]) => b - a).slice(0, 2);
    const share = sum(most.map(([, count]) => count)) / all;
    const names = joinWithAnd(most.map(([type]) => this.#trace.names.text(type)));
    return share === 1 ? ` (${names})` : share > 0.5 ? ` (mostly ${names})` : '';
  }
}

const isEmpty = (trace: TraceStore, index: number, list: string | undefined): boolean =>
  list === undefined || trace.json(index).includes(`"${list}":[]`);

const add = <Key>(counts: Map<Key, number>, key: Key): void => void counts.set(key, (counts.get(key) ?? 0) + 1);
const sum = (numbers: Iterable<number>): number => [...numbers].reduce((all, each) => all + each, 0);
