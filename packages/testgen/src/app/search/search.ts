import { missingGlobalAdvice, missingGlobalOf } from '@synod/files/internal/modules';
import { isSynodError } from '@synod/protocol';
import { titleOfError, VirtualEnvironment } from '@synod/statechart/internal';
import { type RunNode, StateSearch, stepsTo } from '../../explore/search.ts';
import type { MachineViolation } from '../../properties/property.ts';
import { classifyStateGrowth } from '../../search/growth.ts';
import { type AppStep, causeOf, isEventStep, type StepCause } from '../../steps/app-step.ts';
import type { App } from '../model/app.ts';
import { nameOfViolation } from '../model/finding-names.ts';
import type { AppState, AppTransition } from '../model/state.ts';
import { appChoices, ignoredEvents } from '../steps/choices.ts';
import { distinctSamples } from '../steps/step-payload.ts';
import { takeAppStep } from '../steps/transition.ts';
import { type Goal, goalsOf } from './goals.ts';
import { ContextGrowth } from './growth.ts';

/** A violation that XState has not repeated yet. */
export interface Suspect {
  readonly violation: MachineViolation;
  readonly input: unknown;
  readonly steps: readonly AppStep[];
  /** Whether the violation is a goal that the last state can no longer achieve. */
  readonly isStuck?: boolean;
  readonly seed?: number | undefined;
  readonly guess?: Guess | undefined;
}

/** A choice of the check that a violation rests on, and that the real app may never make. */
export interface Guess {
  /** Names the guess, and says how to replace it. */
  readonly text: string;
  /** The key of the cases that would replace it. */
  readonly cases?: string;
  /** Replaces the unfit part in the values of that key. It returns nothing for a value to leave out. */
  readonly repair?: (value: unknown, state: AppState) => readonly unknown[];
  /** The events with which the next search begins each run. */
  readonly firstEvents?: readonly string[];
  /** Whether it is an assumption, and no gap, if the machine cannot go on without the guess. */
  readonly isAssumed?: boolean;
  /** Names the service to which the repair gives a stand-in. */
  readonly service?: string;
  /** Selects steps to leave out, even if their actor then has no other step of that kind. */
  readonly excludes?: (app: App, state: AppState, step: AppStep) => boolean;
  /** The choice to leave out. */
  readonly choice?: AppStep | { readonly input: unknown };
}

export interface SearchOutcome {
  readonly suspects: ReadonlyMap<string, Suspect>;
  readonly states: number;
  readonly runs?: number | undefined;
  /** For a search that was cut off: all runs with this many steps are covered. */
  readonly depth?: number | undefined;
  /** The guesses that the repeated searches could not do without. */
  readonly unavoidable?: readonly Guess[];
  /** The app of the last repeated search. */
  readonly repeated?: App | undefined;
}

interface SearchNode extends RunNode<AppStep> {
  readonly depth: number;
  readonly input: unknown;
  /** The state is dropped once the node is expanded. */
  state: AppState | undefined;
  readonly goals: readonly OpenGoal[];
}

/** A goal in one state. */
interface OpenGoal {
  readonly goal: Goal;
  readonly node: SearchNode;
  /** The helpful steps that leave the goal open. */
  readonly next: { readonly step: AppStep; readonly to: OpenGoal }[];
  /** The goals whose `next` has this one. */
  readonly earlier: OpenGoal[];
  /** Whether a step achieves the goal. */
  hasExit: boolean;
  /** The state, if a step might achieve the goal with other times, random numbers or bounds. */
  doubtful?: AppState;
}

export const violationKey = ({ property, place = '' }: MachineViolation): string => `${property}\n${place}`;

/** Lists the suspects that the cases do not accept. Only those are a reason to end a search early. */
export const openSuspectsOf = (app: App, { suspects }: Pick<SearchOutcome, 'suspects'>): readonly Suspect[] =>
  [...suspects.values()].filter(({ violation }) => !app.accepts(nameOfViolation(violation)));

/**
 * Takes a step.
 * The result is not certain if the step was left out as a gap, or may depend on the clock or a random number.
 */
