import type { Message, NodeView } from '@synod/protocol';
import type { NetworkView } from '@synod/protocol/internal';
import type { ActorEvent, ActorState } from '../space/actor-state.ts';
import type { Inboxes } from '../space/inbox.ts';
import { LazyNetworkView } from '../space/network-view.ts';
import type { StateSpace, StateVector } from '../space/state-space.ts';
import { ReadFields } from './read-fields.ts';

type Condition = (nodes: readonly NodeView[], network: NetworkView) => boolean;

/** With `symmetry`, a state with more combinations of variants than this is tested with one variant at a time. */
const MAX_COMBINATIONS = 256;

/** Tests that a model's properties, bounds and assumptions have the same results for all variants of a state. */
export class ConditionComparison {
  readonly #space: StateSpace;
  readonly #maxCombinations: number;
  readonly #ofAllStates: readonly Condition[];
  readonly #contexts: ReadFields<ActorState>;
  /** For the conditions that read the network. They are tested in more states, and usually read fewer fields. */
  readonly #contextsWithNetwork: ReadFields<ActorState>;
  readonly #messages: ReadFields<ActorEvent>;
  /** By the states of the actors: the conditions that read the network. The others need only one test. */
  readonly #ofNetwork = new Map<string, readonly Condition[]>();

  constructor(space: StateSpace, isSymmetric: boolean) {
    this.#space = space;
    this.#maxCombinations = isSymmetric ? MAX_COMBINATIONS : Number.POSITIVE_INFINITY;
    const { properties, within } = space.configuration;
    this.#ofAllStates = properties
      .flatMap((each) => (each.kind === 'step' ? [] : [each.holds.bind(each), each.when?.bind(each)]))
      .concat(within)
      .filter((each) => each !== undefined);
    this.#contexts = new ReadFields(space.scope.keys, ({ view }) => view.context as object);
    this.#contextsWithNetwork = new ReadFields(space.scope.keys, ({ view }) => view.context as object);
    this.#messages = new ReadFields(space.scope.keys, ({ message }) => message as Message);
  }

  /** Yields for each combination of variants whether its results are those of the others. */
  *compare(row: StateVector): Generator<boolean> {
    const { actors, firstInbox, wasInFlightRead, wasNetworkRead } = this.#space;
    const states = actors.map((actor, index) => actor.states.groups.at(row[index] as number).variants);
    const events = wasInFlightRead ? this.#inFlight(row) : [];
    if (!states.some(hasSeveral) && !events.some(hasSeveral)) return;
    const key = wasNetworkRead ? row.subarray(0, firstInbox).join() : '';
    const conditions = this.#ofNetwork.get(key) ?? this.#conditionsOf(row);
    const contexts = this.#ofNetwork.has(key) ? this.#contextsWithNetwork : this.#contexts;
    const readers = new Set<Condition>();
    let expected: string | undefined;
    for (let version = -1; conditions.length > 0 && version < contexts.version + this.#messages.version; ) {
      version = contexts.version + this.#messages.version;
      const choices = states.map((each) => contexts.distinct(each));
      for (const each of events) choices.push(this.#messages.distinct(each));
      const isSampled = countOf(choices) > this.#maxCombinations;
      this.#space.scope.isSampled ||= isSampled;
      for (const records of isSampled ? oneAtATime(choices) : combinations(choices)) {
        const results = this.#evaluate(conditions, row, records, readers);
        expected ??= results;
        yield results === expected && !results.includes('!');
      }
    }
    if (wasNetworkRead) this.#ofNetwork.set(key, [...readers]);
  }

  /** `records` are the contexts, then the messages in flight. Adds the conditions that read the network to `readers`. */
  #evaluate(
    conditions: readonly Condition[],
    row: StateVector,
    records: readonly object[],
    readers: Set<Condition>,
  ): string {
    const views = this.#space.actors.map((each, at) => {
      const { node, actor, role, up, value } = each.state(row[at] as number).view;
      return { node, actor, role, up, value, context: records[at] };
    });
    const network = new LazyNetworkView(this.#space, row, records.slice(views.length) as Message[]);
    let results = '';
    for (const condition of conditions) {
      const { reads } = network;
      try {
        results += condition(views, network) ? '1' : '0';
      } catch {
        // A condition may throw for a proxy, or in a state in which the search never called it.
        results += this.#throwsInSearch(condition, row) ? '-' : '!';
      }
      if (network.reads > reads) readers.add(condition);
    }
    return results;
  }

  #throwsInSearch(condition: Condition, row: StateVector): boolean {
    try {
      condition(this.#space.views(row), new LazyNetworkView(this.#space, row));
      return false;
    } catch {
      return true;
    }
  }

  #inFlight(row: StateVector): (readonly ActorEvent[])[] {
    const { actors, inboxes, firstInbox } = this.#space;
    const all = [];
    for (const [index, { events }] of actors.entries())
      for (const id of (inboxes[index] as Inboxes).at(row[firstInbox + index] as number).all)
        all.push(events.groups.at(id).variants);
    return all;
  }

  #conditionsOf(row: StateVector): readonly Condition[] {
    const { timerMayFire, requestMayCome, requests = [] } = this.#space.configuration;
    const conditions = [...this.#ofAllStates];
    if (requestMayCome)
      for (const each of requests) conditions.push((nodes, network) => requestMayCome(each, nodes, network));
    if (timerMayFire)
      for (const [index, actor] of this.#space.actors.entries())
        for (const { id } of actor.state(row[index] as number).timers)
          conditions.push((nodes, network) => timerMayFire({ actor: actor.address, id }, nodes, network));
    return conditions;
  }
}

const hasSeveral = (items: readonly unknown[]): boolean => items.length > 1;

type Lists = readonly (readonly object[])[];

const countOf = (lists: Lists): number => lists.reduce((product, { length }) => product * length, 1);

function* oneAtATime(lists: Lists): Generator<readonly object[]> {
  const firsts = lists.map((list) => list[0] as object);
  for (const [at, list] of lists.entries()) for (const item of list) yield firsts.with(at, item);
}

/** Yields each way to choose one item from every list. */
function* combinations(lists: Lists): Generator<readonly object[]> {
  const count = countOf(lists);
  for (let number = 0; number < count; number++) {
    let rest = number;
    yield lists.map((list) => {
      const item = list[rest % list.length] as object;
      rest = Math.floor(rest / list.length);
      return item;
    });
  }
}
