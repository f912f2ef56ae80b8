/** @module-tag slow */

import { needsBuildOf, releasesFrom } from '@synod/test-support/old-build';
import { expect, it } from 'vitest';
import { range } from '../instances.ts';
import { type Build, loadOldBuild, NEW_BUILD } from './builds.ts';
import { createDeployment, listedIds } from './deployment.ts';

const PATIENCE = { timeout: 30_000 };

const invoiceOf = ({ xstate }: Build, charge: (id: number) => Promise<unknown>) =>
  xstate.setup({ actors: { charge: xstate.fromPromise(({ input }) => charge(input as number)) } }).createMachine({
    context: ({ input }) => ({ id: input }),
    initial: 'charging',
    states: {
      charging: { invoke: { src: 'charge', input: ({ context }) => context.id, onDone: 'paid' } },
      paid: {},
    },
  });

async function deploy() {
  const old = await loadOldBuild(releasesFrom('0.5.0')[0]);
  return { old, ...(await createDeployment('custom', old)) };
}

it.each([
  ['0.5.0', true],
  ['this release', false],
])('%s goes on with the pausing, queued and running calls of the other', needsBuildOf('0.5.0'), async (_, isBack) => {
  const { old, start, logs } = await deploy();
  const [from, to] = isBack ? [NEW_BUILD, old] : [old, NEW_BUILD];
  const options = { handOverMs: 0, actors: { charge: { attempts: 2, backoffMs: 1_000, concurrency: 1 } } };
  const calls: number[] = [];
  const failOrHang = (id: number) => (calls.push(id) === 1 ? Promise.reject(new Error('down')) : new Promise(() => {}));
  const before = await (await start('a', from)).open('invoice', invoiceOf(from, failOrHang), options);
  for (const id of range(4)) await before.get(`${id}`).create(id);
  await expect.poll(() => calls, PATIENCE).toEqual([0, 1]);
  await before.close();

  const succeed = async (id: number) => calls.push(id);
  const after = await (await start('b', to)).open('invoice', invoiceOf(to, succeed), options);
  await expect.poll(() => listedIds(after.list({ state: 'paid' })), PATIENCE).toHaveLength(4);
  expect(calls.sort()).toEqual([0, 0, 1, 1, 2, 3]);
  // Release 0.5.0 does not store which calls have begun.
  expect(logs.filter(({ code }) => code === 'ENTITY_PROMISE_REPEATED')).toHaveLength(isBack ? 0 : 4);
});

it('a host of 0.5.0 that joins gets busy shards once their promises have ended', needsBuildOf('0.5.0'), async () => {
  const { old, start } = await deploy();
  const ends: (() => void)[] = [];
  const charge = () => new Promise<void>((resolve) => ends.push(resolve));
  const a = await (await start('a', NEW_BUILD)).open('invoice', invoiceOf(NEW_BUILD, charge), { handOverMs: 0 });
  await Promise.all(range(30).map((id) => a.get(`${id}`).create(id)));
  const b = await (await start('b', old)).open('invoice', invoiceOf(old, charge));
  await expect.poll(() => b.status().shards, PATIENCE).toBeGreaterThan(0);
  const idleShards = b.status().shards;
  const snapshots = await Promise.all(range(30).map((id) => b.get(`${id}`).getSnapshot()));
  expect(snapshots.map((snapshot) => snapshot?.value)).toEqual(Array(30).fill('charging'));
  for (const end of ends) end();
  await expect.poll(() => b.status().shards, PATIENCE).toBeGreaterThan(idleShards);
  expect([(await listedIds(b.list({ state: 'paid' }))).length, ends.length]).toEqual([30, 30]);
});
