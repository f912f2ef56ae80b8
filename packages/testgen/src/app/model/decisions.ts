import type { Decision, DecisionCall } from '@synod/statechart/internal';
import { hiddenPartsOf } from '../../code/captured.ts';
import { ANY_FIELD } from '../../code/source.ts';
import type { Condition } from '../../conditions/tap.ts';
import { type DecisionTrace, type TracedCondition, traceDecision } from '../../payloads/decisions/trace.ts';
import { entryOf, memoizeWeak } from '../../values/memoize.ts';
import type { AppState } from './state.ts';

/** The fields of the context and of events that a condition has read. */
export type Reads = Readonly<Record<'fields' | 'payload', Set<string>>>;

export const noReads = (): Reads => ({ fields: new Set(), payload: new Set() });

export function addReads(reads: Reads, fields: Iterable<string>, payload: Iterable<string>): void {
  for (const each of fields) reads.fields.add(each);
  for (const each of payload) reads.payload.add(each);
}

/** The outcomes of one condition, and the fields that its evaluations have read. */
export interface ConditionRecord extends Reads {
  readonly condition: Condition;
  readonly outcomes: Set<boolean>;
  /** The types of the events whose payloads it has read. */
  readonly types: Set<string>;
  /** A few evaluations from all over the search, each with the state before its step. */
  readonly examples: { readonly call: DecisionCall; readonly state: AppState | undefined }[];
  calls: number;
}

export interface DecisionRecord {
  readonly first: DecisionCall;
  /** The outcomes of a guard. Once it has both, its conditions are no longer recorded. */
  readonly outcomes: Set<boolean>;
  readonly conditions: Map<Condition, ConditionRecord>;
}

/** An outcome that no tried value gives a condition. */
export interface MissingOutcome {
  readonly text: string;
  /** The keys of the cases whose values may give the outcome. */
  readonly keys: readonly string[];
  readonly decision: Decision;
  readonly record: ConditionRecord;
  /** Whether the tried values stand for all others, so that a run which needs the outcome is stuck. */
  readonly isRuledOut?: boolean;
  /** Whether the check had to end before it could look for a value, or use one. */
  readonly isCutOff?: boolean;
}

/** The evaluations of a condition that become its examples. */
const EXAMPLES = new Set([1, 5, 40, 400]);

export function recordCondition(
  decision: DecisionRecord,
  traced: TracedCondition,
  call: DecisionCall,
  state?: AppState,
) {
  const { condition, outcome, fields, payload } = traced;
  const record = entryOf(decision.conditions, condition, (): ConditionRecord => {
    return { condition, outcomes: new Set(), ...noReads(), types: new Set(), examples: [], calls: 0 };
  });
  record.outcomes.add(outcome);
  addReads(record, fields, payload);
  if (payload.length > 0) record.types.add(call.args.event.type);
  if (EXAMPLES.has(++record.calls)) record.examples.push({ call, state });
}

const overlap = (a: ReadonlySet<string>, b: ReadonlySet<string>): boolean =>
  (a.has(ANY_FIELD) && b.size > 0) || [...a].some((each) => b.has(each) || b.has(ANY_FIELD));

/**
 * Returns a condition and those that share a field with it, directly or through others. They can keep a value from it.
 */
export function relatedTo({ condition, fields, payload }: ConditionRecord, seen: ReadonlyMap<Condition, Reads>) {
  // A stored value may come from any field of its event.
  const found = new Map([[condition, { fields, payload: payload.size > 0 ? payload : new Set([ANY_FIELD]) }]]);
  for (const known of found.values())
    for (const [other, reads] of seen)
      if (!found.has(other) && (overlap(known.fields, reads.fields) || overlap(known.payload, reads.payload)))
        found.set(other, reads);
  return [...found.keys()];
}

/** Whether two conditions test the same operands. One value then stands for all with its outcomes. */
export const isOneTest = (a: Condition, b: Condition): boolean => areAlike(a, b, withoutComparison);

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
export function isPreempted({ call, conditions }: DecisionTrace, guards: readonly DecisionCall[]): boolean {
  const positionOf = (place: string) => /^(.*)\[(\d+)\]$/.exec(place) ?? [];
  const [, list, index] = positionOf(call.decision.place);
  return guards.some((guard) => {
    const [, otherList, otherIndex] = positionOf(guard.decision.place);
    if (otherList !== list || !(Number(otherIndex) < Number(index))) return false;
    const earlier = traceDecision({ ...guard, args: call.args });
    return (
      earlier.outcome &&
      earlier.conditions.every((a) => conditions.some((b) => areAlike(a.condition, b.condition, withoutNegation)))
    );
  });
}
