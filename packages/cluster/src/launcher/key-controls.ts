import { AsyncLocalStorage } from 'node:async_hooks';
import { randomInt } from 'node:crypto';
import type { Controls } from '@synod/inspector/internal';
import type { KvClient } from '@synod/kv/client';
import { SynodError } from '@synod/protocol';

/** Long enough for an election, and short enough for a person who waits. In milliseconds. */
const TIMEOUT_MS = 5_000;

/** The controls with which the inspector's page reads and writes keys, as a client of the nodes' API. */
export function keyControls(apis: () => readonly string[], isSharded: boolean): Pick<Controls, 'read' | 'write'> {
  const attempts = new AsyncLocalStorage<(headers: Headers) => void>();
  // In a shard's log, the client has another id, which it does not learn. So its numbers begin far from all others.
  const offset = isSharded ? randomInt(2 ** 46, 2 ** 47) : 0;
  const observed: typeof fetch = (url, init) => {
    const headers = new Headers(init?.headers);
    for (const name of ['synod-sequence', 'synod-answered-below'])
      if (headers.has(name)) headers.set(name, `${Number(headers.get(name)) + offset}`);
    attempts.getStore()?.(headers);
    return fetch(url, { ...init, headers });
  };
  // A new client opens a session, which takes an entry of the log. So a client lasts until an address changes.
  let last: { readonly addresses: string; readonly client: KvClient } | undefined;
  const connect = async (): Promise<KvClient> => {
    const { createKvClient } = await import('@synod/kv/client');
    const endpoints = apis();
    if (endpoints.length === 0)
      throw new SynodError('CLUSTER_STARTING', 'The cluster is still starting; try again in a few seconds.');
    const addresses = endpoints.join();
    if (last?.addresses !== addresses)
      last = { addresses, client: createKvClient({ endpoints, timeoutMs: TIMEOUT_MS, fetch: observed }) };
    return last.client;
  };
  return {
    read: async (key) => (await (await connect()).get(key))?.value ?? null,
    async write(key, value, sending) {
      const client = await connect();
      const report = (headers: Headers): void => {
        if (!headers.has('synod-sequence')) return;
        const number = Number(headers.get('synod-sequence'));
        sending(isSharded ? { number } : { number, client: Number(headers.get('synod-client')) });
      };
      await attempts.run(report, () => client.put(key, value));
    },
  };
}
