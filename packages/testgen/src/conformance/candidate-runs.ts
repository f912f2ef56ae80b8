import { truncateText } from '@synod/protocol/internal/trace';
import { canonical } from '@synod/protocol/internal/values';
import { stimulusKey } from '../explore/stimuli.ts';
import { titleOfStimulus } from '../play/play.ts';
import { headingOf, type PreviousTest } from '../previous/file.ts';
import type { UncoveredTarget } from '../search/reasons.ts';
import { stimulusOfStep } from '../steps/step.ts';
import type { TestCase } from '../steps/test-case.ts';
import { stateValueTitle } from '../suite/name.ts';
import { chartIndexOf, relativeStateName } from '../targets/chart-index.ts';
import { greedyCover } from '../targets/greedy-cover.ts';
import type { ConformanceKind, CoverageTarget, DetailKind } from '../targets/target.ts';
import { structuralKey } from '../values/identity.ts';
import { describeCaller, displayValueOnOneLine } from '../values/literal.ts';
import { memoizeWeak } from '../values/memoize.ts';
import { BoundarySearch, type BoundarySide, lastResultOf } from './boundaries.ts';
import { offsetFromBoundary } from './comparisons.ts';
import { effectOfEdge, outlastedTimers } from './features.ts';
import { extendPath, lastEdgeOf, type ModelEdge, type ModelPath, pathBefore, stimuliOfPath } from './graph.ts';
import { previousRunOf } from './previous-runs.ts';
import { keepShortest, type ModelSurvey } from './survey.ts';
import { BiasedWalker } from './walker.ts';

/** A run that becomes a test. */
export interface CandidateRun {
  readonly path: ModelPath;
  readonly targets: readonly CoverageTarget[];
  /** The target that the test is named after. Default: the first. */
  readonly target?: CoverageTarget;
  /** Default: a description of the steps. */
  readonly name?: string;
  /** Whether the test is left out for a system that cannot wait. */
  readonly isOptional?: boolean;
  readonly isRandom?: boolean;
}

/** Yields the tests of one kind of coverage, the targets that it missed, and `undefined` between units of work. */
type CandidateSearch = Generator<CandidateRun | UncoveredTarget | undefined>;

/** What the tests are made from. `previous` has those of the file that is being replaced. */
export interface SuiteRequest {
  readonly survey: ModelSurvey;
  readonly kinds: readonly ConformanceKind[];
  readonly seed: number;
  readonly previous: readonly PreviousTest[];
  /** The previous tests that are possible and have valid values. */
  readonly allowed: readonly PreviousTest[];
}

export const targetOf = (kind: ConformanceKind | DetailKind, id: string, title: string): CoverageTarget => ({
  kind,
  id: `${kind}||${id}`,
  title: truncateText(title, 200),
  actor: '',
});

/** Names the refusals that a run checks. Its last step counts if the run checks which callers are accepted. */
function refusalsIn({ edges }: ModelPath): string {
  const refused = edges.filter(({ isRefused }) => isRefused);
  const isOfCallers = refused.length === 0 || edges.some(({ stimulus }) => stimulus.by !== undefined);
  const checked = isOfCallers ? [...refused, ...edges.slice(-1)] : refused;
  return [...new Set(checked.map(({ behaviour, stimulus }) => behaviour + describeCaller(stimulus)))].sort().join();
}

/** Yields the runs of refusals. A previous run stays if it checks the same ones. */
function* refusals({ survey, allowed }: SuiteRequest): CandidateSearch {
  const orPrevious = (run: CandidateRun): CandidateRun => {
    const isAsGood = (path: ModelPath) => refusalsIn(path) === refusalsIn(run.path);
    for (const target of run.targets) {
      const path = previousRunOf(run.path, target, { graph: survey.graph, allowed }, isAsGood);
      if (path) return { ...run, path, targets: [target, ...run.targets.filter((each) => each !== target)] };
    }
    return run;
  };
  for (const run of freshRefusals(survey)) yield run && orPrevious(run);
}

