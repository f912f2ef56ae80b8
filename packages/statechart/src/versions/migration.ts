import type { AnyEventObject, AnyStateMachine, EventObject, StateValue } from 'xstate';
import { SynodError } from '../base/errors.ts';
import { isPromise } from '../base/realms.ts';
import type { MachineStateNode } from '../values/record.ts';
import type { Shape } from './shape.ts';

// biome-ignore lint/suspicious/noExplicitAny: the program no longer has the types of old values
type Conversion<T = unknown> = (old: any) => T;

/**
 * How a stored actor changes from one version of its machine to the next. Keys are names of the old version.
 * `TState` has the paths of the new version's states.
 */
export interface Migration<TState extends string = string> {
  /**
   * Renamed and moved states, by path: `{ cart: 'basket', 'paying.card': 'checkout.card' }`.
   * Their substates, timers, children and history follow. A function chooses the path from the old context:
   * `{ cart: (old) => (old.items.length > 0 ? 'basket' : 'empty') }`.
   */
  readonly states?: Readonly<Record<string, TState | Conversion<TState>>>;
  /** Changed `id`s of states, and changed names in `setup({ actors })`. */
  readonly ids?: Readonly<Record<string, string>>;
  /**
   * Changed keys of `after`: `{ 1000: 2000 }`. The timer keeps its start time. `null` cancels it. States that still
   * have the old key are unaffected. To compute the timer of a named delay again, map its name to itself:
   * `{ grace: 'grace' }`.
   */
  readonly delays?: Readonly<Record<string, string | number | null>>;
  /** Changed ids of invoked and spawned actors. `null` drops the actor. */
  readonly children?: Readonly<Record<string, string | null>>;
  /**
   * Returns the new context. It may move or clone references to actors, but cannot use them. A reference that it
   * replaces by another object counts as dropped.
   */
  readonly context?: Conversion<object>;
  /**
   * Declares that the migration only adds these paths to the context: `['tip', 'items.*.tax']`. Instances of the old
   * version then still read its entities, without those fields. The migration may have no other field than `context`,
   * and a restore fails if that function changes anything else.
   */
  readonly adds?: readonly string[];
  /**
   * The paths that `context` drops on purpose: `['ssn', 'items.*.price']`. They are erased at once, also from what
   * earlier migrations have dropped. Any other dropped field is kept for 30 days.
   */
  readonly drops?: readonly string[];
  /**
   * Gets back what earlier migrations have dropped, before `context` runs. `[1]` puts back what `migrate[1]` has
   * dropped, at any depth, and keeps newer values. A function returns the context instead. Its `dropped[1]` has the
   * shape of the context, or is undefined. With `[1]`, a kept object or array replaces `null`, and a kept array or
   * `Set` replaces the present one only if it holds all of that one's data.
   */
  // biome-ignore lint/suspicious/noExplicitAny: as for `Conversion`
  readonly recover?: readonly number[] | ((old: any, dropped: Readonly<Record<number, any>>) => object);
  /** Returns the new input of a running promise, callback or observable, or of a message that creates an entity. */
  readonly input?: Conversion;
  /** Returns the new output of an actor that is done. */
  readonly output?: Conversion;
  /** Converts the delayed events and the stored messages for this actor, by their type. */
  readonly events?: Readonly<Record<string, Conversion<AnyEventObject>>>;
  /** The migrations of children, by their name in `setup({ actors })` or by their id. */
  readonly actors?: Readonly<Record<string, Migration>>;
}

export interface Versions {
  /** The version of the machine, which is stored with the actor. A whole number from 1. Default 1. */
  readonly version?: number | undefined;
  /**
   * The migration from each earlier version to the next.
   * Before a later migration, a version without a change needs `{}`. The versions after the last migration need no
   * entry, so without any entry, the data is restored as it is.
   */
  readonly migrate?: Readonly<Record<number, Migration>> | undefined;
  /**
   * The shape of each version. `synod shape` writes it into a module, together with `version` and `migrate`; pass
   * `...versions` of that module. A machine whose `context` is a function needs it.
   */
  readonly shapes?: Readonly<Record<number, Shape>> | undefined;
  /**
   * Runs a machine whose `context` is a function without `shapes`. Synod then does not notice that a stored context
   * lacks a new field, or has an old type. Default false.
   */
  readonly uncheckedShape?: boolean | undefined;
}

