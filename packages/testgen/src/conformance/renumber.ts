import { isSynodError } from '@synod/protocol';
import { dataOfExpectation, type Id, IdFields, keyOfId } from '../play/id-fields.ts';
import { expectedOutcome, hasResults, modelStepOf, pathOfResult } from '../play/results.ts';
import type { AnyImplementation } from '../steps/implementation.ts';
import { memoizeWeak } from '../values/memoize.ts';
import { extendPath, type ModelEdge, type ModelGraph, type ModelPath } from './graph.ts';

interface KindedId {
  readonly id: Id;
  readonly kind: string;
  readonly key: string;
}

/**
 * Removes steps from a run whose model numbers its ids. Without the first creation, the second thing gets the first id, so the steps
 * that refer to it must change too.
 */
export class IdRenumberer {
  readonly #graph: ModelGraph;
  readonly #system: Pick<AnyImplementation, 'expectedResult'>;
  readonly fields: IdFields;

  constructor(graph: ModelGraph, system: Pick<AnyImplementation, 'idFields' | 'expectedResult'>) {
    this.#graph = graph;
    this.#system = system;
    this.fields = new IdFields(system.idFields);
  }

  get isNeeded(): boolean {
    return !this.fields.isEmpty;
  }

  /** Follows `edges` without `size` steps from `at`, and without the steps that refer to what those have made. */
  without(start: ModelPath, edges: readonly ModelEdge[], at: number, size: number): ModelPath {
    const renamed = new Map<string, Id | undefined>();
    const [madeBefore, madeNow] = [this.tracker(), this.tracker()];
    let path = start;
    for (const [index, original] of edges.entries()) {
      let isRemoved = index >= at && index < at + size;
      const stimulus = this.fields.mapStimulus(original.stimulus, (id, kind) => {
        const other = renamed.has(keyOfId(id, kind)) ? renamed.get(keyOfId(id, kind)) : id;
        isRemoved ||= other === undefined;
        // The key of a record has lost its type.
        return typeof id === 'number' ? Number(other) : other;
      });
      const edge = isRemoved ? undefined : this.#graph.step(path.world, stimulus);
      const made = edge ? madeNow(edge) : [];
      for (const { key, kind } of madeBefore(original)) {
        const same = made.findIndex((each) => each.kind === kind);
        renamed.set(key, same < 0 ? undefined : made.splice(same, 1)[0]?.id);
      }
      if (edge) path = extendPath(path, edge);
    }
    return path;
  }

  /** Returns a function that takes the steps of a run in order, and lists the ids that each one shows first. */
  tracker(): (edge: ModelEdge) => KindedId[] {
    const seen = new Set<string>();
    return (edge) => this.#shownBy(edge).filter(({ key }) => !seen.has(key) && seen.add(key));
  }

  /** Lists the ids in a step's effects and result that come neither from its payload nor from the context. */
  readonly #shownBy = memoizeWeak((edge: ModelEdge): readonly KindedId[] => {
    const { from, stimulus, taken } = edge;
    const found = new Map<string, KindedId>();
    const add = (id: Id, kind: string) => found.set(keyOfId(id, kind), { id, kind, key: keyOfId(id, kind) }) && id;
    const remove = (id: Id, kind: string) => found.delete(keyOfId(id, kind));
    this.fields.map(dataOfExpectation(taken.seen), [], add);
    try {
      if (hasResults(this.#system) && 'send' in stimulus && !stimulus.to) {
        const { value } = expectedOutcome(this.#system, modelStepOf(from, stimulus, taken));
        this.fields.map(value, pathOfResult(stimulus.send), add);
      }
    } catch (error) {
      // A mistake in `expectedResult` is reported if the step is played.
      if (!isSynodError(error, 'ADAPTER_FAILED')) throw error;
    }
    this.fields.mapStimulus(stimulus, remove);
    this.fields.map(from.context, ['context'], remove);
    return [...found.values()];
  });
}
