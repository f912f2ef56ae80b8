/** @module-tag slow */
/** @module-tag upgrade */

import { readKvBackup } from '@synod/kv';
import type { KvClient } from '@synod/kv/internal';
import { createHttpCluster } from '@synod/test-support/kv/http-cluster';
import { importOld, LAST_RELEASE, NEEDS_LAST_BUILD } from '@synod/test-support/old-build';
import { firstValueFrom, take, toArray } from 'rxjs';
import { describe, expect, it, onTestFinished } from 'vitest';

describe(`a client of ${LAST_RELEASE.version}`, NEEDS_LAST_BUILD, () => {
  it.each([1, 3])('can write, list, watch, renew and back up against current nodes with %i shards', async (shards) => {
    const { createKvClient } = await importOld(LAST_RELEASE, 'packages/kv/dist/client/client.js');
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
