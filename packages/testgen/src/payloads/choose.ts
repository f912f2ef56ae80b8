import { canonical, evaluatorsOn, type MachineEvaluator, machineAndDescendants } from '@synod/protocol/internal';
import type { AnyStateMachine } from 'xstate';
import { mutationsAsAssigns, withContextRollback } from '../in-place/as-assign.ts';
import { memoizeWeak } from '../values/memoize.ts';
import { changedContextPaths } from './changed-paths.ts';

/** Sorted values. The first `needed` ones each give a guard a new outcome, now or later. */
export interface Ranking {
  readonly values: readonly unknown[];
  readonly needed: number;
}

/**
 * Sorts values for the search: the simplest first, then values with new guard outcomes, then values that change new parts of the context,
 * then the rest. Drops values that make a guard or assignment throw, unless all values do.
 */
export function rankPayloads<T>(
  values: readonly T[],
  eventOf: (value: T) => unknown,
  evaluators: EventEvaluators,
  context: unknown,
): Ranking {
  // Many functions throw on events that they do not expect, and stack traces would dominate the time.
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = 0;
  try {
    return withContextRollback(context, () => ordered(values, eventOf, evaluators, context));
  } finally {
    Error.stackTraceLimit = stackTraceLimit;
  }
}

function ordered<T>(
  values: readonly T[],
  eventOf: (value: T) => unknown,
  evaluators: EventEvaluators,
  context: unknown,
): Ranking {
  const events = values.map(eventOf);
  const guards = evaluators.guards.map((ask) => answers(ask, context, events));
  const assigns = evaluators.assigns.map((ask) => answers(ask, context, events));
  const askable = [...guards, ...assigns].filter((each) => each.some((answer) => answer !== THREW));
  const kept = values.map((_, index) => index).filter((index) => askable.every((each) => each[index] !== THREW));
  const shown = kept.length > 0 ? kept : values.map((_, index) => index);
  const outcomeOf = (index: number): string => guards.map((each) => each[index]).join();
  const seen = new Set<string>();
  const fresh = new Set<number>();
  for (const index of shown) {
    const outcome = outcomeOf(index);
    if (seen.has(outcome)) continue;
    seen.add(outcome);
    fresh.add(index);
  }
  // Skip assignments that always throw, for example because they need `self`. Throwing is slow.
  const usable = {
    ...evaluators,
    assigns: evaluators.assigns.filter((_, at) => askable.includes(assigns[at] as string[])),
  };
  for (const index of lookAhead(shown, events, usable, context, outcomeOf)) fresh.add(index);
  const needed = fresh.size;
  for (const index of byPlaces(shown, events, usable, context)) fresh.add(index);
  return { values: [...fresh].map((index) => values[index]), needed };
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
  const family = machineAndDescendants(machine).map(mutationsAsAssigns);
  return {
    guards: family.flatMap((member) => evaluatorsOn(member, type, 'guard')),
    assigns: family.flatMap((member) => evaluatorsOn(member, type, 'assign')).map(skipCostlyEvents),
    later: family.flatMap(allGuardsOf),
  };
};

const allGuardsOf = memoizeWeak((machine: AnyStateMachine) => evaluatorsOn(machine, undefined, 'guard'));

/** Longer arrays are too slow to build for every context. */
const LONG = 5_000;

/** Wraps an assignment so that it runs only once for an event that makes it build a long array, as in `Array(event.size ** 2)`. */
function skipCostlyEvents(assign: MachineEvaluator): MachineEvaluator {
  const costly = new Set<string>();
  const ask: MachineEvaluator = (context, event) => {
    if (costly.size > 0 && costly.has(canonical(event))) return undefined;
    const value = assign(context, event);
    const parts = assign.field === undefined ? Object.values(value ?? {}) : [value];
    const isOld = (part: unknown) => Object.values(context ?? {}).includes(part);
    if (parts.some((part) => Array.isArray(part) && part.length > LONG && !isOld(part))) costly.add(canonical(event));
    return value;
  };
  return Object.assign(ask, assign);
}

