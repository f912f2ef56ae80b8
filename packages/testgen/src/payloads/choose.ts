import { isObject, isPlainObject } from '@synod/protocol/internal/values';
import { evaluatorsOn, type MachineEvaluator, machineAndDescendants, unlessThrown } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { mutationsAsAssigns, withContextRollback } from '../in-place/as-assign.ts';
import { valueText } from '../values/cycles.ts';
import { distinctByValue } from '../values/identity.ts';
import { entryOf, memoizeWeak } from '../values/memoize.ts';
import { addOverhead, addOverheadOfPayloads, OVERHEAD } from '../world/work.ts';

/** Sorted values. The first `needed` ones each give a guard a new outcome, now or later. */
export interface Ranking {
  readonly values: readonly unknown[];
  readonly needed: number;
  /** How many of the first values each give the event's own guards a new outcome. */
  readonly outcomes?: number;
  /** The dropped values, grouped by the outcomes of guards and by the assignments that throw. */
  readonly throwing?: readonly (readonly unknown[])[];
}

/**
 * Sorts values for the search: the simplest first, then values with new guard outcomes, then values that change new
 * parts of the context, then the rest. Drops values that make a guard or assignment throw, unless all values do.
 */
export function rankPayloads<T>(
  values: readonly T[],
  eventOf: (value: T) => unknown,
  evaluators: EventEvaluators,
  context: unknown,
): Ranking {
  if (values.length < 2) return { values, needed: values.length };
  const { guards, assigns, later } = evaluators;
  const calls = guards.length + assigns.length + (assigns.length > 0 ? Math.min(later.length, MAX_LATER) : 0);
  addOverhead(OVERHEAD.evaluation * values.length * calls);
  addOverheadOfPayloads(values);
  // Many functions throw on events that they do not expect, and stack traces would dominate the time.
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  try {
    return withContextRollback(context, () => ordered(values, values.map(eventOf), evaluators, context));
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}

function ordered<T>(values: readonly T[], events: unknown[], evaluators: EventEvaluators, context: unknown): Ranking {
  const guards = evaluators.guards.map((ask) => events.map((event) => answerOf(ask, context, event)));
  const updates = evaluators.assigns.map((assign) => events.map((event) => updateOf(assign, context, event)));
  const askable = [...guards, ...updates].filter((each) => each.some((answer) => answer !== THREW));
  const kept = [...values.keys()].filter((index) => askable.every((each) => each[index] !== THREW));
  const shown = kept.length > 0 ? kept : [...values.keys()];
  const outcomesByIndex = values.map((_, index) => guards.map((each) => each[index]).join());
  const outcomeOf = (index: number) => outcomesByIndex[index] as string;
  const fresh = new Set(distinctByValue(shown, outcomeOf));
  const outcomes = fresh.size;
  // Skip assignments that always throw, for example because they need `self`. Throwing is slow.
  const usable = {
    later: evaluators.later,
    assigns: evaluators.assigns.filter((_, at) => askable.includes(updates[at] as Update[])),
    updates: updates.filter((each) => askable.includes(each)),
  };
  for (const index of lookAhead(shown, events, usable, context, outcomeOf)) fresh.add(index);
  const needed = fresh.size;
  for (const index of byPlaces(shown, usable.updates, context)) fresh.add(index);
  const throwing = new Map<string, T[]>();
  for (const [index, value] of values.entries())
    if (!fresh.has(index))
      entryOf(throwing, `${outcomeOf(index)} ${updates.map((each) => each[index] === THREW)}`, () => []).push(value);
  return { values: [...fresh].map((index) => values[index]), needed, outcomes, throwing: [...throwing.values()] };
}

/** The guards and assignments that can be evaluated for an event without taking a step. */
export interface EventEvaluators {
  readonly guards: readonly MachineEvaluator[];
  readonly assigns: readonly MachineEvaluator[];
  /** All guards of the machine, since an assignment may affect them later. */
  readonly later: readonly MachineEvaluator[];
}

/** Returns the guards and assignments for an event type, wrapped so that assignments do not mutate the context. */
export const eventEvaluatorsOf = (machine: AnyStateMachine, type: string): EventEvaluators => {
  const family = machineAndDescendants(machine).map((each) => mutationsAsAssigns(each));
  return {
    guards: family.flatMap((member) => evaluatorsOn(member, type, 'guard')),
    assigns: family.flatMap((member) => evaluatorsOn(member, type, 'assign')).map(skipCostlyEvents),
    later: family.flatMap(allGuardsOf),
  };
};

const allGuardsOf = memoizeWeak((machine: AnyStateMachine) => evaluatorsOn(machine, undefined, 'guard'));

/** Longer arrays are too slow to build for every context. */
const LONG = 5_000;

/**
 * Wraps an assignment so that it runs only once for an event that makes it build a long array, as in
 * `Array(event.size ** 2)`.
 */
function skipCostlyEvents(assign: MachineEvaluator): MachineEvaluator {
  const costly = new Set<string>();
  const ask: MachineEvaluator = (context, event) => {
    if (costly.size > 0 && costly.has(valueText(event))) return undefined;
    const value = assign(context, event);
    const parts = assign.field === undefined ? Object.values(value ?? {}) : [value];
    const isOld = (part: unknown) => Object.values(context ?? {}).includes(part);
    if (parts.some((part) => Array.isArray(part) && part.length > LONG && !isOld(part))) costly.add(valueText(event));
    return value;
  };
  return Object.assign(ask, assign);
}

/** Maximum guard evaluations per value during look-ahead. */
const MAX_LATER = 40;
/**
 * Look-ahead drops a guard that throws for this many values and never answers.
 * It needs a payload, and throwing is slow.
 */
const MAX_THROWS = 8;

/** Returns the indices of the events whose assignments give a later guard a new outcome. */
function lookAhead(
  shown: readonly number[],
  events: readonly unknown[],
  evaluators: Omit<EventEvaluators, 'guards'> & { readonly updates: Updates },
  context: unknown,
  outcomeOf: (index: number) => string,
): readonly number[] {
  const { later, assigns, updates } = evaluators;
  if (later.length === 0 || !isObject(context)) return [];
  // Also apply all assignments together: most set one field, and a guard may need two.
  const together = (event: unknown): Update => {
    let next: Fields = context;
    for (const assign of assigns) {
      const update = updateOf(assign, next, event);
      if (typeof update === 'object') next = { ...next, ...update };
    }
    return next;
  };
  const all = assigns.length > 1 ? events.map(together) : undefined;
  const lists = all ? [all, ...updates] : updates;
  const guards = later.slice(0, Math.ceil(MAX_LATER / Math.max(1, lists.length))).map(laterAnswerOf);
  const throws = guards.map(() => 0);
  /** The answers of each guard so far, as bits. */
  const seen = new Map<string | number, number[]>();
  return shown.filter((index) => {
    let isNew = false;
    lists.forEach((list, at) => {
      const update = list[index];
      if (typeof update !== 'object') return;
      // Count later outcomes separately for each outcome of the current guards.
      const key = list === all ? outcomeOf(index) : at;
      const bits = seen.get(key) ?? guards.map(() => 0);
      seen.set(key, bits);
      guards.forEach((guard, place) => {
        const thrown = throws[place] ?? 0;
        if (thrown >= MAX_THROWS * lists.length) return;
        const answer = guard(context, update);
        throws[place] = answer === THREW ? thrown + 1 : -Infinity;
        const before = bits[place] ?? 0;
        bits[place] = before | (answer === THREW ? 4 : answer === 'yes' ? 2 : 1);
        isNew ||= bits[place] !== before;
      });
    });
    return isNew;
  });
}

/** The fields that an assignment sets. `Updates` has one for each assignment and event. */
type Update = Fields | undefined | typeof THREW;
type Updates = readonly (readonly Update[])[];
type Fields = Readonly<Record<string | symbol, unknown>>;

/**
 * Wraps a guard for look-ahead.
 * It runs again only if a context field that it read has changed; most assignments change other fields.
 */
const laterAnswerOf = memoizeWeak((guard: MachineEvaluator) => {
  let read: (readonly [field: string | symbol, value: unknown])[] = [];
  let answer: string | undefined;
  let isCacheable = true;
  const recorder: ProxyHandler<Fields> = {
    get: (context, field) => {
      read.push([field, context[field]]);
      return context[field];
    },
    has: (context, field) => {
      read.push([field, context[field]]);
      return field in context;
    },
    ownKeys: (context) => {
      isCacheable = false;
      return Reflect.ownKeys(context);
    },
  };
  return (before: Fields, update: Fields): string | undefined => {
    const isSame = ([field, value]: (typeof read)[number]) => (field in update ? update : before)[field] === value;
    if (answer !== undefined && isCacheable && read.every(isSame)) return answer;
    const context = { ...before, ...update };
    read = [];
    answer = answerOf(guard, isCacheable ? new Proxy(context, recorder) : context, NO_EVENT);
    return answer;
  };
});

/** Ranks values: first those that change a new part of the context, then those that change any part, then the rest. */
function byPlaces(shown: readonly number[], updates: Updates, context: unknown): readonly number[] {
  if (updates.length === 0 || !isObject(context)) return shown;
  const seen = new Set<string>();
  const ranks: readonly [number[], number[], number[]] = [[], [], []];
  for (const index of shown) {
    const places: string[] = [];
    for (const list of updates) addChangedPaths(context, list[index], places, '', COMPARED_DEPTH);
    ranks[places.length === 0 ? 2 : places.every((place) => seen.has(place)) ? 1 : 0].push(index);
    for (const place of places) seen.add(place);
  }
  return ranks.flat();
}

const COMPARED_DEPTH = 2;

/**
 * Adds the changed paths of a context to `paths`, such as each field of a form.
 * The path of an array has its new length.
 */
function addChangedPaths(before: unknown, after: unknown, paths: string[], name: string, depth: number): void {
  if (Object.is(before, after)) return;
  if (Array.isArray(after)) paths.push(`${name}:${after.length}`);
  else if (depth === 0 || !isPlainObject(before) || !isPlainObject(after)) paths.push(name);
  else
    for (const key in after)
      if (before[key] !== after[key]) addChangedPaths(before[key], after[key], paths, `${name}.${key}`, depth - 1);
}

/** The event for guards that are evaluated ahead of their own. */
export const NO_EVENT = { type: '' };

export function updateOf(assign: MachineEvaluator, context: unknown, event: unknown): Update {
  try {
    const value = assign(context, event);
    if (assign.field !== undefined) return { [assign.field]: value };
    return typeof value === 'object' ? ((value ?? {}) as Fields) : undefined;
  } catch {
    return THREW;
  }
}

const THREW = 'threw';

export function answerOf(guard: MachineEvaluator, context: unknown, event: unknown): string {
  return unlessThrown(() => (guard(context, event) ? 'yes' : 'no')) ?? THREW;
}
