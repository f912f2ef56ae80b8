import { type KvChange, type KvFilter, matchesFilter } from '../changes.ts';
import { parseCursor, partialCursor, positionOf } from '../position.ts';
import { EvictedKeys } from './evicted.ts';
import { FilterIndex } from './filter-index.ts';

export interface FeedLimits {
  /** Maximum number of changes kept for watches that start at an earlier revision. */
  readonly maxChanges: number;
  /** Maximum size of the keys and values kept, in UTF-16 units. */
  readonly maxUnits: number;
}

/** A watch of one shard. */
export interface FeedReader {
  readonly filter: KvFilter;
  /**
   * The feed updates it before each change and when the reader leaves. In between, `cursorOf` has the current value.
   */
  cursor: string;
  next(change: KvChange): void;
  /** The feed has removed the reader, which can continue from its cursor. */
  interrupted(): void;
}

/** The changes of one revision, at least one. */
type Group = readonly KvChange[];

/** The changes that this node has applied, in the order of the log. */
export class ChangeFeed {
  readonly #limits: FeedLimits;
  readonly #readers = new FilterIndex<FeedReader>();
  #history: Group[] = [];
  #evicted = new EvictedKeys();
  #changes = 0;
  #units = 0;
  /** The feed knows nothing of the changes up to this revision. */
  #start: number;
  #compacted: number;
  #revision: number;
  /** All readers have the changes up to this revision. */
  #delivered: number;

  /** `start`: entries up to this index were applied before the feed started. */
  constructor(limits: FeedLimits, start: number) {
    this.#limits = limits;
    this.#start = this.#compacted = this.#revision = this.#delivered = start;
  }

  /** The index of the last entry received. */
  get revision(): number {
    return this.#revision;
  }

  /** Changes up to this revision may be missing from the history. */
  get compacted(): number {
    return this.#compacted;
  }

  get hasReaders(): boolean {
    return this.#readers.all.size > 0;
  }

  /** Adds the changes of an entry. A restarted Raft actor applies its log again, so known entries are skipped. */
  push(revision: number, changes: readonly KvChange[]): void {
    if (revision <= this.#revision) return;
    this.#revision = revision;
    if (changes.length > 0) this.#keep(changes);
    if (this.hasReaders) for (const reader of this.#readers.matching(changes)) deliver(changes, reader);
    this.#delivered = revision;
  }

  /** Restarts the feed after a snapshot, which does not list the changes up to `revision`. */
  skip(revision: number): void {
    if (revision <= this.#revision) return;
    this.interrupt();
    [this.#history, this.#evicted, this.#changes, this.#units] = [[], new EvictedKeys(), 0, 0];
    this.#start = this.#compacted = this.#revision = this.#delivered = revision;
  }

  /**
   * Whether the history certainly has all matching changes after a cursor.
   * `keyRevision`: the current revision of a watched key, if it exists.
   */
  covers(filter: KvFilter, cursor: string, keyRevision = Number.POSITIVE_INFINITY): boolean {
    const { revision, seen } = parseCursor(cursor);
    const whole = Number.isFinite(seen) ? revision - 1 : revision;
    if (whole >= this.#compacted || keyRevision === whole) return true;
    // A cursor from before the start may be that of a store whose later writes were undone by a restore.
    return whole >= this.#start && (keyRevision < whole || !this.#evicted.mayMatch(filter, whole));
  }

  /** False only if no matching key has changed after `revision`. */
  mayHaveChanged(filter: KvFilter, revision: number): boolean {
    const matches = (group: Group) => group.some(({ key }) => matchesFilter(filter, key));
    return !this.covers(filter, String(revision)) || this.#groupsFrom(revision + 1).some(matches);
  }

  /** Gives a reader the changes after its cursor, which the feed must cover, and then each new one. */
  add(reader: FeedReader): void {
    for (const group of this.#groupsFrom(parseCursor(reader.cursor).revision)) deliver(group, reader);
    this.#readers.add(reader);
  }

  remove(reader: FeedReader): void {
    reader.cursor = this.cursorOf(reader);
    this.#readers.delete(reader);
  }

  /** A reader's cursor also advances past the changes of other keys, without any work for each of them. */
  cursorOf(reader: FeedReader): string {
    const isBehind = this.#readers.all.has(reader) && this.#delivered >= parseCursor(reader.cursor).revision;
    return isBehind ? String(this.#delivered) : reader.cursor;
  }

  /** Removes all readers. */
  interrupt(): void {
    for (const reader of [...this.#readers.all]) {
      this.remove(reader);
      reader.interrupted();
    }
  }

  #groupsFrom(revision: number): Group[] {
    return this.#history.slice(this.#history.findLastIndex((group) => revisionOf(group) < revision) + 1);
  }

  #keep(group: Group): void {
    this.#history.push(group);
    this.#changes += group.length;
    this.#units += units(group);
    while (this.#changes > this.#limits.maxChanges || this.#units > this.#limits.maxUnits) {
      const oldest = this.#history.shift() as Group;
      this.#changes -= oldest.length;
      this.#units -= units(oldest);
      this.#compacted = revisionOf(oldest);
      for (const { key, revision } of oldest) this.#evicted.add(key, revision);
    }
  }
}

function deliver(group: Group, reader: FeedReader): void {
  const revision = revisionOf(group);
  const { revision: since, seen } = parseCursor(reader.cursor);
  if (revision < since) return;
  const isWanted = ({ key }: KvChange) => matchesFilter(reader.filter, key);
  const last = group.findLastIndex(isWanted);
  for (let at = revision === since ? seen : 0; at <= last; at++) {
    const found = group[at] as KvChange;
    if (!isWanted(found)) continue;
    const change = at === last ? found : { ...found, position: partialCursor(revision, at + 1) };
    reader.cursor = positionOf(change);
    reader.next(change);
  }
}

const revisionOf = (group: Group): number => (group[0] as KvChange).revision;

const units = (group: Group): number =>
  group.reduce((sum, { key, value }) => sum + key.length + (value?.length ?? 0), 0);
