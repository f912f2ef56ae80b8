import { callerOf, hostReadOf, withCaller } from '@synod/statechart/internal';
import type { AnyNode } from 'acorn';
import * as xstate from 'xstate';
import { asRecord } from '../values/as-record.ts';
import { memoizeWeak } from '../values/memoize.ts';
import { internFunction } from '../values/refs.ts';
import { firstVariablesOf, isMock, outerValueOf, pathOf } from './captured.ts';
import { isIdGenerator } from './id-generator.ts';
import {
  astChildren,
  type Callable,
  type FunctionNode,
  finalResultOf,
  isCallable,
  isFunctionNode,
  nodesIn,
  parseFunction,
  propertyKeyName,
} from './source.ts';
import { tryReadProperty } from './term.ts';

/** The kind of a called function. */
export type Callee =
  /** Creates a built-in action. `creator` is its name in XState, or `sendToActor` for Synod's two senders. */
  | { readonly kind: 'action'; readonly creator: string }
  /** Creates the logic of an actor, and calls none of its arguments. */
  | { readonly kind: 'logic' }
  /** Synod's `callerOf`. */
  | { readonly kind: 'caller' }
  /** Synod's `senderOf`, `receivedAt`, `addressOf` or `seedOf`. */
  | { readonly kind: 'host' }
  /** Returns a random id. */
  | { readonly kind: 'id' }
  /** The `setTimeout` of `node:timers/promises`. */
  | { readonly kind: 'sleep' }
  /** A compiler's helper that sets the name of a function, and returns the function. */
  | { readonly kind: 'naming' }
  /** Code that an analysis can follow. An `assertion` is XState's `assertEvent`. */
  | { readonly kind: 'source' | 'assertion'; readonly syntax: FunctionNode }
  | { readonly kind: 'unreadable' };

/**
 * Resolves a call for all analyses. The name of a function never counts. Identity is not enough either, because an
 * app may have its own copy of XState or Synod. So most functions are recognised by their structure.
 * @param numbers The count of the arguments, if all of them are numbers that do not come from the machine.
 */
export function calleeOf(fn: Callable, numbers?: number): Callee {
  return numbers !== undefined && isIdGenerator(fn, numbers) ? { kind: 'id' } : classify(fn);
}

export const isCallee = (value: unknown, kind: Callee['kind']): boolean =>
  isCallable(value) && calleeOf(value).kind === kind;

const classify: (fn: Callable) => Callee = memoizeWeak((fn) => {
  if (fn === callerOf) return { kind: 'caller' };
  if (hostReadOf(fn)) return { kind: 'host' };
  if (fn === process.getBuiltinModule?.('node:timers/promises').setTimeout) return { kind: 'sleep' };
  const syntax = isMock(fn) ? undefined : parseFunction(internFunction(fn));
  if (!syntax) return { kind: 'unreadable' };
  const creator = creatorOf(fn, syntax);
  if (creator) return { kind: 'action', creator };
  if (createsLogic(fn, syntax)) return { kind: 'logic' };
  if (readsCaller(fn, syntax)) return { kind: 'caller' };
  if (setsName(fn, syntax)) return { kind: 'naming' };
  return { kind: fn === xstate.assertEvent || assertsEvent(syntax) ? 'assertion' : 'source', syntax };
});

/** Lists the nodes of a function, except those within its inner functions. */
const ownNodesOf = memoizeWeak((syntax: FunctionNode): readonly AnyNode[] => {
  const within = (node: AnyNode): AnyNode[] =>
    isFunctionNode(node) ? [] : [node, ...astChildren(node).flatMap(within)];
  return within(syntax.body);
});

const fieldsOf = (node: AnyNode | undefined): readonly (string | undefined)[] =>
  node?.type === 'ObjectExpression'
    ? node.properties.map((each) => (each.type === 'Property' ? propertyKeyName(each.key) : undefined))
    : [];

