import { isObject, isPlainObject } from '@synod/protocol/internal/values';
import { hostReadOf, isMachine, machineAndDescendants } from '@synod/statechart/internal';
import type { AnyNode } from 'acorn';
import type { AnyStateMachine } from 'xstate';
import { isCallee } from '../code/callee.ts';
import { outerValueOf, unbound } from '../code/captured.ts';
import { allActionsOf, stateNodesOf } from '../code/machine-parts.ts';
import { type Callable, isCallable, nodesIn, parseFunction, propertyKeyName } from '../code/source.ts';
import { tryReadProperty } from '../code/term.ts';
import { isOnly, PRIMITIVE } from '../interpreter/value.ts';
import { memoizeWeak } from '../values/memoize.ts';
import { functionsByUse } from './outer-state.ts';
import { summaryOf } from './summary.ts';
import { referencesIn } from './usage.ts';

/** Maximum helper functions to analyse, breadth-first. */
const MAX_HELPERS = 150;

/** Maps the AST nodes of functions and of their helpers to the function that contains them. */
function nodesOf(roots: readonly unknown[]): ReadonlyMap<AnyNode, Callable> {
  const nodes = new Map<AnyNode, Callable>();
  const functions = new Set(roots.filter(isCallable));
  const most = functions.size + MAX_HELPERS;
  for (const fn of functions) {
    const syntax = parseFunction(fn);
    for (const node of syntax ? nodesIn(syntax) : []) {
      nodes.set(node, fn);
      if (node.type === 'CallExpression' && functions.size < most)
        for (const value of [node.callee, ...node.arguments].map((part) => outerValueOf(part, fn)))
          if (isCallable(value) && !hostReadOf(value)) functions.add(value);
    }
  }
  return nodes;
}

/** Returns the AST nodes of a machine and its children, except those of actions that tests do not execute. */
const nodesRunBy = memoizeWeak((machine: AnyStateMachine) => nodesOf(runBy(machine)));

const membersIn = (nodes: ReadonlyMap<AnyNode, Callable>): ReadonlySet<string> =>
  new Set([...nodes.keys()].flatMap((node) => keysOf(node).map((key) => propertyKeyName(key) ?? '')));

/** Returns the property names that a machine's functions access on any object. */
export const membersUsedBy = memoizeWeak((machine: AnyStateMachine) => membersIn(nodesRunBy(machine)));

/** Returns the property names that a function and its helpers access on any object. */
export const membersUsedByFunction = (fn: Callable): ReadonlySet<string> => membersIn(nodesOf([fn]));

export const withHelpers = (fn: Callable): ReadonlySet<Callable> => new Set(nodesOf([fn]).values());

const callerReadersOf = (nodes: ReadonlyMap<AnyNode, Callable>): readonly Callable[] =>
  [...nodes].flatMap(([node, fn]) => (isCallee(outerValueOf(node, fn), 'caller') ? fn : []));

/** Returns the functions and helpers of a machine that name `callerOf`. */
export const callerReadersBy = memoizeWeak((machine: AnyStateMachine) => callerReadersOf(nodesRunBy(machine)));

/** The same for other functions, such as those of properties. */
export const callerReadersIn = (functions: readonly unknown[]) => callerReadersOf(nodesOf(functions));

/** Whether some functions or their helpers name `senderOf` or `receivedAt`. */
export const namesSenderOf = (functions: readonly unknown[]): boolean =>
  [...nodesOf(functions)].some(([node, fn]) => hostReadOf(outerValueOf(node, fn)) === 'event');

/** Returns the literals in some functions and their helpers, and the values that they take from closures. */
export const constantsUsedBy = (functions: readonly unknown[]): readonly unknown[] =>
  [
    ...new Set(
      [...nodesOf(functions)].map(([node, fn]) => (node.type === 'Literal' ? node.value : outerValueOf(node, fn))),
    ),
  ].filter((each) => !hasGetters(each));

/** A plain object with getters is no constant. It may be a library's prototype, on which they throw. */
const hasGetters = (value: unknown): boolean =>
  isPlainObject(value) && Object.values(Object.getOwnPropertyDescriptors(value)).some(({ get }) => get);

/** Returns the classes of errors that a machine's functions test for with `instanceof`, by name. */
export const errorClassesUsedBy = memoizeWeak((machine: AnyStateMachine): ReadonlyMap<string, ErrorConstructor> => {
  const named = [...nodesRunBy(machine)].flatMap(([node, fn]) => {
    if (node.type !== 'BinaryExpression' || node.operator !== 'instanceof') return [];
    return [outerValueOf(node.right, fn) ?? tryReadProperty(globalThis, propertyKeyName(node.right) ?? '')];
  });
  return new Map(named.filter(isErrorClass).map((each) => [each.name, each]));
});

