import { isObject } from '@synod/protocol/internal/values';
import { contextFactoryOf, functionsOf, machineAndDescendants } from '@synod/statechart/internal';
import type { AnyStateMachine } from 'xstate';
import { actorCodeOf } from '../code/machine-parts.ts';
import { type Callable, isCallable } from '../code/source.ts';
import { EACH } from '../interpreter/place.ts';
import { memoizeWeak } from '../values/memoize.ts';
import { actsAsAssignment } from './own-methods.ts';
import type { Reference } from './reference.ts';
import { outerReadsOf, summaryOf } from './summary.ts';

/** Sorts the functions of a machine and its children by whether every search runs them. */
export const functionsByUse = memoizeWeak((root: AnyStateMachine) => {
  const machines = machineAndDescendants(root);
  const all = machines.flatMap(functionsOf);
  const custom = machines.flatMap((machine) =>
    functionsOf(machine).flatMap(({ role, action, fn }) =>
      role === 'action' && !action && !actsAsAssignment(machine, fn) ? fn : [],
    ),
  );
  return {
    run: all.flatMap(({ fn, params }) => (custom.includes(fn) ? [params] : [fn, params])).filter(isCallable),
    guards: all.filter(({ role }) => role === 'guard').map(({ fn }) => fn),
    starts: machines.flatMap((each) => contextFactoryOf(each) ?? []),
    skipped: [...custom.filter(isCallable), ...machines.flatMap(actorCodeOf)],
  };
});

/** Whether a change can affect a read. Variables are known only by their names and values. */
function affects(change: Reference, read: Reference | undefined, isWhole = true): boolean {
  if (!read) return false;
  if (affects(change, read.parent, false)) return true;
  // A compiler may turn an imported variable into a field of its module.
  if (!change.parent)
    return read.key === change.key && (!read.parent || Object.is(read.resolve()[0], change.resolve()[0]));
  const fitsKey = [read.key, EACH].includes(change.key) || read.key === EACH;
  const owners = [...(isWhole ? read.resolve() : []), ...((fitsKey && read.parent?.resolve()) || [])];
  return change.parent.resolve().some((owner) => isObject(owner) && owners.includes(owner));
}

/** Lists what `readers` read and `writers` change. A change in a helper of the readers is taken for a cache. */
function conflicts(readers: readonly Callable[], writers: readonly Callable[]): readonly string[] {
  const reads = readers.flatMap(outerReadsOf).filter(({ origin }) => origin === 'outer');
  const helpers = readers
    .flatMap((fn) => [...summaryOf(fn).reads.keys()])
    .filter((read) => read.origin === 'outer' && !read.parent && read.resolve().some(isCallable));
  reads.push(...helpers);
  if (reads.length === 0) return [];
  const reading = new Set(readers.flatMap((fn) => [...summaryOf(fn).functions]));
  const isCache = (fn: Callable) => reading.has(fn) && !writers.includes(fn);
  return writers.flatMap((writer) => {
    const { changes, counters } = summaryOf(writer);
    return [...changes]
      .filter(([change, by]) => change.origin === 'outer' && (counters.has(change) || ![...by].every(isCache)))
      .filter(([change]) => reads.some((read) => affects(change, read)))
      .flatMap(([{ path }]) => path.findLast((key) => typeof key === 'string') ?? []);
  });
}

const STORAGE_WRITE = /Storage\.(setItem|removeItem|clear)$/;

/** Names a defined global. A storage counts as one variable, and another global as one for each path. */
const globalNameOf = ({ origin, path, name }: Reference): string | readonly [] =>
  origin === 'global' && String(path[0]) in globalThis
    ? name.replace(/^(window|self|globalThis)\.|(?<=Storage)\..*/g, '')
    : [];

function globalConflicts(readers: readonly Callable[], writers: readonly Callable[]): readonly string[] {
  const isWrite = ({ name }: Reference) => STORAGE_WRITE.test(name);
  const read = new Set(readers.flatMap(outerReadsOf).flatMap((each) => (isWrite(each) ? [] : globalNameOf(each))));
  return (read.size > 0 ? writers.map(summaryOf) : [])
    .flatMap(({ changes, calls }) => [
      ...changes.keys(),
      ...calls.flatMap(({ callee }) => callee ?? []).filter(isWrite),
    ])
    .flatMap(globalNameOf)
    .filter((name) => read.has(name));
}

/** Lists the regular expressions that keep their position. An assignment, a `replace` or a loop counts as a reset. */
function regExpPositionsIn(fn: Callable): readonly string[] {
  const { calls, changes } = summaryOf(fn);
  return calls.flatMap(({ callee, fn: caller }) => {
    const owner = callee?.key === 'test' || callee?.key === 'exec' ? callee.parent : undefined;
    if (!owner?.resolve().some((each) => each instanceof RegExp && /[gy]/.test(each.flags))) return [];
    const isReset = changes.has(owner.at('lastIndex')) || calls.some(({ passed }) => passed.includes(owner));
    return isReset || /\bfor ?\(.*\.exec\(|\bwhile ?\(/.test(String(caller))
      ? []
      : `${owner.name.split('.').at(-1)}.lastIndex`;
  });
}

/** Names the variables and fields outside a machine that its own code changes, and on which its steps depend. */
export function outerStateOf(root: AnyStateMachine): readonly string[] {
  const { run, guards, starts, skipped } = functionsByUse(root);
  const globals = [...globalConflicts(run, [...run, ...skipped]), ...globalConflicts(starts, run)];
  return [
    ...new Set([...conflicts(run, skipped), ...conflicts(guards, run), ...globals, ...run.flatMap(regExpPositionsIn)]),
  ];
}
