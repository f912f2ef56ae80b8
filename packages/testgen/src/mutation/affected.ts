import type { AnyStateMachine } from 'xstate';
import { type ContextFieldSet, fieldsAssignedBy, withDerivedFields } from '../influence/fields.ts';

/** The properties that XState attaches to its built-in action functions. */
interface BuiltIn {
  readonly type?: string;
  readonly assignment?: object;
}

const NONE: ContextFieldSet = new Set();

/** Returns the context fields that dropping an action can affect: the fields that it assigns, and the fields derived from them. */
export const fieldsAffectedBy = (machine: AnyStateMachine, action: unknown): ContextFieldSet =>
  withDerivedFields(machine, writtenBy(machine, action));

function writtenBy(machine: AnyStateMachine, action: unknown): ContextFieldSet {
  if (typeof action === 'string') return named(machine, action);
  if (typeof action !== 'function') return named(machine, (action as { readonly type: string }).type);
  const { type, assignment } = action as BuiltIn;
  if (type === 'xstate.enqueueActions') return 'all';
  if (type !== 'xstate.assign' || assignment === undefined) return NONE;
  return typeof assignment === 'function' ? fieldsAssignedBy(machine, assignment) : new Set(Object.keys(assignment));
}

function named(machine: AnyStateMachine, name: string): ContextFieldSet {
  const implementation: unknown = machine.implementations.actions[name];
  return implementation === undefined ? NONE : writtenBy(machine, implementation);
}
