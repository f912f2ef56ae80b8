import { isPlainObject } from '../base/realms.ts';
import { copyOfInitial } from '../values/copy-data.ts';
import { addedNaN, numbersIn } from '../values/numbers.ts';
import { type ActorRecord, UnconvertedError } from '../values/record.ts';
import type { Fields } from '../values/storable.ts';
import type { SnapshotToRestore } from './fit-states.ts';
import { convertsContext, type Migration } from './migration.ts';
import {
  declarationOf,
  entriesOf,
  type FormerFields,
  formerFieldsOf,
  hasOwnOutline,
  kindOf,
  type Outline,
} from './outline.ts';

// Takes a stored context through the versions of its machine. A version may declare its fields: by its recorded shape,
// or, for the current one, by an object as `context`. When the context reaches such a version, it gets the defaults
// that it lacks, and must have the declared fields.
//
// A row of version 1 in version 3 thus takes this way: the defaults of 1, migrate[1], the defaults of 2, migrate[2],
// the defaults of 3. So each migration gets a context of the type that its version has.

/** The fields of one version of a machine. */
interface DeclaredFields {
  readonly fields: Outline;
  /** By their dotted paths. */
  readonly defaults: Readonly<Fields>;
}

/** What is known of a stored context, and of the versions that it must pass. */
interface ContextRoute {
  /** The version that has stored it. */
  readonly from: number;
  /** One item for each version, from the stored one to the current one. */
  readonly declared: readonly (DeclaredFields | undefined)[];
  /** The migration from each of these versions to the next. The last ones may be missing. */
  readonly migrations: readonly Migration[];
  /** Whether `declared` has recorded shapes, and not an object as `context`. */
  readonly isRecorded: boolean;
  /** Whether the first of `declared` has stored it, so that it needs no check there. */
  readonly isChecked: boolean;
  /** Whether plain XState has stored it. Its JSON omits a field that is undefined. */
  readonly isPlain: boolean;
  readonly isMigrated: boolean;
  /** The fields of the machine that has stored it, for the outline of the first declared version. */
  formerFields(current: Outline): FormerFields | undefined;
}

/** Begins the reason why a stored context is refused. */
export const CONTEXT_MISFIT = 'its context';

/** Returns the context for the migration that has this index among those of a restore. */
export type Prepare = (index: number, context: unknown) => unknown;

interface FittedContext {
  /** The paths that have got their defaults. */
  readonly added: readonly string[];
  /** The path of a NaN that a migration has added. */
  readonly notNumber?: string | undefined;
}

/**
 * Replaces the context of a snapshot by one that fits the current machine. `convert` applies the migrations, which may
 * change the context in place. `logicKey` finds the snapshot's outline in `record`.
 */
export function fitContext(
  fitting: SnapshotToRestore,
  record: ActorRecord,
  logicKey: string,
  convert: (context: unknown, prepare: Prepare) => unknown,
): FittedContext {
  const { machine, migrations, snapshot, shapes, isPlain = false } = fitting;
  // A view may show a finished root, but nothing reads a finished child.
  const isRead = logicKey === '' || snapshot.status === 'active';
  const declared = !isRead ? [] : (shapes ?? [...migrations.map(() => undefined), declarationOf(machine)]);
  const fitter = new ContextFitter({
    from: record.machineVersion ?? 1,
    declared,
    migrations,
    isRecorded: shapes !== undefined,
    isChecked: shapes ? fitting.hasOwnShape === true : hasOwnOutline(record, logicKey, machine),
    isPlain,
    isMigrated: fitting.isMigrated,
    // The record of another shape has passed a check, but the app may since have recorded its shapes anew.
    formerFields: (fields) =>
      record.shape && shapes ? requiredFieldsOf(fields) : formerFieldsOf(record, logicKey, fields),
  });
  const before = migrations.some(convertsContext) ? numbersIn(snapshot.context) : undefined;
  let context = convert(snapshot.context, (index, each) => fitter.at(index, each));
  for (let index = migrations.length; index < declared.length; index++) context = fitter.at(index, context);
  snapshot.context = context as Fields;
  return { added: fitter.added, notNumber: before && addedNaN(before, numbersIn(snapshot.context)) };
}

/** Gives a context the defaults of each recorded shape, and checks nothing. */
export const withDefaultsOf =
  (shapes: SnapshotToRestore['shapes']): Prepare =>
  (index, context) =>
    Object.entries(shapes?.[index]?.defaults ?? {}).reduce(
      (each, [path, value]) => (isLacking(each, path) ? withField(each, path, copyOfInitial(value)) : each),
      context as Fields,
    );

