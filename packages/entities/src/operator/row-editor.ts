import type { OwnershipUpdate } from '@synod/machines/internal/shard-ownership';
import { randomKey } from '@synod/runtime';
import { internalsOf, wallTime } from '@synod/runtime/internal/hosting';
import { type EntityRow, type EntityWrite, MAX_ROW_BYTES } from '../contract/store.ts';
import { bytesOfRecord } from '../history/format.ts';
import { CLIENT_VERSION, EDITOR_NODE, guestMember, isHostMember } from '../hosts/members.ts';
import { entityBusyError, entityTooLargeError, storeUnavailableError } from '../shared/errors.ts';
import { instanceIdOf, shardOfRow } from '../values/ids.ts';
import type { Deployment, StoreAccess, StoredKind } from './store-access.ts';

const MAX_TRIES = 10;

/** The node name under which a process is listed as a client, after it has resent messages. */
export const RESENDER_NODE = 'synod-entities-resend';

/** The lease of a client that only reads the ownership table, in milliseconds. */
const GUEST_MS = 5_000;

/** A kind that the command or an instance has open. */
export type EditedKind = Omit<StoredKind, 'access'> & { readonly access: Omit<StoreAccess, 'kinds'> };

/** The part of a kind that an edit of its rows needs. */
export type EditedRows = Omit<EditedKind, 'opened'> & { readonly opened: { readonly shards: number } };

type Owners = Pick<Deployment, 'hosts' | 'tokens'>;

const longestLeaseOf = ({ hosts }: Owners): number => Math.max(0, ...hosts.map(({ leaseMs }) => leaseMs));

const emptyRow = (id: string, shards: number): EntityRow => ({
  id,
  shard: shardOfRow(id, shards),
  revision: 0,
  status: null,
  states: [],
  wakeAt: null,
  data: new Uint8Array(),
});

export type RowEdit = Omit<EntityWrite, 'id' | 'shard' | 'token' | 'revision'>;

/**
 * Changes rows without owning their shards. A write names the next revision and the shard's current token, so it fails
 * if the owner has written first. If it succeeds, the owner's next write or read of its copy fails, and the owner loads
 * the row again. An owner runs effects only after its commit. A write also names the epoch in which the row was read.
 * `version` is that of the machine whose records the edits store, if they store any.
 */
export function rowEditor({ access, name, opened, table }: EditedRows, version = CLIENT_VERSION) {
  const { clock } = internalsOf(access.system).host;
  const now = () => wallTime(clock);
  let owners: Promise<Owners> | undefined;
  let listing: { readonly until: number; readonly done?: Promise<void> } | undefined;

  /** Stores the result of `plan`, or returns it if it is text. `plan` runs again if the row has changed meanwhile. */
  async function change<Skip extends string>(
    id: string,
    plan: (row: EntityRow, now: number) => RowEdit | Skip,
    { mayCreate = false, maxTries = MAX_TRIES } = {},
  ) {
    let tried: typeof owners;
    for (let tries = 0; tries < maxTries; tries++) {
      let epoch: string | undefined;
      // All shards have the same epoch.
      const stored = await table.load(id, { shard: 0, found: (_, standing) => (epoch = standing.epoch) });
      const row = stored ?? (mayCreate && emptyRow(id, opened.shards));
      if (!row) return 'unchanged';
      const edit = plan(row, now());
      if (typeof edit === 'string') return edit;
      const bytes = edit.data?.length ?? 0;
      if (bytes > MAX_ROW_BYTES) throw entityTooLargeError('The changed entity', bytes, MAX_ROW_BYTES);
      if (!owners || owners === tried) owners = readOwners();
      tried = owners;
      const { tokens } = await owners.catch((error: unknown) => {
        owners = undefined;
        throw error;
      });
      const { shard, revision } = row;
      const write = {
        ...edit,
        ...(epoch && { epoch }),
        id,
        shard,
        token: tokens[shard] as number,
        revision: revision + 1,
      };
      const historyBytes = edit.history?.put.reduce((sum, record) => sum + bytesOfRecord(record), 0) ?? 0;
      const isStored = await new Promise((committed, failed) =>
        table.write({ id, historyBytes, take: () => write, committed, failed }),
      ).catch((error: Error) => Promise.reject(storeUnavailableError(error.cause ?? error, false)));
      if (isStored) return 'changed';
    }
    throw entityBusyError(`${maxTries} tries to write an entity that keeps changing`);
  }

  /** Lists this process as a client for one lease. Hosts that see it look for due rows before their next full scan. */
  async function announce(): Promise<void> {
    const leaseMs = owners && longestLeaseOf(await readOwners());
    if (leaseMs) await enter(guest(EDITOR_NODE, leaseMs));
  }

  /** Hosts look for unsent messages for as long as this client is listed, so one listing serves many changes. */
  async function announceMessages(): Promise<void> {
    if (access.store.isExclusive) return;
    try {
      if (!listing || clock.now() >= listing.until) listing = { until: Infinity, done: listResender() };
      await listing.done;
    } catch {
      // The hosts find the rows in their next full scan.
      listing = undefined;
    }
  }

  async function listResender(): Promise<void> {
    const begunAt = clock.now();
    const leaseMs = longestLeaseOf(await readOwners());
    if (leaseMs) await enter(guest(RESENDER_NODE, leaseMs));
    listing = { until: begunAt + leaseMs / 2 };
  }

  async function readOwners(): Promise<Owners> {
    if (access.deployment) return access.deployment(name);
    // The local store keeps its members in memory, and records the version of the one that writes.
    // A client leaves at once.
    const member = guest(RESENDER_NODE, GUEST_MS, version);
    const { members, shards } = await enter(member, isHostMember(member) ? [] : [{ id: member.id, heartbeat: 1 }]);
    const hosts = access.store.isExclusive ? [] : members.filter(isHostMember);
    return { hosts, tokens: shards.map(({ token }) => token) };
  }

  const guest = (node: string, leaseMs: number, listedVersion?: number) =>
    guestMember(instanceIdOf(now(), randomKey(), false), node, leaseMs, 1, listedVersion);

  const enter = (member: OwnershipUpdate['member'], evict: OwnershipUpdate['evict'] = []) =>
    table.call((store) => store.updateOwnership({ member, evict, assign: [] }));

  /** The highest version of the machine that a listed host runs, or 0. */
  const newestHost = async () => Math.max(0, ...(await readOwners()).hosts.map((host) => host.version));

  return { change, announce, announceMessages, newestHost };
}
