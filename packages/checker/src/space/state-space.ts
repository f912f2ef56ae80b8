import {
  type Address,
  actorOf,
  assert,
  type CheckConfiguration,
  type Message,
  type NodeView,
  type OperationEvent,
  type Property,
  type Protocol,
  SynodError,
} from '@synod/protocol';
import { isAddress, type NetworkView, type StepProperty } from '@synod/protocol/internal/define';
import {
  checkPropertyKinds,
  conflictOfCrashStop,
  LINEARIZABILITY,
  NO_WARNINGS,
  type Roles,
} from '@synod/protocol/internal/verify';
import type { Engine } from '@synod/statechart';
import { ModelActor } from './actor.ts';
import type { ModelDelivery, StepOutcome } from './actor-state.ts';
import { ActorAudit, type AuditFindings } from './audit.ts';
import { HistorySummaries } from './histories.ts';
import { Inboxes } from './inbox.ts';
import { PairMap } from './pair-map.ts';
import { type KeyPrecision, VariantScope } from './variants.ts';

/**
 * A global state as a vector of numbers, called slots: each actor's state, each actor's inbox, the remaining fault
 * budgets, the requests that were made, and the clients' history if the model has an `object`.
 */
export type StateVector = Int32Array;

/** Copies a state. For so few slots, a loop is faster than `set`. */
export function copyState(from: StateVector, to: StateVector): void {
  for (let slot = 0; slot < from.length; slot++) to[slot] = from[slot] as number;
}

/** A property that a model declares, or that its `object` implies. */
export type ModelProperty = Property | typeof LINEARIZABILITY;

/** A request of the model or the report of a crash, as the numbers of its actor and event. */
interface ModelRequest {
  readonly actor: number;
  readonly event: number;
  readonly once: boolean;
  /** With `crashStop`: the actor whose crash the event reports. */
  readonly down?: number;
}

interface StateSpaceOptions {
  /** The number of steps that an actor caches. Default: no limit. */
  readonly memo?: number;
  readonly engineOf?: ((protocol: Protocol) => Engine) | undefined;
  /** Default `references`. A search with another precision needs a `MergeTest`. */
  readonly precision?: KeyPrecision;
  /** Receives the warnings and the fixed values. Without it, steps are audited only for the property `NO_WARNINGS`. */
  readonly findings?: AuditFindings;
}

/** The fixed structure of a model: its actors, the layout of its state vectors, and its possible partitions. */
export class StateSpace {
  readonly configuration: CheckConfiguration;
  readonly properties: readonly ModelProperty[];
  readonly scope: VariantScope;
  /** Records the fields that the properties read, in the search of a check. */
  readonly fields: AuditFindings['fields'];
  readonly histories: HistorySummaries | undefined;
  readonly actors: readonly ModelActor[];
  readonly inboxes: readonly Inboxes[];
  readonly nodes: readonly string[];
  /** The actors of each node. */
  readonly actorsOf: readonly (readonly number[])[];
  /** For each node, whether it is exempt from crashes and partitions. */
  readonly stable: readonly boolean[];
  /** The requests of the model, then the reports of crashes. */
  readonly requests: readonly ModelRequest[];
  /** For each partition, the nodes on one side. Index 0 means no partition. */
  readonly partitions: readonly (ReadonlySet<string> | undefined)[];
  /** The number of slots in a state vector. The following fields are slot indices. */
  readonly width: number;
  readonly firstInbox: number;
  readonly crashes: number;
  readonly drops: number;
  readonly duplicates: number;
  readonly cuts: number;
  readonly partition: number;
  readonly disks: number;
  readonly firstRequest: number;
  readonly history: number;
  /** Whether a property or an assumption has read the messages in flight. */
  wasInFlightRead = false;
  /** Whether a property or an assumption has read the messages or the partition. */
  wasNetworkRead = false;
  /** Whether a property or `within` has read the network. */
  isNetworkJudged = false;
  /** The step properties that the members violate by starting. Set by `initial`. */
  brokenAtStart: readonly StepProperty[] = [];
  /** Steps with the same messages share one list, which then stays in the processor's cache. */
  readonly #deliveryLists: (readonly ModelDelivery[])[] = [[]];
  /** By list and delivery: the list with that delivery appended. */
  readonly #longerLists = new PairMap();
  readonly #indices = new Map<Address, number>();

