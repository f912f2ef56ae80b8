import type { Checker, Type } from 'typescript/sync';
import { inlineInvocationsIn } from './invocations.ts';
import type { TypeScriptPrograms } from './project.ts';
import { TypeReader } from './read.ts';
import { constrainsValues, type MachineTypes, type TypeShape, unionShape, withoutUndefined } from './shape.ts';

type Compiler = typeof import('typescript/sync');

export interface TypeRequest {
  readonly of: 'machine' | 'parameters';
  readonly file: string;
  readonly name: string | undefined;
  /** The members to read of services. */
  readonly used?: ReadonlySet<string> | undefined;
}

export interface TypeAnswer {
  readonly types: MachineTypes;
  readonly parameters?: readonly (readonly [name: string, shape: TypeShape])[] | undefined;
  readonly isXState6?: boolean;
  /** The error after which no more types were read. */
  readonly error?: unknown;
}

/** Reads the types of an export. The request and the answer can be sent between processes. */
export async function readExportTypes(
  programs: TypeScriptPrograms,
  { of, file, name, used }: TypeRequest,
): Promise<TypeAnswer> {
  const types = new Found();
  try {
    // The compiler is large, so it is loaded on demand.
    const compiler = await import('typescript/sync');
    const program = programs.of(compiler, file);
    const { checker } = program.getProject();
    const shapes = new TypeReader(compiler, checker, used);
    const named = namedTypes(compiler, checker, file, name);
    if (of === 'parameters') {
      const all = named.flatMap(signaturesOf)[0]?.getParameters();
      return { types, parameters: all?.map((each) => [each.name, shapes.shapeOfUsed(checker.getTypeOfSymbol(each))]) };
    }
    const reader = new MachineReader(types, checker, shapes);
    const type = machineType(checker, named);
    if (type && isOfXState6(checker, type)) return { types, isXState6: true };
    if (type) reader.machine(type);
    const source = program.getSourceFile(file);
    for (const { id, logic } of source ? inlineInvocationsIn(await import('typescript/ast'), source) : [])
      reader.actor(id, checker.getTypeAtLocation(logic));
    return { types };
  } catch (error) {
    return { types, error };
  }
}

class Found implements MachineTypes {
  input?: TypeShape;
  readonly events = new Map<string, TypeShape>();
  readonly actors = new Map<string, { readonly done?: TypeShape; readonly next?: TypeShape }>();
  readonly notes: string[] = [];

  event(type: string, shape: TypeShape): void {
    const known = this.events.get(type);
    this.events.set(type, known ? unionShape([known, shape]) : shape);
  }
}

/** Returns the types of all exports, or that of one export, top-level variable or field. */
function namedTypes(compiler: Compiler, checker: Checker, file: string, wanted: string | undefined): readonly Type[] {
  const module = checker.getSymbolOfSourceFile(file);
  const exports = module ? checker.getExportsOfModule(module) : [];
  const named = exports.filter(({ name }) => wanted === undefined || name === wanted);
  if (named.length > 0 || wanted === undefined) return named.map((each) => checker.getTypeOfSymbol(each));
  const [root = '', ...fields] = wanted.replace(/^(module\.)?exports\./, '').split('.');
  const variable =
    exports.find(({ name }) => name === root) ??
    checker.resolveName(root, compiler.SymbolFlags.Value, { document: file, position: 0 }, true);
  let type = variable && checker.getTypeOfSymbol(variable);
  for (const field of fields) type = type && checker.getTypeOfPropertyOfType(type, field);
  return type ? [type] : [];
}

/** Returns the type of the named machine, or of the first exported machine. It may be the result of a factory, or the logic of an actor. */
function machineType(checker: Checker, types: readonly Type[]): Type | undefined {
  const isAny = (type: Type) => isMachine(type) || isOfXState6(checker, type);
  return (
    types.find(isAny) ??
    types
      .map((type) => signaturesOf(type)[0]?.getReturnType() ?? type)
      .flatMap((type) =>
        type.getSymbol()?.name === 'Promise' && type.isTypeReference() ? checker.getTypeArguments(type) : type,
      )
      .flatMap((type) => [
        type,
        ...['logic', 'machine'].flatMap((key) => checker.getTypeOfPropertyOfType(type, key) ?? []),
      ])
      .find(isAny)
  );
}

