import { streamOf } from '@synod/protocol';
import type { RandomStream } from '@synod/protocol/internal/values';
import { minimiseSteps } from '../../explore/minimise.ts';
import { walk } from '../../explore/walk.ts';
import { type AppStep, causeOf, isEventStep } from '../../steps/app-step.ts';
import type { App } from '../model/app.ts';
import type { AppTransition } from '../model/state.ts';
import { appChoices } from '../steps/choices.ts';
import { startApp } from '../steps/transition.ts';
import { followSteps, lastOf, stepsOf, type TakenRun } from './confirm.ts';
import { goalsOf } from './goals.ts';
import { hasOutgrown } from './growth.ts';
import { lookaheadOf, searchOn } from './lookahead.ts';
import { type Suspect, tryAppStep, violatingIgnoredEvents, violationKey } from './search.ts';

export const DEFAULT_RUN_LENGTH = 100;
/** In a default check, a run ends once its contexts have grown by this much. */
const MAX_ADDED_VALUES = 2_000;
const MAX_CHANGE_POINTS = 3;
/** How many states are searched after a run, to see whether it is stuck. */
const LOOKAHEAD = 100;

/**
 * Takes random runs by probabilistic concurrency testing (Burckhardt et al., 2010). Each promise, timer and channel has
 * a random priority. The highest goes first, and drops to the lowest at a few random steps. So one answer can be late
 * for a whole run.
 */
export class RandomAppRuns {
  readonly suspects = new Map<string, Suspect>();
  runs = 0;
  readonly #app: App;
  readonly #decide: ReturnType<typeof lookaheadOf>;
  readonly #keys = new Set<string>();
  /** The states that have been sent the events which they ignore. */
  readonly #probed = new Set<string>();

  readonly #variesDraws: boolean;

  /** With `variesDraws`, each run has its own random numbers. */
  constructor(app: App, variesDraws = false) {
    this.#variesDraws = variesDraws;
    this.#app = app;
    this.#decide = lookaheadOf(app, this.suspects);
  }

  get states(): number {
    return this.#keys.size;
  }

  /** Takes a run from the start, or continues `begun`. */
  take(seed: number, begun?: TakenRun): void {
    const app = this.#app;
    const random = streamOf(seed, 'app');
    const { maxDepth = DEFAULT_RUN_LENGTH } = app.options;
    // The length of a run is not known in advance, so early change points are more likely.
    const changes = Array.from({ length: random.integer(0, MAX_CHANGE_POINTS) }, () =>
      Math.floor(maxDepth ** random.next()),
    );
    const priorities = new Map<string, number>();
    const input = random.pick(app.inputs.get(app.main) ?? []);
    const run = begun ? [...begun] : [startApp(app, input)];
    const start = { name: '', taken: lastOf(run) };
    for (const { name, taken } of walk(start, maxDepth, (last) => this.#moves(last.taken, priorities, random))) {
      const step = taken.step as AppStep;
      // Events and repeating timers never run out, so a fixed priority would starve everything else.
      if (isEventStep(step) || 'fire' in step) priorities.delete(name);
      else if (changes.includes(run.length)) priorities.set(name, random.next() / maxDepth);
      run.push(taken);
      if (app.options.seeds) continue;
      if (app.budget.exceeded || hasOutgrown(start.taken.state, taken.state, MAX_ADDED_VALUES)) break;
    }
    this.runs++;
    this.#judge(run, seed);
    for (const [at, { state, isFatal }] of run.entries()) {
      const key = app.keyOf(state);
      this.#keys.add(key);
      if (isFatal || at >= maxDepth || this.#probed.has(key)) continue;
      this.#probed.add(key);
      for (const taken of violatingIgnoredEvents(app, state))
        if (taken.violations.some((each) => !this.suspects.has(violationKey(each))))
          this.#judge([...run.slice(0, at + 1), taken], seed);
    }
  }

  /** Shrinks and records the new violations of a run. */
  #judge(run: TakenRun, seed: number): void {
    const app = this.#app;
    const { input } = lastOf(run).state;
    const open = lastOf(run).isFatal ? [] : goalsOf(app, lastOf(run).state).map(({ violation }) => violation);
    for (const key of new Set([...run.flatMap(({ violations }) => violations), ...open].map(violationKey))) {
      const first = !this.suspects.has(key) && this.#suspectIn(run, key);
      if (!first) continue;
      const retake = (steps: readonly AppStep[]) => this.#suspectIn(followSteps(app, input, steps), key);
      const shortest = retake(
        minimiseSteps(first.steps, (steps) => !app.budget.endsSideSearches && retake(steps) !== undefined),
      );
      this.suspects.set(key, { ...(shortest ?? first), seed });
    }
    this.#decideGoals(run, seed);
  }

  /** Decides each open goal wherever the run does not go on with a helpful step. */
  #decideGoals(run: TakenRun, seed: number): void {
    for (const [index, { state, isFatal }] of run.entries()) {
      const next = run[index + 1];
      for (const goal of isFatal ? [] : goalsOf(this.#app, state))
        if (!next?.step || next.isFatal || !goal.helpful.includes(causeOf(next.step)))
          this.#decide(state, goal, () => stepsOf(run).slice(0, index), seed);
    }
  }

  *#moves({ state, isFatal }: AppTransition, priorities: Map<string, number>, random: RandomStream) {
    if (isFatal) return;
    const choices = [...appChoices(this.#app, state)];
    for (const [name, [step]] of choices)
      if (!priorities.has(name) || (step && ('send' in step || 'crash' in step))) priorities.set(name, random.next());
    choices.sort(([a], [b]) => (priorities.get(b) as number) - (priorities.get(a) as number));
    // A deadline goes first until it has been missed, because a timer of the same moment would hide it.
    const missed = [...this.suspects.values()].map(({ violation }) => violation.property);
    const deadlines = choices.filter(([, [step]]) => step && 'overdue' in step && !missed.includes(step.overdue));
    for (const [name, steps] of [...deadlines, ...choices]) {
      const shuffled = random.shuffle(steps.filter((step) => state.left.events > 0 || !isEventStep(step)));
      // Most races need several promises that succeed.
      if (random.chance(0.7)) shuffled.sort((a, b) => Number('fail' in a) - Number('fail' in b));
      for (const step of shuffled) {
        const { taken } = tryAppStep(this.#app, state, step);
        const redraws = this.#variesDraws && taken && taken.state.past.draws > state.past.draws;
        const redrawn = redraws && tryAppStep(this.#app, state, { ...step, draw: random.integer(1, 1_000) }).taken;
        if (taken) yield { name, taken: redrawn || taken };
      }
    }
  }

  #suspectIn(run: TakenRun, key: string): Suspect | undefined {
    const last = lastOf(run);
    for (const [index, { violations }] of run.entries()) {
      const violation = violations.find((each) => violationKey(each) === key);
      if (violation) return { violation, input: last.state.input, steps: stepsOf(run).slice(0, index) };
    }
    const goal = goalsOf(this.#app, last.state).find(({ violation }) => violationKey(violation) === key);
    return goal && searchOn(this.#app, run, goal.violation.property, LOOKAHEAD);
  }
}
