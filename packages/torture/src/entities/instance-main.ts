// The program of one instance. Its output goes to the run's log file.
import { randomInt } from 'node:crypto';
import { setTimeout } from 'node:timers/promises';
import { PeerAddresses } from '@synod/cluster/node/addresses';
import { type Entities, type EntityListQuery, entities } from '@synod/entities';
import { createPostgresTransport, postgresStore } from '@synod/entities/postgres';
import { replicatedStore } from '@synod/entities/replicated';
import { isSynodError } from '@synod/protocol';
import {
  createFaultyTransport,
  createLmdbStorage,
  createSystem,
  createWebSocketTransport,
  type FaultyTransport,
  type System,
} from '@synod/runtime';
import { describeError } from '@synod/statechart/internal';
import type { Pool } from 'pg';
import { readWallets, WALLET, walletMachine } from '../wallets/wallet.ts';
import { accountMachine, accountMigrations } from './account.ts';
import { loadPg } from './database.ts';
import {
  ACCOUNT_OPTIONS,
  type FromInstance,
  type InstanceConfig,
  type InstanceRequest,
  type InstanceResponse,
  STATEMENT_TIMEOUT_MS,
  type ToInstance,
} from './messages.ts';
import { type AccountRecord, accountRecordOf } from './stored-history.ts';

const cluster = 'torture';
const addresses = new PeerAddresses();
let transport: FaultyTransport | undefined;
const send = (message: FromInstance) => process.send?.(message, () => {});
let accounts: Entities | undefined;
let wallets: Entities;
let stop = (): unknown => process.exit(0);

const createPool = async (connectionString: string) =>
  new (await loadPg()).Pool({ connectionString, max: 6, statement_timeout: STATEMENT_TIMEOUT_MS });

async function untilOpen<T>(open: () => Promise<unknown>, log: (text: string) => void): Promise<T> {
  for (; ; await setTimeout(500)) {
    try {
      return (await open()) as T;
    } catch (error) {
      if (!isSynodError(error, 'POSTGRES_FAILED') && !isSynodError(error, 'ENTITY_STORE_UNAVAILABLE')) throw error;
      log(describeError(error));
    }
  }
}

async function start({ node, version, store }: InstanceConfig): Promise<void> {
  const log = (text: string) => process.stderr.write(`${new Date().toISOString()} ${node} ${text}\n`);
  const pool = 'databaseUrl' in store ? await createPool(store.databaseUrl) : undefined;
  const system = await untilOpen<System>(() => {
    transport = createFaultyTransport(
      'databaseUrl' in store && store.isTransport
        ? createPostgresTransport({ cluster, pool: pool as Pool })
        : createWebSocketTransport({ cluster, peers: addresses.of, backoff: { maxMs: 500 } }),
    );
    return createSystem({
      node,
      transport,
      ...('directory' in store && { storage: createLmdbStorage({ directory: store.directory, cluster }) }),
      log: ({ code, text }) => log(`${code}: ${text}`),
    });
  }, log);
  void system.closed.then((error) => {
    log(error ? `failed: ${describeError(error)}` : 'stopped');
    process.exit(error ? 1 : 0);
  });
  addresses.attach(transport as FaultyTransport);
  send({ type: 'listening', url: transport?.url });
  const options = {
    ...{ ...ACCOUNT_OPTIONS, system, version, migrate: accountMigrations(version) },
    machine: accountMachine(version, Date.now),
    ...('peers' in store
      ? // Small snapshots make restarted nodes copy the leader's rows.
        { store: replicatedStore({ peers: store.peers, raft: { snapshotBytes: 131_072 } }) }
      : { store: postgresStore(pool as Pool) }),
  };
  accounts = await untilOpen<Entities>(() => entities(options), log);
  if ('databaseUrl' in store) {
    const machine = walletMachine({ sleep: setTimeout, drawId: () => randomInt(2 ** 31) });
    const own = { ...ACCOUNT_OPTIONS, name: WALLET, system, machine, store: options.store };
    wallets = await untilOpen<Entities>(() => entities(own), log);
  }
  stop = () => system.shutdown();
  log(`runs version ${version}`);
  send({ type: 'ready' });
}

async function listIds(kind: Entities, query: EntityListQuery): Promise<InstanceResponse> {
  const ids: string[] = [];
  for await (const { id } of kind.list(query)) ids.push(id);
  return { ids };
}

async function handle(all: Entities, request: InstanceRequest): Promise<InstanceResponse> {
  if (request.type === 'status') return { status: all.status() };
  if (request.type === 'list') return listIds(all, request.query);
  if (request.type === 'paying wallets') return listIds(wallets, { state: 'paying' });
  if (request.type === 'read wallets') return { holdings: await readWallets(wallets) };
  if (request.type === 'tell wallet') {
    await wallets.get(request.wallet).send(request.event);
    return {};
  }
  const account = all.get(request.account);
  if (request.type === 'history') {
    const records: AccountRecord[] = [];
    for await (const record of account.history()) records.push(accountRecordOf(record));
    return { records };
  }
  if (request.type === 'pay') {
    const snapshot = await account.send(request.event, { key: request.key }).catch((error: unknown) => {
      if (!request.mayDiffer || !isSynodError(error, 'KEY_REUSED')) throw error;
    });
    return { context: snapshot?.context };
  }
  return { context: (await (request.type === 'open' ? account.getOrCreate() : account.getSnapshot()))?.context };
}

function errorResponse(error: unknown): InstanceResponse {
  const { code, definite } = isSynodError(error) ? error : { code: 'an error without a code', definite: false };
  return { error: { code, definite, message: describeError(error) } };
}

process.on('message', async (message: ToInstance) => {
  if (message.type === 'start') await start(message.config);
  else if (message.type === 'stop') await stop();
  else if (message.type === 'network') {
    // The parent repeats this after `listening`.
    transport?.setFaults(message.faults);
    addresses.put(message.urls);
  } else {
    const response = await handle(accounts as Entities, message.request).catch(errorResponse);
    send({ type: 'response', id: message.id, response });
  }
});
process.on('disconnect', () => process.exit(0));
// Ctrl-C and a closed terminal reach every process of the terminal; only the parent handles them.
for (const signal of ['SIGINT', 'SIGHUP']) process.on(signal, () => {});