  constructor(
    configuration: CheckConfiguration,
    roles: Roles,
    { memo = Number.POSITIVE_INFINITY, engineOf, precision = 'references', findings }: StateSpaceOptions = {},
  ) {
    if (configuration.members.length === 0)
      throw new SynodError('MODEL_INVALID', 'The model has no members; add at least one.');
    checkPropertyKinds(configuration);
    const { crashStop: _unused, ...others } = configuration;
    this.configuration = conflictOfCrashStop(configuration) ? others : configuration;
    this.scope = new VariantScope(precision);
    const { members, network, properties, object, symmetry } = configuration;
    this.properties = object ? [...properties, LINEARIZABILITY] : properties;
    this.histories = object && new HistorySummaries(object, symmetry?.nodes ?? []);
    this.fields = findings?.fields;
    const isAudited = findings !== undefined || properties.includes(NO_WARNINGS);
    const found = findings ?? { warnings: [], fixed: [] };
    const auditOf = isAudited ? (actor: ModelActor) => new ActorAudit(this, actor, found) : undefined;
    this.actors = members.map((member) => {
      const protocol = roles[member.role];
      assert(
        protocol,
        `member ${member.address} has the role "${member.role}", which the specification does not define`,
      );
      assert(isAddress(member.address) && actorOf(member.address), `"${member.address}" is not an address`);
      return new ModelActor(
        member,
        { protocol, engine: engineOf?.(protocol) },
        configuration,
        memo,
        this.scope,
        auditOf,
      );
    });
    for (const [index, { address }] of this.actors.entries()) {
      assert(!this.#indices.has(address), `${address} appears twice among the members`);
      this.#indices.set(address, index);
    }
    const order = network?.order ?? 'unordered';
    const capacity = network?.capacity ?? Number.POSITIVE_INFINITY;
    assert(network?.lossy || capacity === Number.POSITIVE_INFINITY, 'only a lossy network may have a capacity');
    this.inboxes = this.actors.map(
      (actor) => new Inboxes(order, capacity, (event) => actor.event(event).from as string),
    );
    this.nodes = [...new Set(this.actors.map(({ node }) => node))];
    const indices = [...this.actors.keys()];
    this.actorsOf = this.nodes.map((node) => indices.filter((index) => this.actors[index]?.node === node));
    this.stable = this.actorsOf.map((those) => those.some((index) => this.actors[index]?.stable));
    this.partitions = [undefined, ...this.#splits()];
    const requests = (configuration.requests ?? []).map(({ to, event, from, times }) => {
      const actor = this.index(to);
      if (actor === undefined)
        throw new SynodError(
          'MODEL_INVALID',
          `A request is addressed to ${to}, which is not a member; the members are ${members.map((m) => m.address).join(', ')}.`,
        );
      for (const value of Object.values(event)) this.scope.keys.findConstants(value, value);
      return { actor, event: (this.actors[actor] as ModelActor).local(event, from), once: times !== 'always' };
    });
    this.requests = [...requests, ...this.#crashReports()];
    this.firstInbox = this.actors.length;
    const end = 2 * this.actors.length;
    [this.crashes, this.drops, this.duplicates, this.cuts, this.partition] = [end, end + 1, end + 2, end + 3, end + 4];
    this.disks = end + 5;
    this.firstRequest = end + 6;
    this.history = this.firstRequest + Math.ceil(this.requests.length / 30);
    this.width = this.history + (object ? 1 : 0);
  }

  /** Returns the index of an actor, or undefined if the address is outside the model. */
  index(to: Address): number | undefined {
    return this.#indices.get(to);
  }

  /** The state in which every member has just started. */
  initial(): StateVector {
    const { faults } = this.configuration;
    const row = new Int32Array(this.width);
    row[this.crashes] = faults?.crashes ?? 0;
    row[this.drops] = faults?.drops ?? 0;
    row[this.duplicates] = faults?.duplicates ?? 0;
    row[this.cuts] = faults?.partitions ?? 0;
    row[this.disks] = faults?.lostDisks ?? 0;
    const starts = this.actors.map((actor) => actor.start());
    this.brokenAtStart = starts.flatMap(({ broken }) => broken);
    for (const [index, inboxes] of this.inboxes.entries()) row[this.firstInbox + index] = inboxes.empty;
    for (const [index, { next }] of starts.entries()) row[index] = next;
    for (const [index, start] of starts.entries()) {
      if (start.operations) row[this.history] = this.historyAfter(row[this.history] as number, index, start.operations);
      for (const { actor, event } of this.deliveries(index, start)) {
        const slot = this.firstInbox + actor;
        row[slot] = (this.inboxes[actor] as Inboxes).put(row[slot] as number, event);
      }
    }
    return row;
  }

  /** Converts a step's messages to deliveries, omitting those to addresses outside the model. */
  deliveries(sender: number, outcome: StepOutcome): readonly ModelDelivery[] {
    if (outcome.deliveries) return outcome.deliveries;
    const from = (this.actors[sender] as ModelActor).address;
    let list = 0;
    for (const { to, message } of outcome.sends) {
      const actor = this.#indices.get(to);
      if (actor === undefined) continue;
      const event = (this.actors[actor] as ModelActor).message(from, message);
      const longer = this.#longerLists.get(list, event * this.actors.length + actor);
      list = longer >= 0 ? longer : this.#extend(list, { actor, event });
    }
    outcome.deliveries = this.#deliveryLists[list] as readonly ModelDelivery[];
    return outcome.deliveries;
  }

  #extend(list: number, delivery: ModelDelivery): number {
    const longer = this.#deliveryLists.push([...(this.#deliveryLists[list] ?? []), delivery]) - 1;
    return this.#longerLists.add(list, delivery.event * this.actors.length + delivery.actor, longer);
  }

  /** Returns the summary of the clients' history after an actor's events. */
  historyAfter(before: number, index: number, events: readonly OperationEvent[]): number {
    return (this.histories as HistorySummaries).after(before, (this.actors[index] as ModelActor).address, events);
  }

  /** All actors as properties see them. */
  views(row: StateVector): NodeView[] {
    // Once V8 optimises `map`, it returns another kind of array, and every property would be compiled again.
    const views: NodeView[] = [];
    for (let index = 0; index < this.actors.length; index++)
      views.push((this.actors[index] as ModelActor).state(row[index] as number).view);
    return views;
  }

  /** Whether a partition keeps `a` from reaching `b`. */
  cut(row: StateVector, a: string, b: string): boolean {
    const side = this.partitions[row[this.partition] as number];
    return side !== undefined && side.has(a) !== side.has(b) && !this.#isStable(a) && !this.#isStable(b);
  }

  /** Lists the messages in flight. `variants` replace them, in the same order. */
  inFlight(row: StateVector, variants?: readonly Message[]): NetworkView['inFlight'] {
    this.wasInFlightRead = this.wasNetworkRead = true;
    const all: unknown[] = [];
    for (let index = 0; index < this.actors.length; index++) {
      const actor = this.actors[index] as ModelActor;
      for (const id of (this.inboxes[index] as Inboxes).at(row[this.firstInbox + index] as number).all) {
        const { from, message } = actor.event(id);
        all.push({ from, to: actor.address, message: variants?.[all.length] ?? message });
      }
    }
    return all as NetworkView['inFlight'];
  }

  /** With `crashStop`: the event for each member, about each member of another node that may crash. */
  #crashReports(): ModelRequest[] {
    const { configuration, actors } = this;
    if (!configuration.crashStop) return [];
    return actors.flatMap(({ address, node }, down) => {
      const event = this.#isStable(node) ? undefined : configuration.crashStop?.(address);
      if (!event) return [];
      for (const value of Object.values(event)) this.scope.keys.findConstants(value, value);
      return actors.flatMap((each, actor) =>
        each.node === node ? [] : { actor, event: each.local(event), once: true, down },
      );
    });
  }

  #isStable(node: string): boolean {
    return this.stable[this.nodes.indexOf(node)] ?? false;
  }

  /** Lists every split of the nodes into two sides, each as the side without the first node. */
  #splits(): ReadonlySet<string>[] {
    if (!this.configuration.faults?.partitions) return [];
    const movable = this.nodes.filter((_, index) => !this.stable[index]);
    return Array.from(
      { length: 2 ** Math.max(0, movable.length - 1) - 1 },
      (_, bits) => new Set(movable.filter((_, index) => index > 0 && ((bits + 1) >> (index - 1)) & 1)),
    );
  }
}
