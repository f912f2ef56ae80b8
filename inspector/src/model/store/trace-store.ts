import type { TraceRecord } from '@synod/protocol';
import { partitionPoint } from '../partition-point.ts';
import { type FaultState, noFaults } from '../system/controls.ts';
import { splitAxisTimePrefix } from '../system/lines.ts';
import { type ParsedLine, RECORD_KINDS, type RecordKind, readLine, skimLine } from '../system/read.ts';
import { applyRecords, emptySystem, type SystemState } from '../system/state.ts';
import { SharedTimeAxis } from './axis.ts';
import {
  BLOCK_SIZE,
  IMPORTANCE_LEVELS,
  NO_RECORD,
  RecordBlock,
  type RecordColumn,
  type RecordImportance,
} from './block.ts';
import { columnValuesOf } from './columns.ts';
import { ImportanceClassifier } from './importance.ts';
import { IncarnationIndex } from './incarnations.ts';
import { type Keyframe, Keyframes } from './keyframes.ts';
import { createLineParser, type UpgradedLine } from './line-parser.ts';
import { MessageLinker } from './messages.ts';
import { ActorStateTracker } from './states.ts';
import { StringTable } from './string-table.ts';

/** The number of blocks whose parsed records are cached. */
const CACHED_BLOCKS = 64;

/** Text beyond this size is moved off the JavaScript heap, which takes time. */
const HEAP_BYTES = 512 * 1024 * 1024;

/** The amount of text kept for a live run. Older records are evicted. */
export const MAX_LIVE_BYTES = 192 * 1024 * 1024;

export interface TraceStoreOptions {
  /** The system state before the first record. */
  readonly base?: SystemState;
  /** The faults already active at the first record. */
  readonly inForce?: FaultState;
  /** The amount of record text to keep. Default: unlimited. */
  readonly maxBytes?: number;
}

/**
 * Stores a run's records and computes the system state at any of them.
 * Indexes stay stable when old records are evicted.
 * To save memory, it keeps numeric columns, unparsed text and only periodic state snapshots.
 */
export class TraceStore {
  readonly names = new StringTable();
  /** Interned state texts. */
  readonly states = new StringTable();
  /** Interned transition lists, joined by newlines. */
  readonly steps = new StringTable();
  /** The types of all messages, in order of appearance. */
  readonly messageTypes = new Set<string>();
  /** The faults already active at the first record. */
  readonly inForce: FaultState;
  readonly #maxBytes: number;
  readonly #blocks: RecordBlock[] = [];
  readonly #open = createLineParser();
  /** The entity types whose internal actors may be left out of this trace. */
  entityTypes: ReadonlySet<string> = new Set();
  readonly #axis = new SharedTimeAxis();
  readonly #messages = new MessageLinker();
  readonly #classifier = new ImportanceClassifier();
  readonly #states: ActorStateTracker;
  readonly #incarnations = new IncarnationIndex();
  readonly #parsedBlocks: RecordBlock[] = [];
  readonly #keyframes: Keyframes;
  #end: SystemState;
  #bytes = 0;
  /** The lines of the block that `json` read last. */
  #peeked: { readonly block: RecordBlock; readonly lines: readonly string[] } | undefined;
  #dropped = 0;
  #waiting: TraceRecord[] = [];

  constructor({ base = emptySystem, inForce = noFaults, maxBytes = Number.POSITIVE_INFINITY }: TraceStoreOptions = {}) {
    this.inForce = inForce;
    this.#end = base;
    this.#maxBytes = maxBytes;
    this.#keyframes = new Keyframes(base);
    this.#states = new ActorStateTracker(this.states, base);
  }

  /** The oldest index that is kept. */
  get first(): number {
    return this.#dropped * BLOCK_SIZE;
  }

  /** One more than the newest index. */
  get length(): number {
    const last = this.#blocks.at(-1);
    return last ? last.start + last.count : this.first;
  }

  /** Bytes of text that are kept. */
  get bytes(): number {
    return this.#bytes;
  }

