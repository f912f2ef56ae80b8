import type { AnyMachineSnapshot } from 'xstate';
import { isPlainObject } from '../realms.ts';
import { isSame, withAdditions, withDefaults } from './context-parts.ts';
import { copyOfInitial } from './copy-data.ts';
import { addedNaN, numbersIn } from './fit-numbers.ts';
import type { SnapshotToRestore } from './fit-states.ts';
import { type FormerFields, fieldAt, hasFieldAt, hasOtherFields, pathOfName } from './initial-fields.ts';
import { isStillMade } from './input-fields.ts';
import { convertsContext, hasEntries } from './migration.ts';
import { newFieldsOf, withInitialValues } from './new-fields.ts';
import { initialContextFor } from './own-fields.ts';
import { type ContextFactory, contextFor, createPlaceholder } from './placeholder.ts';
import type { SnapshotRecord } from './record.ts';
import { comparablePaths, describeRenaming, forgottenAmong, gainedFieldsIn, leftFieldsIn } from './renaming.ts';
import { type Path, pathsOf, resultOf, type SchemaResult } from './schema-result.ts';
import { ERASED } from './storable.ts';

/**
 * Migrates the context of a machine with `convert`, and gives its new fields their initial values.
 * A migration may change the context in place, so `original` returns it as it was stored.
 * It also returns the path of an added NaN, and what may be a renaming since `formerFields`.
 */
export function fitContext(
  { machine, migrations, snapshot, isPlain, isMigrated }: SnapshotToRestore,
  convert: (context: unknown) => unknown,
  formerFields: FormerFields,
  original: () => unknown,
): {
  readonly added: readonly string[];
  /** Whether the machine has other initial fields than `formerFields`. */
  readonly hasChanged: boolean;
  readonly notNumber?: string | undefined;
  readonly renaming?: string | undefined;
} {
  const stored = hasEntries(migrations) ? Object.keys(snapshot.context) : [];
  const before = migrations.some(convertsContext) ? numbersIn(snapshot.context) : undefined;
  const initial = initialContextFor(machine, snapshot.context, formerFields.names ?? []);
  const hasChanged = hasOtherFields(formerFields.names, initial.names);
  const former = comparablePaths(formerFields.names ?? [], initial.names);
  const left = leftFieldsIn(snapshot.context, former, initial.whole).filter(
    (field) => !isStillMade(machine, field, snapshot.context, formerFields),
  );
  const held = before
    ? initial.names.map(pathOfName).filter((field) => fieldAt(snapshot.context, field) !== undefined)
    : [];
  const context = convert(snapshot.context);
  if (before && (typeof context !== 'object' || context === null))
    throw new Error('"context" of a migration must return the new context');
  const values = newFieldsOf(machine, context, formerFields);
  const added = [...values.keys()];
  // JSON omits a field that is undefined, and plain XState leaves it so.
  if (isPlain && !isMigrated) {
    const omitted = added.filter((field) => Object.hasOwn(Object(initial.context), field));
    snapshot.context = { ...Object.fromEntries(omitted.map((field) => [field, undefined])), ...(context as object) };
    return { added: [], hasChanged };
  }
  const reset = added.filter(
    (field) => stored.includes(field) && !migrations.some(({ drops }) => drops?.includes(field)),
  );
  const lacking = held.filter((field) => hasFieldAt(context, field) === false);
  const lost =
    reset.length > 0 ? reset : forgottenAmong(lacking, original, context, initial.names.map(pathOfName), migrations);
  if (lost.length > 0)
    throw new Error(
      `"context" of a migration drops ${lost.join(', ')}; return the whole context, or name that in "drops"`,
    );
  const renaming =
    left.length > 0
      ? describeRenaming({
          stored: original(),
          migrations,
          left,
          ...gainedFieldsIn(context, formerFields.names ?? [], initial.names),
        })
      : undefined;
  snapshot.context = withInitialValues(machine, context, values) as SnapshotRecord['context'];
  return { added, hasChanged, renaming, notNumber: before && addedNaN(before, numbersIn(snapshot.context)) };
}

type SchemaFit = { readonly added?: readonly string[]; readonly doubt?: string };

