import { describeState } from '@synod/protocol/internal';
import { minimiseSteps } from '../explore/minimise.ts';
import type { AppStep } from '../steps/app-step.ts';
import type { App } from './app.ts';
import { followSteps, lastOf, stepsOf } from './confirm.ts';
import { type Goal, goalOf } from './goals.ts';
import { AppSearch, type Suspect, violationKey } from './search.ts';
import type { AppState, AppTransition } from './state.ts';
import { type KnownWays, WayOutSearch } from './way-out.ts';

/** How many states are searched for a way out of one state. */
const MAX_STATES = 2_000;

const noWays = (): KnownWays => ({ keys: new Set(), moves: new Map() });

/** Decides the goals that a search or a run has left open. */
export class Lookahead {
  readonly #app: App;
  readonly #suspects: Map<string, Suspect>;
  readonly #ways = new Map<string, KnownWays>();

  constructor(app: App, suspects: Map<string, Suspect>) {
    this.#app = app;
    this.#suspects = suspects;
  }

  /** Returns whether a state has a way to its goal. Otherwise the property gets a suspect, or becomes undecided. */
  decide(state: AppState, goal: Goal, stepsToState: () => readonly AppStep[], seed?: number): boolean {
    const [app, { input }, { violation }] = [this.#app, state, goal];
    const { property } = violation;
    if (this.#suspects.has(violationKey(violation)) || app.undecided.has(property)) return false;
    const ways = this.#ways.get(property) ?? noWays();
    this.#ways.set(property, ways);
    const result = findWayOut(app, state, goal, MAX_STATES, ways);
    if (result === 'unknown') app.undecided.set(property, describeUndecided(state, property, seed));
    if (result !== 'stuck') return result === 'found';
    const shortest = minimiseSteps(stepsToState(), (steps) => {
      const last = lastOf(followSteps(app, input, steps));
      const open = !last.isFatal && goalOf(app, last.state, property);
      return !!open && findWayOut(app, last.state, open, MAX_STATES, ways) === 'stuck';
    });
    const run = followSteps(app, input, shortest);
    // The goal may only come too late. The run must then go on until its limit has passed.
    const hasLimit = app.properties.some(
      (each) => each.name === property && ('withinMs' in each || 'withinSteps' in each),
    );
    const late = hasLimit && app.offRecord(() => searchOnce(app, lastOf(run), property, MAX_STATES)).result;
    const end = late && !late.isStuck ? late : { violation, input, steps: [], isStuck: true };
    this.#suspects.set(violationKey(violation), { ...end, steps: [...stepsOf(run), ...end.steps], seed });
    return false;
  }
}

const findWayOut = (app: App, state: AppState, goal: Goal, maxStates: number, ways = noWays()) =>
  app.offRecord(() => new WayOutSearch(app, ways).run(state, goal, maxStates)).result;

function describeUndecided({ worlds }: AppState, property: string, seed: number | undefined): string {
  const where = [...worlds].map(([{ name }, { value }]) => `${describeState(value)}${name && ` (${name})`}`).join(', ');
  const run = seed === undefined ? 'a run' : `the run of seed ${seed}`;
  return `"${property}" is undecided: ${run} may be stuck in ${where}. No way out was found, but further states, times or random numbers may have one.`;
}

/** Searches on from the end of a run, for at most `most` states. Returns the violation of `property`, with the further steps. */
export function searchOn(app: App, last: AppTransition, property: string, most: number): Suspect | undefined {
  app.updateKeys();
  for (;;) {
    const found = searchOnce(app, last, property, most);
    if (!app.updateKeys()) return found;
  }
}

function searchOnce(app: App, last: AppTransition, property: string, most: number): Suspect | undefined {
  const { state, isFatal } = last;
  const goal = goalOf(app, state, property);
  const search = new AppSearch(app, [last], goal?.helpful ?? ['app', 'abandoned']);
  while (search.depth !== undefined && search.states < most) search.expand();
  search.findStuck();
  const found = [...search.suspects.values()].find(({ violation }) => violation.property === property);
  if (!goal || isFatal || (found ? !found.isStuck : state.left.events === Infinity)) return found;
  // A run that is already stuck needs no further steps.
  const isStuck = findWayOut(app, state, goal, most) === 'stuck';
  return isStuck ? { violation: goal.violation, input: state.input, steps: [], isStuck } : found;
}
