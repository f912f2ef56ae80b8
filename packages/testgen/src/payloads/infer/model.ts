import {
  contextFactoryOf,
  functionsOf,
  functionsOn,
  type MachineFunction,
  machineAndDescendants,
} from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { ARGUMENTS_TERM, argumentsTerm, termFromValue } from '../../code/bind.ts';
import { calledWith } from '../../code/called.ts';
import { type ContextLookup, IDENTITY_LENS } from '../../code/lens.ts';
import { type Callable, finalResultOf, isCallable, parseFunction } from '../../code/source.ts';
import { encodeFieldPath, evaluateField, type FieldRoot, type FieldTerm, type SymbolicTerm } from '../../code/term.ts';
import { distinctByValue } from '../../values/identity.ts';
import { entryOf, memoizeWeak } from '../../values/memoize.ts';
import { collectionKeys, contextLookup } from '../lookup.ts';
import { type ConditionSolutions, type FieldConstraint, invertLenses } from './constraints.ts';
import { type DataFlow, type FieldFacts, kindOf, pathStartsWith, SourceFacts } from './facts.ts';
import { recordReads } from './record.ts';
import { resolveTerm } from './resolve.ts';
import { solveBody } from './solve.ts';
import { analyseFunction } from './walk.ts';

/** The inferred fields and constraints of one payload: an event type, an actor's output or the machine's input. */
export interface PayloadModel {
  readonly fields: readonly (Pick<FieldFacts, 'path' | 'kinds'> & Partial<Pick<FieldFacts, 'shown'>>)[];
  readonly ways: readonly ConditionSolutions[];
  /** The paths of the fields that are assigned to the context. */
  readonly stored: readonly (readonly string[])[];
  /** Whether the values to try may depend on the context. */
  readonly usesContext: boolean;
  /** The context fields that the payload's handlers read. Undefined if they may read any. */
  readonly contextFields?: readonly string[] | undefined;
  /** Whether one field holds the name of another, as in form events. Such payloads need more values. */
  readonly names: boolean;
  /** For each `{ [event.key]: event.value }`, the paths of both fields, and that of the object in the context. */
  readonly computedKeys: readonly Readonly<Record<'key' | 'value' | 'owner', readonly string[]>>[];
}

export const EMPTY_MODEL: PayloadModel = {
  fields: [],
  ways: [],
  stored: [],
  usesContext: false,
  names: false,
  computedKeys: [],
};

/**
 * Infers the model of the value at path `at` in an event: `[]` for the event itself, `['output']` for an actor's
 * output. `predicates` are the functions of properties. Their conditions on the context count like those of guards.
 */
export function inferEventModel(
  machine: AnyStateMachine,
  type: string,
  at: readonly string[],
  context: unknown,
  predicates: readonly Callable[] = [],
): PayloadModel {
  const facts = new SourceFacts();
  for (const member of machineAndDescendants(machine)) {
    const own = new SourceFacts();
    for (const each of functionsOn(member, type)) own.add(read(each, context, type));
    propagateConstraints(own, member, member === machine ? predicates : [], 'event', context);
    facts.add(own);
  }
  return modelOf(facts, 'event', at);
}

/** Returns the event types that a wildcard's guards and actions test for, and whether they forward the event. */
export function analyseWildcardHandlers(machine: AnyStateMachine, descriptor: string) {
  const facts = new SourceFacts();
  for (const each of functionsOn(machine, descriptor)) facts.add(read(each, undefined));
  return { types: facts.types, forwards: facts.forwards || facts.flows.some(isWhole) };
}

/** Whether the whole event is forwarded, as in `sendTo(child, ({ event }) => event)`. */
const isWhole = ({ from, to }: DataFlow): boolean => from.root === 'event' && from.path.length + to.length === 0;

/** Infers the fields and constraints of a machine's input from its context factory. */
export function inferInputModel(machine: AnyStateMachine, predicates: readonly Callable[] = []): PayloadModel {
  const factory = contextFactoryOf(machine);
  if (!factory) return EMPTY_MODEL;
  const own = analyseFunction(factory, [ARGUMENTS_TERM], []);
  own.add(recordReads('input', (input) => factory({ input })));
  propagateConstraints(own, machine, predicates, 'input', undefined);
  return modelOf(own, 'input', []);
}

const texts = memoizeWeak((_: MachineFunction['fn']) => new Map<string | undefined, Map<unknown, SourceFacts>>());

/** Analyses a function for events of `type`, or for any event if `type` is omitted. */
function read({ fn, params, field, role, isTarget }: MachineFunction, context: unknown, type?: string): SourceFacts {
  const of = entryOf(texts(fn), type, () => new Map<unknown, SourceFacts>());
  const known = of.get(params);
  if (known) return known;
  const facts = new SourceFacts();
  of.set(params, facts);
  const to = role === 'assign' ? (field === undefined ? [] : [field]) : undefined;
  const syntax = parseFunction(fn);
  if (syntax) {
    const args = [argumentsTerm(type), resultOf(params, facts, type)];
    if (role === 'guard') facts.ways.push(...waysToBothResults(fn, args));
    facts.add(analyseFunction(fn, args, to));
    if (isTarget) facts.sentTo(resultOf(fn, facts, type));
  }
  // If static analysis fails, run the function on a recording proxy to find the fields that it reads.
  // Custom actions are never run.
  if ((!syntax || facts.escapes) && (role === 'guard' || role === 'assign')) {
    const run = fn as unknown as (args: unknown, params: unknown) => unknown;
    const paramsFor = (event: unknown) => (typeof params === 'function' ? params({ context, event }) : params);
    facts.add(recordReads('event', (event) => run({ context, event }, paramsFor(event)), type));
  }
  return facts;
}

