import { userPlaceOf } from '@synod/files/internal/modules';
import { describeError } from '@synod/statechart/internal';
import { NO_ERRORS } from '../../properties/errors.ts';
import type { MachineViolation } from '../../properties/property.ts';
import { eventTitle } from '../../targets/titles.ts';
import { distinctByValue } from '../../values/identity.ts';
import { firstEventOf, noteOfFirstEvent } from '../guesses/first-events.ts';
import { withInventedEventNote } from '../guesses/guesses.ts';
import { noteLoading } from '../guesses/package-stand-ins.ts';
import { errorAtEndOf, examineError } from '../guesses/run-error.ts';
import { noteStandIns } from '../guesses/stand-ins.ts';
import { noteUnresolvedTypes } from '../guesses/unresolved-types.ts';
import { noteUnavoidable } from '../guesses/without-guesses.ts';
import type { App } from '../model/app.ts';
import type { AppFailure, AppResult, AppWarning } from '../model/result.ts';
import { actorsIn } from '../model/state.ts';
import { NO_STUCK_STATES } from '../model/waiting-states.ts';
import { confirmSuspect, followSteps, lastOf, reportOf, type TakenRun, withTimes } from '../search/confirm.ts';
import { CHANCE_GAP, CLOCK_GAP, counted, describeAssumption } from '../search/describe.ts';
import { NO_DEADLOCK, NO_LOOPS } from '../search/goals.ts';
import { type SearchOutcome, type Suspect, violationKey } from '../search/search.ts';
import { NO_STOPPED_RECEIVERS } from '../steps/draft.ts';
import { warningsOfEffects } from '../steps/effects.ts';
import { returnedActionsOf } from '../steps/returned-actions.ts';
import { startsOf } from '../steps/transition.ts';
import { acceptGaps, type Gap } from './accepted-gaps.ts';
import { noteAssumptions, SKIPPED } from './assumed.ts';
import { gapOfClosedGuards } from './closed-guards.ts';
import { withPackageNote } from './package-errors.ts';
import { warningsOfSkippedErrors } from './skipped-errors.ts';
import { findStuckStates, UNDECIDED_STATES } from './stuck.ts';

const MAX_TIMEOUT_MS = 2 ** 31 - 1;

const BUILT_IN = {
  error: NO_ERRORS,
  stopped: NO_STOPPED_RECEIVERS,
  loop: NO_LOOPS,
  deadlock: NO_DEADLOCK,
  stuck: NO_STUCK_STATES,
};

export const BUILT_IN_RULES: readonly string[] = Object.values(BUILT_IN);

/** The caveat of a built-in rule that applied to no run. */
export const RULE_NOT_NEEDED = 'no run needed this rule';

/** Returns the names of the user's properties, and then those of the built-in checks. */
export const propertyNamesOf = ({ properties, options }: App): readonly string[] => [
  ...properties.map(({ name }) => name),
  ...Object.entries(BUILT_IN).flatMap(([kind, name]) => (options.ignore?.includes(kind as 'error') ? [] : name)),
];

/** Whether a search that has chosen its own bounds has covered all runs within them. */
interface Extent {
  readonly isComplete: boolean;
}