/** Maximum guard evaluations per value during look-ahead. */
const MAX_LATER = 40;
/** Look-ahead drops a guard that throws for this many values and never answers. It needs a payload, and throwing is slow. */
const MAX_THROWS = 8;

/** Returns the indices of the events whose assignments give a later guard a new outcome. */
function lookAhead(
  shown: readonly number[],
  events: readonly unknown[],
  evaluators: EventEvaluators,
  context: unknown,
  outcomeOf: (index: number) => string,
): readonly number[] {
  const { later } = evaluators;
  // Also apply all assignments together: most set one field, and a guard may need two.
  const all: MachineEvaluator = (before, event) =>
    evaluators.assigns.reduce((next, assign) => assigned(assign, next as object, event) ?? next, before);
  const assigns = evaluators.assigns.length > 1 ? [all, ...evaluators.assigns] : evaluators.assigns;
  if (later.length === 0 || typeof context !== 'object' || context === null) return [];
  const each = Math.ceil(MAX_LATER / Math.max(1, assigns.length));
  const guards = later.slice(0, each).map(laterAnswerOf);
  const throws = guards.map(() => 0);
  const seen = new Set<string>();
  return shown.filter((index) => {
    let isNew = false;
    for (const [at, assign] of assigns.entries()) {
      const next = assigned(assign, context, events[index]);
      if (!next) continue;
      for (const [place, guard] of guards.entries()) {
        const thrown = throws[place] ?? 0;
        if (thrown >= MAX_THROWS * assigns.length) continue;
        const answer = guard(next as Fields);
        throws[place] = answer === THREW ? thrown + 1 : -Infinity;
        // Count later outcomes separately for each outcome of the current guards.
        const key = `${assign === all ? outcomeOf(index) : at} ${place} ${answer}`;
        if (!seen.has(key)) isNew = true;
        seen.add(key);
      }
    }
    return isNew;
  });
}

type Fields = Readonly<Record<string | symbol, unknown>>;

/** Wraps a guard for look-ahead. It runs again only if a context field that it read has changed; most assignments change other fields. */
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
  return (context: Fields): string | undefined => {
    if (answer !== undefined && isCacheable && read.every(([field, value]) => context[field] === value)) return answer;
    read = [];
    [answer] = answers(guard, isCacheable ? new Proxy(context, recorder) : context, [NOTHING]);
    return answer;
  };
});

/** Ranks values: first those that change a new part of the context, then those that change any part, then the rest. */
function byPlaces(
  shown: readonly number[],
  events: readonly unknown[],
  { assigns }: EventEvaluators,
  context: unknown,
): readonly number[] {
  if (assigns.length === 0 || typeof context !== 'object' || context === null) return shown;
  const seen = new Set<string>();
  const ranks: readonly [number[], number[], number[]] = [[], [], []];
  for (const index of shown) {
    const places = assigns.flatMap((assign) => changedContextPaths(context, assigned(assign, context, events[index])));
    ranks[places.length === 0 ? 2 : places.every((place) => seen.has(place)) ? 1 : 0].push(index);
    for (const place of places) seen.add(place);
  }
  return ranks.flat();
}

const NOTHING = { type: '' };

function assigned(assign: MachineEvaluator, context: object, event: unknown): unknown {
  try {
    const value = assign(context, event);
    if (assign.field !== undefined) return { ...context, [assign.field]: value };
    return typeof value === 'object' ? { ...context, ...value } : undefined;
  } catch {
    return undefined;
  }
}

const THREW = 'threw';

const answers = (ask: MachineEvaluator, context: unknown, events: readonly unknown[]): readonly string[] =>
  events.map((event) => {
    try {
      return ask(context, event) ? 'yes' : 'no';
    } catch {
      return THREW;
    }
  });
