import { isMachine, isObject, isPlain, machineAndDescendants } from '@synod/protocol/internal';
import { unbound } from '../code/captured.ts';
import { type Callable, isCallable, isNative } from '../code/source.ts';
import { actionTitle } from '../influence/actions.ts';
import { functionsByUse } from '../influence/outer-state.ts';
import { isActorOrSystem, objectsWithin, partsOf, type Reference } from '../influence/reference.ts';
import { outerReadsOf, summaryOf } from '../influence/summary.ts';
import { titleOf } from '../influence/tracer.ts';
import { isErrorClass } from '../influence/used.ts';
import type { App } from './app.ts';

/** Records the gaps and assumptions that come from code and state outside the search. */
export function noteUncontrolled(app: App): void {
  const { assumptions, coverage, members, roots } = app;
  const actors = [...coverage.landmarks]
    .flatMap(({ worlds }) => [...worlds.values()])
    .flatMap(({ open }) => [...open.actors.values()]);
  const contexts = [...new Set(actors.map(({ snapshot }) => snapshot.context))];
  for (const { run, starts } of roots.map(functionsByUse)) {
    for (const fn of [...run, ...starts]) noteOuterReads(app, fn);
    for (const fn of run) noteStoredGlobals(app, fn, contexts);
  }
  for (const { holds, ...rest } of app.properties)
    for (const fn of 'when' in rest ? [holds, rest.when] : [holds]) noteOuterReads(app, fn);
  for (const member of members.values()) {
    for (const { name } of member.assignmentsSkipped) coverage.skippedActions.add(actionTitle(name));
    for (const fn of member.actionsRun) noteOuterReads(app, fn);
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
  for (const value of objectsWithin(contexts))
    for (const name of hiddenStateOf(value))
      assumptions.add('outer', 'States are compared without the hidden state of', name);
}

function noteOuterReads({ assumptions }: App, fn: Callable): void {
  const { reads, calls } = summaryOf(fn);
  const add = (name: string) => assumptions.add('outer', 'Taken as constant', name, fn);
  const unfollowed = calls.filter(
    ({ kind, callee, isDeferred }) => kind === 'foreign' && !isDeferred && !callee?.resolve().some(isErrorClass),
  );
  for (const { title } of unfollowed)
    assumptions.add('code', 'Calls that were not followed, and are taken as pure', title || '(computed)', fn);
  for (const read of outerReadsOf(fn)) {
    const position = reads.get(read);
    if (isFrozen(read) || calls.some(({ kind, callee }) => kind === 'foreign' && callee === read)) continue;
    if (position?.fn === fn) add(read.origin === 'global' ? read.name : (titleOf([read.name]).split('.')[0] ?? ''));
    else if (!unfollowed.some(({ title }) => title === position?.title)) add(`what ${position?.title} reads`);
  }
}

const isFrozen = (read: Reference): boolean =>
  (read.parent?.resolve() ?? []).some((owner) => isObject(owner) && Object.isFrozen(owner)) &&
  !read.resolve().some(isObject);

/** Finds the sources of time and chance that the app has stored before the search could replace them. */
function noteStoredGlobals({ options, gaps }: App, fn: Callable, contexts: readonly unknown[]): void {
  const used = summaryOf(fn)
    .calls.flatMap(({ kind, callee, passed }) => (kind === 'foreign' ? [callee ?? [], passed].flat() : []))
    .filter(({ origin, parent }) => origin !== 'global' && !parent?.resolve().includes(Math))
    .flatMap((each) =>
      each.origin === 'outer' ? each.resolve() : contexts.flatMap((context) => each.resolve([{ context }])),
    );
  // The replacements that a step installs are not native.
  const names = used
    .filter(isCallable)
    .map(unbound)
    .filter(isNative)
    .map(({ name }) => name);
  const add = (name: string) =>
    gaps.add(
      `The app uses a stored reference to ${name}, which the check cannot control; store "() => ${name}()" instead.`,
    );
  if (names.includes('now') && options.waits?.length !== 0) add('Date.now');
  if (names.includes('random') && options.draws !== 1) add('Math.random');
}

/** Names an object, and the functions in it, if the key of a state may not show all of their state. */
function* hiddenStateOf(value: object): Generator<string> {
  const name = value.constructor?.name || 'objects';
  const isVisible = [Map, Set, Date, Error, Uint8Array].some((type) => value instanceof type) || isPlain(value);
  if (isActorOrSystem(value)) return;
  if (partsOf(value).some(isCallable)) yield 'functions';
  if (!isVisible) yield name;
}
