/** @module-tag slow */
/** @module-tag upgrade */

import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { type OldRelease, releasesFrom } from '@synod/test-support/old-build';
import { postgresPool } from '@synod/test-support/postgres';
import { describe, expect, it } from 'vitest';
import type { AnyEventObject } from 'xstate';
import { exportEntities, importEntities } from '../../src/index.ts';
import {
  countStored,
  localAccess,
  openKind,
  postgresAccess,
  reportEntity,
  resumeStored,
} from '../../src/operator/index.ts';
import { numberedIds } from '../stores/support.ts';
import { type Build, NEW_BUILD, RELEASES } from './builds.ts';
import { type Instance, listedIds, SHARED_STORES } from './deployment.ts';
import { type Source, storedDeployment } from './stored-deployment.ts';

const HOUR_MS = 3_600_000;
const ODD_ID = 'ann@example.com/\0\x01é';
/** Most of these keys get rows of their own, and the last ones stay in the entity's row. */
const KEYS = numberedIds(40, 'key-');
const VALUES = [
  ...[new Date(5), new Map([[1, new Set(['a'])]]), 2n ** 70n, new Uint8Array([1, 2]), undefined, Number.NaN],
  ...[{ nested: [null, 1.5] }, 'x'.repeat(100_000)],
];

/** Its promise resolves only in the new build. Without `hasDraft`, an order in that state is parked. */
function orderMachine(build: Build, hasDraft = true) {
  const { assign, createMachine, fromPromise, sendParent, sendTo, setup } = build.xstate;
  const counter = createMachine({
    context: { count: 0 },
    on: { COUNT: { actions: assign({ count: ({ context }) => context.count + 1 }) } },
    after: { [HOUR_MS]: { actions: sendParent(({ context }) => ({ type: 'ADD', item: context.count })) } },
  });
  return setup({
    types: { context: {} as { items: unknown[]; child?: unknown }, events: {} as AnyEventObject },
    actors: {
      counter,
      charge: fromPromise<unknown, unknown>(async ({ input }) => (build === NEW_BUILD ? input : new Promise(() => {}))),
      decline: fromPromise(() =>
        Promise.reject(Object.assign(new TypeError('declined', { cause: new Error('limit') }), { code: 402 })),
      ),
    },
    actions: {
      add: assign({
        items: ({ context, event }) => [...context.items, event.item ?? event.output ?? event.error ?? 'due'],
      }),
    },
  }).createMachine({
    context: { items: [] },
    initial: 'open',
    on: {
      ADD: { actions: 'add' },
      MAIL: {
        actions: build.sendToEntity(
          'mail',
          ({ event }) => event.to,
          ({ event }) => ({ type: 'ADD', item: event.item }),
          { input: null },
        ),
      },
    },
    states: {
      open: {
        on: {
          WAIT: 'waiting',
          PAY: 'paying',
          FAIL: 'failing',
          NEST: 'nesting',
          SHIP: 'shipped',
          ...(hasDraft && { DRAFT: 'draft' }),
        },
      },
      waiting: { after: { [HOUR_MS]: { target: 'settled', actions: 'add' } } },
      paying: {
        invoke: {
          src: 'charge',
          input: ({ event }: { event: AnyEventObject }) => event.item,
          onDone: { target: 'settled', actions: 'add' },
        },
      },
      failing: { invoke: { src: 'decline', onError: { target: 'failed', actions: 'add' } } },
      nesting: {
        entry: assign({ child: ({ spawn }) => spawn('counter', { id: 'spawned' }) }),
        invoke: { id: 'invoked', src: 'counter' },
        on: { COUNT: { actions: [sendTo('invoked', { type: 'COUNT' }), sendTo('spawned', { type: 'COUNT' })] } },
        always: { guard: ({ context }) => context.items.length === 2, target: 'settled' },
      },
      ...(hasDraft && { draft: {} }),
      failed: {},
      settled: {},
      shipped: { type: 'final' },
    },
    output: 'receipt',
  });
}

