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
 */
export class RowEditor {
  readonly #kind: StoredKind;
  readonly #version: number;
  #tokens: Promise<readonly number[]> | undefined;

  /** `version` is that of the machine whose records the edits store, if they store any. */
  constructor(kind: StoredKind, version = CLIENT_VERSION) {
    this.#kind = kind;
    this.#version = version;
  }

  /** Stores the result of `plan`, or returns it if it is text. `plan` runs again if the row has changed meanwhile. */
  async edit<Skip extends string>(id: string, plan: (row: EntityRow | undefined, now: number) => RowEdit | Skip) {
    const { table } = this.#kind;
    for (let tries = 0; tries < MAX_TRIES; tries++) {
      const row = await table.load(id);
      const edit = plan(row, this.#now);
      if (typeof edit === 'string') return edit;
      const bytes = edit.data?.length ?? 0;
      if (bytes > MAX_ROW_BYTES) throw entityTooLargeError('The changed entity', bytes, MAX_ROW_BYTES);
      if (!this.#tokens || tries > 0) this.#tokens = this.#readTokens();
      const { shard, revision } = row as EntityRow;
      const write = { ...edit, id, shard, token: (await this.#tokens)[shard] as number, revision: revision + 1 };
      const isStored = await new Promise((committed, failed) =>
        table.write({ id, take: () => write, committed, failed }),
      ).catch((error: Error) => Promise.reject(storeUnavailableError(error.cause ?? error, false)));
      if (isStored) return 'changed';
    }
    throw entityBusyError(`${MAX_TRIES} tries to write an entity that keeps changing`);
  }

  /** Lists this process as a client for one lease. Hosts that see it look for due rows before their next full scan. */
  async announce(): Promise<void> {
    const { access, name } = this.#kind;
    const { hosts = [] } = (this.#tokens && (await access.deployment?.(name))) || {};
    if (hosts.length > 0) await this.#enter(CLIENT_VERSION, Math.max(...hosts.map(({ leaseMs }) => leaseMs)));
  }

  get #now(): number {
    return wallTime(internalsOf(this.#kind.access.system).host.clock);
  }

  async #readTokens(): Promise<readonly number[]> {
    const { access, name } = this.#kind;
    if (access.deployment) return (await access.deployment(name)).tokens;
    // The local store keeps its members in memory, and records the version of the one that writes.
    return (await this.#enter(this.#version, Number.MAX_SAFE_INTEGER)).shards.map(({ token }) => token);
  }

  #enter(version: number, leaseMs: number) {
    const member = guestMember(instanceIdOf(this.#now, randomKey(), false), EDITOR_NODE, leaseMs, 1, version);
    return this.#kind.opened.updateOwnership({ member, evict: [], assign: [] });
  }
}