export const currentShapeOf = ({ version = 1, shapes }: Versions): Shape | undefined => shapes?.[version];

/** The shape of each version, from `from` to the current one. */
export const shapesFrom = (from: number, { version = 1, shapes }: Versions): (Shape | undefined)[] | undefined =>
  shapes && Array.from({ length: version - from + 1 }, (_, at) => shapes[from + at]);

export interface MessageValues {
  readonly event: EventObject;
  readonly input?: unknown;
}

const invalid = (why: string) => new SynodError('MIGRATION_INVALID', `Invalid version or migration: ${why}.`);

const isRecord = (value: unknown): value is object => typeof value === 'object' && value !== null;
const isText = (value: unknown): boolean => typeof value === 'string' && value !== '';

/** The valid values of each map of a migration. */
const MAPS = new Map<string, (value: unknown) => boolean>([
  // The empty path is the root, for the states of a region that a parallel root has lost.
  ['states', (value) => typeof value === 'string' || typeof value === 'function'],
  ['ids', isText],
  ['delays', (value) => value === null || isText(value) || typeof value === 'number'],
  ['children', (value) => value === null || isText(value)],
  ['actors', isRecord],
  ['events', (value) => typeof value === 'function'],
]);

/** The fields of a snapshot that a function of the same name converts. */
export const CONVERTED_FIELDS = ['context', 'input', 'output'] as const;
export type ConvertedField = (typeof CONVERTED_FIELDS)[number];

const FUNCTIONS = [...CONVERTED_FIELDS, 'recover'];

/** @throws SynodError `MIGRATION_INVALID`. */
export function checkVersions({ version = 1, migrate, shapes, uncheckedShape = false }: Versions): void {
  if (!Number.isSafeInteger(version) || version < 1)
    throw invalid(
      `version is ${typeof version === 'string' ? JSON.stringify(version) : version}; use a whole number from 1`,
    );
  if (typeof uncheckedShape !== 'boolean') throw invalid('uncheckedShape must be true or false');
  if (shapes !== undefined && (!shapes?.[version]?.states || shapes[version + 1]))
    throw invalid(
      `version is ${version}, which is not the last one in shapes; pass all of ...versions, and raise the version with "npx synod shape --raise"`,
    );
  if (migrate === undefined) return;
  if (!isRecord(migrate)) throw invalid('migrate is no object; write { 1: { states, context } }');
  for (const [from, migration] of Object.entries(migrate)) {
    if (!/^[1-9]\d*$/.test(from) || Number(from) >= version)
      throw invalid(`migrate has the key ${from} and version is ${version}; a key is the earlier version`);
    checkMigration(migration, `migrate.${from}`, Number(from));
  }
}

function checkMigration(migration: Migration, place: string, from: number): void {
  if (!isRecord(migration)) throw invalid(`${place} is no object; write { states, context }`);
  for (const [field, value] of Object.entries(migration)) {
    if (field === 'adds' || field === 'drops') {
      if (Array.isArray(value) && value.every(isText)) continue;
      throw invalid(`${place}.${field} must be a list of paths, such as ['address.zip']`);
    }
    if (field === 'recover' && typeof value !== 'function') {
      if (Array.isArray(value) && value.every((each) => Number.isInteger(each) && each > 0 && each < from)) continue;
      throw invalid(`${place}.recover must be a list of earlier versions, such as [1], or a function`);
    }
    const isValid = MAPS.get(field);
    if (!isValid && !FUNCTIONS.includes(field))
      throw invalid(`${place}.${field} is unknown; use ${[...FUNCTIONS, 'adds', 'drops', ...MAPS.keys()].join(', ')}`);
    if (isValid ? isRecord(value) && Object.values(value).every(isValid) : typeof value === 'function') continue;
    const entries = field === 'events' ? 'functions' : 'old and new names';
    throw invalid(`${place}.${field} must be ${isValid ? `an object of ${entries}` : 'a function'}`);
  }
  const other = migration.adds && Object.keys(migration).find((field) => field !== 'adds' && field !== 'context');
  if (other)
    throw invalid(
      `${place} has "adds", so it may only add fields; move "${other}" to a version of its own, or remove "adds"`,
    );
  for (const [name, child] of Object.entries(migration.actors ?? {}))
    checkMigration(child, `${place}.actors.${name}`, from);
}

