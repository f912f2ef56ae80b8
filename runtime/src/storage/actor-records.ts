import { Sequence } from '@synod/protocol';
import type { DurableState } from '@synod/protocol/internal/host';
import type { RecordOperation } from './field-writes.ts';
import type { Database } from './lmdb-open.ts';
import {
  actorPrefix,
  decodeHead,
  decodeRecord,
  type FieldHead,
  fieldPrefix,
  headKey,
  itemIndex,
  keyAfterPrefix,
  parseKey,
  RecordError,
  TABLES_PREFIX,
} from './records.ts';

/** The number of keys or records to read before yielding to the event loop. */
const CHUNK = 4_096;

/** Reads the head record of each field of `actor`. Throws a `RecordError` when one is damaged. */
export function readFieldHeads(database: Database, actor: string): Map<string, FieldHead> {
  const heads = new Map<string, FieldHead>();
  for (const [field, key] of headKeys(database, actor)) {
    const record = database.get(key);
    if (record) heads.set(field, decodeHead(key, record));
  }
  return heads;
}

/** The key of each field's head, without reading the items between them. */
function* headKeys(database: Database, actor: string): Generator<[field: string, key: Buffer]> {
  const end = keyAfterPrefix(actorPrefix(actor));
  for (let start = actorPrefix(actor); ;) {
    const [key] = [...database.getKeys({ start, end, limit: 1 })];
    if (!key) return;
    const { part, field } = parseKey(key);
    if (part === 'head') yield [field, key];
    start = keyAfterPrefix(fieldPrefix(actor, field));
  }
}

const VALUE: FieldHead = { kind: 'value', value: undefined, stale: [] };

/** Drops a head's value to save memory. The value is needed only to rewrite the head while stale items remain. */
export const headWithoutValue = (head: FieldHead): FieldHead =>
  head.kind === 'value' && head.stale.length === 0 ? VALUE : head;

/** The value of `field` of each actor whose name begins with `prefix`. `opened` throws once the file is closed. */
export async function* scanValues(
  opened: () => Database,
  field: string,
  prefix: string,
): AsyncGenerator<[string, unknown]> {
  let start = actorPrefix(prefix).subarray(0, -1);
  // 0xff never occurs in UTF-8, so it sorts after every name.
  const end = Buffer.concat([start, Buffer.from([0xff])]);
  const firstActor = keyAfterPrefix(TABLES_PREFIX);
  if (start.compare(firstActor) < 0) start = firstActor;
  for (let count = 1; ; count++) {
    const database = opened();
    const [first] = [...database.getKeys({ start, end, limit: 1 })];
    if (!first) return;
    const { actor } = parseKey(first);
    const key = headKey(fieldPrefix(actor, field));
    const record = database.get(key);
    const head = record && decodeHead(key, record);
    if (head?.kind === 'value') yield [actor, head.value];
    start = keyAfterPrefix(actorPrefix(actor));
    if (count % CHUNK === 0) await new Promise((resolve) => setImmediate(resolve));
  }
}

/** The stored state of an actor, with the head record of each field. */
export interface ActorRecords {
  readonly heads: Map<string, FieldHead>;
  readonly state: DurableState;
}

/**
 * Reads an actor's stored state in one pass, in key order. Nothing may be written to the actor meanwhile. Throws a
 * `RecordError` when a record is damaged or missing.
 */
export async function readActor(database: Database, actor: string): Promise<ActorRecords> {
  const reader = new ActorReader(actor);
  const prefix = actorPrefix(actor);
  const end = keyAfterPrefix(prefix);
  for (let start = prefix; ;) {
    let count = 0;
    for (const { key, value } of database.getRange({ start, end, limit: CHUNK })) {
      reader.take(key, value);
      if (++count === CHUNK) start = Buffer.concat([key, Buffer.from([0])]);
    }
    if (count < CHUNK) return reader.finish();
    await new Promise((resolve) => setImmediate(resolve));
  }
}

class ActorReader {
  readonly #actor: string;
  readonly #heads = new Map<string, FieldHead>();
  readonly #fields: [field: string, value: unknown][] = [];
  /** The field being read: its key prefix and, for a sequence, its items so far. */
  #prefix: Buffer | undefined;
  #field = '';
  #start = 0;
  #length = 0;
  #items: unknown[] | undefined;

  constructor(actor: string) {
    this.#actor = actor;
  }

  take(key: Buffer, record: Buffer): void {
    const index = this.#prefix && itemIndex(this.#prefix, key);
    if (index === undefined) this.#begin(key, record);
    // Items outside the sequence's range are stale.
    else if (this.#items && index >= this.#start && index < this.#length) {
      if (index !== this.#start + this.#items.length) throw new RecordError('items of a sequence are missing');
      this.#items.push(decodeRecord(key, record));
    }
  }

  finish(): ActorRecords {
    this.#end();
    return { heads: this.#heads, state: Object.fromEntries(this.#fields) };
  }

  /** Starts the next field, at its head or at items that an interrupted erasure left without a head. */
  #begin(key: Buffer, record: Buffer): void {
    this.#end();
    const place = parseKey(key);
    this.#field = place.field;
    this.#prefix = place.part === 'head' ? key.subarray(0, -1) : fieldPrefix(this.#actor, place.field);
    if (place.part === 'item') return;
    const head = decodeHead(key, record);
    this.#heads.set(place.field, headWithoutValue(head));
    if (head.kind === 'value') this.#fields.push([place.field, head.value]);
    else [this.#start, this.#length, this.#items] = [head.start, head.length, []];
  }

  #end(): void {
    if (this.#items) {
      if (this.#start + this.#items.length !== this.#length) throw new RecordError('items of a sequence are missing');
      this.#fields.push([this.#field, Sequence.from(this.#items, this.#start)]);
    }
    [this.#start, this.#length, this.#items] = [0, 0, undefined];
  }
}

/**
 * Lazily yields the batches that erase `actor`; commit each before requesting the next. The first removes all heads,
 * which erases the actor atomically. The others remove the orphaned items.
 */
export function* erasureBatches(database: Database, actor: string): Generator<readonly RecordOperation[], undefined> {
  const prefix = actorPrefix(actor);
  const end = keyAfterPrefix(prefix);
  const heads = Array.from(headKeys(database, actor), ([, key]) => ({ key, record: undefined }));
  if (heads.length > 0) yield heads;
  for (;;) {
    const keys = [...database.getKeys({ start: prefix, end, limit: CHUNK })];
    if (keys.length === 0) return;
    yield keys.map((key) => ({ key, record: undefined }));
  }
}