export function tryAppStep(
  app: App,
  state: AppState,
  step: AppStep,
): { readonly taken?: AppTransition; readonly isCertain: boolean } {
  const { clockReads } = VirtualEnvironment;
  try {
    const taken = takeAppStep(app, state, step);
    if (!taken) return { isCertain: true };
    let floods = false;
    let hasDrawn = false;
    for (const { member, world } of taken.members) {
      const before = state.worlds.get(member);
      floods ||= !!before && !!world && classifyStateGrowth(before, world, step) === 'flood';
      hasDrawn ||= !!world && world.open.drawn !== (before?.open.drawn ?? 0);
    }
    const { needsClock, needsRandom } = app.relevance;
    const isCertain = !(needsClock && VirtualEnvironment.clockReads > clockReads) && !(needsRandom && hasDrawn);
    if (!floods || taken.violations.length > 0) return { taken, isCertain };
    app.assumptions.add('bounds', 'No step adds more than 100,000 items or characters to a context.');
    app.addCutOff('A step was left out: it adds more than 100,000 items or characters to a context; limit the size.');
  } catch (error) {
    if (!isSynodError(error) || /^(PROPERTY_|CHECK_OPTIONS|CONTEXT_MUTATED)/.test(error.code)) throw error;
    const advice = missingGlobalAdvice(error);
    const gap = `A step was left out: ${titleOfError(error)}`;
    if (!advice) app.gaps.add(gap);
    // The advice names the global, so each global gets one gap.
    else if (![...app.gaps].some((each) => each.endsWith(advice)))
      app.addNamedGap(`global:${missingGlobalOf(error)}`, `${gap} ${advice}`);
  }
  return { isCertain: false };
}

/** Sends each event that a state ignores, and returns the steps that violate a `step` property. Each ends its run. */
export function violatingIgnoredEvents(app: App, state: AppState): readonly AppTransition[] {
  return ignoredEvents(app, state).flatMap((step) => {
    const { taken } = tryAppStep(app, state, step);
    const violations = taken?.violations.filter(({ kind }) => kind === 'step');
    return taken && violations?.length ? { ...taken, violations, isFatal: true } : [];
  });
}

/** Limits a search to some of the states. */
export interface SearchScope {
  keyOf(state: AppState): string;
  /** Whether to expand a state. The properties are checked in it either way. */
  includes(state: AppState): boolean;
  onStep(before: AppState | undefined, taken: AppTransition): void;
}

/** A breadth-first search of an app's states. */
export class AppSearch {
  /** The first, and so the shortest, run for each violation. */
  readonly suspects = new Map<string, Suspect>();
  readonly growth = new ContextGrowth();
  readonly #app: App;
  readonly #causes: readonly StepCause[] | undefined;
  readonly #search = new StateSearch<SearchNode>();
  readonly #goals: OpenGoal[] = [];
  readonly #scope: SearchScope | undefined;
  /** The nodes that the scope does not include. */
  readonly #outside = new Set<SearchNode>();

  /** With `causes`, the search takes only steps that have one of them. */
  constructor(app: App, starts: readonly AppTransition[], causes?: readonly StepCause[], scope?: SearchScope) {
    this.#scope = scope;
    this.#app = app;
    this.#causes = causes;
    for (const start of starts) {
      scope?.onStep(undefined, start);
      this.#add({ ...start, step: undefined }, undefined);
    }
  }

  get states(): number {
    return this.#search.known.size;
  }

  /** All runs with this many steps are covered. Undefined once the search is complete. */
  get depth(): number | undefined {
    return this.#search.queue.first?.depth;
  }