/** Fits one context. Call `at` with each index of `route.declared` in turn, before the migration of that version. */
class ContextFitter {
  /** The paths that have got their defaults. */
  readonly added: string[] = [];
  readonly #route: ContextRoute;
  /** The index of the last version that has declared its fields. */
  #last: number | undefined;
  /** The paths that had a value before the migrations since: those that the next version declares, and former ones. */
  #hadValue: readonly string[] | undefined;

  constructor(route: ContextRoute) {
    this.#route = route;
  }

  /** Returns the context with the defaults of a version. Throws if it does not fit that version. */
  at(index: number, given: unknown): unknown {
    if (typeof given !== 'object' || given === null)
      throw new Error('"context" of a migration must return the new context');
    const { declared } = this.#route;
    const own = declared[index];
    const context = own ? this.#fit(index, given as Fields, own) : (given as Fields);
    const next = declared.find((each, at) => at > index && each);
    if (next && (own || index === 0)) {
      const former = own ? undefined : this.#route.formerFields(next.fields);
      const paths = [...requiredFieldsOf(next.fields).keys(), ...(former?.keys() ?? [])];
      this.#hadValue = paths.filter((path) => fieldAt(context, path) !== undefined);
    }
    if (own) this.#last = index;
    return context;
  }

  #fit(index: number, given: Fields, own: DeclaredFields): Fields {
    const { from, declared, migrations, isRecorded, isChecked } = this.#route;
    const drops = migrations.slice(this.#last ?? 0, index).flatMap((each) => each.drops ?? []);
    const required = this.#hadValue ? [...requiredFieldsOf(own.fields).keys()] : [];
    const lost = required.filter(
      (path) => this.#hadValue?.includes(path) && isLacking(given, path) && !isDropped(path, drops),
    );
    if (lost.length > 0)
      throw new Error(
        `"context" of a migration drops ${lost.join(', ')}; return the whole context, or name that in "drops"`,
      );
    const whole = this.#route.isPlain && this.#last === undefined ? this.#withOmitted(given, own) : given;
    const lacking = Object.keys(own.defaults).filter((path) => isLacking(whole, path));
    // No step removes a top-level field, so the machine that has stored this context did not have its recorded shape.
    const isOwn = index === 0 && isChecked && isRecorded;
    const foreign = isOwn && lacking.find((name) => name in own.fields && !mayBeUndefined(own.fields[name]));
    if (foreign)
      throw new UnconvertedError(
        `${CONTEXT_MISFIT} lacks the field "${foreign}", because the machine had changed without "npx synod shape"; run that, and see "npx synod explain SNAPSHOT_MISMATCH"`,
      );
    const context = lacking.reduce((each, path) => withField(each, path, copyOfInitial(own.defaults[path])), whole);
    this.added.push(...lacking);
    if (index === 0 && isChecked) return context;

    const earlier = declared[this.#last ?? -1];
    const former = earlier ? requiredFieldsOf(earlier.fields) : this.#route.formerFields(own.fields);
    // Without a shape, only a comparison of two objects can show a change.
    if (!former && !isRecorded) return context;
    const misfit =
      (former && (earlier ? undefinedIn(context, own.fields, former) : this.#renamingIn(whole, own, former, drops))) ||
      misfitOf(context, own.fields, former ?? new Map(), '');
    if (!misfit) return context;
    const advice = !isRecorded
      ? 'run "npx synod shape FILE" on the earlier machine and then on this one, or write a migration with "context" or "drops"'
      : earlier
        ? `set it in "context" of migrate.${from + index - 1}`
        : `it was stored before the shape of version ${from + index} was recorded, so see "npx synod explain SNAPSHOT_MISMATCH"`;
    throw new UnconvertedError(`${CONTEXT_MISFIT} ${misfit}; ${advice}`);
  }

  /** Gives back the undefined fields that the JSON of plain XState has omitted, as far as they may be undefined. */
  #withOmitted(context: Fields, { fields, defaults }: DeclaredFields): Fields {
    const { isRecorded, isMigrated } = this.#route;
    const isOmitted = (name: string) =>
      isRecorded ? fields[name] === 'any' || (fields[name] === 'optional' && name in defaults) : !isMigrated;
    const omitted = Object.keys(fields).filter(isOmitted);
    return { ...Object.fromEntries(omitted.map((name) => [name, undefined])), ...context };
  }

  /** Describes a new top-level field that has no value of its own, although it may be another one under a new name. */
  #renamingIn(context: Fields, { fields }: DeclaredFields, former: FormerFields, drops: readonly string[]) {
    const added = Object.keys(fields).filter((name) => !former.has(name));
    const appeared = added.filter(
      (name) => context[name] === undefined && (!(name in context) || !mayBeUndefined(fields[name])),
    );
    // A shape does not list all nested fields, so only an object shows that one has gone.
    const current = new Map(entriesOf(fields));
    const isGone = (path: string) =>
      !current.has(path) &&
      (!path.includes('.') || (!this.#route.isRecorded && current.get(ownerOf(path)) === 'object'));
    const hadValue = (path: string) => this.#hadValue?.includes(path) ?? fieldAt(context, path) !== undefined;
    const gone = [...former.keys()].filter((path) => isGone(path) && hadValue(path) && !isDropped(path, drops));
    // A migration has dealt with the old fields if it has removed them, and has set as many new ones.
    const isConverted =
      gone.every((path) => fieldAt(context, path) === undefined) && gone.length <= added.length - appeared.length;
    if (appeared.length === 0 || isConverted) return undefined;
    return `lacks the new field ${quoted(appeared)}, which may be a new name for ${quoted(gone)}`;
  }
}

const mayBeUndefined = (kind: Outline[string] | undefined): boolean => kind === 'any' || kind === 'optional';

const ownerOf = (path: string): string => path.slice(0, path.lastIndexOf('.'));

/** Describes a new required field that a migration has left undefined, as it does when it reads a misspelt name. */
function undefinedIn(context: Fields, fields: Outline, former: FormerFields): string | undefined {
  const isUnset = (name: string) => !former.has(name) && !mayBeUndefined(fields[name]) && context[name] === undefined;
  const name = Object.keys(fields).find(isUnset);
  return name && `lacks the field "${name}"`;
}

const quoted = (names: readonly string[]): string => names.map((name) => JSON.stringify(name)).join(', ');

const requiredFieldsOf = (fields: Outline): FormerFields =>
  new Map(entriesOf(fields).filter(([, kind]) => kind !== 'optional'));

/**
 * Describes the first field of an object that does not fit its outline. Only what differs from the `former` fields
 * counts, because a step may give a field any value. No step can remove a top-level field.
 */
function misfitOf(object: Fields, outline: Outline, former: FormerFields, prefix: string): string | undefined {
  for (const [name, part] of Object.entries(outline)) {
    const path = prefix + name;
    if (part === 'optional') continue;
    if (!Object.hasOwn(object, name) && !(prefix && former.has(path))) return `lacks the field "${path}"`;
    const value = object[name];
    const was = former.get(path);
    if (value === undefined || value === null || part === 'any' || was === 'any') continue;
    const kind = typeof part === 'string' ? part : 'object';
    const hasNewFields = () => entriesOf(part as Outline, `${path}.`).some(([inner]) => !former.has(inner));
    const hasChanged = was ? was !== kind : kind === 'object' && hasNewFields();
    if (hasChanged && kindOf(value) !== kind) return `has the type ${kindOf(value)} in "${path}", and needs ${kind}`;
    const inner =
      typeof part === 'object' && isPlainObject(value) && misfitOf(value as Fields, part, former, `${path}.`);
    if (inner) return inner;
  }
  return undefined;
}

/** A top-level field may have dots in its name. */
const keysOf = (context: Fields, path: string): string[] => (Object.hasOwn(context, path) ? [path] : path.split('.'));

const fieldAt = (context: Fields, path: string): unknown =>
  keysOf(context, path).reduce<unknown>((owner, key) => Object(owner)[key], context);

/** Whether a context has the object to which a field belongs, but not that field. */
export function isLacking(context: Fields, path: string): boolean {
  const keys = keysOf(context, path);
  const name = keys.pop() as string;
  const owner = keys.length > 0 ? fieldAt(context, keys.join('.')) : context;
  return (owner === context || isPlainObject(owner)) && !Object.hasOwn(owner as object, name);
}

/** Copies the objects on the way to a field, because other fields may share them. */
function withField(object: Fields, path: string, value: unknown): Fields {
  const [name = '', ...rest] = path.split('.');
  return { ...object, [name]: rest.length > 0 ? withField(object[name] as Fields, rest.join('.'), value) : value };
}

/** Whether `drops` names a field, or an object that has it. */
function isDropped(path: string, drops: readonly string[]): boolean {
  const keys = path.split('.');
  return drops.some((each) => each.split('.').every((key, at) => (key === '*' ? at < keys.length : key === keys[at])));
}
