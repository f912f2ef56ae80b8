import { isTemporalType } from '@synod/statechart/internal';
import * as syntax from 'typescript/ast';
import * as compiler from 'typescript/sync';
import { type Checker, type Symbol as Member, type Type, TypeFlags } from 'typescript/sync';
import { UnresolvedNames } from '../payloads/types/unresolved.ts';
import { ANY, type FieldsType, optionalOf, type StoredType, UNDEFINED, unionOf } from './stored-type.ts';

/** A generic type can expand without end, as `type Tree<T> = { next: Tree<T[]> }` does. */
const MAX_DEPTH = 64;

const PRIMITIVES = [
  [TypeFlags.Null, 'null'],
  [TypeFlags.StringLike, 'string'],
  [TypeFlags.NumberLike, 'number'],
  [TypeFlags.BigIntLike, 'bigint'],
  [TypeFlags.NonPrimitive, 'object'],
] as const;

const COLLECTIONS: Readonly<Record<string, 'set' | 'map'>> = {
  Set: 'set',
  ReadonlySet: 'set',
  Map: 'map',
  ReadonlyMap: 'map',
};

const OPAQUE: StoredType = { kind: 'object' };

/** Whether the compiler has inferred a type from an object literal. */
export const isInferred = (type: Type): boolean => type.getSymbol()?.name === '__object';

/**
 * Converts the compiler's types to stored types. Unlike `TypeReader`, which needs only enough to make up values, it
 * reads all of a type, because a change can be anywhere.
 */
export class CompilerTypes {
  /** The names of the types that the compiler could not resolve. */
  readonly unresolved = new Set<string>();
  readonly #checker: Checker;
  readonly #names: UnresolvedNames;
  readonly #known = new Map<number, StoredType>();
  #depth = 0;

  constructor(checker: Checker) {
    this.#checker = checker;
    this.#names = new UnresolvedNames(compiler, syntax, checker);
  }

  of(type: Type): StoredType {
    const known = this.#known.get(type.id);
    if (known || this.#depth === MAX_DEPTH) return known ?? ANY;
    for (const name of this.#names.ofType(type)) this.unresolved.add(name);
    this.#depth++;
    const result = this.#primitive(type) ?? this.#composed(type);
    this.#depth--;
    return result;
  }

  /** As `of`, but an object keeps its fields even if some of them are functions. */
  ofRoot(type: Type): StoredType {
    const result = this.of(type);
    return result === OPAQUE && !(type.flags & TypeFlags.NonPrimitive) ? this.#fields(type, true) : result;
  }

  #primitive(type: Type): StoredType | undefined {
    if (type.flags & (TypeFlags.AnyOrUnknown | TypeFlags.ESSymbolLike)) return ANY;
    if (type.flags & TypeFlags.Never) return unionOf([]);
    if (type.flags & (TypeFlags.Undefined | TypeFlags.Void)) return UNDEFINED;
    if (type.isLiteralType()) return { kind: 'literal', value: type.value };
    const found = !type.isUnionType() && PRIMITIVES.find(([flags]) => type.flags & flags);
    return found ? { kind: found[1] } : undefined;
  }

  #composed(type: Type): StoredType {
    const checker = this.#checker;
    if (type.isUnionType()) {
      const members = type.getTypes();
      // `{}` takes any value but null and undefined. XState gives `{} | null | undefined` to an undeclared input.
      const isEmpty = (each: Type) => each.isObjectType() && checker.isTypeAssignableTo(checker.getStringType(), each);
      return members.some(isEmpty) ? ANY : unionOf(members.map((each) => this.of(each)));
    }
    if (type.isIntersectionType()) {
      // A brand, as in `string & { __brand: 'Id' }`, does not exist at run time.
      const base = type.getTypes().find((each) => each.flags & TypeFlags.Primitive || checker.isArrayType(each));
      return base ? this.of(base) : this.#fields(type);
    }
    if (!type.isObjectType()) {
      const constraint = checker.getBaseConstraintOfType(type);
      return constraint && constraint.id !== type.id ? this.of(constraint) : ANY;
    }
    const symbol = type.getSymbol();
    const builtIn = /\/lib\.[\w.]+\.d\.ts$/.test(symbol?.declarations[0]?.path ?? '') ? (symbol?.name ?? '') : '';
    if (builtIn === 'Date') return { kind: 'Date' };
    if (isTemporalType(builtIn)) return { kind: `Temporal.${builtIn}` };
    const kind = type.isTupleType() ? 'tuple' : checker.isArrayType(type) ? 'list' : COLLECTIONS[builtIn];
    if (typeof kind === 'string') return this.#collection(type, kind);
    return builtIn === 'Error' || type.getCallSignatures().length > 0 ? OPAQUE : this.#fields(type);
  }

