import { describeError, unlessThrown } from '@synod/statechart/internal';
import {
  type ActorHost,
  type ActorRecord,
  currentShapeOf,
  type DroppedFields,
  inRealTime,
  listsOtherFields,
  type Migration,
  migratedStatePath,
  type RestoreResult,
  restoreActor,
  saveActor,
  warnOfRestore,
} from '@synod/statechart/internal/host';
import type { StoredSnapshot } from '../requests/requests.ts';
import type { EntitySettings } from '../settings/settings.ts';
import { entityActorName } from '../values/ids.ts';
import { droppedOf } from './dropped.ts';
import { readableRangeOf } from './readable.ts';
import { type EntityState, pathsOfValue, versionOf } from './state.ts';
import { storedSnapshotOf } from './stored-snapshot.ts';

// Shows a stored entity as this instance's machine would restore it. It stores nothing, and runs no effect.

export interface EntityView {
  /** The stored record itself, if it is current or does not fit. */
  readonly actor: ActorRecord;
  /** Set after a migration. It must be stored with `actor`. */
  readonly dropped?: readonly DroppedFields[] | undefined;
  /** Whether the restore would run an action or an invoked actor, or send a message. */
  readonly hasEffects?: boolean;
  /** Whether the restore adds a timer, an invoke or a field, or takes a transition. */
  readonly hasChanged?: boolean;
  /** Whether it has effects, or sets a timer in a new child or a new state. Only a stored step can start these. */
  readonly startsWork?: boolean;
  readonly gainedStarts?: NonNullable<ActorRecord['gained']>['starts'];
  /** The new path of each stored state. Set if a migration has a function in `states`. */
  readonly movedPaths?: readonly string[] | undefined;
  /** Why the record does not fit the machine. */
  readonly mismatch?: unknown;
}

/** The views of outdated records. Each load of a row decodes a new record. */
const views = new WeakMap<ActorRecord, EntityView>();

const ignore = (): void => {};

/** Whether a machine with another shape, or with other initial fields, has stored a record. */
export function hasFormerFields(settings: EntitySettings, actor: ActorRecord): boolean {
  const shape = currentShapeOf(settings);
  return shape ? actor.shape !== shape.id : listsOtherFields(actor, '', settings.machine);
}

export function isOutdated(settings: EntitySettings, actor: ActorRecord): boolean {
  const { machine, version } = settings;
  if (versionOf(actor) !== version) return versionOf(actor) < version;
  if (actor.gained || hasFormerFields(settings, actor)) return true;
  const initial: unknown = machine.config.context;
  return typeof initial === 'object' && Object.keys(initial ?? {}).some((field) => !(field in actor.snapshot.context));
}

/** The migrations that a record needs. */
const migrationsOf = ({ migrate = {} }: EntitySettings, record: ActorRecord): Migration[] =>
  Object.entries(migrate).flatMap(([from, migration]) => (Number(from) >= versionOf(record) ? migration : []));

const choosesStates = ({ states = {} }: Migration): boolean =>
  Object.values(states).some((moved) => typeof moved === 'function');

/** A function that the restore has not needed may throw. */
const pathsAfter = (migrations: readonly Migration[], record: ActorRecord): string[] =>
  pathsOfValue(record.snapshot.value).map(
    (path) => unlessThrown(() => migrations.reduce(migratedStatePath, path)) ?? path,
  );

/** The path that each stored state of an entity has after its migrations. */
export function movedPathsOf(settings: EntitySettings, id: string, { actor, dropped }: EntityState): readonly string[] {
  if (!actor) return [];
  const migrations = migrationsOf(settings, actor);
  const chosen = migrations.some(choosesStates) ? silentView(settings, id, actor, dropped).movedPaths : undefined;
  return chosen ?? pathsAfter(migrations, actor);
}

/** Restores a record without a word in the log. `onRestored` gets the result if the record fits. */
export function silentView(
  settings: EntitySettings,
  id: string,
  record: ActorRecord,
  dropped: EntityState['dropped'],
  onRestored?: (name: string, restored: RestoreResult) => void,
): EntityView {
  const host: ActorHost = {
    defersEffects: true,
    restoresSilently: true,
    wallTime: () => inRealTime(settings.wallTime),
    wallClock: settings.clock.wall && settings.wallTime,
    setTimer: () => ({ cancel: ignore }),
    request: ignore,
    log: ignore,
    inspect: ignore,
  };
  const name = entityActorName(settings.name, id);
  try {
    const restored = restoreActor(name, settings.machine, record, settings, host, droppedOf({ dropped }));
    const { failure, effects, emitted, stopped, hasChanged } = restored.start();
    if (failure) throw failure.error;
    const actor = saveActor(name, restored.actor, settings, stopped);
    onRestored?.(name, restored);
    const hasEffects = effects.length + emitted.length > 0;
    const known = new Set<object>(restored.timers);
    const startsWork = hasEffects || restored.actor.timers.some((timer) => !known.has(timer));
    const gainedStarts = [...restored.gainedStarts];
    const hasChoice = migrationsOf(settings, record).some(choosesStates);
    const movedPaths = hasChoice ? pathsAfter(restored.migrationsAt([]), record) : undefined;
    return { actor, dropped: restored.contexts?.kept, hasChanged, hasEffects, startsWork, gainedStarts, movedPaths };
  } catch (error) {
    return { actor: record, mismatch: error ?? new Error('its machine has thrown') };
  }
}

export function restoreView(
  settings: EntitySettings,
  id: string,
  record: ActorRecord,
  dropped?: EntityState['dropped'],
): EntityView {
  // `migrateAll` stores this record without another restore.
  const view = silentView(settings, id, record, dropped, (name, restored) =>
    warnOfRestore(name, restored, settings, settings.internals.host.tracer),
  );
  if (view.mismatch !== undefined) settings.warn('SNAPSHOT_MISMATCH', describeError(view.mismatch), view.mismatch);
  return view;
}

export function viewOf(
  settings: EntitySettings,
  id: string,
  actor: ActorRecord,
  dropped: EntityState['dropped'],
): EntityView {
  if (!isOutdated(settings, actor)) return { actor };
  if (!views.has(actor)) views.set(actor, restoreView(settings, id, actor, dropped));
  return views.get(actor) as EntityView;
}

/** An entity that does not fit has the reason as its `error`. */
export function viewedSnapshotOf(settings: EntitySettings, id: string, state: EntityState): StoredSnapshot | null {
  if (!state.actor) return null;
  const { actor, mismatch } = viewOf(settings, id, state.actor, state.dropped);
  const viewed = actor === state.actor ? state : { ...state, actor, readable: readableRangeOf(settings) };
  const snapshot = storedSnapshotOf(viewed) as StoredSnapshot;
  if (mismatch === undefined) return snapshot;
  return { ...snapshot, status: snapshot.status === 'done' ? 'done' : 'parked', error: describeError(mismatch) };
}
