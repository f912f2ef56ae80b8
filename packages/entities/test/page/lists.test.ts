/** @module-tag slow */

import { setImmediate } from 'node:timers/promises';
import * as v from 'valibot';
import { describe, expect, expectTypeOf, it, onTestFinished, vi } from 'vitest';
import { assign, setup } from 'xstate';
import type { Entities } from '../../src/index.ts';
import { createEntityClient, createEntityList } from '../../src/web/client/index.ts';
import { useEntityList } from '../../src/web/client/react.ts';
import { serveEntities, serveKinds } from '../../src/web/server/index.ts';
import { range, TestInstances } from '../instances.ts';

type Task = { project: string; reader: string; rank: number; title: string; body: string };

const TASK: Task = { project: 'p', reader: 'ann', rank: 0, title: 'title', body: 'body' };

const machine = setup({
  types: { input: {} as Partial<Task>, context: {} as Task, events: {} as { type: 'SET'; to: Partial<Task> } },
}).createMachine({
  id: 'task',
  context: ({ input }) => ({ ...TASK, ...input }),
  on: { SET: { actions: assign(({ event }) => event.to) } },
});

function serveTasks(tasks: Entities<typeof machine>, admins: Set<string>, maxSubscriptions?: number) {
  return serveEntities(tasks, {
    caller: (request) => {
      const id = request.headers.get('user') as string;
      return { id, isAdmin: admins.has(id) };
    },
    events: { SET: v.object({ to: v.object({ title: v.string() }) }) },
    view: ({ context: { reader, title, body } }, user) => (user.isAdmin || user.id === reader) && { title, body },
    lists: {
      all: () => ({}),
      active: { query: () => ({ status: 'active' }) },
      done: async () => ({ status: 'done' }),
      own: (user) => ({ where: { project: user.id }, orderBy: 'updatedAt' }),
      newest: () => ({ orderBy: 'createdAt', descending: true }),
      some: { params: v.object({ project: v.optional(v.string(), 'p') }), query: (_, where) => ({ where }) },
      forAdmins: { query: (user) => user.isAdmin && {} },
      ofProject: {
        params: v.object({ project: v.string() }),
        query: (_, { project }) => ({ where: { project }, orderBy: { field: 'rank' }, descending: true }),
        view: ({ context }) => ({ title: context.title }),
        count: true,
      },
    },
    maxSubscriptions,
  });
}

type Api = ReturnType<typeof serveTasks>;

const idsOf = (list: { getState(): { items: readonly { id: string }[] | undefined } }) =>
  list.getState().items?.map(({ id }) => id);

/** Two instances with a handler each. The tasks have the ids "t0", "t1" and so on. */
async function start(initial: Partial<Task>[], maxSubscriptions?: number) {
  const world = new TestInstances();
  const fields = ({ context: { project, rank } }: { context: Task }) => ({ project, rank });
  const open = (node: string) => world.open(node, machine, { fields, shards: 4, idleMs: 5_000 });
  const a = await open('a');
  const b = await open('b');
  await world.settle(world.sleep(10_000));
  await world.settle(Promise.all(initial.map((task, at) => a.get(`t${at}`).create(task))));
  const admins = new Set<string>();
  const apis = [serveTasks(a, admins, maxSubscriptions), serveTasks(b, admins)] as const;
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date'] });
  onTestFinished(() => void vi.useRealTimers());
  async function pass(ms: number, step = 50) {
    for (let passed = 0; passed < ms; passed += step) {
      await vi.advanceTimersByTimeAsync(step);
      await world.clock.advance(step);
      await setImmediate();
    }
  }
  function connect(user = 'ann', handle: (request: Request) => Promise<Response> = apis[0]) {
    const net = { text: '', handle, isCut: false, requests: [] as Request[] };
    async function fetch(url: string, init: RequestInit) {
      const request = new Request(url, init);
      net.requests.push(request);
      const response = await net.handle(request);
      const tap = new TransformStream({
        transform(chunk, out) {
          net.text += Buffer.from(chunk);
          if (!net.isCut) out.enqueue(chunk);
        },
      });
      return new Response(response.body?.pipeThrough(tap, { signal: request.signal }), response);
    }
    const clientOf = (kind: string) =>
      createEntityClient<Api>(`http://localhost/${kind}`, { fetch, headers: { user } });
    const client = clientOf('tasks');
    const ofProject = (pageSize = 20, project = 'p') =>
      subscribed(createEntityList(client, 'ofProject', { params: { project }, pageSize }));
    return { net, client, clientOf, ofProject };
  }
  async function get(at: 0 | 1, query: string, list = 'ofProject&params={"project":"p"}') {
    const url = `http://localhost/tasks/-?list=${list}&${query}`;
    const response = apis[at](new Request(url, { headers: { user: 'ann' } }));
    await pass(100);
    return (await response).json();
  }
  function noteReads() {
    const reads: string[] = [];
    world.storeFault = (_, method) => void (['list', 'load'].includes(method) && reads.push(method));
    return reads;
  }
  const set = (id: string, to: Partial<Task>) => world.settle(b.get(id).send({ type: 'SET', to }));
  return { world, a, b, admins, apis, pass, connect, get, noteReads, set };
}

