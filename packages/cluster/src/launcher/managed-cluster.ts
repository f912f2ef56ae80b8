import type {
  Controls,
  FaultState,
  JudgedProperty,
  NodeClockSkew,
  PartitionGroups,
  Play,
} from '@synod/inspector/internal';
import type { LinkFault } from '@synod/protocol/internal/host';
import * as v from 'valibot';
import type { ClusterConfig } from './config-file.ts';
import type { SecuritySettings } from './security.ts';

const count = v.pipe(v.number(), v.integer());

const sees = v.object({ alive: count, suspect: count, dead: count, left: count });
/** The number of other members that a node sees in each status. */
export type MemberStatusCounts = Readonly<v.InferOutput<typeof sees>>;

/** A node's membership in a Raft cluster. A `joining` node is not a member yet. */
const membership = v.picklist(['voter', 'learner', 'joining']);
export type NodeMembership = v.InferOutput<typeof membership>;

/** The state of one node. */
export const nodeInfo = v.object({
  node: v.string(),
  up: v.boolean(),
  paused: v.boolean(),
  /** The index of the node's group during a partition. */
  group: v.nullable(v.number()),
  pid: v.nullable(v.number()),
  api: v.nullable(v.string()),
  /** The URL at which other nodes of a key-value store connect to this one. */
  transport: v.optional(v.string()),
  ended: v.nullable(v.string()),
  /** Null if it is not known yet, or if the cluster has no leader by design. */
  membership: v.nullable(membership),
  /** The node's view of the other members, in a SWIM cluster. */
  sees: v.nullable(sees),
  /** The node's use of the shared resource, in a mutex cluster. */
  uses: v.optional(v.object({ state: v.picklist(['idle', 'waiting', 'holding']), entries: count })),
});
export type NodeInfo = Readonly<v.InferOutput<typeof nodeInfo>>;

/** Changes the members of a running cluster. The changes take place one after the other. */
export interface MemberChanges {
  /**
   * Starts a node with an empty directory, and resolves with its name when it votes.
   * Continues if an earlier attempt was interrupted.
   * @throws SynodError `MEMBER_EXISTS`, `MEMBERS_CHANGING`, `NO_MAJORITY`, `NODE_DOWN` if it ended meanwhile, or the
   * error with which it did not start.
   */
  add(node?: string): Promise<MemberChangeResult>;
  /** @throws SynodError `NODE_UNKNOWN`, `MEMBER_LAST`, `MEMBERS_CHANGING`, `NO_MAJORITY`. */
  remove(node: string): Promise<MemberChangeResult>;
  /** Gives a node an empty directory, and resolves when it votes again. @throws SynodError as `remove` and `add`. */
  replace(node: string): Promise<MemberChangeResult>;
  /** Describes the progress of the current change. */
  progress(): Promise<string>;
}

const memberChanged = v.object({
  node: v.string(),
  /** The path to which the node's old data directory was moved. */
  setAside: v.nullable(v.string()),
});
export type MemberChangeResult = Readonly<v.InferOutput<typeof memberChanged>>;

/** One line of the streamed response to a membership change: progress, or the final result. */
export const changeLine = v.union([
  v.object({ progress: v.string() }),
  v.object({ done: memberChanged }),
  v.object({ failed: v.object({ code: v.string(), message: v.string() }) }),
]);
export type ChangeLine = v.InferOutput<typeof changeLine>;