  #collection(type: Type, given: 'tuple' | 'list' | 'set' | 'map'): StoredType {
    const flags = type.isTupleType() ? type.getTarget().elementFlags : [];
    const hasAnyLength = flags.some((each) => !(each & compiler.ElementFlags.Required));
    const result = { kind: hasAnyLength ? 'list' : given, parts: [] as StoredType[], ...this.#nameOf(type) } as const;
    this.#known.set(type.id, result);
    const parts = type.isTypeReference() ? this.#checker.getTypeArguments(type).map((each) => this.of(each)) : [];
    result.parts.push(...(hasAnyLength ? [unionOf(parts)] : parts));
    return result;
  }

  #fields(type: Type, isRoot = false): StoredType {
    const all = this.#checker.getPropertiesOfType(type).filter(({ name }) => !name.startsWith('__@'));
    const types = all.length > 0 ? this.#checker.getTypeOfSymbol(all) : [];
    if (!isRoot && (types.some(isFunction) || all.some(isHidden))) return OPAQUE;
    const isDeclared = !isInferred(type) && !type.isMappedType();
    const result: FieldsType = { kind: 'fields', fields: new Map(), isDeclared, ...this.#nameOf(type) };
    if (!isRoot) this.#known.set(type.id, result);
    for (const [at, member] of all.entries()) {
      for (const name of this.#names.ofSymbol(member)) this.unresolved.add(name);
      const own = this.of(types[at] as Type);
      const isOptional = (member.flags & compiler.SymbolFlags.Optional) !== 0;
      const field = isInferred(type) ? widened(own) : own;
      result.fields.set(member.name, isOptional ? optionalOf(field) : field);
    }
    const others = type.getIndexInfos()[0]?.valueType;
    if (others) result.others = this.of(others);
    return result;
  }

  #nameOf(type: Type): { name?: string } {
    const name = type.getAliasSymbol()?.name ?? (type.isClassOrInterface() ? type.getSymbol()?.name : undefined);
    return name ? { name } : {};
  }
}

const isFunction = (type: Type): boolean =>
  type.isUnionType() ? type.getTypes().some(isFunction) : type.isObjectType() && type.getCallSignatures().length > 0;

/** Whether a member of a class is private or protected. */
function isHidden({ name, valueDeclaration }: Member): boolean {
  const { PropertyDeclaration, Parameter, PrivateKeyword, ProtectedKeyword } = syntax.SyntaxKind;
  if (name.includes('#')) return valueDeclaration?.kind === PropertyDeclaration;
  if (valueDeclaration?.kind !== PropertyDeclaration && valueDeclaration?.kind !== Parameter) return false;
  const { modifiers = [] } = valueDeclaration.resolve() as syntax.PropertyDeclaration;
  return modifiers.some(({ kind }) => kind === PrivateKeyword || kind === ProtectedKeyword);
}

/** The initial values `null` and `[]` of an object literal say nothing of the values that follow. */
function widened(own: StoredType): StoredType {
  if (own.kind === 'null' || own.kind === 'undefined') return ANY;
  const [item] = own.kind === 'list' ? own.parts : [];
  return item?.kind === 'union' && item.members.length === 0 ? { kind: 'list', parts: [ANY] } : own;
}