  /** Takes all steps from the next state. */
  expand(): void {
    const node = this.#search.queue.pop() as SearchNode;
    const state = node.state as AppState;
    node.state = undefined;
    if (!this.#causes && !this.#app.isOffRecord) this.#app.hooks.visited?.add(state, () => stepsTo(node));
    for (const steps of appChoices(this.#app, state).values())
      for (const step of distinctSamples(this.#app, state, steps)) this.#take(node, state, step);
    if (!this.#causes) for (const taken of violatingIgnoredEvents(this.#app, state)) this.#add(taken, node);
  }

  /** Goes on from the states that the scope includes by now. */
  widen(): void {
    for (const node of this.#outside) {
      if (!this.#scope?.includes(node.state as AppState)) continue;
      this.#outside.delete(node);
      this.#search.queue.push(node.depth, node);
    }
  }

  readonly #costOf = (node: SearchNode): number | undefined => {
    if (this.#scope?.includes(node.state as AppState) !== false) return node.depth;
    this.#outside.add(node);
    return undefined;
  };

  #take(node: SearchNode, state: AppState, step: AppStep): void {
    const helped = node.goals.filter(({ goal }) => goal.helpful.includes(causeOf(step)));
    const isExcluded = this.#causes?.includes(causeOf(step)) === false;
    if (isExcluded || (isEventStep(step) && state.left.events <= 0)) {
      for (const open of helped) open.doubtful = state;
      return;
    }
    const { taken, isCertain } = tryAppStep(this.#app, state, step);
    if (!isCertain) for (const open of helped) open.doubtful = state;
    if (!taken) return;
    this.#scope?.onStep(state, taken);
    const next = this.#add(taken, node);
    for (const open of helped) {
      const to = next?.goals.find(({ goal }) => goal.violation.property === open.goal.violation.property);
      if (to && !open.goal.isProgress?.(taken)) {
        open.next.push({ step, to });
        to.earlier.push(open);
      } else if (next || open.goal.isProgress) open.hasExit = true;
    }
  }

  #add({ state, step, violations, isFatal }: AppTransition, parent: SearchNode | undefined): SearchNode | undefined {
    const goals: OpenGoal[] = [];
    const node = { parent, step, depth: parent ? parent.depth + 1 : 0, input: state.input, state, goals };
    for (const violation of violations)
      if (!this.suspects.has(violationKey(violation)))
        this.suspects.set(violationKey(violation), { violation, input: state.input, steps: stepsTo(node) });
    if (isFatal) return undefined;
    const known = this.#search.reach((this.#scope ?? this.#app).keyOf(state), node, this.#costOf);
    if (known !== node) return known;
    this.growth.add(state);
    for (const goal of goalsOf(this.#app, state)) goals.push({ goal, node, next: [], earlier: [], hasExit: false });
    this.#goals.push(...goals);
    return node;
  }

  /**
   * After a complete search, calls `decide` for each doubtful or unexpanded state without a known way to its goal.
   * Yields before each call.
   */
  *settleDoubts(decide: (state: AppState, goal: Goal, steps: () => AppStep[]) => boolean): Generator<void> {
    const settled = withEarlier(this.#goals.filter(({ hasExit }) => hasExit));
    for (const open of this.#goals) {
      const state = open.doubtful ?? open.node.state;
      if (!state || settled.has(open)) continue;
      yield;
      if (decide(state, open.goal, () => stepsTo(open.node))) withEarlier([open], settled);
    }
  }

  /**
   * Adds a suspect for each goal that some state can no longer achieve.
   * A state that is not expanded yet may achieve any.
   */
  findStuck(): void {
    const hopeful = withEarlier(this.#goals.filter(({ hasExit, doubtful, node }) => hasExit || doubtful || node.state));
    const stuck = this.#goals.filter((open) => !hopeful.has(open));
    // A dead end shows best what went wrong. Otherwise the run goes on until it repeats a state.
    for (const open of [...stuck.filter(({ next }) => next.length === 0), ...stuck]) {
      const { violation } = open.goal;
      if (this.suspects.has(violationKey(violation))) continue;
      const steps = stepsTo(open.node);
      const visited = new Set(open.goal.isProgress ? [] : [open]);
      for (const { next } of visited) {
        const [first] = next;
        if (!first) break;
        steps.push(first.step);
        visited.add(first.to);
      }
      this.suspects.set(violationKey(violation), { violation, input: open.node.input, steps, isStuck: true });
    }
  }
}

/** Adds goals to a set, with all goals that lead to them. */
function withEarlier(goals: readonly OpenGoal[], all = new Set<OpenGoal>()): Set<OpenGoal> {
  const added = new Set(goals);
  for (const open of added) {
    all.add(open);
    for (const each of open.earlier) if (!all.has(each)) added.add(each);
  }
  return all;
}
