import {
  CONTEXT_MISFIT,
  currentShapeOf,
  declarationOf,
  type EventOutcome,
  entriesOf,
  formerFieldsOf,
  isLacking,
  listsOtherFields,
  StorageDecoder,
  withDefaultsOf,
  withoutPaths,
} from '@synod/statechart/internal/host';
import { type AnyMachineSnapshot, type EventObject, matchesState, type StateValue } from 'xstate';
import type { EntityWaiting } from '../api/snapshot-types.ts';
import type { StoredSnapshot } from '../requests/requests.ts';
import { needsMigration, pathsAddedAfter } from '../row/readable.ts';
import type { EntitySettings } from '../settings/settings.ts';
import { entityTooNewError, isMismatch } from '../shared/errors.ts';
import { decodeStored } from '../values/values.ts';
import { contextForGuards, runGuards } from './guard-context.ts';

/** The key of a snapshot's unfinished promises, which only `serveEntities` reads. */
export const RUNS = Symbol.for('synod.snapshotRuns');

const copies = <T>(items: readonly T[]): T[] => decodeStored(items) as T[];

/** The key of whether a later version has migrated a snapshot, so that its names may have other meanings. */
export const IS_MIGRATED = Symbol('migrated by a later version');

const IS_UNMIGRATED = Symbol.for('synod.snapshotIsUnmigrated');

/** Whether a snapshot still has the form of an earlier machine, because its migration is missing or has failed. */
export const isUnmigrated = (snapshot: object): boolean => Reflect.get(snapshot, IS_UNMIGRATED) === true;

const TOO_NEW = Symbol('too new');

/**
 * Whether the machine that has stored a context may have renamed a field of this machine's object as `context`.
 * With a shape, a renaming has a migration, which `readable` tells.
 */
function isRenamed({ machine, version }: EntitySettings, stored: StoredSnapshot): boolean {
  const { outline, initialFields, error, readable: [storedBy = version] = [] } = stored;
  const record = { outlines: outline && { '': outline }, initialFields: initialFields && { '': initialFields } };
  // An entity that does not fit its owner's machine is unmigrated.
  if (storedBy < version || !listsOtherFields(record, '', machine)) return false;
  if (storedBy === version && error !== undefined && isMismatch(error)) return false;
  const fields = declarationOf(machine)?.fields ?? {};
  const own = entriesOf(fields).map(([path]) => path);
  const theirs = [...(formerFieldsOf(record, '', fields)?.keys() ?? [])];
  const isGone = (path: string) => !theirs.includes(path) && isLacking(Object(stored.context), path);
  return own.some(isGone) && theirs.some((path) => !own.includes(path));
}

/** Whether a context lacks a top-level field that this machine relies on. */
function lacksFields(settings: EntitySettings, context: unknown): boolean {
  const { fields = {} } = currentShapeOf(settings) ?? declarationOf(settings.machine) ?? {};
  return Object.keys(fields).some((name) => fields[name] !== 'optional' && !(name in Object(context)));
}

/** A new default keeps the version, so during a deployment the owner may still have a shape without it. */
function withOwnDefaults(settings: EntitySettings, stored: StoredSnapshot, context: unknown): unknown {
  const shape = currentShapeOf(settings);
  if (!shape || stored.shape === shape.id || stored.readable?.[0] !== settings.version) return context;
  return stored.error !== undefined && isMismatch(stored.error) ? context : withDefaultsOf([shape])(0, context);
}

/**
 * Returns a context without the fields that later versions have added, or `TOO_NEW` if this instance cannot read it.
 * No restore has verified `adds` for an entity that a later version has created. So this checks that the context still
 * has the fields with which the machine begins.
 */
function readableContext(settings: EntitySettings, stored: StoredSnapshot, context: unknown): unknown {
  const added = stored.readable ? pathsAddedAfter(settings, stored.readable) : [];
  if (!added) return TOO_NEW;
  if (added.length === 0) return withOwnDefaults(settings, stored, context);
  const rest = withoutPaths(context, added) as object;
  return lacksFields(settings, rest) ? TOO_NEW : rest;
}

