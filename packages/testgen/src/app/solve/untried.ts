import { asWritten } from '@synod/files/internal/modules';
import { truncateText } from '@synod/protocol/internal/trace';
import type { StepCause } from '../../steps/app-step.ts';
import { asRecord } from '../../values/as-record.ts';
import { structuralKey } from '../../values/identity.ts';
import { addOverhead, OVERHEAD } from '../../world/work.ts';
import { gapOfErrorAfter } from '../guesses/guesses.ts';
import type { App } from '../model/app.ts';
import { AppCoverage } from '../model/coverage.ts';
import type { ConditionRecord, MissingOutcome } from '../model/decisions.ts';
import { followSteps, lastOf } from '../search/confirm.ts';
import { goalOf } from '../search/goals.ts';
import { searchOn } from '../search/lookahead.ts';
import type { Suspect } from '../search/search.ts';
import { addDelayValues } from './delay-values.ts';
import { originsOf } from './origins.ts';
import { type ChosenPayload, chosenInput, chosenPayloads } from './sampled.ts';
import { ValueSearch } from './value-search.ts';

/** The most variations to try for one payload in one state. A simple condition needs only the first ones. */
const MAX_TRIALS = { simple: 600, other: 4_000 };
/** The most values to try after one search. */
const MAX_ALL_TRIALS = 40_000;
/** The number of states in which values of one payload are tried. */
const STATES = 3;
/** How many states after a stuck one are searched for guards. */
const MAX_STUCK_STATES = 2_000;
/** How often a search starts again with added values. */
const MAX_ROUNDS = 6;
/** The most keys of `cases` to suggest for one condition. */
const MAX_KEYS = 2;

/** How often one stage has looked for further values. */
export interface ValueRounds {
  used: number;
}

/**
 * Looks for values that give guards the outcomes which the samples did not. If it adds one, it marks the app as stale.
 * Otherwise it records the missing outcomes as assumptions, and withdraws the stuck runs that another value might
 * continue.
 */
export function* tryOtherValues(
  app: App,
  suspects: Map<string, Suspect>,
  isComplete: boolean,
  rounds: ValueRounds,
): Generator<void> {
  if (app.isStale || app.updateKeys()) return;
  const mayAdd = ++rounds.used <= MAX_ROUNDS && !app.budget.exceeded && !app.options.signal?.aborted;
  const missing = isComplete ? yield* settleOutcomes(app, app.coverage, mayAdd) : [];
  const needsDelays = isComplete || [...suspects.values()].some(({ isStuck }) => isStuck);
  if (needsDelays && !app.isStale && addDelayValues(app, mayAdd)) {
    if (mayAdd) app.markStale();
    else app.addCutOff('A delay depends on samples, and not all orders of its timer were tried; give cases.');
  }
  for (const [key, { isStuck, input, steps, violation }] of suspects) {
    if (!isStuck || app.isStale) continue;
    const { property } = violation;
    const last = lastOf(followSteps(app, input, steps));
    const state = { ...last.state, left: { ...last.state.left, events: Infinity } };
    const coverage = new AppCoverage();
    app.offRecord(() => searchOn(app, [{ ...last, state }], property, MAX_STUCK_STATES), coverage);
    const helpful = goalOf(app, state, property)?.helpful ?? [];
    const outcomes = yield* settleOutcomes(app, coverage, mayAdd, helpful);
    const untried = outcomes.find(({ isRuledOut }) => !isRuledOut);
    const gap = untried
      ? `No sample makes ${untried.text}.`
      : app.offRecord(() => gapOfErrorAfter(app, { input, steps }, suspects.values(), helpful));
    if (!gap) continue;
    suspects.delete(key);
    app.undecided.set(
      property,
      `"${property}" is undecided: a run is stuck unless another value leads on.${app.gaps.has(gap) ? '' : ` ${gap}`}`,
    );
  }
  if (app.isStale) return;
  if (isComplete) app.coverage.missingOutcomes = missing;
  // A search without guesses takes some added values out again.
  if (missing.some(({ isCutOff }) => isCutOff) && !app.hooks.restrict)
    app.addCutOff('The search for other values was cut off.');
}

