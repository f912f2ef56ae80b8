import { truncateText } from '@synod/protocol/internal';
import type { Decision } from '@synod/statechart/internal';
import type { ConditionRecord, DecisionRecord } from '../payloads/decisions/coverage.ts';
import { PayloadOrigins } from '../payloads/origins.ts';
import type { StepCause } from '../steps/app-step.ts';
import { structuralKey } from '../values/identity.ts';
import type { App } from './app.ts';
import { followSteps, lastOf } from './confirm.ts';
import type { AppCoverage } from './coverage.ts';
import { addDelayValues } from './delay-values.ts';
import { goalOf } from './goals.ts';
import { gapOfErrorAfter } from './guesses.ts';
import { searchOn } from './lookahead.ts';
import { type ChosenPayload, chosenInput, chosenPayloads } from './sampled.ts';
import type { Suspect } from './search.ts';
import type { AppState } from './state.ts';
import { ValueSearch } from './value-search.ts';

/** The most variations to try for one payload in one state. A simple condition needs only the first ones. */
const MAX_TRIALS = { simple: 600, other: 4_000 };
/** The most values to try after one search. */
const MAX_ALL_TRIALS = 40_000;
/** The number of states in which values of one payload are tried. */
const STATES = 3;
/** How many states after a stuck one are searched for guards. */
const MAX_STUCK_STATES = 2_000;

/** The most keys of `cases` to suggest for one condition. */
const MAX_KEYS = 2;

/**
 * Looks for values that give guards the outcomes which the samples did not. If it adds one, it marks the app as stale.
 * Otherwise it records the missing outcomes as assumptions, and withdraws the stuck runs that another value might
 * continue.
 */
export function* tryOtherValues(
  app: App,
  suspects: Map<string, Suspect>,
  isComplete: boolean,
  mayAdd: boolean,
): Generator<void> {
  const missing = isComplete ? yield* new UntriedOutcomes(app, app.coverage, mayAdd).settle() : [];
  const needsDelays = isComplete || [...suspects.values()].some(({ isStuck }) => isStuck);
  if (needsDelays && !app.isStale && addDelayValues(app, mayAdd)) {
    if (mayAdd) app.isStale = true;
    else app.gaps.add('A delay depends on samples, and not all orders of its timer were tried; give cases.');
  }
  for (const [key, { isStuck, input, steps, violation }] of suspects) {
    if (!isStuck || app.isStale) continue;
    const { property } = violation;
    const last = lastOf(followSteps(app, input, steps));
    const state = { ...last.state, left: { ...last.state.left, events: Infinity } };
    const { coverage } = app.offRecord(() => searchOn(app, { ...last, state }, property, MAX_STUCK_STATES));
    const helpful = goalOf(app, state, property)?.helpful ?? [];
    const outcomes = yield* new UntriedOutcomes(app, coverage, mayAdd, helpful).settle();
    const untried = outcomes.find(({ isRuledOut }) => !isRuledOut);
    const gap = untried
      ? `No sample makes ${untried.text}.`
      : app.offRecord(() => gapOfErrorAfter(app, { input, steps }, suspects.values(), helpful)).result;
    if (!gap) continue;
    suspects.delete(key);
    app.undecided.set(
      property,
      `"${property}" is undecided: a run is stuck unless another value leads on.${app.gaps.has(gap) ? '' : ` ${gap}`}`,
    );
  }
  if (app.isStale) return;
  for (const { text, decision, isCutOff } of missing) {
    // A search without guesses takes some added values out again.
    if (isCutOff && !app.restrict) app.gaps.add('The search for other values was cut off.');
    app.assumptions.add('values', 'No sample makes', text, decision);
  }
}

/** An outcome that no tried value gives a condition. */
interface MissingOutcome {
  readonly text: string;
  readonly decision: Decision;
  /** Whether the tried values stand for all others, so that a run which needs the outcome is stuck. */
  readonly isRuledOut?: boolean;
  /** Whether the check had to end before it could look for a value, or use one. */
  readonly isCutOff?: boolean;
}

