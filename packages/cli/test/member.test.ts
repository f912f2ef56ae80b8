/** @module-tag exhaustive */

import { cp, readdir, rm } from 'node:fs/promises';
import { join } from 'node:path';
import {
  emptyDirectory,
  LONG_TIMEOUT_ARGS,
  runCluster,
  startCommand,
  synod,
  synodJson,
  WITHIN,
} from '@synod/test-support/command/synod';
import { KeyWriter, lostKeys } from '@synod/test-support/command/writer';
import { describe, expect, it } from 'vitest';
import { released } from './support/released.ts';

interface Listed {
  readonly members: readonly { readonly node: string; readonly membership: string; readonly up: boolean }[];
}

/** Returns the voters' names and the number of non-voting members. */
async function members(data: string) {
  const { members: all } = await synodJson<Listed>('member', 'list', '--data', data);
  const voters = all.filter(({ membership }) => membership === 'voter').map(({ node }) => node);
  return [voters.join(), all.length - voters.length];
}

describe('members of a running store', () => {
  it('are added, replaced and removed under load, including the leader, and survive a restart', async () => {
    const directory = await emptyDirectory();
    const first = await runCluster(directory, '--nodes', '3');
    const endpoints = (await first.nodes()).flatMap(({ api }) => api ?? []);
    const writer = new KeyWriter(endpoints, 'a');
    writer.start();
    await expect.poll(() => writer.acknowledged.size, WITHIN).toBeGreaterThan(20);
    expect(await first.synod('member', 'add')).toMatchObject({ code: 0, out: 'n4 votes\n' });
    const leader = await first.leader();
    expect(await first.synod('member', 'replace', leader)).toMatchObject({ code: 0 });
    const [gone, stays] = ['n1', 'n2', 'n3'].filter((node) => node !== leader) as [string, string];
    expect((await first.synod('member', 'remove', gone)).out).toMatch(new RegExp(`^${gone} is no longer a member`));
    expect(await readdir(join(first.data, 'removed'))).toEqual([gone, leader].sort().map((node) => `${node}-1`));
    await writer.stop();
    const left = [leader, stays, 'n4'].sort();
    await expect.poll(() => members(first.data), WITHIN).toEqual([left.join(), 0]);
    // Faults apply to added members; removed members are unknown.
    expect(await first.synod('partition', 'n4')).toMatchObject({ code: 0 });
    expect(await first.synod('heal')).toMatchObject({ code: 0 });
    expect(await first.synod('kill', gone)).toMatchObject({ code: 2, err: expect.stringMatching(/NODE_UNKNOWN/) });
    expect((await first.stop()).code).toBe(0);

    const second = await runCluster(directory);
    const apis = (await second.nodes()).flatMap(({ api }) => api ?? []);
    await expect.poll(() => members(second.data), WITHIN).toEqual([left.join(), 0]);
    expect(writer.acknowledged.size).toBeGreaterThan(20);
    expect(await lostKeys(apis, writer.acknowledged)).toEqual([]);
    expect((await second.stop()).code).toBe(0);
  });

  it('whose directory was deleted, or restored from an older copy, do not vote before they have all data', async () => {
    const cluster = await runCluster(await emptyDirectory(), '--nodes', '3');
    await cluster.synod('put', 'k', 'early');
    await cluster.inStep();
    const n1 = join(cluster.data, 'n1');
    const n2 = join(cluster.data, 'n2');
    const copy = join(cluster.data, 'copy');
    await cluster.synod('kill', 'n2');
    await cp(n2, copy, { recursive: true, filter: (path) => !path.endsWith('.sock') });
    await cluster.synod('restart', 'n2');
    // The other nodes record n2's restart only once it has responded. It may apply one entry before that, so write a
    // second one.
    await cluster.inStep();
    await cluster.synod('put', 'k', 'late');
    await cluster.inStep();
    await cluster.synod('kill', 'n2');
    await rm(n2, { recursive: true });
    await cp(copy, n2, { recursive: true });
    await cluster.synod('restart', 'n2');
    await cluster.launcher.saw(/n2 does not vote: its disk is older than what the others remember/);
    await cluster.launcher.saw(/n2 votes/);
    await cluster.inStep();
    await cluster.synod('kill', 'n1');
    await rm(n1, { recursive: true });
    await cluster.synod('restart', 'n1');
    await cluster.launcher.saw(/n1 votes/);
    await cluster.inStep();
    await cluster.synod('kill', 'n3');
    expect((await cluster.synod('get', 'k')).out).toBe('late\n');
    expect((await cluster.stop()).code).toBe(0);
  });

  it('can be changed in a directory of an earlier version', async () => {
    const data = await released('kv');
    const launcher = startCommand(['run', 'kv', '--port', '0', '--no-inspector', '--data', data]);
    await launcher.saw(/Write a key/);
    expect(await synod('member', 'add', '--data', data)).toMatchObject({ code: 0, out: 'n4 votes\n' });
    expect(await synod('member', 'remove', 'n1', '--data', data)).toMatchObject({ code: 0 });
    expect((await synod('get', 'color', '--data', data, ...LONG_TIMEOUT_ARGS)).out).toBe('blue\n');
    await expect.poll(() => members(data), WITHIN).toEqual(['n2,n3,n4', 0]);
    expect((await synod('stop', '--data', data)).code).toBe(0);
  });

  it('cannot all be removed', async () => {
    const cluster = await runCluster(await emptyDirectory(), '--nodes', '1', '--no-inspector');
    await expect.poll(() => members(cluster.data), WITHIN).toEqual(['n1', 0]);
    const refused = { code: 1, err: expect.stringMatching(/error MEMBER_LAST: .*add another one first/) };
    expect(await cluster.synod('member', 'remove', 'n1')).toMatchObject(refused);
    expect((await cluster.stop()).code).toBe(0);
  });
});
