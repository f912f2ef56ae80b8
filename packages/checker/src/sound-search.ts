import { type CheckConfiguration, isSynodError, SynodError } from '@synod/protocol';
import { canonical } from '@synod/protocol/internal/values';
import { addWarning, isAccepted, type Roles } from '@synod/protocol/internal/verify';
import type { CheckOptions } from './options.ts';
import { Normaliser } from './reduce/normaliser.ts';
import { isLiveness, type StateSpaceReductions, soundReductions } from './reduce/sound-reductions.ts';
import { SymmetryTest } from './reduce/symmetry-test.ts';
import { StateSearch } from './search/search.ts';
import { RandomWalk } from './search/walk.ts';
import type { AuditFindings } from './space/audit.ts';
import { StateSpace, type StateVector } from './space/state-space.ts';
import type { KeyPrecision } from './space/variants.ts';
import { MergeTest } from './variants/merge-test.ts';

/** The number of states to expand, or of variants to compare, between two checks of the limits. */
const SLICE = 2_000;

/** Runs a search, and starts it again whenever a reduction or a merge of variants turns out to be unsound. */
export class SoundSearch {
  space: StateSpace;
  normaliser!: Normaliser;
  runner!: StateSearch | RandomWalk;
  /** The work of the searches that were given up. `distinct` is the largest number that one has reached. */
  readonly abandoned = { searches: 0, states: 0, machineSteps: 0, faults: 0, distinct: 0 };
  readonly #findings: AuditFindings;
  #options: CheckOptions;
  readonly #spaceOf: (precision: KeyPrecision) => StateSpace;
  #reductions!: StateSpaceReductions;
  #merges!: MergeTest;
  #symmetry: SymmetryTest | undefined;
  /** The rest of a test of the merges. The search waits for it. */
  #comparisons: Iterator<boolean> | undefined;
  /** The number of violations at the last test; −1 before the first. */
  #tested = -1;
  #isExhausted = false;

  constructor(configuration: CheckConfiguration, roles: Roles, options: CheckOptions, findings: AuditFindings) {
    const { memo = 1_000_000, engineOf, order } = options;
    this.#options = options;
    this.#findings = findings;
    this.#spaceOf = (precision) => new StateSpace(configuration, roles, { memo, engineOf, precision, findings });
    this.space = this.#spaceOf(order === 'walk' ? 'references' : 'value');
    this.#start();
  }

  /** Whether the findings are still being tested. */
  get isTesting(): boolean {
    return this.#comparisons !== undefined;
  }

  /** Whether the symmetry of the properties is tested for only some orders of the nodes. */
  get isSymmetrySampled(): boolean {
    return this.#symmetry?.isSampled ?? false;
  }

  get bytes(): number {
    return this.runner.bytes + this.#merges.bytes;
  }

  get violations(): number {
    const found = this.runner instanceof RandomWalk ? this.runner.paths : this.runner.findings;
    return [...found.keys()].filter((sought) => sought === 'assertions' || sought.kind !== 'sometimes').length;
  }

