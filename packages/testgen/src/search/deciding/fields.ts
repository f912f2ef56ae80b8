import { functionsOf, type MachineFunction, machineAndDescendants } from '@synod/protocol/internal';
import type { AnyStateMachine } from 'xstate';
import { mayMutate, onlyMutatesContext } from '../../code/writes.ts';
import {
  type AssignedFields,
  type ContextFieldSet,
  fieldsAssignedBy,
  fieldsReadBy,
  probeAssignedFields,
  unionOfFields,
} from './reads.ts';

/** Built-in actions that never affect transitions. */
const OUTPUT_ONLY = new Set(['xstate.emit', 'xstate.log']);

const NONE: ContextFieldSet = new Set();

export interface RelevantFieldOptions {
  /** Additional fields of the root machine to treat as relevant. */
  readonly also?: ContextFieldSet | undefined;
  /** Whether to run functions that cannot be analysed, to guess what they assign. This suffices to order the search, but not for proofs. */
  readonly isGuess?: boolean;
}

/** For a machine and each descendant machine, returns the context fields that can affect transitions. */
export function relevantContextFields(
  machine: AnyStateMachine,
  { also = NONE, isGuess = false }: RelevantFieldOptions = {},
): ReadonlyMap<AnyStateMachine, ContextFieldSet> {
  const family = machineAndDescendants(machine);
  const assigned = isGuess
    ? (fn: MachineFunction['fn']) => fieldsAssignedBy(fn) ?? probeAssignedFields(fn)
    : fieldsAssignedBy;
  // An assignment may mutate any field that it reads.
  const changing = (member: AnyStateMachine) =>
    isGuess ? [] : functionsOf(member).filter((each) => isAssigning(each) && mayMutate(each.fn));
  const counted = (member: AnyStateMachine) =>
    changing(member)
      .map(readBy)
      .reduce(unionOfFields, member === machine ? also : NONE);
  return new Map(family.map((member) => [member, fieldsOf(member, family.length > 1, counted(member), assigned)]));
}

/** Returns the fields that affect transitions, either directly or through assignments to other such fields. */
function fieldsOf(
  machine: AnyStateMachine,
  hasOthers: boolean,
  also: ContextFieldSet,
  assigned: (fn: MachineFunction['fn']) => AssignedFields,
): ContextFieldSet {
  const functions = functionsOf(machine);
  const assigning = functions.filter(isAssigning);
  let fields = functions
    .filter((each) => decides(each, hasOthers))
    .reduce<ContextFieldSet>((all, each) => unionOfFields(all, readBy(each)), also);
  for (let before = -1; fields !== 'all' && fields.size > before; ) {
    before = fields.size;
    for (const each of assigning) fields = unionOfFields(fields, sourcesOf(each, fields, assigned));
  }
  return fields;
}

const isAssigning = ({ action }: MachineFunction): boolean => action === 'xstate.assign';

/** Whether a function's result can affect the choice of transitions, in this step or a later one. */
function decides({ role, action, fn }: MachineFunction, hasOthers: boolean): boolean {
  if (role === 'guard' || role === 'delay') return true;
  if (role === 'action' && action === undefined) return onlyMutatesContext(fn);
  // Inputs, outputs and sent events matter only if another machine can receive them.
  if (action === 'xstate.assign') return hasOthers && /\bspawn\b/.test(Function.prototype.toString.call(fn));
  if (role === 'input' || role === 'output' || action === 'xstate.sendTo' || action === 'xstate.spawnChild')
    return hasOthers;
  return action !== undefined && !OUTPUT_ONLY.has(action);
}

const readBy = ({ fn, params }: MachineFunction): ContextFieldSet =>
  typeof params === 'function'
    ? unionOfFields(fieldsReadBy(fn), fieldsReadBy(params as MachineFunction['fn']))
    : fieldsReadBy(fn);

/** Returns the fields that an assignment reads to compute any of `fields`. */
function sourcesOf(
  each: MachineFunction,
  fields: ContextFieldSet,
  assignedBy: (fn: MachineFunction['fn']) => AssignedFields,
): ContextFieldSet {
  const isWanted = (field: string) => fields === 'all' || fields.has(field);
  const none: ContextFieldSet = new Set();
  if (each.field !== undefined) return isWanted(each.field) ? readBy(each) : none;
  const assigned = typeof each.params === 'function' ? undefined : assignedBy(each.fn);
  if (!assigned) return readBy(each);
  return [...assigned].reduce<ContextFieldSet>(
    (all, [field, reads]) => (isWanted(field) ? unionOfFields(all, reads) : all),
    none,
  );
}
