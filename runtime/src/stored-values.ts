import { DATE_PROTOTYPE, hasMetOtherRealm } from '@synod/statechart/internal';
import { Packr } from 'msgpackr';
import { withDatesOf } from './msgpack-dates.ts';
import { unpackText } from './msgpack-text.ts';

// These options are a part of the stored formats. With `useRecords`, plain objects and Maps keep their types. The
// records' structures are written inline, so each value is self-contained.
const OPTIONS = { useRecords: true, moreTypes: true, useBigIntExtension: true, copyBuffers: true };
const packr = new Packr(OPTIONS);

/** The only class that msgpackr writes as a date. A test may have replaced `Date` before the library loaded. */
const LoadedDate = Date;

/** Callers check a value before they pack it, and that check meets its parts of another realm. */
const packable = (value: unknown) =>
  LoadedDate.prototype === DATE_PROTOTYPE && !hasMetOtherRealm() ? value : withDatesOf(LoadedDate, value);

/**
 * Encodes plain data, Maps, Sets, Dates, bigints and bytes. `flags` are those of msgpackr's `pack`.
 * The result shares its memory with other results, so copy it to keep it for long.
 */
export const packValue = (value: unknown, flags?: number): Uint8Array => packr.pack(packable(value), flags);

/**
 * Like `packValue`, but an object that occurs in several places is one object again when it is unpacked.
 * A `Packr` holds on to the objects of its last value, so each call has its own.
 */
export const packShared = (value: unknown): Uint8Array =>
  new Packr({ ...OPTIONS, structuredClone: true, useToJSON: false }).pack(packable(value));

export const unpackValue = (bytes: Uint8Array): unknown => unpackText(packr, bytes);
