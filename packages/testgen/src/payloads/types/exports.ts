import type { Checker, Program, Type } from 'typescript/sync';
import { inlineInvocationsIn } from './invocations.ts';
import type { TypeScriptPrograms } from './project.ts';
import { TypeReader } from './read.ts';
import type { TypeAnswer, TypeRequest } from './request.ts';
import {
  constrainsValues,
  type MachineTypes,
  type TypeShape,
  type UnresolvedType,
  unionShape,
  withoutUndefined,
} from './shape.ts';
import { spawnedLogicsIn } from './spawns.ts';
import { UnresolvedNames, unresolvedPartsOf } from './unresolved.ts';

type Compiler = typeof import('typescript/sync');

/** Reads the types of an export. The request and the answer can be sent between processes. */
export async function readExportTypes(programs: TypeScriptPrograms, request: TypeRequest): Promise<TypeAnswer> {
  const answer = await readFrom(programs.of(request.file), request);
  // A whole project can take seconds to read.
  return answer.types.unresolved ? readFrom(programs.ofProject(request.file), request) : answer;
}

async function readFrom(program: Program, { of, file, name, used }: TypeRequest): Promise<TypeAnswer> {
  const types: FoundTypes = { events: new Map(), eventLines: new Map(), actors: new Map(), notes: [] };
  try {
    // The compiler is large, so it is loaded on demand.
    const compiler = await import('typescript/sync');
    const syntax = await import('typescript/ast');
    const { checker } = program.getProject();
    const unresolved = new UnresolvedNames(compiler, syntax, checker);
    const shapes = new TypeReader(compiler, checker, unresolved, used);
    const named = namedTypes(compiler, checker, file, name);
    if (of === 'parameters') {
      const all = named.flatMap(signaturesOf)[0]?.getParameters();
      return { types, parameters: all?.map((each) => [each.name, shapes.shapeOfUsed(checker.getTypeOfSymbol(each))]) };
    }
    const { readMachine, readActor } = readersInto(types, checker, shapes);
    const type = machineType(checker, named);
    if (type && isOfXState6(checker, type)) return { types, isXState6: true };
    if (type) readMachine(type);
    const source = program.getSourceFile(file);
    if (!source) return { types };
    for (const { id, logic } of inlineInvocationsIn(syntax, source)) readActor(id, checker.getTypeAtLocation(logic));
    if (types.events.size === 0) nameUnresolved(types, 'events', unresolved.ofSetup(source, 'events'));
    if (!types.input) nameUnresolved(types, 'input', unresolved.ofSetup(source, 'input'));
    const spawned = new Set(spawnedLogicsIn(syntax, program).flatMap((each) => checker.getTypeAtLocation(each) ?? []));
    for (const logic of [...spawned].filter(isMachine)) {
      const own: FoundTypes = { events: new Map(), eventLines: new Map(), actors: new Map(), notes: [] };
      readersInto(own, checker, shapes).readMachine(logic, true);
      types.spawnedEvents = [...(types.spawnedEvents ?? []), own.events];
    }
    return { types };
  } catch (error) {
    return { types, error };
  }
}

/** The types that have been read so far. */
interface FoundTypes extends MachineTypes {
  input?: TypeShape;
  spawnedEvents?: readonly ReadonlyMap<string, TypeShape>[];
  unresolved?: readonly UnresolvedType[];
  readonly events: Map<string, TypeShape>;
  readonly eventLines: Map<string, { readonly file: string; readonly line: number }>;
  readonly actors: Map<string, { readonly done?: TypeShape; readonly next?: TypeShape }>;
}

function addUnresolved(found: FoundTypes, shape: TypeShape, of: UnresolvedType['of'], key?: string): void {
  for (const { name, path } of unresolvedPartsOf(shape)) {
    const title = name || `the type of ${[key ?? of, ...path].join('.')}`;
    found.unresolved = [...(found.unresolved ?? []), { name: title, of, key, path }];
  }
}