function subscribed<T extends { subscribe(listener: () => void): () => void }>(store: T): T {
  onTestFinished(store.subscribe(() => {}));
  return store;
}

describe('a live list', () => {
  it('equals a filtered array one second after random changes on two instances', async () => {
    const { world, a, b, apis, connect, pass } = await start([]);
    let state = 1;
    const pick = <T>(values: readonly T[]) => {
      state = (state * 48_271) % 2_147_483_647;
      return values[state % values.length] as T;
    };
    const pages = ['ann', 'bob'].flatMap((user) =>
      apis.flatMap((api) => {
        const { ofProject } = connect(user, api);
        return ['p', 'q'].map((project) => ({ user, project, limit: 2, list: ofProject(2, project) }));
      }),
    );
    const stored = new Map<string, Task>();
    for (const step of range(200)) {
      const number = pick(range(24));
      const entity = pick([a, b]).get(`t${number}`);
      const rank = 100 * pick(range(9)) + number;
      const to = pick([
        { project: pick(['p', 'q']) },
        { reader: pick(['ann', 'bob']) },
        { rank },
        { title: `${step}` },
      ]);
      const before = stored.get(entity.id);
      const task = { ...TASK, rank, ...before, ...to };
      stored.set(entity.id, task);
      if (!before) await world.settle(entity.create(task));
      else if (pick(range(10)) > 0) await world.settle(entity.send({ type: 'SET', to }));
      else await world.settle(entity.delete().then(() => stored.delete(entity.id)));
      const page = pick(pages);
      if (pick(range(20)) === 0) void page.list.refresh();
      if (pick(range(25)) === 0) {
        page.list.loadMore();
        page.limit += 2;
      }
      await pass(pick([0, 0, 50, 200]));
      if (step % 8 < 7) continue;
      await pass(1_000);
      for (const { user, project, limit, list } of pages) {
        const all = [...stored].filter(([, each]) => each.reader === user && each.project === project);
        all.sort(([, x], [, y]) => y.rank - x.rank);
        const items = all.slice(0, limit).map(([id, { title }]) => ({ id, snapshot: { title } }));
        expect(list.getState()).toMatchObject({
          connection: 'live',
          items,
          count: all.length,
          hasMore: all.length > limit,
        });
      }
    }
  });

  it('gets each row once, and keeps the identity of unchanged items', async () => {
    const { connect, pass, set } = await start(range(4).map((at) => ({ rank: -at, title: `row${at}` })));
    const { net, ofProject } = connect();
    const list = ofProject(2);
    await pass(1_000);
    const first = list.getState().items?.[0];
    list.loadMore();
    expect(list.getState().isLoadingMore).toBe(true);
    await pass(500);
    await set('t3', { rank: 1 });
    await Promise.all([list.refresh().then(() => expect(idsOf(list)).toEqual(['t3', 't0', 't1', 't2'])), pass(500)]);
    expect(net.text.match(/row\d|body|rank/g)).toEqual(['row0', 'row1', 'row2', 'row3']);
    expect(list.getState().items?.[1]).toBe(first);
    expect([list.getState().isLoadingMore, list.getState().items?.[0]?.revision]).toEqual([false, 2]);
  });

  it('sends nothing for a hidden entity, and does not count it', async () => {
    const { connect, pass, set } = await start([{}, { reader: 'bob' }]);
    const { net, ofProject } = connect();
    const list = ofProject(1);
    await pass(1_000);
    const { text } = net;
    await set('t1', { rank: 5 });
    await pass(2_000);
    expect(net.text).toBe(text);
    expect(list.getState()).toMatchObject({ items: [{ id: 't0' }], count: 1, hasMore: false });
  });

  it('reads nothing while it is idle, and shares the reads after a change', async () => {
    const { a, b, connect, pass, set, noteReads } = await start([{}, {}, { project: 'q' }]);
    // A host looks once for stranded entities, half a minute after its start.
    await pass(30_000, 500);
    const lists = range(5).map(() => connect().ofProject());
    await pass(3_000);
    await set('t2', { rank: 1 });
    const idle = noteReads();
    await pass(40_000, 500);
    expect([idle, a.status().active + b.status().active]).toEqual([[], 0]);
    await set('t0', { title: 'new' });
    const reads = noteReads();
    await pass(1_000);
    // An order by a field also looks for entities that lack it.
    expect(reads).toEqual(['list', 'list', 'load']);
    for (const list of lists) expect(list.getState().items?.map(({ snapshot }) => snapshot.title)).toContain('new');
  });

  it('keeps its rows in place with refreshMs 0, until the page writes or asks', async () => {
    const { world, a, connect, pass, set } = await start([{}, {}, {}]);
    const { client } = connect();
    const list = subscribed(createEntityList(client, 'some', { params: {}, refreshMs: 0, pageSize: 3 }));
    await pass(1_000);
    await set('t0', { project: 'other' });
    await world.settle(a.get('t3').create({}));
    await pass(1_000);
    await set('t0', { title: 'new' });
    await pass(320_000, 1_000);
    expect([idsOf(list), list.getState().connection]).toEqual([['t0', 't1', 't2'], 'live']);
    expect(list.getState().items?.[0]?.snapshot.title).toBe('new');
    const write = () =>
      connect()
        .client.get('t1')
        .send({ type: 'SET', to: { title: 'own' } });
    for (const [at, renew] of [write, list.refresh, list.loadMore].entries()) {
      void renew();
      await pass(1_000);
      const ids = range(3).map((index) => `t${at + index + 1}`);
      expect(idsOf(list)).toEqual(ids);
      await world.settle(a.get(`t${at + 4}`).create({}));
      await set(ids[0] as string, { project: 'other' });
      await pass(1_000);
      expect(idsOf(list)).toEqual(ids);
    }
  });

  it('drops the rows that the user may no longer see, also with refreshMs 0', async () => {
    const { world, a, admins, connect, pass, set } = await start([{}, {}, {}, { reader: 'bob' }]);
    admins.add('ann');
    const { client } = connect();
    const lists = [
      subscribed(createEntityList(client, 'some', { params: {}, refreshMs: 0 })),
      subscribed(createEntityList(client, 'forAdmins', { refreshMs: 0 })),
      subscribed(createEntityList(client, 'ofProject', { params: { project: 'p' }, refreshMs: 0 })),
    ];
    await pass(1_000);
    await set('t0', { project: 'other' });
    await world.settle(a.get('t1').delete());
    await pass(2_000);
    const shown = () => lists.map((list) => idsOf(list)?.sort().join());
    expect(shown()).toEqual(['t0,t2,t3', 't0,t2,t3', 't2,t3']);
    admins.clear();
    await set('t0', { reader: 'bob' });
    await pass(17_000, 500);
    expect(shown()).toEqual(['t2', undefined, 't2']);
  });

  it('follows rights that change without an entity', async () => {
    const { admins, connect, pass } = await start([{ rank: 2 }, { rank: 1 }, { reader: 'bob' }]);
    const { client, ofProject } = connect();
    const counted = ofProject(1);
    const guarded = subscribed(createEntityList(client, 'forAdmins', { refreshMs: 1_000 }));
    for (const isAdmin of [false, true, false]) {
      admins[isAdmin ? 'add' : 'delete']('ann');
      await pass(2_000);
      expect([idsOf(guarded)?.length, guarded.getState().error?.status]).toEqual(
        isAdmin ? [3, undefined] : [undefined, 403],
      );
      await pass(14_000, 500);
      expect(counted.getState().count).toBe(isAdmin ? 3 : 2);
    }
  });

  it('finds an item behind many hidden entities, and shows those once it may', async () => {
    const { admins, connect, pass, set } = await start([{}, ...range(110).map(() => ({ reader: 'bob', rank: 1 }))]);
    const list = connect().ofProject(200);
    await pass(1_000);
    await set('t1', { reader: 'ann' });
    await pass(1_000);
    expect(idsOf(list)).toEqual(['t1', 't0']);
    admins.add('ann');
    await pass(15_000, 500);
    expect(idsOf(list)).toHaveLength(111);
  });

  it.each(['hangs', 'refused'] as const)('is not live while the store has the fault "%s"', async (fault) => {
    const { world, connect, pass, set } = await start([{}]);
    const list = connect().ofProject();
    await pass(2_000);
    world.storeFault = (_, method) => (method === 'list' ? fault : undefined);
    await set('t0', { project: 'q' });
    await pass(2_500);
    expect([list.getState().connection, idsOf(list)]).toEqual(['reconnecting', ['t0']]);
    world.storeFault = () => undefined;
    await pass(20_000, 500);
    expect(list.getState()).toMatchObject({ connection: 'live', items: [], error: undefined });
  });

  it('is not live on a silent connection', async () => {
    const { connect, pass } = await start([{}]);
    const { net, ofProject } = connect();
    const list = ofProject();
    await pass(500);
    net.isCut = true;
    await pass(7_000, 500);
    expect(list.getState().connection).toBe('reconnecting');
  });

  it("shows the page's own writes at once, with their state", async () => {
    const { connect, pass } = await start([{}]);
    const { client, ofProject } = connect();
    const rows = ofProject();
    const views = subscribed(createEntityList(client, 'all'));
    const item = () => rows.getState().items?.[0];
    await pass(2_000);
    const event = { type: 'SET', to: { title: 'new' } } as const;
    const atAnswer = item()
      ?.send(event)
      .then(() => views.getState().items?.[0]);
    expect(item()?.pending).toBe(1);
    await pass(40, 2);
    expect(await atAnswer).toMatchObject({ snapshot: { title: 'new' }, pending: 0 });
    expect([item()?.snapshot, item()?.revision]).toEqual([{ title: 'new' }, 2]);
    void item()?.send(event, { ifRevision: 1 });
    await pass(200);
    expect(item()).toMatchObject({ pending: 0, error: { code: 'ENTITY_CHANGED' } });
  });

  it('with wrong options fails alone', async () => {
    const { connect, pass } = await start([{}]);
    const { client, ofProject } = connect();
    const right = ofProject();
    const wrong = [
      ofProject(0),
      ofProject(1, 5 as never),
      ofProject(1, 5n as never),
      // @ts-expect-error: the list needs parameters.
      subscribed(createEntityList(client, 'ofProject')),
      // @ts-expect-error: the list takes no parameters.
      subscribed(createEntityList(client, 'all', { params: { project: 'p' } })),
    ];
    await pass(500);
    expect(wrong.map((list) => list.getState().error?.code)).toEqual(wrong.map(() => 'ENTITY_INVALID'));
    expect(right.getState().connection).toBe('live');
  });

  it("has only as many items as the user's subscriptions allow, and gives them back", async () => {
    const { connect, pass } = await start([{}, {}, {}, {}], 30);
    const list = connect().ofProject(Infinity);
    for (const _ of range(3)) {
      await Promise.all([list.refresh(), pass(1_000)]);
      expect(list.getState()).toMatchObject({ items: [{}, {}, {}], hasMore: true, error: { code: 'ENTITY_BUSY' } });
    }
  });

  it('shares one connection with entities, and with the lists of other kinds', async () => {
    const { apis, connect, pass, set } = await start([{}]);
    const { net, client, clientOf, ofProject } = connect('ann', serveKinds({ tasks: apis[0], others: apis[1] }));
    const lists = [ofProject(), subscribed(createEntityList(clientOf('others'), 'all'))];
    subscribed(client.get('t0'));
    await pass(1_000);
    await set('t0', { reader: 'bob' });
    await pass(1_000);
    for (const list of lists) expect(list.getState()).toMatchObject({ items: [], connection: 'live' });
    expect(net.requests.filter(({ signal }) => !signal.aborted)).toHaveLength(1);
  });

  it('counts up to 1,000 items', { tags: 'exhaustive' }, async () => {
    const { connect, pass, set } = await start(range(1_001).map(() => ({})));
    const list = connect().ofProject();
    await pass(2_000);
    expect(list.getState()).toMatchObject({ count: undefined, countExceeds: 1_000 });
    await set('t500', { reader: 'bob' });
    await pass(1_000);
    expect(list.getState()).toMatchObject({ count: 1_000, countExceeds: undefined });
  });

  it('has the types of its parameters and rows', () => {
    const client = createEntityClient<Api>('/tasks');
    const params = { project: 'p' };
    const rowOf = <T>(state: { items: readonly { snapshot: T }[] | undefined }) => state.items?.[0]?.snapshot as T;
    type View = { title: string; body: string };
    expectTypeOf(rowOf(createEntityList(client, 'ofProject', { params }).getState())).toEqualTypeOf<{
      title: string;
    }>();
    expectTypeOf(rowOf(createEntityList(client, 'all').getState())).toEqualTypeOf<View>();
    expectTypeOf(rowOf(createEntityList(client, 'forAdmins').getState())).toEqualTypeOf<View>();
    expectTypeOf(() => rowOf(useEntityList<Api, 'all'>('/tasks', 'all'))).returns.toEqualTypeOf<View>();
    expectTypeOf(() => rowOf(useEntityList<Api>('/tasks', 'ofProject', { params })).title).returns.toBeString();
    expectTypeOf(() => rowOf(useEntityList('/tasks', 'any', { params }))).returns.toBeUnknown();
    expectTypeOf((name: 'all' | 'forAdmins') => useEntityList<Api>('/tasks', name).hasMore).returns.toBeBoolean();
    // @ts-expect-error: the project is a text.
    expectTypeOf(() => useEntityList<Api>('/tasks', 'ofProject', { params: { project: 1 } })).toBeFunction();
    // @ts-expect-error: the handler has no such list.
    createEntityList(client, 'none');
  });
});

