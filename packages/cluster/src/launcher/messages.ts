import type { KvUsers } from '@synod/kv';
import type { KvMemberChange, KvMembers } from '@synod/kv/internal';
import type { NetworkFaults } from '@synod/protocol/internal/host';
import type { FaultEvent } from '@synod/protocol/internal/trace';
import type { StorageFaults } from '@synod/runtime';

// Messages between a launcher and its node processes, over the IPC channel of `fork`.

/** The configuration of a node process. It is sent over the channel so that no token appears on a command line. */
export interface NodeSetup {
  readonly node: string;
  readonly cluster: string;
  /** The data directory of this node. */
  readonly directory: string;
  readonly host: string;
  /** Port of the transport: the one used before, or 0 to let the system choose. */
  readonly transportPort: number;
  /** The known transport addresses of other nodes. */
  readonly peers: Readonly<Record<string, string>>;
  /** The URL of a NATS server through which the nodes communicate, instead of WebSockets. */
  readonly nats?: string | undefined;
  readonly faults: NodeFaults;
  readonly inspector: { readonly url: string; readonly token: string } | undefined;
  /** The file for the node's trace. Undefined: no trace is written. */
  readonly traceFile?: string | undefined;
}

/** The configuration of a node of a key-value store. */
export interface NodeConfig extends NodeSetup {
  readonly nodes: readonly string[];
  /** Whether a node with an empty directory waits to be added, instead of founding the cluster. */
  readonly join: boolean;
  readonly shards: number;
  /** Port of the HTTP API. 0: chosen by the system. */
  readonly apiPort: number;
  readonly secrets: SecretSources;
  /** Whether the API may listen beyond loopback without users. */
  readonly trustedNetwork: boolean;
  /** The total size of keys and values at which the store accepts only deletes. */
  readonly quotaBytes: number | undefined;
  /** The node's job log for `synod torture elect`. Undefined: the node competes for no job. */
  readonly jobFile?: string | undefined;
}

/** The configuration of a node that runs members of a simulation. */
export interface ProtocolNodeConfig extends NodeSetup {
  readonly run: ProtocolRun;
  /** Tells this run from all others. The times in traces with the same id are of one clock. */
  readonly runId: string;
  /** The key with which the nodes of this run prove themselves to each other. */
  readonly clusterKey: string;
  /** How often this node has been started before. */
  readonly restarts: number;
  /** The file to which all nodes append their steps. */
  readonly stepLog: string;
}

/** Names a configured simulation. Each process configures it again, because processes cannot share functions. */
export interface ProtocolRun {
  /** The path of the module that exports `specification`. */
  readonly module: string;
  /** The protocol as `synod validate` takes it. */
  readonly protocol: string;
  readonly simulation: string;
  readonly parameters: Readonly<Record<'nodes' | 'clients' | 'seed' | 'seconds', number>>;
}

/** The sources of a node's secrets. `certificates` overrides `clusterKeyFile`, which overrides `clusterKey`. */
export interface SecretSources {
  /** The directory with the PEM files. */
  readonly certificates?: string | undefined;
  readonly clusterKeyFile?: string | undefined;
  readonly clusterKey?: string | undefined;
  readonly usersFile?: string | undefined;
  /** The account with which the launcher calls the API. */
  readonly launcher?: KvUsers | undefined;
}

/** The active faults of the network, and of a node's clock and disk. */
export interface NodeFaults {
  readonly network: NetworkFaults;
  /** The rate of the node's clock; 1 is normal. */
  readonly rate: number;
  /** How far the node's clock jumps forward now, in milliseconds. */
  readonly jumpMs: number;
  readonly disk: StorageFaults;
}

export type ToNode =
  | { readonly type: 'start'; readonly config: NodeConfig | ProtocolNodeConfig }
  /** Starts the members of a simulation. `origin`: the time 0 of the run, as `sharedNow` gives it. */
  | { readonly type: 'begin'; readonly origin: number }
  /** Notifies the members of a simulation that `node` is permanently down. */
  | { readonly type: 'down'; readonly node: string }
  /** Replaces the known transport addresses of all nodes. */
  | { readonly type: 'peers'; readonly urls: Readonly<Record<string, string>> }
  /** Replaces the faults. `told`: the event for the trace. */
  | { readonly type: 'faults'; readonly faults: NodeFaults; readonly told: FaultEvent }
  /** Changes the members of the cluster. The answer has the same `id`. */
  | { readonly type: 'changeMembers'; readonly id: number; readonly change: KvMemberChange; readonly timeoutMs: number }
  /** Stops the node. It transfers leadership first, unless it has received `stopAll`. */
  | { readonly type: 'stop' }
  | { readonly type: 'stopAll' };

export type FromNode =
  | { readonly type: 'ready'; readonly transportUrl: string | undefined; readonly apiUrl?: string }
  /** A message to print for the user. */
  | { readonly type: 'tell'; readonly text: string }
  | { readonly type: 'leader'; readonly leader: string | null; readonly term: number }
  | { readonly type: 'members'; readonly members: KvMembers }
  /** The node's disk is older than the state that the other nodes have recorded for it. */
  | { readonly type: 'identityRefused' }
  /** `error`: why the members were not changed. */
  | { readonly type: 'membersChanged'; readonly id: number; readonly error?: NodeFailure }
  | ({ readonly type: 'failed' } & NodeFailure);

/** An error of a node. */
export interface NodeFailure {
  readonly code: string;
  readonly message: string;
}
