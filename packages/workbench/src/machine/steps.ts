// Converts between the steps of the model and the text that the page holds while the machine is loaded again.
import { SynodError } from '@synod/protocol';
import { canonical, isPlainObject } from '@synod/protocol/internal/values';
import { unlessThrown } from '@synod/statechart/internal';
import { type AppStep, encodeReplayValue, PAYLOAD_FIELDS, withActorPaths } from '@synod/testgen/internal';
import { asRecord } from '@synod/testgen/internal/as-record';

const fieldOf = (step: AppStep) => Object.entries(PAYLOAD_FIELDS).find(([kind]) => kind in step)?.[1];

/** Returns the payload of a step. That of an event lacks its type. */
export function payloadOf(step: AppStep): unknown {
  const field = fieldOf(step);
  const value: unknown = field && Reflect.get(step, field);
  if (field !== 'send' && field !== 'event') return value;
  const { type: _, ...fields } = asRecord(value);
  return Object.keys(fields).length > 0 ? fields : undefined;
}

/** @throws SynodError `USAGE`. */
export function withPayload(step: AppStep, payload: unknown): AppStep {
  const field = fieldOf(step);
  if (field === undefined) return step;
  if (field !== 'send' && field !== 'event') {
    const { [field]: _, ...bare } = asRecord(step);
    return (payload === undefined ? bare : { ...bare, [field]: payload }) as AppStep;
  }
  if (payload !== undefined && !isPlainObject(payload))
    throw new SynodError('USAGE', 'The payload of an event must be a JSON object, such as {"count": 1}.');
  const { type } = Reflect.get(step, field);
  if (payload && 'type' in payload && payload.type !== type)
    throw new SynodError('USAGE', `The payload of ${type} cannot have another "type".`);
  return { ...step, [field]: Object.assign({ type }, payload, { type }) };
}

/** Names a step without its payload and its time. */
export function choiceIdOf({ atMs: _, ...step }: AppStep): string {
  const fields = Object.entries(withPayload(step, undefined)).sort(([a], [b]) => (a < b ? -1 : 1));
  const encoded = (value: unknown) => unlessThrown(() => encodeReplayValue(value)) ?? canonical(withActorPaths(value));
  return JSON.stringify(Object.fromEntries(fields.map(([key, value]) => [key, encoded(value)])));
}

export const hasPayload = (step: AppStep): boolean => fieldOf(step) !== undefined;
