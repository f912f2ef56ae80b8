/** @module-tag exhaustive */
/** @module-tag upgrade */

import { importOld, type OldRelease, releasesFrom } from '@synod/test-support/old-build';
import { NEEDS_REFUSED_RELEASE, REFUSED_RELEASE } from '@synod/test-support/refused-release';
import { describe, expect, it } from 'vitest';
import { localAccess, openKind, reportEntity } from '../../src/operator/index.ts';
import { range } from '../instances.ts';
import { newDirectory } from '../stores/support.ts';
import { type Build, loadRefusedRelease, NEW_BUILD } from './builds.ts';
import { CustomStore } from './custom-store.ts';
import { createSite, type Instance, listedIds, startInstance } from './deployment.ts';
import { type Restart, storedDeployment } from './stored-deployment.ts';

const HOUR_MS = 3_600_000;
const PATIENCE = { timeout: 30_000 };

/** Opens a kind on all instances, and returns the first result. */
async function onAll<T>(instances: Awaited<ReturnType<Restart>>, open: (instance: Instance) => Promise<T>): Promise<T> {
  return (await Promise.all(instances.map(open)))[0] as T;
}

const invoiceOf = ({ xstate }: Build, charge: (id: number) => Promise<unknown>) =>
  xstate.setup({ actors: { charge: xstate.fromPromise(({ input }) => charge(input as number)) } }).createMachine({
    context: ({ input }) => ({ id: input }),
    initial: 'charging',
    states: {
      charging: { invoke: { src: 'charge', input: ({ context }) => context.id, onDone: 'paid' } },
      paid: {},
    },
  });

it.for(releasesFrom('0.5.0').filter(({ version }) => !['0.6.0', '0.7.0'].includes(version)))(
  'the pausing, queued and running calls of $version go on',
  async (release) => {
    const options = { handOverMs: 0, actors: { charge: { attempts: 2, backoffMs: 1_000, concurrency: 1 } } };
    const { restart } = await storedDeployment(release, 'custom', 'calls', async (restart, old) => {
      const calls: number[] = [];
      const charge = (id: number) => (calls.push(id) === 1 ? Promise.reject(new Error('down')) : new Promise(() => {}));
      const before = await (await restart(old))[0].open('invoice', invoiceOf(old, charge), options);
      for (const id of range(4)) await before.get(`${id}`).create(id);
      await expect.poll(() => calls, PATIENCE).toEqual([0, 1]);
    });

    const calls: number[] = [];
    const machine = invoiceOf(NEW_BUILD, async (id) => calls.push(id));
    const after = await (await restart(NEW_BUILD))[0].open('invoice', machine, options);
    await expect.poll(() => listedIds(after.list({ state: 'paid' })), PATIENCE).toHaveLength(4);
    expect(calls.sort()).toEqual(range(4));
  },
);

/** More messages than a row keeps without pages. */
const BURST = 180;

/** Its call fails in an old build, and is then repeated after an hour. Without `hasDraft`, a draft is parked. */
function orderOf(build: Build, hasDraft = true) {
  const { assign, enqueueActions, fromPromise, setup } = build.xstate;
  const charge = fromPromise(async () => {
    if (build !== NEW_BUILD) throw new Error('the bank is down');
  });
  const mails = range(BURST).map((n) => build.sendToEntity('mail', '1', { type: 'NOTE', n }, { input: null }));
  return setup({ actors: { charge } }).createMachine({
    context: { notes: [] as number[] },
    initial: 'open',
    on: {
      NOTE: { actions: assign({ notes: ({ context, event }) => [...context.notes, event.n] }) },
      BURST: { actions: enqueueActions(({ enqueue }) => mails.forEach((mail) => void enqueue(mail as never))) },
      PAY: '.charging',
      SHIP: '.shipped',
    },
    states: {
      open: hasDraft ? { on: { DRAFT: 'draft' } } : {},
      ...(hasDraft && { draft: {} }),
      charging: { invoke: { src: 'charge', onDone: 'paid', onError: 'pausing' } },
      pausing: { after: { [HOUR_MS]: 'charging' } },
      paid: {},
      shipped: { type: 'final' },
    },
  });
}

const openOrders = (instances: Awaited<ReturnType<Restart>>, name = 'order', hasDraft = true) =>
  onAll(instances, ({ open, build }) => open(name, orderOf(build, hasDraft)));

