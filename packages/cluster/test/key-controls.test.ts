import { emptyDirectory } from '@synod/test-support/command/synod';
import { httpGet, openTestSocket } from '@synod/test-support/inspector';
import { expect, it, onTestFinished } from 'vitest';
import { Launcher } from '../src/launcher/launcher.ts';
import type { ManagedCluster } from '../src/launcher/managed-cluster.ts';
import { resolveSecurity } from '../src/launcher/security.ts';

const host = '127.0.0.1';
const idle = { apis: {}, start: async () => {}, stop: async () => {} } as unknown as ManagedCluster;

it.each([
  ['kv', {}, ['read', 'write']],
  ['kv', { users: 'users.json' }, []],
  ['kv', { certificates: 'certificates' }, []],
  ['swim', {}, []],
] as const)('the page of %s with %j gets the key controls %j', async (name, options, expected) => {
  const launcher = new Launcher({
    ...{ host, port: 0, nodes: 1, cluster: 'test', inspector: true, tell: () => {}, ended: () => {} },
    kind: { name, isDurable: false, create: () => idle },
    directory: await emptyDirectory(),
    security: resolveSecurity({ host, ...options }),
  });
  onTestFinished(() => launcher.stop());
  await launcher.start();
  const url = new URL(launcher.inspectorUrl() ?? '');
  const [cookie = ''] = String((await httpGet(url.href)).headers['set-cookie']).split(';');
  const { frames } = openTestSocket(`ws://${url.host}/watch`, { origin: url.origin, cookie });
  await expect.poll(() => frames[0]?.controls).toContain('kill');
  expect(['read', 'write'].filter((each) => String(frames[0]?.controls).includes(each))).toEqual(expected);
});
