import { isSynodError, streamOf } from '@synod/protocol';
import { withPatchedGlobals } from '@synod/statechart/internal';
import { dataOfExpectation, type Id, IdFields, type KindedId, keyOfId } from '../play/id-fields.ts';
import { expectedOutcome, hasResults, modelStepOf, pathOfResult } from '../play/results.ts';
import type { AnyImplementation } from '../steps/implementation.ts';
import { memoizeWeak } from '../values/memoize.ts';
import type { GivenValues } from './given.ts';
import { extendPath, type ModelEdge, type ModelGraph, type ModelPath } from './graph.ts';

/** The share of unknown ids that are replaced. */
const REPLACED = 0.8;

/** Changes the ids in the runs of a model that numbers them. */
export class IdRenumberer {
  readonly #graph: ModelGraph;
  readonly #system: Pick<AnyImplementation, 'expectedResult'>;
  readonly #fields: IdFields;

  constructor(graph: ModelGraph, system: Pick<AnyImplementation, 'idFields' | 'expectedResult'>) {
    this.#graph = graph;
    this.#system = system;
    this.#fields = new IdFields(system.idFields);
  }

  get isNeeded(): boolean {
    return !this.#fields.isEmpty;
  }

  /**
   * Follows `edges` without `size` steps from `at`, and without the steps that refer to what those have made.
   * Without the first creation, the second thing gets the first id, so the steps that refer to it change too.
   */
  without(start: ModelPath, edges: readonly ModelEdge[], at: number, size: number): ModelPath {
    const renamed = new Map<string, Id | undefined>();
    const madeBefore = this.#tracker();
    const madeNow = this.#tracker();
    let path = start;
    for (const [index, original] of edges.entries()) {
      let isRemoved = index >= at && index < at + size;
      const stimulus = this.#fields.mapStimulus(original.stimulus, (id, kind) => {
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

  /**
   * Replaces most unknown ids by ids that the run has made. Payloads are inferred from the model's code, so an id that
   * only `expectedResult` reads would rarely name a record.
   * Every second run keeps its planned states, so that it still reaches its goals.
   */
  withKnownIds(given: GivenValues, planned: ModelPath, { seed, run }: { seed: number; run: number }): ModelPath {
    if (!this.isNeeded) return planned;
    const random = streamOf(seed, `ids ${run}`);
    const madeBy = this.#tracker();
    const known = new Map<string, KindedId>();
    const learn = (ids: readonly KindedId[]) => {
      for (const each of ids) known.set(each.key, each);
    };
    const choose = (id: Id, kind: string) => {
      const others = [...known.values()].filter((each) => each.kind === kind);
      if (known.has(keyOfId(id, kind)) || others.length === 0 || !random.chance(REPLACED)) return id;
      const other = random.pick(random.chance(0.5) ? others.slice(-2) : others).id;
      return typeof id === 'number' && !Number.isNaN(Number(other)) ? Number(other) : other;
    };
    const mayReplace = (original: ModelEdge, other: ModelEdge) =>
      run % 2 === 0
        ? other.decision === original.decision && other.taken.world.key === original.taken.world.key
        : original.isRefused || !other.isRefused;
    let path: ModelPath = { ...planned, edges: [], world: planned.edges[0]?.from ?? planned.world };
    learn(this.#fields.inContext(path.world));
    withPatchedGlobals(() => {
      for (const { stimulus } of planned.edges) {
        const original = this.#graph.step(path.world, stimulus);
        if (!original) continue;
        // A creation may carry the model's new id in its payload.
        learn(this.#fields.inContext(original.taken.seen));
        const changed = this.#fields.mapStimulus(stimulus, choose);
        const other = given.allows(changed, path.world) ? this.#graph.step(path.world, changed) : undefined;
        const edge = other && mayReplace(original, other) ? other : original;
        learn(madeBy(edge));
        path = extendPath(path, edge);
      }
    });
    return path;
  }

  /** Returns a function that takes the steps of a run in order, and lists the ids that each one shows first. */
  #tracker(): (edge: ModelEdge) => KindedId[] {
    const seen = new Set<string>();
    return (edge) => this.#shownBy(edge).filter(({ key }) => !seen.has(key) && seen.add(key));
  }

  /** Lists the ids in a step's effects and result that come neither from its payload nor from the context. */
  readonly #shownBy = memoizeWeak((edge: ModelEdge): readonly KindedId[] => {
    const { from, stimulus, taken } = edge;
    const shown = [...this.#fields.list(dataOfExpectation(taken.seen), [])];
    try {
      if (hasResults(this.#system) && 'send' in stimulus && !stimulus.to) {
        const { value } = expectedOutcome(this.#system, modelStepOf(from, stimulus, taken));
        shown.push(...this.#fields.list(value, pathOfResult(stimulus.send)));
      }
    } catch (error) {
      // A mistake in `expectedResult` is reported if the step is played.
      if (!isSynodError(error, 'ADAPTER_FAILED')) throw error;
    }
    const old = new Set([...this.#fields.inStimulus(stimulus), ...this.#fields.inContext(from)].map(({ key }) => key));
    return shown.filter(({ key }) => !old.has(key));
  });
}
