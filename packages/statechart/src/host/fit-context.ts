import type { AnyMachineSnapshot } from 'xstate';
import { isSame, withDefaults } from './context-parts.ts';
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
  readonly value?: unknown;
  readonly issues?: readonly { readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] }[];
}

/**
 * Gives a context the defaults of the Standard Schema in `setup({ schemas: { context } })`, and returns the top-level
 * fields that got one. Throws if the context does not fit.
 */
export function fitSchema(snapshot: AnyMachineSnapshot): readonly string[] {
  const { machine, context } = snapshot;
  const validate = (value: unknown) => Object(machine.schemas).context?.['~standard']?.validate(value);
  const output = outputOf(validate(context), machine);
  const filled = Object(withDefaults(context, output));
  const added = Object.keys(filled).filter((field) => !Object.is(filled[field], context[field]));
  if (added.length === 0) return added;
  // A default changes nothing in the output. Anything else that the context lacks has come from a transform.
  const again: SchemaResult = validate(filled);
  const transformed = added.find((field) => again.issues || !isSame(Object(again.value)[field], Object(output)[field]));
  if (transformed)
    throw new Error(`schemas.context of "${machine.id}" transforms what "${transformed}" lacks; add that in "context"`);
  snapshot.context = filled;
  return added;
}

/** The message has only paths, because the text of an issue may quote a secret. */
function outputOf(result: SchemaResult | Promise<unknown> | undefined, machine: { readonly id: string }): unknown {
  if (result && 'then' in result) {
    result.then(undefined, () => {});
    throw new Error(`schemas.context of "${machine.id}" returns a promise; use a synchronous schema`);
  }
  if (!result?.issues) return result?.value;
  const paths = result.issues.map(({ path = [] }) =>
    ['context', ...Array.from(path, (part) => String(typeof part === 'object' ? part.key : part))].join('.'),
  );
  const shown = [...new Set(paths)].slice(0, 5).join(', ');
  throw new Error(`after the migration, schemas.context of "${machine.id}" refuses ${shown}`);
}
