import { formatStateValue } from '../chart/active.ts';
import type { TraceStore } from '../store/trace-store.ts';
import { RECORD_KIND_CODES } from '../system/read.ts';
import { NODE_DOWN, NODE_UP } from '../system/state.ts';

/** Pseudo-states for actors that are not running. */
export const STATE_DOWN = -1;
export const STATE_STOPPED = -2;

/** An actor's state changes, as parallel arrays. */
export interface StateChanges {
  /** Record indexes; -1 for the state before the first record. */
  readonly index: readonly number[];
  /** Times on the shared axis, in milliseconds. */
  readonly at: readonly number[];
  /** The string ids of the states, or `STATE_DOWN` or `STATE_STOPPED`. */
  readonly state: readonly number[];
}

interface Growing extends StateChanges {
  readonly index: number[];
  readonly at: number[];
  readonly state: number[];
}

/** The state changes of all actors, keyed by the string id of their address. */
export class StateHistory {
  readonly #actors = new Map<number, Growing>();
  /** The actors of each node, oldest first, as string ids. */
  readonly #actorsByNode = new Map<number, number[]>();
  #since: number | undefined;
  readonly #mapState: (state: number, actor: number) => number;

  /** `mapState` merges states by mapping their ids to one representative id. */
  constructor(mapState: (state: number, actor: number) => number = (state) => state) {
    this.#mapState = mapState;
  }

  /** Adds the states that actors had before the trace's first record. */
  begin(trace: TraceStore): void {
    const { names, states } = trace;
    for (const [name, { up, actors }] of Object.entries(trace.systemAt(trace.first)))
      for (const [address, { phase, state }] of Object.entries(actors)) {
        const ended = !up || phase === 'crashed' ? STATE_DOWN : phase === 'stopped' ? STATE_STOPPED : undefined;
        const now = ended ?? this.#mapState(states.number(formatStateValue(state)), names.number(address));
        this.add(names.number(name), names.number(address), -1, Number.NEGATIVE_INFINITY, now);
      }
  }

  /** Applies a record if it changes a state or ends an incarnation. */
  follow(trace: TraceStore, index: number, kind: number): void {
    const isState = kind === RECORD_KIND_CODES.transition || kind === RECORD_KIND_CODES.spawn;
    if (
      !isState &&
      kind !== RECORD_KIND_CODES.crash &&
      kind !== RECORD_KIND_CODES.stop &&
      kind !== RECORD_KIND_CODES.note
    )
      return;
    const node = trace.number('node', index);
    const actor = trace.number('actor', index);
    const at = trace.at(index);
    if (isState) {
      if (kind === RECORD_KIND_CODES.spawn || trace.weight(index) === 'rare' || !this.of(actor))
        this.add(node, actor, index, at, this.#mapState(trace.number('state', index), actor));
    } else if (kind !== RECORD_KIND_CODES.note) {
      const phase = kind === RECORD_KIND_CODES.crash ? STATE_DOWN : STATE_STOPPED;
      if (actor === 0) this.addAll(node, index, at, phase);
      else if (this.of(actor)) this.add(node, actor, index, at, phase);
    } else if ([NODE_DOWN, NODE_UP].includes(trace.label(index))) this.addAll(node, index, at, STATE_DOWN);
  }

  /** The time of the first known actor state. */
  get since(): number | undefined {
    return this.#since;
  }

  of(actor: number): StateChanges | undefined {
    return this.#actors.get(actor);
  }

  actorsOn(node: number): readonly number[] {
    return this.#actorsByNode.get(node) ?? [];
  }

  add(node: number, actor: number, index: number, at: number, state: number): void {
    this.#since ??= at;
    let phases = this.#actors.get(actor);
    if (!phases) {
      phases = { index: [], at: [], state: [] };
      this.#actors.set(actor, phases);
      const home = this.#actorsByNode.get(node);
      if (home) home.push(actor);
      else this.#actorsByNode.set(node, [actor]);
    }
    if (phases.state.at(-1) === state) return;
    phases.index.push(index);
    phases.at.push(at);
    phases.state.push(state);
  }

  /** Sets the state of all of a node's actors, for example when its process ends. */
  addAll(node: number, index: number, at: number, state: number): void {
    for (const actor of this.actorsOn(node)) this.add(node, actor, index, at, state);
  }

  /** Drops the states that ended before record `first`. */
  forget(first: number): void {
    for (const { index, at, state } of this.#actors.values()) {
      const next = index.findIndex((each) => each > first);
      const gone = (next < 0 ? index.length : next) - 1;
      if (gone > 0) for (const list of [index, at, state]) list.splice(0, gone);
    }
  }
}