/** In each state, sends every event that the state does not handle or that a guard refuses. */
function* freshRefusals(survey: ModelSurvey): Generator<CandidateRun | undefined> {
  const { graph } = survey;
  const index = chartIndexOf(graph.subject.machine);
  const places = new Map<string, ModelPath>();
  for (const path of survey.states.values()) keepShortest(places, JSON.stringify(path.world.value), path);
  const covered = new Set<string>();
  const newTargets = ({ from, kind, taken }: ModelEdge): CoverageTarget[] =>
    [...index.active(from.value)].flatMap((state) => {
      const leaf = index.states.get(state);
      const id = `${state} ${kind} ${taken.guards.map(({ outcome }) => outcome)}`;
      if (leaf?.children.length !== 0 || covered.has(id)) return [];
      covered.add(id);
      const verb = taken.guards.length > 0 ? 'refuses' : 'ignores';
      return targetOf('refusals', id, `${relativeStateName(leaf)} ${verb} ${kind}`);
    });
  for (let path of places.values()) {
    const { world } = path;
    const targets: CoverageTarget[] = [];
    for (const type of survey.eventTypes) {
      const valid = survey.validEvents(type, world).flatMap((each) => graph.step(world, each) ?? []);
      // A state that accepts the event may refuse it from other callers.
      const tried = valid.some(isIgnored) ? valid : valid.slice(0, 1).flatMap((edge) => survey.byEachCaller(edge));
      // Send two payloads, because one may be the value that the context already has.
      const edges = tried.filter(isIgnored).slice(0, 2);
      const fresh = edges.flatMap(newTargets);
      if (fresh.length > 0) path = edges.reduce(extendPath, path);
      targets.push(...fresh);
    }
    const name = `refused events change nothing in ${stateValueTitle(world.value) || 'the machine'}`;
    yield targets.length > 0 ? { path: withNextTransition(survey, path), targets, name } : undefined;
  }
  for (const path of survey.behaviours.values()) {
    const targets = path.edges.slice(-1).filter(isIgnored).flatMap(newTargets);
    if (targets.length > 0) yield { path: withNextTransition(survey, path), targets };
  }
  yield* accessRules(survey);
}

/** Sends the event of each transition as each caller. The refused callers share a test with the first accepted one. */
function* accessRules(survey: ModelSurvey): Generator<CandidateRun> {
  const covered = new Set<string>();
  for (const path of survey.behaviours.values()) {
    const all = survey.byEachCaller(lastEdgeOf(path));
    const accepted = all.find(({ isRefused }) => !isRefused);
    if (!accepted) continue;
    const target = ({ from, stimulus, isRefused, kind, label }: ModelEdge) => {
      const event = kind + (describeCaller(stimulus) || ' without a caller');
      const title = `${stateValueTitle(from.value) || 'the machine'} ${isRefused ? 'refuses' : 'accepts'} ${event}`;
      return targetOf('refusals', `${isRefused ? accepted.label : label} ${isRefused} ${event}`, title);
    };
    const fresh = all.filter((edge) => covered.size < covered.add(target(edge).id).size);
    const refused = fresh.filter(isIgnored);
    const others = fresh.filter((edge) => !edge.isRefused && edge !== accepted);
    for (const run of [[...refused, accepted], ...others.map((edge) => [edge])]) {
      const targets = run.filter((edge) => fresh.includes(edge)).map(target);
      if (targets.length > 0) yield { path: run.reduce(extendPath, pathBefore(path)), targets };
    }
  }
}

/**
 * Whether an event changes nothing.
 * A forbidden event (`on: { PAY: undefined }`) takes a transition, and is covered as one.
 */
const isIgnored = ({ isRefused, stimulus }: ModelEdge): boolean => isRefused && 'send' in stimulus && !stimulus.to;

/** Appends a step that the model accepts, to show that the refused events have left the system working. */
function withNextTransition(survey: ModelSurvey, path: ModelPath): ModelPath {
  const edges = survey.handledIn(path.world).flatMap((each) => survey.graph.step(path.world, each) ?? []);
  const edge = edges.find(({ isRefused }) => !isRefused);
  return edge ? extendPath(path, edge) : path;
}

function targetOfSide({ comparison: { id, text, title }, outcome, witness }: BoundarySide): CoverageTarget {
  const gap = witness?.offset ? `, ${Math.abs(witness.offset)} from the boundary` : '';
  return targetOf('boundaries', `${id}=${outcome}`, `${text} is ${outcome}${gap}: ${title}`);
}

/** Returns the previous run to a side, if it comes as near to the boundary as the run that the search has found. */
function previousRunOfSide(side: BoundarySide, { graph }: ModelSurvey, allowed: readonly PreviousTest[]) {
  const { comparison, outcome, witness } = side;
  const isAsGood = (path: ModelPath) => {
    const result = lastResultOf(path, comparison);
    if (result?.outcome !== outcome || offsetFromBoundary(result, outcome) !== witness?.offset) return false;
    return !witness?.decides || graph.decides(lastEdgeOf(path), result);
  };
  return witness && previousRunOf(witness.path, targetOfSide(side), { graph, allowed }, isAsGood);
}

