import type { Decision, DecisionCall } from '@synod/statechart/internal';
import type { Condition } from './conditions.ts';
import { type TracedCondition, traceDecision } from './trace.ts';

/** What the evaluations of one condition gave and read. `TState` is the state of the search. */
export interface ConditionRecord<TState> {
  readonly condition: Condition;
  readonly outcomes: Set<boolean>;
  /** The context fields that it has read. */
  readonly fields: Set<string>;
  /** The types of the events whose payloads it has read, and the fields of those payloads. */
  readonly types: Set<string>;
  readonly payload: Set<string>;
  /** A few evaluations from all over the search, each with the state before its step. */
  readonly examples: { readonly call: DecisionCall; readonly state: TState | undefined }[];
  calls: number;
}

export interface DecisionRecord<TState> {
  readonly first: DecisionCall;
  /** The outcomes of a guard. Once it has both, its conditions are no longer recorded. */
  readonly outcomes: Set<boolean>;
  readonly conditions: Map<Condition, ConditionRecord<TState>>;
}

/** The evaluations of a condition that become its examples. */
const EXAMPLES = new Set([1, 5, 40, 400]);

/** Records the outcomes of guards, and of the conditions in `enqueueActions`. */
export class DecisionCoverage<TState> {
  readonly records = new Map<Decision, DecisionRecord<TState>>();
  /** The state whose steps are being taken. */
  state: TState | undefined;

  add(call: DecisionCall): void {
    let record = this.records.get(call.decision);
    if (!record) {
      record = { first: call, outcomes: new Set(), conditions: new Map() };
      this.records.set(call.decision, record);
    }
    if (call.outcome !== undefined && record.outcomes.add(call.outcome).size === 2) return;
    for (const traced of traceDecision(call).conditions) recordCondition(record, traced, call, this.state);
  }
}

export function recordCondition<TState>(
  { conditions }: DecisionRecord<TState>,
  { condition, outcome, fields, payload }: TracedCondition,
  call: DecisionCall,
  state: TState | undefined,
): void {
  const record: ConditionRecord<TState> = conditions.get(condition) ?? {
    condition,
    outcomes: new Set(),
    fields: new Set(),
    types: new Set(),
    payload: new Set(),
    examples: [],
    calls: 0,
  };
  conditions.set(condition, record);
  record.outcomes.add(outcome);
  for (const field of fields) record.fields.add(field);
  for (const field of payload) record.payload.add(field);
  if (payload.length > 0) record.types.add(call.args.event.type);
  if (EXAMPLES.has(++record.calls)) record.examples.push({ call, state });
}