export const hasEntries = (migrations: readonly Migration[]): boolean =>
  migrations.some((each) => Object.keys(each).length > 0);

export const convertsContext = ({ context, recover }: Migration): boolean => !!(context ?? recover);

/** Whether a migration may change the meaning of other values too. */
export const changesValues = ({ context, events }: Migration): boolean => !!(context ?? events);

/** Begins the reason why a value of an earlier version is refused. */
export const MISSING_MIGRATION = 'migrate has no entry for version';

/** Whether a migration converts stored messages. */
export const convertsMessages = ({ events, input }: Migration): boolean => !!(events ?? input);

/** These stand for an entry that `migrate` is known to have lost, without and with `convertsMessages`. */
const REMOVED: readonly Migration[] = [{ context: (old) => old }, { context: (old) => old, events: {} }];

/** Refuses the data that needs it, and is never applied. */
export const removedMigration = (convertedMessages: boolean) => REMOVED[Number(convertedMessages)] as Migration;

export const isRemoved = (migration: Migration | undefined): boolean => !!migration && REMOVED.includes(migration);

/**
 * Returns the migrations from version `from` to the current version, in order. Throws if one follows a missing entry.
 * That entry may have been removed, and the later migration would then misread the data.
 */
export function migrationsFrom(from: number, { migrate = {} }: Versions): readonly Migration[] {
  let missing = from;
  while (migrate[missing] && !isRemoved(migrate[missing])) missing++;
  if (migrate[missing])
    throw new Error(
      `${MISSING_MIGRATION} ${missing} any more; put it back, or write "${missing}: {}" to convert nothing`,
    );
  const later = Object.entries(migrate).filter(([version]) => Number(version) >= from);
  if (later.some(([version]) => Number(version) > missing))
    throw new Error(
      `${MISSING_MIGRATION} ${missing}, but has a later one; add the entry that version ${missing + 1} had, or "${missing}: {}" if it had none`,
    );
  return later.map(([, migration]) => migration);
}

function convert(value: unknown, conversion: Conversion | undefined, field: string): unknown {
  if (!conversion) return value;
  const converted = conversion(value);
  if (isPromise(converted) || (converted === undefined && value !== undefined))
    throw new Error(`"${field}" of a migration must return the new value, and not wait`);
  return converted;
}

export const migratedValue = (value: unknown, field: ConvertedField, migrations: readonly Migration[]): unknown =>
  migrations.reduce((old, migration) => convert(old, migration[field], field), value);

export const convertsEvent = ({ type }: EventObject, migrations: readonly Migration[]): boolean =>
  migrations.some(({ events }) => migrationEntry(events, type));

/**
 * Tells for each migration whether it converts an event, whose type may change on the way.
 * It may change the event in place.
 */
export function conversionsOfEvent(event: EventObject, migrations: readonly Migration[]): boolean[] {
  let current = event;
  return migrations.map((migration) => {
    const isConverted = convertsEvent(current, [migration]);
    current = migratedEvent(current, [migration]);
    return isConverted;
  });
}

export const migratedEvent = (event: EventObject, migrations: readonly Migration[]): EventObject =>
  migrations.reduce((old, { events }) => {
    const converted = convert(old, migrationEntry(events, old.type), 'events') as EventObject | null;
    if (typeof converted?.type === 'string') return converted;
    throw new Error('"events" of a migration must return the whole event, with its type');
  }, event);

