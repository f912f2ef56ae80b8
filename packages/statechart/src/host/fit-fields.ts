// A migration that copies a field which does not exist gives undefined. That is correct if the field is optional.

import { misspeltName } from '../check-options.ts';
import { unlessThrown } from '../errors.ts';
import { addedNaN, leavesIn } from './fit-numbers.ts';
import { migrateContext, type SnapshotToRestore } from './fit-states.ts';
import { type Migration, migratedValue } from './migration.ts';

/** The reads of one object. `kept` has its fields with a value, and whether each was read or passed on. */
interface Reads {
  readonly prefix: string;
  readonly kept: Map<string, boolean>;
  readonly missing: Set<string>;
}

/** Runs migrations on a copy of a context, and records what they read. */
function readsOf(copy: unknown, migrations: readonly Migration[]): readonly Reads[] {
  const all: Reads[] = [];
  const proxies = new Map<unknown, object>();
  const watched = (value: unknown, prefix: string): unknown => {
    // The methods of a Map or a Date fail on a proxy.
    if (!Array.isArray(value) && value?.constructor !== Object) return value;
    if (proxies.has(value)) return proxies.get(value);
    const fields = Object.entries(value).filter(([, each]) => each !== undefined);
    const reads: Reads = { prefix, kept: new Map(fields.map(([key]) => [key, false])), missing: new Set() };
    const get = (owner: object, key: string | symbol) => {
      if (typeof key !== 'string') return Reflect.get(owner, key);
      if (reads.kept.has(key)) reads.kept.set(key, true);
      else if (!(key in owner)) reads.missing.add(key);
      return watched(Reflect.get(owner, key), `${prefix}${key}.`);
    };
    if (!Array.isArray(value)) all.push(reads);
    return proxies.set(value, new Proxy(value, { get })).get(value);
  };
  const migrate = (context: unknown, migration: Migration) => {
    const result = migratedValue(watched(context, ''), 'context', [migration]);
    // Visiting the result reads all that it has taken over.
    leavesIn(result as object);
    return result;
  };
  return unlessThrown(() => migrations.reduce(migrate, copy)) ? all : [];
}

/**
 * Returns the fields that migrations drop from an object in which they read a missing field.
 * Throws if the missing name resembles that of a dropped field. `empty` has the undefined fields of their result.
 */
function droppedFields(copy: unknown, migrations: readonly Migration[], empty: ReadonlySet<string>): string[] {
  return readsOf(copy, migrations).flatMap(({ prefix, kept, missing }) => {
    const dropped = [...kept.keys()].filter((key) => missing.size > 0 && (!kept.get(key) || empty.has(prefix + key)));
    for (const key of missing) {
      // `error` and `errors` are often two fields.
      const others = dropped.filter((each) => each !== `${key}s` && key !== `${each}s`);
      const meant = misspeltName(key, others);
      if (meant) throw new Error(`"context" of a migration reads the missing ${prefix}${key}, and drops ${meant}`);
    }
    return dropped.map((key) => prefix + key);
  });
}

/**
 * Migrates a context, and returns its added fields and the signs of a wrong name. Throws if a value would be lost.
 * `copy` returns a copy of the stored context. It is given only if a migration converts the context.
 */
export function fitContext(
  fitting: SnapshotToRestore,
  copy: (() => unknown) | false | undefined,
): {
  readonly added: readonly string[];
  readonly notNumber?: string | undefined;
  readonly dropped?: readonly string[];
} {
  if (!copy) return { added: migrateContext(fitting) };
  const before = leavesIn(fitting.snapshot.context);
  const added = migrateContext(fitting);
  const { numbers, empty } = leavesIn(fitting.snapshot.context);
  const notNumber = addedNaN(before.numbers, numbers);
  const isEmptied = [...empty].some((path) => !before.empty.has(path));
  return { added, notNumber, dropped: isEmptied ? droppedFields(copy(), fitting.migrations, empty) : [] };
}
