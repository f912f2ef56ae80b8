import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { EntityTable, HistoryRow } from '../../src/contract/store.ts';
import type { CreateStore } from './contract.ts';
import { DETAILS, entityWrite, historyOf, historyRows } from './support.ts';

const IDS = ['a', 'a0', 'a\x01', '1:a', '😀'.repeat(256)];

const randomWrite = fc.record({
  id: fc.constantFrom(...IDS),
  step: fc.constantFrom(1, 1, 1, 1, 0),
  token: fc.constantFrom(0, 0, 0, 0, 1),
  from: fc.constantFrom(0, 0, 0, 5, 17, Number.MAX_SAFE_INTEGER),
  first: fc.integer({ min: 1, max: 20 }),
  count: fc.nat(5),
});

const detailsIn = async (table: EntityTable) =>
  [...(await table.load(['x'])), ...(await table.list({ limit: 9 }))].map((row) => row.details);

/** Defines the tests for a store that keeps details and history. */
export function testHistoryContract(create: CreateStore): void {
  test('loads and lists return the details of the last write', async () => {
    const [one, other] = await (await create())('order');
    const parked = { status: 'parked', details: { ...DETAILS, error: 'no\n"card"', fields: null } } as const;
    for (const [at, write] of [{ details: DETAILS }, {}, { details: DETAILS }, parked].entries()) {
      await one.commit([entityWrite('x', { revision: at + 1, ...write })]);
      expect(await detailsIn(other)).toEqual([write.details, write.details]);
    }
  });

  test('history changes only together with its row', async () => {
    const [one, other] = await (await create())('order');
    const model = new Map<string, { revision: number; records: HistoryRow[] }>();
    for (const [at, write] of fc.sample(randomWrite, { numRuns: 50, unbiased: true }).entries()) {
      const { id, step, token, from } = write;
      const { revision = 0, records = [] } = model.get(id) ?? {};
      const put = historyRows(write.first, write.count, `é${at}`);
      await one.commit([
        entityWrite(id, { token, revision: revision + step, history: from ? { from, put } : { put } }),
      ]);
      const kept = records.filter(
        ({ sequence }) => sequence >= from && put.every((each) => each.sequence !== sequence),
      );
      if (step === 1 && token === 0)
        model.set(id, { revision: revision + 1, records: [...kept, ...put].sort((a, b) => a.sequence - b.sequence) });
      expect(await historyOf(other, id, 4)).toEqual(model.get(id)?.records ?? []);
    }
  });

  test('a long history is trimmed at once, and can begin again after its row was deleted', async () => {
    const [one, other] = await (await create())('order');
    await one.commit([entityWrite('x', { history: { put: historyRows(1, 2_200) } })]);
    await one.commit([entityWrite('x', { revision: 2, history: { from: 2_199, put: [] } })]);
    expect(await historyOf(other, 'x')).toEqual(historyRows(2_199, 2));
    await one.commit([entityWrite('x', { revision: 3, data: null, history: { from: 2_201, put: [] } })]);
    expect(await historyOf(other, 'x')).toEqual([]);
    await one.commit([entityWrite('x', { history: { put: historyRows(1, 1, 'new') } })]);
    expect(await historyOf(other, 'x')).toEqual(historyRows(1, 1, 'new'));
  });
}
