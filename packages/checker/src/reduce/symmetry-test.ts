import type { Address, NodeView } from '@synod/protocol';
import type { NetworkView, StepProperty } from '@synod/protocol/internal/define';
import { canonical } from '@synod/protocol/internal/values';
import { type ExternalRequest, NO_WARNINGS } from '@synod/protocol/internal/verify';
import type { ModelActor } from '../space/actor.ts';
import type { StateExpansion } from '../space/expansion.ts';
import { LazyNetworkView } from '../space/network-view.ts';
import { PairMap } from '../space/pair-map.ts';
import type { StateSpace, StateVector } from '../space/state-space.ts';
import { applyRenaming, type StateRenaming } from './renaming.ts';
import { namesAfter, permutations } from './symmetry.ts';

/** With more interchangeable nodes, only the swaps of two are tested. */
const MAX_NODES_IN_ALL_ORDERS = 4;

/** A function of the model that sees all actors. `by` renames what else it gets. */
interface Condition {
  /** Its name in a report. */
  readonly label: string;
  readonly test: (nodes: readonly NodeView[], network: NetworkView, by?: Permutation) => unknown;
  /** Whether the search may call it in this state. Default: always. */
  readonly applies?: (row: StateVector) => boolean;
}

/**
 * Tests that a model's properties, bounds and assumptions have the same results after its interchangeable nodes are
 * renamed. The search evaluates them in only one of the states that differ so.
 */
export class SymmetryTest {
  /** The first function that had another result, such as `the property "Agreement"`. */
  asymmetric: string | undefined;
  readonly isSampled: boolean;
  readonly #space: StateSpace;
  readonly #permutations: readonly Permutation[];
  readonly #conditions: Condition[];
  /** Those of the conditions that have read the network. The others need one test for the same actors. */
  readonly #readers = new Set<Condition>();
  readonly #ofSteps: readonly StepProperty[];
  /** By actor: the pairs of states whose step was tested, and the timers that have a condition. */
  readonly #steps: readonly PairMap[];
  readonly #timers: readonly Set<string>[];

  constructor(space: StateSpace, { nodes, sets }: NonNullable<StateSpace['configuration']['symmetry']>) {
    this.#space = space;
    this.isSampled = nodes.length > MAX_NODES_IN_ALL_ORDERS;
    const same = [...nodes.keys()];
    const swaps = same.flatMap((a) => same.slice(0, a).map((b) => same.with(a, b).with(b, a)));
    this.#permutations = (this.isSampled ? swaps : [...permutations(same)].slice(1)).map(
      (order) => new Permutation(space, namesAfter(space, nodes, order), new Set(sets)),
    );
    this.#conditions = conditionsOf(space);
    this.#ofSteps = space.configuration.properties.filter(
      (each): each is StepProperty => each.kind === 'step' && each !== NO_WARNINGS,
    );
    this.#steps = space.actors.map(() => new PairMap());
    this.#timers = space.actors.map(() => new Set());
  }

  /** Takes each state of the search. `hasNewActors`: no earlier state had the same states of all actors. */
  ofState(row: StateVector, hasNewActors: boolean): void {
    if (this.asymmetric || (!hasNewActors && this.#readers.size === 0)) return;
    if (hasNewActors) this.#addTimers(row);
    const conditions = (hasNewActors ? this.#conditions : [...this.#readers]).filter(
      ({ applies }) => applies?.(row) ?? true,
    );
    if (conditions.length === 0) return;
    const network = new LazyNetworkView(this.#space, row);
    const resultOf = (condition: Condition, nodes: readonly NodeView[], seen: CountingNetwork, by?: Permutation) => {
      const { reads } = seen;
      const result = outcomeOf(() => condition.test(nodes, seen, by));
      if (seen.reads > reads) this.#readers.add(condition);
      return result;
    };
    const views = this.#space.views(row);
    const expected = conditions.map((condition) => resultOf(condition, views, network));
    for (const by of this.#permutations) {
      const nodes = by.views(row);
      const seen = new RenamedNetwork(network, by);
      this.asymmetric ??= conditions.find((each, at) => resultOf(each, nodes, seen, by) !== expected[at])?.label;
    }
  }

  /** Takes each step of the search. Undefined if the model has no property of steps. */
  get ofStep(): ((at: number, step: StateExpansion) => void) | undefined {
    return this.#ofSteps.length > 0 ? (_, step) => this.#testStep(step) : undefined;
  }

  #testStep(step: StateExpansion): void {
    const { actor: index, outcome, kind } = step;
    if (!outcome || outcome.failure !== undefined || kind === 'restart' || kind === 'write') return;
    const before = step.before(index);
    const tested = this.#steps[index] as PairMap;
    if (tested.get(before, outcome.next) >= 0) return;
    tested.add(before, outcome.next, 0);
    const actor = this.#space.actors[index] as ModelActor;
    for (const property of this.#ofSteps) {
      const expected = outcomeOf(() => property.holds(actor.state(before).view, actor.state(outcome.next).view));
      for (const by of this.#permutations)
        if (outcomeOf(() => property.holds(by.view(index, before), by.view(index, outcome.next))) !== expected)
          this.asymmetric ??= labelOf(property);
    }
  }

  /** Adds a condition for each timer that is set for the first time. */
  #addTimers(row: StateVector): void {
    const { timerMayFire } = this.#space.configuration;
    if (!timerMayFire) return;
    for (const [index, actor] of this.#space.actors.entries()) {
      const timersOf = (state: StateVector) => actor.state(state[index] as number).timers;
      const known = this.#timers[index] as Set<string>;
      for (const { id } of timersOf(row)) {
        if (known.has(id)) continue;
        known.add(id);
        this.#conditions.push({
          label: '"timerMayFire"',
          test: (nodes, network, by) =>
            timerMayFire({ actor: by?.of(actor.address) ?? actor.address, id }, nodes, network),
          applies: (state) => timersOf(state).some((timer) => timer.id === id),
        });
      }
    }
  }
}