/** Confirms the suspects of a search, and states what it covered. Only a search in stages has an `extent`. */
export function summarise(app: App, outcome: SearchOutcome, extent?: Extent): AppResult {
  const { suspects, states, runs, depth, unavoidable = [], repeated } = outcome;
  // A machine may start only with a repaired input.
  app.coverage.steps ||= repeated?.coverage.steps ?? 0;
  const { steps } = app.coverage;
  const names = propertyNamesOf(app);
  const distinct = distinctCauses(app, [...suspects.values()]);
  const stuck = findStuckStates(app, repeated);
  const warnings = [...stuck.warnings, ...warningsOfGuesses(app, distinct), ...warningsOfSkippedErrors(app)];
  noteLoading(app);
  noteUnresolvedTypes(app);
  const failures = distinct
    .flatMap((suspect) => (suspect.guess ? [] : (confirmSuspect(app, suspect) ?? [])))
    .concat(stuck.failures)
    .map((failure) => withFirstEventNote(app, withPackageNote(app, withInventedEventNote(app, failure))))
    .sort((a, b) => names.indexOf(a.property) - names.indexOf(b.property));
  const isViolated = (name: string) => failures.some(({ property }) => property === name);
  const unused = app.properties
    .filter((each) => !app.coverage.used.has(each))
    .map(({ name }) => [name, `No run satisfied or violated "${name}"; give cases that lead there.`] as const);
  const undecided = new Map([...unused, ...app.undecided].filter(([name]) => !isViolated(name)));
  noteAssumptions(app);
  if (repeated) noteStandIns(repeated, app.assumptions);
  const endsEarly = noteUnavoidable(app, unavoidable);
  const hasSenders = app.senders.size > 0 || !!repeated?.senders.size;
  const success = endsEarly || hasSenders || extent?.isComplete === false ? 'passed' : 'holds';
  const found: Gap[] = [...app.gaps].map((text) => ({ name: app.gapNames.get(text), text }));
  found.push(...gapsOf(app, extent), ...[...gapsOfDelays(app, extent)].map((text) => ({ text })));
  const closed = !app.options.seeds && depth === undefined && gapOfClosedGuards(app);
  if (closed) found.push(closed);
  const { gaps: general, ...gapNames } = acceptGaps(app, found);
  const assumptions = app.assumptions.list();
  const gaps = [...general, ...undecided.values()];
  const properties = names.map((name): AppResult['properties'][number] => {
    const verdict = isViolated(name) ? 'violated' : general.length > 0 || undecided.has(name) ? 'unknown' : success;
    const caveat = verdict === success && caveatOf(app, assumptions, name);
    return { name, verdict, ...(caveat && { caveat }) };
  });
  const changesInPlace = changesInPlaceOf([app, ...(repeated ? [repeated] : [])]);
  return {
    verdict: failures.length > 0 ? 'violated' : gaps.length > 0 ? 'unknown' : success,
    failures,
    warnings: [...warningsOfEffects(app), ...returnedActionsOf(app).map(({ warning }) => warning), ...warnings].map(
      (each) => (hasSampleOfSpawned(app, each) ? { ...each, passesStrict: true } : each),
    ),
    ...(changesInPlace.length > 0 && { changesInPlace }),
    properties: markBroken(properties, warnings),
    states,
    steps,
    ...(runs !== undefined && { runs }),
    ...(depth !== undefined && { depth }),
    assumptions,
    bounds: [
      ...assumptions.map((each) => describeAssumption(each)),
      ...(isViolated(NO_ERRORS) ? app.main.payloads.notes : []),
    ],
    gaps,
    ...gapNames,
    ...app.coverage.chart.summary(app.machines),
  };
}

/** Whether a run needs a sample for a machine that is spawned directly. Its type may be another's. */
const hasSampleOfSpawned = ({ members, main }: App, { steps }: AppWarning): boolean =>
  steps.some((step) => {
    if (!('send' in step)) return false;
    const slot = (members.get(step.on ?? '') ?? main).payloads.slots.known(step.send.type);
    return slot?.isOfSpawned && slot.typed;
  });

function changesInPlaceOf(apps: readonly App[]): readonly string[] {
  const members = apps.flatMap(({ members }) => [...members.values()]);
  return [...new Set(members.flatMap(({ changesInPlace }) => [...changesInPlace]))].sort();
}

/** Marks the properties that the run of a warning breaks. */
export const markBroken = (properties: AppResult['properties'], warnings: AppResult['warnings']) =>
  properties.map((each) =>
    warnings.some(({ property }) => property === each.name) ? { ...each, isBrokenInWarning: true as const } : each,
  );

/** Says what was not looked at for a property. */
function caveatOf({ coverage }: App, assumptions: AppResult['assumptions'], name: string): string | undefined {
  const count = (title: string, noun: string) =>
    assumptions.flatMap(({ text, places }) => (text === title ? counted(places.length, noun) : []));
  const skipped = [...count(SKIPPED.actions, 'action'), ...count(SKIPPED.actors, 'actor')];
  const [undecided] = count(UNDECIDED_STATES, 'state');
  const unseen = [
    ...(skipped.length > 0 ? [`${skipped.join(' and ')} did not run`] : []),
    ...count(SKIPPED.samples, 'payload').map((payloads) => `samples of ${payloads} throw, and were left out`),
  ];
  if (name === NO_ERRORS) return unseen.join('; ') || undefined;
  if (name === NO_STUCK_STATES && undecided) return `a way out of ${undecided} is only assumed`;
  const isIdle = [NO_STOPPED_RECEIVERS, NO_DEADLOCK].includes(name) && !coverage.used.has(name);
  return isIdle ? RULE_NOT_NEEDED : undefined;
}

/** Says why a result fails the option `strict`. Undefined if it does not. */
export function strictFailureOf({ warnings, reached: { states } }: AppResult): string | undefined {
  const failing = warnings.filter(({ passesStrict }) => !passesStrict);
  const causes = [
    failing.length > 0 && counted(failing.length, 'warning'),
    states.reached < states.total && counted(states.total - states.reached, 'unreached state'),
  ].filter(Boolean);
  return causes.length > 0 ? `The strict check fails on ${causes.join(' and ')}.` : undefined;
}

