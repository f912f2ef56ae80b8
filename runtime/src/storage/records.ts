import { crc32 } from 'node:zlib';
import { assert } from '@synod/protocol';
import { RESERVE_START_SPACE } from 'msgpackr';
import { packValue, unpackValue } from '../stored-values.ts';

/*
 * Keys, in their order on disk:
 *   00                                        the owner and format (`StorageIdentity`)
 *   01 actor 00 field 00 00                   the head of a field: its value, or where its sequence starts and ends
 *   01 actor 00 field 00 01 index             an item of a sequence; the index has six bytes, big-endian
 * A record is a CRC-32 of its key and payload, little-endian, and the payload in MessagePack.
 * The checksum covers the key, so a record under the wrong key is detected too.
 */

/**
 * The version of this layout. In version 1 all sequences started at 0, and heads had one number in place of `stale`:
 * the end of the stale items. Such heads are still read, and rewritten with the next change of their field. Up to
 * version 2 there was no log. Version 4 has the layout of 3, but values that readers of 3 would misunderstand.
 */
export const STORAGE_FORMAT_VERSION = 4;

export interface StorageIdentity {
  readonly format: number;
  readonly cluster: string;
  readonly node: string;
  /** How many times the storage has been opened. */
  readonly incarnation: number;
  /** The last commit that is fully applied to the data file. Since version 3. */
  readonly number?: number;
  /** The last commit of which the data file may have a part. Storages of 0.6.0 and earlier lack it. */
  readonly touched?: number;
  /** The id of the log that has the later commits, or null. Since version 3. */
  readonly log?: string | null;
}

/** A half-open range of indices. */
export type IndexRange = readonly [from: number, to: number];

/**
 * A field's head record: its value, or the range of its sequence. `stale` lists the ranges of items still to remove, in
 * order.
 */
export type FieldHead =
  | { readonly kind: 'value'; readonly value: unknown; readonly stale: readonly IndexRange[] }
  | {
      readonly kind: 'sequence';
      readonly start: number;
      readonly length: number;
      readonly stale: readonly IndexRange[];
    };

export interface ParsedKey {
  readonly part: 'head' | 'item';
  readonly actor: string;
  readonly field: string;
}

/** A record whose checksum or content is wrong. */
export class RecordError extends Error {
  override readonly name = 'RecordError';
}

const MAX_FIELD_BYTES = 512;
const INDEX_BYTES = 6;
const IDENTITY = 0x00;
const FIELDS = 0x01;
const END = 0x00;
const HEAD = 0x00;
const ITEM = 0x01;

export const IDENTITY_KEY: Buffer = Buffer.from([IDENTITY]);

/** The key prefix of all tables. It ends with a space, which sorts before the name of any actor. */
export const TABLES_PREFIX: Buffer = Buffer.from('\x01 ');

/** Returns the key prefix of an actor. */
export const actorPrefix = (actor: string): Buffer => Buffer.from(`\x01${actor}\x00`);

/** Returns the key prefix of a field. Throws an `AssertionError` for a name that cannot be part of a key. */
export function fieldPrefix(actor: string, field: string): Buffer {
  assert(
    !field.includes('\x00') && Buffer.byteLength(field) <= MAX_FIELD_BYTES,
    `durable field "${field.slice(0, 50)}" must have at most ${MAX_FIELD_BYTES} bytes and no null`,
  );
  return Buffer.from(`\x01${actor}\x00${field}\x00`);
}

export const headKey = (field: Buffer): Buffer => Buffer.concat([field, Buffer.from([HEAD])]);

export function itemKey(field: Buffer, index: number): Buffer {
  const key = Buffer.allocUnsafe(field.length + 1 + INDEX_BYTES);
  field.copy(key);
  key[field.length] = ITEM;
  key.writeUIntBE(index, field.length + 1, INDEX_BYTES);
  return key;
}

/** The index in a key of an item of the field `prefix`; undefined for any other key. */
export function itemIndex(prefix: Buffer, key: Buffer): number | undefined {
  const marker = prefix.length;
  if (marker === 0 || key.length !== marker + 1 + INDEX_BYTES || key[marker] !== ITEM) return undefined;
  if (key.compare(prefix, 0, marker, 0, marker) !== 0) return undefined;
  return key.readUIntBE(marker + 1, INDEX_BYTES);
}

/**
 * Returns the exclusive upper bound of the keys that begin with `prefix`. The last byte of `prefix` must not be 255.
 */