/**
 * Names an outcome of a guard that the steps of a search have missed, and that another value may give.
 * Events of the types in `useless` cannot help, whatever their values.
 */
export function untriedOutcomeIn(
  app: App,
  coverage: AppCoverage,
  causes: readonly StepCause[],
  useless: readonly string[],
): string | undefined {
  const search = settleOutcomes(app, coverage, false, causes, useless);
  let next = search.next();
  while (!next.done) next = search.next();
  return next.value.find(({ isRuledOut }) => !isRuledOut)?.text;
}

const isOpen = ({ outcomes, fields, types }: ConditionRecord): boolean =>
  outcomes.size === 1 && fields.size + types.size > 0;

/** Whether an event has no fields, because none of its handlers reads one. It may still be passed on whole. */
const isBare = ({ isEvent, tried }: ChosenPayload): boolean =>
  isEvent && tried.every((event) => Object.keys(asRecord(event)).length === 1);

const isTyped = ({ member, type }: ChosenPayload): boolean => member.payloads.options?.types?.events.has(type) === true;

const lacksField = ({ payload, examples }: ConditionRecord): boolean =>
  examples.some(({ call }) => [...payload].some((field) => asRecord(call.args.event)[field] === undefined));

const placeOf = ({ member, cases, type }: ChosenPayload): string => `${member.name} ${cases} ${type}`;

/** The event types that no machine sends. If a stuck run cannot get one, no other payload can arrive inside it. */
function foreignTypesOf({ members }: App): readonly string[] {
  const all = [...members.values()].map(({ outside }) => outside);
  const internal = new Set(all.flatMap((each) => each.internal));
  return all.flatMap((each) => each.arriving).filter((type) => !internal.has(type));
}

/**
 * Searches for values for the conditions that have had only one outcome, although they depend on samples. Returns the
 * outcomes that are still missing. `causes` are those of the steps of a search that did not begin at the start.
 */
