/** @module-tag slow */

import { SynodError } from '@synod/protocol';
import { createSystem, createVirtualClock } from '@synod/runtime';
import { describe, expect, onTestFinished, test } from 'vitest';
import type { EntityTable, EntityWrite } from '../src/contract/store.ts';
import { localStore } from '../src/stores/local/index.ts';
import { BatchedTable } from '../src/table/batched-table.ts';
import { assignment, entityWrite, numberedIds, openOrders } from './stores/support.ts';

const hangs = () => new Promise<never>(() => {});
const throws = (): never => {
  throw new Error('broken');
};
const full = () => Promise.reject(new SynodError('STORAGE_FULL', 'full'));

async function start(wrap: (inner: EntityTable) => Partial<EntityTable> = () => ({}), limits = {}) {
  const clock = createVirtualClock();
  const system = await createSystem({ node: 'a', clock, log: false });
  onTestFinished(() => system.shutdown());
  const inner = await openOrders(localStore(), system);
  const settings = { system, timeoutMs: 15_000, leaseMs: 5_000, ...limits };
  const table = new BatchedTable({ ...inner, ...wrap(inner) }, settings);
  const commit = (id: string, fields?: Partial<EntityWrite>) =>
    new Promise<boolean>((committed, failed) =>
      table.write({ id, take: () => entityWrite(id, fields), committed, failed }),
    );
  /** The state of each call after `ms`. */
  const after = async (ms: number, calls: Promise<unknown>[]) => {
    const outcomes = calls.map((call) => call.then(() => 'ok').catch(() => 'failed'));
    await clock.advance(ms);
    return Promise.all(outcomes.map((outcome) => Promise.race([outcome, 'waits'])));
  };
  return { clock, table, commit, load: (id: string) => table.load(id), after };
}

const failingFor = (isBad: (id: string) => boolean, fault: () => Promise<never>) =>
  start((inner) => ({
    load: (ids) => (ids.some(isBad) ? fault() : inner.load(ids)),
    commit: (writes) => (writes.some(({ id }) => isBad(id)) ? fault() : inner.commit(writes)),
  }));

test('calls resolve while a virtual clock stands still', async () => {
  const { commit, load } = await start();
  await commit('x');
  expect(await load('x')).toMatchObject({ revision: 1 });
});

describe.each([
  ['load', 'throws', throws],
  ['load', 'hangs', hangs],
  ['commit', 'throws', throws],
  ['commit', 'hangs', hangs],
] as const)('a %s that %s', (method, _, fault) => {
  test('fails only for the bad rows, which then delay no others', async () => {
    const isBad = (id: string) => id.endsWith('7');
    const store = await failingFor(isBad, fault);
    const send = (ids: string[]) => ids.map((id) => store[method](id));
    const ids = numberedIds(100);
    expect(await store.after(16_000, send(ids))).toEqual(ids.map((id) => (isBad(id) ? 'failed' : 'ok')));
    for (let round = 0; round < 10; round++) {
      expect((await store.after(0, send(ids))).filter((each) => each === 'ok')).toHaveLength(90);
      await store.clock.advance(7_000);
    }
  });

  test('for all rows causes few calls, spares the lease, and ends with the outage', async () => {
    let isDown = true;
    let calls = 0;
    const store = await failingFor(() => isDown && ++calls > 0, fault);
    const sendAll = () => numberedIds(500).map((id) => store[method](id));
    for (let round = 0; round < 5; round++)
      expect(new Set(await store.after(20_000, sendAll()))).toEqual(new Set(['failed']));
    expect(calls).toBeLessThan(5 * 50);
    await store.table.call((table) => table.updateOwnership(assignment(1, 0)), 'lease');
    isDown = false;
    await store.after(1_000, sendAll());
    expect(new Set(await store.after(0, sendAll()))).toEqual(new Set(['ok']));
  });
});

test('on a full disk, a write that frees space passes beside any number of others', async () => {
  const { commit, after } = await failingFor((id) => id !== 'shrinks', full);
  const calls = [...numberedIds(200), 'shrinks'].map((id) => commit(id));
  expect((await after(0, calls)).indexOf('ok')).toBe(200);
  expect(await after(0, [commit('x'), commit('shrinks', { revision: 2, data: null })])).toEqual(['failed', 'ok']);
  await expect(calls[0]).rejects.toMatchObject({ cause: { code: 'STORAGE_FULL', definite: true } });
});

test.each(['is refused', 'finds the disk full'])('an unknown write stays unknown if its repeat %s', async (repeat) => {
  const { commit } = await start((inner) => ({
    commit(writes) {
      if (writes.length > 1) return inner.commit(writes).then(throws);
      return repeat === 'is refused' ? inner.commit(writes) : full();
    },
  }));
  await Promise.all(['x', 'y'].map((id) => expect(commit(id)).rejects.toThrow('broken')));
});

test('an unknown deletion is not repeated, and its next try is alone', async () => {
  const { commit, after } = await failingFor((id) => id === 'bad', throws);
  const deleteBoth = () => ['good', 'bad'].map((id) => commit(id, { data: null }));
  expect(await after(0, deleteBoth())).toEqual(['failed', 'failed']);
  expect(await after(0, deleteBoth())).toEqual(['ok', 'failed']);
});

test('loads of large rows shrink to about a megabyte', async () => {
  const sizes: number[] = [];
  const { commit, load } = await start((inner) => ({
    load: (ids) => inner.load(ids).finally(() => sizes.push(ids.length)),
  }));
  await Promise.all(numberedIds(40).map((id) => commit(id, { data: new Uint8Array(300_000) })));
  await Promise.all(numberedIds(40).map(load));
  expect(sizes).toEqual([16, 4, 4, 4, 4, 4, 4]);
});

test('a row that the store postpones is loaded later', async () => {
  const { commit, load } = await start((inner) => ({
    load(ids, postpone) {
      for (const id of ids.slice(1)) postpone?.(id);
      return inner.load(ids.slice(0, 1));
    },
  }));
  await commit('y');
  expect(await Promise.all(['x', 'y'].map(load))).toMatchObject([undefined, { id: 'y' }]);
});

test.each([
  [5_000, {}, {}],
  [30_000, { timeoutMs: 30_000 }, {}],
  [50_000, {}, { timeoutMs: 60_000, leaseMs: 120_000 }],
])('a call may take %i ms with the table %o and the options %o', async (ms, table, limits) => {
  const { load, after } = await start(() => ({ ...table, load: hangs }), limits);
  const calls = [load('x')];
  expect([await after(ms - 1, calls), await after(1, calls)]).toEqual([['waits'], ['failed']]);
});

test('a commit waits only until the running one is half a second old', async () => {
  const { commit, after } = await failingFor((id) => id === 'bad', hangs);
  await after(200, [commit('bad')]);
  const calls = [commit('x')];
  expect([await after(299, calls), await after(1, calls)]).toEqual([['waits'], ['ok']]);
});
