import { type Address, isSynodError, type Message, SynodError } from '@synod/protocol';
import type { VectorTimestamp } from '@synod/protocol/internal/define';
import { isObject } from '@synod/protocol/internal/values';
import * as v from 'valibot';
import type { RecordedActor } from '../cells/recorded-actor.ts';
import { packValue, unpackValue } from '../transport/codec.ts';
import { fromPlain, toPlain } from './plain-values.ts';

/** A message that was sent, and that its receiver has not handled. */
export interface InFlight {
  readonly from: Address;
  readonly to: Address;
  readonly message: Message;
}

/** A consistent cut through a running system: the states of its actors, and the messages between them. */
export interface SystemSnapshot {
  readonly id: string;
  /** The actors by address. */
  readonly actors: Readonly<Record<Address, RecordedActor>>;
  /** The messages in flight, in order for each pair of actors. */
  readonly messages: readonly InFlight[];
  /** The vector clock of each node when it recorded its state. */
  readonly cut: Readonly<Record<string, VectorTimestamp>>;
}

/**
 * Encodes a value that may contain Maps, Sets, Dates and Sequences.
 * @throws SynodError `NOT_SERIALISABLE`.
 */
export const encodeValue = (value: unknown, what: string): Uint8Array => packValue(toPlain(value, what));

/** @throws SynodError `FRAME_MALFORMED`. Bytes that `encodeValue` did not write may cause other errors. */
export const decodeValue = (bytes: Uint8Array): unknown => fromPlain(unpackValue(bytes));

/** Writes a snapshot as bytes, for a file. */
export const encodeSnapshot = (snapshot: SystemSnapshot): Uint8Array => encodeValue(snapshot, 'snapshot');

/**
 * Reads what `encodeSnapshot` wrote.
 * @throws SynodError `SNAPSHOT_INVALID`.
 */
export function decodeSnapshot(bytes: Uint8Array): SystemSnapshot {
  try {
    return checkSnapshot(decodeValue(bytes));
  } catch (cause) {
    throw isSynodError(cause, 'SNAPSHOT_INVALID') ? cause : invalid(cause);
  }
}

const actor = v.looseObject({ status: v.string(), version: v.number(), timers: v.custom(Array.isArray) });
const shape = v.looseObject({
  id: v.string(),
  actors: v.custom((value) => isObject(value) && v.is(v.array(actor), Object.values(value))),
  messages: v.array(v.looseObject({ from: v.string(), to: v.string(), message: v.looseObject({ type: v.string() }) })),
  cut: v.custom(isObject),
});

/** @throws SynodError `SNAPSHOT_INVALID`. */
export function checkSnapshot(value: unknown): SystemSnapshot {
  if (v.is(shape, value)) return value as unknown as SystemSnapshot;
  throw invalid();
}

const invalid = (cause?: unknown) =>
  new SynodError(
    'SNAPSHOT_INVALID',
    'The value is not a snapshot of a system; pass what system.snapshot() returned, or what decodeSnapshot() read from its file.',
    { cause },
  );