/**
 * Gives a context the defaults of the Standard Schema in `setup({ schemas: { context } })`, and returns the top-level
 * fields that got one. Throws if the schema refuses a context that is no draft. Any other problem is a
 * `doubt`. `stored` returns the context before the migrations.
 */
export function fitSchema(snapshot: AnyMachineSnapshot, stored: () => unknown): SchemaFit {
  const { machine, context } = snapshot;
  const schema = Object(machine.schemas).context?.['~standard'];
  const name = `schemas.context of "${machine.id}"`;
  if (!schema) return {};
  const result = resultOf(() => schema.validate(context));
  if (!result) return { doubt: `${name} throws or returns a promise, so it checks nothing; use a synchronous schema` };
  if (result.issues) {
    const paths = pathsOf(result);
    // The message has only paths, because the text of an issue may quote a secret.
    const shown = [...new Set(paths.map((path) => ['context', ...path].map(String).join('.')))].slice(0, 5).join(', ');
    const before = Object(stored());
    const isOwn = (path: Path) =>
      valueAt(context, path) === ERASED ||
      [before, { ...before, ...machine.config.context }].some((own) =>
        isKept(valueAt(own, path), valueAt(context, path)),
      );
    // A draft has a refused value of the machine's own making. It may gain further such fields, but lose none.
    const isDraft = paths.some(isOwn) && paths.every((path) => isOwn(path) || valueAt(before, path) === MISSING);
    // A step may add an unfinished item. So a nested field must also have left a stray one behind, as a renaming does.
    const isNeverMissing = (path: Path) =>
      valueAt(context, path) === MISSING &&
      comesFromInput(snapshot, path) &&
      (path.length === 1 || hasStrayField(context, path.slice(0, -1), () => schema.validate(context)));
    if (!isDraft || paths.some(isNeverMissing)) throw new Error(`after the migration, ${name} refuses ${shown}`);
    return { doubt: `${name} refuses ${shown}; unless that is a draft, convert it in "context" of a migration` };
  }
  // A schema may return the same default object each time.
  const filled = Object(withDefaults(context, copyOfInitial(result.value, context)));
  const added = Object.keys(filled).filter((field) => !Object.is(filled[field], context[field]));
  if (added.length === 0) return {};
  // A default changes nothing in the output. Anything else that the context lacks has come from a transform.
  const again = resultOf(() => schema.validate(filled));
  const transformed = added.find(
    (field) => again?.issues || !isSame(Object(again?.value)[field], Object(result.value)[field]),
  );
  if (transformed)
    return {
      doubt: `it gets no defaults, because ${name} transforms what "${transformed}" lacks; add them in "context"`,
    };
  snapshot.context = filled;
  return { added };
}

/** Whether each new context has a missing field: the schema of the input requires it, and the context takes it over. */
function comesFromInput({ machine: { schemas, config }, context }: AnyMachineSnapshot, path: Path): boolean {
  const refused = pathsOf(resultOf(() => Object(schemas).input?.['~standard'].validate(context)));
  if (typeof config.context !== 'function' || !refused.some((each) => isSame(each, path))) return false;
  const [field = ''] = path;
  const value = createPlaceholder();
  return Object(contextFor(config.context as ContextFactory, { ...context, [field]: value }))[field] === value;
}

/** Whether the object at `path` has a field that the schema does not know, and for which it takes any value. */
function hasStrayField(context: unknown, path: Path, validate: () => SchemaResult | Promise<unknown>): boolean {
  const owner = Object(valueAt(context, path));
  return Object.entries(owner).some(([key, value]) => {
    owner[key] = MISSING;
    const refused = pathsOf(resultOf(validate));
    owner[key] = value;
    return !refused.some((each) => isSame(each, [...path, key]));
  });
}

const MISSING = Symbol('missing');

/** A path ends early at a value that is no object or array, such as a Map. */
const valueAt = (context: unknown, path: Path): unknown =>
  path.reduce((owner, key) => {
    if (!isPlainObject(owner) && !Array.isArray(owner)) return owner;
    return key in owner ? Reflect.get(owner, key) : MISSING;
  }, context);

/** Whether a value has at most gained fields. */
const isKept = (before: unknown, after: unknown): boolean => isSame(withAdditions(before, before, after), after);
