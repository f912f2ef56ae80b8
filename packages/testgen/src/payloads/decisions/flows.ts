import type { MachineFunction } from '@synod/protocol/internal';
import type { AnyNode } from 'acorn';
import { ARGUMENTS_TERM, withBindings } from '../../code/bind.ts';
import { closureBindings, followCall } from '../../code/called.ts';
import {
  ANY_FIELD,
  type Callable,
  type FunctionNode,
  isFunctionNode,
  nodesIn,
  parseFunction,
  propertyKeyName,
} from '../../code/source.ts';
import type { VariableBindings } from '../../code/term.ts';
import { membersUsedByFunction, writesWithHelpers } from '../../code/used.ts';
import { onlyMutatesContext } from '../../code/writes.ts';
import { resolveTerm } from '../infer/resolve.ts';
import { calleeNameOf, EVENT, FunctionScope, INPUT, ownNodesOf } from './scope.ts';

/** The destination of values that the app passes on in its own events, inputs and outputs. */
export const PASSED_ON = '#passed';

/** Says that a context field, or `PASSED_ON`, may depend on what a function reads. */
export interface Flow {
  readonly to: string;
  readonly reads: readonly string[];
  /** See `FunctionScope.isSimple`. */
  readonly isSimple: boolean;
}

export function readsOfFunction(fn: unknown): readonly string[] {
  if (typeof fn !== 'function') return [];
  const syntax = parseFunction(fn as Callable);
  return syntax ? new FunctionScope(syntax).readsOf(syntax) : [ANY_FIELD, EVENT, INPUT];
}

/** Returns the flows of a machine's function. If in doubt, it assumes a flow. */
export function flowsOf({ fn, params, role, action, field }: MachineFunction): readonly Flow[] {
  if (role === 'guard' || role === 'delay' || action === 'xstate.log') return [];
  const reads = [fn, params].flatMap(readsOfFunction);
  const into = (to: string): Flow => ({ to, reads, isSimple: false });
  const syntax = parseFunction(fn);
  const isAssigning = action === 'xstate.assign' || action === 'xstate.enqueueActions';
  const mutated = (isAssigning ? writesWithHelpers(fn) : onlyMutatesContext(fn)) ? reads : [];
  const flows = mutated
    .filter((each) => each !== EVENT && each !== INPUT)
    .flatMap((each) => (each === ANY_FIELD ? [...membersUsedByFunction(fn)] : each))
    .map(into);
  const canPassOn = action !== 'xstate.assign' || /\b(spawn|send)\b/.test(String(fn));
  if (canPassOn) flows.push(into(PASSED_ON));
  if (!isAssigning) return flows;
  if (!syntax) return [...flows, into(field ?? ANY_FIELD)];
  const assignments = new Assignments(fn, syntax, reads);
  return [
    ...flows,
    ...(action === 'xstate.assign' ? assignments.ofResult(syntax, field) : assignments.ofEnqueued(syntax)),
  ];
}

/** Finds what one function assigns to each field. */
class Assignments {
  readonly #scope: FunctionScope;
  /** Everything that the function reads. Its computed variables may depend on all of it. */
  readonly #all: readonly string[];
  readonly #names: () => VariableBindings;

  constructor(fn: Callable, syntax: FunctionNode, all: readonly string[]) {
    this.#scope = new FunctionScope(syntax);
    this.#all = all;
    this.#names = () => withBindings(closureBindings(fn), syntax.params[0], ARGUMENTS_TERM);
  }

  /** Without `field`, the function returns an object of fields. */
  ofResult({ body }: FunctionNode, field?: string): readonly Flow[] {
    const tests = ownNodesOf(body).flatMap((node) =>
      node.type === 'IfStatement'
        ? node.test
        : node.type === 'SwitchStatement'
          ? node.discriminant
          : node.type === 'TryStatement'
            ? node.block
            : [],
    );
    return resultsOf(body).flatMap((node) =>
      field === undefined ? this.#ofObject(node, tests) : this.#flow(field, node, tests),
    );
  }

  ofEnqueued(syntax: FunctionNode): readonly Flow[] {
    return nodesIn(syntax).flatMap((node) =>
      node.type === 'CallExpression' && calleeNameOf(node) === 'assign'
        ? node.arguments.flatMap((each) => this.#ofObject(each, []))
        : [],
    );
  }

  /** `tests` are the conditions that decide whether the object is assigned. */
  #ofObject(node: AnyNode, tests: readonly AnyNode[]): readonly Flow[] {
    if (isFunctionNode(node)) return this.ofResult(node);
    if (String(this.#scope.pathOf(node)) === 'context') return [];
    if (node.type === 'ConditionalExpression')
      return [node.consequent, node.alternate].flatMap((each) => this.#ofObject(each, [...tests, node.test]));
    if (node.type !== 'ObjectExpression') return keysOf(node, this.#names()).map((key) => this.#flow(key, node, tests));
    return node.properties.flatMap((each) => {
      if (each.type === 'SpreadElement') return this.#ofObject(each.argument, tests);
      if (each.computed) return this.#flow(ANY_FIELD, each, tests);
      const field = propertyKeyName(each.key) ?? ANY_FIELD;
      return isFunctionNode(each.value) ? this.ofResult(each.value, field) : this.#flow(field, each.value, tests);
    });
  }

  #flow(to: string, value: AnyNode, tests: readonly AnyNode[]): Flow {
    const readsOf = (node: AnyNode) => this.#scope.readsOf(node, this.#all);
    const nodes = [value, ...tests].filter((node) => readsOf(node).length > 0);
    return {
      to,
      reads: nodes.flatMap(readsOf),
      isSimple: nodes.every((node) => this.#scope.isSimple(node) && !this.#scope.isRelation(node)),
    };
  }
}

const resultsOf = (body: AnyNode): readonly AnyNode[] =>
  body.type === 'BlockStatement'
    ? ownNodesOf(body).flatMap((node) => (node.type === 'ReturnStatement' && node.argument) || [])
    : [body];

/** Returns the fields that an update of the context can change. It follows calls, as in `assign(({ context }) => reset(context))`. */
function keysOf(node: AnyNode, names: VariableBindings): readonly string[] {
  switch (node.type) {
    case 'ObjectExpression':
      return node.properties.flatMap((each) =>
        each.type === 'SpreadElement'
          ? keysOf(each.argument, names)
          : (!each.computed && propertyKeyName(each.key)) || ANY_FIELD,
      );
    case 'ConditionalExpression':
      return [node.consequent, node.alternate].flatMap((each) => keysOf(each, names));
    case 'CallExpression':
      return (
        followCall(node, names, resolveTerm, (called) =>
          resultsOf(called.syntax.body).flatMap((each) => keysOf(each, called.names)),
        ) ?? [ANY_FIELD]
      );
    default: {
      const term = resolveTerm(node, names);
      return term?.kind === 'field' && term.root === 'context' && term.path.length === 0 ? [] : [ANY_FIELD];
    }
  }
}