describe('a page of an ordered list', () => {
  const tasks = [{ rank: 30 }, { rank: 20 }, { rank: 10 }, { rank: 25, reader: 'bob' }];

  it('has rows only on request, and a cursor without the sort value', async () => {
    const { get } = await start(tasks);
    const item = { id: 't0', revision: 1, view: { title: 'title' }, can: {} };
    expect(await get(0, 'limit=1&rows=true')).toEqual({ items: [item], next: '1.t0', count: 3 });
    expect(await get(1, 'limit=1&after=1.t0')).toMatchObject({ items: [{ id: 't1', view: { body: 'body' } }] });
    expect(await get(0, 'after=1.t3')).toEqual(await get(0, 'after=1.missing'));
  });

  it('by creation goes on at another instance after a change of its last item', async () => {
    const { get, set } = await start(tasks);
    const { items, next } = await get(0, 'limit=1', 'newest');
    await set(items[0].id, { rank: 0 });
    expect((await get(1, `after=${next}`, 'newest')).items).toHaveLength(2);
  });

  it('goes on at the old place of an item that has moved, or says that it cannot', async () => {
    const { get, set } = await start(tasks);
    const { next } = await get(0, 'limit=1');
    await set('t0', { rank: 0 });
    expect((await get(0, `limit=2&after=${next}`)).items).toMatchObject([{ id: 't1' }, { id: 't2' }]);
    expect(await get(1, `after=${next}`)).toMatchObject({ status: 412, code: 'ENTITY_CHANGED' });
  });
});

it('a page may omit parameters that are all optional', async () => {
  const { get } = await start([{}]);
  expect(await get(0, '', 'some')).toMatchObject({ items: [{ id: 't0' }] });
  expect(await get(0, '', 'ofProject')).toMatchObject({ status: 400, details: { field: 'project' } });
});
