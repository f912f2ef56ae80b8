import { emptyOwnershipTable, updateOwnership } from '@synod/machines/internal/shard-ownership';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import {
  type DueRow,
  type EntityRow,
  type EntitySummary,
  type EntityTable,
  MAX_ROW_BYTES,
} from '../../src/contract/store.ts';
import { ALL_DUE, assignment, entityWrite, numberedIds, revisionOf, SHARDS } from './support.ts';

/** Opens a table as two instances see it. An exclusive store returns one table twice. */
type OpenPair = (name: string) => Promise<readonly [EntityTable, EntityTable]>;
export type CreateStore = () => Promise<OpenPair>;

const IDS = [
  ...['', 'a', 'a\x01', 'A', 'a:b', 'NULL', '__proto__', `'"\\{},$1%\n`, '\uffff', '😀', 'é', 'e\u0301'],
  ...[`\ufeff${'b'.repeat(80)}`, '😀'.repeat(256), ...numberedIds(40)],
];
const STATES = ['pay', 'pay.card', `'"\\{,}`, `${'語'.repeat(999)}a`, `${'語'.repeat(999)}b`];
const STATUSES = ['active', 'done', 'parked'] as const;

const sorted = <T extends { readonly id: string }>(rows: readonly T[]) =>
  rows.toSorted((a, b) => (a.id < b.id ? -1 : 1));
const comparable = (rows: readonly EntityRow[]) =>
  sorted(rows).map((row) => ({ ...row, data: Buffer.from(row.data).toString('hex') }));

async function allPages<Row>(read: (limit: number, last: Row | undefined) => Promise<readonly Row[]>): Promise<Row[]> {
  const limit = 7;
  const rows = [] as Row[];
  for (;;) {
    const page = await read(limit, rows.at(-1));
    expect(page.length).toBeLessThanOrEqual(limit);
    rows.push(...page);
    if (page.length < limit) return rows;
  }
}

async function expectRows(table: EntityTable, rows: readonly EntityRow[]): Promise<void> {
  expect(comparable(await table.load(IDS))).toEqual(comparable(rows));
  for (const state of [undefined, ...STATES])
    for (const status of [undefined, ...STATUSES]) {
      const listed = await allPages<EntitySummary>((limit, last) =>
        table.list({ state, status, limit, after: last?.id }),
      );
      const wanted = rows.filter(
        (row) => row.status && (!status || row.status === status) && (!state || row.states.includes(state)),
      );
      expect(sorted(listed)).toEqual(wanted.map(({ id, status, states }) => ({ id, status, states })));
    }
  for (const range of [{}, { until: 0 }, { shards: [] }, { shards: [1, 3], from: 15, until: 16 }, { from: 15.5 }]) {
    const { shards, from, until } = { ...ALL_DUE, ...range } as typeof ALL_DUE;
    const due = await allPages<DueRow>((limit, after) => table.due({ shards, from, until, limit, after }));
    const wanted = rows.filter(
      ({ shard, wakeAt }) => shards.includes(shard) && wakeAt !== null && from <= wakeAt && wakeAt <= until,
    );
    expect(sorted(due)).toEqual(wanted.map(({ id, shard, revision, wakeAt }) => ({ id, shard, revision, wakeAt })));
    expect(due).toEqual(due.toSorted((a, b) => a.wakeAt - b.wakeAt));
  }
}

const randomWrite = fc.record({
  id: fc.constantFrom(...IDS),
  step: fc.constantFrom(1, 1, 1, 1, 0, 2),
  token: fc.constantFrom(0, 0, 0, 0, 1),
  status: fc.constantFrom(null, ...STATUSES),
  states: fc.subarray(STATES),
  wakeAt: fc.constantFrom(null, 0, 15, 16, 1_800_000_000_000),
  data: fc.option(fc.uint8Array({ maxLength: 300, size: 'max' })),
});

const memberId = fc.constantFrom('a', 'B', `c'"`, 'NULL');
const randomUpdate = fc.record({
  member: fc.record(
    {
      id: memberId,
      node: fc.string(),
      url: fc.option(fc.string()),
      version: fc.nat(3),
      leaseMs: fc.constantFrom(0.5, 3_000),
      heartbeat: fc.nat(4),
      isLeaving: fc.boolean(),
    },
    { noNullPrototype: true },
  ),
  evict: fc.array(fc.record({ id: memberId, heartbeat: fc.nat(4) }), { maxLength: 4 }),
  assign: fc.uniqueArray(
    fc.record({ shard: fc.nat(SHARDS), owner: fc.option(memberId), token: fc.nat(6), version: fc.nat(9) }),
    { selector: ({ shard }) => shard },
  ),
});

