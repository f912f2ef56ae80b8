import type { DueRow, EntityRow, EntityStore, EntityTable, EntityWrite } from '@synod/entities';
import { emptyOwnershipTable, type OwnershipTable, updateOwnership } from '@synod/machines/internal/shard-ownership';
import type { VirtualProcess } from '../process.ts';
import type { SimulatedWorld } from '../world.ts';

/** The time for which a commit waits for a locked row, in milliseconds. */
const LOCK_TIMEOUT_MS = 4_000;

type Records = NonNullable<EntityWrite['history']>['put'];

interface Contents {
  ownership: OwnershipTable;
  rows: Map<string, EntityRow>;
  histories: Map<string, Records>;
}

const byId = (a: { id: string }, b: { id: string }) => Number(a.id > b.id) - Number(a.id < b.id);
const byTime = (a: DueRow, b: DueRow) => a.wakeAt - b.wakeAt || byId(a, b);

function withRecords(stored: Records, put: Records, from = 0): Records {
  const added = put.map((record) => ({ ...record, data: new Uint8Array(record.data) }));
  const all = [...stored.filter(({ sequence }) => sequence >= from), ...added];
  return [...new Map(all.map((record) => [record.sequence, record])).values()].sort((a, b) => a.sequence - b.sequence);
}

/** A database that all instances share. It implements the contract of `EntityStore` in memory. */
export class SimulatedDatabase {
  /** The ids of the rows that another session has locked. */
  readonly locked = new Set<string>();
  /** Each takes a backup of further tables, and returns the function that restores it. */
  readonly otherBackUps: (() => () => void)[] = [];
  timeline = 0;
  #epoch = 0;
  readonly #world: SimulatedWorld;
  readonly #tables = new Map<string, Contents>();
  readonly #resetListeners: (() => void)[] = [];

  constructor(world: SimulatedWorld) {
    this.#world = world;
  }

  get epoch(): string {
    return `${this.#epoch}`;
  }

  get rows(): EntityRow[] {
    return [...this.#tables.values()].flatMap(({ rows }) => [...rows.values()]);
  }

  storeFor(process: VirtualProcess): EntityStore {
    return {
      open: async ({ name, shards, onReset }) => {
        const contents = this.#tables.get(name) ?? {
          ownership: emptyOwnershipTable(shards),
          rows: new Map(),
          histories: new Map(),
        };
        this.#tables.set(name, contents);
        this.#resetListeners.push(() => process.run(() => onReset?.()));
        return this.#tableOf(contents);
      },
    };
  }

  /** Makes the data of a row unreadable. */
  damage(id: string): void {
    for (const { rows } of this.#tables.values()) {
      const row = rows.get(id);
      if (row) rows.set(id, { ...row, data: row.data.slice(0, 20) });
    }
  }

  /** Takes a backup, and returns the function that restores it. Instances learn of that after `noticeMs`. */
  backUp(noticeMs = () => 0): () => void {
    const copies = [...this.#tables.values()].map(
      (table) => [table, { ...table, rows: new Map(table.rows), histories: new Map(table.histories) }] as const,
    );
    const others = this.otherBackUps.map((backUp) => backUp());
    return () => {
      for (const restore of others) restore();
      for (const [table, copy] of copies) Object.assign(table, copy);
      for (const listener of this.#resetListeners) this.#world.time.setTimer(listener, noticeMs());
    };
  }

  /** Promotes a standby that lacks the commits of the next `lagMs`. Without a lag, the database only restarts. */
  async failOver(lagMs: number, noticeMs: () => number): Promise<void> {
    const restore = this.backUp(noticeMs);
    const copied = new Set(this.rows);
    if (lagMs > 0) await this.#world.sleep(lagMs);
    if (this.rows.some((row) => !copied.has(row))) this.#world.count('failover that loses commits');
    this.#world.note(`a failover loses ${lagMs} ms`);
    restore();
    this.#epoch++;
    if (lagMs > 0) this.timeline++;
  }

  #tableOf(contents: Contents): EntityTable {
    const store = ({ token, epoch, data, history, ...row }: EntityWrite): boolean => {
      const { ownership, rows, histories } = contents;
      if (epoch !== undefined && epoch !== this.epoch) return false;
      if (ownership.shards[row.shard]?.token !== token || (rows.get(row.id)?.revision ?? 0) !== row.revision - 1)
        return false;
      if (data) rows.set(row.id, { ...row, data: new Uint8Array(data) });
      else rows.delete(row.id);
      if (history) histories.set(row.id, withRecords(histories.get(row.id) ?? [], history.put, history.from));
      return true;
    };
    return {
      shards: contents.ownership.shards.length,
      async updateOwnership(update) {
        contents.ownership = updateOwnership(contents.ownership, update);
        return contents.ownership;
      },
      load: async (ids, _postpone, check) => {
        const tokens = check?.shards.map((shard) => contents.ownership.shards[shard]?.token) ?? [];
        check?.found({ tokens, epoch: this.epoch, timeline: `${this.timeline}` });
        return ids.flatMap((id) => contents.rows.get(id) ?? []);
      },
      commit: async (writes) => {
        const bytes = writes.reduce((sum, { data }) => sum + (data?.length ?? 0), 0);
        const isValid =
          bytes <= 2 ** 21 && writes.length <= 512 && new Set(writes.map(({ id }) => id)).size === writes.length;
        this.#world.check(
          'a commit keeps the limits of the contract',
          !isValid && `it has ${writes.length} rows and ${bytes} bytes`,
        );
        const isBlocked = () => writes.some(({ id }) => this.locked.has(id));
        if (isBlocked()) await this.#world.sleep(LOCK_TIMEOUT_MS);
        if (isBlocked()) throw new Error('simulated lock timeout');
        return writes.filter((write) => !store(write)).map(({ id }) => id);
      },
      due: async ({ shards, from, until, after, limit }) =>
        [...contents.rows.values()]
          .filter(({ shard, wakeAt }) => wakeAt !== null && wakeAt >= from && wakeAt <= until && shards.includes(shard))
          .map(({ id, shard, revision, wakeAt }) => ({ id, shard, revision, wakeAt: wakeAt as number }))
          .filter((row) => !after || byTime(row, after) > 0)
          .sort(byTime)
          .slice(0, limit),
      list: async ({ state, status, after = '', limit }) =>
        [...contents.rows.values()]
          .filter((row) => row.id > after && row.status && row.status === (status ?? row.status))
          .filter((row) => state === undefined || row.states.includes(state))
          .sort(byId)
          .slice(0, limit)
          .map(({ id, status, states, details }) => ({ id, status, states, ...(details && { details }) })),
      history: async ({ id, from, limit }) =>
        (contents.histories.get(id) ?? []).filter(({ sequence }) => sequence >= from).slice(0, limit),
      close: async () => {},
    };
  }
}
