// A message may hold whatever an actor may store. The codec of the storage decides that, and gives errors, Buffers and
// ill-formed text their stored form. This file turns that form into plain data, which is all that a frame can hold.

import {
  isBytes,
  isDate,
  isMap,
  isPlainObject,
  isSet,
  isSynodError,
  type Message,
  SynodError,
} from '@synod/statechart/internal';
import { ACTOR, BUFFER, CHILD, SENDER, StorageDecoder, StorageEncoder } from '@synod/statechart/internal/host';

/** The first item of each list in the plain form says what the list stands for. */
const KIND = { array: 0, set: 1, map: 2, date: 3, bigint: 4 } as const;

/**
 * Converts a message to plain data. An object that occurs twice becomes two copies: with references, a small frame
 * could describe a huge value.
 * @throws SynodError `NOT_SERIALISABLE` with the place of the first value that cannot be stored.
 */
export function messageToPlainData(message: Message): unknown {
  const type = String(message.type).slice(0, 100);
  if (!isPlainObject(message)) throw cannotSend(`${type} is an instance of a class; send a plain object.`);
  try {
    return toPlain(new StorageEncoder('', () => undefined, { omitsTraits: true }).value(message, type));
  } catch (error) {
    if (!isSynodError(error, 'NOT_SERIALISABLE')) throw error;
    throw cannotSend(error.message.slice(error.message.indexOf(': ') + 2));
  }
}

/** The inverse of `messageToPlainData`. Returns undefined for data that it cannot have written. */
export function messageFromPlainData(data: unknown): unknown {
  try {
    return new StorageDecoder().value(fromPlain(data), []);
  } catch {
    return undefined;
  }
}

const cannotSend = (why: string) => new SynodError('NOT_SERIALISABLE', `Cannot send the message: ${why.slice(0, 400)}`);

function toPlain(value: unknown): unknown {
  // Hexadecimal text is read in linear time.
  if (typeof value === 'bigint') return [KIND.bigint, value.toString(16)];
  if (typeof value !== 'object' || value === null || isBytes(value)) return value;
  if (Array.isArray(value)) return [KIND.array, ...Array.from(value, toPlain)];
  if (isSet(value)) return [KIND.set, ...Array.from(value, toPlain)];
  if (isMap(value)) return [KIND.map, ...[...value].flat().map(toPlain)];
  if (isDate(value)) return [KIND.date, value.getTime()];
  // The receiver cannot verify who has sent an event within the message.
  const fields = Object.entries(value).filter(([key]) => key !== SENDER);
  return Object.fromEntries(fields.map(([key, part]) => [key, toPlain(part)]));
}

function fromPlain(data: unknown): unknown {
  if (typeof data !== 'object' || data === null || isBytes(data)) return data;
  if (Array.isArray(data)) return fromList(data[0], data.slice(1).map(fromPlain));
  if (SENDER in data || ACTOR in data || CHILD in data) throw new TypeError('A mark that no message has');
  if (BUFFER in data && !isBytes(data[BUFFER])) throw new TypeError('A Buffer without bytes');
  return Object.fromEntries(Object.entries(data).map(([key, part]) => [key, fromPlain(part)]));
}

function fromList(kind: unknown, items: unknown[]): unknown {
  const [first] = items;
  if (kind === KIND.array) return items;
  if (kind === KIND.set) return new Set(items);
  if (kind === KIND.date && typeof first === 'number') return new Date(first);
  if (kind === KIND.bigint && typeof first === 'string')
    return first.startsWith('-') ? -BigInt(`0x${first.slice(1)}`) : BigInt(`0x${first}`);
  if (kind !== KIND.map) throw new TypeError('An unknown kind of list');
  const map = new Map();
  for (let at = 0; at < items.length; at += 2) map.set(items[at], items[at + 1]);
  return map;
}