function* settleOutcomes(
  app: App,
  coverage: AppCoverage,
  mayAdd: boolean,
  causes?: readonly StepCause[],
  useless: readonly string[] = [],
) {
  const decisions = [...coverage.decisions.values()];
  const open = decisions.filter(
    ({ outcomes, conditions }) => outcomes.size < 2 && [...conditions.values()].some(isOpen),
  );
  if (open.length === 0) return [];
  const foreignTypes = causes ? foreignTypesOf(app) : [];
  const examples = open.flatMap(({ conditions }) => [...conditions.values()].flatMap((each) => each.examples));
  const states = new Set([...coverage.landmarks, ...examples.flatMap(({ state }) => state ?? [])]);
  const payloads = app
    .offRecord(() => [...states].flatMap((state) => chosenPayloads(app, state, causes)))
    .filter(({ type }) => !useless.includes(type));
  if (!causes) payloads.push(chosenInput(app));
  if (!payloads.some(({ space }) => space)) return [];
  const chosen = new Set([...payloads.map(({ type }) => type), ...foreignTypes]);
  const unlisted = app.coverage.unlistedIn(app.roots);
  const readUnlisted = new Set([...chosen].filter((type) => unlisted.readersOf(type).length > 0));
  const calls = decisions.map(({ first }) => first);
  const missing: MissingOutcome[] = [];
  let trials = 0;
  const mustStop = () =>
    app.budget.endsSideSearches || app.budget.exceeded === 'time' || app.options.signal?.aborted === true;
  /** Returns false if the search was cut off without a usable value. */
  function* tryPayloads(search: ValueSearch, promising: readonly ChosenPayload[], most: number) {
    for (const payload of promising) {
      const values = search.run(payload, most);
      let next = values.next();
      for (; !next.done && !mustStop() && trials++ < MAX_ALL_TRIALS; next = values.next()) {
        addOverhead(OVERHEAD.trial);
        yield;
      }
      if (!next.done && (search.found.length === 0 || mustStop())) return false;
      if (next.value || search.found.length > 0) break;
    }
    return true;
  }
  for (const decision of open) {
    let isSimple = true;
    // The search for one condition adds those that follow it.
    for (const record of decision.conditions.values()) {
      const sources = originsOf(app, chosen, record.fields, record.types);
      const mayMatter = (each: ChosenPayload) =>
        !isBare(each) ||
        sources.get(each.type) ||
        lacksField(record) ||
        (readUnlisted.has(each.type) && !isTyped(each));
      const sampled = payloads.filter((each) => each.space && sources.has(each.type) && mayMatter(each));
      const isCopied = sampled.every(({ type }) => sources.get(type));
      isSimple &&= isCopied && sampled.every(({ space }) => record.condition.isSimple && !space?.isOpaque);
      if (!isOpen(record)) continue;
      const keys = sampled.map(({ cases }) => cases);
      const miss = (why: Partial<MissingOutcome>) =>
        missing.push({
          ...why,
          keys,
          record,
          decision: decision.first.decision,
          text: describeOutcome(record, sampled),
        });
      const search = new ValueSearch(decision, record, calls);
      const endless = sampled.filter(({ space }) => !space?.all);
      const listed = sampled.flatMap((each) => (each.space?.all ?? []).map((value) => [each, value] as const));
      const most = MAX_TRIALS[isSimple ? 'simple' : 'other'];
      if (
        endless.length > 0 &&
        (mustStop() || !(yield* tryPayloads(search, promisingOf(endless, search, record), most)))
      )
        miss({ isCutOff: mustStop() });
      else if ([...search.found, ...listed].some(isUntried)) {
        if (mayAdd) addValues(app, payloads, [...search.found, ...listed]);
        else miss({ isCutOff: true });
      } else if (endless.length > 0 && !search.isPreempted) miss({ isRuledOut: search.isRuledOut(isSimple, isCopied) });
    }
  }
  return missing;
}

const isUntried = ([{ tried }, value]: ValueSearch['found'][number]): boolean =>
  !tried.some((each) => structuralKey(each) === structuralKey(value));

/** Adds each new value to its payload in all states. */
function addValues(app: App, payloads: readonly ChosenPayload[], found: ValueSearch['found']): void {
  for (const [payload, value] of found) {
    if (!isUntried([payload, value])) continue;
    payload.add(value);
    for (const each of payloads) if (placeOf(each) === placeOf(payload)) each.tried.unshift(value);
    app.markStale();
  }
}

/**
 * Chooses a few states for each payload.
 * It prefers those in which a sample affects the condition, and then those that evaluate it.
 */
function promisingOf(
  payloads: readonly ChosenPayload[],
  search: ValueSearch,
  { examples }: ConditionRecord,
): readonly ChosenPayload[] {
  const affecting = new Set(payloads.filter((each) => search.isAffectedBy(each)));
  const rankOf = (each: ChosenPayload) =>
    (affecting.has(each) ? 0 : 2) + (examples.some(({ state }) => state === each.state) ? 0 : 1);
  const sorted = payloads.toSorted((a, b) => rankOf(a) - rankOf(b));
  return sorted.filter((each) => sorted.filter((other) => placeOf(other) === placeOf(each)).indexOf(each) < STATES);
}

const pathOfCases = ({ cases, member }: ChosenPayload): string =>
  `cases.${cases.replace(/\["([\w$]+)"\]/, '.$1')}${member.name && ` of ${member.name}`}`;

function describeOutcome({ condition, outcomes }: ConditionRecord, sampled: readonly ChosenPayload[]): string {
  const keys = [...new Set(sampled.map(pathOfCases))].slice(0, MAX_KEYS);
  return `"${truncateText(asWritten(condition.text), 60)}" ${outcomes.has(false)} (give ${keys.join(' or ')})`;
}
