import type { EntitySettings } from '../settings/settings.ts';

// An instance knows nothing of later migrations. So each snapshot says which versions can read it.

/** A version of the machine, and the oldest version whose states and context have the same form. */
export type ReadableRange = readonly [version: number, readableFrom: number];

/** The parts of a migration that change neither the state nor the context. */
const KEEPS_FORM = ['ids', 'delays', 'children', 'input', 'events', 'actors'];

export function readableRangeOf({ version, migrate = {} }: EntitySettings): ReadableRange {
  const bounds = Object.entries(migrate).map(([from, migration], at) => {
    if (Object.keys(migration).some((part) => !KEEPS_FORM.includes(part))) return Number(from) + 1;
    // Nothing is known of the versions before the first entry.
    return at === 0 ? Number(from) : 1;
  });
  return [version, Math.max(1, ...bounds)];
}
