import { isSynodError, SynodError } from '@synod/protocol';
import { checkNodeOptions } from '@synod/protocol/internal/host';
import { noteUsedMessage } from '@synod/statechart/internal';
import { copyData } from '@synod/statechart/internal/host';
import { map, Subject } from 'rxjs';
import type { AnyStateMachine, EventObject } from 'xstate';
import type { EntitiesApi, EntitiesOptions, EntityApi } from '../api/types.ts';
import { catalogOf } from '../catalog/catalog.ts';
import { kindRowsOf } from '../catalog/kind-rows.ts';
import { migrationsOf, recordMigrations } from '../catalog/needed-migrations.ts';
import { runningVersionOf } from '../catalog/stranded.ts';
import { StrandedMonitor } from '../catalog/stranded-monitor.ts';
import { ChangeFeed } from '../changes/feed.ts';
import { EntityCalls } from '../client/calls.ts';
import { EntityHandle } from '../client/handle.ts';
import { type EntitiesParts, partsOfEntities } from '../client/parts.ts';
import type { EntityFields, EntityStore, EntityTable } from '../contract/store.ts';
import { withoutClients } from '../hosts/members.ts';
import type { Ownership } from '../hosts/ownership.ts';
import { exposeEntitiesToInspector } from '../observe/inspection.ts';
import { redactEntitiesInTrace } from '../observe/trace-secrets.ts';
import { keptMessagesOf } from '../operator/kept-messages.ts';
import type { EntityPeer, OwnerContext } from '../owner/context.ts';
import { InboxReader } from '../owner/inbox/reader.ts';
import { ReceiverVersions } from '../owner/receiver-versions.ts';
import { EntityServer } from '../owner/shards/server.ts';
import { openReloadable } from '../reload/handles.ts';
import type { EntitiesInstance } from '../reload/kind.ts';
import { registerHost } from '../reload/stale-hosts.ts';
import {
  ENTITIES_OPTIONS,
  type EntitySettings,
  readEntitySettings,
  refuseRemovedOptions,
} from '../settings/settings.ts';
import { checkSqlActors } from '../settings/sql-actors.ts';
import { attached } from '../shared/attached.ts';
import { historyUnsupportedError, storeUnavailableError } from '../shared/errors.ts';
import { storeOf, storesOf } from '../stores/open-stores.ts';
import { batchedInboxOf } from '../table/batched-inbox.ts';
import { BatchedTable } from '../table/batched-table.ts';
import type { FieldValues } from '../values/fields.ts';
import { checkEntityId } from '../values/ids.ts';
import { eraseMethodOf } from './erase.ts';
import { leaveInstance } from './leave.ts';
import { warnOfConflicts } from './option-conflicts.ts';
import { startClientRole, startHostRole } from './roles.ts';
import { storedEntities } from './stored-entities.ts';

/** The open entities of each system, by name. */
const peersOf = attached('entityPeers', () => new Map<string, EntityPeer>());

/**
 * Opens the entities of a machine: one durable actor for each id, which any instance can reach.
 * Call it on every instance.
 *
 * On a system with `reuse`, a further call with the same name replaces the machine and the options:
 * - Entities keep their state and timers, and earlier handles act on the new code. `snapshots$` may repeat or skip one.
 * - An entity that does not fit the new machine is parked. Each further call tries to resume it.
 * - The call waits for running promises, as a shutdown does. Requests wait, which does not count towards `timeoutMs`.
 * - The last of overlapping calls wins. If a call fails, the previous code keeps running.
 * - `emitted$` serves only the newest load that has subscribers. Subscribe, and call `observeEntities`, in each load.
 * @throws SynodError `ENTITY_INVALID`, `MIGRATION_INVALID`, `NAME_TAKEN`, `ENTITY_STORE_UNAVAILABLE`,
 * `ENTITY_UNSUPPORTED`, `SHAPE_MISSING`, `SHAPE_OUTDATED`.
 */
