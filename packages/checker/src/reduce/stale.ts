import { type CheckConfiguration, SynodError } from '@synod/protocol';
import type { ModelActor } from '../space/actor.ts';
import type { Inboxes } from '../space/inbox.ts';
import { PairMap } from '../space/pair-map.ts';
import type { StateSpace, StateVector } from '../space/state-space.ts';

/**
 * Removes the messages that the model declares stale, and verifies the declaration: a removed message must change and
 * send nothing in every later state of its receiver.
 * The removal is sound because a stale delivery is an ample set: it commutes with every action, no property reads the
 * network, and it shrinks the inbox, so no cycle has only such steps.
 */
export class StaleReduction {
  readonly #space: StateSpace;
  readonly #claim: NonNullable<CheckConfiguration['stale']>;
  /** By actor, state and inbox: the inbox without its stale messages. */
  readonly #pruned: readonly PairMap[];
  /** By actor and state: the events removed in that state or an earlier one. */
  readonly #taken: Set<number>[][];
  /** By actor and state: the known successor states. */
  readonly #next: number[][][];
  /** By actor: the pairs of states in `#next`. */
  readonly #followed: readonly PairMap[];

  constructor(space: StateSpace, claim: NonNullable<CheckConfiguration['stale']>) {
    this.#space = space;
    this.#claim = claim;
    this.#pruned = space.actors.map(() => new PairMap());
    this.#followed = space.actors.map(() => new PairMap());
    this.#taken = space.actors.map(() => []);
    this.#next = space.actors.map(() => []);
  }

  /** Removes the stale messages from a global state. `parent`, the state before it, has none. */
  prune(row: StateVector, parent?: StateVector): void {
    const { actors, firstInbox } = this.#space;
    for (let index = 0; index < actors.length; index++) {
      const slot = firstInbox + index;
      const state = row[index] as number;
      const inbox = row[slot] as number;
      if (parent && parent[index] !== state) this.#follow(index, parent[index] as number, state);
      else if (parent?.[slot] === inbox) continue;
      if (inbox === (this.#space.inboxes[index] as Inboxes).empty) continue;
      const pruned = this.#pruned[index] as PairMap;
      const known = pruned.get(state, inbox);
      row[slot] = known >= 0 ? known : pruned.add(state, inbox, this.#without(index, state, inbox));
    }
  }

  /** Records a transition of an actor, and verifies that messages removed earlier are still stale. */
  #follow(index: number, before: number, after: number): void {
    const followed = this.#followed[index] as PairMap;
    if (followed.get(before, after) >= 0) return;
    followed.add(before, after, 0);
    this.#at(this.#next, index, before, (): number[] => []).push(after);
    for (const event of this.#taken[index]?.[before] ?? []) this.#take(index, after, event);
  }

  #without(index: number, state: number, inbox: number): number {
    const inboxes = this.#space.inboxes[index] as Inboxes;
    const all = inboxes.at(inbox).all;
    const live = all.filter((event) => !this.#isStale(index, state, event));
    for (const event of all) if (!live.includes(event)) this.#take(index, state, event);
    return live.length === all.length ? inbox : inboxes.of(live);
  }

  #isStale(index: number, state: number, event: number): boolean {
    const actor = this.#space.actors[index] as ModelActor;
    const { message, from } = actor.event(event);
    return message !== undefined && from !== undefined && this.#claim(actor.state(state).view, message, from);
  }

  #at<T>(lists: T[][], index: number, state: number, make: () => T): T {
    const list = lists[index] as T[];
    const known = list[state] ?? make();
    list[state] = known;
    return known;
  }

  /** Marks `event` as removed in `state` and all its known successors, and verifies each. */
  #take(index: number, state: number, event: number): void {
    const work = [state];
    for (let at = work.pop(); at !== undefined; at = work.pop()) {
      const taken = this.#at(this.#taken, index, at, () => new Set());
      if (taken.has(event)) continue;
      taken.add(event);
      this.#verify(index, at, event);
      work.push(...(this.#next[index]?.[at] ?? []));
    }
  }

  #verify(index: number, id: number, event: number): void {
    const actor = this.#space.actors[index] as ModelActor;
    const state = actor.state(id);
    const outcome = state.up ? actor.step(id, event) : undefined;
    const isIdle =
      !outcome ||
      (outcome.next === id && outcome.sends.length === 0 && !outcome.operations && outcome.failure === undefined);
    if (isIdle && this.#isStale(index, id, event)) return;
    throw new SynodError(
      'MODEL_INVALID',
      `"stale" of the model is wrong about a ${actor.event(event).message?.type ?? ''} message to ${actor.address}: ${
        isIdle
          ? 'in a later state, it is no longer stale'
          : 'the message can still change the actor or make it send something'
      }. Make the condition stricter, or remove "stale".`,
      { details: { actor: actor.address, message: actor.event(event).message, state: actor.content(id) } },
    );
  }
}
