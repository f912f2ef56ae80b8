import { describeState } from '@synod/protocol/internal/trace';
import { minimiseSteps } from '../../explore/minimise.ts';
import { type AppStep, causeOf } from '../../steps/app-step.ts';
import { entryOf } from '../../values/memoize.ts';
import type { App } from '../model/app.ts';
import type { AppState } from '../model/state.ts';
import { appChoices } from '../steps/choices.ts';
import { followSteps, lastOf, stepsOf, type TakenRun } from './confirm.ts';
import { type Goal, goalOf } from './goals.ts';
import { AppSearch, type Suspect, tryAppStep, violationKey } from './search.ts';

/** How many states are searched for a way out of one state. */
const MAX_STATES = 2_000;

/**
 * Returns a function that decides the goals which a search or a run has left open.
 * It says whether a state has a way to its goal. Otherwise the property gets a suspect, or becomes undecided.
 */
export function lookaheadOf(app: App, suspects: Map<string, Suspect>) {
  const known = new Map<string, KnownWays>();
  return (state: AppState, goal: Goal, stepsToState: () => readonly AppStep[], seed?: number): boolean => {
    const { input } = state;
    const { violation } = goal;
    const { property } = violation;
    if (suspects.has(violationKey(violation)) || app.undecided.has(property)) return false;
    const ways = entryOf(known, property, noWays);
    const result = findWayOut(app, state, goal, MAX_STATES, ways);
    if (result === 'unknown' && app.budget.endsSideSearches) app.addCutOff('The search for stuck states was cut off.');
    else if (result === 'unknown') app.undecided.set(property, describeUndecided(state, property, seed));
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
    const unbounded = run.with(-1, { ...lastOf(run), state: withAnyEvents(lastOf(run).state) });
    const late = hasLimit && app.offRecord(() => searchOnce(app, unbounded, property, MAX_STATES));
    const suspect = late && !late.isStuck ? late : { violation, input, steps: stepsOf(run), isStuck: true };
    suspects.set(violationKey(violation), { ...suspect, seed });
    return false;
  };
}

const withAnyEvents = (state: AppState): AppState => ({ ...state, left: { ...state.left, events: Infinity } });

export const noWays = (): KnownWays => ({ keys: new Set(), moves: new Map() });

function findWayOut(app: App, state: AppState, goal: Goal, maxStates: number, ways = noWays()) {
  const search = (keyOf?: (each: AppState) => string) =>
    app.offRecord(() => searchWayOut(app, state, goal, maxStates, ways, keyOf));
  const result = search();
  // The keys leave out the time unless the user has given pauses. The way out may be to wait.
  const mayNeedTime = result === 'unknown' && app.time.waits !== app.options.waits;
  return mayNeedTime ? search((each) => `${each.zone.nowMs} ${app.keyOf(each)}`) : result;
}

function describeUndecided({ worlds }: AppState, property: string, seed: number | undefined): string {
  const where = [...worlds].map(([{ name }, { value }]) => `${describeState(value)}${name && ` (${name})`}`).join(', ');
  const run = seed === undefined ? 'a run' : `the run of seed ${seed}`;
  return `"${property}" is undecided: ${run} may be stuck in ${where}. No way out was found, but further steps, times or random numbers may have one.`;
}

/**
 * Searches on from the end of a run, for at most `most` states.
 * Returns the violation of `property`, with the whole run.
 */
export function searchOn(app: App, run: TakenRun, property: string, most: number): Suspect | undefined {
  app.updateKeys();
  for (;;) {
    const found = searchOnce(app, run, property, most);
    if (!app.updateKeys()) return found;
  }
}

