import { unlessThrown } from '../errors.ts';
import { copyOfInitial } from './copy-data.ts';
import { trackFields } from './field-uses.ts';
import { fieldAt, hasFieldAt, isSpreadName, pathOfName } from './initial-fields.ts';
import { type Migration, migratedValue } from './migration.ts';

// Notices that a context field may have been renamed: one has gone, and another has appeared.

interface FieldChange {
  /** The context before its migrations. */
  readonly stored: unknown;
  readonly migrations: readonly Migration[];
  /** The fields in which it has a value, and that the machine has lost. */
  readonly left: readonly string[];
  /** The fields that the machine has gained, by whether the migrated context has a value in them. */
  readonly set: readonly string[];
  readonly unset: readonly string[];
}

/** Those of the `former` initial fields that a stored context has a value in, and that the `initial` one lacks. */
export const leftFieldsIn = (context: unknown, former: readonly string[], initial: unknown): string[] =>
  former.filter((field) => hasFieldAt(initial, field) === false && fieldAt(context, field) !== undefined);

/**
 * The paths of the `former` names that may have gone from a machine with these `names`.
 * A schema need not show all fields of a spread, so such a field counts only if the spread has gained another.
 */
export function comparablePaths(former: readonly string[], names: readonly string[]): string[] {
  const paths = former.map(pathOfName);
  const hasGained = names.some((name) => isSpreadName(name) && !paths.includes(pathOfName(name)));
  return hasGained ? paths : former.filter((name) => !isSpreadName(name));
}

/** The initial fields `names` that are not `former` ones, and for which a migrated context has a place. */
export function gainedFieldsIn(
  context: unknown,
  former: readonly string[],
  names: readonly string[],
): Pick<FieldChange, 'set' | 'unset'> {
  const known = former.map(pathOfName);
  const gained = names
    .map(pathOfName)
    .filter((field) => !known.includes(field) && hasFieldAt(context, field) !== undefined);
  const isSet = (field: string) => fieldAt(context, field) !== undefined;
  return { set: gained.filter(isSet), unset: gained.filter((field) => !isSet(field)) };
}

/** Whether `drops` names a field, or an object that has it. */
function isDropped(field: string, migrations: readonly Migration[]): boolean {
  const keys = field.split('.');
  const covers = (path: string) =>
    path.split('.').every((key, at) => (key === '*' ? at < keys.length : key === keys[at]));
  return migrations.some(({ drops }) => drops?.some(covers));
}

/** Whether a migration reads a field and removes it. One that has forgotten the field does not read it. */
function isConverted(field: string, { stored, migrations }: Pick<FieldChange, 'stored' | 'migrations'>): boolean {
  const end = field.lastIndexOf('.');
  let context = copyOfInitial(stored);
  for (const migration of migrations) {
    let isRead = false;
    const stop = trackFields(Object(end < 0 ? context : fieldAt(context, field.slice(0, end))), (key) => {
      isRead ||= key === field.slice(end + 1);
    });
    context = unlessThrown(() => migratedValue(context, 'context', [migration]));
    stop();
    if (fieldAt(context, field) === undefined) return isRead;
  }
  return false;
}

/** Describes a change that may be a renaming. A field has not gone if a migration drops it or converts it. */
export function describeRenaming(change: FieldChange): string | undefined {
  const { migrations, left, set, unset } = change;
  if (unset.length === 0) return undefined;
  const gone = left.filter((field) => !isDropped(field, migrations) && !(set.length > 0 && isConverted(field, change)));
  if (gone.length === 0) return undefined;
  const [old, added] = [gone, unset].map((fields) => fields.map((field) => JSON.stringify(field)).join(', '));
  return `the context field ${old} has gone, and ${added} has appeared; set ${added} in "context" of a migration, or name ${old} in "drops" if they are unrelated`;
}

/**
 * Those of the `lacking` fields that the migrations have forgotten: they neither drop them nor convert them.
 * A conversion does not count if the `migrated` context has gained a field that is not among the `initial` ones.
 */
export function forgottenAmong(
  lacking: readonly string[],
  original: () => unknown,
  migrated: unknown,
  initial: readonly string[],
  migrations: readonly Migration[],
): string[] {
  const kept = lacking.filter((field) => !isDropped(field, migrations));
  if (kept.length === 0) return kept;
  const stored = original();
  const hasStray = Object.keys(Object(migrated)).some((key) => !(key in Object(stored) || initial.includes(key)));
  return kept.filter((field) => hasStray || !isConverted(field, { stored, migrations }));
}
