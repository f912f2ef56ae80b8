import { NO_RECORD } from './block.ts';

/** Minimum number of message ids remembered. Older messages may get no arrow. */
const MESSAGES = 500_000;

/**
 * Maps message ids to record indexes. Uses two maps and evicts the older one whole, because a `Map` finds its oldest
 * key slowly after deletions.
 */
class IndexesById {
  #older = new Map<string, number>();
  #newer = new Map<string, number>();

  get(id: string): number | undefined {
    return this.#newer.get(id) ?? this.#older.get(id);
  }

  set(id: string, index: number): void {
    this.#newer.set(id, index);
    if (this.#newer.size < MESSAGES) return;
    this.#older = this.#newer;
    this.#newer = new Map();
  }

  /** Removes a message and returns its record index. */
  take(id: string): number | undefined {
    const place = this.get(id);
    if (place === undefined) return undefined;
    this.#newer.delete(id);
    this.#older.delete(id);
    return place;
  }
}

/** Matches each send with its first delivery or loss. Either may arrive first, since nodes report independently. */
export class MessageLinker {
  readonly #sends = new IndexesById();
  readonly #ends = new IndexesById();

  /** Records a send. Returns the index of its delivery or loss, if already known. */
  sent(id: string, index: number): number {
    this.#sends.set(id, index);
    return this.#ends.take(id) ?? NO_RECORD;
  }

  /** The index of a message's send, if known. */
  sendOf(id: string): number {
    return this.#sends.get(id) ?? NO_RECORD;
  }

  /** Records a delivery or loss whose send has not arrived yet. */
  ended(id: string, index: number): void {
    if (this.#ends.get(id) === undefined) this.#ends.set(id, index);
  }
}
