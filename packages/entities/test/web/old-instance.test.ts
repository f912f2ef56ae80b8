import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { type AnyStateMachine, createMachine } from 'xstate';
import type { Entities, EntitiesOptions } from '../../src/index.ts';
import { createEntityClient, createEntityList } from '../../src/web/client/index.ts';
import { serveEntities } from '../../src/web/server/index.ts';
import { TestInstances } from '../instances.ts';
import { messagesOf, requestOf } from './served-claims.ts';

const machineWith = (state: string, others = {}): AnyStateMachine =>
  createMachine({
    id: 'claim',
    context: ({ input }: { input: unknown }) => input as object,
    initial: state,
    states: { [state]: { tags: 'open', on: { APPROVE: 'approved' } }, approved: {} },
    ...others,
  });

const RENAMING: Partial<EntitiesOptions> = {
  version: 2,
  migrate: {
    1: {
      states: { review: 'waiting' },
      context: ({ isPrivate }) => ({ isHidden: isPrivate }),
      drops: ['isPrivate'],
    },
  },
};
const APPROVE = { type: 'APPROVE' };
const TOO_NEW = { code: 'ENTITY_TOO_NEW' };

const apiOf = (claims: Entities, hiddenBy: string) =>
  serveEntities(claims, {
    caller: () => 'ann',
    view: ({ value, context }) => !context[hiddenBy] && { value },
    events: { APPROVE: true },
    create: { input: () => ({}) },
    lists: { all: () => ({}), toReview: () => ({ state: 'review' }) },
  });

/** The new host starts first, and so owns all shards. */
async function deployment(host: boolean, machine = machineWith('waiting'), options = RENAMING) {
  const world = new TestInstances();
  const current = await world.open('new', machine, options);
  const old = await world.open('old', machineWith('review'), { host, ...(!host && { version: 1 }) });
  await world.settle(current.get('1').create({}));
  const api = apiOf(old, 'isPrivate');
  const call = async (line: string, body?: unknown, headers = {}) => {
    const response = await world.settle(api(requestOf('ann', line, body, headers)));
    return { ...JSON.parse((await response.text()) || '{}'), status: response.status };
  };
  return { world, current, old, api, call };
}

describe.each([true, false])('an old instance with host: %s', (host) => {
  it('shows no migrated entity, and takes no event for it', async () => {
    const { world, current, call } = await deployment(host);
    await world.settle(current.get('secret').create({ isHidden: true }));
    expect(await call('GET secret')).toMatchObject({ ...TOO_NEW, status: 503 });
    expect(await call('POST secret', APPROVE)).toMatchObject({ ...TOO_NEW, definite: true });
    expect(await world.settle(current.get('secret').getSnapshot())).toMatchObject({ value: 'waiting' });
    expect(world.logs).toContainEqual(expect.objectContaining({ ...TOO_NEW, node: 'old' }));
  });

  it('refuses its served lists, and its own queries by state', async () => {
    const { world, old, call } = await deployment(host);
    for (const list of ['toReview', 'all'])
      expect(await call(`GET -?list=${list}`)).toMatchObject({ ...TOO_NEW, status: 503 });
    await expect(world.settle(old.count({ state: 'review' }))).rejects.toMatchObject(TOO_NEW);
  });

  it('returns the data of a migrated entity, but applies no code to it', async () => {
    const { world, old } = await deployment(host);
    const snapshot = await world.settle(old.get('1').send(APPROVE));
    expect(snapshot).toMatchObject({ value: 'approved', isTooNew: true });
    expect(() => snapshot.can(APPROVE)).toThrow(expect.objectContaining(TOO_NEW));
    expect(() => snapshot.hasTag('open')).toThrow(expect.objectContaining(TOO_NEW));
    await expect(world.settle(old.get('1').waitFor(() => true))).rejects.toMatchObject(TOO_NEW);
  });

  it('reads a later version that has kept the form, except in a new state', async () => {
    const states = { review: { on: { HIDE: 'hidden' } }, hidden: { after: { 1000: 'approved' } }, approved: {} };
    const options = { version: 2, migrate: { 1: {} } };
    const { world, current, old, call } = await deployment(host, machineWith('review', { states }), options);
    expect(await call('GET 1')).toMatchObject({ status: 200, can: { APPROVE: true } });
    for (const list of ['toReview', 'all'])
      expect(await call(`GET -?list=${list}`)).toEqual({ status: 200, items: [expect.objectContaining({ id: '1' })] });
    await world.settle(current.get('1').send({ type: 'HIDE' }));
    expect(await call('GET 1')).toMatchObject(TOO_NEW);
    const approved = old.get('1').waitFor((snapshot) => snapshot.matches('approved'));
    expect(await world.settle(approved)).toMatchObject({ isTooNew: false });
  });

  it('ends a stream that it cannot serve', async () => {
    const { world, api } = await deployment(host);
    const next = messagesOf(await api(requestOf('ann', 'POST -', { ids: ['1'] })));
    expect(await world.settle(next())).toMatchObject({ id: '1', error: TOO_NEW });
    expect(await world.settle(Promise.race([next(), world.sleep(21_000).then(() => 'open')]))).toBeUndefined();
  });
});

