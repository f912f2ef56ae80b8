import type { Checker, Symbol as Member, TupleTypeReference, Type } from 'typescript/sync';
import { BUILT_IN_SAMPLES, type BuiltInClassName, type TypeShape, UNKNOWN_SHAPE, unionShape } from './shape.ts';
import { type UnresolvedNames, withUnresolved } from './unresolved.ts';

type Compiler = typeof import('typescript/sync');

/** Limits on the number of types read per machine, and on their nesting depth. */
const MAX_TYPES = 3_000;
const MAX_DEPTH = 10;
/** The number of types reserved for each event and output, however large the input type was. */
const RESERVED_TYPES = 200;
/**
 * A service is an object with methods or many functions, such as a client or a router. These constants are the
 * maximum depth to read in a service, and the number of functions that makes an object one.
 */
const DEEPEST_IN_SERVICE = 4;
const FUNCTIONS_OF_SERVICE = 4;

/** The members that identify an XState actor. */
const ACTOR = ['sessionId', 'getSnapshot', 'send'];
const cut: TypeShape = { kind: 'cut' };
const literal = (value: unknown): TypeShape => ({ kind: 'literal', value });

/** Converts the compiler's types to plain data. */
export class TypeReader {
  readonly #compiler: Compiler;
  readonly #checker: Checker;
  readonly #unresolved: UnresolvedNames;
  readonly #known = new Map<string, TypeShape>();
  readonly #used: ReadonlySet<string> | undefined;
  /** The current nesting depth inside a service object. */
  #inService = 0;
  /** The stack of ids of the types being read, outermost first. */
  readonly #within: number[] = [];
  #cuts = 0;
  #read = 0;

  /** For service objects, only the members named in `used` are read. */
  constructor(compiler: Compiler, checker: Checker, unresolved: UnresolvedNames, used?: ReadonlySet<string>) {
    this.#unresolved = unresolved;
    this.#used = used;
    this.#compiler = compiler;
    this.#checker = checker;
  }

  shapeOf(type: Type): TypeShape {
    const key = `${type.id} ${this.#inService}`;
    const known = this.#known.get(key);
    if (known) return known;
    if (this.#within.filter((id) => id === type.id).length > 1 || this.#within.length > MAX_DEPTH) {
      this.#cuts++;
      return cut;
    }
    if (this.#within.length === 0) this.#read = Math.min(this.#read, MAX_TYPES - RESERVED_TYPES);
    if (++this.#read > MAX_TYPES) return UNKNOWN_SHAPE;
    const before = this.#cuts;
    this.#within.push(type.id);
    const shape = withUnresolved(this.#plain(type) ?? this.#composed(type), this.#unresolved.ofType(type));
    this.#within.pop();
    // Do not cache a truncated nested type: it may be complete elsewhere.
    if (this.#cuts === before || this.#within.length === 0) this.#known.set(key, shape);
    return shape;
  }

  /** Returns the members of a type with their types, fetched in one compiler request. */
  #fieldsOf(type: Type): readonly (readonly [member: Member, type: Type])[] {
    const members = this.#checker.getPropertiesOfType(type).filter(({ name }) => !name.startsWith('__@'));
    if (members.length === 0) return [];
    const types = this.#checker.getTypeOfSymbol(members);
    return members.map((member, index) => [member, types[index] as Type] as const);
  }

  #plain(type: Type): TypeShape | undefined {
    const { TypeFlags: Flag } = this.#compiler;
    const is = (flags: number): boolean => (type.flags & flags) !== 0;
    if (is(Flag.Boolean)) return { kind: 'boolean' };
    if (type.isLiteralType()) return literal(type.value);
    if (is(Flag.Null)) return literal(null);
    if (is(Flag.Undefined | Flag.Void | Flag.Never)) return literal(undefined);
    if (type.isTemplateLiteralType())
      return { kind: 'template', texts: type.texts, parts: type.getTypes().map((part) => this.shapeOf(part)) };
    if (is(Flag.String | Flag.StringMapping)) return { kind: 'string' };
    if (is(Flag.Number)) return { kind: 'number' };
    if (is(Flag.BigInt)) return { kind: 'bigint' };
    return is(Flag.AnyOrUnknown | Flag.ESSymbolLike | Flag.NonPrimitive) ? UNKNOWN_SHAPE : undefined;
  }

  #composed(type: Type): TypeShape {
    const { TypeFlags: Flag } = this.#compiler;
    if (type.isUnionType()) return this.#union(type.getTypes());
    if (type.isIntersectionType()) {
      // A brand, as in `string & { __brand: 'Id' }`, does not exist at run time.
      const plain = type.getTypes().find(({ flags }) => (flags & Flag.Primitive) !== 0);
      return plain ? this.shapeOf(plain) : this.#object(type);
    }
    if (type.isObjectType()) return this.#built(type) ?? this.#object(type);
    const constraint = this.#checker.getBaseConstraintOfType(type);
    return constraint && constraint.id !== type.id ? this.shapeOf(constraint) : UNKNOWN_SHAPE;
  }

  #union(types: readonly Type[]): TypeShape {
    const members = types.map((type) => this.shapeOf(type));
    const truths = members.filter((each) => each.kind === 'literal' && typeof each.value === 'boolean');
    if (truths.length < 2) return unionShape(members);
    return unionShape([...members.filter((each) => !truths.includes(each)), { kind: 'boolean' }]);
  }