export async function entities<TMachine extends AnyStateMachine, TFields extends FieldValues<TFields> = EntityFields>(
  options: EntitiesOptions<TMachine, TFields>,
): Promise<EntitiesApi<TMachine, TFields>> {
  // An action may have built this machine.
  noteUsedMessage();
  refuseRemovedOptions(options);
  checkNodeOptions('entities', options, ENTITIES_OPTIONS);
  const settings = readEntitySettings(options as EntitiesOptions);
  warnOfConflicts(settings);
  redactEntitiesInTrace(settings);
  // Each start needs a new instance id. Otherwise its requests would look like repeats.
  const open = (own = readEntitySettings(options as EntitiesOptions)) =>
    own.startUp.open(own, () => openInstance(own, options));
  const api = settings.internals.reuse ? await openReloadable(settings, open) : (await open(settings)).api;
  return api as unknown as EntitiesApi<TMachine, TFields>;
}

async function openInstance(
  settings: EntitySettings,
  options: Pick<EntitiesOptions, 'store' | 'peers'>,
): Promise<EntitiesInstance> {
  const { system, name, shards } = settings;
  const peers = peersOf(system);
  if (peers.has(name))
    throw new SynodError(
      'NAME_TAKEN',
      `The entities "${name}" are already open on ${system.node}; close them first. If this same process reloads the code, pass reuse: 'app' to createSystem.`,
    );
  const store = await storeOf(options);
  const onReset = () => peers.get(name)?.revalidate();
  const table = await store.open({ system, name, shards, onReset }).catch((error: unknown) => {
    throw isSynodError(error) ? error : storeUnavailableError(error);
  });
  let migrate: EntitySettings['migrate'];
  try {
    if (settings.historyMs > 0 && !table.history) throw historyUnsupportedError();
    checkSqlActors(settings, table);
    migrate = await migrationsOf(settings, store, table);
  } catch (error) {
    await table.close();
    throw error;
  }
  storesOf(system).set(name, store);
  const leaseMs = store.isExclusive ? Number.MAX_SAFE_INTEGER : settings.leaseMs;
  return startInstance({ ...settings, shards: table.shards, leaseMs, migrate }, store, table);
}

