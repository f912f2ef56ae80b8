import { userPlaceOf } from '@synod/files/internal/modules';
import { stringLiteral } from '@synod/protocol/internal/values';
import { describeError, withPatchedGlobals } from '@synod/statechart/internal';
import { stateNodesOf } from '../../code/machine-parts.ts';
import { NO_ERRORS } from '../../properties/errors.ts';
import type { MachineViolation } from '../../properties/property.ts';
import { distinctByValue } from '../../values/identity.ts';
import { firstEventOf, noteOfFirstEvent } from '../guesses/first-events.ts';
import { withInventedEventNote } from '../guesses/guesses.ts';
import { withInventedResultNote } from '../guesses/invented-results.ts';
import { noteLoading } from '../guesses/package-stand-ins.ts';
import { errorAtEndOf, examineError } from '../guesses/run-error.ts';
import { noteStandIns } from '../guesses/stand-ins.ts';
import { noteUnresolvedTypes } from '../guesses/unresolved-types.ts';
import { noteUnavoidable } from '../guesses/without-guesses.ts';
import type { App } from '../model/app.ts';
import { findingName, gapNameOfGuess, nameOfGuess, nameOfViolation } from '../model/finding-names.ts';
import type { AppFailure, AppFinding, AppResult } from '../model/result.ts';
import { actorsIn } from '../model/state.ts';
import { NO_STUCK_STATES } from '../model/waiting-states.ts';
import { confirmSuspect, followSteps, lastOf, reportOf, type TakenRun, withTimes } from '../search/confirm.ts';
import { CHANCE_GAP, CLOCK_GAP, counted, describeAssumption } from '../search/describe.ts';
import { NO_DEADLOCK, NO_LOOPS } from '../search/goals.ts';
import { type SearchOutcome, type Suspect, violationKey } from '../search/search.ts';
import { NO_STOPPED_RECEIVERS } from '../steps/draft.ts';
import { warningsOfEffects } from '../steps/effects.ts';
import { startsOf } from '../steps/transition.ts';
import { acceptGaps, type Gap } from './accepted-gaps.ts';
import { noteAssumptions, SKIPPED } from './assumed.ts';
import { chartDefectsOf, gapsOfMissingActions, misspeltActorIn } from './chart-defects.ts';
import { gapOfClosedGuards } from './closed-guards.ts';
import { findingOf, withFindings } from './findings.ts';
import { withPackageNote } from './package-errors.ts';
import { skippedErrorsOf } from './skipped-errors.ts';
import { findStuckStates, UNDECIDED_STATES } from './stuck.ts';

const MAX_TIMEOUT_MS = 2 ** 31 - 1;

