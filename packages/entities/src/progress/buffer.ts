import type { ProgressLog } from './logs.ts';

/** An item counts this many bytes beyond its JSON, because small ones take far more memory than text. */
const ITEM_BYTES = 16;

/** So many texts are joined at once. A string that grows token by token would keep an object for each. */
const MAX_PIECES = 256;

const endsInHalfPair = (text: string): boolean => (text.charCodeAt(text.length - 1) & 0xfc00) === 0xd800;

type Identity = Pick<ProgressLog, 'name' | 'id' | 'attempt'>;

/** The reports of one attempt. */
export class ProgressBuffer {
  bytes = 0;
  readonly #identity: Identity;
  readonly #reserve: (bytes: number) => boolean;
  #text = '';
  readonly #pieces: string[] = [];
  /** The first half of a surrogate pair, which waits for the second. */
  #half = '';
  readonly #items: unknown[] = [];
  #value: unknown;
  #valueBytes = 0;
  #sets = 0;
  #isTruncated = false;

  /** `reserve` returns false if there is no room for so many further bytes. */
  constructor(identity: Identity, reserve: (bytes: number) => boolean) {
    this.#identity = identity;
    this.#reserve = reserve;
  }

  /** It is valid until the next report. */
  get log(): ProgressLog {
    this.#join();
    const reports = { text: this.#text, items: this.#items, value: this.#value, sets: this.#sets };
    return { ...this.#identity, ...reports, truncated: this.#isTruncated };
  }

  append(text: string): void {
    if (this.#isTruncated) return;
    const joined = this.#half + text;
    const piece = endsInHalfPair(joined) ? joined.slice(0, -1) : joined;
    this.#half = joined.slice(piece.length);
    if (!this.#grow(Buffer.byteLength(JSON.stringify(piece)) - '""'.length)) return;
    if (this.#pieces.push(piece) >= MAX_PIECES) this.#join();
  }

  push(json: string): void {
    if (!this.#isTruncated && this.#grow(Buffer.byteLength(json) + ITEM_BYTES)) this.#items.push(JSON.parse(json));
  }

  /** Unlike text and items, a value after a dropped report leaves no hole. */
  set(json: string): void {
    const bytes = Buffer.byteLength(json);
    if (!this.#grow(bytes - this.#valueBytes)) return;
    this.#value = JSON.parse(json);
    this.#valueBytes = bytes;
    this.#sets++;
  }

  #grow(bytes: number): boolean {
    const fits = this.#reserve(bytes);
    if (fits) this.bytes += bytes;
    else this.#isTruncated = true;
    return fits;
  }

  #join(): void {
    this.#text += this.#pieces.splice(0).join('');
  }
}
