import { hashOfText } from '../base/fingerprint.ts';
import type { EventOutcome } from './outcome.ts';

// The idempotency keys in a row of `synod/stored`, and in an entity that was imported from one.
//
// Each key is an entry of 17 letters and digits: 12 of its hash, and 5 of its event's fingerprint. The entries of one
// hour form one text, so that a step copies at most a hundred values, however many keys its row has.
//
// The hash has 62 bits. In a full row of 14,600 keys, a new key is taken for a used one with a chance of 1 in 3e14.
// The fingerprint has 26 bits, so another event with a used key counts as a repetition once in 60 million times.
// Both guard against accidents only: whoever knows a key can compute another one with its hash.

const HOUR_MS = 3_600_000;
const HASH_LENGTH = 12;
const NO_FINGERPRINT = '-----';

export const KEY_ENTRY_LENGTH = HASH_LENGTH + NO_FINGERPRINT.length;

/** `failure` is the code with which the call has failed after its step was stored. */
type KeyNote = readonly [outcome: EventOutcome, failure?: string];

export interface HashedKeys {
  /** The entries, by the hour since 1970 at whose end they had been used. */
  readonly keyHashes: Record<number, string>;
  /** By the hash of a key, what is known beyond its entry. Without a note, its event was taken. */
  readonly keyNotes: Record<string, KeyNote>;
}

/** The fields of a row's work that hold its keys. */
export interface KeysRecord extends Partial<HashedKeys> {
  /** Formats 1 and 2 have the keys themselves. Format 2 also has the use of each. */
  readonly keys?: readonly string[];
  readonly uses?: readonly (readonly [second: number, fingerprint: string | null, ...note: Partial<KeyNote>])[];
}

export interface KeyUse {
  /** The end of the event's fingerprint. */
  readonly fingerprint: string | undefined;
  readonly outcome: EventOutcome;
  readonly failure: string | undefined;
}

export const hashOfKey = (key: string): string => hashOfText(key).slice(-HASH_LENGTH);

export const hashOfEntry = (entries: string, at: number): string => entries.slice(at, at + HASH_LENGTH);

export function addKey({ keyHashes, keyNotes }: HashedKeys, key: string, time: number, use: KeyUse): void {
  const { fingerprint = NO_FINGERPRINT, outcome, failure } = use;
  const hash = hashOfKey(key);
  const hour = Math.ceil(time / HOUR_MS);
  keyHashes[hour] = (keyHashes[hour] ?? '') + hash + fingerprint.slice(-NO_FINGERPRINT.length);
  if (failure || !outcome.taken) keyNotes[hash] = failure ? [outcome, failure] : [outcome];
}

function findEntry({ keyHashes }: HashedKeys, hash: string): { hour: number; entries: string; at: number } | undefined {
  for (const [hour, entries] of Object.entries(keyHashes))
    for (let at = entries.indexOf(hash); at >= 0; at = entries.indexOf(hash, at + 1))
      if (at % KEY_ENTRY_LENGTH === 0) return { hour: Number(hour), entries, at };
  return undefined;
}

export function findKey(keys: HashedKeys, key: string): KeyUse | undefined {
  const hash = hashOfKey(key);
  const { entries, at = 0 } = findEntry(keys, hash) ?? {};
  if (!entries) return undefined;
  const fingerprint = entries.slice(at + HASH_LENGTH, at + KEY_ENTRY_LENGTH);
  const [outcome, failure] = keys.keyNotes[hash] ?? [{ taken: true }];
  return { fingerprint: fingerprint === NO_FINGERPRINT ? undefined : fingerprint, outcome, failure };
}

export function removeKey(keys: HashedKeys, key: string): void {
  const hash = hashOfKey(key);
  const { hour = 0, entries, at = 0 } = findEntry(keys, hash) ?? {};
  if (entries) keys.keyHashes[hour] = entries.slice(0, at) + entries.slice(at + KEY_ENTRY_LENGTH);
  delete keys.keyNotes[hash];
}

/** Returns a copy of the keys of a row in any format. A key of unknown age counts as used `now`. */
export function readKeys({ keyHashes, keyNotes, keys = [], uses }: KeysRecord, now: number): HashedKeys {
  const hashed = { keyHashes: { ...keyHashes }, keyNotes: { ...keyNotes } };
  for (const [at, key] of keys.entries()) {
    const [second, fingerprint, outcome = { taken: true } as const, failure] = uses?.[at] ?? [now / 1_000];
    addKey(hashed, key, second * 1_000, { fingerprint: fingerprint ?? undefined, outcome, failure });
  }
  return hashed;
}

export function withoutFingerprints<Keys extends HashedKeys>(keys: Keys): Keys {
  const entry = new RegExp(`(.{${HASH_LENGTH}}).{${NO_FINGERPRINT.length}}`, 'g');
  const hours = Object.entries(keys.keyHashes).map(([hour, all]) => [hour, all.replace(entry, `$1${NO_FINGERPRINT}`)]);
  return { ...keys, keyHashes: Object.fromEntries(hours) };
}