function searchOnce(app: App, run: TakenRun, property: string, most: number): Suspect | undefined {
  const { state, isFatal } = lastOf(run);
  const goal = goalOf(app, state, property);
  const search = new AppSearch(app, [lastOf(run)], goal?.helpful ?? ['app', 'abandoned']);
  while (search.depth !== undefined && search.states < most) search.expand();
  search.findStuck();
  const found = [...search.suspects.values()].find(({ violation }) => violation.property === property);
  const steps = stepsOf(run);
  // A run that is already stuck needs no further steps.
  const mayBeStuck = goal && !isFatal && (found ? found.isStuck : state.left.events !== Infinity);
  if (mayBeStuck && findWayOut(app, state, goal, most) === 'stuck')
    return { violation: goal.violation, input: state.input, steps, isStuck: true };
  return found && { ...found, steps: [...steps, ...found.steps] };
}

/** How much more often a move is tried if it was part of the last way out. */
const PREFERENCE = 16;

/** The ways to one goal that earlier searches have found. */
interface KnownWays {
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
  /** How much more often it is tried than others. */
  readonly weight: number;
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
 * All moves get an equal share of the states, so a growing context cannot use them up.
 * A move is repeated ever more often, so counters reach far values.
 */
export function searchWayOut(
  app: App,
  start: AppState,
  first: Goal,
  maxStates: number,
  known: KnownWays,
  keyOf = (state: AppState) => app.keyOf(state),
) {
  const { property } = first.violation;
  const seen = new Set<string>();
  const moves: Move[] = [];
  const movesByPosition = new Map<string, Map<string, Move>>();
  let isFound = false;
  let isCertain = true;
  const succeed = (last: Attempt | undefined): undefined => {
    isFound = true;
    const way: Attempt[] = [];
    for (let attempt = last; attempt; attempt = attempt.from.via) way.push(attempt);
    for (const { from, move } of way.reverse()) {
      known.keys.add(from.key);
      known.moves.set(move.position, move.name);
    }
  };
  const visit = (state: AppState, goal: Goal, via?: Attempt): Visit | undefined => {
    const key = keyOf(state);
    if (known.keys.has(key)) return succeed(via);
    if (seen.has(key)) return undefined;
    seen.add(key);
    if (via) via.move.found++;
    const from = { state, key, goal, via };
    const position = JSON.stringify([...state.worlds.values()].map(({ actors }) => actors.map(({ value }) => value)));
    const byName = entryOf(movesByPosition, position, () => new Map<string, Move>());
    const preferred = known.moves.get(position);
    for (const [choice, steps] of appChoices(app, state))
      for (const [index, step] of steps.entries()) {
        if (!goal.helpful.includes(causeOf(step))) continue;
        const name = `${choice} ${index}`;
        let move = byName.get(name);
        if (!move) {
          move = { position, name, weight: name === preferred ? PREFERENCE : 1, untried: [], found: 0 };
          byName.set(name, move);
          moves.push(move);
        }
        move.untried.push({ from, move, step });
      }
    return from;
  };
  /** Takes a step. Returns the visit if the search must go on from a new state. */
  const take = (attempt: Attempt): Visit | undefined => {
    const { state, goal } = attempt.from;
    const result = tryAppStep(app, state, attempt.step);
    const { taken } = result;
    isCertain &&= result.isCertain;
    if (taken && !taken.isFatal && goal.givesUp?.(taken)) return undefined;
    if (taken && goal.isProgress && (taken.isFatal || goal.isProgress(taken))) return succeed(attempt);
    if (!taken || taken.isFatal || taken.violations.some((each) => each.property === property)) return undefined;
    const open = goal.violation.kind === 'stuck' ? goal : goalOf(app, taken.state, property);
    return open ? visit(taken.state, open, attempt) : succeed(attempt);
  };
  const cost = ({ found, weight }: Move) => (found + 1) / weight;
  visit(withAnyEvents(start), first);
  while (!isFound) {
    let move: Move | undefined;
    for (const each of moves) if (each.untried.length > 0 && (!move || cost(each) < cost(move))) move = each;
    if (!move) return isCertain ? 'stuck' : 'unknown';
    if (seen.size > maxStates || app.budget.endsSideSearches) return 'unknown';
    let reached = take(move.untried.shift() as Attempt);
    for (let repeats = move.found; repeats > 1 && reached && move.untried.at(-1)?.from === reached; repeats--)
      reached = take(move.untried.pop() as Attempt);
  }
  return 'found';
}