function testContent(create: CreateStore): void {
  test('loads, lists and due rows match a map after random commits', async () => {
    const [one, other] = await (await create())('order');
    const model = new Map<string, EntityRow>();
    const batches = fc.sample(fc.uniqueArray(randomWrite, { selector: ({ id }) => id }), {
      numRuns: 80,
      unbiased: true,
    });
    for (const [at, batch] of batches.entries()) {
      const writes = batch.map(({ step, ...write }) => ({
        ...write,
        shard: IDS.indexOf(write.id) % SHARDS,
        revision: (model.get(write.id)?.revision ?? 0) + step,
      }));
      const refused = batch.filter(({ step, token }) => step !== 1 || token !== 0).map(({ id }) => id);
      expect((await one.commit(writes)).toSorted()).toEqual(refused.sort());
      for (const { token: _, data, ...row } of writes.filter(({ id }) => !refused.includes(id)))
        if (data) model.set(row.id, { ...row, data });
        else model.delete(row.id);
      if (at % 40 === 39) await expectRows(other, sorted([...model.values()]));
    }
    expect(model.size).toBeGreaterThan(30);
  });

  test('updateOwnership matches the pure function on random updates', async () => {
    const tables = await (await create())('order');
    let model = emptyOwnershipTable(SHARDS);
    for (const [at, update] of fc.sample(randomUpdate, { numRuns: 80 }).entries()) {
      model = updateOwnership(model, update);
      expect(await tables[at % 2]?.updateOwnership(update)).toEqual(model);
    }
    expect(model.shards.every(({ token }) => token > 1)).toBe(true);
  });

  test('a load tells the current tokens', async () => {
    const [one, other] = await (await create())('order');
    await other.updateOwnership(assignment(2, 0));
    const found: unknown[] = [];
    await one.load(['x'], undefined, { shards: [2, 0], found: ({ tokens }) => found.push(tokens) });
    expect(found).toEqual([[1, 0]]);
  });

  test('stores the largest commits, and isolates tables with different names', async () => {
    const open = await create();
    const [[table], [other]] = await Promise.all([open('order'), open('orders')]);
    const data = Buffer.alloc(MAX_ROW_BYTES, 'abc\n');
    expect(await table.commit([entityWrite('x', { data }), entityWrite('y', { data })])).toEqual([]);
    expect(
      await table.commit(numberedIds(512).map((id) => entityWrite(id, { wakeAt: 0, data: new Uint8Array() }))),
    ).toEqual([]);
    expect((await table.load(['x', 'y'])).map((row) => data.equals(row.data))).toEqual([true, true]);
    expect(await table.list({ limit: 1_000 })).toHaveLength(514);
    await table.updateOwnership(assignment(0, 0));
    expect(await Promise.all([other.load(['x']), other.list({ limit: 1 }), other.due(ALL_DUE)])).toEqual([[], [], []]);
    expect(await other.commit([entityWrite('x')])).toEqual([]);
  });
}

function testRaces(create: CreateStore): void {
  test('of concurrent commits in opposite orders, one succeeds for each id', async () => {
    const [one, other] = await (await create())('order');
    const ids = numberedIds(100).sort();
    for (let revision = 1; revision <= 5; revision++) {
      const writes = ids.map((id) => entityWrite(id, { revision }));
      const refused = await Promise.all([one.commit(writes), other.commit(writes.toReversed())]);
      expect(refused.flat().sort()).toEqual(ids);
    }
  });

  test('after an assignment, all commits under the old token are visible or refused', async () => {
    const [oldOwner, newOwner] = await (await create())('order');
    for (let token = 0; token < 8; token++) {
      const ids = numberedIds(40, `${token}/`);
      let stored = 0;
      const commit = () => oldOwner.commit(ids.map((id) => entityWrite(id, { token, revision: stored + 1 })));
      const writing = async () => {
        while (stored < 20 && (await commit()).length === 0) stored++;
      };
      const takingOver = async () => {
        await new Promise((resolve) => setTimeout(resolve, token));
        await newOwner.updateOwnership(assignment(0, token));
        return revisionOf(newOwner, `${token}/0`);
      };
      const [seen] = await Promise.all([takingOver(), writing()]);
      expect(seen).toBe(stored);
      expect(await commit()).toHaveLength(ids.length);
    }
  });

  test('of concurrent assignments, one succeeds', async () => {
    const tables = await (await create())('order');
    for (let token = 0; token < 8; token++) {
      const [first, second] = await Promise.all(
        tables.map((table, at) =>
          table.updateOwnership({ ...assignment(0, token), assign: [{ shard: 0, token, owner: `${at}`, version: 0 }] }),
        ),
      );
      expect(first?.shards[0]).toEqual({ ...second?.shards[0], token: token + 1 });
    }
  });
}

/** Defines the tests that every store must pass. `create` makes an empty store. */
export function testStoreContract(create: CreateStore): void {
  testContent(create);
  testRaces(create);
}
