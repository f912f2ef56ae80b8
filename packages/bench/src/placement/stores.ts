import { setImmediate as nextTurn } from 'node:timers/promises';
import {
  type ComparedStore,
  NODES,
  STORES,
  type StoreReply,
  type StoreRequest,
} from '@synod/machines/internal/store-comparison';
import { type Address, actorOf, type Member, nextRandom, nodeOf, type Protocol, upTo } from '@synod/protocol';
import { createSystem, createWebSocketTransport, type System } from '@synod/runtime';
import { seedFrom } from '@synod/statechart/internal';
import { quantile } from 'simple-statistics';
import { formatBenchTable, formatNumber } from '../membership/table.ts';
import type { PlacementBenchOptions } from './part.ts';

const KEYS = 100;
/** Extra time that a client gets for its first request to succeed. */
const GRACE_MS = 30_000;

/** Starts the nodes of a store in this process, connected by WebSockets on the loopback interface. */
async function start({ roles }: ComparedStore, members: readonly Member[], seed: number): Promise<Map<string, System>> {
  const systems = new Map<string, System>();
  const urls = new Map<string, string>();
  for (const node of new Set(members.map(({ address }) => nodeOf(address)))) {
    const transport = createWebSocketTransport({ cluster: 'stores', peers: (peer) => urls.get(peer) });
    systems.set(node, await createSystem({ node, transport, seed, log: false }));
    urls.set(node, transport.url);
  }
  for (const { address, role, input } of members)
    await systems.get(nodeOf(address))?.spawn(actorOf(address), roles[role] as Protocol, { input: { ...input } });
  return systems;
}

/** One client: it sends the next request when it has the reply to the last. */
async function work(system: System, to: Address, seed: number, forMs: number) {
  const samples: { type: string; isOk: boolean; ms: number }[] = [];
  let random = seed;
  const end = performance.now() + forMs;
  while (performance.now() < end + (samples.some(({ isOk }) => isOk) ? 0 : GRACE_MS)) {
    const [drawn, next] = nextRandom(random);
    random = next;
    const key = `k${Math.floor(drawn * 2 * KEYS) % KEYS}`;
    const request: StoreRequest = drawn < 0.5 ? { type: 'Read', key } : { type: 'Write', key, value: next };
    const began = performance.now();
    const reply = await system.ask<StoreReply>(to, request, { timeoutMs: 5_000 }).catch(() => undefined);
    samples.push({ type: request.type, isOk: reply?.status === 'OK', ms: performance.now() - began });
    // Yield, so that a store that answers immediately still gets time to replicate.
    await nextTurn();
  }
  return samples;
}

async function measure(store: ComparedStore, clients: number, seed: number, forMs: number) {
  const { members, entries } = store.deploy(upTo(clients / NODES.length).flatMap(() => NODES));
  const systems = await start(store, members, seed);
  const load = (ms: number) =>
    Promise.all(
      entries.map((to, client) => work(systems.get(nodeOf(to)) as System, to, seedFrom(`${seed}/${client}/${ms}`), ms)),
    );
  try {
    // Warm up: connections, the election and the JIT compiler.
    await load(forMs / 2);
    const began = performance.now();
    const samples = (await load(forMs)).flat();
    const seconds = (performance.now() - began) / 1_000;
    const answered = samples.filter(({ isOk }) => isOk);
    const latency = (type: StoreRequest['type']) => {
      const times = answered.filter((each) => each.type === type).map(({ ms }) => ms);
      const at = (share: number) => (times.length > 0 ? quantile(times, share) : Number.NaN);
      return { p50: at(0.5), p99: at(0.99) };
    };
    const failed = samples.length - answered.length;
    return {
      store: store.name,
      perSecond: answered.length / seconds,
      readMs: latency('Read'),
      writeMs: latency('Write'),
      failed,
    };
  } finally {
    await Promise.all([...systems.values()].map((system) => system.shutdown()));
  }
}

/**
 * Throughput and latency of all stores in the runtime.
 * The nodes share one thread, so throughput shows the work of all replicas together.
 */
export async function measureStores({ seed, quick, progress }: PlacementBenchOptions) {
  const clients = NODES.length * (quick ? 1 : 4);
  const figures = [];
  for (const store of STORES) {
    progress(`stores: ${store.name}`);
    figures.push(await measure(store, clients, seed, quick ? 50 : 4_000));
  }
  const rows = figures.map(({ store, perSecond, readMs, writeMs, failed }) => [
    store,
    ...[perSecond, readMs.p50, readMs.p99, writeMs.p50, writeMs.p99].map(formatNumber),
    `${failed}`,
  ]);
  const head = ['store', 'operations/s', 'read p50, ms', 'p99', 'write p50, ms', 'p99', 'failed'];
  const about = `Stores: ${NODES.length} replicas in one process, over WebSockets, without disks; ${clients} clients, ${KEYS} keys, half reads`;
  return { figures, text: `${about}\n${formatBenchTable(head, rows)}` };
}
