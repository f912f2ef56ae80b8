import type { HostValues, Protocol } from '@synod/protocol';
import { withHostValues } from '@synod/protocol/internal/define';
import { SECRET_PLACEHOLDER } from '@synod/protocol/internal/secrets';
import { plainJson, type TraceLimits } from '@synod/protocol/internal/trace';
import { canonical, isObject } from '@synod/protocol/internal/values';
import type { AnyMachineSnapshot, EventObject } from 'xstate';
import type { MisfitCode } from '../misfit.ts';
import { jsonDifference, sameJson, shortValueText } from '../same.ts';
import type { ReplayContext } from './context.ts';
import type { TraceRecordOf } from './records.ts';

type Fields = Readonly<Record<string, unknown>>;
type Comparison = Pick<ReplayContext, 'limits' | 'isCut'>;

/** A difference between a record and the machine's behaviour. */
export interface RecordDifference {
  readonly code: MisfitCode;
  readonly message: string;
  readonly told: string;
  readonly machine: string;
}

/** Adds the recorded entropy and wall-clock time to an event. Like `at`, the host chooses them. */
export function withRecordedHostValues(told: EventObject, event: EventObject, { needs }: Protocol): EventObject {
  const { entropy, wall } = told as EventObject & HostValues;
  return withHostValues(event, needs, { entropy: () => entropy, wall: () => wall });
}

/** Compares a recorded event with the expected one, which `what` names in the error message. */
export function compareEvent(
  actor: string,
  told: EventObject,
  expected: EventObject,
  what: string,
): RecordDifference | undefined {
  const where = jsonDifference(plainJson(told, {}), plainJson(expected, {}));
  return (
    where && {
      code: 'MESSAGE_DIFFERS',
      message: `${actor} receives ${told.type} with ${where.path} ${shortValueText(where.a, 60)}, but ${what} has ${shortValueText(where.b, 60)}.`,
      told: shortValueText(plainJson(told, {})),
      machine: shortValueText(plainJson(expected, {})),
    }
  );
}

/** Compares a recorded step with the machine's: first the transitions, then the state, then the context. */
export function compareStep(
  { actor, event, transitions, state, changed }: TraceRecordOf<'transition'>,
  own: {
    readonly transitions: readonly string[];
    readonly before: AnyMachineSnapshot;
    readonly after: AnyMachineSnapshot;
  },
  context: Comparison,
): RecordDifference | undefined {
  const { before, after } = own;
  const [told, taken] = [transitions, own.transitions].map((refs) => refs.join(', ') || 'no transition');
  const machine = `${taken}, to ${shortValueText(after.value)}`;
  if (!sameJson(transitions, own.transitions)) {
    const message = `${actor} takes ${told} on ${event}, but its chart takes ${taken}.`;
    return { code: 'TRANSITION_NOT_ALLOWED', message, told: told as string, machine };
  }
  if (!sameJson(state, after.value)) {
    const message = `${actor} reaches ${shortValueText(state)} on ${event}, but its chart reaches ${shortValueText(after.value)}.`;
    return { code: 'STATE_DIFFERS', message, told: shortValueText(state), machine };
  }
  const differs = (limits: TraceLimits) =>
    differentField(changed, before.context as Fields, after.context as Fields, { ...context, limits });
  const where = differs(context.limits);
  // A record may hold more of a value than its header promises.
  if (!where || !differs({})) return undefined;
  const message = `After ${event}, ${where.path} of ${actor} is ${where.told} in the trace, but its machine has ${where.machine}.`;
  return { code: 'CONTEXT_DIFFERS', message, told: where.told, machine: where.machine };
}

/**
 * Hides the items of `told` that `own` hides. A recording of 0.5.0 or earlier shows the value of a header in a list,
 * and truncation may have removed the name before it.
 */
function withHiddenItemsOf(own: unknown, told: unknown, isItem = false): unknown {
  if (isItem && own === SECRET_PLACEHOLDER && typeof told === 'string') return own;
  if (Array.isArray(own) && Array.isArray(told)) return told.map((item, at) => withHiddenItemsOf(own[at], item, true));
  if (!isObject(own) || !isObject(told) || Array.isArray(told)) return told;
  const fields = Object.entries(told).map(([key, value]) => [key, withHiddenItemsOf((own as Fields)[key], value)]);
  return Object.fromEntries(fields);
}

function differentField(changed: Fields, before: Fields, after: Fields, { limits, isCut }: Comparison) {
  // Convert all fields together, as the recorder did: truncation depends on a value's depth and on the values before
  // it.
  const fields = Object.keys(changed);
  const told = (isCut ? changed : plainJson(changed, limits)) as Fields;
  const own = plainJson(Object.fromEntries(fields.map((field) => [field, after[field]])), limits) as Fields;
  for (const field of fields) {
    // A recording of an earlier release hides fewer credentials.
    const redacted = (all: Fields) => (plainJson(all, {}) as Fields)[field];
    const where =
      jsonDifference(told[field], own[field], field) &&
      jsonDifference(redacted({ ...told, [field]: withHiddenItemsOf(own[field], told[field]) }), redacted(own), field);
    if (where) return { path: where.path, told: shortValueText(where.a), machine: shortValueText(where.b) };
  }
  for (const field in after) {
    if (field in changed || Object.is(before[field], after[field])) continue;
    if (canonical(before[field]) === canonical(after[field])) continue;
    return { path: field, told: 'unchanged', machine: shortValueText(plainJson(after[field], limits)) };
  }
  return undefined;
}
