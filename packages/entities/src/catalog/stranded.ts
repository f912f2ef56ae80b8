import type { OwnershipTable } from '@synod/machines/internal/shard-ownership';
import { unlessThrown } from '@synod/statechart/internal';
import type { RowGroup } from '../contract/store.ts';
import { withoutClients } from '../hosts/members.ts';
import type { EntityHost, EntityPeer, OwnerContext } from '../owner/context.ts';
import { currentMessage } from '../row/message-versions.ts';
import { type OutboxMessage, stateIfReadable, versionOf } from '../row/state.ts';
import { loadOutbox } from '../row/waiting.ts';
import type { FieldPass } from './field-scan.ts';
import type { KindRows } from './kind-rows.ts';
import type { PacedLook } from './paced-look.ts';
import { LOAD_PAGE } from './rows.ts';
import { findSleepers, noSleepers, type Sleepers } from './sleepers.ts';

// Finds the entities and messages of a kind that no running host can handle. It starts no entity.

/** A report names this many senders. */
const MAX_SENDERS = 1_000;

export interface Stranded {
  /** The entities that a later version than that of any host has stored, and the latest of these versions. */
  newer: number;
  newestVersion: number;
  /** The number of finished entities in `newer`. */
  newerDone: number;
  /** The unfinished entities for which the migrations lack an entry or a state. */
  readonly unfit: RowGroup[];
  sleepers: Sleepers;
  messages: number;
  readonly senders: string[];
}

export const nothingStranded = (): Stranded => ({
  newer: 0,
  newestVersion: 0,
  newerDone: 0,
  unfit: [],
  sleepers: noSleepers(),
  messages: 0,
  senders: [],
});

/** The highest version among the hosts, or `otherwise` if none is listed. */
export function runningVersionOf(table: OwnershipTable, otherwise: number): number {
  const { members } = withoutClients(table);
  return members.length > 0 ? Math.max(...members.map(({ version }) => version)) : otherwise;
}

async function findEntities(
  found: Stranded,
  host: EntityHost,
  rows: KindRows,
  look: PacedLook,
  fields: FieldPass | undefined,
): Promise<void> {
  const { context } = host;
  const { census, map, stored } = rows;
  const { version, table } = context;
  const ownership = context.ownership();
  const running = runningVersionOf(ownership, version);
  const isRolledBack = ownership.shards.some((shard) => shard.version > running);
  // A newer host has other migrations.
  if (version === running) found.sleepers = await findSleepers(host, rows, look, fields);
  const judgesFit = version > 1 && version === running;
  if (!isRolledBack && !judgesFit) return;
  const add = (storedBy: number, count: number, isDone = false) => {
    if (storedBy <= running) return;
    found.newer += count;
    if (isDone) found.newerDone += count;
    found.newestVersion = Math.max(found.newestVersion, storedBy);
  };
  const groups = await census.take();
  for (const group of groups) {
    add(group.details?.version ?? 0, group.count, group.status === 'done');
    if (judgesFit && group.status !== 'done' && map.fateOf(group).doubt === 'unfit') found.unfit.push(group);
  }
  if (!isRolledBack || groups.every(({ details }) => details)) return;
  // Only the data of a row without details tells its version.
  for await (const page of look.pages(stored, { lacks: [] }))
    for (const row of await Promise.all(page.map(({ id }) => table.load(id))))
      add(versionOf(stateIfReadable(row)?.actor ?? null), 1);
}

function mustWait(message: OutboxMessage, receiver: EntityPeer, running: number): boolean {
  if (!message.version) return false;
  if (message.version > running) return true;
  return receiver.version === running && !unlessThrown(() => currentMessage(message, message.name, receiver));
}

/** The rows with unsent messages are always due, so an index finds them. */
async function findMessages(found: Stranded, { table, peers, shards }: OwnerContext): Promise<void> {
  const versions = new Map<string, number>();
  const load = (id: string) => table.load(id);
  const query = { shards: [...Array(shards).keys()], from: 0, until: 0, limit: LOAD_PAGE };
  for (let page = await table.call((store) => store.due(query)); ;) {
    for (const row of await Promise.all(page.map(({ id }) => load(id)))) {
      const content = stateIfReadable(row);
      const before = found.messages;
      if (!row || !content) continue;
      for (const message of await loadOutbox(content, load)) {
        const receiver = peers.get(message.name);
        if (!receiver) continue;
        const running = versions.get(message.name) ?? (await receiver.runningVersion());
        versions.set(message.name, running);
        if (mustWait(message, receiver, running)) found.messages++;
      }
      if (found.messages > before && found.senders.length < MAX_SENDERS) found.senders.push(row.id);
    }
    if (page.length < LOAD_PAGE) return;
    const after = page.at(-1);
    page = await table.call((store) => store.due({ ...query, after }));
  }
}

/** Whether this instance is ahead of the hosts of a kind, so that each new message to that kind may have to wait. */
export async function isAheadOfReceivers({ peers }: OwnerContext): Promise<boolean> {
  for (const peer of peers.values()) if (peer.version > 1 && peer.version > (await peer.runningVersion())) return true;
  return false;
}

export async function findStranded(
  host: EntityHost,
  rows: KindRows,
  look: PacedLook,
  fields: FieldPass | undefined,
): Promise<Stranded> {
  const found = nothingStranded();
  await findEntities(found, host, rows, look, fields);
  await findMessages(found, host.context);
  return found;
}
