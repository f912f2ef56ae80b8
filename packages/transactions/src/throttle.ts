import { type Address, nodeOf } from '@synod/protocol';

/** With one more transaction of the largest size, this fits in a transport's default queue of 16 MiB. */
const MAX_BYTES = 4_000_000;

/** A smaller operation is not counted, so that it never waits for large ones. */
const SMALL_BYTES = 1_000;

interface Claim {
  readonly sizes: readonly (readonly [node: string, bytes: number])[];
  readonly admit: () => void;
}

/** Limits the bytes of the operations in progress for each other node. A transport drops the requests that overflow its queue. */
export class Throttle {
  readonly #node: string;
  readonly #used = new Map<string, number>();
  readonly #waiting = new Set<Claim>();

  constructor(node: string) {
    this.#node = node;
  }

  /** Resolves when the operations may be sent, unless `end` settles first. They count until then. Small ones get no promise. */
  claim(operations: ReadonlyMap<Address, Uint8Array>, end: Promise<unknown>): Promise<void> | undefined {
    const sizes: [string, number][] = [];
    for (const [to, { length }] of operations)
      if (length >= SMALL_BYTES && nodeOf(to) !== this.#node) sizes.push([nodeOf(to), length]);
    if (sizes.length === 0) return undefined;
    return new Promise((admit) => {
      const claim = { sizes, admit };
      const release = () => {
        if (this.#waiting.delete(claim)) return;
        this.#count(claim, -1);
        for (const each of this.#waiting) this.#tryToAdmit(each);
      };
      end.then(release, release);
      this.#waiting.add(claim);
      this.#tryToAdmit(claim);
    });
  }

  #tryToAdmit(claim: Claim): void {
    if (claim.sizes.some(([node]) => (this.#used.get(node) ?? 0) >= MAX_BYTES)) return;
    this.#waiting.delete(claim);
    this.#count(claim, 1);
    claim.admit();
  }

  #count({ sizes }: Claim, sign: 1 | -1): void {
    for (const [node, bytes] of sizes) {
      const used = (this.#used.get(node) ?? 0) + sign * bytes;
      if (used > 0) this.#used.set(node, used);
      else this.#used.delete(node);
    }
  }
}
