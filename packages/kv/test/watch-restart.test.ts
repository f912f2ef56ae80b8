/** @module-tag slow */

import { createHttpCluster, until } from '@synod/test-support/kv/http-cluster';
import { expect, it, onTestFinished } from 'vitest';
import { createKvClient } from '../src/client/client.ts';
import { createKvServer } from '../src/index.ts';

it.each([
  ['continues if the key is unchanged', 'other', 'last'],
  ['fails if the key has changed', 'watched', 'KV_COMPACTED'],
])('after all nodes have lost their history, the watch of a key %s', async (_, written, expected) => {
  const { cluster, servers, stop } = await createHttpCluster({ node: { raft: { snapshotBytes: 512 } } });
  onTestFinished(stop);
  const first = servers.n1?.url as string;
  let url = first;
  let isOpen = false;
  const client = createKvClient({
    endpoints: [first],
    async fetch(target, init) {
      const response = await fetch(String(target).replace(first, url), init);
      isOpen ||= response.ok && String(target).includes('/watch/');
      return response;
    },
  });
  const { revision } = await client.put('watched', 'first');
  const later = await client.put('other', '');
  await until(() => cluster.node('n1').revision >= later.revision);
  const position = (await client.get('watched'))?.position;
  expect(Number(position)).toBeGreaterThan(revision);
  const seen: unknown[] = [];
  const watch = client
    .watch({ key: 'watched' }, position)
    .subscribe({ next: ({ value }) => seen.push(value), error: ({ code }) => seen.push(code) });
  onTestFinished(() => watch.unsubscribe());
  await until(() => isOpen);

  await servers.n1?.stop();
  for (let count = 0; count < 30; count++) await cluster.node('n1').put(written, 'x'.repeat(300));
  for (const name of Object.keys(servers)) await cluster.kill(name);
  for (const name of Object.keys(servers)) await cluster.start(name);
  await cluster.node('n1').get('watched');
  const server = createKvServer({ node: cluster.node('n1') });
  await server.start();
  onTestFinished(() => server.stop());
  [url, isOpen] = [server.url, false];
  await until(() => seen.length > 0 || isOpen);
  await cluster.node('n1').put('watched', 'last');
  await until(() => seen.length > 0);
  expect(seen).toEqual([expected]);
});
