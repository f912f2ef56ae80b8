import type { TraceRecord } from '@synod/protocol';

const none: readonly number[] = [];

/** Detects node restarts: the sequence number starts again, and the vector clock loses the other nodes' entries. */
export class IncarnationIndex {
  readonly #last = new Map<string, number>();
  readonly #begins = new Map<string, number[]>();

  add({ node, seq, clock }: TraceRecord, index: number): void {
    // Skip records written about a node, such as the inspector's notes. They lack its clock entry and sequence
    // numbers.
    if (clock[node] === undefined) return;
    const last = this.#last.get(node);
    this.#last.set(node, seq);
    if (last === undefined || seq > last) return;
    const begins = this.#begins.get(node);
    if (begins) begins.push(index);
    else this.#begins.set(node, [index]);
  }

  of(node: string): readonly number[] {
    return this.#begins.get(node) ?? none;
  }
}
