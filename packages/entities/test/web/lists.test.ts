import { setImmediate } from 'node:timers/promises';
import { describe, expect, it, vi } from 'vitest';
import type { EntityRow, EntityTable } from '../../src/contract/store.ts';
import { range, TestInstances } from '../instances.ts';
import { claimMachine, claimsApi, requestOf, throwSecret } from './served-claims.ts';

/** Ann owns the claims with even numbers, and Bob the others. */
async function servedLists(count: number, options = {}) {
  const world = new TestInstances();
  const fields = ({ context }: { context: { owner: string } }) => ({ owner: context.owner });
  const claims = await world.open('a', claimMachine, { fields });
  const create = (at: number) => claims.get(`c${`${at}`.padStart(4, '0')}`).create({ owner: at % 2 ? 'bob' : 'ann' });
  await world.settle(Promise.all(range(count).map(create)));
  const lists = {
    mine: ({ id }: { id: string }) => ({ where: { owner: id } }),
    all: () => ({}),
    staff: () => false,
    misspelt: () => ({ where: { onwer: 'ann' } }),
    nobody: () => ({ where: { owner: undefined } }),
    sloppy: () => true,
    flat: () => ({ owner: 'ann' }),
    unset: () => ({ where: undefined }),
  };
  const { api } = claimsApi(claims, { lists, ...options } as never);
  async function get(user: string, query: string) {
    let response: Response | undefined;
    void api(requestOf(user, `GET -?${query}`)).then((answer) => {
      response = answer;
    });
    // A long list waits for turns of the real event loop.
    while (!response) await setImmediate().then(() => world.clock.advance(5));
    const body = await response.json();
    return { ...body, status: response.status, ids: body.items?.map(({ id }: { id: string }) => Number(id.slice(1))) };
  }
  return { get, world, logs: world.logs };
}

describe('a list', () => {
  it.each(['mine', 'all'])('%s has pages of the visible entities, and its cursor names no other', async (list) => {
    const { get } = await servedLists(10);
    const first = await get('ann', `list=${list}&limit=3`);
    expect(first).toMatchObject({ ids: [0, 2, 4], next: 'c0004' });
    expect(first.items[0]).toEqual({ id: 'c0000', revision: 1, view: { cents: 0 }, can: expect.any(Object) });
    const last = await get('ann', `list=${list}&limit=2&after=${first.next}`);
    expect([last.ids, last.next]).toEqual([[6, 8], undefined]);
  });

  it.each([
    ['', 'list=mine', 401],
    ['ann', 'list=staff', 403],
    ['ann', 'list=constructor', 400],
    ['ann', 'list=mine&limit=101', 400],
    ['ann', 'list=mine&after=', 400],
    ['ann', 'list=mine&params={', 400],
    ['ann', 'list=nobody', 500],
    ['ann', 'list=sloppy', 500],
    ['ann', 'list=flat', 500],
    ['ann', 'list=unset', 500],
  ])('of "%s" with %s gets %i', async (user, query, status) => {
    const { get, logs } = await servedLists(2);
    expect((await get(user, query)).status).toBe(status);
    expect(logs).toHaveLength(status === 500 ? 1 : 0);
  });

  it('by a misspelt field is reported', async () => {
    const { get, logs } = await servedLists(2);
    for (const _ of range(2)) await get('ann', 'list=misspelt');
    expect(logs[0]?.text).toContain('"onwer"');
  });

  it.each([{ query: 1 }, { veiw: () => ({}) }, { params: {} }, { count: 5 }])('cannot have %o', async (wrong) => {
    const served = servedLists(0, { lists: { all: { query: () => ({}), ...wrong } } });
    await expect(served).rejects.toMatchObject({ code: 'ENTITY_INVALID' });
  });

  it('is not offered by default', async () => {
    expect((await (await servedLists(1, { lists: undefined })).get('ann', 'list=all')).status).toBe(405);
  });

  it("shows the other items if the list's view of one fails, and says so", async () => {
    const view = (_: unknown, __: unknown, id: string) => (id === 'c0002' ? throwSecret() : {});
    const { get } = await servedLists(5, { lists: { all: { query: () => ({}), view } } });
    expect(await get('ann', 'list=all&rows=true')).toMatchObject({ ids: [0, 4], error: { status: 500 } });
  });

  it.each([1, 20])(
    'of %i items has an error and no count if the main view fails, but names no entity',
    async (limit) => {
      const lists = { all: { query: () => ({}), count: true } };
      const pageOf = async (failure: () => unknown) => {
        const view = (_: unknown, __: unknown, id: string) => (id === 'c0003' ? failure() : {});
        const { get, logs } = await servedLists(5, { view, lists });
        return { page: await get('ann', `list=all&limit=${limit}`), logs };
      };
      const hidden = await pageOf(() => false);
      const failed = await pageOf(throwSecret);
      expect(hidden.page.count).toBe(4);
      expect(failed.page).toEqual({
        ...hidden.page,
        count: undefined,
        error: expect.objectContaining({ status: 500 }),
      });
      expect(JSON.stringify(failed.page.error)).not.toMatch(/c0003|secret/i);
      expect(failed.logs).toMatchObject([{ text: expect.stringContaining('The option "view"') }]);
    },
  );

  it.each([
    [{ where: { team: 'a' } }, []],
    [{ where: { team: 'a' }, orderBy: 'createdAt' }, []],
    [{ orderBy: { field: 'team' }, descending: true }, [2, 0]],
  ])('%j is served while no entity has its field', async (query, ids) => {
    const { get, logs } = await servedLists(4, { lists: { all: () => query } });
    for (const _ of range(2)) expect(await get('ann', 'list=all')).toMatchObject({ status: 200, ids });
    expect(logs.map(({ text }) => text)).toContainEqual(expect.stringContaining('"team", because no entity has'));
  });

  it('is empty while there is no entity to show the fields', async () => {
    const { get } = await servedLists(0);
    expect(await get('ann', 'list=mine')).toMatchObject({ status: 200, ids: [] });
  });

  it('fails for a damaged entity, but only if it selects that', async () => {
    const { get, world } = await servedLists(2);
    const [table] = [...world.tables.values()] as [EntityTable];
    const load = table.load.bind(table);
    const damaged = (row: EntityRow) => (row.id === 'c0001' ? { ...row, data: Uint8Array.of(0xc1) } : row);
    expect((await get('ann', 'list=mine')).status).toBe(200);
    vi.spyOn(table, 'load').mockImplementation(async (...args) => (await load(...args)).map(damaged));
    expect([(await get('ann', 'list=mine')).status, (await get('bob', 'list=mine')).status]).toEqual([200, 500]);
  });

  it('fails instead of reading ever more hidden entities', { tags: 'exhaustive' }, async () => {
    const { get, logs } = await servedLists(1_200, { view: () => false });
    expect((await get('ann', 'list=all')).status).toBe(500);
    expect(logs[0]?.text).toContain('narrow its query');
  });
});
