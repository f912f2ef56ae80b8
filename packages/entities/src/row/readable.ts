import type { Migration } from '@synod/statechart/internal/host';
import { matchesState, type StateValue } from 'xstate';
import type { ReadableRange } from '../requests/requests.ts';
import type { EntitySettings } from '../settings/settings.ts';

// An instance knows nothing of later migrations. So each snapshot says which versions can read it.

/** The parts of a migration that change neither the state nor the context. */
const KEEPS_FORM = ['ids', 'delays', 'children', 'input', 'events', 'actors'];

const keepsForm = (migration: Migration): boolean => Object.keys(migration).every((part) => KEEPS_FORM.includes(part));

export function readableRangeOf({ version, migrate = {} }: EntitySettings): ReadableRange {
  const bounds = Object.entries(migrate).map(([from, migration], at) => {
    if (!keepsForm(migration)) return Number(from) + 1;
    // Nothing is known of the versions before the first entry.
    return at === 0 ? Number(from) : 1;
  });
  const sameFormFrom = Math.max(1, ...bounds);
  const added: (readonly string[])[] = [];
  for (let from = sameFormFrom - 1; ; from--) {
    const migration = migrate[from];
    if (!migration || !(migration.adds || keepsForm(migration))) break;
    added.push(migration.adds ?? []);
  }
  return added.length > 0 ? [version, sameFormFrom, added] : [version, sameFormFrom];
}

/** Whether the migrations since `version` may change the context of a snapshot, or the states in its `value`. */
export function needsMigration({ migrate = {} }: EntitySettings, version: number, value: StateValue): boolean {
  const entries = Object.entries(migrate);
  if (version < Number(entries[0]?.[0])) return true;
  return entries.some(
    ([from, { states = {}, ...others }]) =>
      Number(from) >= version && (!keepsForm(others) || Object.keys(states).some((path) => matchesState(path, value))),
  );
}

/**
 * The paths of the context that later versions have added, which an instance must leave out of a snapshot.
 * Undefined if a later version has changed more than that, so that the instance cannot read the snapshot.
 */
export function pathsAddedAfter(
  { version, knowsVersion }: EntitySettings,
  [, sameFormFrom, added = []]: ReadableRange,
): readonly string[] | undefined {
  const versionsBehind = sameFormFrom - version;
  if (versionsBehind <= 0) return [];
  // A client without a version may well have the latest machine, which needs the added fields.
  if (!knowsVersion || versionsBehind > added.length) return undefined;
  return added.slice(0, versionsBehind).flat();
}
