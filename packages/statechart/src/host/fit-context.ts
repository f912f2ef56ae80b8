import type { AnyMachineSnapshot } from 'xstate';
import { addedNaN, numbersIn } from './fit-numbers.ts';
import type { SnapshotToRestore } from './fit-states.ts';
import { convertsContext, hasEntries } from './migration.ts';
import type { SnapshotRecord } from './record.ts';

/**
 * Migrates the context of a machine with `convert`. If the machine's context is an object, its new fields get their
 * initial values. Returns their names, and the path of an added NaN.
 */
export function fitContext(
  { machine, migrations, snapshot }: SnapshotToRestore,
  convert: (context: unknown) => unknown,
): { readonly added: readonly string[]; readonly notNumber: string | undefined } {
  const stored = hasEntries(migrations) ? Object.keys(snapshot.context) : [];
  const before = migrations.some(convertsContext) ? numbersIn(snapshot.context) : undefined;
  const context = convert(snapshot.context);
  if (before && (typeof context !== 'object' || context === null))
    throw new Error('"context" of a migration must return the new context');
  const initial = typeof machine.config.context === 'object' ? machine.config.context : undefined;
  const added = Object.keys(initial ?? {}).filter((field) => !(field in (context as object)));
  const lost = added.filter(
    (field) => stored.includes(field) && !migrations.some(({ drops }) => drops?.includes(field)),
  );
  if (lost.length > 0) throw new Error(`"context" of a migration drops ${lost.join(', ')}; return the whole context`);
  snapshot.context = (added.length > 0 ? { ...initial, ...(context as object) } : context) as SnapshotRecord['context'];
  return { added, notNumber: before && addedNaN(before, numbersIn(snapshot.context)) };
}

interface SchemaResult {
  readonly issues?: readonly { readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] }[];
}

/**
 * Throws if a context does not fit the Standard Schema in `setup({ schemas: { context } })`.
 * The message has only paths, because the text of an issue may quote a secret.
 */
export function checkContextSchema({ machine, context }: AnyMachineSnapshot): void {
  const result: SchemaResult | Promise<unknown> | undefined = Object(machine.schemas).context?.['~standard']?.validate(
    context,
  );
  if (result && 'then' in result) {
    result.then(undefined, () => {});
    throw new Error(`schemas.context of "${machine.id}" returns a promise; use a synchronous schema`);
  }
  if (!result?.issues) return;
  const paths = result.issues.map(({ path = [] }) =>
    ['context', ...Array.from(path, (part) => String(typeof part === 'object' ? part.key : part))].join('.'),
  );
  const shown = [...new Set(paths)].slice(0, 5).join(', ');
  throw new Error(`after the migration, schemas.context of "${machine.id}" refuses ${shown}`);
}
