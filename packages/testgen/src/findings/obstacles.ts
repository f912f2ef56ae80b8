import { stateTitle } from '@synod/statechart/internal';
import type { App } from '../app/model/app.ts';
import { findingName } from '../app/model/finding-names.ts';
import { stateTitleIn, untakenTitle } from '../app/model/reach.ts';
import type { AppResult } from '../app/model/result.ts';
import { closedGuardsOf } from '../app/report/closed-guards.ts';
import type { ChartPart, SourceLine } from '../load/chart-source.ts';
import { distinctByValue } from '../values/identity.ts';
import { isTransition, type MissedPart, missedPartsOf, type Part } from './missed-parts.ts';
import { isCutShort } from './omissions.ts';
import { namedParts } from './place.ts';
import { listNames } from './probe.ts';

/** A transition or a state that no run has reached, with the parts of the charts that lie behind it. */
export interface ChartObstacle extends SourceLine {
  /** The name for `accept` of the cases. */
  readonly name: string;
  readonly message: string;
  /** Whether the chart proves that no run can get there. */
  readonly isProved: boolean;
  /** The titles of the outermost states that the obstacle explains. */
  readonly states: readonly string[];
  /** The titles of the transitions that it explains, as in `untaken`. */
  readonly transitions: readonly string[];
}

type Missed = ReadonlyMap<Part, MissedPart>;

/** Explains each missed state by one obstacle, accepted or not. The proved obstacles come first. */
export function obstaclesOf(
  app: App,
  result: AppResult,
  locate: (part?: ChartPart) => SourceLine,
): readonly ChartObstacle[] {
  if (result.verdict === 'violated') return [];
  const { machines } = app;
  const missed = missedPartsOf(app);
  const closed = closedGuardsOf(app);
  const proofOf = (part: Part) => missed.get(part)?.proof;
  const titleOf = (part: Part) => {
    const { machine } = missed.get(part) as MissedPart;
    return isTransition(part) ? untakenTitle(machine, part, machines) : stateTitleIn(machine, part, machines);
  };
  const isOutermost = (part: Part) =>
    !isTransition(part) && !(part.parent && missed.has(part.parent) && proofOf(part.parent) === proofOf(part));
  const obstacles = groupByCause(missed).flatMap(([cause, parts]): readonly ChartObstacle[] => {
    const { machine, proof } = missed.get(cause) as MissedPart;
    const ref = isTransition(cause) && cause.transition.ref;
    const guard = closed.find((each) => each.machine === machine && each.ref === ref);
    const states = parts.filter(isOutermost);
    const isWorthy = states.length > 0 || guard?.neverPasses || guard?.constant;
    if (!proof && (!isWorthy || isCutShort(app, result))) return [];
    const subject = ref ? `take "${titleOf(cause)}"` : `reach the state ${stateTitle(titleOf(cause))}`;
    const miss = guard?.neverPasses
      ? `The search did not pass the guard of "${titleOf(cause)}".`
      : `The search did not ${subject}.`;
    const behind = states.filter((each) => each !== cause).map((each) => stateTitle(titleOf(each)));
    const rest = behind.length > 0 ? ` Not reached behind it: ${listNames(behind)}.` : '';
    const advice = guard?.constant
      ? ` The guard "${guard.constant}" returns a constant; if your app provides it, list it in "guards" of the cases.`
      : '';
    const part = isTransition(cause) ? ref : `the entry of ${cause.state.id} `;
    const place = [...namedParts(machine.root)].find(([each]) => each === part)?.[1];
    // The chart's defect has been reported, and accepted.
    const isOverridden = ref && app.accepts(findingName('overridden', ref));
    const name = isTransition(cause)
      ? findingName(isOverridden ? 'overridden' : 'untaken', cause.transition.ref)
      : findingName('unreached', titleOf(cause));
    return [
      {
        name,
        message: (proof ? `No run can ${subject}: ${proof}.` : miss) + rest + advice,
        isProved: proof !== undefined,
        states: states.map(titleOf),
        transitions: parts.filter(isTransition).map(titleOf),
        ...locate(place && (ref ? place : { ...place, keys: [] })),
      },
    ];
  });
  // A factory may have built one machine several times.
  return distinctByValue(obstacles).toSorted((a, b) => Number(b.isProved) - Number(a.isProved));
}

/** Divides the missed parts into groups. Each has a cause, from which the chart leads to the others. */
function groupByCause(missed: Missed): readonly (readonly [cause: Part, parts: readonly Part[]])[] {
  const left = new Map(missed);
  const isPossible = (part: Part) => missed.get(part)?.proof === undefined;
  const behind = (cause: Part) => {
    const found = new Set([cause]);
    for (const part of found)
      for (const next of missed.get(part)?.next ?? [])
        if (left.has(next) && (isPossible(next) || !isPossible(cause))) found.add(next);
    return [...found];
  };
  const followers = new Set([...missed.values()].flatMap(({ next }) => next));
  const isFirstStep = (part: Part) => isTransition(part) && !followers.has(part) && isPossible(part);
  const isFirstDead = (part: Part) => {
    const owner = isTransition(part) ? part.source : part.parent;
    return !isPossible(part) && (!owner || isPossible(owner));
  };
  // A possible step explains a state better than an impossible one does.
  return [isFirstStep, isFirstDead, () => true].flatMap((isCause) =>
    [...left.keys()]
      .filter(isCause)
      .map((cause) => ({ cause, size: behind(cause).length }))
      .sort((a, b) => b.size - a.size)
      .flatMap(({ cause }) => {
        if (!left.has(cause)) return [];
        const parts = behind(cause);
        for (const part of parts) left.delete(part);
        return [[cause, parts] as const];
      }),
  );
}
