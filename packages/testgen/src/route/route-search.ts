import { withPatchedGlobals } from '@synod/statechart/internal';
import type { App, AppHooks } from '../app/model/app.ts';
import { extendRun, followSteps, lastOf, type TakenRun } from '../app/search/confirm.ts';
import { isOffered } from '../check/position.ts';
import { minimiseSteps } from '../explore/minimise.ts';
import { stepsTo } from '../explore/search.ts';
import type { AppStep } from '../steps/app-step.ts';
import { chartIndexOf, restingLeaves } from '../targets/chart-index.ts';
import { structuralKey } from '../values/identity.ts';
import { realTime } from '../values/real-time.ts';
import { type Arrival, Arrivals, type RouteTarget } from './arrivals.ts';
import { Exploration, type GivenRun } from './exploration.ts';
import { type Obstacle, obstaclesTo } from './obstacles.ts';

/** The units of work before a run is accepted that restarts, or that only passes through its target. */
const PATIENCE = 5_000;
/** The CPU time after which any run is accepted, because large values make steps slow. */
const PATIENCE_MICROSECONDS = 3_000_000;
/** The most steps to take while a run is shortened. */
const SHORTENING_STEPS = 4_000;

export interface Route {
  /** The whole run, from the start. */
  readonly run: TakenRun;
  /** Whether it does not begin with the given run. */
  readonly restarts: boolean;
  readonly hasOtherInput: boolean;
  readonly isPassing: boolean;
}

/** Finds short runs to states, if possible as continuations of a given run. All targets share the work. */
export class RouteSearch {
  readonly #given: GivenRun;
  readonly #begun = process.cpuUsage();
  /** The preferred one is first. */
  readonly #explorations: readonly Exploration[];

  constructor(createApp: (hooks: AppHooks) => App, given: GivenRun) {
    const origins =
      given.steps.length > 0 || given.input !== undefined ? (['end', 'start'] as const) : (['start'] as const);
    this.#given = given;
    this.#explorations = origins.map((from) => new Exploration(createApp, given, from));
  }

  /** Whether the last step of a run ends in a state or passes through it. */
  static arrivalOf(run: TakenRun, target: RouteTarget): Arrival | undefined {
    const arrivals = new Arrivals();
    arrivals.add(run.at(-2)?.state, lastOf(run));
    return arrivals.at(target);
  }

  /** Searches for about `ms`. After `searching`, another call goes on. */
  find(target: RouteTarget, ms: number): Route | 'searching' | 'unknown' {
    const end = realTime.now() + ms;
    return withPatchedGlobals(() => {
      for (;;) {
        const found = this.#explorations.flatMap((exploration) => {
          const arrival = exploration.arrivals.at(target);
          return arrival ? { exploration, arrival } : [];
        });
        const best = found.find(({ arrival }) => !arrival.isPassing) ?? found[0];
        const useful = best ? this.#mayImprove(best.exploration, best.arrival, target) : this.#explorations;
        const [next] = useful.filter(({ isOver }) => !isOver).sort((a, b) => a.spent - b.spent);
        if (!next) return best ? this.#routeOf(best.exploration, best.arrival, target) : 'unknown';
        next.advance();
        if (realTime.now() >= end) return 'searching';
      }
    });
  }

  /** Says why no run has reached a state so far. Empty if one has. */
  obstaclesTo(target: RouteTarget): readonly Obstacle[] {
    const arrivals = this.#explorations.map((each) => each.arrivals);
    return arrivals.some((each) => each.at(target)) ? [] : obstaclesTo(target, arrivals);
  }

  #mayImprove(finder: Exploration, { isPassing }: Arrival, { machine, state }: RouteTarget): readonly Exploration[] {
    if (process.cpuUsage(this.#begun).user > PATIENCE_MICROSECONDS) return [];
    const all = this.#explorations;
    const indexed = chartIndexOf(machine).states.get(state);
    const mayRest = isPassing && indexed && indexed.state.kind !== 'history' && restingLeaves(indexed).length > 0;
    const better = (mayRest ? all : all.slice(0, all.indexOf(finder))).filter(({ spent }) => spent < PATIENCE);
    // The given run may have reached the state by a detour.
    return finder !== all[0] && finder.isInFirstSearch ? [...better, finder] : better;
  }

  #routeOf(exploration: Exploration, { end, isPassing }: Arrival, target: RouteTarget): Route {
    const { app, prefix } = exploration;
    const begun = exploration.aside(() => followSteps(app, end.input, prefix));
    let left = SHORTENING_STEPS;
    const arrives = (steps: readonly AppStep[]) => {
      left -= steps.length;
      const run = [...begun];
      const isTaken = (step: AppStep) => isOffered(app, lastOf(run).state, step) && extendRun(app, run, step);
      const arrival = left > 0 && steps.length > 0 && steps.every(isTaken) && RouteSearch.arrivalOf(run, target);
      return arrival ? arrival.isPassing === isPassing : false;
    };
    const found = stepsTo(end.run).slice(prefix.length);
    const run = exploration.aside(() => followSteps(app, end.input, [...prefix, ...minimiseSteps(found, arrives)]));
    const hasOtherInput = structuralKey(end.input) !== structuralKey(this.#given.input);
    return { run, isPassing, hasOtherInput, restarts: hasOtherInput || prefix.length < this.#given.steps.length };
  }
}