/** The `sendParent` and `forwardTo` of another copy are followed, and lead to its `sendTo`. */
function creatorOf(fn: Callable, syntax: FunctionNode): string | undefined {
  if (fn === xstate.sendParent) return 'sendParent';
  if (fn === xstate.forwardTo) return 'forwardTo';
  return createsRemoteSend(fn, syntax) ? 'sendToActor' : actionTypeOf(syntax);
}

/** XState creates an action by giving a function a `resolve` method, and a `type` such as `xstate.assign`. */
function actionTypeOf(syntax: FunctionNode): string | undefined {
  const assigned = new Map(
    ownNodesOf(syntax).flatMap((node) =>
      node.type === 'AssignmentExpression' ? [[pathOf(node.left)?.[1], asRecord(node.right).value] as const] : [],
    ),
  );
  return assigned.has('resolve') ? /^xstate\.(\w+)$/.exec(String(assigned.get('type')))?.[1] : undefined;
}

/** `sendToActor` adds the field `expressions` to an `emit` action. `sendToEntity` adds `messages` to the result. */
function createsRemoteSend(fn: Callable, syntax: FunctionNode, fields = ['expressions', 'messages']): boolean {
  const calls = ownNodesOf(syntax).filter((node) => node.type === 'CallExpression');
  const added = calls.find(({ callee }) => pathOf(callee)?.join('.') === 'Object.assign')?.arguments[1];
  const field = fieldsOf(added).join();
  if (!fields.includes(field)) return false;
  const helpers = calls.map(({ callee }) => outerValueOf(callee, fn)).filter(isCallable);
  return helpers.some((helper) => {
    const inner = parseFunction(helper);
    if (!inner) return false;
    return field === 'messages' ? createsRemoteSend(helper, inner, ['expressions']) : actionTypeOf(inner) === 'emit';
  });
}

const LOGIC_METHODS = ['transition', 'getInitialSnapshot', 'getPersistedSnapshot'];

/** Whether a function does nothing but create an object or an instance with the methods of an actor's logic. */
function createsLogic(fn: Callable, syntax: FunctionNode): boolean {
  const nodes = ownNodesOf(syntax);
  if (nodes.some(({ type }) => /^(Call|Assignment|Update|Unary|Throw|If|Conditional|Member)/.test(type))) return false;
  return nodes.some((node) => {
    const type = node.type === 'NewExpression' && tryReadProperty(outerValueOf(node.callee, fn), 'prototype');
    return LOGIC_METHODS.every((name) => fieldsOf(node).includes(name) || tryReadProperty(type, name));
  });
}

const CALLER_KEYS: readonly unknown[] = Object.getOwnPropertySymbols(withCaller({ type: '' }, true));

/** Whether a function is `(event) => event[key]`, with the symbol under which an event has its caller. */
function readsCaller(fn: Callable, { body, params: [event] }: FunctionNode): boolean {
  if (body.type !== 'MemberExpression' || !body.computed || event?.type !== 'Identifier') return false;
  return asRecord(body.object).name === event.name && CALLER_KEYS.includes(outerValueOf(body.property, fn));
}

/** Whether a function is `(target, value) => defineProperty(target, 'name', { value, configurable: true })`. */
function setsName(fn: Callable, { body }: FunctionNode): boolean {
  if (body.type !== 'CallExpression' || asRecord(body.arguments[1]).value !== 'name') return false;
  const isDefining = [...firstVariablesOf(fn).values()].includes(Object.defineProperty);
  return isDefining && fieldsOf(body.arguments[2]).join() === 'value,configurable';
}

/** Recognises `assertEvent` by its error. The analyses still follow its code. */
const assertsEvent = (syntax: FunctionNode): boolean =>
  !finalResultOf(syntax) &&
  nodesIn(syntax).some(
    (node) =>
      node.type === 'TemplateLiteral' &&
      node.quasis.map(({ value }) => value.raw).join('…') === 'Expected event … to have …',
  );
