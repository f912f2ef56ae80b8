import {
  createKvNode,
  createKvServer,
  createShardedKvNode,
  type KvNode,
  type KvNodeOptions,
  type KvServer,
  type KvUsers,
} from '@synod/kv';
import type { KvCertificates, KvCluster, KvLog } from '@synod/kv/internal';
import type { Trust } from '@synod/runtime';
import { VERSION } from '@synod/terminal/version';
import { hostNamesOf } from './hosts.ts';
import { followSecrets, type NodeSecrets, type SecretsReporter } from './secrets.ts';
import type { NodeTransport } from './transport.ts';

/** The timeouts are well above the Raft paper's 150–300 ms, because nodes may share cores and wait for fsync. */
export const RAFT_TIMING = { electionTimeoutMs: [500, 1_000], heartbeatIntervalMs: 100 } as const;

const COMPARE_INTERVAL_MS = 60_000;

interface KvConfig extends Pick<KvNodeOptions, 'system' | 'peers' | 'join' | 'clock'> {
  readonly shards: number;
  readonly quotaBytes?: number | undefined;
}

export interface StoreConfig extends KvConfig {
  readonly transport: NodeTransport;
  readonly directory: string;
  /** The secrets with which the transport was created. */
  readonly secrets: NodeSecrets;
  readonly readSecrets: () => NodeSecrets;
  readonly api: {
    readonly host: string;
    readonly port: number;
    readonly allowedHosts?: readonly string[];
    readonly trustedNetwork?: boolean;
  };
  /** Undefined under `synod run kv`, where the launcher tracks and changes the members. */
  readonly cluster?: KvCluster;
  readonly log: KvLog;
  /** Reports whether changed secrets were applied. */
  readonly tell: SecretsReporter;
}

/** A node of the store with its API server. The caller owns the actor system. */
export interface RunningStore {
  readonly kv: KvNode;
  readonly api: KvServer;
  /** Stops the API server. Call `kv.close()` afterwards to transfer leadership. */
  stopServing(): Promise<void>;
}

export function startKv({ system, peers, join = false, clock, shards, quotaBytes }: KvConfig): Promise<KvNode> {
  const options = {
    system,
    peers,
    join,
    ...(clock && { clock }),
    compareIntervalMs: COMPARE_INTERVAL_MS,
    raft: { ...RAFT_TIMING, maxStateBytes: quotaBytes ?? null },
  };
  return shards === 1 ? createKvNode(options) : createShardedKvNode({ ...options, shards });
}

/** Starts a node of the store, for `synod kv node` and for `synod run kv`. After a failure, shut the system down. */
export async function startStore(config: StoreConfig): Promise<RunningStore> {
  const { system, transport, directory, clock, secrets, cluster, log, tell } = config;
  const { host, port, trustedNetwork, allowedHosts = [] } = config.api;
  const kv = await startKv(config);
  const inUse = { ...secrets };
  const certificates = () =>
    [inUse.trust, inUse.tls].flatMap((each) => (each && 'cert' in each ? [each.cert, each.ca] : []));
  const api = createKvServer({
    node: kv,
    host,
    port,
    trustedNetwork,
    allowedHosts: [...hostNamesOf(host), ...allowedHosts],
    tls: secrets.tls,
    users: secrets.users,
    cluster,
    log,
    observe: { system, transport, directory, log, certificates, version: VERSION, ...(clock && { clock }) },
  });
  await api.start();
  const use = {
    trust(trust: Trust) {
      transport.rotate?.(trust);
      inUse.trust = trust;
    },
    tls(tls: KvCertificates) {
      api.rotate({ tls });
      inUse.tls = tls;
    },
    users: (users: KvUsers) => api.rotate({ users }),
  };
  const unfollow = followSecrets(secrets, { read: config.readSecrets, use, tell });
  return {
    kv,
    api,
    stopServing() {
      unfollow();
      return api.stop();
    },
  };
}
