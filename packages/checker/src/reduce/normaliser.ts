import { type CheckConfiguration, SynodError } from '@synod/protocol';
import { fingerprint } from '../search/fingerprint.ts';
import { successorState } from '../search/path.ts';
import type { NormaliseState } from '../search/search.ts';
import { VisitedStates } from '../search/visited.ts';
import { StateExpansion } from '../space/expansion.ts';
import { copyState, type StateSpace, type StateVector } from '../space/state-space.ts';
import { OrderReduction } from './order.ts';
import type { StateSpaceReductions } from './sound-reductions.ts';
import { StaleReduction } from './stale.ts';
import { SymmetryReduction } from './symmetry.ts';

/** One in this many states is checked to have the same successors as its normal form. */
const SAMPLE = 64;

/** Maps each state to the representative of its equivalence class: its normal form. */
export class Normaliser {
  readonly #symmetry: SymmetryReduction | undefined;
  readonly #order: OrderReduction | undefined;
  readonly #stale: StaleReduction | undefined;
  readonly #expansion: StateExpansion;
  readonly #given: StateVector;
  readonly #compared = new VisitedStates(0);
  /**
   * Whether the `ordered` reduction merged states with different successors. If so, the search proves nothing, and
   * its counterexamples must be verified.
   */
  isApproximate = false;

  constructor(space: StateSpace, use: StateSpaceReductions) {
    const { symmetry, stale, ordered } = space.configuration;
    const sets = new Set(symmetry?.sets);
    this.#symmetry = use.symmetry && symmetry ? new SymmetryReduction(space, symmetry.nodes, sets) : undefined;
    this.#order = ordered ? new OrderReduction(space, new Set(ordered), sets) : undefined;
    this.#stale = use.stale && stale ? new StaleReduction(space, stale) : undefined;
    this.#expansion = new StateExpansion(space);
    this.#given = new Int32Array(space.width);
    validate(space.configuration);
  }

  /** The function that normalises a state, or undefined if no reduction applies. */
  get normalise(): NormaliseState | undefined {
    return this.#symmetry || this.#order || this.#stale ? this.#normalise.bind(this) : undefined;
  }

  get isOrdered(): boolean {
    return this.#order !== undefined;
  }

  #normalise(row: StateVector, parent?: StateVector): void {
    this.#stale?.prune(row, parent);
    if (!this.#order && !this.#symmetry) return;
    copyState(row, this.#given);
    this.#rename(row);
    let slot = 0;
    while (slot < row.length && row[slot] === this.#given[slot]) slot++;
    if (!parent || slot === row.length || (fingerprint(row)[0] & (SAMPLE - 1)) !== 0) return;
    const [low, high] = fingerprint(this.#given);
    if (this.#compared.find(low, high) >= 0) return;
    this.#compared.add(low, high, this.#given);
    this.#compare(this.#given.slice(), row);
  }

  #rename(row: StateVector): void {
    this.#order?.normalise(row);
    this.#symmetry?.normalise(row);
  }

  /** Checks that a state and its normal form have the same successors, up to renaming. */
  #compare(given: StateVector, normal: StateVector): void {
    const a = this.#successors(given);
    const b = this.#successors(normal);
    if (a.size === b.size && [...a].every((each) => b.has(each))) return;
    if (!this.#symmetry) {
      this.isApproximate = true;
      return;
    }
    throw new SynodError(
      'MODEL_INVALID',
      'The nodes in "symmetry" are not interchangeable: the model behaves differently after two of them are swapped. A machine, an assumption or a bound may depend on their names or their order. Add lists of nodes whose order does not matter to "sets", or remove "symmetry".',
    );
  }

  #successors(row: StateVector): ReadonlySet<string> {
    const found = new Set<string>();
    this.#expansion.each(row, () => {
      if (this.#expansion.outcome?.failure !== undefined) return found.add('failure');
      const next = successorState(row, this.#expansion);
      this.#stale?.prune(next);
      this.#rename(next);
      return found.add(fingerprint(next).join());
    });
    return found;
  }
}

function validate({ symmetry, stale, ordered, timerMayFire, faults, object, network }: CheckConfiguration): void {
  const refuse = (what: string) => {
    throw new SynodError('MODEL_INVALID', what);
  };
  if (stale && timerMayFire && (faults?.partitions ?? 0) > 0)
    refuse(
      '"stale" cannot be combined with "timerMayFire" and partitions, because it could remove a message that a partition delays; remove "stale".',
    );
  if (symmetry && symmetry.nodes.length < 2) refuse('"symmetry" needs at least two nodes; add nodes, or remove it.');
  if (ordered && object)
    refuse(
      '"ordered" cannot be combined with "object", because it could change numbers that clients have seen; bound them with "within".',
    );
  if (network?.lazyLoss && (network.order !== 'unordered' || network.capacity === undefined))
    refuse('"lazyLoss" needs an unordered, lossy network with a "capacity"; change the network, or remove "lazyLoss".');
  if (ordered?.length === 0) refuse('"ordered" is empty; name at least one field, or remove it.');
}
