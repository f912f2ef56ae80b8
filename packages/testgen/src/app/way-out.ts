import { type AppStep, causeOf } from '../steps/app-step.ts';
import type { App } from './app.ts';
import { appChoices } from './choices.ts';
import { type Goal, goalOf } from './goals.ts';
import { tryWithCertainty } from './search.ts';
import type { AppState } from './state.ts';

/** How much more often a move is tried if it was part of the last way out. */
const PREFERENCE = 16;

/** The ways to one goal that earlier searches have found. */
export interface KnownWays {
  /** The keys of the states that have a way out. */
  readonly keys: Set<string>;
  /** For each position, the name of the move by which the last way out left it. */
  readonly moves: Map<string, string>;
}

interface Visit {
  readonly state: AppState;
  readonly key: string;
  readonly goal: Goal;
  readonly via: Attempt | undefined;
}

/** One choice in all states that have the same position, which is the state values of their machines. */
interface Move {
  readonly position: string;
  readonly name: string;
  readonly untried: Attempt[];
  /** The number of new states that it has led to. */
  found: number;
}

interface Attempt {
  readonly from: Visit;
  readonly move: Move;
  readonly step: AppStep;
}

/**
 * Searches for helpful steps that achieve a goal, without a bound on events.
 * All moves get an equal share of the states, so a growing context cannot use them up. A move is repeated ever more often, so counters reach far values.
 */
export class WayOutSearch {
  readonly #app: App;
  readonly #known: KnownWays;
  readonly #seen = new Set<string>();
  readonly #moves = new Map<string, Move>();
  #isFound = false;
  #isCertain = true;

  constructor(app: App, known: KnownWays) {
    this.#app = app;
    this.#known = known;
  }

  run(state: AppState, goal: Goal, maxStates: number): 'found' | 'stuck' | 'unknown' {
    this.#visit({ ...state, left: { ...state.left, events: Infinity } }, goal, undefined);
    while (!this.#isFound) {
      const move = this.#nextMove();
      if (!move) return this.#isCertain ? 'stuck' : 'unknown';
      if (this.#seen.size > maxStates) return 'unknown';
      let reached = this.#try(move.untried.shift() as Attempt);
      for (let repeats = move.found; repeats > 1 && reached && move.untried.at(-1)?.from === reached; repeats--)
        reached = this.#try(move.untried.pop() as Attempt);
    }
    return 'found';
  }

  #nextMove(): Move | undefined {
    const cost = ({ position, name, found }: Move) =>
      (found + 1) / (this.#known.moves.get(position) === name ? PREFERENCE : 1);
    let best: Move | undefined;
    for (const move of this.#moves.values())
      if (move.untried.length > 0 && (!best || cost(move) < cost(best))) best = move;
    return best;
  }

  /** Takes a step. Returns the visit if the search must go on from a new state. */
  #try(attempt: Attempt): Visit | undefined {
    const { state, goal } = attempt.from;
    const { property } = goal.violation;
    const { taken, isCertain } = tryWithCertainty(this.#app, state, attempt.step);
    this.#isCertain &&= isCertain;
    if (!taken) return undefined;
    if (goal.isProgress && (taken.isFatal || goal.isProgress(taken))) return this.#succeed(attempt);
    if (taken.isFatal || taken.violations.some((each) => each.property === property)) return undefined;
    const open = goalOf(this.#app, taken.state, property);
    return open ? this.#visit(taken.state, open, attempt) : this.#succeed(attempt);
  }

  #visit(state: AppState, goal: Goal, via: Attempt | undefined): Visit | undefined {
    const key = this.#app.keyOf(state);
    if (this.#known.keys.has(key)) return this.#succeed(via);
    if (this.#seen.has(key)) return undefined;
    this.#seen.add(key);
    if (via) via.move.found++;
    const from = { state, key, goal, via };
    const position = JSON.stringify([...state.worlds.values()].map(({ actors }) => actors.map(({ value }) => value)));
    for (const [choice, steps] of appChoices(this.#app, state))
      for (const [index, step] of steps.entries()) {
        if (!goal.helpful.includes(causeOf(step))) continue;
        const name = `${position} ${choice} ${index}`;
        const move = this.#moves.get(name) ?? { position, name, untried: [], found: 0 };
        this.#moves.set(name, move);
        move.untried.push({ from, move, step });
      }
    return from;
  }

  #succeed(last: Attempt | undefined): undefined {
    this.#isFound = true;
    const way: Attempt[] = [];
    for (let attempt = last; attempt; attempt = attempt.from.via) way.push(attempt);
    for (const { from, move } of way.reverse()) {
      this.#known.keys.add(from.key);
      this.#known.moves.set(move.position, move.name);
    }
  }
}