describe.each(releasesFrom('0.8.0'))('what $version stored', (release) => {
  it.for(['local', 'replicated'] as const)('of pages, retries and imports goes on, on the %s store', async (kind) => {
    const { restart, written } = await storedDeployment(release, kind, 'work', async (restart, old) => {
      const orders = await openOrders(await restart(old));
      for (const [id, type] of Object.entries({ sender: 'BURST', retrying: 'PAY' })) {
        await orders.get(id).create();
        await orders.get(id).send({ type });
      }
      await orders.get('retrying').waitFor(({ value }) => value === 'pausing');
      await orders.get('imported').createFrom({ value: 'paid', context: { notes: [7] } });
      const created: [string, number | undefined][] = [];
      for await (const { id, createdAt } of orders.list()) created.push([id, createdAt]);
      return created;
    });

    const instances = await restart(NEW_BUILD, 600_000);
    const orders = await openOrders(instances);
    const retrying = () => listedIds(orders.list({ trouble: 'retrying' }));
    expect(await retrying()).toContain('retrying');
    // The sender counts too, from its first try until its receiver is open.
    await expect.poll(retrying, PATIENCE).toEqual(['retrying', 'sender']);
    expect((await orders.get('imported').send({ type: 'NOTE', n: 8 })).context.notes).toEqual([7, 8]);
    const mail = (await openOrders(instances, 'mail')).get('1');
    await orders.get('sender').send({ type: 'SHIP' });
    await expect.poll(async () => (await mail.getSnapshot())?.context.notes, PATIENCE).toEqual(range(BURST));
    await expect.poll(retrying, PATIENCE).toEqual(['retrying']);

    const later = await openOrders(await restart(NEW_BUILD, 2 * HOUR_MS));
    await expect.poll(() => listedIds(later.list({ state: 'paid' })), PATIENCE).toEqual(['imported', 'retrying']);
    const created = [];
    for await (const { id, createdAt } of later.list()) created.push([id, createdAt ?? expect.fail(id)]);
    expect(created).toEqual(written);
  });

  it('of a correction is delivered', async () => {
    const { restart } = await storedDeployment(release, 'local', 'correction', async (restart, old) => {
      const draft = (await openOrders(await restart(old))).get('1');
      await draft.create();
      await draft.send({ type: 'DRAFT' });
      const unfit = (await openOrders(await restart(old), 'order', false)).get('1');
      await expect(unfit.send({ type: 'PAY' })).rejects.toMatchObject({ code: 'ENTITY_PARKED' });
      await storeCorrection(release, (await restart(old))[0]);
    });

    const instances = await restart(NEW_BUILD);
    await openKind(await localAccess(instances[0].system, ''), 'order', async (kind) => {
      expect(await reportEntity(kind, '1', { last: 0 })).toMatchObject({ status: 'parked', value: 'draft' });
    });
    const orders = await openOrders(instances);
    await expect.poll(() => listedIds(orders.list({ state: 'shipped' })), PATIENCE).toEqual(['1']);
  });
});

async function storeCorrection(release: OldRelease, { system }: Instance): Promise<void> {
  const operator = await importOld(release, 'packages/entities/dist/operator/index.js');
  const options = { event: { type: 'SHIP' }, by: 'ada', signal: new AbortController().signal, onFailure() {} };
  await operator.openKind(await operator.localAccess(system, ''), 'order', async (kind: unknown) => {
    expect(await operator.resumeStored(kind, '1', options)).toMatchObject({ changed: 1 });
  });
}

describe(`a host of ${REFUSED_RELEASE.version}`, NEEDS_REFUSED_RELEASE, () => {
  it.for([
    ['local', 'STORAGE_VERSION'],
    ['custom', 'ENTITY_UNREADABLE'],
  ] as const)('refuses what this release has written to the %s store, and leaves it whole', async ([kind, code]) => {
    const site = await createSite(kind, newDirectory(), new CustomStore());
    async function note(build: Build, n: number) {
      const transport = build.runtime.createMemoryNetwork().transport();
      const { open, system, kill } = await startInstance(site, { node: 'a', build, transport, aheadMs: 0, log() {} });
      try {
        const order = (await open('order', orderOf(build))).get('1');
        await order.getOrCreate();
        return (await order.send({ type: 'NOTE', n })).context.notes;
      } finally {
        await system.shutdown().then(kill);
      }
    }
    const old = loadRefusedRelease();
    await note(old, 1);
    await note(NEW_BUILD, 2);
    await expect(note(old, 3)).rejects.toMatchObject({ code });
    expect(await note(NEW_BUILD, 4)).toEqual([1, 2, 4]);
  });
});