/** During a deployment, a snapshot may be too new for this instance's machine. It then offers only its data. */
export class SnapshotCopy {
  readonly value: StateValue;
  readonly context: unknown;
  readonly status: StoredSnapshot['status'];
  readonly output: unknown;
  readonly error: string | undefined;
  readonly revision: number;
  readonly #settings: EntitySettings;
  readonly #stored: StoredSnapshot;
  readonly #isMigrated: boolean;
  readonly #isRenamed: boolean;
  readonly #refersToActors: boolean;
  #waiting: EntityWaiting | undefined;
  #state: AnyMachineSnapshot | undefined;

  constructor(settings: EntitySettings, stored: StoredSnapshot) {
    this.#settings = settings;
    this.#stored = stored;
    this.value = decodeStored(stored.value) as StateValue;
    const decoder = new StorageDecoder();
    const copy = decoder.value({ context: stored.context, output: stored.output }, [], stored.traits) as StoredSnapshot;
    this.#refersToActors = decoder.hasLinks;
    const context = readableContext(settings, stored, copy.context);
    this.#isRenamed = isRenamed(settings, stored);
    this.#isMigrated = context === TOO_NEW || this.#isRenamed;
    this.context = this.#isMigrated ? copy.context : context;
    this.status = stored.status;
    this.output = copy.output;
    this.error = stored.error;
    this.revision = stored.revision;
    if (!this.isTooNew) return;
    const { code, message } = entityTooNewError(settings);
    settings.warn(code, message);
  }

  // The following fields are getters, so that two snapshots of one revision are equal and have the same JSON.

  get outcome(): (EventOutcome & { readonly repeated?: true }) | undefined {
    const { outcome, isRepeated } = this.#stored;
    const first: EventOutcome | undefined =
      outcome === true ? { taken: true } : outcome && { taken: false, guards: [...outcome] };
    return first && isRepeated ? { ...first, repeated: true } : first;
  }

  get updatedAt(): number | undefined {
    return this.#stored.updatedAt;
  }

  get waiting(): EntityWaiting | undefined {
    const { timers, promises = [], messages = [], unsent = 0 } = this.#stored;
    this.#waiting ??= timers && {
      timers: copies(timers),
      promises: copies(promises),
      messages: messages.map((message) => ({ ...message })),
      unsent,
    };
    return this.#waiting;
  }

  get isTooNew(): boolean {
    const isNewer = (this.#stored.readable?.[0] ?? 0) > this.#settings.version;
    return this.#isRenamed || (isNewer && (this[IS_MIGRATED] || !this.#resolved()));
  }

  get [IS_MIGRATED](): boolean {
    return this.#isMigrated;
  }

  get [IS_UNMIGRATED](): boolean {
    if (!this.#resolved()) return true;
    if (this.error === undefined) return false;
    const [version = this.#settings.version] = this.#stored.readable ?? [];
    const isForeign = this.error.includes(`: ${CONTEXT_MISFIT} `) || lacksFields(this.#settings, this.context);
    return needsMigration(this.#settings, version, this.value) || (isMismatch(this.error) && isForeign);
  }

  get [RUNS](): { readonly id: string; readonly name: string }[] {
    const { runs = [], promises = [] } = this.#stored;
    const names = new Map(promises.map(({ id, src }) => [id, src]));
    return runs.map(([id, actor]) => ({ id, name: names.get(actor) ?? actor }));
  }

  matches(value: StateValue): boolean {
    return matchesState(value, this.value);
  }

  hasTag(tag: string): boolean {
    this.#checkReadable();
    return this.#resolved()?.hasTag(tag) ?? false;
  }

  can(event: EventObject): boolean {
    if (this.status !== 'active') return false;
    this.#checkReadable();
    return runGuards(() => this.#resolved()?.can(event) ?? false);
  }

  #checkReadable(): void {
    if (this.isTooNew && this.#settings.knowsVersion) throw entityTooNewError(this.#settings);
  }

  #guardContext(): unknown {
    if (!this.#refersToActors || this.#isMigrated) return this.context;
    return readableContext(this.#settings, this.#stored, contextForGuards(this.#stored));
  }

  /** Undefined in a state that the machine does not have. */
  #resolved(): AnyMachineSnapshot | undefined {
    try {
      this.#state ??= this.#settings.machine.resolveState({ value: this.value, context: this.#guardContext() });
      return this.#state;
    } catch {
      return undefined;
    }
  }
}
