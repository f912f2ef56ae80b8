import { isOtherRequest, keyReusedError } from '@synod/statechart/internal';
import {
  addKey,
  type EventOutcome,
  findKey,
  type HashedKeys,
  hashOfEntry,
  hashOfKey,
  KEY_ENTRY_LENGTH,
  type KeysRecord,
  readKeys,
  removeKey,
} from '@synod/statechart/internal/host';
import { keysFullError } from './errors.ts';

export type { KeysRecord };

const HOUR_MS = 3_600_000;

/** Providers repeat a webhook for three days. */
const KEPT_HOURS = 4 * 24;

/** The latest keys stay, however old they are. */
const LASTING_KEYS = 20;

/** The most bytes that the keys of a row may take. That is 14,600 keys, or 3,600 in a day. */
const MAX_BYTES = 250_000;

/** The bytes that an hour takes besides its entries. */
const HOUR_BYTES = 16;

/** The idempotency keys that a row remembers. */
export class Keys {
  readonly #keys: HashedKeys;
  readonly #now: number;

  constructor(record: KeysRecord, now: number) {
    this.#keys = readKeys(record, now);
    this.#now = now;
    this.#expire();
  }

  /** The outcome of the first event with this key, if there was one. @throws SynodError `KEY_REUSED`. */
  outcomeOf(name: string, key: string, fingerprint: string | undefined): EventOutcome | undefined {
    const first = findKey(this.#keys, key);
    if (first && isOtherRequest(first.fingerprint, fingerprint)) throw keyReusedError(`"${name}"`, first.outcome);
    return first?.outcome;
  }

  failureOf(key: string): string | undefined {
    return findKey(this.#keys, key)?.failure;
  }

  fail(key: string, code: string): void {
    const use = findKey(this.#keys, key);
    if (use) this.#keys.keyNotes[hashOfKey(key)] = [use.outcome, code];
  }

  /** Lets the repeats of failed calls succeed. Returns whether there were any. */
  clearFailures(): boolean {
    const { keyNotes } = this.#keys;
    const failed = Object.entries(keyNotes).filter(([, [, failure]]) => failure);
    for (const [hash, [outcome]] of failed) {
      if (outcome.taken) delete keyNotes[hash];
      else keyNotes[hash] = [outcome];
    }
    return failed.length > 0;
  }

  remove(key: string): void {
    removeKey(this.#keys, key);
  }

  /** @throws SynodError `STORED_KEYS_FULL`. */
  add(name: string, key: string, fingerprint: string | undefined, outcome: EventOutcome): void {
    const { keyHashes, keyNotes } = this.#keys;
    const length = this.#length;
    // The field `synod` is JSON within JSON.
    const noteBytes = JSON.stringify(JSON.stringify(keyNotes)).length;
    if (length + KEY_ENTRY_LENGTH + Object.keys(keyHashes).length * HOUR_BYTES + noteBytes > MAX_BYTES)
      throw keysFullError(name, length / KEY_ENTRY_LENGTH);
    addKey(this.#keys, key, this.#now, { fingerprint, outcome, failure: undefined });
  }

  toRecord(): KeysRecord {
    const { keyHashes, keyNotes } = this.#keys;
    return { ...(this.#length > 0 && { keyHashes }), ...(Object.keys(keyNotes).length > 0 && { keyNotes }) };
  }

  get #length(): number {
    return Object.values(this.#keys.keyHashes).reduce((sum, { length }) => sum + length, 0);
  }

  /** The expired keys that are among the latest move to hour 0. */
  #expire(): void {
    const { keyHashes, keyNotes } = this.#keys;
    let expired = '';
    for (const hour of Object.keys(keyHashes).map(Number)) {
      if (this.#now <= (hour + KEPT_HOURS) * HOUR_MS) break;
      expired += keyHashes[hour];
      delete keyHashes[hour];
    }
    const end = Math.min(expired.length, expired.length + this.#length - LASTING_KEYS * KEY_ENTRY_LENGTH);
    if (expired && end < expired.length) keyHashes[0] = expired.slice(Math.max(end, 0));
    for (let at = 0; at < end; at += KEY_ENTRY_LENGTH) delete keyNotes[hashOfEntry(expired, at)];
  }
}