export const BUILT_IN = {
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
  const guessed = [...suspects.values()].filter(({ guess }) => guess);
  const certain = [...suspects.values()].filter(({ guess }) => !guess);
  const open = certain.filter(({ violation }) => !app.accepts(nameOfViolation(violation)));
  const distinct = distinctCauses(app, [...open, ...guessed]);
  const stuck = withPatchedGlobals(() => findStuckStates(app, repeated));
  const doubts = doubtsOf(app, guessed, distinct);
  const skipped = skippedErrorsOf(app);
  noteLoading(app);
  noteUnresolvedTypes(app);
  const confirmed = distinct
    .flatMap((suspect) => (suspect.guess ? [] : (confirmSuspect(app, suspect) ?? [])))
    .concat(stuck.failures.filter(({ name }) => !app.accepts(name)));
  const defects = chartDefectsOf(app);
  // A run with an actor whose name is misspelt only shows which rule that defect breaks.
  const causes = new Map([...confirmed, ...doubts].map((each) => [each, misspeltActorIn(app, defects, each)]));
  const consequences = [...causes].flatMap(([{ property }, cause]) =>
    cause && property ? { ...cause, property } : [],
  );
  const failures = confirmed
    .filter((failure) => !causes.get(failure))
    .map((failure) => withErrorNote(app, withPackageNote(app, withInventedEventNote(app, failure))))
    .map((failure) => withInventedResultNote(app, failure))
    .sort((a, b) => names.indexOf(a.property) - names.indexOf(b.property));
  const isViolated = (name: string) => failures.some(({ property }) => property === name);
  // These only add their names to the result, and mark the rules that accepted violations break.
  const violations = [...certain.map(({ violation }) => violation), ...stuck.failures];
  const accepted = violations.flatMap((each) => {
    const name = nameOfViolation(each);
    return app.accepts(name) ? { ...findingOf('violated', 'error', name, each.message), property: each.property } : [];
  });
  const ruleGaps = gapsOfRules(app).filter(({ rule }) => !violations.some(({ property }) => property === rule));
  const openRuleGaps = ruleGaps.filter(({ name }) => !app.accepts(name));
  const undecided = new Map(
    [...openRuleGaps.map(({ rule, text }) => [rule, text] as const), ...app.undecided].filter(
      ([name]) => !isViolated(name),
    ),
  );
  noteAssumptions(app);
  if (repeated) noteStandIns(repeated, app.assumptions);
  const endsEarly = noteUnavoidable(app, unavoidable);
  const hasSenders = app.senders.size > 0 || !!repeated?.senders.size;
  const success = endsEarly || hasSenders || extent?.isComplete === false ? 'passed' : 'holds';
  const found: Gap[] = [...app.gaps].map((text) => ({ name: app.gapNames.get(text), text }));
  found.push(...gapsOf(app, extent), ...gapsOfDelays(app), ...gapsOfMissingActions(app, defects));
  const closed = !app.options.seeds && depth === undefined && gapOfClosedGuards(app);
  if (closed) found.push(closed);
  const { gaps: general, accepted: acceptedGaps, ...gapNames } = acceptGaps(app, found);
  const assumptions = app.assumptions.list();
  const gaps = [...general, ...undecided.values()];
  const properties = names.map((name): AppResult['properties'][number] => {
    const verdict = isViolated(name) ? 'violated' : general.length > 0 || undecided.has(name) ? 'unknown' : success;
    const caveat = verdict === success && caveatOf(app, assumptions, name);
    return { name, verdict, ...(caveat && { caveat }) };
  });
  const openNames = violations.filter(({ property }) => isViolated(property)).map(nameOfViolation);
  const result: AppResult = {
    verdict: failures.length > 0 ? 'violated' : gaps.length > 0 ? 'unknown' : success,
    failures,
    defects: [],
    doubts: [],
    warnings: [],
    findingNames: [...openNames, ...ruleGaps.map(({ name }) => name)].filter((name) => !app.accepts(name)),
    accepted: [...acceptedGaps, ...ruleGaps.map(({ name }) => name).filter((name) => app.accepts(name))],
    properties,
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
  const ofCode = [...defects, ...consequences, ...warningsOfEffects(app), ...changesInPlaceOf([app, repeated ?? app])];
  const ownDoubts = doubts.filter((doubt) => !causes.get(doubt));
  return withFindings(app, result, [...accepted, ...ofCode, ...skipped, ...stuck.findings, ...ownDoubts]);
}

/** Lists the user's rules that the runs have not put to the test. */
function gapsOfRules({ properties, coverage }: App): readonly { rule: string; name: string; text: string }[] {
  const unused = properties
    .filter((each) => !coverage.used.has(each))
    .map(({ name }) => ({
      rule: name,
      name: findingName('unused', name),
      text: `No run satisfied or violated "${name}"; give cases that lead there.`,
    }));
  return [...unused, ...coverage.ruleFields.gapsOf(properties)];
}

function changesInPlaceOf(apps: readonly App[]): readonly AppFinding[] {
  const members = apps.flatMap(({ members }) => [...members.values()]);
  return [...new Map(members.flatMap(({ changesInPlace }) => [...changesInPlace]))]
    .sort()
    .map(([text, field]) => findingOf('warning', 'in-place', findingName('in-place', `context.${field}`), text));
}

/** Says what was not looked at for a property. */
function caveatOf({ coverage }: App, assumptions: AppResult['assumptions'], name: string): string | undefined {
  const count = (title: string, noun: string) =>
    assumptions.flatMap(({ text, places }) => (text === title ? counted(places.length, noun) : []));
  const skipped = [...count(SKIPPED.actions, 'action'), ...count(SKIPPED.actors, 'actor')];
  const [undecided] = count(UNDECIDED_STATES, 'state');
  if (name === NO_ERRORS) return skipped.length > 0 ? `${skipped.join(' and ')} did not run` : undefined;
  if (name === NO_STUCK_STATES && undecided) return `a way out of ${undecided} is only assumed`;
  const isIdle = [NO_STOPPED_RECEIVERS, NO_DEADLOCK].includes(name) && !coverage.used.has(name);
  return isIdle ? RULE_NOT_NEEDED : undefined;
}

/** Returns the event that would have set the field which the error of a run misses. */
function missedEventOf(app: App, { kind, message }: MachineViolation, run: TakenRun) {
  return kind === 'error' ? app.offRecord(() => firstEventOf(examineError(app, run, message))) : undefined;
}

/** Adds advice to the last step of a run whose error may only mean that an event has come too early. */
function withErrorNote(app: App, failure: AppFailure): AppFailure {
  const { kind, name, message, input, steps, story } = failure;
  if (kind !== 'error') return failure;
  const error = app.offRecord(() => examineError(app, followSteps(app, input, steps), message));
  const first = app.offRecord(() => firstEventOf(error));
  const last = steps.at(-1);
  const refused = error.isDeliberate && last && 'send' in last && last.send.type;
  const note = first
    ? noteOfFirstEvent(first)
    : refused &&
      `The code throws on purpose. Let a guard refuse ${refused} here, or if your app never sends it so, add to the cases: accept: [${stringLiteral(name)}]`;
  return note ? { ...failure, story: story.with(-1, [...(story.at(-1) ?? []), note]) } : failure;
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

/**
 * Turns the suspects that rest on a guess into findings, with one cause for each property and guess. A repair counts
 * once, whichever cases it concerns. `distinct` are the suspects to report first.
 */
function doubtsOf(app: App, guessed: readonly Suspect[], distinct: readonly Suspect[]): readonly AppFinding[] {
  const causeOf = ({ violation, guess }: Suspect) =>
    violation.property + (guess?.choice && !guess.isAssumed ? guess.text : guess?.text.split(';')[0]);
  const first = guessed.filter((each) => distinct.includes(each));
  // The others have the same error as one of `distinct`, and only add their names.
  const others = first.length > 0 ? guessed.filter((each) => !first.includes(each)) : [];
  return [...first, ...others].map((suspect) => {
    const { violation, guess, input, steps } = suspect;
    const key = guess?.service ?? guess?.cases;
    const gap = key === undefined ? undefined : gapNameOfGuess(key);
    const own = nameOfGuess(violation);
    // Accepting the runs after a guess as a gap accepts the failure that ends them.
    const name = gap !== undefined && app.assumes(gap) && !app.accepts(own) ? gap : own;
    return {
      name,
      grade: 'unknown',
      kind: 'guess',
      cause: causeOf(first.includes(suspect) ? suspect : (first[0] as Suspect)),
      property: violation.property,
      message: `"${violation.property}" is violated with ${guess?.text}. ${violation.message}`,
      ...(guess?.cases && { cases: guess.cases }),
      ...(guess?.firstEvents && { firstEvents: guess.firstEvents }),
      ...reportOf(withTimes(app, followSteps(app, input, steps))),
    };
  });
}

function* gapsOfDelays({ coverage, options, machines }: App): Generator<Gap> {
  const placeOf = (type: string) => {
    const timed = machines.flatMap(({ root }) => stateNodesOf(root)).flatMap(({ after }) => after);
    const found = timed.find(({ eventType }) => eventType === type);
    return found && { state: found.source, keys: ['after', String(found.delay)] };
  };
  for (const [type, longestMs] of options.deploy ? [] : coverage.longestDelays)
    if (longestMs > MAX_TIMEOUT_MS)
      yield {
        name: findingName('delay', type.replace(/^xstate\.after\./, '')),
        place: placeOf(type),
        text: `A delay of ${longestMs} ms is over the 24.8 days that setTimeout allows, so it fires at once; split it, or set "deploy" if Synod's runtime runs the machine.`,
      };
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
    ...namedGaps.map(({ code, ...gap }) => ({ ...gap, place: code })),
    ...(callers?.gaps ?? []).map((text) => ({ name: 'callers', text })),
  ]);
  yield* distinctByValue(ofMembers, ({ text }) => text);
  for (const name of Object.keys(options.fakes ?? {}))
    if (!coverage.used.has(name))
      yield { text: `No run started a promise "${name}", which has a fake; check its name.` };
}
