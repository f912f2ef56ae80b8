// Decides whether anything can leave the waiting states that a search has reached. It works after any kind of search.
import { stateTitle } from '@synod/statechart/internal';
import { minimiseSteps } from '../../explore/minimise.ts';
import { stepsTo } from '../../explore/search.ts';
import { explainProperty } from '../../properties/explain.ts';
import type { MachineViolation } from '../../properties/property.ts';
import { causeOf } from '../../steps/app-step.ts';
import { chartIndexOf } from '../../targets/chart-index.ts';
import { distinctByValue } from '../../values/identity.ts';
import { Budget } from '../../world/work.ts';
import { guessOfValue } from '../guesses/invented-values.ts';
import { guessOfStandIn } from '../guesses/package-stand-ins.ts';
import { guessOfSender } from '../guesses/sender-guesses.ts';
import { guessOfService } from '../guesses/services.ts';
import { guessOfUnresolvedType } from '../guesses/unresolved-types.ts';
import type { App } from '../model/app.ts';
import { AppCoverage } from '../model/coverage.ts';
import { findingName, nameOfGuess, nameOfViolation } from '../model/finding-names.ts';
import { isInStages } from '../model/limits.ts';
import type { AppFailure, AppFinding } from '../model/result.ts';
import type { AppState, AppTransition } from '../model/state.ts';
import { MAX_WAITING } from '../model/waiting-runs.ts';
import { exitsOf, NO_STUCK_STATES, type Wait, type WaitingState, waitingStatesIn } from '../model/waiting-states.ts';
import { followSteps, lastOf, reportOf, type TakenRun, withTimes } from '../search/confirm.ts';
import { isSameValue } from '../search/describe.ts';
import { AIDED, type Goal } from '../search/goals.ts';
import { noWays, searchWayOut } from '../search/lookahead.ts';
import { repeatsUnderXState } from '../search/real-run.ts';
import { runEndOf } from '../steps/properties.ts';
import { missingDoneOf } from './missing-done.ts';
import { doubtAboutExits, doubtAboutRun, inventedCauseOf, valuesReadByExits } from './stuck-doubts.ts';

/** How many states are searched for a way out of one state. */
const MAX_STATES = 200;
/** After this many steps for one `invoke`, no further search begins. */
const MAX_STEPS = 4_000;
/** The units of work that a default check divides among the states that only guards leave. */
const DEAD_END_WORK = 30_000;
/** How many doubtful runs of one `invoke` are passed over for one without a doubt. */
const MAX_DOUBTS = 4;

export const UNDECIDED_STATES = 'States that are taken to have a way out';

/** A run that ends in a stuck state. With a doubt, the app may not get stuck. */
interface StuckRun {
  readonly wait: Wait;
  readonly run: TakenRun;
  readonly doubt: string | undefined;
  /** Set if the search for a way out has reached its limit. */
  readonly isUndecided?: boolean;
}

