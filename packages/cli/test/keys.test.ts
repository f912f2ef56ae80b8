/** @module-tag slow */

import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { emptyDirectory, startCommand, synod } from '@synod/test-support/command/synod';
import { createHttpCluster, type HttpCluster } from '@synod/test-support/kv/http-cluster';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';

describe('the commands for keys', { tags: 'exhaustive' }, () => {
  let http: HttpCluster;
  beforeAll(async () => {
    http = await createHttpCluster();
  });
  afterAll(() => http.stop());

  const at = (...args: string[]) => [...args, '--endpoint', http.urls[0] as string, '--timeout', '60000'];
  const out = async (...args: string[]) => {
    const ended = await synod(...at(...args));
    expect(ended.code, ended.err).toBe(0);
    return ended.out;
  };

  it('list, count and delete a prefix', async () => {
    for (const key of ['a/2', 'a/1', 'ab']) await out('put', key, 'x', '--ttl', '1.5h');
    expect(await out('list', 'a/')).toBe('a/1 = x\na/2 = x\n');
    expect(await out('list', 'a', '--keys-only', '--after', 'a/1', '--limit', '1')).toBe('a/2\n');
    expect(JSON.parse(await out('get', 'ab', '--max-stale', '1ms', '--json'))).toMatchObject({ ttlMs: 5_400_000 });
    expect(await out('delete', '--prefix', 'a/')).toBe('2 keys deleted\n');
    expect(await out('list', 'a', '--count')).toBe('1\n');
  });

  it('read a transaction in any encoding, and exit with 1 if a comparison fails', async () => {
    const text = `\uFEFF{ // once\r\n"compare": [{ "key": "owner", "exists": false }],
      "success": [{ "type": "put", "key": "owner", "value": "äda" }], "failure": [{ "type": "get", "key": "owner" }], }`;
    const file = join(await emptyDirectory(), 'claim.json');
    await writeFile(file, text, 'utf16le');
    expect(await out('txn', file)).toMatch(/^All compares held.\nowner written at revision \d+\n$/);
    const again = await startCommand(at('txn', '-'), Buffer.from(text, 'utf16le')).ended;
    expect(again).toMatchObject({ code: 1, out: 'A compare did not hold.\nowner = äda\n' });
  });

  it('grant, keep and revoke a lease', async () => {
    const id = (await out('lease', 'grant', '10m')).trim();
    await out('put', 'web', 'here', '--lease', id);
    expect(await out('lease', 'keep-alive', id, '--once')).toBe(`lease ${id} renewed for 600 s\n`);
    expect(await out('lease', 'show', id)).toMatch(/ s of 600 s left, 1 key\nweb\n$/);
    expect(await out('lease', 'list')).toBe(`${id}  600 s\n`);
    await out('lease', 'revoke', id);
    expect(await out('list', 'web')).toBe('');
    expect(await synod(...at('lease', 'keep-alive', id))).toMatchObject({
      code: 1,
      err: expect.stringContaining('KV_LEASE_NOT_FOUND'),
    });
  });

  it.each([
    [['put', 'a', 'b', '--ttl', '30'], /a time with its unit/],
    [['put', 'a', 'b', '--ttl', '30s', '--lease', '1'], /cannot be used with/],
    [['put', 'a', 'b', '--ttl', '1ms'], /KV_REQUEST_INVALID.*ttlMs/],
    [['delete'], /either a key or --prefix/],
    [['delete', 'a', '--prefix', ''], /either a key or --prefix/],
    [['watch', 'a', '--after', '1.2'], /KV_POSITION_INVALID/],
  ])('refuse %j', async (args, says) => {
    expect(await synod(...at(...args))).toMatchObject({ code: 2, err: expect.stringMatching(says) });
  });
});
