import { SECRET_PLACEHOLDER } from '@synod/protocol/internal/secrets';
import { isObject } from '@synod/protocol/internal/values';
import { shortenStateText } from '../chart/active.ts';
import { shortEventName } from '../store/record-text.ts';
import type { TraceStore } from '../store/trace-store.ts';
import { stateKeys } from './phrasebook.ts';
import { fieldsText, fillStoryTemplate, joinWithAnd, splitCamelCase, valueText } from './phrases.ts';

/** What a step did. */
interface StepEffects {
  readonly event: { readonly type: string };
  readonly from: string;
  /** Whether the network has delivered this message before. */
  readonly isCopy: boolean;
  /** The protocol's template for the event's fields. */
  readonly payload: string | undefined;
  /** Clauses for the events that the step emitted. */
  readonly emitted: readonly string[];
  /** The fields in which a mutant's step differs from the original's. */
  readonly mutatedFields: readonly string[];
  /** The new state, if it changed. */
  readonly state: string | undefined;
  readonly changed: readonly (readonly [field: string, value: unknown])[];
  /** The receivers of its messages, by type. */
  readonly receivers: ReadonlyMap<string, readonly string[]>;
}

const MAX_STATE_CHARACTERS = 40;
const MAX_MENTIONED = 2;

/** Whether a field reads well in a sentence. The host adds `wall` to events. */
const isSimple = ([name, value]: readonly [string, unknown]): boolean =>
  !isObject(value) && value !== '' && value !== SECRET_PLACEHOLDER && name !== 'wall';

/** The first simple field named `value` at any depth. Messages often wrap it, in a row or a log entry. */
function carriedValue(fields: unknown): unknown {
  if (!isObject(fields)) return undefined;
  if ('value' in fields && !isObject(fields.value)) return fields.value ?? 'none';
  return Object.values(fields)
    .map(carriedValue)
    .find((value) => value !== undefined);
}

/** The records that can stand between a step and its messages. */
const BETWEEN = ['timer.set', 'timer.cancelled', 'emit', 'drop'];

/** The `send` records of a step. Messages that waited for the disk are left out: they may be an earlier step's. */
export function* sendsOfStep(trace: TraceStore, step: number): Generator<number> {
  for (let at = step + 1; at < trace.length && trace.at(at) === trace.at(step); at++) {
    if (trace.kind(at) === 'send' && trace.actor(at) === trace.actor(step)) yield at;
    else if (!BETWEEN.includes(trace.kind(at))) return;
  }
}

/**
 * Describes a step without a template.
 * It mentions the context only where it is mutated, or if the step did nothing else.
 */
export function describeEffects(
  { event, from, isCopy, payload, emitted, mutatedFields, state, changed, receivers }: StepEffects,
  named: (text: string) => string,
): string {
  const sends = [...receivers].map(([type, to]) =>
    receivers.size > MAX_MENTIONED ? type : `${type} to ${joinWithAnd(to)}`,
  );
  const [mutated] = changed.filter((field) => mutatedFields.includes(field[0]) && typeof field[1] === 'number');
  const moves = [
    state && `goes to ${state}`,
    mutated && sends.length === 0 && `sets ${mutated[0]} to ${valueText(mutated[1], named)}`,
  ];
  const effects = [
    ...(emitted.length > 0 ? emitted.slice(0, MAX_MENTIONED) : moves.flatMap((each) => each || [])),
    ...(sends.length > 0 ? [`sends ${joinWithAnd(sends)}`] : []),
  ];
  if (effects.length === 0 && changed.length > 0) {
    const values = changed.map(([field, value]) => `${field} to ${valueText(value, named)}`);
    const isBrief = changed.length <= MAX_MENTIONED && changed.every(isSimple);
    effects.push(
      isBrief ? `sets ${joinWithAnd(values)}` : `updates ${joinWithAnd(changed.map(([field]) => `“${field}”`))}`,
    );
  }
  const name = shortEventName(event.type);
  if (event.type.startsWith('xstate.after.'))
    return `${joinWithAnd(effects) || 'keeps its state'} after ${/^\d/.test(name) ? name : `its ${splitCamelCase(name)}`}`;
  const value = 'value' in event ? undefined : carriedValue(event);
  const declared = fillStoryTemplate(payload, { context: event, named });
  const fields =
    declared !== undefined
      ? declared && ` (${declared})`
      : fieldsText(
          Object.fromEntries(Object.entries({ ...(value !== undefined && { value }), ...event }).filter(isSimple)),
          named,
        );
  return joinWithAnd([
    `receives ${isCopy ? 'a duplicate of ' : ''}${name}${fields}${from && ` from ${named(from)}`}`,
    ...effects,
  ]);
}

/** A short state text. For parallel regions, keeps only the states that differ from `other`. */
export function stateDifference(state: string, other: string): string {
  const own = state.includes(', ') ? stateKeys(state).filter((key) => !stateKeys(other).includes(key)) : [];
  return shortenStateText(own.length > 0 ? own.join(', ') : state, MAX_STATE_CHARACTERS);
}
