import type { Apply } from './spare-state.ts';

/** The number of results that wait for their commit. Each holds a state, so `apply` runs twice for further commands. */
const MAX_RESULTS = 64;

/** The results of the commands that a leader has rehearsed on immutable states. The commit uses them again. */
export class RehearsedResults<State, Command, Outcome> {
  readonly #apply: Apply<State, Command, Outcome>;
  readonly #results = new Map<number, { state: State; result: readonly [State, Outcome] } | undefined>();

  constructor(apply: Apply<State, Command, Outcome>) {
    this.#apply = apply;
  }

  rehearse(state: State, command: Command, index: number): readonly [State, Outcome] {
    const result = this.#apply(state, command, index);
    this.#results.set(index, this.#results.size < MAX_RESULTS ? { state, result } : undefined);
    return result;
  }

  has(index: number): boolean {
    return this.#results.has(index);
  }

  apply(state: State, command: Command, index: number): readonly [State, Outcome] {
    const known = this.#results.get(index);
    this.#results.delete(index);
    return known && known.state === state ? known.result : this.#apply(state, command, index);
  }

  /** Forgets all results. Under another leader, the same indexes may have other commands. */
  reset(): void {
    this.#results.clear();
  }
}
