/** @module-tag slow */

import { nodeOf } from '@synod/protocol';
import { createMemoryNetwork } from '@synod/runtime';
import { needsBuildOf, releasesFrom } from '@synod/test-support/old-build';
import { expect, it } from 'vitest';
import { newDirectory } from '../stores/support.ts';
import { type Build, loadOldBuild, NEW_BUILD } from './builds.ts';
import { createDeployment, createSite, startInstance } from './deployment.ts';

const ROW = { value: 'unpaid', context: {} };

const machineOf = ({ xstate }: Build) =>
  xstate.createMachine({ initial: 'cart', states: { cart: {}, unpaid: { on: { PAY: 'paid' } }, paid: {} } });

const loadRelease = () => loadOldBuild(releasesFrom('0.7.0')[0]);

const refusalBy = (node: string) => ({
  code: 'ENTITY_TIMEOUT',
  definite: true,
  message: expect.stringContaining(`the host ${node}, which runs Synod 0.7.0`),
});

it('an import waits for a new owner, and 0.7.0 runs the imported entity', needsBuildOf('0.7.0'), async () => {
  const old = await loadRelease();
  const { start } = await createDeployment('custom', old);
  const open = async (node: string, build: Build, host = true) =>
    (await start(node, build)).open('order', machineOf(build), { host });
  const first = await open('a', old);
  const order = (await open('script', NEW_BUILD, false)).get('1');
  await expect(order.createFrom(ROW, { timeoutMs: 500 })).rejects.toMatchObject(refusalBy('a'));
  expect(await first.get('1').getSnapshot()).toBeUndefined();

  const waiting = order.createFrom(ROW);
  const second = await open('b', NEW_BUILD);
  await first.close();
  expect((await waiting).value).toBe('unpaid');

  const third = await open('c', old);
  await second.close();
  expect((await third.get('1').send({ type: 'PAY' })).value).toBe('paid');
  expect((await order.getPersistedSnapshot())?.value).toBe('paid');
});

it('a relay of 0.7.0 turns no import into a creation', needsBuildOf('0.7.0'), async () => {
  const old = await loadRelease();
  const site = await createSite('custom', newDirectory());
  let isCut = false;
  const network = createMemoryNetwork({
    serialise: true,
    route: ({ from, to }, deliver) => {
      if (!isCut || [nodeOf(from), nodeOf(to)].includes('relay')) setImmediate(deliver);
    },
  });
  const open = async (node: string, build: Build, options: object) => {
    const instance = await startInstance(site, { node, build, transport: network.transport(), aheadMs: 0, log() {} });
    return instance.open('order', machineOf(build), options);
  };
  // The higher version keeps all shards at the new host.
  const owner = await open('owner', NEW_BUILD, { version: 2 });
  await open('relay', old, {});
  const script = await open('script', NEW_BUILD, { version: 2, host: false });
  isCut = true;

  // The script finds the relay only while this import waits.
  await expect(script.get('1').createFrom(ROW, { timeoutMs: 5_000 })).rejects.toMatchObject({ code: 'ENTITY_TIMEOUT' });
  expect((await script.get('other').create()).value).toBe('cart');
  await expect(script.get('1').createFrom(ROW, { timeoutMs: 500 })).rejects.toMatchObject(refusalBy('relay'));
  expect(await owner.get('1').getSnapshot()).toBeUndefined();

  isCut = false;
  expect((await script.get('1').createFrom(ROW)).value).toBe('unpaid');
});
