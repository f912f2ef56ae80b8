import { type Address, SynodError } from '@synod/protocol';
import { canonical } from '@synod/protocol/internal/values';
import type { ModelActor } from '../space/actor.ts';
import type { ActorEvent, ActorState } from '../space/actor-state.ts';
import type { Inboxes } from '../space/inbox.ts';
import type { StateSpace, StateVector } from '../space/state-space.ts';
import { applyRenaming, type StateRenaming } from './renaming.ts';

/** Caches shared by the renamers of all permutations, so that each equivalent state of an actor is built only once. */
export interface RenamerGroup {
  /** By actor and state: the state that it was first renamed from. */
  readonly origins: { readonly index: number; readonly id: number; readonly renamer: StateRenamer }[][];
  /** Returns the renamer that has the effect of `first` and then `second`. */
  compose(first: StateRenamer, second: StateRenamer): StateRenamer;
}

/** Applies a renaming to global states. Results are cached per actor state, event and inbox. */
export class StateRenamer {
  readonly #space: StateSpace;
  readonly #renaming: StateRenaming;
  /** For each actor, the index of the actor that it is renamed to. */
  readonly #targets: readonly number[];
  readonly #partitions: readonly number[];
  readonly #requests: readonly number[];
  readonly #states: number[][];
  readonly #events: number[][];
  readonly #inboxes: number[][];
  readonly #group: RenamerGroup | undefined;
  /** For each actor, the function that renames a variant of its state. */
  readonly #ofVariants: readonly ((state: ActorState) => number)[];

  constructor(space: StateSpace, renaming: StateRenaming, group?: RenamerGroup) {
    this.#group = group;
    this.#space = space;
    this.#ofVariants = space.actors.map((_, index) => (state) => this.#renamed(index, state));
    this.#renaming = { ...renaming, known: new WeakMap() };
    this.#targets = space.actors.map(({ address }) => space.index(this.#name(address) as Address) ?? -1);
    this.#partitions = space.partitions.map((side) => (side ? this.#partition(side) : 0));
    const targets = space.requests.map(
      ({ actor, event, down }) =>
        `${this.#targets[actor]}:${this.#event(actor, event)}:${down === undefined ? down : this.#targets[down]}`,
    );
    const known = space.requests.map(({ actor, event, down }) => `${actor}:${event}:${down}`);
    this.#requests = targets.map((target) => known.indexOf(target));
    if (this.#targets.includes(-1) || this.#requests.includes(-1))
      throw new SynodError(
        'MODEL_INVALID',
        'The nodes in "symmetry" are not interchangeable: they have different actors or get different requests. Remove the nodes that differ.',
      );
    this.#states = space.actors.map(() => []);
    this.#events = space.actors.map(() => []);
    this.#inboxes = space.actors.map(() => []);
  }

  /** Writes the renamed state `from` into `to`. */
  apply(from: StateVector, to: StateVector): void {
    const { actors, firstInbox, crashes, firstRequest, partition, requests, history } = this.#space;
    for (let index = 0; index < actors.length; index++) {
      const target = this.#targets[index] as number;
      to[target] = this.#state(index, from[index] as number);
      to[firstInbox + target] = this.#inbox(index, from[firstInbox + index] as number);
    }
    for (let slot = crashes; slot < from.length; slot++)
      to[slot] = slot < firstRequest || slot === history ? (from[slot] as number) : 0;
    to[partition] = this.#partitions[from[partition] as number] as number;
    for (let index = 0; index < requests.length; index++) {
      if (((from[firstRequest + Math.floor(index / 30)] as number) >> (index % 30)) & 1) {
        const target = this.#requests[index] as number;
        const slot = firstRequest + Math.floor(target / 30);
        to[slot] = (to[slot] as number) | (1 << (target % 30));
      }
    }
  }

  #name(text: string): string {
    return this.#renaming.names.get(text) ?? text;
  }

  #of<T>(value: T): T {
    return applyRenaming(value, this.#renaming) as T;
  }

  #target(index: number): ModelActor {
    return this.#space.actors[this.#targets[index] as number] as ModelActor;
  }

  #state(index: number, id: number): number {
    const known = this.#states[index] as number[];
    known[id] ??= this.#throughOrigin(index, id);
    return known[id] as number;
  }

  #throughOrigin(index: number, id: number): number {
    const group = this.#group;
    const origin = group?.origins[index]?.[id];
    const renamer = origin ? group.compose(origin.renamer, this) : this;
    const from = origin ?? { index, id };
    const known = renamer.#states[from.index] as number[];
    const renamed = known[from.id] ?? renamer.#renamed(from.index, renamer.#use(from.index, from.id));
    this.#use(index, id);
    known[from.id] = renamed;
    const origins = group?.origins[this.#targets[index] as number];
    if (origins) origins[renamed] ??= { index: from.index, id: from.id, renamer };
    return renamed;
  }

  /** Returns a state, and records that its other variants must be renamed too. */
  #use(index: number, id: number): ActorState {
    const { states } = this.#space.actors[index] as ModelActor;
    states.use(id, this.#ofVariants[index] as (state: ActorState) => number);
    return states.at(id);
  }

  #renamed(index: number, { id, up, snapshot, timers, durable, unwritten }: ActorState): number {
    const target = this.#target(index);
    if (!up || !snapshot) return target.down(this.#of(durable));
    const context = this.#of(snapshot.context as object);
    const armed = Array.from(timers, (timer) =>
      timer.fired
        ? target.timer(timer.id, this.#of(timer.fired))
        : { id: timer.id, event: this.#eventOf(index, timer.event), fired: undefined },
    );
    const disk = unwritten.length > 0 ? this.#of({ durable, unwritten }) : undefined;
    if (
      context === snapshot.context &&
      this.#targets[index] === index &&
      !disk &&
      armed.every(({ event }, at) => event === timers[at]?.event)
    )
      return id;
    return target.up(context === snapshot.context ? snapshot : { ...snapshot, context }, armed, disk);
  }

  #eventOf(index: number, id: number): number {
    const known = this.#events[index] as number[];
    known[id] ??= this.#event(index, id);
    return known[id] as number;
  }

  #event(index: number, id: number): number {
    const { events } = this.#space.actors[index] as ModelActor;
    const target = this.#target(index);
    if (!target) return -1;
    const rename = ({ event, from, message }: ActorEvent) =>
      message && from
        ? target.message(this.#name(from) as typeof from, this.#of(message))
        : target.local(this.#of(event));
    events.use(id, rename);
    return rename(events.at(id));
  }

  #inbox(index: number, id: number): number {
    const known = this.#inboxes[index] as number[];
    known[id] ??= (this.#space.inboxes[this.#targets[index] as number] as Inboxes).of(
      Array.from((this.#space.inboxes[index] as Inboxes).at(id).all, (event) => this.#eventOf(index, event)),
    );
    return known[id] as number;
  }

  #partition(side: ReadonlySet<string>): number {
    const movable = this.#space.nodes.filter((_, node) => !this.#space.stable[node]);
    const renamed = [...side].map((node) => this.#name(node));
    const sides = [renamed, movable.filter((node) => !renamed.includes(node))].map((each) => canonical(new Set(each)));
    return this.#space.partitions.findIndex((each) => each !== undefined && sides.includes(canonical(each)));
  }
}