it('a client without a version is only warned in its own code, and still shows no migrated entity', async () => {
  const { world } = await deployment(true);
  const script = await world.open('script', machineWith('waiting'), { host: false });
  const snapshot = await world.settle(script.get('1').waitFor((each) => each.hasTag('open')));
  expect([snapshot.can(APPROVE), snapshot.isTooNew]).toEqual([true, true]);
  expect(world.logs).toContainEqual(expect.objectContaining({ ...TOO_NEW, node: 'script' }));
  expect((await world.settle(apiOf(script, 'isPrivate')(requestOf('ann', 'GET 1')))).status).toBe(503);
});

it('a write that was applied is never reported as without effect', async () => {
  const { call } = await deployment(true);
  expect(await call('PUT 2')).toEqual({ status: 204 });
  expect(await call('PUT 3', undefined, { 'idempotency-key': 'k' })).toMatchObject({ ...TOO_NEW, definite: false });
});

it('behind a proxy that repeats writes, a failure of the server is never definite', async () => {
  const { call } = await deployment(true);
  const key = { 'idempotency-key': 'k' };
  const repeating = { ...key, 'synod-may-repeat': '1' };
  const unknown = {
    ...TOO_NEW,
    status: 503,
    definite: false,
    detail: expect.stringMatching(/try again. The request may have taken effect[^.]+\.$/),
  };
  expect(await call('POST 1', APPROVE, key)).toMatchObject({ ...TOO_NEW, definite: true });
  expect(await call('POST 1', APPROVE, repeating)).toMatchObject(unknown);
  expect(await call('PUT 2', undefined, repeating)).toMatchObject(unknown);
  expect(await call('GET 1', undefined, repeating)).toMatchObject({ ...TOO_NEW, definite: true });
  expect(await call('POST -', { ids: 1 }, repeating)).toMatchObject({ status: 400, definite: true });
  expect(await call('POST missing', APPROVE, repeating)).toMatchObject({ status: 404, definite: true });
});

it('a stream leaves an old instance after a second, once a newer one runs', async () => {
  const { world, api } = await deployment(true);
  const next = messagesOf(await api(requestOf('ann', 'POST -', { ids: ['1'] })));
  expect(await world.settle(next())).toMatchObject({ id: '1', error: TOO_NEW });
  expect(await world.settle(Promise.race([next(), world.sleep(1_500).then(() => 'open')]))).toBeUndefined();
});

describe('a client whose first two requests reach an old instance', () => {
  async function clientOfDeployment() {
    const { world, current, api } = await deployment(true);
    const newApi = apiOf(current, 'isHidden');
    const statuses = [] as number[];
    const fetch = async (url: unknown, init?: RequestInit) => {
      const response = await (statuses.length < 2 ? api : newApi)(new Request(String(url), init));
      statuses.push(response.status);
      return response;
    };
    const eventually = (check: () => void) =>
      vi.waitFor(() => world.settle(world.sleep(500)).then(check), { timeout: 20_000, interval: 20 });
    return { client: createEntityClient('http://localhost/claims', { fetch }), statuses, eventually };
  }

  it('repeats a send', async () => {
    const { client, statuses, eventually } = await clientOfDeployment();
    const sent = client.get('1').send(APPROVE);
    await eventually(() => expect(statuses).toEqual([503, 503, 200]));
    expect(await sent).toEqual({ value: 'approved' });
  }, 30_000);

  it('gets a live view', async () => {
    const { client, statuses, eventually } = await clientOfDeployment();
    const claim = client.get('1');
    onTestFinished(claim.subscribe(() => {}));
    const live = { connection: 'live', snapshot: { value: 'waiting' }, error: undefined };
    await eventually(() => expect(claim.getState()).toMatchObject(live));
    expect(statuses).toHaveLength(3);
  }, 30_000);

  it('gets a whole list', async () => {
    const { client, statuses, eventually } = await clientOfDeployment();
    const list = createEntityList(client, 'all');
    onTestFinished(list.subscribe(() => {}));
    await eventually(() => expect(list.getState()).toMatchObject({ connection: 'live', items: [{ id: '1' }] }));
    expect(statuses).toHaveLength(3);
  }, 30_000);
});

