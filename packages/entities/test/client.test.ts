/** @module-tag slow */

import { createSystem, createVirtualClock } from '@synod/runtime';
import { expect, it, onTestFinished, vi } from 'vitest';
import { entities } from '../src/index.ts';
import { JournalInstances, NO_TRANSPORT, ownersSeenBy } from './journals.ts';
import { journalMachine } from './machines.ts';

const NOTE = { type: 'NOTE', note: 'y' } as const;

async function withClient(hasTransport: boolean) {
  const world = new JournalInstances();
  const a = await world.join('a');
  await world.noteAll(a);
  const storeCalls: string[] = [];
  world.storeFault = (node, method) => void (node === 'script' && storeCalls.push(method));
  await world.start('script', hasTransport ? {} : NO_TRANSPORT);
  return { world, a, storeCalls, client: await world.join('script', { host: false }) };
}

it('a client without a transport reads and lists, and writes nothing to the store', async () => {
  const { world, client, storeCalls } = await withClient(false);
  expect((await world.settle(client.get('1').getSnapshot()))?.context.notes).toEqual(['x']);
  expect(await world.ids(client.list())).toHaveLength(24);
  await expect(client.get('1').send(NOTE)).rejects.toMatchObject({ code: 'ENTITY_READ_ONLY', definite: true });
  await client.close();
  expect(storeCalls).toEqual(['load', 'list']);
});

it('a client sends to the owners, moves no shard, and sends no heartbeats', async () => {
  const { world, a, client, storeCalls } = await withClient(true);
  const before = ownersSeenBy(a);
  await world.noteAll(client);
  expect(a.status().ownership.members).toHaveLength(1);
  storeCalls.length = 0;
  await world.clock.advance(20_000);
  await world.noteAll(client);
  expect([storeCalls, ownersSeenBy(a), world.logs]).toEqual([[], before, []]);
  await world.join('b');
  await world.kill('a');
  expect((await world.noteAll(client)).map(({ context }) => context.notes.length)).toEqual(Array(24).fill(4));
});

it.each([true, false])(
  'a client reads and watches while no host runs, and leaves no timer (transport: %s)',
  async (hasTransport) => {
    const { world, client } = await withClient(hasTransport);
    await world.shutdown('a');
    const journal = client.get('1');
    await world.settle(journal.getSnapshot({ timeoutMs: 50 }));
    await world.settle(journal.waitFor(() => true, { timeoutMs: 50 }));
    const changed = journal.waitFor(({ context }) => context.notes.includes('y'));
    await world.settle((await world.join('b')).get('1').send(NOTE));
    await world.settle(changed);
    await world.shutdown('b');
    await world.clock.advance(10_000);
    expect(world.clock.pending).toBe(0);
  },
);

it('on the local store, a client reads what a host has left, and neither waits for the clock', async () => {
  const clock = createVirtualClock();
  const setTimer = vi.spyOn(clock, 'setTimer');
  const system = await createSystem({ node: 'a', clock });
  onTestFinished(() => system.shutdown());
  const options = { system, name: 'journal', machine: journalMachine };
  const host = await entities(options);
  await host.get('1').create();
  // This timer keeps the process alive.
  expect(setTimer).toHaveBeenCalledWith(expect.anything(), Infinity);
  await host.close();
  const client = await entities({ ...options, host: false });
  expect(await client.get('1').getSnapshot()).toBeDefined();
  await expect(client.get('1').delete()).rejects.toMatchObject({ code: 'ENTITY_READ_ONLY' });
  await clock.advance(0);
  expect(clock.pending).toBe(0);
  await expect(entities({ ...options, host: 'db' as never })).rejects.toThrow('option host');
});

it('waitFor refuses an async predicate, which would always hold', async () => {
  const { world, client } = await withClient(true);
  const waiting = client.get('1').waitFor((async () => false) as never);
  await expect(world.settle(waiting)).rejects.toMatchObject({ code: 'ENTITY_INVALID' });
});