  /** Reads arrays, tuples and built-in classes. */
  #built(type: Type): TypeShape | undefined {
    if (type.isTupleType()) return this.#tuple(type);
    const name = type.getSymbol()?.name ?? '';
    const argumentAt = (index: number) =>
      type.isTypeReference() ? this.#checker.getTypeArguments(type)[index] : undefined;
    const part = (index: number): TypeShape => {
      const argument = argumentAt(index);
      return argument ? this.shapeOf(argument) : UNKNOWN_SHAPE;
    };
    if (this.#checker.isArrayType(type)) {
      const isEmpty = ((argumentAt(0)?.flags ?? 0) & this.#compiler.TypeFlags.Never) !== 0;
      return isEmpty ? { kind: 'tuple', items: [], required: 0 } : { kind: 'list', item: part(0) };
    }
    if (!isOfLibrary(type) || name === '__type') return undefined;
    if (/^(Readonly)?Set$/.test(name)) return { kind: 'set', item: part(0) };
    if (/^(Readonly)?Map$/.test(name)) return { kind: 'map', key: part(0), value: part(1) };
    if (Object.hasOwn(BUILT_IN_SAMPLES, name)) return { kind: 'instance', of: name as BuiltInClassName };
    if (!this.#used) return UNKNOWN_SHAPE;
    return /^(Iterable|IterableIterator|Generator)$/.test(name) ? { kind: 'list', item: part(0) } : this.#service(type);
  }

  #tuple(type: TupleTypeReference): TypeShape {
    const { ElementFlags: Flag } = this.#compiler;
    const { elementFlags } = type.getTarget();
    const items = this.#checker.getTypeArguments(type).map((item) => this.shapeOf(item));
    const at = elementFlags.findIndex((flags) => (flags & Flag.Variable) !== 0);
    const rest = at < 0 ? undefined : items[at];
    return {
      kind: 'tuple',
      items: at < 0 ? items : items.slice(0, at),
      required: elementFlags.filter((flags) => (flags & Flag.Required) !== 0).length,
      ...(rest && { rest }),
    };
  }

  #object(type: Type): TypeShape {
    const { SymbolFlags: Flag } = this.#compiler;
    const members = this.#fieldsOf(type);
    if (ACTOR.every((name) => members.some((member) => member[0].name === name))) return this.#actor(type);
    if (members.some(([{ flags }]) => (flags & Flag.Method) !== 0)) return this.#service(type);
    if (members.length > 0 && this.#inService > 0) return this.#service(type);
    if (this.#used && members.filter(([, field]) => resultOf(field)).length >= FUNCTIONS_OF_SERVICE)
      return this.#service(type);
    const fields = new Map(members.map(([member, field]) => [member.name, this.#field(member, field)]));
    const others = type.getIndexInfos()[0]?.valueType;
    if (fields.size > 0 || others) return { kind: 'object', fields, ...(others && { others: this.shapeOf(others) }) };
    return type.getCallSignatures().length > 0 ? { kind: 'function' } : UNKNOWN_SHAPE;
  }

  #field(member: Member, type: Type) {
    const optional = (member.flags & this.#compiler.SymbolFlags.Optional) !== 0;
    const shape = this.#used?.has(member.name) ? this.shapeOfUsed(type) : this.shapeOf(type);
    return { shape: withUnresolved(shape, this.#unresolved.ofSymbol(member)), optional };
  }

  /** Like `shapeOf`, but also reads the result of a function. */
  shapeOfUsed(type: Type): TypeShape {
    const result = resultOf(type);
    if (!result) return this.shapeOf(type);
    const others = type.isUnionType() ? type.getTypes().filter((member) => !resultOf(member)) : [];
    const called: TypeShape = { kind: 'function', result: this.shapeOf(result) };
    return unionShape([called, ...others.map((member) => this.shapeOf(member))]);
  }

  /** Reads only the members that the machine uses, because a test cannot construct a whole service object. */
  #service(type: Type): TypeShape {
    const used = this.#used;
    if (!used) return UNKNOWN_SHAPE;
    const members =
      this.#inService < DEEPEST_IN_SERVICE ? this.#fieldsOf(type).filter(([{ name }]) => used.has(name)) : [];
    this.#inService++;
    const fields = members.map(([member, field]) => [member.name, this.#field(member, field)] as const);
    this.#inService--;
    return { kind: 'object', fields: new Map(fields.filter(([, { shape }]) => shape.kind !== 'cut')) };
  }

  #actor(type: Type): TypeShape {
    const part = (of: Type | undefined, name: string) =>
      of && this.#used?.has(name) ? this.#checker.getTypeOfPropertyOfType(of, name) : undefined;
    const getter = this.#inService === 0 ? part(type, 'getSnapshot') : undefined;
    const context = part(getter && resultOf(getter), 'context');
    return { kind: 'actor', ...(context && { context: this.#service(context) }) };
  }
}

/** Returns the return type of a function type, otherwise undefined. */
function resultOf(type: Type): Type | undefined {
  if (type.isUnionType()) return type.getTypes().map(resultOf).find(Boolean);
  return type.isObjectType() ? type.getCallSignatures()[0]?.getReturnType() : undefined;
}

/** Whether a type comes from TypeScript's standard or DOM library. */
const isOfLibrary = (type: Type): boolean =>
  /\/lib\.[\w.]+\.d\.ts$/.test(type.getSymbol()?.declarations[0]?.path ?? '');