it('a page finishes its write and becomes live once it reaches a new instance', async () => {
  const { world, current, api } = await deployment(true);
  const statuses = [] as number[];
  const newApi = apiOf(current, 'isHidden');
  const fetch = async (url: unknown, init?: RequestInit) => {
    const response = await (statuses.includes(503) ? newApi : api)(new Request(String(url), init));
    statuses.push(response.status);
    return response;
  };
  const page = createEntityClient('http://localhost/claims', { fetch }).get('2');
  const unsubscribe = page.subscribe(() => {});
  const created = page.create();
  const check = async () => {
    await world.settle(world.sleep(500));
    expect(page.getState()).toMatchObject({ connection: 'live', pending: 0, error: undefined });
  };
  await vi.waitFor(check, { timeout: 20_000, interval: 20 });
  expect(await created).toEqual({ value: 'waiting' });
  expect(statuses).toContain(503);
  unsubscribe();
}, 30_000);

it('a page does not back off while its streams reach old instances', async () => {
  const { world, current, api } = await deployment(true);
  const newApi = apiOf(current, 'isHidden');
  let streams = 0;
  const fetch = (url: unknown, init?: RequestInit) => (++streams > 12 ? newApi : api)(new Request(String(url), init));
  const page = createEntityClient('http://localhost/claims', { fetch }).get('1');
  onTestFinished(page.subscribe(() => {}));
  const check = async () => {
    await world.settle(world.sleep(500));
    expect(page.getState()).toMatchObject({ connection: 'live', snapshot: { value: 'waiting' } });
  };
  // With a back-off, twelve streams would take more than 35 seconds.
  await vi.waitFor(check, { timeout: 25_000, interval: 20 });
}, 30_000);

it('a list fails after a rollback, until the stranded entity that it may have is gone', async () => {
  const { world, old, call } = await deployment(true);
  await world.shutdown('new');
  await world.settle(old.get('2').create({}));
  expect(await call('GET -?list=toReview')).toMatchObject({ status: 500 });
  await world.settle(old.get('1').delete());
  expect(await call('GET -?list=toReview')).toMatchObject({ items: [{ id: '2' }] });
});

it('an old instance serves its lists until the new version has stored an entity', async () => {
  const world = new TestInstances();
  const old = await world.open('old', machineWith('review'));
  await world.settle(old.get('1').create({}));
  const current = await world.open('new', machineWith('waiting'), RENAMING);
  await world.clock.advance(20_000);
  const api = apiOf(old, 'isPrivate');
  const status = async () => (await world.settle(api(requestOf('ann', 'GET -?list=toReview')))).status;
  expect(await status()).toBe(200);
  await world.settle(current.migrateAll());
  expect(await status()).toBe(503);
});

it('a new instance gives its view no entity whose migration has failed', async () => {
  const world = new TestInstances();
  const old = await world.open('old', machineWith('review'));
  await world.settle(old.get('secret').create({ isPrivate: true }));
  await world.settle(old.get('open').create({ isPrivate: false, tags: [] }));
  await world.shutdown('old');
  const context = ({ isPrivate, tags }: { isPrivate: boolean; tags: [] }) => ({ isHidden: isPrivate, tags: [...tags] });
  const migrate = { 1: { context, drops: ['isPrivate'] } };
  const current = await world.open('new', machineWith('review'), { version: 2, migrate });
  const api = apiOf(current, 'isHidden');
  const call = async (line: string, body?: unknown) => {
    const response = await world.settle(api(requestOf('ann', line, body)));
    return { ...(await response.json()), status: response.status };
  };
  const parked = { code: 'ENTITY_PARKED', status: 409 };
  const check = async () => {
    expect(await call('GET secret')).toMatchObject(parked);
    expect(await call('POST secret', APPROVE)).toMatchObject(parked);
    expect(await call('GET open')).toMatchObject({ view: { value: 'review' }, status: 200 });
    expect(await call('GET -?list=all')).toMatchObject({ status: 500 });
  };
  await check();
  // An event stores the entity as parked.
  await expect(world.settle(current.get('secret').send(APPROVE))).rejects.toMatchObject({ code: 'ENTITY_PARKED' });
  await check();
});

it.each([{ cart: 'basket' }, { expired: 'lapsed' }])(
  'a new instance refuses a finished entity that does not fit, if its migration maps %j',
  async (states) => {
    const world = new TestInstances();
    const first = createMachine({
      id: 'claim',
      initial: 'cart',
      states: { cart: { on: { APPROVE: 'expired' } }, expired: { type: 'final' } },
    });
    const old = await world.open('old', first);
    await world.settle(old.get('1').create());
    await world.settle(old.get('1').send(APPROVE));
    await world.shutdown('old');
    const current = await world.open('new', machineWith('basket'), { version: 2, migrate: { 1: { states } } });
    const response = await world.settle(apiOf(current, 'isHidden')(requestOf('ann', 'GET 1')));
    expect({ ...(await response.json()), status: response.status }).toMatchObject({
      status: 409,
      code: 'ENTITY_PARKED',
    });
  },
);
