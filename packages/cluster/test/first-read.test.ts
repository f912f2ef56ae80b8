import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, it, onTestFinished } from 'vitest';
import { waitForFirstRead } from '../src/launcher/first-read.ts';

const info = { node: 'n1', up: true, paused: false, group: null, pid: 1, ended: null, sees: null, membership: null };
const status = {
  ...{ node: 'n1', role: 'leader', term: 2, leader: 'n1', commitIndex: 0, peers: [] },
  members: { voters: ['n1'], learners: [] },
  disk: { state: 'ready' },
  ...{ keys: 0, leases: 0, storedBytes: 0, quotaBytes: null },
};

/** A node's API that refuses reads until `isReady`. */
async function api(isReady: () => boolean): Promise<string> {
  const server = createServer(({ url }, response) => {
    if (url === '/v1/status') response.end(JSON.stringify({ ...status, lastApplied: 7, lastLogIndex: 40 }));
    else response.writeHead(isReady() ? 404 : 503).end();
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => void server.close());
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
}

it('waits until the cluster answers a read, and reports the progress of the log replay', async () => {
  const told: string[] = [];
  const nodes = [{ ...info, api: await api(() => told.length > 0) }];
  const { signal } = new AbortController();
  await waitForFirstRead({ nodes: () => nodes, tell: (text) => void told.push(text), remarkMs: 1, signal });
  expect(told).toEqual([expect.stringContaining('waiting for the first read: ')]);
  expect(told[0]).toContain('7 of 40 entries');
});

it('stops waiting for the first read when the cluster is stopped', async () => {
  const over = new AbortController();
  const nodes = [{ ...info, api: await api(() => false) }];
  const tell = () => over.abort();
  await expect(waitForFirstRead({ nodes: () => nodes, tell, remarkMs: 1, signal: over.signal })).rejects.toThrow(
    /abort/,
  );
});
