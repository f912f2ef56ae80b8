import { isSynodError, SynodError } from '@synod/protocol';
import type { RequestDelivery } from '@synod/runtime/internal/wire';
import { waitingCreationOf } from '../owner/inbox/waiting-creation.ts';
import { keptProgress } from '../progress/cursor.ts';
import type { EntityBatch, EntityOperation, EntityResult } from '../requests/requests.ts';
import { needsRetry, notHandled } from '../requests/results.ts';
import { loadDropped } from '../row/dropped.ts';
import { stateOfRow } from '../row/state.ts';
import { viewedSnapshotOf } from '../row/view.ts';
import { loadOutbox, withUnsent } from '../row/waiting.ts';
import type { EntitySettings } from '../settings/settings.ts';
import { entityLabel, storeUnavailableError } from '../shared/errors.ts';
import type { BatchedInbox } from '../table/batched-inbox.ts';
import type { BatchedTable } from '../table/batched-table.ts';
import { rowIdOf } from '../values/ids.ts';
import type { SendBatch } from './call-queue.ts';
import { RunningHosts } from './running-hosts.ts';

/** The time between two reads for a watcher that reaches no owner, in milliseconds. */
const POLL_MS = 500;

const isRead = ({ type, isMigration }: EntityOperation) =>
  (type === 'read' && !isMigration) || type === 'watch' || type === 'poll';

const readOnlyError = (name: string) =>
  new SynodError(
    'ENTITY_READ_ONLY',
    `This client can only read the entities "${name}"; to write, give it a transport and the shared store of the hosts, or remove host: false.`,
  );

/** Reads an entity from the store, without its owner. */
export async function readStoredEntity(settings: EntitySettings, table: BatchedTable, id: string) {
  const row = await table.load(rowIdOf(id));
  const state = stateOfRow(row, entityLabel(settings.name, id));
  if (state.dropped) await loadDropped(state, (dropped) => table.load(dropped));
  const outbox = await loadOutbox(state, (page) => table.load(page));
  return { row, snapshot: withUnsent(viewedSnapshotOf(settings, id, state), outbox) };
}

const noProgressError = (name: string) =>
  new SynodError(
    'ENTITY_READ_ONLY',
    `This client gets no progress of the entities "${name}", because progress is not stored; give it a transport.`,
  );

/**
 * Sends the batches of a client. It answers reads from the store, so that they need no host.
 * Without `toHosts`, no host can be reached.
 */
export function clientSender(
  settings: EntitySettings,
  table: BatchedTable,
  inbox: BatchedInbox | undefined,
  toHosts: SendBatch | undefined,
): SendBatch {
  const hosts = inbox && new RunningHosts(settings.clock, inbox.members);

  async function read(id: string, operation: EntityOperation): Promise<EntityResult> {
    try {
      const { snapshot } = await readStoredEntity(settings, table, id);
      if (snapshot || !hosts) return { snapshots: [snapshot] };
      const retry = await waitingCreationOf({ name: settings.name, inbox }, id, operation, () => hosts.newestVersion());
      if (retry) return { retry, definite: true };
      return { snapshots: [(await readStoredEntity(settings, table, id)).snapshot] };
    } catch (error) {
      return { error: isSynodError(error) ? error : storeUnavailableError(error) };
    }
  }

  async function poll(id: string, operation: EntityOperation, delivery: RequestDelivery): Promise<EntityResult> {
    const { after, cursor, isServed } = operation;
    if (cursor && !toHosts) {
      const error = noProgressError(settings.name);
      if (!isServed) return { error };
      // The views of a stream go on.
      settings.warn(error.code, error.message);
    }
    await new Promise<void>((resolve) => settings.clock.setTimer(resolve, POLL_MS));
    if (delivery.isWithdrawn) return { snapshots: [] };
    const result = await read(id, operation);
    if (!('snapshots' in result)) return result;
    const [snapshot] = result.snapshots;
    const snapshots = snapshot?.revision === after ? [] : result.snapshots;
    return cursor ? { snapshots, progress: keptProgress(cursor, snapshot) } : { snapshots };
  }

  async function send(batch: EntityBatch, delivery: RequestDelivery): Promise<EntityResult[]> {
    const operations = batch.requests.map(({ operation }) => operation);
    // Only an owner can tell a watcher of every step.
    const needsOwner = operations.some(({ type, isMigration }) => type !== 'read' || isMigration);
    const results =
      needsOwner && toHosts
        ? await new Promise<EntityResult[]>((settle) => toHosts(batch, delivery, settle))
        : notHandled(batch, '');
    // A watcher may have to wait for a creation where a read does not, so each type has its own result.
    const stored: Partial<Record<EntityOperation['type'], EntityResult>> = {};
    for (const [at, operation] of operations.entries()) {
      if (!needsRetry(results[at] as EntityResult)) continue;
      if (isRead(operation)) {
        const { type } = operation;
        stored[type] ??= await (type === 'poll' ? poll(batch.id, operation, delivery) : read(batch.id, operation));
        results[at] = stored[type];
      } else if (!toHosts) results[at] = { error: readOnlyError(settings.name) };
      // Later reads wait for this write.
      else break;
    }
    return results;
  }

  return (batch, delivery, settle) => void send(batch, delivery).then(settle);
}
