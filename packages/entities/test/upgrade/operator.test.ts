/** @module-tag slow */

import { temporaryFile } from '@synod/test-support/nats-server';
import { needsBuildOf } from '@synod/test-support/old-build';
import { lacksPostgres, postgresPool, startPostgres } from '@synod/test-support/postgres';
import { expect, it, onTestFinished } from 'vitest';
import { type EntityStore, exportEntities, importEntities } from '../../src/index.ts';
import {
  countStored,
  localAccess,
  openKind,
  postgresAccess,
  reportEntity,
  resumeStored,
} from '../../src/operator/index.ts';
import { type Build, loadOldBuild, NEW_BUILD } from './builds.ts';

const ignore = () => {};

async function startSystem({ runtime }: Build, directory?: string) {
  const storage = directory && { storage: runtime.createLmdbStorage({ directory, cluster: 'shop' }) };
  const system = await runtime.createSystem({ node: 'a', log: ignore, ...storage });
  onTestFinished(() => system.shutdown());
  return system;
}

const machineOf = ({ xstate }: Build, initial: string) =>
  xstate.createMachine({
    initial,
    states: { [initial]: { on: { PAY: 'paid' }, after: { 86400000: 'paid' } }, paid: {} },
  });

it.for(['local', 'postgres'])(
  'an operator reads, resumes and exports the %s store of 0.3.0, which can still use it',
  { ...needsBuildOf('0.3.0'), ...(lacksPostgres && { skip: true }) },
  async (type) => {
    const old = await loadOldBuild();
    const file = temporaryFile('');
    const pool = type === 'postgres' ? postgresPool((await startPostgres()).url) : undefined;
    const directory = pool ? undefined : `${file}.data`;
    const startOld = async (state: string, store: EntityStore | undefined = pool && old.postgresStore(pool)) => {
      const system = await startSystem(old, directory);
      return {
        system,
        order: (await old.entities({ system, store, name: 'order', machine: machineOf(old, state) })).get('1'),
      };
    };
    // The second machine lacks the order's state, which parks the order.
    for (const state of ['cart', 'basket']) {
      const { system, order } = await startOld(state);
      await order.getOrCreate();
      await system.shutdown();
    }

    const system = await startSystem(NEW_BUILD, directory);
    const access = pool ? postgresAccess(system, pool) : await localAccess(system, '');
    await openKind(access, 'order', async (kind) => {
      expect(await countStored(kind, {})).toMatchObject({ statuses: { parked: 1 } });
      expect(await reportEntity(kind, '1', { last: 5 })).toMatchObject({ value: 'cart', waiting: { timers: [{}] } });
      await exportEntities({ system: access.system, store: access.store, to: file });
      const options = { by: 'ada', signal: new AbortController().signal, onProgress: ignore, onFailure: ignore };
      expect(await resumeStored(kind, {}, options)).toMatchObject({ changed: 1 });
    });
    await system.shutdown();
    expect((await pool?.query("SELECT FROM pg_tables WHERE tablename = 'entity_history'"))?.rows ?? []).toEqual([]);
    expect(await (await startOld('cart')).order.send({ type: 'PAY' })).toMatchObject({ value: 'paid' });

    const target = await startSystem(NEW_BUILD);
    await importEntities({ system: target, from: file });
    const orders = await NEW_BUILD.entities({ system: target, name: 'order', machine: machineOf(NEW_BUILD, 'cart') });
    expect(await orders.get('1').resume()).toMatchObject({ value: 'cart', waiting: { timers: [{}] } });
  },
);