/** Opens the entities on all instances, and returns those of the first one once it has shards. */
async function openAll(instances: readonly Instance[], name: string, hasDraft = true) {
  const all = await Promise.all(instances.map(({ open, build }) => open(name, orderMachine(build, hasDraft))));
  const first = all[0] ?? expect.fail('no instance');
  await expect.poll(() => all.every((each) => each.status().shards > 0)).toBe(true);
  return first;
}

type Orders = Awaited<ReturnType<typeof openAll>>;

async function storeOrders(orders: Orders): Promise<void> {
  const mails = (to: string) => [1, 2, 3].map((item) => ({ type: 'MAIL', to, item }));
  const events = {
    [ODD_ID]: [{ type: 'ADD', item: VALUES }],
    timer: [{ type: 'WAIT' }],
    promise: [{ type: 'PAY', item: 'input' }],
    children: [{ type: 'NEST' }, { type: 'COUNT' }, { type: 'COUNT' }],
    error: [{ type: 'FAIL' }],
    parked: [{ type: 'DRAFT' }],
    finished: [{ type: 'SHIP' }],
    keys: KEYS.map((item) => ({ type: 'ADD', item })),
    // No instance has opened the receivers, so the messages stay unsent.
    sender: mails('of sender'),
    deleted: mails('of deleted'),
  };
  for (const [id, list] of Object.entries(events)) {
    await orders.get(id).create(undefined, { key: 'create' });
    for (const [at, event] of list.entries()) await orders.get(id).send(event, { key: KEYS[at] });
  }
  await orders.get('error').waitFor(({ value }) => value === 'failed');
  await orders.get('deleted').delete();
}

/** The rows of 0.3.0 have no details until `migrateAll`. */
async function expectDetailsFilled(orders: Awaited<ReturnType<typeof openAll>>): Promise<void> {
  const { total, versions } = await orders.count();
  expect(versions.unknown).toBeGreaterThan(0);
  await orders.migrateAll();
  expect(await orders.count({ updatedAfter: 0 })).toMatchObject({ total, versions: { 1: total } });
}

const ordersOf = async (release: OldRelease, source: Source) => ({
  release,
  ...(await storedDeployment(release, source, 'orders', async (restart, old) => {
    await storeOrders(await openAll(await restart(old), 'order'));
    const orders = await openAll(await restart(old), 'order', false);
    await expect(orders.get('parked').send({ type: 'ADD' })).rejects.toMatchObject({ code: 'ENTITY_PARKED' });
    const { error } = (await orders.get('parked').getSnapshot()) ?? {};
    const { revision } = await orders.get('keys').send({ type: 'ADD', item: 'last' });
    return { error, revision };
  })),
});