/** Looks up a stored name in one of a migration's maps, ignoring inherited properties. */
export const migrationEntry = <T>(map: Readonly<Record<string, T>> | undefined, name: string): T | undefined =>
  map && Object.hasOwn(map, name) ? map[name] : undefined;

/**
 * Returns a state's path after a migration. The longest renamed prefix wins.
 * A path that a function chooses stays as it is, unless the migration comes from `withChosenStates`.
 */
export function migratedStatePath(path: string, { states }: Migration): string {
  for (let end = path.length; end > 0; end = path.lastIndexOf('.', end - 1)) {
    const moved = migrationEntry(states, path.slice(0, end));
    if (moved !== undefined) return typeof moved === 'string' ? moved + path.slice(end) : path;
  }
  return path;
}

/** Replaces each function in `states` by its result for one old context. A function runs only if its path is needed. */
export function withChosenStates(migration: Migration, oldContext: () => unknown): Migration {
  if (!migration.states) return migration;
  const states = { ...migration.states };
  for (const [path, choose] of Object.entries(states)) {
    if (typeof choose !== 'function') continue;
    let chosen: unknown;
    const get = () => {
      chosen ??= choose(oldContext());
      if (typeof chosen === 'string') return chosen;
      throw new Error(`the function for "${path}" in "states" must return the path of a state`);
    };
    Object.defineProperty(states, path, { get });
  }
  return { ...migration, states };
}

/** Returns the dotted paths of the leaf states in a state value. */
export const leafPathsOf = (value: StateValue): string[] =>
  typeof value === 'string'
    ? [value]
    : Object.entries(value).flatMap(([key, inner = {}]) => {
        const leaves = leafPathsOf(inner);
        return leaves.length === 0 ? [key] : leaves.map((leaf) => `${key}.${leaf}`);
      });

/** Finds the states of a machine by stored paths and ids. */
export class StateIndex {
  readonly byPath: Map<string, MachineStateNode> = new Map();
  readonly #byId = new Map<string, MachineStateNode>();
  readonly #machineId: string;

  constructor({ root, id }: AnyStateMachine) {
    this.#machineId = id;
    const add = (node: MachineStateNode) => {
      this.byPath.set(node.path.join('.'), node);
      this.#byId.set(node.id, node);
      Object.values(node.states).forEach(add);
    };
    add(root);
  }

  /**
   * Finds a state by id. For XState's default ids, it falls back to the path,
   * in case the machine's or the state's id has changed.
   */
  find(id: string): MachineStateNode | undefined {
    const start = this.#pathStart(id);
    return this.#byId.get(id) ?? (start > 0 ? this.byPath.get(id.slice(start)) : undefined);
  }

  /** The id of a state after a migration. */
  movedId(id: string, migration: Migration): string {
    const start = this.#pathStart(id);
    return (
      migrationEntry(migration.ids, id) ??
      (start > 0 ? id.slice(0, start) + migratedStatePath(id.slice(start), migration) : id)
    );
  }

  #pathStart(id: string): number {
    return id.startsWith(`${this.#machineId}.`) ? this.#machineId.length + 1 : id.indexOf('.') + 1;
  }
}

/**
 * Converts a stored message for the version `from` of its receiver. Returns undefined if no migration concerns it.
 * A version of 0 is unknown, and then throws if any migration concerns the message.
 */
export function migratedMessage(message: MessageValues, from: number, versions: Versions): MessageValues | undefined {
  const entries = Object.entries(versions.migrate ?? {});
  const migrate = Object.fromEntries(entries.map(([at, each]) => [at, each === removedMigration(false) ? {} : each]));
  const migrations = from > 0 ? migrationsFrom(from, { migrate }) : Object.values(migrate);
  const convertsInput = 'input' in message && migrations.some(({ input }) => input);
  if (!convertsInput && !convertsEvent(message.event, migrations)) return undefined;
  if (from === 0) throw new Error('it was stored without the version of its receiver');
  const event = migratedEvent(message.event, migrations);
  return convertsInput ? { event, input: migratedValue(message.input, 'input', migrations) } : { ...message, event };
}
