/** @module-tag slow */
/** @module-tag upgrade */

import { readKvBackup } from '@synod/kv';
import type { KvClient } from '@synod/kv/internal';
import { createHttpCluster } from '@synod/test-support/kv/http-cluster';
import { describeBuilds, importOld, OLD_RELEASES } from '@synod/test-support/old-build';
import { firstValueFrom, take, toArray } from 'rxjs';
import { expect, it, onTestFinished } from 'vitest';
import { MixedCluster, NODES } from './support/mixed-cluster.ts';

describeBuilds('a cluster of $version under load', OLD_RELEASES, (release) => {
  it('upgrades node by node, with leaders and snapshots of both builds', async () => {
    const cluster = await MixedCluster.found(release, 1);
    await cluster.progress();

    // Upgrade n3. While it lacks entries, only a node of the old build can lead.
    await cluster.restartBehind('n3', 'new');
    await cluster.whileLeads('n1');
    await cluster.whileLeads('n3');

    await cluster.upgrade('n2');
    await cluster.whileLeads('n1', () => cluster.expectEqual('n2'));

    // Only a node of the new build can lead while n1 lacks entries. The last comparison covers the snapshot sent to n1.
    await cluster.restartBehind('n1', 'old');
    await cluster.upgrade('n1');
    await cluster.judge();
  });

  it('upgrades node by node at new addresses with shards, whose leaders are spread over both builds', async () => {
    const cluster = await MixedCluster.found(release, 3);
    await cluster.progress();
    for (const node of NODES) {
      // The last node crashes, so the others still list it at its old address when it returns.
      await cluster.upgrade(node, node === 'n3' ? 'SIGKILL' : 'SIGTERM');
      await cluster.expectEqual(node);
    }
    await cluster.judge();
  });
});

describeBuilds('a client of $version', OLD_RELEASES, (release) => {
  it.each([1, 3])('can write, list, watch, renew and back up against current nodes with %i shards', async (shards) => {
    const { createKvClient } = await importOld(release, 'packages/kv/dist/client/client.js');
    const { urls, stop } = await createHttpCluster({ shards });
    onTestFinished(stop);
    const client: KvClient = createKvClient({ endpoints: urls, timeoutMs: 60_000 });
    const { position } = await client.list();
    const { id: lease } = await client.grantLease(600_000);
    const keys = [...'abcdef'];
    await client.transact({ success: keys.map((key) => ({ type: 'put', key, value: '1', lease })) });
    await client.cas('a', (await client.get('a'))?.revision as number, '2');
    expect(await firstValueFrom(client.keepAlive(lease))).toMatchObject({ id: lease });
    expect((await client.list()).entries.map(({ key }) => key)).toEqual(keys);
    expect((await readKvBackup(client.backup())).state.get('a')?.value).toBe('2');
    const changes = await firstValueFrom(client.watch({ prefix: '' }, position).pipe(take(7), toArray()));
    expect(changes.map(({ key }) => key).sort()).toEqual(['a', ...keys]);
    await client.revokeLease(lease);
    expect(await client.get('b')).toBeNull();
  });
});
