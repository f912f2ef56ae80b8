import { stateWords } from '../chart/active.ts';
import type { Story } from '../story/story.ts';
import { KIND } from '../world/read.ts';
import { NODE_DOWN, NODE_UP } from '../world/world.ts';

/** What an actor is while it is in no state of its chart. */
export const DOWN = -1;
export const STOPPED = -2;

/** An actor's states one after the other: from which record and moment on it was in which. */
export interface Phases {
  /** Indexes of records; -1 of what was so before the first. */
  readonly index: readonly number[];
  /** Milliseconds on the axis of all nodes. */
  readonly at: readonly number[];
  /** Numbers of the names of states, or `DOWN`, or `STOPPED`. */
  readonly state: readonly number[];
}

interface Growing extends Phases {
  readonly index: number[];
  readonly at: number[];
  readonly state: number[];
}

/** The states of all actors, by the number of each one's address. */
export class PhaseBook {
  readonly #actors = new Map<number, Growing>();
  /** The actors of each node, by its number, the first that lived first. */
  readonly #homes = new Map<number, number[]>();
  #since: number | undefined;
  readonly #told: (state: number) => number;

  /** `told`: the number that stands for a state, where not all are told apart. */
  constructor(told = (state: number): number => state) {
    this.#told = told;
  }

  /** Takes the states that actors had before the first record of a story. */
  begin(story: Story): void {
    const { names, states } = story;
    for (const [name, { up, actors }] of Object.entries(story.worldAt(story.first)))
      for (const [address, { phase, state }] of Object.entries(actors)) {
        const ended = !up || phase === 'crashed' ? DOWN : phase === 'stopped' ? STOPPED : undefined;
        const now = ended ?? this.#told(states.number(stateWords(state)));
        this.add(names.number(name), names.number(address), -1, Number.NEGATIVE_INFINITY, now);
      }
  }

  /** Takes account of a record of this kind: of states, and of the ends of lives. */
  follow(story: Story, index: number, kind: number): void {
    const isState = kind === KIND.transition || kind === KIND.spawn;
    if (!isState && kind !== KIND.crash && kind !== KIND.stop && kind !== KIND.note) return;
    const [node, actor, at] = [story.number('node', index), story.number('actor', index), story.at(index)];
    if (isState) {
      if (kind === KIND.spawn || story.weight(index) === 'rare' || !this.of(actor))
        this.add(node, actor, index, at, this.#told(story.number('state', index)));
    } else if (kind !== KIND.note) {
      const phase = kind === KIND.crash ? DOWN : STOPPED;
      if (actor === 0) this.addAll(node, index, at, phase);
      else if (this.of(actor)) this.add(node, actor, index, at, phase);
    } else if ([NODE_DOWN, NODE_UP].includes(story.label(index))) this.addAll(node, index, at, DOWN);
  }

  /** The time from which on any actor is known. */
  get since(): number | undefined {
    return this.#since;
  }

  of(actor: number): Phases | undefined {
    return this.#actors.get(actor);
  }

  actorsOn(node: number): readonly number[] {
    return this.#homes.get(node) ?? [];
  }

  add(node: number, actor: number, index: number, at: number, state: number): void {
    this.#since ??= at;
    let phases = this.#actors.get(actor);
    if (!phases) {
      phases = { index: [], at: [], state: [] };
      this.#actors.set(actor, phases);
      const home = this.#homes.get(node);
      if (home) home.push(actor);
      else this.#homes.set(node, [actor]);
    }
    if (phases.state.at(-1) === state) return;
    phases.index.push(index);
    phases.at.push(at);
    phases.state.push(state);
  }

  /** All actors of a node end with its process. */
  addAll(node: number, index: number, at: number, state: number): void {
    for (const actor of this.actorsOn(node)) this.add(node, actor, index, at, state);
  }

  /** Forgets what was over before a record. */
  forget(first: number): void {
    for (const { index, at, state } of this.#actors.values()) {
      const next = index.findIndex((each) => each > first);
      const gone = (next < 0 ? index.length : next) - 1;
      if (gone > 0) for (const list of [index, at, state]) list.splice(0, gone);
    }
  }
}
