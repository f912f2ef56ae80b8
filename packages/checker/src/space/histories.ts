import type { Address, OperationEvent, SequentialObject } from '@synod/protocol';
import { canonical } from '@synod/protocol/internal/values';
import { invalidHistoryError } from '../history/operations.ts';
import { ObjectStates } from '../history/states.ts';
import { ExactKeys } from './exact-keys.ts';
import { Interner } from './interner.ts';

/** One way to linearize a history so far. */
interface Candidate {
  /** By key: the number of the object's state. Keys in the initial state are absent. */
  readonly states: Readonly<Record<string, number | undefined>>;
  /** The outputs of the open operations that have taken effect, by their names. */
  readonly outputs: Readonly<Record<string, string | undefined>>;
}

/** All that the future of a history depends on. Without a candidate, it is not linearizable. */
interface HistorySummary {
  /** The inputs of the open operations, by their names. */
  readonly open: ReadonlyMap<string, unknown>;
  readonly candidates: readonly Candidate[];
  /** Cached successors, by the events of a step. */
  readonly next: WeakMap<readonly OperationEvent[], number>;
}

/**
 * Checks linearizability step by step. A global state stores the number of a summary, not the history, so histories
 * with the same future count as one. Number 0 is the empty history.
 */
export class HistorySummaries {
  /** Whether an operation has returned in any run. */
  hasResults = false;
  /** Whether a client, input or output has contained one of the `names`. */
  mentionsNames = false;
  readonly #object: SequentialObject;
  readonly #names: readonly string[];
  readonly #states: ObjectStates;
  readonly #summaries = new Interner<HistorySummary>();

  constructor(object: SequentialObject, names: readonly string[]) {
    this.#object = object;
    this.#names = names;
    const keyOf = new ExactKeys().reader();
    this.#states = new ObjectStates(object, (value) => keyOf([value]));
    this.#intern(new Map(), [{ states: {}, outputs: {} }]);
  }

  isLinearizable(id: number): boolean {
    return this.#summaries.at(id).candidates.length > 0;
  }

  /**
   * Returns the summary after the events of a client's step.
   * @throws SynodError `HISTORY_INVALID`, `OBJECT_FAILED`.
   */
  after(id: number, client: Address, events: readonly OperationEvent[]): number {
    const { next } = this.#summaries.at(id);
    if (!next.has(events))
      next.set(
        events,
        events.reduce((before, event) => this.#add(before, client, event), id),
      );
    return next.get(events) as number;
  }

  #add(id: number, client: Address, event: OperationEvent): number {
    if (!this.isLinearizable(id)) return id;
    const { candidates, open: before } = this.#summaries.at(id);
    const open = new Map(before);
    const name = `operation ${event.operation} of ${client}`;
    const text = canonical([client, 'input' in event ? event.input : 0, 'output' in event ? event.output : 0]);
    this.mentionsNames ||= this.#names.some((each) => text.includes(each));
    if (event.type === 'operation.invoked') {
      if (open.has(name)) throw invalidHistoryError(name, 'is invoked while it is open');
      return this.#intern(open.set(name, event.input), candidates);
    }
    if (!open.delete(name)) throw invalidHistoryError(name, 'ends while it is not open');
    const output = event.type === 'operation.returned' ? canonical(event.output) : undefined;
    this.hasResults ||= output !== undefined;
    const rest = candidates
      .filter(({ outputs }) => outputs[name] === output)
      .map(({ states, outputs }) => ({ states, outputs: { ...outputs, [name]: undefined } }));
    return this.#intern(rest.length > 0 ? open : new Map(), rest);
  }

  /** Adds the candidates in which further open operations have taken effect, in any order. */
  #intern(open: HistorySummary['open'], candidates: readonly Candidate[]): number {
    const all = new Map(candidates.map((candidate) => [canonical(candidate), candidate]));
    for (const { states, outputs } of all.values()) {
      for (const [name, input] of open) {
        if (outputs[name] !== undefined) continue;
        const key = canonical(this.#object.key?.(input));
        const [state, output] = this.#states.apply(states[key] ?? 0, input, this.#states.input(input));
        const next = { states: { ...states, [key]: state || undefined }, outputs: { ...outputs, [name]: output } };
        all.set(canonical(next), next);
      }
    }
    const inputs = new Map([...open].map(([name, input]) => [name, this.#states.input(input)]));
    const key = canonical(inputs) + [...all.keys()].sort().join();
    return this.#summaries.id(key, () => ({ open, candidates: [...all.values()], next: new WeakMap() }));
  }
}