const isOpen = ({ outcomes, fields, types }: ConditionRecord<AppState>): boolean =>
  outcomes.size === 1 && fields.size + types.size > 0;

/** Whether an event has no fields, because none of its handlers reads one. It may still be passed on whole. */
const isBare = ({ isEvent, tried }: ChosenPayload): boolean =>
  isEvent && tried.every((event) => Object.keys(Object(event)).length === 1);

const isTyped = ({ member, type }: ChosenPayload): boolean => member.payloads.options?.types?.events.has(type) === true;

const lacksField = ({ payload, examples }: ConditionRecord<AppState>): boolean =>
  examples.some(({ call }) => [...payload].some((field) => Object(call.args.event)[field] === undefined));

const placeOf = ({ member, cases, type }: ChosenPayload): string => `${member.name} ${cases} ${type}`;

/** Returns the event types that no machine sends. If a stuck run cannot get one, no other payload can arrive inside it. */
function foreignTypesOf({ members }: App): readonly string[] {
  const all = [...members.values()].map(({ outside }) => outside);
  const internal = new Set(all.flatMap((each) => each.internal));
  return all.flatMap((each) => each.arriving).filter((type) => !internal.has(type));
}

/** The conditions that have had only one outcome in a search, although they depend on samples. */
class UntriedOutcomes {
  readonly #app: App;
  readonly #mayAdd: boolean;
  readonly #decisions: readonly DecisionRecord<AppState>[];
  readonly #open: readonly DecisionRecord<AppState>[];
  readonly #payloads: ChosenPayload[] = [];
  readonly #foreignTypes: readonly string[];
  #trials = 0;

  /** `causes` are those of the steps of a search that did not begin at the start. */
  constructor(app: App, { decisions, landmarks }: AppCoverage, mayAdd: boolean, causes?: readonly StepCause[]) {
    this.#app = app;
    this.#mayAdd = mayAdd;
    this.#foreignTypes = causes ? foreignTypesOf(app) : [];
    this.#decisions = [...decisions.records.values()];
    this.#open = this.#decisions.filter(
      ({ outcomes, conditions }) => outcomes.size < 2 && [...conditions.values()].some(isOpen),
    );
    if (this.#open.length === 0) return;
    const examples = this.#open.flatMap(({ conditions }) => [...conditions.values()].flatMap((each) => each.examples));
    const states = new Set([...landmarks, ...examples.flatMap(({ state }) => state ?? [])]);
    app.offRecord(() => {
      for (const state of states) this.#payloads.push(...chosenPayloads(app, state, causes));
    });
    if (!causes) this.#payloads.push(chosenInput(app));
  }

