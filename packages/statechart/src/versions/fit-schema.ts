import type { AnyMachineSnapshot } from 'xstate';
import { unlessThrown } from '../base/errors.ts';
import { isPlainObject } from '../base/realms.ts';
import { isSame, withAdditions, withDefaults } from '../values/context-parts.ts';
import { copyOfInitial } from '../values/copy-data.ts';
import { ERASED } from '../values/storable.ts';

// Checks a migrated context with the Standard Schema in `setup({ schemas: { context } })`. Ordinary steps are not
// checked, so a context may have held a refused value before, such as the empty email address of a new form.

type Path = readonly PropertyKey[];

interface SchemaResult {
  readonly value?: unknown;
  readonly issues?: readonly { readonly path?: readonly (PropertyKey | { readonly key: PropertyKey })[] }[];
}

/** Undefined if the schema throws or is asynchronous. */
function resultOf(validate: () => SchemaResult | Promise<unknown>): SchemaResult | undefined {
  const result = unlessThrown(validate);
  return result && 'then' in result ? void result.then(undefined, () => {}) : result;
}

type SchemaFit = { readonly added?: readonly string[]; readonly doubt?: string };

/**
 * Gives a context the defaults of its schema, and returns the top-level fields that got one. Throws if the schema
 * refuses a value that a migration has made. Any other problem is a `doubt`.
 * `stored` returns the context before the migrations, and `defaults` are the machine's own values for new fields.
 */
export function fitSchema(snapshot: AnyMachineSnapshot, stored: () => unknown, defaults: object = {}): SchemaFit {
  const { machine, context } = snapshot;
  const schema = Object(machine.schemas).context?.['~standard'];
  const name = `schemas.context of "${machine.id}"`;
  if (!schema) return {};
  const result = resultOf(() => schema.validate(context));
  if (!result) return { doubt: `${name} throws or returns a promise, so it checks nothing; use a synchronous schema` };
  if (result.issues) {
    const paths = result.issues.map(({ path = [] }) =>
      Array.from(path, (at) => (typeof at === 'object' ? at.key : at)),
    );
    // The message has only paths, because the text of an issue may quote a secret.
    const shown = (some: readonly Path[]) =>
      [...new Set(some.map((path) => ['context', ...path].map(String).join('.')))].slice(0, 5).join(', ');
    const before = Object(stored());
    const made = paths.filter((path) => {
      const value = valueAt(context, path);
      return value !== ERASED && ![before, { ...before, ...defaults }].some((own) => isKept(valueAt(own, path), value));
    });
    if (made.length > 0) throw new Error(`after the migration, ${name} refuses ${shown(made)}`);
    return { doubt: `${name} refuses ${shown(paths)}, which no migration has changed` };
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

const MISSING = Symbol('missing');

/** A path ends early at a value that is no object or array, such as a Map. */
const valueAt = (context: unknown, path: Path): unknown =>
  path.reduce((owner, key) => {
    if (!isPlainObject(owner) && !Array.isArray(owner)) return owner;
    return key in owner ? Reflect.get(owner, key) : MISSING;
  }, context);

/** Whether a value has at most gained fields. */
const isKept = (before: unknown, after: unknown): boolean => isSame(withAdditions(before, before, after), after);
