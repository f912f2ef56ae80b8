import { type ActionKind, ALL_MESSAGES, EVENTS_PER_ACTOR, fairnessIdOf, NO_FAIRNESS } from './action.ts';
import type { ModelActor } from './actor.ts';
import type { ModelDelivery, ModelTimer, StepOutcome } from './actor-state.ts';
import { Assumptions } from './assumptions.ts';
import type { Inboxes } from './inbox.ts';
import { LazyLoss } from './lazy-loss.ts';
import type { StateSpace, StateVector } from './state-space.ts';

/**
 * Enumerates the successors of a state. One instance serves a whole search: during `visit`, its fields describe the
 * action, and `slots` and `values` list the changes to the state.
 */
export class StateExpansion {
  kind: ActionKind = 'deliver';
  actor = 0;
  /** The number of the event, of the partition, or of the node that crashes, loses its disk or restarts. */
  event = 0;
  /** For `cutShort`: a bit mask of the messages sent before the crash. */
  sent = 0;
  /** The action's id for fairness: an action that stays enabled must eventually happen. */
  fair = NO_FAIRNESS;
  outcome: StepOutcome | undefined;
  /** The number of steps so far that changed nothing. `visit` is not called for them. */
  idle = 0;
  count = 0;
  readonly slots: Int32Array;
  readonly values: Int32Array;
  readonly #space: StateSpace;
  /** Whether delivered messages stay in the network and can arrive again. */
  readonly #keeps: boolean;
  readonly #lazyLoss: LazyLoss | undefined;
  readonly #assumptions: Assumptions;
  #row: StateVector = new Int32Array();
  /** The state vector index that tracks the current request, and its value after the request. */
  readonly #request = { slot: 0, used: 0 };
  #visit: () => void = () => {};

  /**
   * With `losesLazily`, there is no action `drop`: a step that overfills an inbox is visited once for each way to make
   * room.
   */
  constructor(space: StateSpace, losesLazily = false) {
    this.#lazyLoss = losesLazily ? new LazyLoss(space, (slot, inbox) => this.#set(slot, inbox)) : undefined;
    this.#space = space;
    this.#assumptions = new Assumptions(space);
    this.#keeps = space.configuration.network?.order === 'duplicating';
    this.slots = new Int32Array(space.width + 1);
    this.values = new Int32Array(space.width + 1);
  }

  /** Calls `visit` for each enabled action of the state `row`. For `combination`, see `Assumptions`. */
  each(row: StateVector, visit: () => void, combination = -1): void {
    this.#row = row;
    this.#visit = this.#lazyLoss ? () => this.#lazyLoss?.each(visit) : visit;
    this.#assumptions.enter(row, combination);
    const { actors, configuration } = this.#space;
    for (let index = 0; index < actors.length; index++) this.#ofActor(index, actors[index] as ModelActor);
    this.#ofRequests();
    if (!configuration.faults) return;
    this.#ofNodes();
    this.#ofPartitions();
  }

  /** Whether the action is a crash, a lost disk, a partition, or a message that the network loses or duplicates. */
  get isFault(): boolean {
    return this.fair === NO_FAIRNESS && this.kind !== 'request';
  }

  /** With lazy loss: whether the action loses a message for lack of room. */
  get losesMessage(): boolean {
    return this.#lazyLoss?.isOverfull ?? false;
  }