/** Returns the event that would have set the field which the error of a run misses. */
function missedEventOf(app: App, { kind, message }: MachineViolation, run: TakenRun) {
  return kind === 'error' ? app.offRecord(() => firstEventOf(examineError(app, run, message))) : undefined;
}

function withFirstEventNote(app: App, failure: AppFailure): AppFailure {
  const { input, steps, story } = failure;
  const first = missedEventOf(app, failure, followSteps(app, input, steps));
  return first ? { ...failure, story: story.with(-1, [...(story.at(-1) ?? []), noteOfFirstEvent(first)]) } : failure;
}

/**
 * Keeps one of the errors that the same code throws in several transitions, or that come before the same event.
 * A run without a guess is preferred.
 */
const distinctCauses = (app: App, suspects: readonly Suspect[]): readonly Suspect[] =>
  distinctByValue(
    suspects.toSorted((a, b) => Number(!!a.guess) - Number(!!b.guess)),
    ({ violation, input, steps }) => {
      if (violation.kind !== 'error') return violationKey(violation);
      const run = followSteps(app, input, steps);
      const place = userPlaceOf(lastOf(run).members.find(({ failure }) => failure)?.thrown);
      const first = missedEventOf(app, violation, run);
      if (first) return first.type;
      return place ? `${place} ${describeError(errorAtEndOf(run))}` : violationKey(violation);
    },
  );

/** Returns one warning per property and guess. A repair counts once, whichever cases it concerns. */
function warningsOfGuesses(app: App, suspects: readonly Suspect[]): readonly AppWarning[] {
  const keyOf = ({ violation, guess }: Suspect) =>
    violation.property + (guess?.choice && !guess.isAssumed ? guess.text : guess?.text.split(';')[0]);
  const guessed = suspects.filter(({ guess }) => guess);
  return distinctByValue(guessed, keyOf).map(({ violation, guess, input, steps }) => ({
    kind: 'guess',
    property: violation.property,
    message: `"${violation.property}" is violated with ${guess?.text}. ${violation.message}`,
    ...(guess?.cases && { cases: guess.cases }),
    ...(guess?.firstEvents && { firstEvents: guess.firstEvents }),
    ...reportOf(withTimes(app, followSteps(app, input, steps))),
  }));
}

/** A delay that grows with a counter or with the time is one more bound of a search in stages. */
function* gapsOfDelays({ coverage, options, assumptions }: App, extent?: Extent): Generator<string> {
  for (const [type, { shortestMs, longestMs }] of options.deploy ? [] : coverage.delays) {
    if (longestMs <= MAX_TIMEOUT_MS) continue;
    if (extent && shortestMs <= MAX_TIMEOUT_MS)
      assumptions.add('bounds', 'Delays that must stay below 24.8 days, or setTimeout fires at once', eventTitle(type));
    else
      yield `A delay of ${longestMs} ms is over the 24.8 days that setTimeout allows, so it fires at once; split it, or set "deploy" if Synod's runtime runs the machine.`;
  }
}

/** Whether the machines reach a final state at once with each input. The starts are then all of their runs. */
function finishesAtStart(app: App): boolean {
  const starts = app.offRecord(() => startsOf(app));
  const roots = starts.flatMap(({ state }) => actorsIn(state)).filter(({ path }) => path === '');
  return roots.length > 0 && roots.every(({ snapshot }) => snapshot.status === 'done');
}

function* gapsOf(app: App, extent?: Extent): Generator<Gap> {
  const { coverage, options, members, relevance, time } = app;
  // An aborted search never gives a pass, at whichever point it has stopped.
  if (options.signal?.aborted && app.gaps.size === 0) yield { text: 'The search was cut off.' };
  if (coverage.steps === 0 && !options.signal?.aborted && !finishesAtStart(app))
    yield { text: 'No step was possible; list the events that come from outside in "outside".' };
  if (coverage.readsClock && relevance.needsClock && !time.waits) yield { name: 'clock', text: CLOCK_GAP };
  if (coverage.drawsRandom && relevance.needsRandom && !options.draws && !extent)
    yield { name: 'random', text: CHANCE_GAP };
  if (coverage.isNondeterministic)
    yield {
      name: 'outside-state',
      text: 'A context depends on something outside its machine, such as a counter of its module; keep that in the context.',
    };
  const ofMembers = [...members.values()].flatMap(({ namedGaps, callers }) => [
    ...namedGaps,
    ...(callers?.gaps ?? []).map((text) => ({ name: 'callers', text })),
  ]);
  yield* distinctByValue(ofMembers, ({ text }) => text);
  for (const name of Object.keys(options.fakes ?? {}))
    if (!coverage.used.has(name))
      yield { text: `No run started a promise "${name}", which has a fake; check its name.` };
}
