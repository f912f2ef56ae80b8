import { asWritten } from '@synod/files/internal/modules';
import { isObject, isPlain } from '@synod/protocol/internal/values';
import { contextFactoryOf, isDate, isMachine, isTemporal, machineAndDescendants } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { unbound } from '../../code/captured.ts';
import { type Callable, isCallable, isNative } from '../../code/source.ts';
import { tryReadProperty } from '../../code/term.ts';
import { ownOf } from '../../interpreter/value.ts';
import { predicatesOf } from '../../payloads/callers/analyse.ts';
import { actionTitle } from '../../summary/actions.ts';
import { functionsByUse } from '../../summary/outer-state.ts';
import { isActorOrSystem, objectsWithin, partsOf, type Reference } from '../../summary/reference.ts';
import { outerReadsOf, summaryOf } from '../../summary/summary.ts';
import { referencesIn } from '../../summary/usage.ts';
import { titleOf } from '../../summary/usage-interpreter.ts';
import { isErrorClass } from '../../summary/used.ts';
import type { OpaqueObject } from '../../world/opaque-objects.ts';
import type { App } from '../model/app.ts';

/** Records the gaps and assumptions that come from code and state outside the search. */
export function noteUncontrolled(app: App): void {
  const { assumptions, coverage, members, roots } = app;
  const actors = coverage.sampleActors;
  const contexts = [...new Set(actors.map(({ snapshot }) => snapshot.context))];
  for (const { run, starts } of roots.map(functionsByUse)) {
    for (const fn of [...run, ...starts]) noteOuterReads(app, fn);
    for (const fn of run) noteStoredGlobals(app, fn, contexts);
  }
  for (const fn of predicatesOf(app.properties)) noteOuterReads(app, fn);
  for (const member of members.values()) {
    for (const { name } of member.assignmentsSkipped) coverage.skippedActions.add(actionTitle(name));
    for (const fn of member.actionsRun) noteOuterReads(app, fn);
    for (const each of member.opaqueObjects?.places ?? []) noteOpaqueObject(app, each);
    for (const { name, code } of member.decidingEscapes)
      assumptions.add('code', 'Skipped code that passes context on, and is taken not to change it', name, code);
  }
  const listed = roots.flatMap(machineAndDescendants).map(({ id }) => id);
  for (const { logic } of actors.map(({ ref }) => ref))
    if (isMachine(logic) && !listed.includes(logic.id))
      assumptions.add(
        'code',
        'Machines that "actors" does not list are assumed to use only their context and event',
        logic.id,
      );
  for (const machine of roots.flatMap(machineAndDescendants)) {
    const own = actors.filter(({ ref }) => isMachine(ref.logic) && ref.logic.id === machine.id);
    noteSharedObjects(app, machine, own.map(({ snapshot }) => snapshot.context).filter(isObject));
  }
  for (const value of objectsWithin(contexts))
    for (const name of hiddenStateOf(value))
      assumptions.add('outer', 'States are compared without the hidden state of', name);
}

function noteOpaqueObject(app: App, object: OpaqueObject): void {
  const { relevance, assumptions } = app;
  const path = object.path.map((key) => (typeof key === 'number' ? '[]' : `.${key}`)).join('');
  const name = `the ${object.className || 'object'} in context${path}`;
  if (relevance.dependsOn(object))
    app.addNamedGap(
      `object:context${path}`,
      `Code may depend on ${name}, whose insides differ when a step is repeated; keep what guards and properties need in other fields.`,
    );
  else assumptions.add('outer', 'Objects whose insides differ from run to run, and are taken to decide nothing', name);
}

