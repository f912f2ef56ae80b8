import { hash } from 'node:crypto';
import type { AppliedEntry } from '@synod/machines/internal/raft';
import type { RaftActor } from '../detector.ts';
import { canonicalText } from './items.ts';

/** The log index of a command, and a hash of its answer. */
export type AnswerHash = readonly [index: number, hash: number];

/** The number of recent answers that a comparison covers. */
const MAX_ANSWERS = 2_048;

/** The hashes of a replica's recent answers. Unlike the hash of its state, they show which command differs. */
export class AnswerHistory {
  #hashes: AnswerHash[] = [];

  constructor(actor: RaftActor) {
    actor.on('applied', ({ entries }) => this.#add(entries));
    actor.on('snapshotInstalled', () => {
      this.#hashes = [];
    });
  }

  #add(entries: readonly AppliedEntry[]): void {
    for (const { index, entry, response } of entries) {
      // An actor that has restarted applies its log again.
      if (index <= (this.#hashes.at(-1)?.[0] ?? 0)) this.#hashes = [];
      if (entry.kind !== 'command') continue;
      // Another version of the code may word its error differently.
      const text = 'error' in (response as object) ? 'error' : canonicalText(response);
      this.#hashes.push([index, Number.parseInt(hash('sha256', text).slice(0, 8), 16)]);
    }
    if (this.#hashes.length > 2 * MAX_ANSWERS) this.#hashes = this.recent();
  }

  recent(): AnswerHash[] {
    return this.#hashes.slice(-MAX_ANSWERS);
  }
}

/** The lowest index at which two replicas have different answers. */
export function firstDifferentAnswer(histories: readonly (readonly AnswerHash[])[]): number | undefined {
  const seen = new Map<number, number>();
  let first: number | undefined;
  for (const [index, hash] of histories.flat()) {
    if ((seen.get(index) ?? hash) !== hash) first = Math.min(first ?? index, index);
    seen.set(index, hash);
  }
  return first;
}
