import type { AnyStateMachine } from 'xstate';
import { type ContextFieldSet, fieldsAssignedBy, withDerivedFields } from '../influence/fields.ts';

/** The properties that XState attaches to its built-in action functions. */
interface BuiltIn {
  readonly type?: string;
  readonly assignment?: object;
}

/** Returns the context fields that dropping an action can affect: the fields that it assigns, and the fields derived from them. */
export const fieldsAffectedBy = (machine: AnyStateMachine, action: unknown): ContextFieldSet =>
  withDerivedFields(machine, writtenBy(machine, action));

function writtenBy(machine: AnyStateMachine, action: unknown): ContextFieldSet {
  if (action === undefined) return new Set();
  const { type = '', assignment } = action as BuiltIn;
  if (typeof action !== 'function')
    return writtenBy(machine, machine.implementations.actions[typeof action === 'string' ? action : type]);
  if (type === 'xstate.enqueueActions') return 'all';
  return typeof assignment === 'function'
    ? fieldsAssignedBy(machine, assignment)
    : new Set(Object.keys(assignment ?? {}));
}
