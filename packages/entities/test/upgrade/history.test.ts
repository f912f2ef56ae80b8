/** @module-tag slow */
/** @module-tag upgrade */

import { releasesFrom } from '@synod/test-support/old-build';
import { describe, expect, it } from 'vitest';
import { type Build, NEW_BUILD } from './builds.ts';
import { SHARED_STORES } from './deployment.ts';
import { type Restart, storedDeployment } from './stored-deployment.ts';

const DAY = 86_400_000;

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
