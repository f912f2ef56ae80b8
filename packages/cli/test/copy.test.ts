/** @module-tag slow */

import { copyFile, mkdir, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { entities } from '@synod/entities';
import { replicatedStore } from '@synod/entities/replicated';
import { coordinate, replicate } from '@synod/replicated';
import { backUpStorage, createLmdbStorage, createSystem } from '@synod/runtime';
import { emptyDirectory, synod, synodJson } from '@synod/test-support/command/synod';
import { expect, it, onTestFinished, vi } from 'vitest';
import { assign, createMachine } from 'xstate';
import { openAsOwner } from '../src/data-directory.ts';

const patient = { timeoutMs: 60_000 };
const machine = createMachine({
  types: {} as { context: { count: number } },
  context: { count: 0 },
  on: { ADD: { actions: assign({ count: ({ context }) => context.count + 1 }) } },
});

/** Starts a node with a replicated counter, locks, and entities in both stores. */
async function startApp(directory: string) {
  const codes: unknown[] = [];
  const storage = createLmdbStorage({ directory, cluster: 'shop' });
  const system = await createSystem({ node: 'a', storage, log: ({ code }) => void codes.push(code) });
  onTestFinished(() => system.shutdown());
  const stateMachine = { initial: 0, apply: (count: number): [number, null] => [count + 1, null] };
  const counter = await replicate({ system, peers: [], stateMachine, ...patient });
  const locks = await coordinate({ system, peers: [] });
  const local = (await entities({ system, name: 'local', machine })).get('1');
  const shared = (await entities({ system, name: 'shared', machine, store: replicatedStore({ peers: [] }) })).get('1');
  for (const entity of [local, shared]) await entity.getOrCreate();
  const add = async () => {
    await counter.execute('add');
    await local.send({ type: 'ADD' }, patient);
    await shared.send({ type: 'ADD' }, patient);
  };
  const counts = async () => [
    await counter.read((count) => count),
    (await local.getSnapshot(patient))?.context.count,
    (await shared.getSnapshot(patient))?.context.count,
  ];
  return { system, codes, locks, add, counts };
}

const recover = (data: string, ...more: string[]) =>
  synod('recover', '--data', data, '--tokens-above', 'clock', ...more);

it.for(['command', 'function'])('restores a backup that the %s took under load', { timeout: 300_000 }, async (way) => {
  const home = await emptyDirectory();
  const data = join(home, 'a');
  const to = join(home, 'backup');
  const app = await startApp(data);
  let acknowledged = 0;
  let isOver = false;
  const load = (async () => {
    for (; !isOver; acknowledged++) await app.add();
  })();
  await vi.waitUntil(() => acknowledged >= 20, 60_000);
  const before = acknowledged;
  if (way === 'function') await backUpStorage({ system: app.system, to });
  else expect(await synodJson('copy', '--data', data, '--to', to)).toEqual({ backup: to });
  const { token } = await app.locks.lock('later', patient);
  isOver = true;
  await load;
  await app.system.shutdown();

  const recovered = await recover(to, '--yes');
  expect(recovered).toMatchObject({ code: 0, out: expect.not.stringContaining('lack their latest writes') });
  const restored = await startApp(to);
  const [first = 0, second = 0, third = 0] = await restored.counts();
  expect(third).toBeGreaterThanOrEqual(before);
  // The load adds to the three in turn, so one moment has at most one unfinished round.
  expect([first >= second, second >= third, first - third <= 1]).toEqual([true, true, true]);
  expect((await restored.locks.lock('later', patient)).token).toBeGreaterThan(token);
});

it('backs up a stopped node, whose replicas start only after a recovery', async () => {
  const home = await emptyDirectory();
  const data = join(home, 'a');
  const to = join(home, 'backup');
  const app = await startApp(data);
  await app.add();
  await app.locks.lock('first', patient).then((lock) => lock.release());
  await app.system.shutdown();
  await writeFile(join(data, 'node.json'), 'of a store');
  expect(await synod('copy', '--data', data, '--to', to)).toMatchObject({ code: 0 });
  expect(await readFile(join(to, 'node.json'), 'utf8')).toBe('of a store');
  const again = await synod('copy', '--data', data, '--to', to);
  expect(again).toMatchObject({ code: 1, err: expect.stringContaining('BACKUP_REFUSED') });
  expect(await synod('copy', '--data', home, '--to', `${to}2`)).toMatchObject({ code: 2 });
  await rm(join(to, 'node.json'));
  const stateMachine = { initial: 0, apply: (count: number): [number, null] => [count + 1, null] };
  // Neither a refused start nor a declined recovery lifts the refusal. A group that the backup lacks may start.
  for (const count of [1, 2]) {
    const system = await openAsOwner(to, false);
    const refusal = { code: 'REPLICATED_RECOVERY_NEEDED', message: expect.stringContaining('synod recover') };
    await expect(coordinate({ system, peers: [] })).rejects.toMatchObject(refusal);
    await expect(replicate({ system, peers: [], stateMachine })).rejects.toMatchObject(refusal);
    const added = await replicate({ system, peers: [], stateMachine, name: 'added', ...patient });
    await added.execute(null);
    expect(await added.read((all) => all)).toBe(count);
    await system.shutdown();
    expect((await recover(to)).code).not.toBe(0);
  }
  expect(await recover(to, '--yes')).toMatchObject({ code: 0 });
  for (const _ of [1, 2]) {
    const restored = await startApp(to);
    expect(await restored.counts()).toEqual([1, 1, 1]);
    await restored.system.shutdown();
  }
});

it.for([['redo.log'], ['redo.log', 'witness']])(
  'says that a backup is incomplete if its %s is cut off',
  async (names) => {
    const home = await emptyDirectory();
    const data = join(home, 'a');
    const to = join(home, 'backup');
    const app = await startApp(data);
    await app.locks.lock('first', patient);
    for (let count = 0; count < 20; count++) await app.add();
    expect(await synod('copy', '--data', data, '--to', to)).toMatchObject({ code: 0 });
    const log = await readFile(join(to, 'redo.log'));
    await writeFile(join(to, 'redo.log'), log.subarray(0, Math.floor(log.length / 2)));
    if (names.includes('witness')) await writeFile(join(to, 'witness'), '');
    expect((await recover(to)).out).toContain('This backup is incomplete');
  },
);

it('recovers a file-by-file copy with a warning, and changes it only when confirmed', async () => {
  const home = await emptyDirectory();
  const data = join(home, 'a');
  const copy = join(home, 'copy');
  const app = await startApp(data);
  await mkdir(copy);
  // A group has no data until its first election has ended.
  await app.locks.lock('first', patient);
  await app.add();
  for (const name of ['data.mdb', 'redo.log', 'witness']) {
    await copyFile(join(data, name), join(copy, name));
    await app.add();
  }
  const warned = expect.stringContaining('lack their latest writes');
  expect(await recover(copy)).toMatchObject({ code: 1, out: warned });
  expect((await readdir(copy)).sort()).toEqual(['data.mdb', 'redo.log', 'witness']);
  await expect(startApp(copy)).rejects.toMatchObject({ code: 'STORAGE_CORRUPT' });

  const log = await readFile(join(copy, 'redo.log'));
  await writeFile(join(copy, 'redo.log'), '');
  const { code, err } = await recover(copy, '--yes');
  expect([code, err]).toEqual([1, expect.stringContaining('another backup')]);
  expect(err).not.toContain('empty');

  await writeFile(join(copy, 'redo.log'), log);
  expect(await recover(copy, '--yes')).toMatchObject({ code: 0, out: warned });
  expect(await (await startApp(copy)).counts()).toEqual([2, 2, 2]);
});