async function startInstance(
  settings: EntitySettings,
  store: EntityStore,
  opened: EntityTable,
): Promise<EntitiesInstance> {
  const { system, name } = settings;
  const peers = peersOf(system);
  const table = new BatchedTable(opened, settings, store);
  const kind = { name, access: { system, store }, opened, table };
  const emitted$ = new Subject<{ id: string; event: EventObject }>();
  const owner: OwnerContext = {
    ...settings,
    table,
    inbox: batchedInboxOf(system, table, opened),
    peers,
    receivers: new ReceiverVersions(settings, peers),
    ownership: () => ownership.table$.value,
    emit: (id, event) => emitted$.next({ id, event }),
  };
  const server = new EntityServer(owner);
  /** Run in reverse order when the instance stops, or fails to start. */
  const cleanUps: (() => unknown)[] = [() => opened.close(), () => emitted$.complete()];
  const stop = async () => {
    server.close();
    for (const cleanUp of cleanUps.splice(0).reverse()) await cleanUp();
  };
  const abort = (error: unknown) => stop().then(() => Promise.reject(error));
  const startRole = settings.isHost ? startHostRole : startClientRole;
  const { ownership, send, listen } = await startRole(settings, table, server).catch(abort);
  cleanUps.push(() => ownership.close());
  // If that fails, as on a full disk, the next start repeats it.
  if (settings.isHost) await recordMigrations(server).catch(() => {});
  if (settings.isHost) cleanUps.push(registerHost(settings, ownership));
  const calls = new EntityCalls(settings, send, opened);
  const status = () => statusOf(server, calls, ownership);
  const keptMessages = keptMessagesOf(kind, { server, ownership, isClosed: () => peers.get(name)?.table !== table });
  const changes = new ChangeFeed(settings, server, ownership);
  const rows = kindRowsOf(settings, table, opened, ownership, changes.shapes);
  const { indexList, pagesInTrouble, exactPages, ...catalog } = catalogOf(
    settings,
    { table, opened, ownership, calls },
    rows,
  );
  const { summary } = catalog;
  const get = (id: string) => api.get(id);
  // A client sends no heartbeats that would renew its table.
  const refreshOwnership = () => settings.isHost || ownership.refresh();
  const inspected = { status, peers, keptMessages, summary, pagesInTrouble, exactPages, get, refreshOwnership };
  cleanUps.push(exposeEntitiesToInspector(settings, kind, rows, inspected), () => changes.close());
  cleanUps.push(await listen().catch(abort));
  const monitor = new StrandedMonitor(server, rows, opened);
  cleanUps.push(addPeer(server, calls, ownership, monitor), () => calls.close());
  if (settings.isHost) cleanUps.push(receiveAtAddresses(server));

  let closing: Promise<void> | undefined;
  const leave = (holdRequests?: () => void) => {
    if (!closing) for (const { receivers } of peers.values()) receivers.closing(name);
    closing ??= leaveInstance(server, ownership, calls, holdRequests).then(stop);
    return closing;
  };
  system.beforeShutdown(() => leave());
  void system.closed.then(() => {
    const stopped = stop().catch((error: unknown) => system.failed(`Closing the entities "${name}"`, error));
    closing ??= stopped;
  });
  const api: EntitiesApi = {
    name,
    get(id) {
      checkEntityId(id);
      return new EntityHandle(settings, calls, table, id) as unknown as EntityApi;
    },
    ...catalog,
    erase: eraseMethodOf(kind, server),
    keptMessages,
    emitted$: emitted$.asObservable().pipe(map((each) => copyData(each))),
    status,
    close: () => leave(),
  };
  Object.defineProperty(api, Symbol.for('synod.storedEntities'), {
    value: () => storedEntities(owner),
  });
  const parts: EntitiesParts = {
    owner,
    server,
    calls,
    changes,
    strandedCounts: () => monitor.counts,
    indexList(query) {
      const newest = parts.newest?.() ?? parts;
      if (newest !== parts) newest.indexList(query);
      else if (!closing) indexList(query);
    },
  };
  partsOfEntities.set(api, parts);
  if (settings.isHost)
    void Promise.resolve(settings.startUp.ended(settings.instance)).then(() => {
      if (!closing) cleanUps.push(startWork(server, ownership));
    });
  return { api, leave };
}

/** Starts the work that no request causes. Returns the function that ends it, unless the server does. */
function startWork(server: EntityServer, { table$ }: Ownership): () => void {
  const { inbox } = server.context;
  server.waker.open();
  return inbox ? new InboxReader(server, inbox).start(table$) : () => {};
}

/** Lets a message to the address of an entity load it. Returns the function that ends this. */
function receiveAtAddresses({ context, lateEvents }: EntityServer): () => void {
  const { loaders } = context.internals;
  loaders.add(lateEvents.load);
  return () => loaders.delete(lateEvents.load);
}

const statusOf = (server: EntityServer, calls: EntityCalls, { table$ }: Ownership) => ({
  shards: server.shards.length,
  active: server.active,
  pending: calls.size,
  ownership: withoutClients(table$.value),
});

/** Lets the other kinds send to an instance, and follow its hosts. Returns the function that ends this. */
function addPeer(server: EntityServer, calls: EntityCalls, ownership: Ownership, monitor: StrandedMonitor): () => void {
  const { system, name, instance, table, version, redact, migrate, shards, receivers, isHost } = server.context;
  const peers = peersOf(system);
  for (const peer of peers.values()) peer.receivers.opened(name);
  peers.set(name, {
    instance,
    table,
    version,
    redact,
    migrate,
    shards,
    receivers,
    revalidate: () => server.revalidate(),
    async runningVersion() {
      // A client sends no heartbeats that would tell it.
      if (!isHost) await ownership.refresh();
      return runningVersionOf(ownership.table$.value, version);
    },
    versionsChanged: () => monitor.lookSoon(),
    recountStranded: () => monitor.recount(),
    request: (id, operation) => calls.request(id, operation),
  });
  const following = ownership.table$.subscribe((each) => monitor.follow(each));
  return () => {
    peers.delete(name);
    following.unsubscribe();
    monitor.close();
  };
}