/** Returns the objects in closures that a machine's functions may compare by identity, as in `draft !== DEFAULTS`. */
export const constantsComparedBy = memoizeWeak((machine: AnyStateMachine) => constantsComparedIn(runBy(machine)));

/** The same for other functions, such as those of properties. */
export const constantsComparedIn = (functions: readonly unknown[]): readonly object[] =>
  functions
    .filter(isCallable)
    .flatMap((fn) => summaryOf(unbound(fn)).comparisons)
    .flatMap(([own, other, isOrdered]) => (isOrdered || isOnly(other, ...PRIMITIVE) ? [] : referencesIn(own)))
    .flatMap((each) => (each.origin === 'outer' ? each.resolve().filter(isObject) : []));

const invocationsAndActionsOf = (machine: AnyStateMachine): readonly unknown[] => [
  ...stateNodesOf(machine.root).flatMap(({ invoke }) => invoke),
  ...allActionsOf(machine),
];

/** Returns the machines that the code of a machine or of its descendants refers to, but that no `actors` lists. */
export const unlistedMachinesOf = memoizeWeak((root: AnyStateMachine): readonly AnyStateMachine[] => {
  const listed = machineAndDescendants(root);
  const machines = new Set(listed);
  for (const machine of machines) {
    const logics: unknown[] = invocationsAndActionsOf(machine).map((part) => Object(part).src);
    for (const [node, fn] of nodesRunBy(machine)) logics.push(outerValueOf(node, fn));
    for (const child of logics.filter(isMachine).flatMap(machineAndDescendants)) machines.add(child);
  }
  return [...machines].slice(listed.length);
});

/** The system ids that a machine and its children give to actors. Undefined stands for a computed one. */
const systemIdsOf = memoizeWeak((root: AnyStateMachine): readonly unknown[] => {
  const ids: unknown[] = [];
  for (const machine of [...machineAndDescendants(root), ...unlistedMachinesOf(root)]) {
    ids.push(...invocationsAndActionsOf(machine).flatMap((part) => Object(part).systemId ?? []));
    for (const [node, fn] of nodesRunBy(machine))
      if (node.type === 'Property' && propertyKeyName(node.key) === 'systemId')
        ids.push(node.value.type === 'Literal' ? node.value.value : outerValueOf(node.value, fn));
  }
  return ids;
});

/** Whether a machine or one of its children may start an actor with this system id. */
export const mayRegister = (machine: AnyStateMachine, systemId: string): boolean =>
  systemIdsOf(machine).some((each) => each === undefined || each === systemId);

export const isErrorClass = (value: unknown): value is ErrorConstructor =>
  typeof value === 'function' && (value === Error || value.prototype instanceof Error);

/** Returns the byte sequences that a machine's functions test for, as in `code[0] === 0x90 && code[1] === 0x00`. */
export const bytesComparedBy = memoizeWeak((machine: AnyStateMachine): readonly Uint8Array[] => {
  const found: number[][] = [];
  for (const node of nodesRunBy(machine).keys()) {
    if (node.type !== 'BinaryExpression' || !/^[!=]==?$/.test(node.operator)) continue;
    const index = node.left.type === 'MemberExpression' ? byteOf(node.left.property) : undefined;
    const byte = byteOf(node.right);
    if (index === undefined || byte === undefined) continue;
    const last = found.at(-1);
    const bytes = last && index >= last.length ? last : [];
    if (bytes !== last) found.push(bytes);
    bytes[index] = byte;
  }
  return found.map((bytes) => Uint8Array.from(bytes));
});

const byteOf = (node: AnyNode): number | undefined =>
  node.type === 'Literal' && typeof node.value === 'number' && node.value === (node.value & 0xff)
    ? node.value
    : undefined;

const runBy = (machine: AnyStateMachine) => [...functionsByUse(machine).starts, ...functionsByUse(machine).run];

/** Returns the key `b` in `a.b`, `const { b } = a` and `'b' in a`. */
function keysOf(node: AnyNode): readonly AnyNode[] {
  if (node.type === 'MemberExpression') return [node.property];
  if (node.type === 'BinaryExpression' && node.operator === 'in') return [node.left];
  return node.type === 'ObjectPattern'
    ? node.properties.flatMap((each) => (each.type === 'Property' ? [each.key] : []))
    : [];
}
