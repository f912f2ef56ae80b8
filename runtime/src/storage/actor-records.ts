import { type DurableState, Sequence } from '@synod/protocol';
import type { Operation } from './field-writes.ts';
import type { Database } from './lmdb-open.ts';
import {
  actorPrefix,
  after,
  decodeHead,
  decodeRecord,
  fieldPrefix,
  type Head,
  headKey,
  itemIndex,
  placeOf,
  RecordError,
} from './records.ts';

/** Keys or records read before others get their turn. */
const CHUNK = 4_096;

/** The heads of all fields of `actor` as they are on disk. Throws a `RecordError` when one is damaged. */
export function readHeads(database: Database, actor: string): Map<string, Head> {
  const heads = new Map<string, Head>();
  for (const [field, key] of headKeys(database, actor)) {
    const record = database.get(key);
    if (record) heads.set(field, decodeHead(key, record));
  }
  return heads;
}

/** The key of each field's head, without reading the items between them. */
function* headKeys(database: Database, actor: string): Generator<[field: string, key: Buffer]> {
  const end = after(actorPrefix(actor));
  for (let start = actorPrefix(actor); ; ) {
    const [key] = [...database.getKeys({ start, end, limit: 1 })];
    if (!key) return;
    const { part, field } = placeOf(key);
    if (part === 'head') yield [field, key];
    start = after(fieldPrefix(actor, field));
  }
}

const VALUE: Head = { kind: 'value', value: undefined, stale: [] };

/** A head to keep in memory. Its value is only needed to write it again while left-overs are removed. */
export const withoutValue = (head: Head): Head => (head.kind === 'value' && head.stale.length === 0 ? VALUE : head);

/** The value of `field` of each actor whose name begins with `prefix`. `opened` throws once the file is closed. */
export async function* scanValues(
  opened: () => Database,
  field: string,
  prefix: string,
): AsyncGenerator<[string, unknown]> {
  let start = actorPrefix(prefix).subarray(0, -1);
  // UTF-8 has no such byte.
  const end = Buffer.concat([start, Buffer.from([0xff])]);
  for (let count = 1; ; count++) {
    const database = opened();
    const [first] = [...database.getKeys({ start, end, limit: 1 })];
    if (!first) return;
    const { actor } = placeOf(first);
    const key = headKey(fieldPrefix(actor, field));
    const record = database.get(key);
    const head = record && decodeHead(key, record);
    if (head?.kind === 'value') yield [actor, head.value];
    start = after(actorPrefix(actor));
    if (count % CHUNK === 0) await new Promise((resolve) => setImmediate(resolve));
  }
}

/** What is stored of an actor. */
export interface ActorRecords {
  readonly heads: Map<string, Head>;
  readonly state: DurableState;
}

/**
 * Reads all that is stored of `actor`, in one pass in the order in which it lies on disk. Nothing may be written to the actor
 * meanwhile. Throws a `RecordError` when a record is damaged or missing.
 */
export async function readActor(database: Database, actor: string): Promise<ActorRecords> {
  const reader = new ActorReader(actor);
  const prefix = actorPrefix(actor);
  const end = after(prefix);
  for (let start = prefix; ; ) {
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
  readonly #heads = new Map<string, Head>();
  readonly #fields: [field: string, value: unknown][] = [];
  /** The field whose records come now: what its keys begin with, and the items so far when it is a sequence. */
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
    // Before the start and beyond the length lie left-overs.
    else if (this.#items && index >= this.#start && index < this.#length) {
      if (index !== this.#start + this.#items.length) throw new RecordError('items of a sequence are missing');
      this.#items.push(decodeRecord(key, record));
    }
  }

  finish(): ActorRecords {
    this.#end();
    return { heads: this.#heads, state: Object.fromEntries(this.#fields) };
  }

  /** A key of another field: its head, or items that an erasure left without one. */
  #begin(key: Buffer, record: Buffer): void {
    this.#end();
    const place = placeOf(key);
    this.#field = place.field;
    this.#prefix = place.part === 'head' ? key.subarray(0, -1) : fieldPrefix(this.#actor, place.field);
    if (place.part === 'item') return;
    const head = decodeHead(key, record);
    this.#heads.set(place.field, withoutValue(head));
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
 * The removals that erase `actor`, to be committed one after the other, each computed when it is asked for: first the heads
 * of all fields, which erases the actor at once, then the items that hang on them.
 */
export function* erasure(database: Database, actor: string): Generator<readonly Operation[], undefined> {
  const prefix = actorPrefix(actor);
  const end = after(prefix);
  const heads = Array.from(headKeys(database, actor), ([, key]) => ({ key, record: undefined }));
  if (heads.length > 0) yield heads;
  for (;;) {
    const keys = [...database.getKeys({ start: prefix, end, limit: CHUNK })];
    if (keys.length === 0) return;
    yield keys.map((key) => ({ key, record: undefined }));
  }
}