export function keyAfterPrefix(prefix: Buffer): Buffer {
  const key = Buffer.from(prefix);
  const last = key.length - 1;
  key[last] = (key[last] as number) + 1;
  return key;
}

/** Returns whether `key` belongs to a head or an item. Throws a `RecordError` for any other key. */
export function checkKey(key: Buffer): ParsedKey['part'] {
  let marker = 1;
  for (let ends = 0; ends < 2 && marker < key.length; marker++) if (key[marker] === END) ends++;
  const rest = key.length - marker;
  if (key[0] === FIELDS && rest === 1 && key[marker] === HEAD) return 'head';
  if (key[0] === FIELDS && rest === 1 + INDEX_BYTES && key[marker] === ITEM) return 'item';
  throw new RecordError('a key of no known kind');
}

/** Parses the key of a head or item. Throws a `RecordError` for any other key. */
export function parseKey(key: Buffer): ParsedKey {
  const part = checkKey(key);
  const first = key.indexOf(END, 1);
  const second = key.indexOf(END, first + 1);
  return { part, actor: key.toString('utf8', 1, first), field: key.toString('utf8', first + 1, second) };
}

const CRC_BYTES = 4;

/** Encodes a record without its checksum. Many records are removed before they reach LMDB, and never need one. */
export function encodeRecord(content: unknown): Buffer {
  const record = packValue(content, RESERVE_START_SPACE | CRC_BYTES) as Buffer;
  record.writeUInt32LE(0, 0);
  return record;
}

/** Writes the checksum of key and payload into a record, and returns the record. */
export function addChecksum(key: Buffer, record: Buffer): Buffer {
  record.writeUInt32LE(crc32(record.subarray(CRC_BYTES), crc32(key)), 0);
  return record;
}

/** Returns the payload. Throws a `RecordError` unless `record` is as it was written under `key`. */
export function checkRecord(key: Buffer, record: Buffer): Buffer {
  if (record.length <= CRC_BYTES) throw new RecordError('a record is cut off');
  const payload = record.subarray(CRC_BYTES);
  if (crc32(payload, crc32(key)) !== record.readUInt32LE(0)) throw new RecordError('the checksum of a record is wrong');
  return payload;
}

/** The content of a record, its checksum verified. */
export const decodeRecord = (key: Buffer, record: Buffer): unknown => unpackValue(checkRecord(key, record));

export const encodeHead = (head: FieldHead): Buffer =>
  encodeRecord(head.kind === 'value' ? [0, head.stale, head.value] : [1, head.stale, head.length, head.start]);

export function decodeHead(key: Buffer, record: Buffer): FieldHead {
  const [kind, rest, content, start = 0] = decodeRecord(key, record) as [
    number,
    IndexRange[] | number,
    unknown,
    number?,
  ];
  const length = kind === 0 ? 0 : (content as number);
  const stale: readonly IndexRange[] = typeof rest !== 'number' ? rest : rest > length ? [[length, rest]] : [];
  return kind === 0 ? { kind: 'value', value: content, stale } : { kind: 'sequence', start, length, stale };
}

/** MessagePack for `[0, [], …]` and the tag of bytes with a length of 8 bits. The next two tags have 16 and 32 bits. */
const BYTES_HEAD = 0x93_00_90_c4;

/** Gives the same record as `encodeHead`, and is faster for a Buffer. */
export function encodeBytesHead(value: Uint8Array): Buffer {
  if (!Buffer.isBuffer(value)) return encodeHead({ kind: 'value', value, stale: [] });
  const width = value.length < 0x100 ? 0 : value.length < 0x1_00_00 ? 1 : 2;
  const record = Buffer.allocUnsafe(CRC_BYTES + 4 + (1 << width) + value.length);
  record.writeUInt32LE(0, 0);
  record.writeUInt32BE(BYTES_HEAD + width, CRC_BYTES);
  record.set(value, record.writeUIntBE(value.length, CRC_BYTES + 4, 1 << width));
  return record;
}

/** The value of a head that holds bytes. It does not verify the checksum, and does not copy a Buffer. */
export function decodeBytesHead(record: Buffer): Uint8Array {
  const width = record.length > CRC_BYTES + 4 ? record.readUInt32BE(CRC_BYTES) - BYTES_HEAD : -1;
  if (width < 0 || width > 2) return (unpackValue(record.subarray(CRC_BYTES)) as [0, [], Uint8Array])[2];
  return record.subarray(CRC_BYTES + 4 + (1 << width));
}
