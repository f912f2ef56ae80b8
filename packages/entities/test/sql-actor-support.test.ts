import { isSqlActor } from '@synod/statechart/internal';
import { expect, test, vi } from 'vitest';
import { assign, createActor, createMachine, fromPromise, setup, toPromise } from 'xstate';
import type { SqlTransaction } from '../src/contract/sql-runs.ts';
import { type EntityStore, fromSql } from '../src/index.ts';
import { localStore } from '../src/stores/local/index.ts';
import { TestInstances } from './instances.ts';

const charge = fromSql(async () => 1);
const job = setup({ actors: { charge } }).createMachine({ id: 'job', invoke: { src: 'charge' } });

test('only the logic of fromSql and its copies have the mark', () => {
  expect([charge, { ...charge }].map(isSqlActor)).toEqual([true, true]);
  expect([fromPromise(async () => 1), job, undefined].some(isSqlActor)).toBe(false);
});

test('fromSql fails outside an entity', async () => {
  await expect(toPromise(createActor(charge).start())).rejects.toMatchObject({ code: 'ENTITY_REQUIRED' });
});

test('another store refuses fromSql, unless a promise replaces it', async () => {
  const instances = new TestInstances();
  for (const machine of [job, createMachine({ id: 'parent', invoke: { src: job } })])
    await expect(instances.open('a', machine)).rejects.toMatchObject({ code: 'ENTITY_UNSUPPORTED' });
  await instances.open('a', job.provide({ actors: { charge: fromPromise(async () => 2) } }));
});

/** A store on virtual time, whose transactions have only the entity's write. */
const store: EntityStore = {
  async open(options) {
    const table = await localStore().open(options);
    const transaction: SqlTransaction = {
      run: async (work) => work(undefined),
      commit: async (write) => expect(await table.commit([write])).toEqual([]),
      isTransient: () => false,
      end: async () => {},
    };
    return Object.assign(table, { sqlRuns: { begin: async () => transaction } });
  },
};

test.for(['action', 'assignment'])('an entity that an %s of onDone has parked keeps its result', async (kind) => {
  const work = vi.fn(async () => 1);
  const fail = vi.fn((): object => {
    throw new Error('no');
  });
  const onDone = { target: 'paid', actions: kind === 'action' ? fail : assign(fail) };
  const charging = { invoke: { src: fromSql(work), onDone }, after: { 1000: 'late' } };
  const machine = createMachine({ id: 'job', initial: 'charging', states: { charging, paid: {}, late: {} } } as never);
  const instances = new TestInstances();
  const entity = (await instances.open('a', machine, { store })).get('1');
  await instances.settle(entity.create(undefined));
  for (let seconds = 0; seconds < 120; seconds += 10) await instances.settle(instances.sleep(10_000));
  expect(await instances.settle(entity.getSnapshot())).toMatchObject({ status: 'parked', value: 'charging' });
  fail.mockReturnValue({});
  // Committed SQL is never repeated.
  await instances.settle(entity.resume({ discardResults: kind === 'action' }));
  expect((await instances.settle(entity.getSnapshot()))?.value).toBe('paid');
  expect(work).toHaveBeenCalledOnce();
});
