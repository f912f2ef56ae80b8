import { setImmediate } from 'node:timers/promises';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { assign, createMachine } from 'xstate';
import type { EntityTable } from '../../src/contract/store.ts';
import type { Entities, EntitiesOptions } from '../../src/index.ts';
import { createEntityClient, createEntityList } from '../../src/web/client/index.ts';
import { serveEntities } from '../../src/web/server/index.ts';
import { range, TestInstances } from '../instances.ts';
import { requestOf } from './served-claims.ts';

// The option `fields` gains a field, and `version` stays the same.

const machine = createMachine({
  id: 'claim',
  context: ({ input }: { input: unknown }) => input as Record<string, unknown>,
  on: { MOVE: { actions: assign({ team: ({ event }) => event.team }) } },
});

type Fields = NonNullable<EntitiesOptions['fields']>;
const OLD: Fields = ({ context: { owner } }) => ({ owner });
const NEW: Fields = ({ context: { owner, team, rank } }) => ({ owner, team, rank });

/** A long list waits for turns of the real event loop. */
async function settle<T>(world: TestInstances, work: Promise<T>): Promise<T> {
  const hasEnded = () => Promise.race([work.then(() => true), setImmediate(false)]);
  while (!(await hasEnded())) await world.clock.advance(5);
  return work;
}

function serve(world: TestInstances, claims: Entities) {
  const where = { team: 'a' };
  const api = serveEntities(claims, {
    caller: () => 'ann',
    view: ({ context }) => context,
    lists: {
      team: { query: () => ({ where }), count: true },
      teams: () => ({ where: { owner: 'ann', team: ['a', 'b'] } }),
      ranked: () => ({ where, orderBy: { field: 'rank' } }),
    },
  });
  async function get(query: string) {
    const response = await settle(world, api(requestOf('ann', `GET -?list=${query}`)));
    const body = await response.json();
    return { ...body, status: response.status, ids: body.items?.map(({ id }: { id: string }) => id) };
  }
  return { api, get };
}

function liveList(api: (request: Request) => Promise<Response>) {
  const fetch = (url: unknown, init?: RequestInit) => api(new Request(String(url), init));
  return createEntityList(createEntityClient('http://localhost/claims', { fetch }), 'team');
}

const create = (world: TestInstances, claims: Entities, id: string, team: string, rank = 0) =>
  world.settle(claims.get(id).create({ owner: 'ann', team, rank }));

describe.each([{ fields: OLD }, {}])('after a restart of a host with %o', (before) => {
  async function restarted(teams: readonly string[]) {
    const world = new TestInstances();
    const old = await world.open('old', machine, before);
    const inputs = teams.map((team, at) => ({ owner: 'ann', team, rank: -at }));
    await world.settle(Promise.all(inputs.map((input, at) => old.get(`${at}`).create(input))));
    await world.shutdown('old');
    const claims = await world.open('new', machine, { fields: NEW });
    return { world, claims, ...serve(world, claims) };
  }

  it('a served list shows, counts and orders the old entities', async () => {
    const { world, claims, get } = await restarted(['a', 'b', 'a', 'c']);
    expect(await get('team')).toMatchObject({ ids: ['0', '2'], count: 2 });
    await create(world, claims, 'new', 'a', -1);
    expect(await get('team&limit=1')).toMatchObject({ ids: ['0'], count: 3 });
    expect(await get('teams')).toMatchObject({ ids: ['0', '1', '2', 'new'] });
    const first = await get('ranked&limit=1');
    expect(first.ids).toEqual(['2']);
    expect(await get(`ranked&after=${first.next}`)).toMatchObject({ ids: ['new', '0'] });
  });

  it('a served list fails beyond 1,000 old entities, until migrateAll', async () => {
    const { world, claims, get } = await restarted(range(1_001).map((at) => (at === 7 ? 'a' : 'b')));
    expect(await get('team')).toMatchObject({ status: 500 });
    expect(world.logs.at(-1)?.text).toContain('call migrateAll()');
    await settle(world, claims.migrateAll());
    expect(await get('team')).toMatchObject({ ids: ['7'], count: 1 });
  });
});

describe('while a host with the old fields runs', () => {
  /** The only shard goes to the old host. The entity "first" has all fields. */
  async function deployment() {
    const world = new TestInstances();
    await create(world, await world.open('first', machine, { fields: NEW, shards: 1 }), 'first', 'a');
    await world.shutdown('first');
    const old = await world.open('old', machine, { fields: OLD, shards: 1 });
    const claims = await world.open('new', machine, { fields: NEW, shards: 1 });
    return { world, old, ...serve(world, claims) };
  }

  it('a served list has the entities that it stores', async () => {
    const { world, old, get } = await deployment();
    expect(await get('team')).toMatchObject({ ids: ['first'] });
    await create(world, old, 'second', 'a');
    await world.clock.advance(1_000);
    expect(await get('team')).toMatchObject({ ids: ['first', 'second'], count: 2 });
  });

  it('a request costs one more query, and a live list none', async () => {
    const { world, api, get } = await deployment();
    await get('team');
    const table = world.tables.values().next().value as EntityTable;
    const list = vi.spyOn(table, 'list');
    const looks = () => list.mock.calls.filter(([{ hint }]) => hint?.lacks).length;
    await world.clock.advance(1_000);
    await get('team');
    expect(looks()).toBe(1);
    onTestFinished(liveList(api).subscribe(() => {}));
    await settle(world, world.sleep(2_000));
    await get('team');
    list.mockClear();
    await settle(world, world.sleep(2_000));
    await get('team');
    expect(looks()).toBe(0);
  });

  it('a live list follows its writes', async () => {
    const { world, old, api } = await deployment();
    const list = liveList(api);
    onTestFinished(list.subscribe(() => {}));
    const shows = (...ids: string[]) =>
      vi.waitFor(async () => {
        await world.clock.advance(100);
        expect(list.getState()).toMatchObject({ items: ids.map((id) => ({ id })), count: ids.length });
      }, 5_000);
    await shows('first');
    await world.clock.advance(2_000);
    await create(world, old, 'second', 'a');
    await shows('first', 'second');
    await world.settle(old.get('first').send({ type: 'MOVE', team: 'b' }));
    await shows('second');
  });
});

it('a served list leaves out an entity that loses its field between the query and the load', async () => {
  const world = new TestInstances();
  const fields: Fields = ({ context: { team } }) => (team ? { team } : {});
  const claims = await world.open('a', machine, { fields });
  await create(world, claims, '1', 'a');
  const list = claims.list.bind(claims);
  vi.spyOn(claims, 'list').mockImplementation(async function* (query) {
    const listed = await Array.fromAsync(list(query));
    await claims.get('1').send({ type: 'MOVE', team: '' });
    yield* listed;
  });
  expect(await serve(world, claims).get('team')).toMatchObject({ ids: [], count: 0 });
});
