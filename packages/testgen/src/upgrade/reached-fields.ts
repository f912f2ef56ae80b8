import { isPlainObject } from '@synod/protocol/internal/values';
import { isMap, isSet, unlessThrown } from '@synod/statechart/internal';
import { describeRenaming, type Migration, withoutPaths } from '@synod/statechart/internal/host';
import type { AnyStateMachine } from 'xstate';
import type { PayloadOptions } from '../payloads/options.ts';
import type { LazySubjectState } from '../world/world.ts';
import { reachable } from './reachable.ts';

// Finds a renaming among the fields that steps set, by comparing the contexts that two machines reach.

const MAX_SNAPSHOTS = 300;

/** A field that only the old machine sets, and those that only the new one sets in the same object. */
interface Change {
  readonly gone: string;
  readonly appeared: readonly string[];
}

/** By the `src` of a child machine, or by '' for the root. */
export type ReachedChanges = ReadonlyMap<string, readonly Change[]>;

/** Yields the path and the value of each field, with `*` for the items of a list or Map. */
function* fieldsIn(value: unknown, prefix = '', ancestors: readonly unknown[] = []): Generator<[string, unknown]> {
  if (ancestors.includes(value)) return;
  if (Array.isArray(value) || isSet(value) || isMap(value))
    for (const item of value.values()) yield* fieldsIn(item, `${prefix}*.`, [...ancestors, value]);
  else if (isPlainObject(value))
    for (const [key, part] of Object.entries(value)) {
      yield [prefix + key, part];
      yield* fieldsIn(part, `${prefix}${key}.`, [...ancestors, value]);
    }
}

function reachedPathsOf(machine: AnyStateMachine, options: PayloadOptions): Map<string, Set<string>> {
  const found = new Map<string, Set<string>>();
  let snapshots = 0;
  for (const { world } of reachable(machine, options)) {
    for (const { path, src, snapshot } of (world as LazySubjectState).open.actors.values()) {
      const key = path === '' ? '' : `${src}`;
      if (!snapshot.machine) continue;
      const paths = found.get(key) ?? new Set();
      for (const [field] of fieldsIn(snapshot.context)) paths.add(field);
      found.set(key, paths);
    }
    if (++snapshots === MAX_SNAPSHOTS) break;
  }
  return found;
}

const nameOf = (path: string): string => path.slice(path.lastIndexOf('.') + 1);
const ownerOf = (path: string): string => path.slice(0, path.lastIndexOf('.') + 1);

export function reachedChangesOf(old: AnyStateMachine, next: AnyStateMachine, options: PayloadOptions): ReachedChanges {
  // The options may name events that only one of the machines has.
  const [before, after] = (old === next ? [] : [old, next]).map(
    (machine) =>
      unlessThrown(() => reachedPathsOf(machine, options)) ?? unlessThrown(() => reachedPathsOf(machine, {})),
  );
  const changes = new Map<string, Change[]>();
  for (const [key, former] of before ?? []) {
    const own = after?.get(key) ?? former;
    const fresh = [...own].filter((path) => !former.has(path));
    const changeOf = (gone: string) => ({ gone, appeared: fresh.filter((path) => ownerOf(path) === ownerOf(gone)) });
    const all = [...former].filter((path) => !own.has(path)).map(changeOf);
    changes.set(
      key,
      all.filter(({ appeared }) => appeared.length > 0),
    );
  }
  return changes;
}

/** A stored context has other keys in its maps than a generated one, so this looks for a field by its name. */
export function describeReachedRenaming(
  changes: readonly Change[] | undefined,
  stored: unknown,
  migrated: unknown,
  migrations: readonly Migration[],
): string | undefined {
  if (!changes?.length) return undefined;
  const namesIn = (context: unknown) =>
    new Set([...fieldsIn(context)].flatMap(([path, value]) => (value === undefined ? [] : nameOf(path))));
  const had = namesIn(
    withoutPaths(
      stored,
      migrations.flatMap(({ drops = [] }) => drops),
    ),
  );
  const has = namesIn(migrated);
  for (const { gone, appeared } of changes) {
    const left = had.has(nameOf(gone)) ? [gone] : [];
    const set = appeared.filter((path) => has.has(nameOf(path)));
    const unset = appeared.filter((path) => !set.includes(path));
    const renaming = describeRenaming({ stored, migrations, left, set, unset });
    if (renaming) return renaming;
  }
  return undefined;
}
