import { isSynodError } from '@synod/protocol';
import type { Clock, System } from '@synod/runtime';
import { describeError, processWide } from '@synod/statechart/internal';
import { Observable } from 'rxjs';
import type { EntitiesApi, EntityApi } from '../api/types.ts';
import { type EntitiesParts, partsOfEntities } from '../client/parts.ts';
import { untilClosed } from '../client/until-closed.ts';
import { checkNumericOption, type EntitySettings } from '../settings/settings.ts';
import { checkEntityId } from '../values/ids.ts';
import { type OpenInstance, ReloadableKind } from './kind.ts';

const kindsOfSystems = processWide('reloadableKinds', () => new WeakMap<System, Map<string, ReloadableKind>>());

/** Opens entities in place of those with the same name. The result and its handles follow later replacements. */
export async function openReloadable(settings: EntitySettings, open: OpenInstance): Promise<EntitiesApi> {
  const { system, name, clock } = settings;
  const kinds = kindsOfSystems.get(system) ?? new Map<string, ReloadableKind>();
  const isReload = kinds.has(name);
  const kind = kinds.get(name) ?? new ReloadableKind(system, Math.floor(settings.wallTime()));
  kindsOfSystems.set(system, kinds.set(name, kind));
  const opened = await kind.replace(open);
  const following: EntitiesApi = {
    name,
    get: (id) => followingEntity(kind, clock, id),
    async *list(query) {
      yield* await kind.call((api) => api.list(query));
    },
    count: (query) => kind.call((api) => api.count(query)),
    summary: (...given) => kind.call((api) => api.summary(...given)),
    migrateAll: (options) => kind.call((api) => api.migrateAll(options)),
    erase: (id, options) => kind.call((api) => api.erase(id, options)),
    keptMessages: {
      async *list(options) {
        // The first read fails on code that is being replaced, so it belongs to the call.
        const { first, rest } = await kind.call(async (api) => {
          const messages = api.keptMessages.list(options);
          return { first: await messages.next(), rest: messages };
        });
        if (!first.done) yield first.value;
        yield* rest;
      },
      resend: (key) => kind.call((api) => api.keptMessages.resend(key)),
      drop: (key) => kind.call((api) => api.keptMessages.drop(key)),
    },
    emitted$: kind.emittedOfNewLoad(),
    status: () => kind.current.status(),
    close: () => kind.close(),
  };
  for (const key of Object.getOwnPropertySymbols(opened))
    Object.defineProperty(following, key, { get: () => Reflect.get(kind.current, key) });
  const parts = partsOfEntities.get(opened) as EntitiesParts;
  parts.newest = () => partsOfEntities.get(kind.current);
  partsOfEntities.set(following, parts);
  if (isReload && settings.isHost) await resumeMismatched(settings, following, kind.openedAt);
  return following;
}

/** Resumes the entities parked since the time `since` because they did not fit a machine. It never rejects. */
async function resumeMismatched({ name, warn }: EntitySettings, api: EntitiesApi, since: number): Promise<void> {
  const skipUnfit = (error: unknown) => {
    if (!isSynodError(error, 'ENTITY_PARKED') && !isSynodError(error, 'ENTITY_NOT_FOUND')) throw error;
  };
  try {
    for await (const { id, error, updatedAt = 0 } of api.list({ status: 'parked' }))
      if (updatedAt >= since && error?.startsWith('SNAPSHOT_MISMATCH')) await api.get(id).resume().catch(skipUnfit);
  } catch (error) {
    if (isSynodError(error, 'SYSTEM_STOPPED')) return;
    const text = `The reload could not resume the parked entities "${name}": ${describeError(error)}`;
    warn(isSynodError(error) ? error.code : 'ENTITY_STORE_UNAVAILABLE', text, error);
  }
}

function followingEntity(kind: ReloadableKind, clock: Clock, id: string): EntityApi {
  checkEntityId(id);
  const call = <T>(use: (entity: EntityApi) => T | Promise<T>) => kind.call((api) => use(api.get(id)));
  const observe = <T>(select: (entity: EntityApi) => Observable<T>) =>
    new Observable<T>((subscriber) => {
      const follow = (entity: EntityApi) =>
        new Promise<void>((complete, error) => {
          subscriber.add(select(entity).subscribe({ next: (value) => subscriber.next(value), complete, error }));
        });
      call(follow).then(
        () => subscriber.complete(),
        (error: unknown) => subscriber.error(error),
      );
    }).pipe(untilClosed);
  return {
    id,
    create: (...args) => call((entity) => entity.create(...args)),
    createFrom: (...args) => call((entity) => entity.createFrom(...args)),
    getOrCreate: (...args) => call((entity) => entity.getOrCreate(...args)),
    send: (...args) => call((entity) => entity.send(...args)),
    getSnapshot: (options) => call((entity) => entity.getSnapshot(options)),
    getPersistedSnapshot: (options) => call((entity) => entity.getPersistedSnapshot(options)),
    resume: (options) => call((entity) => entity.resume(options)),
    delete: (options) => call((entity) => entity.delete(options)),
    async *history(range) {
      yield* await call((entity) => entity.history(range));
    },
    async waitFor(predicate, options) {
      const deadline = clock.now() + checkNumericOption('timeoutMs', options?.timeoutMs ?? Infinity);
      const leftMs = () => Math.max(1, Math.round(deadline - clock.now()));
      return call((entity) => entity.waitFor(predicate, { ...options, timeoutMs: leftMs() }));
    },
    snapshots$: observe((entity) => entity.snapshots$),
    progress$: observe((entity) => entity.progress$),
  };
}
