import { randomKey } from '@synod/runtime';
import { internalsOf, wallTime } from '@synod/runtime/internal/hosting';
import { entityBusyError, entityTooLargeError, storeUnavailableError } from '../errors.ts';
import { instanceIdOf } from '../ids.ts';
import { CLIENT_VERSION, EDITOR_NODE, guestMember } from '../routing/members.ts';
import { type EntityRow, type EntityWrite, MAX_ROW_BYTES } from '../store.ts';
import type { StoredKind } from './store-access.ts';

const MAX_TRIES = 10;

export type RowEdit = Omit<EntityWrite, 'id' | 'shard' | 'token' | 'revision'>;

/**
 * Changes rows without owning their shards. A write names the next revision and the shard's current token, so it fails
 * if the owner has written first. If it succeeds, the owner's next write or read of its copy fails, and the owner loads
 * the row again. An owner runs effects only after its commit.
 * `version` is that of the machine whose records the edits store, if they store any.
 */
export function rowEditor({ access, name, opened, table }: StoredKind, version = CLIENT_VERSION) {
  const now = () => wallTime(internalsOf(access.system).host.clock);
  let tokens: Promise<readonly number[]> | undefined;

  /** Stores the result of `plan`, or returns it if it is text. `plan` runs again if the row has changed meanwhile. */
  async function change<Skip extends string>(id: string, plan: (row: EntityRow, now: number) => RowEdit | Skip) {
    for (let tries = 0; tries < MAX_TRIES; tries++) {
      const row = await table.load(id);
      if (!row) return 'unchanged';
      const edit = plan(row, now());
      if (typeof edit === 'string') return edit;
      const bytes = edit.data?.length ?? 0;
      if (bytes > MAX_ROW_BYTES) throw entityTooLargeError('The changed entity', bytes, MAX_ROW_BYTES);
      if (!tokens || tries > 0) tokens = readTokens();
      const { shard, revision } = row;
      const write = { ...edit, id, shard, token: (await tokens)[shard] as number, revision: revision + 1 };
      const isStored = await new Promise((committed, failed) =>
        table.write({ id, take: () => write, committed, failed }),
      ).catch((error: Error) => Promise.reject(storeUnavailableError(error.cause ?? error, false)));
      if (isStored) return 'changed';
    }
    throw entityBusyError(`${MAX_TRIES} tries to write an entity that keeps changing`);
  }

  /** Lists this process as a client for one lease. Hosts that see it look for due rows before their next full scan. */
  async function announce(): Promise<void> {
    const { hosts = [] } = (tokens && (await access.deployment?.(name))) || {};
    if (hosts.length > 0) await enter(CLIENT_VERSION, Math.max(...hosts.map(({ leaseMs }) => leaseMs)));
  }

  async function readTokens(): Promise<readonly number[]> {
    if (access.deployment) return (await access.deployment(name)).tokens;
    // The local store keeps its members in memory, and records the version of the one that writes.
    return (await enter(version, Number.MAX_SAFE_INTEGER)).shards.map(({ token }) => token);
  }

  function enter(listedVersion: number, leaseMs: number) {
    const member = guestMember(instanceIdOf(now(), randomKey(), false), EDITOR_NODE, leaseMs, 1, listedVersion);
    return opened.updateOwnership({ member, evict: [], assign: [] });
  }

  return { change, announce };
}
