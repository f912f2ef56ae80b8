import { expect, it } from 'vitest';
import { assign, createMachine } from 'xstate';
import type { EntityTable } from '../src/contract/store.ts';
import { migrateStored, openKind, type StoreAccess } from '../src/operator/index.ts';
import { TestInstances } from './instances.ts';

const ignore = () => {};

it.for(['step', 'new owner'])(
  "an edit loses to a %s before its commit, and its next try loses none of the owner's steps",
  async (rival) => {
    let effects = 0;
    const machine = createMachine({
      id: 'counter',
      context: { count: 0 },
      on: { ADD: { actions: [assign({ count: ({ context }) => context.count + 1 }), () => effects++] } },
    });
    const instances = new TestInstances();
    let counters = await instances.open('a', machine);
    await instances.settle(counters.get('1').create());
    await instances.start('operator');
    const add = () => instances.settle(counters.get('1').send({ type: 'ADD' }));
    const table = instances.tables.get('counter') as EntityTable;
    const refusals: number[] = [];
    let arrive = ignore;
    let proceed = ignore;
    const arrived = new Promise<void>((resolve) => {
      arrive = resolve;
    });
    const allowed = new Promise<void>((resolve) => {
      proceed = resolve;
    });
    const commit: EntityTable['commit'] = async (writes) => {
      arrive();
      const refused = await allowed.then(() => table.commit(writes));
      refusals.push(refused.length);
      return refused;
    };
    const access: StoreAccess = {
      system: instances.nodes.system('operator'),
      store: { open: async () => ({ ...table, commit, close: async () => {} }) },
      kinds: async () => ['counter'],
      // Without hosts, the edit is not announced, and the owner keeps its outdated copy.
      deployment: async () => ({
        hosts: [],
        versions: [1],
        tokens: counters.status().ownership.shards.map(({ token }) => token),
      }),
    };
    const options = { by: 'ada', signal: new AbortController().signal, onProgress: ignore, onFailure: ignore };
    const app = { name: 'counter', machine, fields: () => ({ isEdited: true }) };
    const editing = openKind(access, 'counter', (kind) => migrateStored(kind, app, options));
    await instances.settle(arrived);
    if (rival === 'step') await add();
    else {
      await instances.shutdown('a');
      counters = await instances.open('b', machine);
      await instances.settle(counters.get('1').getSnapshot());
    }
    proceed();
    expect([(await instances.settle(editing)).changed, refusals]).toEqual([1, [1, 0]]);
    const steps = rival === 'step' ? 2 : 1;
    expect([(await add()).context.count, effects]).toEqual([steps, steps]);
  },
);
