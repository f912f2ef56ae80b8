import { brotliCompressSync, brotliDecompressSync, constants } from 'node:zlib';
import { unredactedJson } from '@synod/protocol/internal/trace';
import { type ActorRecord, hasEscape } from '@synod/statechart/internal/host';
import type { RecordedStep } from '../api/history-types.ts';
import type { HistoryRow } from '../contract/store.ts';
import { applyPatch, type Patch } from '../values/patch.ts';
import { decodeStored, packBytes, packTransient, storableText, unpackBytes } from '../values/values.ts';

// The stored form of a history. The `data` of a record is MessagePack, and holds the whole actor or a patch.

const FORMAT = 1;
const COMPRESSED_FORMAT = 2;

/** The records of one write have at most this size, so that they fit into a commit beside the largest row. */
export const MAX_HISTORY_BYTES = 1_036_000;
const MAX_JSON_BYTES = 16_000;
const MAX_DATA_BYTES = MAX_HISTORY_BYTES - MAX_JSON_BYTES;

/** A window that spans an event and its copy in the context. */
const COMPRESSION = { params: { [constants.BROTLI_PARAM_QUALITY]: 4, [constants.BROTLI_PARAM_LGWIN]: 22 } };

/** The options under which a history is written. */
export interface HistoryRules {
  readonly historyMs: number;
  readonly redact: readonly string[];
}

/** The extent of an entity's history. It is stored in the entity's row, with the rules of the last record. */
export interface HistoryMark extends HistoryRules {
  /** The records from `first` to before `next` exist. */
  readonly first: number;
  readonly next: number;
  /** Set while the store may have records before `first`, which a deleted entity has left. */
  readonly hasRemains?: true | undefined;
  /** When this history began. It tells the records from those of another entity with the same id. */
  readonly since: number;
  /** The entity's revision at the last record. If the entity has another one, steps were not recorded. */
  readonly revision: number;
  /** The time from which the next expiry is counted. Null: only a starting snapshot is left. */
  readonly oldestAt: number | null;
  /** The last record with a whole actor, and the size of the records after it. */
  readonly base: number;
  readonly patchBytes: number;
  /** The hash of the last record's actor, if a patch may follow. */
  readonly digest: string | null;
}

type CauseField = 'by' | 'key' | 'sender' | 'input' | 'event' | 'outcome' | 'target' | 'further' | 'isCut';
type FailureField = 'error' | 'cause' | 'calls';

/** The cause of a record. Its values are in their stored form. */
export type HistoryEntry = Pick<RecordedStep, 'kind' | 'erased'> & {
  readonly [F in CauseField | FailureField]?: RecordedStep[F] | undefined;
};

export interface RecordContent extends Pick<RecordedStep, 'sequence' | 'at' | 'revision' | 'status'> {
  readonly since: number;
  readonly entry: HistoryEntry;
  /** The record that has the whole actor. */
  readonly base: number;
  /** The packed actor if this record is its own `base`, or else the packed patch of the previous record's actor. */
  readonly body: Uint8Array;
}

export const bytesOfRecord = ({ data, record }: HistoryRow): number => data.length + Buffer.byteLength(record) + 32;

/** Leaves out the data that may be large. */
const cut = ({ event, input: _, further: __, calls: ___, ...entry }: HistoryEntry): HistoryEntry => ({
  ...entry,
  ...(event && { event: { type: storableText(event.type.slice(0, 200)) } }),
  isCut: true,
});

function dataOf(content: RecordContent): Uint8Array {
  const { since, revision, status, entry, base, body } = content;
  const plain = packTransient([FORMAT, since, revision, status, entry, base, body]);
  if (plain.length <= MAX_DATA_BYTES) return plain;
  const compressed = packBytes([COMPRESSED_FORMAT, brotliCompressSync(plain, COMPRESSION)]);
  return compressed.length <= MAX_DATA_BYTES || entry.isCut ? compressed : dataOf({ ...content, entry: cut(entry) });
}

/** Whether `JSON.stringify` shows a stored value as it is. */
function isJson(value: unknown): boolean {
  if (typeof value === 'string') return !hasEscape(value);
  if (typeof value !== 'object' || value === null) return typeof value !== 'bigint';
  if (Array.isArray(value)) return value.every(isJson);
  if (value.constructor !== Object) return false;
  for (const key in value) if (key[6] === '$' || hasEscape(key) || !isJson(value[key as never])) return false;
  return true;
}

function jsonOf(content: RecordContent, actor: ActorRecord): string {
  const { entry, revision, status } = content;
  const cause = JSON.stringify(isJson(entry) ? entry : unredactedJson(decodeStored(entry)));
  const result = JSON.stringify({ revision, version: actor.machineVersion ?? 1, status, value: actor.snapshot.value });
  const json = `${cause.slice(0, -1)},${result.slice(1)}`;
  if (Buffer.byteLength(json) > MAX_JSON_BYTES && (!entry.isCut || entry.by !== undefined || entry.calls))
    return jsonOf(
      { ...content, entry: entry.isCut ? { ...entry, by: undefined, calls: undefined } : cut(entry) },
      actor,
    );
  // The type jsonb has neither NUL nor half a surrogate pair.
  return json.includes('\\u') ? json.replace(/(\\\\)|\\u(?:0000|d[89a-f]..)/g, (_, kept) => kept ?? '\uFFFD') : json;
}

export function encodeRecord(content: RecordContent, actor: ActorRecord): HistoryRow {
  return { sequence: content.sequence, at: content.at, record: jsonOf(content, actor), data: dataOf(content) };
}

export function decodeRecord({ sequence, at, data }: Omit<HistoryRow, 'record'>): RecordContent {
  const [format, ...parts] = unpackBytes(data) as [number, never, never, never, never, never, never];
  if (format === COMPRESSED_FORMAT) return decodeRecord({ sequence, at, data: brotliDecompressSync(parts[0]) });
  if (format !== FORMAT) throw new Error(`record ${sequence} of its history has an unknown format`);
  const [since, revision, status, entry, base, body] = parts;
  return { sequence, at, since, revision, status, entry, base, body };
}

/** Rebuilds the actors of consecutive records. */
export class ActorSequence {
  #actor: unknown;
  #next = 0;

  actorOf({ sequence, base, body }: RecordContent): ActorRecord {
    if (base !== sequence && sequence !== this.#next)
      throw new Error(`record ${sequence - 1} of its history is missing`);
    const content = unpackBytes(body);
    this.#actor = base === sequence ? content : applyPatch(this.#actor, content as Patch | undefined);
    this.#next = sequence + 1;
    return this.#actor as ActorRecord;
  }
}
