import { isObject } from '@synod/protocol';
import { shortenStateText } from '../chart/active.ts';
import { shortEventName } from '../store/record-text.ts';
import { stateKeys } from './phrasebook.ts';
import { fieldsText, joinWithAnd, splitCamelCase, valueText } from './phrases.ts';

/** What a step did. */
interface StepEffects {
  readonly event: { readonly type: string };
  readonly from: string;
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
  !isObject(value) && value !== '' && value !== '(secret)' && name !== 'wall';

/** Describes a step without a template. It mentions the context only if the step did nothing else. */
export function describeEffects(
  { event, from, state, changed, receivers }: StepEffects,
  named: (text: string) => string,
): string {
  const sends = [...receivers].map(([type, to]) =>
    receivers.size > MAX_MENTIONED ? type : `${type} to ${joinWithAnd(to)}`,
  );
  const effects = [
    ...(state ? [`goes to ${state}`] : []),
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
    return `${joinWithAnd(effects) || 'changes nothing'} after ${/^\d+$/.test(name) ? `${name} ms` : `its ${splitCamelCase(name)}`}`;
  const fields = fieldsText(Object.fromEntries(Object.entries(event).filter(isSimple)), named);
  return joinWithAnd([`receives ${name}${fields}${from && ` from ${named(from)}`}`, ...effects]);
}

/** A short state text. For parallel regions, keeps only the states that differ from `other`. */
export function stateDifference(state: string, other: string): string {
  const own = state.includes(', ') ? stateKeys(state).filter((key) => !stateKeys(other).includes(key)) : [];
  return shortenStateText(own.length > 0 ? own.join(', ') : state, MAX_STATE_CHARACTERS);
}