const signaturesOf = (type: Type) => [...type.getCallSignatures(), ...type.getConstructSignatures()];

const isMachine = (type: Type): boolean => type.getSymbol()?.name === 'StateMachine';

const isOfXState6 = (checker: Checker, type: Type): boolean =>
  ['initialTransition', 'resolveState'].every((name) => checker.getTypeOfPropertyOfType(type, name));

/** Reads the type arguments of `StateMachine<TContext, TEvent, …>`. */
class MachineReader {
  readonly #found: Found;
  readonly #checker: Checker;
  readonly #reader: TypeReader;
  readonly #seen = new Set<number>();

  constructor(found: Found, checker: Checker, reader: TypeReader) {
    this.#found = found;
    this.#checker = checker;
    this.#reader = reader;
  }

  machine(type: Type, isChild = false): void {
    if (this.#seen.has(type.id) || !type.isTypeReference()) return;
    this.#seen.add(type.id);
    const values = this.#checker.getTypeArguments(type);
    const names = type
      .getTarget()
      .getTypeParameters()
      .map((parameter) => parameter.getSymbol()?.name);
    const of = (name: string): Type | undefined => values[names.indexOf(name)];
    const input = of('TInput');
    if (input && !isChild) this.#input(this.#reader.shapeOf(input));
    for (const event of membersOf(of('TEvent'))) this.#event(event);
    for (const actor of membersOf(of('TActor'))) this.#named(actor);
  }

  #input(shape: TypeShape): void {
    if (constrainsValues(shape)) this.#found.input = shape;
  }

  #event(type: Type): void {
    const tag = this.#checker.getTypeOfPropertyOfType(type, 'type');
    const names = membersOf(tag).flatMap((each) => (each.isStringLiteralType() ? [each.value] : []));
    if (names.length === 0) return;
    const shape = this.#reader.shapeOf(type);
    if (shape.kind !== 'object') return;
    const payload = { ...shape, fields: new Map([...shape.fields].filter(([key]) => key !== 'type')) };
    for (const name of names) if (!name.startsWith('xstate.')) this.#found.event(name, payload);
  }

  #named(type: Type): void {
    const src = this.#checker.getTypeOfPropertyOfType(type, 'src');
    const logic = this.#checker.getTypeOfPropertyOfType(type, 'logic');
    if (src?.isStringLiteralType() && logic) this.actor(src.value, logic);
  }

  /** Reads the types of an actor's output and yielded values. */
  actor(name: string, logic: Type): void {
    const property = (of: Type, key: string) => this.#checker.getTypeOfPropertyOfType(of, key);
    if (isMachine(logic)) return this.machine(logic, true);
    const snapshot = property(logic, 'transition')?.getCallSignatures()[0]?.getReturnType();
    const ended = membersOf(snapshot).find((each) => {
      const status = property(each, 'status');
      return status?.isStringLiteralType() && status.value === 'done';
    });
    const shapeOfField = (whole: Type | undefined, name: string): TypeShape | undefined => {
      const value = whole && property(whole, name);
      const shape = value && this.#reader.shapeOf(value);
      return shape && constrainsValues(shape) ? shape : undefined;
    };
    const done = shapeOfField(ended, 'output');
    // An observable has no value yet when it starts.
    const next = withoutUndefined(shapeOfField(snapshot, 'context'));
    if (done || next) this.#found.actors.set(name, { ...(done && { done }), ...(next && { next }) });
  }
}

const membersOf = (type: Type | undefined): readonly Type[] =>
  type === undefined ? [] : type.isUnionType() ? type.getTypes() : [type];