/** Reports each stuck state once. What stays undecided becomes an assumption, and never a gap. */
export function findStuckStates(
  app: App,
  repeated?: App,
): { failures: readonly AppFailure[]; findings: readonly AppFinding[] } {
  const waits = (repeated ? [app, repeated] : [app]).flatMap((each) =>
    [...each.coverage.waiting.byWait].map(([wait, states]) => ({ each, wait, states })),
  );
  let left = isInStages(app.options) ? DEAD_END_WORK : Infinity;
  const all = waits.flatMap(({ each, wait, states }, at) => {
    const share = left / waits.slice(at).filter((other) => !other.wait.invoke).length;
    const budget = new Budget({ work: wait.invoke ? Infinity : share, countsOverhead: true });
    const found = each.offRecord(() =>
      new StuckSearch(each, wait, budget).among([...states.values()], app.assumptions),
    );
    left -= budget.spent;
    return found ?? [];
  });
  const failures: AppFailure[] = [];
  const findings: AppFinding[] = [];
  const rankOf = ({ wait, doubt }: StuckRun) => (wait.mustLeave ? Number(!!doubt) : wait.invoke ? 2 : 3);
  all.sort((a, b) => rankOf(a) - rankOf(b));
  for (const { wait, run, doubt, isUndecided } of distinctByValue(all, (each) => each.wait.node.id)) {
    const violation = violationOf(wait);
    const { property, message } = violation;
    const shared = { kind: 'stuck', ...reportOf(run) } as const;
    if (!wait.mustLeave) {
      // Correct machines rest in such states, as after the last of three tries.
      const advice = wait.invoke
        ? 'If the machine should go on, give each onDone and onError a target.'
        : 'Add a transition for this case.';
      const name = findingName('dead-end', wait.node.id);
      const text = isUndecided
        ? `The search passed no guard of the state ${stateTitle(wait.node.id)} after this run, within its limit.`
        : message;
      findings.push({ name, grade: 'warning', message: `${text} ${advice}`, ...shared });
    } else if (doubt)
      findings.push({
        name: nameOfGuess(violation),
        grade: 'unknown',
        property,
        message: `${message} ${doubt}`,
        ...shared,
      });
    else {
      const explanation = explainProperty([], violation, () => runEndOf(app, lastOf(run), undefined));
      failures.push({ name: nameOfViolation(violation), ...violation, ...explanation, ...shared });
    }
  }
  const known = all.map(({ wait }) => nameOfGuess(violationOf(wait)));
  const others = distinctByValue(missingDoneOf(app)).filter(({ name }) => !known.includes(name));
  return { failures, findings: [...findings, ...others] };
}

function violationOf({ node, invoke, isInterruptible }: Wait): MachineViolation {
  const actor = typeof invoke?.src === 'string' && !invoke.src.startsWith('xstate.') ? ` "${invoke.src}"` : '';
  const cause = invoke ? `after its actor${actor} has ended` : 'after this run, because no guard of its exits can pass';
  const message = isInterruptible
    ? `No guard of the state ${stateTitle(node.id)} can pass after this run, so only an outer handler may leave it.`
    : `Nothing leaves the state ${stateTitle(node.id)} ${cause}.`;
  return { property: NO_STUCK_STATES, kind: 'stuck', message, place: node.id };
}

/** Whether a step takes a guarded exit. The state may be active again at its end. */
const takesExit = ({ members }: AppTransition, { wait, actor }: WaitingState): boolean =>
  !wait.invoke &&
  members
    .flatMap(({ result }) => result?.transitions ?? [])
    .map((each) => each.actor === actor.path && chartIndexOf(wait.node.machine).transitions.get(each.transition))
    .some((each) => each && each.source.state.id === wait.owner.id && each.transition.targets.length > 0);

/** Judges the states of one wait. */
class StuckSearch {
  readonly #app: App;
  readonly #wait: Wait;
  readonly #budget: Budget;
  #ways = noWays();
  #steps = 0;

  constructor(app: App, wait: Wait, budget: Budget) {
    this.#app = app;
    this.#wait = wait;
    this.#budget = budget;
  }

