import { SynodError } from '@synod/protocol';
import { isMachine } from '@synod/statechart/internal';
import {
  actionsAndInvokesOf,
  type ChartShape,
  chartShapeOf,
  childMachinesOf,
  stateIndexOf,
} from '@synod/statechart/internal/host';
import type { Node } from 'typescript/ast';
import * as syntax from 'typescript/ast';
import type { Checker, Type } from 'typescript/sync';
import type { AnyStateMachine } from 'xstate';
import { machineType, typeArgumentsOf } from '../payloads/types/exports.ts';
import { CompilerTypes, isInferred } from './compiler-types.ts';
import { calleeOf, Expressions } from './expressions.ts';
import { typeOfSchema } from './schema-types.ts';
import { ANY, fieldsType, membersOf, type StoredType, unionOf } from './stored-type.ts';

/** The shape of one version of a machine, as the command compares it. */
export interface MachineVersion extends ChartShape {
  /** The types of the events that it raises or sends with a delay. `*` stands for one that a function makes. */
  readonly delayed: readonly string[];
  /** Has the fields `context`, `input`, `events` and `actors`. That of an actor that is no machine has only `input`. */
  readonly types: StoredType;
  readonly children: ReadonlyMap<string, MachineVersion>;
  /** The top-level fields that a recorded version has gained without a question. */
  readonly added?: readonly string[] | undefined;
  /** What the source shows of the initial context. A recorded version has none. */
  readonly initial?: InitialValue | undefined;
}

export interface InitialValue {
  /** Set if each new context has this value. */
  readonly constant?: readonly [unknown] | undefined;
  /** Set if it has this value unless its input gives another, as in `input.tip ?? 0`. */
  readonly fallback?: readonly [unknown] | undefined;
  /** Set for an object literal. */
  readonly fields?: ReadonlyMap<string, InitialValue>;
  /** Whether that literal may have further fields. */
  readonly isOpen?: boolean;
}

/** A machine, with what the compiler knows of it. */
interface Subject {
  readonly machine: AnyStateMachine;
  readonly type: Type | undefined;
  /** An expression that gives it. */
  readonly node: Node | undefined;
}

/** The expressions that define a machine. */
interface Definition {
  readonly call: Node;
  readonly config: Node | undefined;
  /** The objects `actors` of `provide`, `createMachine` and `setup`, those that win first. */
  readonly actors: readonly (Node | undefined)[];
}

export const unreadableError = (text: string): SynodError => new SynodError('SHAPE_UNREADABLE', text);

/** Whether a type says nothing, like the `Record<string, any>` that XState gives to an undeclared context. */
const isUntyped = (type: StoredType): boolean =>
  type.kind === 'any' || (type.kind === 'fields' && type.fields.size === 0 && type.others?.kind === 'any');

/** Reads the chart from the loaded machine, and the types and constants from its source. It calls no function of it. */
export class MachineReader {
  readonly types: CompilerTypes;
  readonly expressions: Expressions;
  /** Whether a schema has replaced a type that the compiler infers. The app's type check cannot compare these. */
  contradictsCompiler = false;
  readonly #checker: Checker;

  constructor(checker: Checker) {
    this.#checker = checker;
    this.types = new CompilerTypes(checker);
    this.expressions = new Expressions(checker);
  }