/** A cluster that a launcher starts, and that commands and the inspector control. */
export interface ManagedCluster {
  readonly names: readonly string[];
  readonly info: NodeInfo[];
  /** The HTTP API of each node that has one and has started at least once. */
  readonly apis: Readonly<Record<string, string>>;
  /** The active faults. */
  readonly faults: FaultState;
  /** Undefined if members join and leave by themselves. */
  readonly members?: MemberChanges;
  /** The verdicts so far. Undefined if this kind of cluster has no properties. */
  readonly properties?: readonly JudgedProperty[];
  /** A few words for the page on the state of the run. */
  readonly remark?: string | undefined;
  /** Starts the nodes. Rejects if the cluster cannot work. */
  start(): Promise<void>;
  /** @throws SynodError `NODE_UNKNOWN`, `NODE_DOWN`. */
  kill(node: string): Promise<void>;
  /**
   * Starts a node, and stops it gracefully first if it is running.
   * @throws SynodError `NODE_UNKNOWN`, `CLUSTER_STOPPING`.
   */
  restart(node: string): Promise<void>;
  /**
   * Pauses a node: it neither receives nor sends messages.
   * @throws SynodError `NODE_UNKNOWN`, `NODE_DOWN`, `NODE_PAUSED`.
   */
  pause(node: string): Promise<void>;
  /** Resumes a paused node. @throws SynodError `NODE_UNKNOWN`, `NODE_DOWN`, `NODE_RUNNING`. */
  resume(node: string): Promise<void>;
  /** Partitions the network. @throws SynodError `NODE_UNKNOWN`, `PARTITION_INVALID`. */
  partition(groups: PartitionGroups): Promise<void>;
  /** Ends the partition. @throws SynodError `NOT_PARTITIONED`. */
  heal(): Promise<void>;
  /** Adds a fault to links. @throws SynodError `NODE_UNKNOWN`. */
  disturb(fault: LinkFault): Promise<void>;
  /** Changes the rate of a node's clock, or moves it forward. @throws SynodError `NODE_UNKNOWN`, `NODE_DOWN`. */
  skew(node: string, skew: NodeClockSkew): Promise<void>;
  /** Ends all network and clock faults. */
  clear(): Promise<void>;
  /** Stops all nodes gracefully. No node can be started afterwards. */
  stop(): Promise<void>;
  /** Kills all processes. */
  killAll(): void;
}

/** The options that a launcher passes to a cluster. */
export interface ClusterContext {
  readonly cluster: string;
  readonly config: ClusterConfig;
  readonly directory: string;
  readonly host: string;
  /** The first port after that of the inspector. 0: all ports are chosen by the system. */
  readonly firstPort: number;
  readonly inspector: { readonly url: string; readonly token: string } | undefined;
  /** The directory for the traces of the nodes. Undefined if no traces are written. */
  readonly traces?: string | undefined;
  /** The total size of keys and values at which a key-value store accepts only deletes. */
  readonly quotaBytes?: number | undefined;
  /** The directory for the job logs of `synod torture elect`. Undefined: the nodes compete for no job. */
  readonly jobs?: string | undefined;
  /** The secrets of a key-value store. Undefined: connections are not authenticated. */
  readonly security?: SecuritySettings | undefined;
  /** The URL of a NATS server through which the nodes of a key-value store talk. */
  readonly nats?: string | undefined;
  /** Prints a progress message. */
  readonly tell: (text: string) => void;
  /** Called when the active faults, the verdicts or the remark have changed. */
  readonly changed: () => void;
  /** Called when nodes were added or removed, or an API address changed. */
  readonly moved: () => void;
}

/** A kind of cluster that `synod run` starts. */
export interface ClusterKind<T extends ManagedCluster = ManagedCluster> {
  readonly name: 'kv' | 'swim' | 'mutex' | 'protocol';
  /** The title of the page, such as `Three-phase commit`. Default: the protocol that most nodes run. */
  readonly title?: string;
  /** Whether the cluster keeps data in its directory after it has stopped. */
  readonly isDurable: boolean;
  /** The fault controls that the inspector offers. Default: all. */
  readonly controls?: readonly (keyof Controls)[];
  /** Whether the inspector collects the trace while no page is open, so that a later page shows it. Default false. */
  readonly keepsHistory?: boolean;
  /** Set if a visitor makes the cluster's requests, and sets its speed. */
  readonly play?: Play;
  create(context: ClusterContext): T;
}