  /** Does one slice of the work. Returns false if none is left. */
  advance(): boolean {
    for (let isFirst = true; ; isFirst = false) {
      try {
        if (!isFirst) this.#start();
        if (!this.isTesting) this.#expand();
        if (this.#dropsSymmetry()) continue;
        if (!this.#passes(SLICE)) this.#refine();
        else if (this.#isSound()) return this.isTesting || !this.#isExhausted;
      } catch (error) {
        if (!this.#dropsSymmetry() && this.#isSound()) this.#recover(error);
      }
    }
  }

  #start(): void {
    const { space } = this;
    const { order = 'breadth', exact = false, seed = 1, maxDepth } = this.#options;
    const liveness = space.properties.find(isLiveness);
    if (liveness && order === 'depth')
      throw new SynodError(
        'CHECK_OPTIONS',
        `The depth-first search does not support "${liveness.kind}" properties; use the breadth-first search.`,
      );
    this.#reductions = soundReductions(space, this.#options);
    this.#merges = new MergeTest(space, this.#reductions.symmetry);
    this.#comparisons = undefined;
    this.#tested = -1;
    this.normaliser = new Normaliser(space, this.#reductions);
    const reductions = { normalise: this.normaliser.normalise, losesLazily: this.#reductions.lazyLoss };
    const { symmetry } = space.configuration;
    this.#symmetry = this.#reductions.symmetry && symmetry ? new SymmetryTest(space, symmetry) : undefined;
    const watch = this.#symmetry?.ofStep;
    const tests = { onState: this.#onState, ...(watch && { watch }) };
    const graph = liveness !== undefined;
    const abandoned: StateSearch | RandomWalk | undefined = this.runner;
    this.runner =
      order === 'walk'
        ? new RandomWalk(space, { seed, maxDepth: maxDepth ?? 1_000 })
        : new StateSearch(space, { order, exact, graph, maxDepth, ...tests, ...reductions });
    if (abandoned) this.#count(abandoned);
  }

  readonly #onState = (row: StateVector, hasNewActors: boolean): void => {
    this.#merges.record(row, hasNewActors);
    this.#symmetry?.ofState(row, hasNewActors);
  };

  #count({ states, counts, distinct }: StateSearch | RandomWalk): void {
    const { abandoned } = this;
    abandoned.searches++;
    abandoned.states += states;
    abandoned.machineSteps += counts.machineSteps;
    abandoned.faults += counts.faults;
    abandoned.distinct = Math.max(abandoned.distinct, distinct);
  }

  /** The merges are tested after the first slice, after each violation, and at the end. */
  #expand(): void {
    let count = 0;
    while (count < SLICE && !this.#symmetry?.asymmetric && this.runner.advance()) count++;
    this.#isExhausted = count < SLICE;
    if (this.#isExhausted || this.violations > this.#tested) this.#comparisons = this.#merges.comparisons();
    this.#tested = this.violations;
  }

  /** Continues the test of the merges, if one is running. */
  #passes(comparisons: number): boolean {
    try {
      for (let count = 0; this.#comparisons && count < comparisons; count++) {
        const { done, value } = this.#comparisons.next();
        if (done) this.#comparisons = undefined;
        else if (!value) return false;
      }
      return true;
    } catch {
      // Only a variant throws. If a run reaches it, the next search reports the error.
      return false;
    }
  }

  #isSound(): boolean {
    const sound = soundReductions(this.space, this.#options);
    return !this.#merges.lacksStates && canonical(this.#reductions) === canonical(sound);
  }

  /** Gives up `symmetry` if a function of the model tells the nodes apart. Returns whether it did. */
  #dropsSymmetry(): boolean {
    const asymmetric = this.#symmetry?.asymmetric;
    if (asymmetric) this.#withoutSymmetry(`${asymmetric} tells its nodes apart`);
    return asymmetric !== undefined;
  }

  #withoutSymmetry(why: string): void {
    const message = `"symmetry" of the model was not used, because ${why}; the verdicts come from a search without it.`;
    const warning = { code: 'SETTING_UNUSED', subject: 'symmetry', message };
    if (!isAccepted(this.space.configuration, warning)) addWarning(this.#findings.warnings, warning);
    this.#symmetry = undefined;
    this.#options = { ...this.#options, symmetry: false };
    this.space = this.#spaceOf('value');
  }

  #refine(): void {
    this.space = this.#spaceOf(this.space.scope.precision === 'value' ? 'contents' : 'references');
  }

  /** Rethrows an error, unless the keys of the states may have caused it. */
  #recover(error: unknown): void {
    this.#comparisons = this.#merges.comparisons();
    if (!this.#passes(Number.POSITIVE_INFINITY)) return this.#refine();
    // Nodes that are interchangeable by value may list each other in different orders.
    const isRefined = this.space.scope.precision !== 'value';
    if (!isRefined || !this.#reductions.symmetry || !isSynodError(error, 'MODEL_INVALID')) throw error;
    this.#withoutSymmetry('the order of keys or the sharing of objects tells its nodes apart');
  }
}