  among(states: readonly AppState[], assumptions: App['assumptions']): StuckRun | undefined {
    const doubtful: StuckRun[] = [];
    let isDecided = states.length < MAX_WAITING;
    let hasWayOut = false;
    for (const state of states) {
      const mustStop = this.#steps > MAX_STEPS || this.#budget.exceeded || this.#app.options.signal?.aborted;
      const result = mustStop ? 'unknown' : this.#searchWithinBudget(state);
      isDecided &&= result === 'found';
      hasWayOut ||= result !== 'unknown';
      const found = result === 'stuck' && this.#confirm(state);
      if (found && (!found.doubt || (this.#wait.invoke && !this.#wait.mustLeave))) return found;
      if (found && doubtful.push(found) === MAX_DOUBTS) break;
    }
    const { node, mustLeave, isInterruptible } = this.#wait;
    // A choice is rarely meant to wait, so one that was never seen to end is not taken to have a way out.
    if (isInterruptible && !hasWayOut && states[0] && this.#steps > 0) return this.#undecidedRun(states[0]);
    const first = mustLeave ? doubtful[0] : undefined;
    if (!isDecided && !first)
      assumptions.add('bounds', UNDECIDED_STATES, stateTitle(node.id), { state: node, keys: [] });
    return first;
  }

  #undecidedRun({ input, run: taken }: AppState): StuckRun {
    const run = withTimes(this.#app, followSteps(this.#app, input, stepsTo(taken)));
    return { wait: this.#wait, run, doubt: undefined, isUndecided: true };
  }

  #waitingIn(state: AppState): WaitingState | undefined {
    return waitingStatesIn(state).find(({ wait }) => wait === this.#wait);
  }

  #searchWithinBudget(state: AppState) {
    const restore = this.#app.useBudget(this.#budget);
    const { result } = this.#budget.charge(() => this.#search(state));
    restore();
    return result;
  }

  /** Looks for a way out. The result has no `coverage` if the chart alone decides. */
  #search(state: AppState): { result: ReturnType<typeof searchWayOut>; coverage?: AppCoverage } {
    const app = this.#app;
    const waiting = this.#waitingIn(state);
    if (!waiting) return { result: 'found' };
    // A parent can stop a child, and a region can reach its final state.
    const needsExit = waiting.actor.path === '' && this.#wait.node.parent?.type === 'compound';
    if (needsExit && exitsOf(this.#wait).length === 0) return { result: 'stuck' };
    const isSame = ({ wait, actor }: WaitingState) => wait === this.#wait && actor.ref === waiting.actor.ref;
    const hasLeft = (taken: AppTransition) => !waitingStatesIn(taken.state).some(isSame);
    const interrupts = (taken: AppTransition) =>
      !!taken.step && causeOf(taken.step) === 'outside' && hasLeft(taken) && !takesExit(taken, waiting);
    const goal: Goal = {
      violation: violationOf(this.#wait),
      helpful: AIDED,
      isProgress: (taken) => hasLeft(taken) || takesExit(taken, waiting),
      ...(this.#wait.isInterruptible && { givesUp: interrupts }),
    };
    const coverage = new AppCoverage();
    const result = app.offRecord(() => searchWayOut(app, state, goal, MAX_STATES, this.#ways), coverage);
    this.#steps += coverage.steps;
    // The search may have shown that the keys leave out a field that decides.
    if (result !== 'stuck' || !app.relevance.update()) return { result, coverage };
    this.#ways = noWays();
    return this.#search(state);
  }

  /** Shortens the run to a stuck state, and repeats it under XState. */
  #confirm({ input, run: taken }: AppState): StuckRun | undefined {
    const app = this.#app;
    const steps = minimiseSteps(stepsTo(taken), (fewer) => {
      const { state, isFatal } = lastOf(followSteps(app, input, fewer));
      return !isFatal && this.#steps <= MAX_STEPS && this.#search(state).result === 'stuck';
    });
    const run = withTimes(app, followSteps(app, input, steps));
    const { state, isFatal } = lastOf(run);
    const waiting = this.#waitingIn(state);
    const { result, coverage } = this.#search(state);
    this.#steps += steps.length ** 2;
    if (isFatal || !waiting || result !== 'stuck' || !repeatsUnderXState(run)) return undefined;
    const wait = this.#wait;
    const suspect = { violation: violationOf(wait), input, steps, isStuck: true };
    const guess =
      guessOfStandIn(app, suspect, run) ??
      guessOfUnresolvedType(app, suspect, run) ??
      guessOfService(app, suspect, run) ??
      guessOfSender(app, suspect, run);
    if (guess) return { wait, run, doubt: `This rests on ${guess.text}.` };
    const doubt = doubtAboutRun(app, waiting, run) ?? (coverage && doubtAboutExits(app, waiting, coverage));
    if (doubt || wait.invoke) return { wait, run, doubt };
    const isFree = (other: TakenRun) => this.#search(lastOf(other).state).result !== 'stuck';
    const decides = (other: TakenRun) => {
      const there = this.#waitingIn(lastOf(other).state);
      return there !== undefined && !isSameValue(valuesReadByExits(there), valuesReadByExits(waiting));
    };
    // A choice may have a branch for each value that the app really produces.
    const invented = inventedCauseOf(app, run, (other) => (wait.mustLeave && decides(other)) || isFree(other));
    return { wait, run, doubt: invented && `That rests on ${guessOfValue(invented, []).text}.` };
  }
}
