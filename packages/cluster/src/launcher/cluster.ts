import { isSynodError } from '@synod/protocol';
import { waitForFirstRead } from './first-read.ts';
import { KvProcesses } from './kv-processes.ts';
import type { ClusterContext, ClusterKind, MemberChanges } from './managed-cluster.ts';
import { KvMemberChanges } from './member-changes.ts';
import { ProcessCluster } from './process-cluster.ts';
import { NodeReports } from './reports.ts';
import { NodeRoster } from './roster.ts';

/** Delay before a slow start prints a progress message, in milliseconds. */
const REMARK_MS = 3_000;

/**
 * A replicated key-value store with one process and one data directory per node.
 * The API ports follow the port of the inspector.
 */
export const kvKind: ClusterKind<LaunchedKvCluster> = {
  name: 'kv',
  title: 'Key-value store',
  isDurable: true,
  create: (context) => new LaunchedKvCluster(context),
};

/** Manages the processes of one cluster. */
export class LaunchedKvCluster extends ProcessCluster {
  readonly members: MemberChanges;
  protected readonly processes: KvProcesses;
  readonly #reports: NodeReports;

  constructor(context: ClusterContext) {
    super(context);
    const { directory, config, tell, moved } = context;
    const roster = new NodeRoster(directory, config);
    const reports = new NodeReports({ names: () => this.names, tell, led: () => void roster.found().catch(() => {}) });
    this.#reports = reports;
    this.processes = new KvProcesses(context, roster, reports);
    this.members = new KvMemberChanges({ directory, roster, reports, processes: this.processes, moved });
  }

  /**
   * Starts all nodes. The cluster runs without nodes that fail to start, for example because their storage is corrupt.
   * Rejects with the first error if no majority is left, or if a port is unavailable.
   */
  async start(): Promise<void> {
    const waiting = new Set(this.names);
    const start = (name: string) => this.processes.launch(name).finally(() => waiting.delete(name));
    const remark = setTimeout(() => {
      this.context.tell(`waiting for ${[...waiting].join(', ')}: each node checks its data before it starts`);
    }, REMARK_MS);
    const outcomes = await Promise.allSettled(this.names.map(start));
    clearTimeout(remark);
    const failures = outcomes.flatMap((outcome) => (outcome.status === 'rejected' ? [outcome.reason as unknown] : []));
    const fatal = failures.find(
      (error) => !isSynodError(error) || error.code.startsWith('PORT_') || error.code.startsWith('HOST_'),
    );
    const down = this.info.filter(({ up }) => !up).length;
    if (failures.length === 0 || (!fatal && down <= (this.names.length - 1) / 2)) return;
    await this.stop();
    throw fatal ?? failures[0];
  }

  /** Resolves with the leader as soon as a majority of nodes agrees on it. */
  leader(): Promise<string> {
    return this.#reports.elected();
  }

  /** Resolves with the leader once the cluster answers a read. After a restart, nodes first apply their log again. */
  async serves(): Promise<string> {
    const leader = await this.leader();
    const { tell, security } = this.context;
    const { signal } = this.processes;
    await waitForFirstRead({ nodes: () => this.info, access: security?.access, tell, remarkMs: REMARK_MS, signal });
    return this.#reports.leader ?? leader;
  }
}