  /** @throws SynodError `SHAPE_UNREADABLE` if nothing gives the type of a context. */
  read(subject: Subject, ancestors: readonly AnyStateMachine[] = []): MachineVersion {
    const { machine, type, node } = subject;
    const definition = this.definitionOf(node);
    const argumentOf = (type && typeArgumentsOf(this.#checker, type)) ?? (() => undefined);
    const initial = this.#field(definition?.config, 'context');
    const logics = this.#logicTypesOf(argumentOf('TActor'));
    const children = new Map<string, MachineVersion>();
    for (const [src, child] of childMachinesOf(machine, ancestors)) {
      const own = this.#logicNodeOf(machine, src, definition);
      const types = [logics.get(src), own && this.#checker.getTypeAtLocation(own)].filter((each) => !!each);
      const subject = { machine: child, node: own, type: machineType(this.#checker, types) };
      children.set(src, this.read(subject, [...ancestors, machine]));
    }
    const names = Object.keys(machine.implementations.actors).filter(
      (name) => !isMachine(machine.implementations.actors[name]),
    );
    const actors = [
      ...names.map((name) => [name, fieldsType([['input', this.#inputOf(logics.get(name))]])] as const),
      ...[...children].map(([src, child]) => [src, child.types] as const),
    ];
    const types = fieldsType([
      ['context', this.#contextOf(machine, argumentOf('TContext'), initial)],
      ['input', this.#orSchema(argumentOf('TInput'), Object(machine.schemas).input)],
      ['events', this.#eventsOf(machine, argumentOf('TEvent'))],
      ['actors', fieldsType(actors)],
    ]);
    const values = initial && this.#initialOf(this.expressions.resultOf(initial), []);
    return { ...chartShapeOf(machine), delayed: delayedEventsOf(machine), types, children, initial: values };
  }

  /** The type of a machine's state values, if `setup` gives it one. */
  statesOf(type: Type | undefined): StoredType {
    const value = type && typeArgumentsOf(this.#checker, type)?.('TStateValue');
    const states = value ? this.types.of(value) : ANY;
    return membersOf(states).some((each) => each.kind === 'string' || (each.kind === 'fields' && each.others))
      ? ANY
      : states;
  }

  /** Follows an expression to its call of `createMachine`. */
  definitionOf(node: Node | undefined): Definition | undefined {
    const call = node && this.expressions.resultOf(node);
    if (!call || !syntax.isCallExpression(call)) return undefined;
    const [first, second] = call.arguments;
    const owner = syntax.isPropertyAccessExpression(call.expression) ? call.expression.expression : undefined;
    if (calleeOf(call) === 'provide') {
      const base = this.definitionOf(owner);
      return base && { ...base, actors: [this.#field(first, 'actors'), ...base.actors] };
    }
    if (calleeOf(call) !== 'createMachine') return undefined;
    const setup = owner && this.expressions.follow(owner);
    const given = setup && syntax.isCallExpression(setup) ? setup.arguments[0] : second;
    return { call, config: first, actors: [this.#field(given, 'actors')] };
  }

  #field(node: Node | undefined, name: string): Node | undefined {
    return this.expressions.fieldsOf(node)?.fields.get(name);
  }

  #logicNodeOf(machine: AnyStateMachine, src: string, definition: Definition | undefined): Node | undefined {
    for (const state of stateIndexOf(machine).byPath.values()) {
      const position = state.invoke.findIndex((each) => each.src === src);
      if (position < 0 || src in machine.implementations.actors) continue;
      const config = state.path.reduce(
        (owner, key) => this.#field(this.#field(owner, 'states'), key),
        definition?.config,
      );
      const given = this.#field(config, 'invoke');
      const invokes = given && this.expressions.follow(given);
      return this.#field(
        invokes && syntax.isArrayLiteralExpression(invokes) ? invokes.elements[position] : invokes,
        'src',
      );
    }
    return definition?.actors.map((actors) => this.#field(actors, src)).find(Boolean);
  }

  #logicTypesOf(actors: Type | undefined): Map<string, Type> {
    const logics = new Map<string, Type>();
    for (const actor of alternativesOf(actors)) {
      const [src, logic] = ['src', 'logic'].map((name) => this.#checker.getTypeOfPropertyOfType(actor, name));
      if (src?.isStringLiteralType() && logic) logics.set(src.value, logic);
    }
    return logics;
  }

  /** The input of logic is the second parameter of its `getInitialSnapshot`. */
  #inputOf(logic: Type | undefined): StoredType {
    const start = logic && this.#checker.getTypeOfPropertyOfType(logic, 'getInitialSnapshot');
    const input = start?.getCallSignatures()[0]?.getParameters()[1];
    return input ? this.types.ofRoot(this.#checker.getTypeOfSymbol(input)) : ANY;
  }

  #orSchema(type: Type | undefined, schema: unknown): StoredType {
    const declared = type ? this.types.ofRoot(type) : ANY;
    return (isUntyped(declared) && typeOfSchema(schema)) || declared;
  }

  /** A declared type wins over a schema, and that over the type of the initial value. */
  #contextOf(machine: AnyStateMachine, type: Type | undefined, initial: Node | undefined): StoredType {
    const own = type ? this.types.ofRoot(type) : ANY;
    if (type && !isUntyped(own) && !isInferred(type)) return own;
    const ofSchema = typeOfSchema(Object(machine.schemas).context);
    this.contradictsCompiler ||= !!ofSchema && !isUntyped(own);
    if (ofSchema) return ofSchema;
    if (!machine.config.context) return isUntyped(own) ? fieldsType() : own;
    const given = initial && this.#checker.getTypeAtLocation(initial);
    const result = given && this.#checker.getWidenedType(given.getCallSignatures()[0]?.getReturnType() ?? given);
    const inferred = isUntyped(own) && result ? this.types.ofRoot(result) : own;
    const literal = initial && this.expressions.fieldsOf(this.expressions.resultOf(initial));
    if (!isUntyped(inferred) && !literal?.hasUntypedSpread) return inferred;
    if (this.types.unresolved.size > 0) return ANY;
    throw unreadableError(
      `Nothing gives the fields of the context of "${machine.id}"; declare its type in setup({ types: { context } }), with TypeScript or JSDoc, or give it a schema in setup({ schemas: { context } }).`,
    );
  }

  /** The fields of each event, without `type`. */
  #eventsOf({ schemas }: AnyStateMachine, events: Type | undefined): StoredType {
    const payloads = new Map<string, StoredType>();
    const add = (name: string, event: StoredType) => {
      const payload = event.kind !== 'fields' ? event : fieldsType([...event.fields].filter(([key]) => key !== 'type'));
      payloads.set(name, unionOf([payloads.get(name) ?? [], payload].flat()));
    };
    const addAll = (all: readonly StoredType[]) => {
      for (const event of all) {
        const names = event.kind === 'fields' ? membersOf(event.fields.get('type') ?? ANY) : [];
        for (const name of names) if (name.kind === 'literal') add(String(name.value), event);
      }
    };
    addAll(alternativesOf(events).map((each) => this.types.ofRoot(each)));
    const given: unknown = payloads.size === 0 ? Object(schemas).events : undefined;
    const ofAll = typeOfSchema(given);
    if (ofAll) addAll(membersOf(ofAll));
    else for (const [name, schema] of Object.entries(Object(given))) add(name, typeOfSchema(schema) ?? ANY);
    return fieldsType(payloads);
  }

  #initialOf(node: Node, ancestors: readonly Node[]): InitialValue {
    const { expressions } = this;
    const own = expressions.follow(node);
    const literal = ancestors.includes(own) ? undefined : expressions.fieldsOf(own);
    const hasDefault = syntax.isBinaryExpression(own) && /^(\?\?|\|\|)$/.test(own.operatorToken.getText());
    const value = {
      constant: expressions.constantOf(own),
      fallback: hasDefault ? expressions.constantOf(own.right) : undefined,
    };
    if (!literal) return value;
    const fields = [...literal.fields].map(([name, each]): [string, InitialValue] => {
      const inner = this.#initialOf(each, [...ancestors, own]);
      return [name, literal.replaceable.has(name) ? { fallback: inner.constant } : inner];
    });
    return { ...value, fields: new Map(fields), isOpen: literal.isOpen };
  }
}

const alternativesOf = (type: Type | undefined): readonly Type[] =>
  !type ? [] : type.isUnionType() ? type.getTypes() : [type];

function delayedEventsOf(machine: AnyStateMachine): string[] {
  const types = actionsAndInvokesOf(machine)
    .map(Object)
    .filter(({ resolve, delay }) => resolve && delay !== undefined)
    .map(({ event }) => (typeof event === 'function' ? '*' : String(event?.type)));
  return [...new Set(types.filter((type) => !type.startsWith('xstate.')))].sort();
}