  /** The limit on work does not apply, because the trials have their own. */
  get #mustStop(): boolean {
    return this.#app.budget.exceeded === 'time' || this.#app.options.signal?.aborted === true;
  }

  /** Searches for values, and returns the outcomes that are still missing. */
  *settle(): Generator<void, readonly MissingOutcome[]> {
    if (!this.#payloads.some(({ space }) => space)) return [];
    const types = new Set([...this.#payloads.map(({ type }) => type), ...this.#foreignTypes]);
    const { roots, coverage } = this.#app;
    const unlisted = coverage.unlistedIn(roots);
    const origins = new PayloadOrigins(roots, types, unlisted);
    const readUnlisted = new Set([...types].filter((type) => unlisted.readersOf(type).length > 0));
    const missing: MissingOutcome[] = [];
    for (const decision of this.#open) {
      let isSimple = true;
      // The search for one condition adds those that follow it.
      for (const record of decision.conditions.values()) {
        const sources = origins.of(record.fields, record.types);
        const sampled = this.#payloads
          .filter(({ type, space }) => space && sources.has(type))
          .filter(
            (each) =>
              !isBare(each) ||
              sources.get(each.type) ||
              lacksField(record) ||
              (readUnlisted.has(each.type) && !isTyped(each)),
          );
        const isCopied = sampled.every(({ type }) => sources.get(type));
        isSimple &&= isCopied && sampled.every(({ space }) => record.condition.isSimple && !space?.isOpaque);
        const doubt =
          isOpen(record) && (yield* this.#settleCondition(decision, record, sampled, { isSimple, isCopied }));
        if (doubt)
          missing.push({ ...doubt, decision: decision.first.decision, text: describeOutcome(record, sampled) });
      }
    }
    return missing;
  }

  /** Returns undefined if the condition has a new value, or needs none. */
  *#settleCondition(
    decision: DecisionRecord<AppState>,
    record: ConditionRecord<AppState>,
    sampled: readonly ChosenPayload[],
    { isSimple, isCopied }: { readonly isSimple: boolean; readonly isCopied: boolean },
  ): Generator<void, Pick<MissingOutcome, 'isRuledOut' | 'isCutOff'> | undefined> {
    const { machine } = decision.first.decision;
    const guards = this.#decisions
      .map(({ first }) => first)
      .filter((each) => each.decision.machine === machine && each.snapshot);
    const search = new ValueSearch(decision, record, guards);
    const endless = sampled.filter(({ space }) => !space?.all);
    if (endless.length > 0 && this.#mustStop) return { isCutOff: true };
    for (const payload of promisingOf(endless, search, record)) {
      const trials = search.run(payload, MAX_TRIALS[isSimple ? 'simple' : 'other']);
      let next = trials.next();
      for (; !next.done && !this.#mustStop && this.#trials++ < MAX_ALL_TRIALS; next = trials.next()) yield;
      if (!next.done && (search.found.length === 0 || this.#mustStop)) return { isCutOff: this.#mustStop };
      if (next.value || search.found.length > 0) break;
    }
    const listed = sampled.flatMap((payload) => (payload.space?.all ?? []).map((value) => [payload, value] as const));
    const added = [...search.found, ...listed].filter(([payload, value]) => this.#add(payload, value));
    if (added.length > 0) return this.#mayAdd ? undefined : { isCutOff: true };
    if (endless.length === 0 || search.isPreempted) return undefined;
    return { isRuledOut: search.isRuledOut(isSimple, isCopied) };
  }

  /** Adds a value to a payload in all states. Returns whether it is new. */
  #add(payload: ChosenPayload, value: unknown): boolean {
    if (payload.tried.some((each) => structuralKey(each) === structuralKey(value))) return false;
    if (!this.#mayAdd) return true;
    payload.add(value);
    for (const each of this.#payloads) if (placeOf(each) === placeOf(payload)) each.tried.unshift(value);
    this.#app.isStale = true;
    return true;
  }
}

/** Chooses a few states for each payload. It prefers those in which a sample affects the condition, and then those that evaluate it. */
function promisingOf(
  payloads: readonly ChosenPayload[],
  search: ValueSearch,
  { examples }: ConditionRecord<AppState>,
): readonly ChosenPayload[] {
  const affecting = new Set(payloads.filter((each) => search.isAffectedBy(each)));
  const rankOf = (each: ChosenPayload) =>
    (affecting.has(each) ? 0 : 2) + (examples.some(({ state }) => state === each.state) ? 0 : 1);
  const sorted = payloads.toSorted((a, b) => rankOf(a) - rankOf(b));
  return sorted.filter((each) => sorted.filter((other) => placeOf(other) === placeOf(each)).indexOf(each) < STATES);
}

const pathOfCases = ({ cases, member }: ChosenPayload): string =>
  `cases.${cases.replace(/\["([\w$]+)"\]/, '.$1')}${member.name && ` of ${member.name}`}`;

function describeOutcome(
  { condition, outcomes }: ConditionRecord<AppState>,
  sampled: readonly ChosenPayload[],
): string {
  const keys = [...new Set(sampled.map(pathOfCases))].slice(0, MAX_KEYS);
  return `"${truncateText(condition.text, 60)}" ${outcomes.has(false)} (give ${keys.join(' or ')})`;
}