/** Yields a run to each side of a comparison that can decide a step, but does so in none of `tests`. */
export function* untestedSides(survey: ModelSurvey, tests: readonly TestCase[], allowed: readonly PreviousTest[]) {
  const { graph, given, boundaries } = survey;
  const tested = new BoundarySearch(graph, given, Infinity);
  const add = (path: ModelPath | undefined) => {
    if (path) for (const edge of path.edges) tested.record({ ...path, edges: [edge] });
  };
  for (const { input, steps } of tests) add(graph.run(input, steps.map(stimulusOfStep)));
  for (const [at, side] of boundaries.sides.entries()) {
    const best = side.witness;
    const known = tested.sides[at]?.witness;
    if (!best?.decides) continue;
    const isTested = known?.decides && (known.offset === 0 || best.offset !== 0);
    const path = previousRunOfSide(side, survey, allowed) ?? (isTested ? undefined : best.path);
    if (!path) continue;
    add(path);
    yield { path, targets: [targetOfSide(side)] };
  }
}

/** Tests both sides of each comparison, values near valid ones, and each of the user's cases. */
function* boundaries({ survey, allowed }: SuiteRequest): CandidateSearch {
  for (const side of survey.boundaries.sides) {
    const { comparison, outcome, witness, nearest, masked } = side;
    const target = targetOfSide(side);
    if (witness?.offset && masked?.offset === 0) {
      const title = `${comparison.text} is ${outcome}, hidden by another condition: ${comparison.title}`;
      yield { path: masked.path, targets: [targetOf('boundaries', `${comparison.id}=${outcome} masked`, title)] };
    }
    if (witness) yield { path: previousRunOfSide(side, survey, allowed) ?? witness.path, targets: [target] };
    // Other conditions, such as `list || []`, often have only one possible outcome.
    else if (comparison.operator !== '' && !comparison.isOptional)
      yield nearest
        ? { target, code: 'guard', reason: 'no run was found in which it has this outcome' }
        : { target, code: 'unasked', reason: 'no step evaluated the comparison' };
  }
  for (const { path, title } of survey.clock.runs)
    yield { path, targets: [targetOf('boundaries', `${title} ${canonical(stimuliOfPath(path))}`, title)] };
  // Refused values change nothing, so all that follow the same steps share a test.
  const near = new Map<unknown, CandidateRun>();
  for (const [at, path] of survey.nearValues.entries()) {
    const edge = path.edges.at(-1) as ModelEdge;
    const key = edge.isRefused && !(edge.readsClock && survey.clock.hasLimits) ? edge.from.key : edge;
    const known = near.get(key);
    const target = targetOf('boundaries', `near ${at}`, `near a valid value: ${titleOfStimulus(edge.stimulus)}`);
    near.set(key, { path: known ? extendPath(known.path, edge) : path, targets: [...(known?.targets ?? []), target] });
  }
  yield* near.values();
  for (const [key, path] of survey.cases)
    yield { path, targets: [targetOf('boundaries', key, `case: ${titleOfStimulus(lastEdgeOf(path).stimulus)}`)] };
  for (const start of survey.given.hasInputCases ? survey.starts : []) {
    const title = `case: start with ${displayValueOnOneLine(start.input)}`;
    yield { path: withNextTransition(survey, start), targets: [targetOf('boundaries', canonical(start.input), title)] };
  }
}

const titleOf = ({ kind, from }: ModelEdge) => `${kind} in ${stateValueTitle(from.value)}`;

const HISTORY_RUNS = 100;
const HISTORY_LENGTH = 40;
const HISTORY_REPETITIONS = 4;

/**
 * Takes each step after different earlier transitions, and several times in one run.
 * The targets are those that biased runs reach.
 */
function* history({ survey, seed, previous }: SuiteRequest, chosen: Iterable<CandidateRun>): CandidateSearch {
  for (const [at, { path, cause, isTimed }] of survey.dependencies.entries()) {
    const title = `${titleOf(path.edges.at(-1) as ModelEdge)}, ${isTimed ? 'after a wait and' : 'with data from'} ${titleOf(cause)}`;
    yield { path, targets: [targetOf('history', `dependency ${at}`, title)] };
  }
  const walker = new BiasedWalker(survey, seed);
  const runs: ModelPath[] = [];
  const reached = new Set<string>();
  for (; runs.length < HISTORY_RUNS; yield) {
    const path = walker.next(HISTORY_LENGTH);
    runs.push(path);
    for (const id of idsOf(path)) reached.add(id);
  }
  const fresh = coveringRuns(runs, reached);
  if (previous.length === 0) return yield* fresh;
  // Any change of the model changes all random runs, so the previous ones stay, and new ones cover only the rest.
  const open = new Map(fresh.flatMap(({ targets }) => targets).map((target) => [target.id, target]));
  for (const run of [...validRuns(survey, previous, runs), ...chosen]) yield claimTargets(run, open);
  for (const run of coveringRuns(runs, new Set(open.keys()))) yield claimTargets(run, open);
}