const labelOf = ({ name }: { readonly name: string }): string => `the property "${name}"`;

/** The conditions that do not depend on timers. */
function conditionsOf(space: StateSpace): Condition[] {
  const { properties, within, requestMayCome, requests = [] } = space.configuration;
  const conditions: Condition[] = properties.flatMap((property) =>
    property.kind === 'step'
      ? []
      : { label: labelOf(property), test: (nodes, network) => property.holds(nodes, network) },
  );
  if (within) conditions.push({ label: '"within"', test: (nodes, network) => within(nodes, network) });
  if (requestMayCome)
    for (const [at, request] of requests.entries()) {
      const index = space.index(request.to) as number;
      conditions.push({
        label: '"requestMayCome"',
        test: (nodes, network, by) => requestMayCome(by?.requests[at] ?? request, nodes, network),
        applies: (row) => (space.actors[index] as ModelActor).state(row[index] as number).up,
      });
    }
  return conditions;
}

/** If a function throws in a state of the search, the search reports it. */
function outcomeOf(test: () => unknown): boolean | 'throws' {
  try {
    return Boolean(test());
  } catch {
    return 'throws';
  }
}

/** One renaming of the nodes, for what the functions of a model see. It adds no state to the search's tables. */
class Permutation {
  /** For each request of the model, the request that it becomes. */
  readonly requests: readonly ExternalRequest[];
  /** The old name of each node. */
  readonly origins: ReadonlyMap<string, string>;
  readonly #space: StateSpace;
  readonly #renaming: StateRenaming;
  /** For each actor, the index of the actor that is renamed to it. */
  readonly #sources: readonly number[];
  /** By actor and state. */
  readonly #views: NodeView[][];

  constructor(space: StateSpace, names: ReadonlyMap<string, string>, sets: ReadonlySet<string>) {
    this.#space = space;
    this.#renaming = { names, sets, shift: 0, ordered: new Set(), known: new WeakMap() };
    this.origins = new Map([...names].map(([from, to]) => [to, from]));
    this.#sources = space.actors.map(
      ({ address }, index) => space.index(this.origins.get(address) as Address) ?? index,
    );
    this.#views = space.actors.map(() => []);
    const { requests = [], requestMayCome } = space.configuration;
    const declared = new Map(requests.map((request) => [canonical(request), request]));
    this.requests = requestMayCome
      ? requests.map((each) => declared.get(canonical(this.of(each))) ?? this.of(each))
      : [];
  }

  of<T>(value: T): T {
    return applyRenaming(value, this.#renaming) as T;
  }

  /** The renamed actors, in the order of the members. */
  views(row: StateVector): NodeView[] {
    const views: NodeView[] = [];
    for (const index of this.#sources) views.push(this.view(index, row[index] as number));
    return views;
  }

  view(index: number, state: number): NodeView {
    const known = this.#views[index] as NodeView[];
    if (known[state]) return known[state];
    const { node, actor, role, up, value, context } = (this.#space.actors[index] as ModelActor).state(state).view;
    known[state] = { node: this.of(node), actor: this.of(actor), role, up, value, context: this.of(context) };
    return known[state];
  }
}

type CountingNetwork = NetworkView & { readonly reads: number };

class RenamedNetwork implements CountingNetwork {
  reads = 0;
  readonly #network: NetworkView;
  readonly #by: Permutation;
  #inFlight: NetworkView['inFlight'] | undefined;

  constructor(network: NetworkView, by: Permutation) {
    this.#network = network;
    this.#by = by;
  }

  get inFlight(): NetworkView['inFlight'] {
    const by = this.#by;
    this.reads++;
    this.#inFlight ??= this.#network.inFlight.map(({ from, to, message }) => ({
      from: by.of(from),
      to: by.of(to),
      message: by.of(message),
    }));
    return this.#inFlight;
  }

  get connected(): NetworkView['connected'] {
    const { connected } = this.#network;
    const { origins } = this.#by;
    this.reads++;
    return (a, b) => connected(origins.get(a) ?? a, origins.get(b) ?? b);
  }
}
