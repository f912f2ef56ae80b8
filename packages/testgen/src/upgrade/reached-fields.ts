import { unlessThrown } from '@synod/statechart/internal';
import { describeRenaming, type Migration, withoutPaths } from '@synod/statechart/internal/host';
import type { AnyStateMachine } from 'xstate';
import type { PayloadOptions } from '../payloads/options.ts';
import { entryOf } from '../values/memoize.ts';
import type { LazySubjectState } from '../world/world.ts';
import { FieldIndex, nameOf, ownerOf } from './field-paths.ts';
import type { NewContexts } from './new-contexts.ts';
import { reachable } from './reachable.ts';

// Finds a renaming among the fields that steps or the input set, by comparing the contexts that two machines reach.

const MAX_SNAPSHOTS = 300;

/** A field that only the old machine sets, and those that only the new one sets in the same object. */
interface Change {
  readonly gone: string;
  readonly appeared: readonly string[];
}

/** The changes, and the `former` paths. They are listed by the `src` of a child machine, or by '' for the root. */
export type ReachedChanges = ReadonlyMap<
  string,
  { readonly changes: readonly Change[]; readonly former: ReadonlySet<string> }
>;

type ContextsOf = (machine: AnyStateMachine) => NewContexts;

function reachedPathsOf(machine: AnyStateMachine, options: PayloadOptions, contextsOf: ContextsOf) {
  const found = new Map<string, Set<string>>();
  let snapshots = 0;
  for (const { world } of reachable(machine, options, contextsOf(machine))) {
    for (const { path, src, snapshot } of (world as LazySubjectState).open.actors.values()) {
      if (!snapshot.machine) continue;
      const { declared } = contextsOf(path === '' ? machine : snapshot.machine);
      const paths = entryOf(found, path === '' ? '' : `${src}`, () => new Set(declared));
      for (const field of new FieldIndex([snapshot.context], declared).paths) paths.add(field);
    }
    if (++snapshots === MAX_SNAPSHOTS) break;
  }
  return found;
}

export function reachedChangesOf(
  old: AnyStateMachine,
  next: AnyStateMachine,
  options: PayloadOptions,
  contextsOf: ContextsOf,
): ReachedChanges {
  // The options may name events that only one of the machines has.
  const [before, after] = [...new Set([old, next])].map(
    (machine) =>
      unlessThrown(() => reachedPathsOf(machine, options, contextsOf)) ??
      unlessThrown(() => reachedPathsOf(machine, {}, contextsOf)),
  );
  const changes = new Map<string, { changes: Change[]; former: Set<string> }>();
  for (const [key, former] of before ?? []) {
    const own = after?.get(key) ?? former;
    const fresh = [...own].filter((path) => !former.has(path));
    const changeOf = (gone: string) => ({ gone, appeared: fresh.filter((path) => ownerOf(path) === ownerOf(gone)) });
    const all = [...former].filter((path) => !own.has(path)).map(changeOf);
    changes.set(key, { changes: all.filter(({ appeared }) => appeared.length > 0), former });
  }
  return changes;
}

/**
 * Returns a test for whether a context has a value in a field. Its maps may have other keys than generated ones, so
 * unless the path is `declared`, any field of that name counts.
 */
function hasValueIn(context: unknown, declared: ReadonlySet<string>): (path: string) => boolean {
  const index = new FieldIndex([context], declared);
  return (path) => {
    const isExact = declared.has(path);
    const owners = isExact ? index.objects.get(ownerOf(path)) : [...index.objects.values()].flat();
    return !!owners?.some((each) => Object.hasOwn(each, nameOf(path)) && each[nameOf(path)] !== undefined);
  };
}

export function describeReachedRenaming(
  changes: readonly Change[] | undefined,
  stored: unknown,
  migrated: unknown,
  migrations: readonly Migration[],
  declared: ReadonlySet<string>,
): string | undefined {
  if (!changes?.length) return undefined;
  const dropped = migrations.flatMap(({ drops = [] }) => drops);
  const had = hasValueIn(withoutPaths(stored, dropped), declared);
  const has = hasValueIn(migrated, declared);
  for (const { gone, appeared } of changes) {
    const left = had(gone) ? [gone] : [];
    const set = appeared.filter(has);
    const unset = appeared.filter((path) => !set.includes(path));
    const renaming = describeRenaming({ stored, migrations, left, set, unset });
    if (renaming) return renaming;
  }
  return undefined;
}
