/** @module-tag slow */
/** @module-tag upgrade */

import { needsBuildOf, releasesFrom } from '@synod/test-support/old-build';
import { describe, expect, it } from 'vitest';
import { type Build, loadOldBuild, NEW_BUILD } from './builds.ts';
import { createDeployment, SHARED_STORES } from './deployment.ts';
import { type Restart, storedDeployment } from './stored-deployment.ts';

const DAY = 86_400_000;

const lampOf = ({ xstate }: Build) =>
  xstate.createMachine({ initial: 'off', states: { off: { on: { FLIP: 'on' } }, on: { on: { FLIP: 'off' } } } });

it('a history and the times go on after steps of 0.3.0', needsBuildOf('0.3.0'), async () => {
  const old = await loadOldBuild();
  const deployment = await createDeployment('local', old);
  const start = async (build: Build, day: number) => {
    const { open, system, kill } = await deployment.start('a', build, day * DAY);
    const lamps = await open('lamp', lampOf(build), { historyMs: 9 * DAY });
    return { lamps, stop: () => system.shutdown().then(kill) };
  };
  const first = await start(NEW_BUILD, 0);
  for (const id of ['flipped', 'deleted']) await first.lamps.get(id).create();
  await first.stop();
  const second = await start(old, 1);
  await second.lamps.get('flipped').send({ type: 'FLIP' });
  await second.lamps.get('deleted').delete();
  await second.stop();

  const { lamps } = await start(NEW_BUILD, 1.5);
  expect((await lamps.get('flipped').getSnapshot())?.updatedAt).toBeUndefined();
  expect((await lamps.get('deleted').history().next()).done).toBe(true);
  await lamps.get('flipped').send({ type: 'FLIP' });
  await lamps.get('deleted').create();
  const records: string[] = [];
  for (const id of ['flipped', 'deleted'])
    for await (const { sequence, kind, value } of lamps.get(id).history()) records.push(`${sequence} ${kind} ${value}`);
  expect(records).toEqual(['1 created off', '2 start on', '3 event off', '2 created off']);
});

/** Each step changes a small part of a large context, so that most records hold only their changes. */
const listOf = ({ xstate: { assign, createMachine } }: Build) =>
  createMachine({
    context: { text: 'x'.repeat(2_000), items: [] as unknown[] },
    on: { ADD: { actions: assign({ items: ({ context, event }) => [...context.items, event.item] }) } },
  });

/** The record of the last item has it twice, and is therefore compressed. */
const ITEMS = [...Array(40).keys(), 'y'.repeat(600_000)];

async function listUnder(restart: Restart, build: Build) {
  const [lists] = await Promise.all(
    (await restart(build)).map(({ open }) => open('list', listOf(build), { historyMs: DAY })),
  );
  return (lists ?? expect.fail('no instance')).get('1');
}

async function recordsOf(list: Awaited<ReturnType<typeof listUnder>>) {
  const records = [];
  for await (const record of list.history()) records.push(record);
  return records;
}

describe.each(releasesFrom('0.4.0'))('a history of $version', { tags: 'exhaustive' }, (release) => {
  // The custom store has the interface of 0.3.0, which has no history.
  it.for(['local', 'exported', ...SHARED_STORES.filter((kind) => kind !== 'custom')] as const)(
    'opens whole and goes on, on the %s store',
    async (source) => {
      const { restart, written } = await storedDeployment(release, source, 'history', async (restart, old) => {
        const before = await listUnder(restart, old);
        await before.create();
        for (const item of ITEMS) await before.send({ type: 'ADD', item });
        return recordsOf(before);
      });

      const after = await listUnder(restart, NEW_BUILD);
      await after.send({ type: 'ADD', item: 'new' });
      const records = await recordsOf(after);
      expect(records.slice(0, -1)).toMatchObject(written);
      const all = [...ITEMS, 'new'];
      const lists = [[], ...all.map((_, at) => all.slice(0, at + 1))];
      expect(records).toMatchObject(lists.map((items, at) => ({ sequence: at + 1, context: { items } })));
    },
  );
});
