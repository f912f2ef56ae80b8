/** @module-tag slow */

import { callerOf, type EntitiesOptions, entities } from '@synod/entities';
import { postgresStore } from '@synod/entities/postgres';
import { createLmdbStorage, createMemoryStorage, createSystem, type SystemOptions } from '@synod/runtime';
import { synod, synodJson, WITHIN } from '@synod/test-support/command/synod';
import { temporaryFile } from '@synod/test-support/nats-server';
import { lacksPostgres, postgresPool, startPostgres } from '@synod/test-support/postgres';
import { expect, it, onTestFinished } from 'vitest';
import { assign, createMachine } from 'xstate';

const machine = createMachine({
  context: { notes: [] as string[] },
  on: {
    NOTE: {
      actions: assign({ notes: ({ context, event }) => [...context.notes, `${callerOf(event)}: ${event.text}`] }),
    },
  },
});

const note = (text: string) => JSON.stringify({ type: 'NOTE', text });
const refusal = (code: number, text: string) => ({ code, err: expect.stringContaining(text) });

async function startApp(options: Partial<SystemOptions>, kind: Pick<EntitiesOptions, 'store'> = {}) {
  const system = await createSystem({ node: 'main', log: () => {}, storage: createMemoryStorage(), ...options });
  onTestFinished(() => system.shutdown());
  const pads = await entities({ system, name: 'pad', machine, shards: 4, ...kind });
  for (const id of ['1', '2']) await pads.get(id).getOrCreate();
  async function outcome() {
    const kept: string[] = [];
    for await (const { id, code } of pads.keptMessages.list()) kept.push(`${id} ${code}`);
    return { notes: (await pads.get('1').getSnapshot())?.context.notes, kept };
  }
  return { system, pads, outcome };
}

it('queues an event for a stopped app, which takes it once or keeps it', async () => {
  const directory = `${temporaryFile('')}.new`;
  const start = () => startApp({ storage: createLmdbStorage({ directory, cluster: 'shop' }) });
  const send = (...args: string[]) => synod('entities', 'send', 'pad', ...args, '--data', directory, '--by', 'ada');
  await (await start()).system.shutdown();
  for (const _ of [1, 2])
    expect(await send('1', note('a'), '--key', 'k')).toMatchObject({ code: 0, out: 'queued "NOTE" for pad "1"\n' });
  expect(await send('1', note('b'))).toMatchObject(refusal(1, 'already waits'));
  expect(await send('9', 'NOTE')).toMatchObject(refusal(1, 'ENTITY_NOT_FOUND'));
  for (const event of ['{type:1}', '{}', 'xstate.stop']) expect((await send('2', event)).code, event).toBe(2);
  const app = await start();
  await expect.poll(app.outcome, WITHIN).toEqual({ notes: ['ada: a'], kept: [] });
  await app.system.shutdown();

  expect((await send('1', note('a'), '--key', 'k')).code).toBe(0);
  await send('2', 'OTHER');
  const later = await start();
  await expect.poll(later.outcome, WITHIN).toEqual({ notes: ['ada: a'], kept: ['2 EVENT_NOT_TAKEN'] });
});

it.skipIf(lacksPostgres)('queues events beside a running host, which takes them once and in order', async () => {
  const { url } = await startPostgres();
  const { outcome } = await startApp({}, { store: postgresStore(postgresPool(url)) });
  const send = (...args: string[]) =>
    synodJson('entities', 'send', 'pad', '1', ...args, '--postgres', url, '--by', 'ada');
  for (const _ of [1, 2]) expect(await send(note('a'), '--key', 'k')).toEqual({ kind: 'pad', id: '1', queued: 'NOTE' });
  await send('OTHER');
  await send(note('b'), '--machine-version', '1');
  await expect.poll(outcome, WITHIN).toEqual({ notes: ['ada: a', 'ada: b'], kept: ['1 EVENT_NOT_TAKEN'] });
});

it.for(['--data', '--postgres'])('skips the entities that have had the key, with %s', async (flag, { skip }) => {
  if (flag === '--postgres' && lacksPostgres) skip();
  const place = flag === '--data' ? `${temporaryFile('')}.new` : (await startPostgres()).url;
  const start = () =>
    flag === '--data'
      ? startApp({ storage: createLmdbStorage({ directory: place, cluster: 'shop' }) })
      : startApp({}, { store: postgresStore(postgresPool(place)) });
  const send = (...args: string[]) =>
    synod('entities', 'send', 'pad', ...args, '--key', 'k', flag, place, '--by', 'ada');
  const remark = expect.stringContaining('A new event needs a new key');
  const { system, pads } = await start();
  for (const id of ['3', '4']) await pads.get(id).create();
  for (const id of ['2', '3']) await pads.get(id).send(JSON.parse(note('a')), { key: 'k' });
  // Further keys move the receipt to a row of its own.
  for (let at = 0; at < 20; at++) await pads.get('3').send({ type: 'NOTE' }, { key: `other-${at}` });
  await system.shutdown();

  expect((await send('1', note('a'))).err).not.toEqual(remark);
  expect(await send('--all', note('a'))).toMatchObject({
    code: 0,
    out: 'queued "NOTE" for 1 entity; 3 had the key before\n',
    err: remark,
  });
  expect(JSON.parse((await send('--all', note('a'), '--json')).out)).toMatchObject({ queued: 0, unchanged: 4 });
  expect(JSON.parse((await send('--all', note('c'), '--json')).out)).toMatchObject({ queued: 0, failed: 4 });
  for (const id of ['1', '2']) {
    expect(await send(id, note('a'))).toMatchObject({ code: 0, out: `queued "NOTE" for pad "${id}"\n`, err: remark });
    expect(await send(id, note('d'))).toMatchObject({ code: 3, err: expect.stringContaining('KEY_REUSED') });
  }
  const later = await start();
  const notesOf = async (id: string) => (await later.pads.get(id).getSnapshot())?.context.notes;
  await expect.poll(() => Promise.all(['1', '4'].map(notesOf)), WITHIN).toEqual([['ada: a'], ['ada: a']]);
});
