// A user's store for release 0.3.0. Its types are copies of that release's, so the compiler checks that they still fit.
// Do not update them.

interface Member {
  readonly id: string;
  readonly node: string;
  readonly url: string | null;
  readonly version: number;
  readonly leaseMs: number;
  readonly heartbeat: number;
  readonly isLeaving: boolean;
}

interface Owner {
  readonly owner: string | null;
  readonly token: number;
  readonly version: number;
}

interface Update {
  readonly member: Member;
  readonly evict: readonly Pick<Member, 'id' | 'heartbeat'>[];
  readonly assign: readonly (Owner & { readonly shard: number })[];
}

interface Row {
  readonly id: string;
  readonly status: 'active' | 'done' | 'parked' | null;
  readonly states: readonly string[];
  readonly shard: number;
  readonly revision: number;
  readonly wakeAt: number | null;
  readonly data: Uint8Array;
}

type Write = Omit<Row, 'data'> & { readonly token: number; readonly data: Uint8Array | null };
type DueRow = Pick<Row, 'id' | 'shard' | 'revision'> & { readonly wakeAt: number };
type Page<After> = { readonly after?: After | undefined; readonly limit: number };
type DueQuery = Page<DueRow> & { readonly shards: readonly number[]; readonly from: number; readonly until: number };
type ListQuery = Page<string> & {
  readonly state?: string | undefined;
  readonly status?: NonNullable<Row['status']> | undefined;
};

const byId = (a: { id: string }, b: { id: string }) => Number(a.id > b.id) - Number(a.id < b.id);
const byTime = (a: DueRow, b: DueRow) => a.wakeAt - b.wakeAt || byId(a, b);

const fitsColumns = ({ id, status, wakeAt, data }: Write) =>
  !id.includes('\0') &&
  Buffer.byteLength(id) <= 1_024 &&
  [null, 'active', 'done', 'parked'].includes(status) &&
  Number.isSafeInteger(wakeAt ?? 0) &&
  (data?.length ?? 0) <= 2 ** 20;

interface TableData {
  readonly owners: Owner[];
  readonly members: Map<string, Member>;
  readonly rows: Map<string, Row>;
}

/** Keeps members and rows in fixed columns, as a SQL table does, so it drops all other fields. */
class CustomTable {
  readonly shards: number;
  readonly #owners: Owner[];
  readonly #members: Map<string, Member>;
  readonly #rows: Map<string, Row>;

  constructor({ owners, members, rows }: TableData) {
    this.shards = owners.length;
    this.#owners = owners;
    this.#members = members;
    this.#rows = rows;
  }

  async updateOwnership({ member, evict, assign }: Update) {
    const { id, node, url, version, leaseMs, heartbeat, isLeaving } = member;
    if (heartbeat > (this.#members.get(id)?.heartbeat ?? -1))
      this.#members.set(id, { id, node, url, version, leaseMs, heartbeat, isLeaving });
    for (const each of evict)
      if (this.#members.get(each.id)?.heartbeat === each.heartbeat) this.#members.delete(each.id);
    for (const { shard, owner, token, version } of assign) {
      const before = this.#owners[shard];
      if (before?.token === token)
        this.#owners[shard] = { owner, token: token + 1, version: Math.max(before.version, version) };
    }
    return { members: [...this.#members.values()].sort(byId), shards: [...this.#owners] };
  }

  async load(ids: readonly string[]) {
    return ids.flatMap((id) => structuredClone(this.#rows.get(id)) ?? []);
  }

  async commit(writes: readonly Write[]) {
    const bytes = writes.reduce((sum, { data }) => sum + (data?.length ?? 0), 0);
    if (writes.length > 512 || bytes > 2 ** 21 || !writes.every(fitsColumns))
      throw new Error('The commit breaks the contract of 0.3.0.');
    const refused: string[] = [];
    for (const { id, status, states, shard, revision, wakeAt, data, token } of writes) {
      if (this.#owners[shard]?.token !== token || (this.#rows.get(id)?.revision ?? 0) !== revision - 1)
        refused.push(id);
      else if (data) this.#rows.set(id, { id, status, states, shard, revision, wakeAt, data: new Uint8Array(data) });
      else this.#rows.delete(id);
    }
    return refused;
  }

  async due({ shards, from, until, after, limit }: DueQuery) {
    return [...this.#rows.values()]
      .flatMap(({ id, shard, revision, wakeAt }) => (wakeAt === null ? [] : { id, shard, revision, wakeAt }))
      .filter(({ shard, wakeAt }) => shards.includes(shard) && from <= wakeAt && wakeAt <= until)
      .filter((row) => !after || byTime(row, after) > 0)
      .sort(byTime)
      .slice(0, limit);
  }

  async list({ state, status, after = '', limit }: ListQuery) {
    return [...this.#rows.values()]
      .filter((row) => row.id > after && row.status && row.status === (status ?? row.status))
      .filter(({ states }) => state === undefined || states.includes(state))
      .sort(byId)
      .slice(0, limit)
      .map(({ id, status, states }) => ({ id, status, states }));
  }

  async close() {}
}

export class CustomStore {
  /** All that the store holds, by the name of the table. */
  readonly data: Map<string, TableData>;

  constructor(data = new Map<string, TableData>()) {
    this.data = data;
  }

  async open({ name, shards }: { readonly name: string; readonly shards: number }) {
    const owners = Array.from({ length: shards }, () => ({ owner: null, token: 0, version: 0 }));
    const data = this.data.get(name) ?? { owners, members: new Map(), rows: new Map() };
    this.data.set(name, data);
    return new CustomTable(data);
  }
}
