/** @module-tag slow */

import { swim } from '@synod/machines/swim';
import { expect, it, onTestFinished } from 'vitest';
import { createTestCluster, type System } from '../src/index.ts';
import { counter } from './support.ts';

const setup = (system: System) => system.spawn('c', counter);

it('restarts a killed node with its storage and its actors', async () => {
  const test = await createTestCluster({ nodes: ['a', 'b'], setup, log: false });
  onTestFinished(test.stop);
  test.nodes.a.send('c@b', { type: 'Add', amount: 2 });
  await test.clock.advance(100);
  await test.kill('b');
  await expect(test.wait(test.nodes.a.ask('c@b', { type: 'Read' }))).rejects.toThrow('c@b');
  await test.restart('b');
  expect(await test.wait(test.nodes.a.ask('c@b', { type: 'Read' }))).toEqual({ type: 'Total', total: 2 });
});

it('starts with all members, and cuts the named nodes from the others until it is healed', async () => {
  const test = await createTestCluster({ nodes: ['a', 'b', 'c'], membership: swim({ seeds: ['a'] }), log: false });
  onTestFinished(test.stop);
  const members = () =>
    Object.values(test.nodes).map(({ cluster }) => cluster.members.map(({ node }) => node).join(''));
  expect(members()).toEqual(['abc', 'abc', 'abc']);
  test.partition(['c']);
  await test.clock.advance(60_000);
  expect(members()).toEqual(['ab', 'ab', 'c']);
  test.heal();
  await test.clock.advance(60_000);
  expect(members()).toEqual(['abc', 'abc', 'abc']);
});

it('lets the time pass while setup waits, and passes its error on', async () => {
  const waiting = (system: System) => system.ask('silent@a', { type: 'Hello' }, { timeoutMs: 3_000 });
  const silent = (system: System) => system.spawn('silent', counter).then(() => waiting(system));
  await expect(createTestCluster({ nodes: ['a'], setup: silent })).rejects.toMatchObject({ code: 'ASK_TIMEOUT' });
});

it('refuses an unknown node, and a promise that never settles', async () => {
  const test = await createTestCluster({ nodes: ['a'] });
  onTestFinished(test.stop);
  expect(() => test.partition(['x' as 'a'])).toThrow('no node "x"');
  await expect(test.wait(new Promise(() => {}))).rejects.toMatchObject({ code: 'TEST_TIMEOUT' });
  await expect(createTestCluster({ nodes: ['a', 'a'] })).rejects.toMatchObject({ code: 'OPTION_INVALID' });
});