  /** Appends trace lines. @throws at the first invalid line (`TRACE_INVALID`); earlier lines are kept. */
  append(lines: readonly string[]): void {
    try {
      for (const line of lines) {
        const opened = this.#open(line);
        if (opened) this.#add(opened);
      }
    } finally {
      this.#applyPending();
    }
    while (this.#bytes > this.#maxBytes && this.#blocks.length > 1) this.#drop();
  }

  /** Marks a gap in the records and sets the system state after it. */
  jump(system: SystemState): void {
    this.#applyPending();
    this.#end = system;
    this.#keyframes.jump(this.length, system);
    this.#states.begin(system);
  }

  /** The index and system state after each gap. */
  get gaps(): readonly Keyframe[] {
    return this.#keyframes.jumps;
  }

  record(index: number): TraceRecord {
    const block = this.#block(index);
    return this.#recordsOf(block)[index - block.start] as TraceRecord;
  }

  /** Returns a record without parsing or caching the rest of its block. */
  peekRecord(index: number): TraceRecord {
    const block = this.#block(index);
    return block.known(index - block.start) ?? (JSON.parse(this.json(index)) as TraceRecord);
  }

  /** A record as JSON. */
  json(index: number): string {
    const block = this.#block(index);
    if (this.#peeked?.block !== block) this.#peeked = { block, lines: block.lines };
    return splitAxisTimePrefix(this.#peeked.lines[index - block.start] ?? '').json;
  }

  /** A record's original line. */
  line(index: number): string {
    const block = this.#block(index);
    return block.lines[index - block.start] ?? '';
  }

  /** Yields all stored lines, one block at a time. */
  *lines(): Generator<readonly string[]> {
    for (const { lines } of this.#blocks) yield lines;
  }

  /** The system state just before record `index`. */
  systemAt(index: number): SystemState {
    const to = Math.max(this.first, Math.min(this.length, index));
    if (to === this.length) return this.#end;
    const from = this.#keyframes.before(to);
    return this.#keyframes.remember(to, applyRecords(from.world, this.#records(from.index, to)));
  }

  /** The latest state at or before `index` that needs no replay. */
  keyframe = (index: number): Keyframe => this.#keyframes.before(index);

  at = (index: number): number => this.#cell('at', index);
  kind = (index: number): RecordKind => RECORD_KINDS[this.#cell('kind', index)] as RecordKind;
  weight = (index: number): RecordImportance => IMPORTANCE_LEVELS[this.#cell('weight', index)] as RecordImportance;
  node = (index: number): string => this.names.text(this.#cell('node', index));
  /** The address of the record's actor; empty if it has none. */
  actor = (index: number): string => this.names.text(this.#cell('actor', index));
  /** The other party of a message. */
  other = (index: number): string => this.names.text(this.#cell('other', index));
  /** A record's label: its message or event type, timer name, fault kind or note code. */
  label = (index: number): string => this.names.text(this.#cell('label', index));
  /** The node's own entry in the vector clock; NaN without a clock. */
  tick = (index: number): number => this.#cell('tick', index);
  /** For a send, the index of its first delivery or loss. For other message records, that of the send. Otherwise -1. */
  link = (index: number): number => this.#cell('link', index);
  /** The text of the actor's state after the record; empty if unknown. */
  state = (index: number): string => this.states.text(this.#cell('state', index));
  /** The transitions taken in the record's step. */
  taken = (index: number): readonly string[] => splitTransitions(this.steps.text(this.#cell('step', index)));
  /** The raw value of a column. Strings are returned as ids. */
  number = (column: RecordColumn, index: number): number => this.#cell(column, index);

  /** The record indexes at which a node restarted and lost its vector clock. */
  restartsOf = (node: string): readonly number[] => this.#incarnations.of(node);

  /** Yields the records from `from` up to `to`, parsing those that are not cached. */
  *#records(from: number, to: number): Generator<TraceRecord> {
    for (let index = from; index < to; index++) yield this.record(index);
  }

  /** The first index whose time is at least `ms`, assuming that times ascend. */
  indexAt(ms: number): number {
    return partitionPoint(this.first, this.length, (index) => this.at(index) < ms);
  }

  #add({ line, read: { record, kind, axisMs } }: UpgradedLine): void {
    let block = this.#blocks.at(-1);
    if (!block || block.count === BLOCK_SIZE) block = this.#begin(block);
    const index = this.length;
    const place = block.add(line);
    const { actor, other, label, message } = columnValuesOf(record);
    block.at[place] = this.#axis.place(record.node, record.at, axisMs);
    block.kind[place] = kind;
    block.weight[place] = this.#classifier.classify(record);
    block.node[place] = this.names.number(record.node);
    block.actor[place] = this.names.number(actor);
    block.other[place] = this.names.number(other);
    block.label[place] = this.names.number(label);
    block.state[place] = this.#states.after(record, actor);
    if (record.type === 'transition') block.step[place] = this.steps.number(record.transitions.join('\n'));
    block.tick[place] = record.clock[record.node] ?? Number.NaN;
    this.#incarnations.add(record, index);
    if (message !== undefined && label !== undefined) this.messageTypes.add(label);
    if (message !== undefined) block.link[place] = this.#linked(record.type, message, index);
    this.#bytes += line.length + 1;
    this.#waiting.push(record);
  }

  #linked(type: TraceRecord['type'], message: string, index: number): number {
    if (type === 'send') {
      const end = this.#messages.sent(message, index);
      if (end >= this.first) this.#link(end, index);
      return end;
    }
    const send = this.#messages.sendOf(message);
    const isEnd = type === 'deliver' || type === 'drop';
    if (send === NO_RECORD && isEnd) this.#messages.ended(message, index);
    if (send >= this.first && isEnd && this.link(send) === NO_RECORD) this.#link(send, index);
    return send;
  }

  #link(index: number, to: number): void {
    const block = this.#block(index);
    block.link[index - block.start] = to;
  }

  #begin(before: RecordBlock | undefined): RecordBlock {
    this.#applyPending();
    if (before && this.#bytes > HEAP_BYTES) before.seal();
    const block = new RecordBlock(this.length);
    this.#blocks.push(block);
    this.#keyframes.add(block.start, this.#end);
    return block;
  }

  #applyPending(): void {
    this.#end = applyRecords(this.#end, this.#waiting);
    this.#waiting = [];
  }

  #drop(): void {
    const [gone] = this.#blocks.splice(0, 1);
    if (!gone) return;
    this.#dropped++;
    this.#bytes -= gone.size;
    this.#keyframes.forget(this.first, (from, system) =>
      applyRecords(system, gone.lines.slice(from - gone.start).map(skim)),
    );
    const at = this.#parsedBlocks.indexOf(gone);
    if (at >= 0) this.#parsedBlocks.splice(at, 1);
  }

  #block(index: number): RecordBlock {
    const block = this.#blocks[Math.floor(index / BLOCK_SIZE) - this.#dropped];
    if (!block || index >= block.start + block.count) throw new RangeError(`there is no record ${index}`);
    return block;
  }

  #recordsOf(block: RecordBlock): readonly TraceRecord[] {
    if (!block.isParsed) this.#cache(block);
    return block.records(parse);
  }

  /** Adds a block to the cache of parsed blocks, evicting the oldest. */
  #cache(block: RecordBlock): void {
    this.#parsedBlocks.push(block);
    if (this.#parsedBlocks.length > CACHED_BLOCKS) this.#parsedBlocks.shift()?.dropParsed();
  }

  #cell(column: RecordColumn, index: number): number {
    const block = this.#block(index);
    return block[column][index - block.start] as number;
  }
}

/** Splits an entry of `TraceStore.steps` into its transitions. */
export const splitTransitions = (step: string): readonly string[] => (step === '' ? [] : step.split('\n'));

const parse = (line: string): TraceRecord => (readLine(line) as ParsedLine).record;
const skim = (line: string): TraceRecord => (skimLine(line) as ParsedLine).record;