/** Starts the current build an hour later, and checks each order. */
async function expectToGoOn({ release, restart, written }: Awaited<ReturnType<typeof ordersOf>>) {
  const { error, revision } = written;
  const instances = await restart(NEW_BUILD, HOUR_MS);
  const [mails, orders] = await Promise.all([openAll(instances, 'mail'), openAll(instances, 'order')]);
  const items = async (id: string, of = orders) => (await of.get(id).getSnapshot())?.context.items;

  // Lists load nothing, so this work has resumed without a request.
  await expect.poll(() => listedIds(orders.list({ state: 'settled' }))).toEqual(['children', 'promise', 'timer']);
  for (const id of ['of sender', 'of deleted']) await expect.poll(() => items(id, mails)).toEqual([1, 2, 3]);
  expect(await listedIds(orders.list())).toEqual([
    ODD_ID,
    ...'children error finished keys parked promise sender timer'.split(' '),
  ]);
  expect(await items('timer')).toEqual(['due']);
  expect(await items('promise')).toEqual(['input']);
  expect(await items('children')).toEqual([2, 2]);
  expect((await orders.get(ODD_ID).send({ type: 'ADD', item: 1 })).context.items).toEqual([VALUES, 1]);
  expect(await items('error')).toMatchObject([
    { name: 'TypeError', message: 'declined', code: 402, cause: { message: 'limit' } },
  ]);

  await Promise.all(KEYS.map((key) => orders.get('keys').send({ type: 'ADD', item: key }, { key })));
  // Before 0.9.0, a row did not store for which event a key was used.
  const reused = KEYS.map((key) => orders.get('keys').send({ type: 'ADD', item: 'again' }, { key }));
  const ofReuse = releasesFrom('0.9.0').includes(release)
    ? { reason: { code: 'KEY_REUSED' } }
    : { status: 'fulfilled' };
  expect(await Promise.allSettled(reused)).toMatchObject(KEYS.map(() => ofReuse));
  expect(await orders.get('keys').getSnapshot()).toMatchObject({ revision, context: { items: [...KEYS, 'last'] } });

  expect(await listedIds(orders.list({ status: 'done' }))).toEqual(['finished']);
  expect(await orders.get('finished').getSnapshot()).toMatchObject({ status: 'done', output: 'receipt' });
  await expect(orders.get('finished').send({ type: 'ADD' })).rejects.toMatchObject({ code: 'ENTITY_DONE' });

  expect(await listedIds(orders.list({ status: 'parked' }))).toEqual(['parked']);
  expect(await orders.get('parked').getSnapshot()).toMatchObject({ status: 'parked', error });
  expect(await orders.get('parked').resume()).toMatchObject({ status: 'active', value: 'draft' });

  expect(await items('deleted')).toBeUndefined();
  await orders.get('deleted').create();
  const [late] = await Promise.allSettled([orders.get('deleted').send({ type: 'ADD' }, { key: KEYS[0] })]);
  expect(late).toMatchObject(ofReuse);
  expect(await items('deleted')).toEqual([]);

  return orders;
}

describe.each(RELEASES)('entities that $version stored', { tags: 'exhaustive' }, (release) => {
  it.for(['local', ...SHARED_STORES] as const)('open and go on, on the %s store', async (kind) => {
    const stored = await ordersOf(release, kind);
    const orders = await expectToGoOn(stored);
    if (release.version === '0.3.0' && kind !== 'custom' && kind !== 'restricted postgres')
      await expectDetailsFilled(orders);
  });

  it.for(['local', ...SHARED_STORES.filter((kind) => kind === 'postgres')] as const)(
    'are counted, shown and resumed by an operator, on the %s store',
    async (kind) => {
      const { site, restart } = await ordersOf(release, kind);
      const [{ system }] = await restart(NEW_BUILD);
      const access =
        kind === 'local' ? await localAccess(system, '') : postgresAccess(system, postgresPool(site.databaseUrl));
      await openKind(access, 'order', async (orders) => {
        expect(await countStored(orders, {})).toMatchObject({ statuses: { active: 7, done: 1, parked: 1 } });
        expect(await reportEntity(orders, 'timer', { last: 5 })).toMatchObject({
          value: 'waiting',
          waiting: { timers: [{}] },
        });
        const options = { by: 'ada', signal: new AbortController().signal, onProgress() {}, onFailure() {} };
        expect(await resumeStored(orders, {}, options)).toMatchObject({ changed: 1 });
      });
    },
  );
});

it('entities that 0.3.0 stored go on after an export and an import by this release', {
  tags: 'exhaustive',
}, async () => {
  const stored = await ordersOf(RELEASES[0] as OldRelease, 'local');
  const file = join(stored.site.directory, 'export.jsonl');
  const [first] = await stored.restart(NEW_BUILD);
  await exportEntities({ system: first.system, to: file });
  await first.kill();
  await rm(join(stored.site.directory, 'a'), { recursive: true });
  await importEntities({ system: (await stored.restart(NEW_BUILD))[0].system, from: file });
  await expectToGoOn(stored);
});

it.for(releasesFrom('0.4.0'))(
  'entities that $version exported go on after an import',
  { tags: 'exhaustive' },
  async (release) => {
    await expectToGoOn(await ordersOf(release, 'exported'));
  },
);