  get changesState(): boolean {
    for (let at = 0; at < this.count; at++) if (this.#row[this.slots[at] as number] !== this.values[at]) return true;
    return false;
  }

  /** Returns a slot's value before the action. */
  before(slot: number): number {
    return this.#row[slot] as number;
  }

  #ofActor(index: number, actor: ModelActor): void {
    const { firstInbox, inboxes, configuration, drops, duplicates, partition } = this.#space;
    const row = this.#row;
    const state = actor.state(row[index] as number);
    const inbox = (inboxes[index] as Inboxes).at(row[firstInbox + index] as number);
    const lossy = configuration.network?.lossy ?? false;
    for (let at = 0; at < inbox.next.length; at++) {
      const event = inbox.next[at] as number;
      const isCut = row[partition] !== 0 && this.#isCut(actor, event);
      if (!isCut) {
        if (state.up) this.#step('deliver', index, actor, event, true);
        else this.#lose('lose', index, event);
      }
      if (lossy ? !this.#lazyLoss : (row[drops] as number) > 0) this.#lose('drop', index, event);
      if (!isCut && state.up && (row[duplicates] as number) > 0) this.#step('duplicate', index, actor, event, false);
    }
    for (let at = 0; at < state.timers.length; at++) {
      const { id, event } = state.timers[at] as ModelTimer;
      if (this.#assumptions.allowsTimer(actor.address, id)) this.#step('timer', index, actor, event, true);
    }
    if (actor.written !== undefined && state.unwritten.length > 0)
      this.#step('write', index, actor, actor.written, true);
  }

  #isCut(actor: ModelActor, event: number): boolean {
    const from = actor.event(event).from as string;
    return this.#space.cut(this.#row, from.slice(from.lastIndexOf('@') + 1), actor.node);
  }

  #ofRequests(): void {
    const { requests, firstRequest, actors } = this.#space;
    for (let index = 0; index < requests.length; index++) {
      const { actor: to, event, once, down } = requests[index] as (typeof requests)[number];
      const actor = actors[to] as ModelActor;
      if (!actor.state(this.#row[to] as number).up) continue;
      const slot = firstRequest + Math.floor(index / 30);
      const used = (this.#row[slot] as number) | (1 << (index % 30));
      if (once && used === this.#row[slot]) continue;
      if (!(down === undefined ? this.#assumptions.allowsRequest(index) : this.#isDetectable(down, to))) continue;
      this.#request.slot = slot;
      this.#request.used = once ? used : (this.#row[slot] as number);
      this.#step('request', to, actor, event, once);
    }
  }

  /** Whether an actor is down, and none of its messages is still on the way to the actor `by`. */
  #isDetectable(down: number, by: number): boolean {
    const { actors, inboxes, firstInbox } = this.#space;
    const crashed = actors[down] as ModelActor;
    if (crashed.state(this.#row[down] as number).up) return false;
    const { all } = (inboxes[by] as Inboxes).at(this.#row[firstInbox + by] as number);
    return all.every((event) => (actors[by] as ModelActor).event(event).from !== crashed.address);
  }

  #step(kind: ActionKind, index: number, actor: ModelActor, event: number, fair: boolean): void {
    const outcome = actor.step(this.#row[index] as number, event);
    // In a duplicating network, most deliveries change nothing.
    if (outcome.isIdle && outcome.next === this.#row[index] && this.#changesOnlyActor(kind)) {
      this.idle++;
      return;
    }
    this.#begin(kind, index, event, fair ? fairnessIdOf(index, event) : NO_FAIRNESS);
    this.#arrive(kind, index, event);
    this.outcome = outcome;
    this.#set(index, outcome.next);
    this.#send(index, outcome, ALL_MESSAGES);
    this.#visit();
    if (this.#row[this.#space.crashes] === 0) return;
    const { stable, nodes } = this.#space;
    const node = nodes.indexOf(actor.node);
    if (stable[node] || outcome.failure !== undefined) return;
    const count = this.#space.deliveries(index, outcome).length;
    // A node may crash after sending any prefix of the step's messages. Interchangeable nodes have no order, so with
    // symmetry try any subset.
    if (this.#space.configuration.symmetry === undefined)
      for (let sent = 0; sent < count; sent++) this.#cutShort(kind, index, event, outcome, 2 ** sent - 1, node);
    else for (let sent = 0; sent < 2 ** count - 1; sent++) this.#cutShort(kind, index, event, outcome, sent, node);
  }

  /**
   * Whether the event is still available after it is handled: a message in a duplicating network, or a repeatable
   * request.
   */
  #changesOnlyActor(kind: ActionKind): boolean {
    return kind === 'deliver'
      ? this.#keeps
      : kind === 'request' && this.#request.used === this.#row[this.#request.slot];
  }

  /** Consumes the step's cause: the message, the request, or one of the allowed duplicates. */
  #arrive(kind: ActionKind, index: number, event: number): void {
    const { firstInbox, inboxes, duplicates } = this.#space;
    const slot = firstInbox + index;
    if (kind === 'deliver') this.#set(slot, (inboxes[index] as Inboxes).take(this.#row[slot] as number, event));
    else if (kind === 'request') this.#set(this.#request.slot, this.#request.used);
    else if (kind === 'duplicate') this.#set(duplicates, (this.#row[duplicates] as number) - 1);
  }

  /** Visits a crash within a step: the writes are durable, but only the messages in `sent` were sent. */
  #cutShort(kind: ActionKind, index: number, event: number, outcome: StepOutcome, sent: number, node: number): void {
    this.#begin('cutShort', index, event, NO_FAIRNESS);
    this.sent = sent;
    this.outcome = outcome;
    this.#arrive(kind, index, event);
    this.#set(index, outcome.next);
    this.#send(index, outcome, sent);
    this.#crash(node);
    this.#visit();
  }

  #send(index: number, outcome: StepOutcome, which: number): void {
    const { firstInbox, inboxes, history } = this.#space;
    if (outcome.operations) this.#set(history, this.#space.historyAfter(this.#get(history), index, outcome.operations));
    const deliveries = outcome.deliveries ?? this.#space.deliveries(index, outcome);
    for (let at = 0; at < deliveries.length; at++) {
      if (((which >> at) & 1) === 0) continue;
      const { actor, event } = deliveries[at] as ModelDelivery;
      const slot = firstInbox + actor;
      if (this.#lazyLoss) this.#lazyLoss.put(actor, this.#get(slot), event);
      else this.#set(slot, (inboxes[actor] as Inboxes).put(this.#get(slot), event));
    }
  }

  /** A message is lost: by the network, or because its receiver is down. */
  #lose(kind: 'drop' | 'lose', index: number, event: number): void {
    const { firstInbox, inboxes, drops, configuration } = this.#space;
    const slot = firstInbox + index;
    this.#begin(kind, index, event, kind === 'lose' ? fairnessIdOf(index, event) : NO_FAIRNESS);
    const inbox = inboxes[index] as Inboxes;
    this.#set(
      slot,
      kind === 'drop' ? inbox.remove(this.#row[slot] as number, event) : inbox.take(this.#row[slot] as number, event),
    );
    if (kind === 'drop' && !configuration.network?.lossy) this.#set(drops, (this.#row[drops] as number) - 1);
    this.#visit();
  }

  #ofNodes(): void {
    const { nodes, actorsOf, actors, crashes, disks, configuration } = this.#space;
    const restarts = !configuration.crashStop && (configuration.faults?.restarts ?? true);
    for (let node = 0; node < nodes.length; node++) {
      if (this.#space.stable[node]) continue;
      const first = actorsOf[node]?.[0] as number;
      const up = (actors[first] as ModelActor).state(this.#row[first] as number).up;
      if (up && (this.#row[crashes] as number) > 0) {
        this.#begin('crash', first, node, NO_FAIRNESS);
        this.#crash(node);
        this.#visit();
      } else if (!up && restarts) this.#restart(node, first);
      if (up && (this.#row[disks] as number) > 0) this.#loseDisk(node, first);
    }
  }

  #loseDisk(node: number, first: number): void {
    const { actorsOf, actors, disks } = this.#space;
    this.#begin('loseDisk', first, node, NO_FAIRNESS);
    for (const index of actorsOf[node] ?? []) this.#set(index, (actors[index] as ModelActor).down({}));
    this.#set(disks, (this.#row[disks] as number) - 1);
    this.#visit();
  }

  #crash(node: number): void {
    const { actorsOf, actors, crashes } = this.#space;
    for (const index of actorsOf[node] ?? []) this.#set(index, (actors[index] as ModelActor).crashed(this.#get(index)));
    this.#set(crashes, (this.#row[crashes] as number) - 1);
  }

  #restart(node: number, first: number): void {
    const { actorsOf, actors } = this.#space;
    this.#begin('restart', first, node, (actors.length + node) * EVENTS_PER_ACTOR);
    for (const index of actorsOf[node] ?? []) {
      const actor = actors[index] as ModelActor;
      const start: StepOutcome = actor.restart(this.#row[index] as number);
      this.#set(index, start.next);
      this.#send(index, start, ALL_MESSAGES);
      if (start.failure !== undefined) this.outcome = start;
      else if (start.broken.length > 0) this.outcome ??= start;
    }
    this.#visit();
  }

  #ofPartitions(): void {
    const { partitions, partition, cuts, actors } = this.#space;
    if (this.#row[partition] !== 0) {
      this.#begin('heal', 0, 0, actors.length * 2 * EVENTS_PER_ACTOR);
      this.#set(partition, 0);
      this.#visit();
    } else if ((this.#row[cuts] as number) > 0) {
      for (let number = 1; number < partitions.length; number++) {
        this.#begin('partition', 0, number, NO_FAIRNESS);
        this.#set(partition, number);
        this.#set(cuts, (this.#row[cuts] as number) - 1);
        this.#visit();
      }
    }
  }

  #begin(kind: ActionKind, actor: number, event: number, fair: number): void {
    this.kind = kind;
    this.actor = actor;
    this.event = event;
    this.sent = 0;
    this.fair = fair;
    this.outcome = undefined;
    this.count = 0;
    this.#lazyLoss?.clear();
  }

  #get(slot: number): number {
    for (let at = 0; at < this.count; at++) if (this.slots[at] === slot) return this.values[at] as number;
    return this.#row[slot] as number;
  }

  #set(slot: number, value: number): void {
    for (let at = 0; at < this.count; at++) {
      if (this.slots[at] !== slot) continue;
      this.values[at] = value;
      return;
    }
    this.slots[this.count] = slot;
    this.values[this.count++] = value;
  }
}
