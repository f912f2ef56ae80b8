/** @module-tag slow */

import { expect, test } from 'vitest';
import type { EntityTable } from '../src/contract/store.ts';
import { ABSENT_ENTITY } from '../src/row/state.ts';
import { receiptRowId } from '../src/values/ids.ts';
import { packBytes } from '../src/values/values.ts';
import { claim, start, storedRow } from './history-support.ts';
import { range } from './instances.ts';
import { ALL_DUE, entityWrite, MEMBER } from './stores/support.ts';

test('an overdue timer fires before the keys that have expired earlier are deleted', async () => {
  const options = { shards: 1, maxActive: 40 };
  const { t, entity } = await start({}, options);
  await t.settle(entity.send({ type: 'APPROVE' }));
  await t.shutdown('a');
  const table = t.tables.get('claim') as EntityTable;
  const { shards } = await table.updateOwnership({ member: MEMBER, evict: [MEMBER], assign: [] });
  const expired = { token: shards[0]?.token ?? 0, status: null, states: [], wakeAt: 1, data: packBytes(ABSENT_ENTITY) };
  await table.commit(range(600).map((n) => entityWrite(receiptRowId('1', `${n}`), expired)));
  const keys = async () => (await table.due({ ...ALL_DUE, from: 1, until: 1, limit: 600 })).length;
  await t.clock.advance(10_000);
  expect((await storedRow(t))?.states).toEqual(['paid']);
  await t.open('a', claim, options);
  while ((await storedRow(t))?.status !== 'done') await t.clock.advance(10);
  expect(await keys()).toBeGreaterThan(300);
  await t.clock.advance(5_000);
  expect(await keys()).toBe(0);
});
