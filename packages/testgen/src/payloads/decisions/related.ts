import type { DecisionCall } from '@synod/statechart/internal';
import { hiddenPartsOf } from '../../code/captured.ts';
import { ANY_FIELD } from '../../code/source.ts';
import { memoizeWeak } from '../../values/memoize.ts';
import type { Condition } from './conditions.ts';
import type { ConditionRecord } from './coverage.ts';
import { type TracedCondition, traceDecision } from './trace.ts';

interface Reads {
  readonly fields: Set<string>;
  readonly payload: Set<string>;
}

const overlap = (a: ReadonlySet<string>, b: ReadonlySet<string>): boolean =>
  (a.has(ANY_FIELD) && b.size > 0) || [...a].some((each) => b.has(each) || b.has(ANY_FIELD));

/** Finds the conditions that test the same values as a given one, and so can keep a value from it. */
export class RelatedConditions {
  readonly #own: ConditionRecord<unknown>;
  readonly #seen = new Map<Condition, Reads>();

  constructor(own: ConditionRecord<unknown>) {
    this.#own = own;
  }

  add(condition: Condition, fields: Iterable<string>, payload: Iterable<string>): void {
    const reads = this.#seen.get(condition) ?? { fields: new Set(), payload: new Set() };
    this.#seen.set(condition, reads);
    for (const each of fields) reads.fields.add(each);
    for (const each of payload) reads.payload.add(each);
  }

  /** The given condition, and those that share a field with it, directly or through others. */
  get all(): readonly Condition[] {
    const { condition, fields, payload } = this.#own;
    // A stored value may come from any field of its event.
    const found = new Map([[condition, { fields, payload: payload.size > 0 ? payload : new Set([ANY_FIELD]) }]]);
    for (const known of found.values())
      for (const [other, reads] of this.#seen)
        if (!found.has(other) && (overlap(known.fields, reads.fields) || overlap(known.payload, reads.payload)))
          found.set(other, reads);
    return [...found.keys()];
  }

  /** Whether all compare one field with a constant. One value then stands for all between two constants. */
  get areBounds(): boolean {
    return this.all.every(({ isSimple, isRelation }) => isSimple && !isRelation);
  }

  /** Whether all test the same operands. One value then stands for all with its outcomes. */
  get areOneTest(): boolean {
    return this.all.every((each) => areAlike(each, this.#own.condition, withoutComparison));
  }
}

const withoutComparison = (text: string) => text.replace(/ ([!=]==?|[<>]=?) /, ' ');
const withoutNegation = (text: string) => text.replace('<=', '>').replace('>=', '<').replace('!=', '==');
const capturedBy = memoizeWeak((fn: object) => hiddenPartsOf(fn) ?? []);

/** Equal code can differ in its parameters, or in what it has captured. */
function areAlike(a: Condition, b: Condition, normalise: (text: string) => string): boolean {
  if (a === b) return true;
  if (normalise(a.text) !== normalise(b.text) || a.fn.length > 1) return false;
  return String(a.fn) !== String(b.fn) || capturedBy(a.fn).every((part, at) => part === capturedBy(b.fn)[at]);
}

/** Whether these outcomes of a guard's conditions suffice to make an earlier transition of its list take the event. */
export function isPreempted(
  { decision, args }: DecisionCall,
  conditions: readonly TracedCondition[],
  guards: readonly DecisionCall[],
): boolean {
  const positionOf = (place: string) => /^(.*)\[(\d+)\]$/.exec(place) ?? [];
  const [, list, index] = positionOf(decision.place);
  return guards.some((guard) => {
    const [, otherList, otherIndex] = positionOf(guard.decision.place);
    if (otherList !== list || !(Number(otherIndex) < Number(index))) return false;
    const earlier = traceDecision({ ...guard, args });
    return (
      earlier.outcome &&
      earlier.conditions.every((a) => conditions.some((b) => areAlike(a.condition, b.condition, withoutNegation)))
    );
  });
}