/** Selects few runs that cover the targets `open`. Each ends at its last new target. */
const coveringRuns = (runs: readonly ModelPath[], open: Set<string>): readonly CandidateRun[] =>
  greedyCover(runs.map((run) => new Set(idsOf(run).filter((id) => open.has(id))))).map((at) => {
    const path = runs[at] as ModelPath;
    const fresh = targetsBySteps(path).map((targets) => targets.filter(({ id }) => open.delete(id)));
    const edges = path.edges.slice(0, fresh.findLastIndex((targets) => targets.length > 0) + 1);
    return { path: { ...path, edges }, targets: fresh.flat().reverse(), isRandom: true };
  });

/** Credits a run with the targets of history in `open` that it covers, and removes them from `open`. */
export function claimTargets(run: CandidateRun, open: Map<string, CoverageTarget>): CandidateRun {
  const targets = [...new Set(idsOf(run.path))].flatMap((id) => open.get(id) ?? []);
  for (const { id } of targets) open.delete(id);
  return { ...run, target: run.targets[0] as CoverageTarget, targets };
}

/** The targets of history that each step of a run covers. */
const targetsBySteps = memoizeWeak(({ edges }: ModelPath) =>
  edges.map((edge, at) => historyTargets(edge, edges.slice(0, at))),
);

const idsOf = (path: ModelPath): readonly string[] =>
  targetsBySteps(path).flatMap((targets) => targets.map(({ id }) => id));

/** Yields the previous runs that still reach their target, and whose values the cases, schemas and types allow. */
export function* validRuns(
  { graph, given, eventTypes }: ModelSurvey,
  previous: readonly PreviousTest[],
  fresh: readonly ModelPath[],
): Generator<CandidateRun> {
  const inputs = new Set(fresh.map(({ input }) => structuralKey(input)));
  const used = new Set(fresh.flatMap(stimuliOfPath).map(stimulusKey));
  const isAllowed = ({ stimulus, from, isRefused }: ModelEdge) => {
    const isUnknown = isRefused && 'send' in stimulus && !eventTypes.includes(stimulus.send.type);
    return used.has(stimulusKey(stimulus)) || (!isUnknown && given.allows(stimulus, from));
  };
  for (const { heading, input, stimuli } of previous) {
    const path = heading.startsWith('history: ') && inputs.has(structuralKey(input)) && graph.run(input, stimuli);
    if (!path || path.edges.length < stimuli.length || !path.edges.every(isAllowed)) continue;
    const targets = targetsBySteps(path).flat();
    const target = targets.find((each) => headingOf(each) === heading);
    if (target) yield { path, targets: [target] };
  }
}

function historyTargets(edge: ModelEdge, before: readonly ModelEdge[]): readonly CoverageTarget[] {
  if (edge.isUnhandled) return [];
  const step = edge.isRefused ? titleOf(edge) : edge.label;
  const target = (id: string, title: string) => targetOf('history', `${step} ${id}`, `${titleOf(edge)}, ${title}`);
  const moves = before.filter(({ isRefused }) => !isRefused);
  const times = 1 + moves.filter(({ label }) => label === edge.label).length;
  const timers = 'wait' in edge.stimulus ? [...outlastedTimers(before, edge.stimulus.wait)] : [];
  return [
    target(effectOfEdge(edge), `changing ${Object.keys(edge.taken.seen.context ?? {}).join(', ') || 'no field'}`),
    ...timers.map(({ timer, by, isKept }) =>
      target(`${timer} ${by.label}`, `past a timer that ${titleOf(by)} has ${isKept ? 'kept' : 'cancelled'}`),
    ),
    ...moves.map((each) => target(`since ${each.label}`, `some time after ${titleOf(each)}`)),
    ...moves.slice(-1).map((each) => target(`after ${each.label}`, `directly after ${titleOf(each)}`)),
    ...(times > 1 && times <= HISTORY_REPETITIONS ? [target(`times ${times}`, `${times} times`)] : []),
  ];
}

export const RUNS_BY_KIND = { refusals, boundaries, history };