/** Other code may hold an object that comes from the input, or that the config gives and no step replaces. */
function noteSharedObjects(
  { assumptions, relevance }: App,
  machine: AnyStateMachine,
  contexts: readonly object[],
): void {
  const factory = contextFactoryOf(machine);
  for (const field of new Set(contexts.flatMap(Object.keys))) {
    const values = contexts.map((context) => tryReadProperty(context, field));
    const isShared = factory
      ? referencesIn(ownOf(summaryOf(factory).result, field)).some(({ name }) => name.startsWith('0.input'))
      : values.every((value) => value === tryReadProperty(machine.config.context, field));
    const canChange = (value: object) => value !== values && !Object.isFrozen(value) && !isActorOrSystem(value);
    if (isShared && relevance.decides(machine, field) && [...objectsWithin(values)].some(canChange))
      assumptions.add('outer', 'Objects that only the machine is taken to change', `context.${field}`);
  }
}

function noteOuterReads({ assumptions }: App, fn: Callable): void {
  const { reads, calls, idCalls } = summaryOf(fn);
  for (const title of idCalls)
    assumptions.add('code', 'Generators of ids that are taken never to throw', title || '(computed)', fn);
  const add = (name: string) => assumptions.add('outer', 'Taken as constant', name, fn);
  const unfollowed = calls.filter(
    ({ kind, callee, isDeferred }) => kind === 'foreign' && !isDeferred && !callee?.resolve().some(isErrorClass),
  );
  for (const { title } of unfollowed)
    assumptions.add('code', 'Calls that were not followed, and are taken as pure', title || '(computed)', fn);
  for (const read of outerReadsOf(fn)) {
    const position = reads.get(read);
    if (isFrozen(read) || calls.some(({ kind, callee }) => kind === 'foreign' && callee === read)) continue;
    const isInLibrary = position?.isInXState || unfollowed.some(({ title }) => title === position?.title);
    if (position?.fn !== fn && isInLibrary) continue;
    if (read.origin !== 'global') add(titleOf([asWritten(read.name)]).split('.')[0] ?? '');
    else add(String(read.path[0]) in globalThis ? read.name : `the global ${read.name}`);
  }
}

const isFrozen = (read: Reference): boolean =>
  (read.parent?.resolve() ?? []).some((owner) => isObject(owner) && Object.isFrozen(owner)) &&
  !read.resolve().some(isObject);

/** Finds the sources of time and chance that the app has stored before the search could replace them. */
function noteStoredGlobals(app: App, fn: Callable, contexts: readonly unknown[]): void {
  const { options } = app;
  const all = summaryOf(fn).calls.flatMap(({ kind, callee, passed }) =>
    kind === 'foreign' ? [callee ?? [], passed].flat() : [],
  );
  const references = [...new Set(all)].filter(({ parent }) => !parent?.resolve().includes(Math));
  const valuesOf = (origin: string, args?: readonly unknown[]) =>
    references.flatMap((each) => (each.origin === origin ? each.resolve(args).filter(isCallable) : []));
  const used = [...valuesOf('outer'), ...contexts.flatMap((context) => valuesOf('argument', [{ context }]))];
  // The replacements that a step installs are not native.
  const names = used
    .map(unbound)
    .filter(isNative)
    .map(({ name }) => name);
  const add = (name: string) =>
    app.addNamedGap(
      `stored:${name}`,
      `The app uses a stored reference to ${name}, which the check cannot control; store "() => ${name}()" instead.`,
    );
  if (names.includes('now') && options.waits?.length !== 0) add('Date.now');
  if (names.includes('random') && options.draws !== 1) add('Math.random');
}

/** Names an object, and the functions in it, if the key of a state may not show all of their state. */
function* hiddenStateOf(value: object): Generator<string> {
  const name = value.constructor?.name || 'objects';
  const isVisible =
    [Map, Set, Error, Uint8Array].some((type) => value instanceof type) ||
    isDate(value) ||
    isTemporal(value) ||
    isPlain(value);
  if (isActorOrSystem(value)) return;
  if (partsOf(value).some(isCallable)) yield 'functions';
  if (!isVisible) yield name;
}
