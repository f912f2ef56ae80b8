import { contextFactoryOf, functionsOf, invocationsOf, machineAndDescendants } from '@synod/protocol/internal';
import type { AnyStateMachine } from 'xstate';
import { memoizeWeak } from '../values/memoize.ts';
import { type Capture, capturesWithHelpers } from './captured.ts';
import type { Callable } from './source.ts';
import { CHANGING_METHODS } from './writes.ts';

const isCollection = (value: unknown) => Array.isArray(value) || value instanceof Map || value instanceof Set;
const changesCollection = ({ use, owner, path }: Capture) =>
  use === 'call' && isCollection(owner) && CHANGING_METHODS.has(path.at(-1) as string);
const writes = (capture: Capture) => capture.use === 'write' || capture.use === 'update' || changesCollection(capture);
const reads = (capture: Capture) => capture.use !== 'write' && !changesCollection(capture);

/** Whether a write can change the result of a read. Variables are known only by their names and values. */
function affects(write: Capture, read: Capture): boolean {
  if (write.path.length === 1) {
    const [name] = write.path;
    // A compiler may turn an imported variable into a field of its module.
    return read.path.at(-1) === name ? Object.is(read.value, write.value) : read.path[0] === name;
  }
  if (write.owner === undefined) return false;
  if (write.owner === read.value) return true;
  if (write.owner === read.owner) return isCollection(write.owner) || write.path.at(-1) === read.path.at(-1);
  return read.path.length > write.path.length && write.path.every((key, at) => key === read.path[at]);
}

const codeOf = (roots: readonly Callable[]) => new Map(roots.flatMap((each) => [...capturesWithHelpers(each)]));

/** Lists what `readers` read and `writers` write. A plain write in a helper of the readers is taken for a cache. */
function conflicts(readers: readonly Callable[], writers: readonly Callable[]): readonly string[] {
  if (readers.length === 0 || writers.length === 0) return [];
  const reading = codeOf(readers);
  const read = [...reading.values()].flat().filter((each) => !each.isGlobal && reads(each));
  if (read.length === 0) return [];
  return [...codeOf(writers)]
    .flatMap(([fn, captures]) =>
      captures.filter(({ use }) => use === 'update' || !reading.has(fn) || writers.includes(fn)),
    )
    .filter((write) => writes(write) && read.some((each) => affects(write, each)))
    .map(({ path, use }) => path.at(use === 'call' ? -2 : -1) as string);
}

const GLOBAL_OBJECTS = ['window', 'self', 'globalThis'];
const STORAGE_WRITES = ['setItem', 'removeItem', 'clear'];

/** Lists the uses of defined globals. A storage counts as one variable, and another global as one for each path. */
const globalUsesIn = (functions: readonly Callable[]) =>
  [...codeOf(functions).values()].flat().flatMap(({ path, use, isGlobal }) => {
    if (!isGlobal || !((path[0] as string) in globalThis)) return [];
    const names = GLOBAL_OBJECTS.includes(path[0] as string) ? path.slice(1) : path;
    const [name = '', member = ''] = names;
    const isStorage = /^(local|session)Storage$/.test(name);
    const isWrite = use === 'write' || (isStorage && STORAGE_WRITES.includes(member));
    return { name: isStorage ? name : names.join('.'), reads: !isWrite, writes: isWrite || use === 'update' };
  });

function globalConflicts(readers: readonly Callable[], writers: readonly Callable[]): readonly string[] {
  const read = new Set(globalUsesIn(readers).flatMap(({ name, reads }) => (reads && name) || []));
  return globalUsesIn(writers).flatMap(({ name, writes }) => (writes && read.has(name) ? name : []));
}

/** Lists the regular expressions that keep their position between calls. An assignment, a `replace` or a loop is taken to reset it. */
const regExpPositionsIn = (functions: readonly Callable[]) =>
  [...codeOf(functions)].flatMap(([fn, captures]) =>
    captures.flatMap(({ owner, path }) => {
      if (!(owner instanceof RegExp) || !/[gy]/.test(owner.flags) || !/^(test|exec)$/.test(`${path.at(-1)}`)) return [];
      const isReset = captures.some((each) => each.value === owner || (each.owner === owner && writes(each)));
      return isReset || /\bfor ?\(.*\.exec\(|\bwhile ?\(/.test(String(fn)) ? [] : `${path.at(-2)}.lastIndex`;
    }),
  );

/** Sorts the functions of a machine and its children by whether a search runs them. */
const functionsByUse = memoizeWeak((root: AnyStateMachine) => {
  const machines = machineAndDescendants(root);
  const all = machines.flatMap(functionsOf);
  const actors = machines
    .flatMap((each) => [
      ...Object.values(each.implementations.actors),
      ...invocationsOf(each).map(({ logic }) => logic),
    ])
    .map((logic) => Object(logic).config)
    .filter((code) => typeof code === 'function');
  const custom = all.filter(({ role, action }) => role === 'action' && action === undefined).map(({ fn }) => fn);
  const run = all.map(({ fn }) => fn).filter((fn) => !custom.includes(fn));
  const guards = all.filter(({ role }) => role === 'guard').map(({ fn }) => fn);
  const starts = machines.flatMap((each) => contextFactoryOf(each) ?? []);
  return { run, guards, starts, skipped: [...custom, ...actors] };
});

/** Names the variables and fields outside a machine that its own code changes, and on which its steps depend. */
export function outerStateOf(root: AnyStateMachine): readonly string[] {
  const { run, guards, starts, skipped } = functionsByUse(root);
  const globals = [...globalConflicts(run, [...run, ...skipped]), ...globalConflicts(starts, run)];
  return [...new Set([...conflicts(run, skipped), ...conflicts(guards, run), ...globals, ...regExpPositionsIn(run)])];
}
