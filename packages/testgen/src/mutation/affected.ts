import { assignmentOf } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { type ContextFieldSet, fieldsAssignedBy, withDerivedFields } from '../relevance/fields.ts';

/**
 * Returns the context fields that dropping an action can affect: the fields that it assigns,
 * and the fields derived from them.
 */
export const fieldsAffectedBy = (machine: AnyStateMachine, action: unknown): ContextFieldSet =>
  withDerivedFields(machine, writtenBy(machine, action));

function writtenBy(machine: AnyStateMachine, action: unknown): ContextFieldSet {
  if (action === undefined) return new Set();
  const { type = '' } = action as { readonly type?: string };
  if (typeof action !== 'function')
    return writtenBy(machine, machine.implementations.actions[typeof action === 'string' ? action : type]);
  if (type === 'xstate.enqueueActions') return 'all';
  const assignment = assignmentOf(action);
  return typeof assignment === 'function'
    ? fieldsAssignedBy(machine, assignment)
    : new Set(Object.keys(assignment ?? {}));
}
