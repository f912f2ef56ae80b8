import { setTimeout as sleep } from 'node:timers/promises';
import { createKvNode, createShardedKvNode } from '@synod/kv';
import { createMemoryStorage, createSystem, createWebSocketTransport } from '@synod/runtime';
import type { SharedResourceUse } from './shards.ts';

// Counts the frames and commits of three nodes in one process, with sockets and with disks that take 1 ms: node
// sharing-worker.js SHARDS SECONDS

/** The timing of `synod run kv`. */
const raft = { electionTimeoutMs: [500, 1_000], heartbeatIntervalMs: 100 } as const;
const shards = Number(process.argv[2]);
const seconds = Number(process.argv[3]);
const CLIENTS = 64;
const PUTS = Math.ceil(6_400 * seconds);
const IDLE_SECONDS = 3 * seconds;

const names = ['n1', 'n2', 'n3'];
const urls = new Map<string, string>();
let commits = 0;
const commit = (done: () => void) => {
  commits++;
  setTimeout(done, 1);
};
const members = await Promise.all(
  names.map(async (node) => {
    const listen = { host: '127.0.0.1', port: 0 };
    const transport = createWebSocketTransport({ cluster: 'bench', listen, peers: (peer) => urls.get(peer) });
    const system = await createSystem({ node, transport, storage: createMemoryStorage({ commit }), log: false });
    urls.set(node, transport.url);
    const options = { system, raft, peers: names.filter((name) => name !== node) };
    return {
      transport,
      store: await (shards === 1 ? createKvNode(options) : createShardedKvNode({ ...options, shards })),
    };
  }),
);

const write = () =>
  Promise.all(
    Array.from({ length: CLIENTS }, async (_, client) => {
      const { store } = members[client % members.length] as (typeof members)[number];
      for (let at = client; at < PUTS; at += CLIENTS) await store.put(`k${at}`, 'value', { timeoutMs: 30_000 });
    }),
  );
const counted = (what: 'sent' | 'framesSent') =>
  members.reduce((sum, { transport }) => sum + transport.stats()[what], 0);

await write();
commits = 0;
await write();
const commitsPer1000Puts = (1_000 * commits) / PUTS / names.length;
await sleep(2_000);
const frames = counted('framesSent');
const messages = counted('sent');
await sleep(1_000 * IDLE_SECONDS);
const sharing: SharedResourceUse = {
  idleFramesPerSecond: (counted('framesSent') - frames) / IDLE_SECONDS / names.length,
  idleMessagesPerSecond: (counted('sent') - messages) / IDLE_SECONDS / names.length,
  commitsPer1000Puts,
};
process.stdout.write(`${JSON.stringify(sharing)}\n`);
process.exit(0);
