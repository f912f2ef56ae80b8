// One process of a bank. It answers each message of its parent: with the latencies of a load, or with its memory.
import { randomUUID } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setImmediate } from 'node:timers/promises';
import { createLmdbStorage, createSystem, createWebSocketTransport } from '@synod/runtime';
import { postgresResource, transactions } from '@synod/transactions';
import pg from 'pg';
import { handWrittenTransfer } from './baseline.ts';
import { ACCOUNTS_PER_CLIENT, type BankLoad, type BankNodeConfig, book, type Transfer } from './ledger.ts';

// An ordinary exit lets --cpu-prof write its file.
process.once('disconnect', () => process.exit());

const { protocol, node, ports, directory, ledgers, clients }: BankNodeConfig = JSON.parse(process.env.BANK_NODE ?? '');
const poolOf = (connectionString: string) => new pg.Pool({ connectionString, max: clients, idleTimeoutMillis: 0 });

const cluster = 'bench';
const storage = createLmdbStorage({ cluster, directory });

async function hostedTransfer(protocol: 'two-phase' | 'three-phase'): Promise<Transfer> {
  const peers = (peer: string) => `ws://127.0.0.1:${ports[peer]}`;
  const port = ports[node];
  const system = await createSystem({
    node,
    storage,
    ...(port && { transport: createWebSocketTransport({ cluster, listen: { port }, peers }) }),
  });
  const own = Object.entries(ledgers).filter(([name]) => name.endsWith(`@${node}`));
  const resources = own.map(([name, url]) => [name.split('@')[0], postgresResource(poolOf(url), book)]);
  const tx = await transactions({ system, protocol, resources: Object.fromEntries(resources) });
  const [from = '', to = ''] = Object.keys(ledgers);
  return async (key, [debit, credit]) => {
    const result = await tx.run({ [from]: debit, [to]: credit }, { key });
    if (result.decision !== 'commit' || result.pending.length > 0) throw new Error(JSON.stringify(result));
  };
}

const transfer =
  protocol === 'hand-written'
    ? handWrittenTransfer(Object.values(ledgers).map(poolOf))
    : await hostedTransfer(protocol);

async function run({ seconds, count }: BankLoad): Promise<number[]> {
  const latencies: number[] = [];
  const end = performance.now() + seconds * 1_000;
  let begun = 0;
  const runClient = async (_: unknown, client: number) => {
    while (begun++ < count && (latencies.length === 0 || performance.now() < end)) {
      const account = client * ACCOUNTS_PER_CLIENT + Math.floor(Math.random() * ACCOUNTS_PER_CLIENT);
      const entries = [-1, 1].map((cents) => ({ account, cents }));
      const start = performance.now();
      await transfer(randomUUID(), entries);
      latencies.push(performance.now() - start);
    }
  };
  await Promise.all(Array.from({ length: clients }, runClient));
  return latencies;
}

async function memory() {
  // This makes a checkpoint. The storage keeps up to 16 MiB of its log in memory, which would hide a leak.
  await storage.tableNames?.();
  // Finalizers run between collections.
  for (let pass = 0; pass < 2; pass++) await setImmediate((gc as () => void)());
  const { heapUsed, external, rss } = process.memoryUsage();
  const anonymousKb = Number.parseInt(readFileSync('/proc/self/status', 'utf8').split('RssAnon:')[1] ?? '', 10);
  const diskMb = statSync(join(directory, 'data.mdb')).size / 1e6;
  return { heapMb: (heapUsed + external) / 1e6, anonymousMb: anonymousKb / 1e3, residentMb: rss / 1e6, diskMb };
}

process.on('message', async (load: BankLoad | 'memory') =>
  process.send?.(await (load === 'memory' ? memory() : run(load))),
);
process.send?.('ready');
