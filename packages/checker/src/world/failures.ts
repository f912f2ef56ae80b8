import {
  type CheckConfiguration,
  describeError,
  impureProtocol,
  isSynodError,
  needOfActor,
  type Protocol,
  SynodError,
} from '@synod/protocol';
import type { AnyMachineSnapshot } from 'xstate';

const KINDS: readonly string[] = ['always', 'sometimes', 'eventually', 'step'];

/**
 * Refuses a model whose properties would never be evaluated.
 * @throws SynodError `MODEL_INVALID`, `PROPERTY_INVALID`.
 */
export function refuseUncheckable({ members, properties }: CheckConfiguration): void {
  if (members.length === 0) throw new SynodError('MODEL_INVALID', 'The model has no members; add at least one.');
  const unknown = properties.find(({ kind }) => !KINDS.includes(kind));
  if (!unknown) return;
  throw new SynodError(
    'PROPERTY_INVALID',
    `Property "${unknown.name}" has the unknown kind "${unknown.kind}"; use one of ${KINDS.join(', ')}.`,
    { details: { property: unknown.name } },
  );
}

/**
 * Evaluates a property.
 * @throws SynodError `PROPERTY_FAILED` if it throws, or returns a promise, which would count as true.
 */
export function judge(property: string, holds: () => boolean): boolean {
  let result: unknown;
  try {
    result = holds();
  } catch (cause) {
    throw failed(property, `threw "${describeError(cause)}"`, cause);
  }
  if (result instanceof Promise) throw failed(property, 'returned a promise');
  return Boolean(result);
}

const failed = (property: string, what: string, cause?: unknown): SynodError =>
  new SynodError('PROPERTY_FAILED', `Property "${property}" ${what}; it must return true or false for every state.`, {
    cause,
    details: { property },
  });

/**
 * Refuses a role whose start or step has thrown `error`, if the role needs a live actor. `before` is the state before the step.
 * Such a role is not refused in advance, because a model that never reaches the impure part gets correct verdicts.
 * @throws SynodError `PROTOCOL_IMPURE`.
 */
export function refuseImpure(protocol: Protocol, error: unknown, before?: AnyMachineSnapshot): void {
  const need = needOfActor(protocol.machine);
  if (need) throw impureProtocol(protocol, need);
  // The chart does not show what assign() and enqueueActions() do. The compiled machine finds out when it executes them.
  if (!isSynodError(error, 'COMPILE_UNSUPPORTED')) return;
  const { id } = protocol.machine;
  const value: unknown = before?.value;
  const state = value === undefined ? id : `${id}.${typeof value === 'string' ? value : JSON.stringify(value)}`;
  throw impureProtocol(protocol, { state, does: 'has a step that spawns an actor, stops one or sends to one' });
}
