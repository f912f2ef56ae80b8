import type { KvMemberChange, KvMembers, KvUsers } from '@synod/kv';
import type { FaultEvent, NetworkFaults } from '@synod/protocol';
import type { StorageFaults } from '@synod/runtime';

// Messages between a launcher and its node processes, over the IPC channel of `fork`.

/** The configuration of a node process. It is sent over the channel so that no token appears on a command line. */
export interface NodeConfig {
  readonly node: string;
  readonly nodes: readonly string[];
  /** Whether it waits until it is a member, if its directory is empty. */
  readonly join: boolean;
  readonly cluster: string;
  readonly shards: number;
  /** The data directory of this node. */
  readonly directory: string;
  readonly host: string;
  /** Port of the HTTP API. 0: chosen by the system. */
  readonly apiPort: number;
  /** Port of the transport: the one used before, or 0 to let the system choose. */
  readonly transportPort: number;
  /** The known transport addresses of other nodes. */
  readonly peers: Readonly<Record<string, string>>;
  /** The URL of a NATS server through which the nodes talk instead. */
  readonly nats: string | undefined;
  readonly secrets: SecretSources;
  readonly faults: NodeFaults;
  readonly inspector: { readonly url: string; readonly token: string } | undefined;
  /** Size of all keys and values from which on the store takes only deletes. */
  readonly quotaBytes: number | undefined;
  /** The file in which it notes when it did the job that all nodes want to do. Undefined: there is no such job. */
  readonly jobFile?: string | undefined;
  /** The file for its trace. Undefined: no trace is written. */
  readonly traceFile?: string | undefined;
}

/** Where a node finds its secrets. Of the first three, the first that is given counts. */
export interface SecretSources {
  /** A directory. */
  readonly certificates?: string | undefined;
  readonly clusterKeyFile?: string | undefined;
  readonly clusterKey?: string | undefined;
  readonly usersFile?: string | undefined;
  /** The user that the launcher is. */
  readonly launcher?: KvUsers | undefined;
}

/** The active faults of the network, and of a node's clock and disk. */
export interface NodeFaults {
  readonly network: NetworkFaults;
  /** The rate of its clock; 1 is normal. */
  readonly rate: number;
  /** How far its clock jumps forward now, in milliseconds. */
  readonly jumpMs: number;
  readonly disk: StorageFaults;
}

export type ToNode =
  | { readonly type: 'start'; readonly config: NodeConfig }
  /** The known transport addresses of all nodes. Those of other nodes are forgotten. */
  | { readonly type: 'peers'; readonly urls: Readonly<Record<string, string>> }
  /** Replaces the faults. `told`: the event for the trace. */
  | { readonly type: 'faults'; readonly faults: NodeFaults; readonly told: FaultEvent }
  /** Changes the members of the cluster. The answer has the same `id`. */
  | { readonly type: 'changeMembers'; readonly id: number; readonly change: KvMemberChange; readonly timeoutMs: number }
  /** Another node takes over what this one leads, unless `stopAll` came first. */
  | { readonly type: 'stop' }
  | { readonly type: 'stopAll' };

export type FromNode =
  | { readonly type: 'ready'; readonly transportUrl: string | undefined; readonly apiUrl: string }
  /** Something that the person at the terminal should know. */
  | { readonly type: 'tell'; readonly text: string }
  | { readonly type: 'leader'; readonly leader: string | null; readonly term: number }
  | { readonly type: 'members'; readonly members: KvMembers }
  /** Its disk is older than what the others remember of it. */
  | { readonly type: 'identityRefused' }
  /** `error`: why the members were not changed. */
  | { readonly type: 'membersChanged'; readonly id: number; readonly error?: Failure }
  | ({ readonly type: 'failed' } & Failure);

/** An error of a node. */
export interface Failure {
  readonly code: string;
  readonly message: string;
}
