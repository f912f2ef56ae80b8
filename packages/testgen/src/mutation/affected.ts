import { functionsOf, type MachineFunction } from '@synod/protocol/internal';
import type { AnyStateMachine } from 'xstate';
import { type ContextFieldSet, fieldsAssignedBy, fieldsReadBy, unionOfFields } from '../search/deciding/reads.ts';

/** The properties that XState attaches to its built-in action functions. */
interface BuiltIn {
  readonly type?: string;
  readonly assignment?: object | MachineFunction['fn'];
}

/** Returns the context fields that dropping an action can affect: the fields that it assigns, and the fields derived from them. */
export function fieldsAffectedBy(machine: AnyStateMachine, action: unknown): ContextFieldSet {
  let fields = writtenBy(machine, action);
  if (fields !== 'all' && fields.size === 0) return fields;
  const assigning = functionsOf(machine).filter((each) => each.action === 'xstate.assign');
  for (let before = -1; fields !== 'all' && fields.size > before; ) {
    before = fields.size;
    for (const { fn, field } of assigning)
      if (overlap(fieldsReadBy(fn), fields))
        fields = unionOfFields(fields, field === undefined ? keysOf(fn) : new Set([field]));
  }
  return fields;
}

function writtenBy(machine: AnyStateMachine, action: unknown): ContextFieldSet {
  if (typeof action === 'string') return named(machine, action);
  if (typeof action !== 'function') return named(machine, (action as { readonly type: string }).type);
  const { type, assignment } = action as BuiltIn;
  if (type === 'xstate.enqueueActions') return 'all';
  if (type !== 'xstate.assign' || assignment === undefined) return NONE;
  return typeof assignment === 'function'
    ? keysOf(assignment as MachineFunction['fn'])
    : new Set(Object.keys(assignment));
}

function named(machine: AnyStateMachine, name: string): ContextFieldSet {
  const implementation: unknown = machine.implementations.actions[name];
  return implementation === undefined ? NONE : writtenBy(machine, implementation);
}

const NONE: ContextFieldSet = new Set();

const keysOf = (fn: MachineFunction['fn']): ContextFieldSet => {
  const assigned = fieldsAssignedBy(fn);
  return assigned ? new Set(assigned.keys()) : 'all';
};

const overlap = (a: ContextFieldSet, b: ContextFieldSet): boolean =>
  a === 'all' || b === 'all' || [...a].some((field) => b.has(field));
