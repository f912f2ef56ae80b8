import { isOtherRequest, keyReusedError } from '@synod/statechart/internal';
import type { EventOutcome } from '@synod/statechart/internal/host';
import { keysFullError } from './errors.ts';

const DAY_SECONDS = 86_400;

/** The latest keys stay, however old they are. */
const LASTING_KEYS = 20;

/** The most bytes that the keys of a row may take. A UUID takes about 70, with its use. */
const MAX_BYTES = 250_000;

const USE_BYTES = 35;

/**
 * When a key was first used, in seconds since 1970, and with which event. The outcome may be left out if it is `taken`.
 * `failure` is the code with which the call has failed after its step was stored.
 */
type Use = readonly [second: number, fingerprint: string | null, outcome?: EventOutcome, failure?: string];

export interface KeysRecord {
  /** The idempotency keys, the oldest first. */
  readonly keys?: readonly string[] | undefined;
  /** The use of each key. Format 1 lacks it. */
  readonly uses?: readonly Use[] | undefined;
}

const secondOf = (now: number): number => Math.ceil(now / 1_000);

/** The idempotency keys that a row remembers. */
export class Keys {
  readonly #keys: string[];
  readonly #uses: Use[];
  readonly #now: number;

  /** A key of unknown age gets a whole day. */
  constructor({ keys = [], uses }: KeysRecord, now: number) {
    const all = uses ?? keys.map((): Use => [secondOf(now), null]);
    const isKept = ([second]: Use, at: number) =>
      secondOf(now) <= second + DAY_SECONDS || at >= all.length - LASTING_KEYS;
    const first = all.findIndex(isKept);
    this.#keys = keys.slice(first);
    this.#uses = all.slice(first);
    this.#now = now;
  }

  /** The outcome of the first event with this key, if there was one. @throws SynodError `KEY_REUSED`. */
  outcomeOf(name: string, key: string, fingerprint: string | undefined): EventOutcome | undefined {
    const use = this.#uses[this.#keys.indexOf(key)];
    if (!use) return undefined;
    const [, first, outcome = { taken: true }] = use;
    if (isOtherRequest(first, fingerprint)) throw keyReusedError(`"${name}"`, outcome);
    return outcome;
  }

  failureOf(key: string): string | undefined {
    return this.#uses[this.#keys.indexOf(key)]?.[3];
  }

  fail(key: string, code: string): void {
    const at = this.#keys.indexOf(key);
    const use = this.#uses[at];
    if (use) this.#uses[at] = [use[0], use[1], use[2] ?? { taken: true }, code];
  }

  /** @throws SynodError `STORED_KEYS_FULL`. */
  add(name: string, key: string, fingerprint: string | undefined, outcome: EventOutcome): void {
    const bytes = this.#keys.reduce((sum, { length }) => sum + length + USE_BYTES, key.length + USE_BYTES);
    if (bytes > MAX_BYTES) throw keysFullError(name, this.#keys.length);
    const use = [secondOf(this.#now), fingerprint ?? null] as const;
    this.#keys.push(key);
    this.#uses.push(outcome.taken ? use : [...use, outcome]);
  }

  toRecord(): KeysRecord {
    return this.#keys.length > 0 ? { keys: this.#keys, uses: this.#uses } : {};
  }
}
