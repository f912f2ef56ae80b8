import type { KvNode } from '@synod/kv';
import type { KvLogEntry } from '@synod/kv/internal';
import { isSynodError } from '@synod/protocol';
import { createLmdbStorage, createSystem, type System, systemClock } from '@synod/runtime';
import { refusePort } from '@synod/terminal/options';
import type { NodeConfig, ToNode } from '../launcher/messages.ts';
import type { PeerAddresses } from './addresses.ts';
import { storageCorruptError } from './damaged.ts';
import { reportDiskAndQuota } from './disk-reports.ts';
import { failureOf, type Launch, observe, sendToLauncher, tell } from './launched.ts';
import type { NodeFaultInjector } from './node-faults.ts';
import { type NodeSecrets, readSecrets } from './secrets.ts';
import { RAFT_TIMING, startStore } from './store.ts';
import { createNodeTransport, type NodeTransport } from './transport.ts';

/** Runs a node of a key-value store. */
export async function runStoreNode({ config, addresses, faults, ending }: Launch<NodeConfig>): Promise<void> {
  const { node, nodes, join, host, apiPort, shards, quotaBytes } = config;
  const read = () => readSecrets(node, config.secrets);
  const secrets = read();
  const { system, transport } = await openSystem(config, secrets, addresses, faults);
  faults.traceIn(system);
  const undo = [() => system.shutdown()];
  try {
    const publisher = observe(config, system, 'kv');
    undo.unshift(async () => publisher?.stop());
    const { kv, api, stopServing } = await startStore({
      ...{ system, transport, secrets, log, tell, join, shards, quotaBytes },
      peers: nodes.filter((name) => name !== node),
      clock: faults.clock,
      directory: config.directory,
      readSecrets: read,
      api: { host, port: apiPort, trustedNetwork: config.trustedNetwork },
    }).catch(refusePort(apiPort, `the API of ${node}`));
    undo.unshift(stopServing);
    reportDiskAndQuota(system, kv, tell);
    kv.leader$.subscribe(({ leader, term }) => void sendToLauncher({ type: 'leader', leader, term }));
    reportMembers(kv);
    if (config.jobFile !== undefined) {
      const { competeForJob } = await import('./contender.ts');
      await competeForJob({ system, nodes, clock: faults.clock, raft: RAFT_TIMING, file: config.jobFile });
    }
    await sendToLauncher({ type: 'ready', transportUrl: transport.url, apiUrl: api.url });
    const end = await Promise.race([ending, system.closed]);
    if (end === 'alone') await stopServing().then(() => kv.close());
    else if (end && end !== 'all') throw end;
  } finally {
    for (const step of undo) await step();
  }
}

/** Reports the members to the launcher, and handles its requests for membership changes. */
function reportMembers(kv: KvNode): void {
  kv.members$.subscribe((members) => void sendToLauncher({ type: 'members', members }));
  kv.identityRefused$.subscribe(() => void sendToLauncher({ type: 'identityRefused' }));
  process.on('message', (message: ToNode) => {
    if (message.type !== 'changeMembers') return;
    const { id, change, timeoutMs } = message;
    kv.changeMembers(change, { timeoutMs }).then(
      () => sendToLauncher({ type: 'membersChanged', id }),
      (error: unknown) => sendToLauncher({ type: 'membersChanged', id, error: failureOf(error) }),
    );
  });
}

/** Creates the actor system. Chooses another port if the previous one is in use by now. */
async function openSystem(
  config: NodeConfig,
  secrets: NodeSecrets,
  addresses: PeerAddresses,
  faults: NodeFaultInjector,
): Promise<{ readonly system: System; readonly transport: NodeTransport }> {
  const { node, cluster, directory, transportPort: port } = config;
  const inner = await createNodeTransport(config, secrets.trust, addresses);
  const storage = faults.wrapStorage(createLmdbStorage({ directory, cluster }));
  const times = { clock: faults.clock, traceClock: systemClock };
  try {
    const system = await createSystem({ node, transport: faults.wrap(inner), storage, log, ...times });
    addresses.attach(inner);
    return { system, transport: inner };
  } catch (error) {
    if (isSynodError(error, 'STORAGE_CORRUPT')) throw storageCorruptError(error, remedy(config));
    if (port === 0 || !isSynodError(error, 'PORT_IN_USE')) throw error;
    return openSystem({ ...config, transportPort: 0 }, secrets, addresses, faults);
  }
}

const remedy = ({ node, nodes }: NodeConfig): string =>
  nodes.length > 1
    ? `Get the data from the other nodes with "synod member replace ${node}".`
    : 'Found a new store from a backup with "synod restore".';

/**
 * Prints only refused connections, store errors and replica differences.
 * Lost messages are normal when faults are injected.
 */
function log({ code, text, shard, count = 1 }: KvLogEntry): void {
  if (/^(HANDSHAKE_|FRAME_|PEER_TOO_|NATS_|KV_|REPLICAS_)/.test(code))
    tell(`${code}${shard === undefined ? '' : ` (shard ${shard})`}: ${text}${count > 1 ? ` (${count} times)` : ''}`);
}