/** Records the names because of which the input, or all events, have no type. */
function nameUnresolved(found: FoundTypes, of: 'events' | 'input', names: readonly string[]): void {
  if (names.length === 0) return;
  found.unresolved = found.unresolved?.filter((each) => each.of !== of) ?? [];
  addUnresolved(found, { kind: 'unknown', unresolved: names }, of);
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

/**
 * Returns the type of the named machine, or of the first exported machine.
 * It may be the result of a factory, or the logic of an actor.
 */
export function machineType(checker: Checker, types: readonly Type[]): Type | undefined {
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

const isMachineClass = (type: Type): boolean => type.getSymbol()?.name === 'StateMachine';

/** Whether a type is `StateMachine<…>`, extends it, or has it as a part. */
function isMachine(type: Type): boolean {
  if (isMachineClass(type)) return true;
  const declared = type.isTypeReference() ? type.getTarget() : type;
  const parts = type.isIntersectionType() ? type.getTypes() : declared.isClassOrInterface() && declared.getBaseTypes();
  return (parts || []).some(isMachine);
}

/** Returns a function that finds a type argument of `StateMachine<TContext, TEvent, …>` by its name. */
export function typeArgumentsOf(checker: Checker, machine: Type): ((name: string) => Type | undefined) | undefined {
  // `provide` returns the base type, with the type arguments of a generic interface filled in.
  const type = isMachineClass(machine)
    ? machine
    : checker.getTypeOfPropertyOfType(machine, 'provide')?.getCallSignatures()[0]?.getReturnType();
  if (!type?.isTypeReference()) return undefined;
  const values = checker.getTypeArguments(type);
  const parameters = type.getTarget().getTypeParameters();
  return (name) => values[parameters.findIndex((each) => each.getSymbol()?.name === name)];
}

const isOfXState6 = (checker: Checker, type: Type): boolean =>
  ['initialTransition', 'resolveState'].every((name) => checker.getTypeOfPropertyOfType(type, name));

/** Returns functions that add the types of a machine, or those of an actor's output and yielded values, to `found`. */
function readersInto(found: FoundTypes, checker: Checker, shapes: TypeReader) {
  const seen = new Set<number>();
  const property = (type: Type | undefined, key: string) => type && checker.getTypeOfPropertyOfType(type, key);
  const usefulShapeOf = (type: Type | undefined, of: UnresolvedType['of'], key?: string): TypeShape | undefined => {
    const shape = type && shapes.shapeOf(type);
    if (shape) addUnresolved(found, shape, of, key);
    return shape && constrainsValues(shape) ? shape : undefined;
  };

  function readMachine(given: Type, isChild = false): void {
    const of = !seen.has(given.id) && typeArgumentsOf(checker, given);
    if (!of) return;
    seen.add(given.id);
    const input = !isChild && usefulShapeOf(of('TInput'), 'input');
    if (input) found.input = input;
    for (const event of membersOf(of('TEvent'))) readEvent(event);
    for (const actor of membersOf(of('TActor'))) {
      const src = textOf(property(actor, 'src'));
      const logic = property(actor, 'logic');
      if (src !== undefined && logic) readActor(src, logic);
    }
  }

  function readEvent(type: Type): void {
    if (type.isErrorType()) addUnresolved(found, shapes.shapeOf(type), 'events');
    const names = membersOf(property(type, 'type')).flatMap((each) => textOf(each) ?? []);
    const shape = names.length > 0 ? shapes.shapeOf(type) : undefined;
    if (shape?.kind !== 'object') return;
    const payload = { ...shape, fields: new Map([...shape.fields].filter(([key]) => key !== 'type')) };
    const place = lineOfType(checker, type);
    for (const name of names.filter((each) => !each.startsWith('xstate.'))) {
      if (place && !found.eventLines.has(name)) found.eventLines.set(name, place);
      addUnresolved(found, payload, 'events', name);
      found.events.set(name, unionShape([found.events.get(name) ?? [], payload].flat()));
    }
  }

  function readActor(name: string, logic: Type): void {
    if (isMachine(logic)) return readMachine(logic, true);
    const snapshot = property(logic, 'transition')?.getCallSignatures()[0]?.getReturnType();
    const ended = membersOf(snapshot).find((each) => textOf(property(each, 'status')) === 'done');
    const done = usefulShapeOf(property(ended, 'output'), 'actors', name);
    // An observable has no value yet when it starts.
    const next = withoutUndefined(usefulShapeOf(property(snapshot, 'context'), 'actors', name));
    if (done || next) found.actors.set(name, { ...(done && { done }), ...(next && { next }) });
  }

  return { readMachine, readActor };
}

/** Returns the line on which the app declares the field `type` of an event. */
function lineOfType(checker: Checker, event: Type) {
  const declarations = checker.getPropertyOfType(event, 'type')?.declarations ?? [];
  const node = declarations.find(({ path }) => !path.includes('/node_modules/'))?.resolve();
  const source = node?.getSourceFile();
  return node && source && { file: source.fileName, line: source.text.slice(0, node.getStart()).split('\n').length };
}

const textOf = (type: Type | undefined): string | undefined => (type?.isStringLiteralType() ? type.value : undefined);

const membersOf = (type: Type | undefined): readonly Type[] =>
  type === undefined ? [] : type.isUnionType() ? type.getTypes() : [type];
