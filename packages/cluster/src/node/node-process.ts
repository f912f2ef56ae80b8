import { publishTrace } from '@synod/inspector/publisher';
import type { KvNode } from '@synod/kv';
import type { KvLogEntry } from '@synod/kv/internal';
import { isSynodError } from '@synod/protocol';
import { createLmdbStorage, createSystem, recordTrace, type System, systemClock } from '@synod/runtime';
import { describeError } from '@synod/statechart/internal';
import { refusePort } from '@synod/terminal/options';
import type { FromNode, NodeConfig, NodeFailure, ToNode } from '../launcher/messages.ts';
import { PeerAddresses } from './addresses.ts';
import { storageCorruptError } from './damaged.ts';
import { reportDiskAndQuota } from './disk-reports.ts';
import { NodeFaultInjector } from './node-faults.ts';
import { type NodeSecrets, readSecrets } from './secrets.ts';
import { RAFT_TIMING, startStore } from './store.ts';
import { createNodeTransport, type NodeTransport } from './transport.ts';

/** `alone`: only this node stops, so it transfers leadership. `all`: the whole cluster stops. */
type Ending = 'alone' | 'all';

/** Runs the process of one node. Its launcher configures it; it runs until the launcher stops it or exits. */
export async function runNodeProcess(): Promise<void> {
  const addresses = new PeerAddresses();
  const faults = new NodeFaultInjector();
  const begun = new Promise<NodeConfig>((resolve) => {
    process.on('message', (message: ToNode) => {
      if (message.type === 'start') {
        faults.put(message.config.faults);
        resolve(message.config);
      } else if (message.type === 'faults') faults.put(message.faults, message.told);
      else if (message.type === 'peers') addresses.put(message.urls);
    });
  });
  const ending = new Promise<Ending>((resolve) => {
    process.on('disconnect', () => resolve('all'));
    process.on('SIGTERM', () => resolve('alone'));
    process.on('message', ({ type }: ToNode) => {
      if (type === 'stop') resolve('alone');
      else if (type === 'stopAll') resolve('all');
    });
  });
  // Ctrl-C and a closed terminal reach every process of the terminal; only the launcher handles them.
  process.on('SIGINT', () => {});
  process.on('SIGHUP', () => {});
  try {
    await live(await begun, addresses, faults, ending);
  } catch (error) {
    await sendToLauncher({ type: 'failed', ...failureOf(error) });
    process.exitCode = 1;
  }
  if (process.connected) process.disconnect();
}

async function live(
  config: NodeConfig,
  addresses: PeerAddresses,
  faults: NodeFaultInjector,
  ending: Promise<Ending>,
): Promise<void> {
  const { node, nodes, join, cluster, host, apiPort, inspector, shards, quotaBytes } = config;
  addresses.put(config.peers);
  const read = () => readSecrets(node, config.secrets);
  const secrets = read();
  const { system, transport } = await openSystem(config, secrets, addresses, faults);
  faults.traceIn(system);
  // Start recording before any actor exists, so that the trace is complete.
  record(config, system);
  const undo: (() => Promise<void>)[] = [() => system.shutdown()];
  try {
    if (inspector) {
      const publisher = publishTrace({
        ...inspector,
        node,
        about: { pid: process.pid, cluster },
        trace$: system.trace$,
      });
      undo.unshift(() => publisher.stop());
    }
    const { kv, api, stopServing } = await startStore({
      ...{ system, transport, secrets, log, tell, join, shards, quotaBytes },
      peers: nodes.filter((name) => name !== node),
      clock: faults.clock,
      directory: config.directory,
      readSecrets: read,
      api: { host, port: apiPort },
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

function failureOf(error: unknown): NodeFailure {
  const isCoded = isSynodError(error);
  return { code: isCoded ? error.code : 'NODE_FAILED', message: isCoded ? error.message : describeError(error) };
}

/** Records the trace if a file is configured. */
function record({ node, cluster, traceFile }: NodeConfig, system: System): void {
  if (traceFile === undefined) return;
  const { closed } = recordTrace(system, traceFile, { about: { machine: 'kv', cluster, pid: process.pid } });
  void closed.then((error) => error && process.stderr.write(`${node}: ${error.message}\n`));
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

const tell = (text: string): void => void sendToLauncher({ type: 'tell', text });

/**
 * Prints only refused connections, store errors and replica differences.
 * Lost messages are normal when faults are injected.
 */
function log({ code, text, shard, count = 1 }: KvLogEntry): void {
  if (/^(HANDSHAKE_|FRAME_|PEER_TOO_|NATS_|KV_|REPLICAS_)/.test(code))
    tell(`${code}${shard === undefined ? '' : ` (shard ${shard})`}: ${text}${count > 1 ? ` (${count} times)` : ''}`);
}

function sendToLauncher(message: FromNode): Promise<void> {
  return new Promise((resolve) => {
    if (process.send && process.connected) process.send(message, undefined, undefined, () => resolve());
    else resolve();
  });
}