function waysToBothResults(fn: Callable, args: readonly SymbolicTerm[]): readonly ConditionSolutions[] {
  const called = calledWith(fn, args);
  return called ? [true, false].map((want) => solveBody(called, want).filter((solution) => solution.length > 0)) : [];
}

/** Returns the term for a constant, or for the result of a function of `{ context, event }`. */
function resultOf(given: unknown, facts: SourceFacts, type: string | undefined): SymbolicTerm {
  if (!isCallable(given)) return termFromValue(given);
  facts.add(analyseFunction(given, [argumentsTerm(type)]));
  const called = calledWith(given, [argumentsTerm(type)]);
  const value = called && finalResultOf(called.syntax);
  return value ? resolveTerm(value, called.names) : undefined;
}

/** Analyses how all functions of a machine use its context. */
const contextFacts = memoizeWeak((machine: AnyStateMachine): SourceFacts => {
  const facts = new SourceFacts();
  for (const each of functionsOf(machine)) facts.add(read(each, undefined));
  return facts;
});

/** Returns the names of the context fields to which a machine and its children assign payloads. `*` stands for any. */
export const fieldsWithPayloads = (machine: AnyStateMachine): ReadonlySet<string> =>
  new Set(machineAndDescendants(machine).flatMap((each) => contextFacts(each).flows.map(({ to }) => to[0] ?? '*')));

/** Adds the constraints on context fields to the `facts` of the event or input fields that are assigned to them. */
function propagateConstraints(
  facts: SourceFacts,
  machine: AnyStateMachine,
  predicates: readonly Callable[],
  root: FieldRoot,
  context: unknown,
): void {
  const all = contextFacts(machine);
  const ways = [...all.ways, ...predicates.flatMap((fn) => waysToBothResults(fn, [ARGUMENTS_TERM, ARGUMENTS_TERM]))];
  const look = contextLookup(context);
  for (const flow of facts.flows.filter((each) => each.from.root === root && !isWhole(each))) {
    const plain = flow.from.through.every((lens) => lens === IDENTITY_LENS);
    const { from, to } = flow;
    facts.read(from, ...(plain ? look(to).map(kindOf) : []));
    if (plain && to.length > 0) {
      facts.show(from, look(to));
      for (const field of all.fields)
        if (field.root === 'context' && pathStartsWith(field.path, to))
          facts.addField({ ...field, root, path: [...from.path, ...field.path.slice(to.length)] });
    }
    if (flow.key) {
      facts.read(flow.key, 'string');
      // A field that is used as a key of the context gets the existing keys.
      facts.addWays([[{ ...flow.key, draw: (look) => look(to.slice(0, -1)).flatMap(collectionKeys) }]]);
      for (const { owner, key } of all.keyings)
        if (encodeFieldPath(owner) === encodeFieldPath(to.slice(0, -1)))
          facts.addWays([[{ ...flow.key, draw: (look) => evaluateField(key, look) }]]);
    }
    for (const solutions of ways)
      facts.addWays(solutions.map((solution) => solution.flatMap((constraint) => carry(constraint, flow, plain))));
  }
}

function carry(constraint: FieldConstraint, { from, to, key }: DataFlow, plain: boolean): readonly FieldConstraint[] {
  if (constraint.root !== 'context' || !pathStartsWith(constraint.path, to)) return [];
  const rest = constraint.path.slice(to.length);
  if (rest.length > 0 && !plain) return [];
  const carried = {
    ...from,
    path: [...from.path, ...rest],
    draw: (look: ContextLookup) => invertLenses(from, constraint.draw(look), look),
  };
  const name = constraint.path[to.length - 1];
  return key && name !== undefined && name !== '*' ? [{ ...key, draw: () => [name] }, carried] : [carried];
}

/** Extracts the facts about one payload. */
function modelOf(facts: SourceFacts, root: FieldRoot, at: readonly string[]): PayloadModel {
  const here = (each: { readonly root: FieldRoot; readonly path: readonly string[] }) =>
    each.root === root && at.every((key, index) => each.path[index] === key) && !isEnvelope(root, each.path, at);
  const own = new SourceFacts();
  const relative = <T extends Pick<FieldTerm, 'path'>>(each: T): T => ({ ...each, path: each.path.slice(at.length) });
  for (const field of facts.fields.filter(here)) own.addField(relative(field));
  for (const solutions of facts.ways) own.addWays(solutions.map((each) => each.filter(here).map(relative)));
  for (const constraint of own.ways.flat(2)) own.read(constraint);
  const read = new Set(facts.fields.flatMap(({ root, path }) => (root === 'context' ? (path[0] ?? '*') : [])));
  const names = facts.flows.some(({ key }) => key !== undefined);
  const stored = facts.flows
    .flatMap(({ from, key }) => (key ? [from, key] : [from]))
    .map(({ path }) => path.slice(at.length));
  const computedKeys = facts.flows.flatMap(({ from, to, key }) => {
    const isCopied = (term: FieldTerm) => here(term) && term.through.every((lens) => lens === IDENTITY_LENS);
    if (!key || !isCopied(key) || !isCopied(from) || to.indexOf('*') !== to.length - 1) return [];
    return { key: relative(key).path, value: relative(from).path, owner: to.slice(0, -1) };
  });
  return {
    fields: own.fields,
    ways: own.ways,
    stored,
    usesContext: read.size > 0,
    contextFields: read.has('*') ? undefined : [...read],
    names,
    computedKeys: distinctByValue(computedKeys),
  };
}

/** The event itself and its `type` are not payload fields. An event has no items either, even if code loops over it. */
const isEnvelope = (root: FieldRoot, path: readonly string[], at: readonly string[]): boolean =>
  at.length === 0 && (path.length === 0 || path[0] === 'type' || (root === 'event' && path[0] === '*'));
