import { setTimeout } from 'node:timers/promises';
import type { KvMemberChange } from '@synod/kv/internal';
import { isSynodError } from '@synod/protocol';
import { formatCount } from '@synod/terminal/output';
import type { KvNodeStatus } from '../client/status.ts';
import {
  clusterStopping,
  memberExists,
  memberLast,
  membersChanging,
  nodeDown,
  nodeUnknown,
  noMajority,
} from './errors.ts';
import type { KvProcesses } from './kv-processes.ts';
import type { MemberChangeResult, MemberChanges } from './managed-cluster.ts';
import type { NodeReports } from './reports.ts';
import type { NodeRoster } from './roster.ts';
import { archiveNodeDirectory } from './set-aside.ts';

/** Timeout of one attempt at a change, after which the majority is checked again, in milliseconds. */
const ATTEMPT_MS = 10_000;

/** Delay before a change is retried, in milliseconds. */
const RETRY_MS = 100;

/** Errors after which a change is retried. */
const TRANSIENT: ReadonlySet<string> = new Set(['KV_TIMEOUT', 'KV_NO_LEADER', 'SYSTEM_STOPPED', 'NODE_DOWN']);

/** The process operations that membership changes need. */
type Nodes = Pick<KvProcesses, 'info' | 'status' | 'signal' | 'restart' | 'stop' | 'changeMembers'>;

interface ChangingCluster {
  readonly directory: string;
  readonly roster: NodeRoster;
  readonly reports: NodeReports;
  readonly processes: Nodes;
  /** Called when nodes were added or removed. */
  readonly moved: () => void;
}

/** Changes a key-value store's members, and starts or stops their processes and moves their directories to match. */
export class KvMemberChanges implements MemberChanges {
  readonly #cluster: ChangingCluster;
  /** The node that is being added, removed or replaced, and the current phase of that change. */
  #changing: { readonly node: string; readonly doing: 'leaves' | 'starts' | 'catches up' } | undefined;

  constructor(cluster: ChangingCluster) {
    this.#cluster = cluster;
  }

  add(node = this.#cluster.roster.nextName): Promise<MemberChangeResult> {
    const { roster, reports, directory } = this.#cluster;
    return this.#exclusively(node, async () => {
      if (reports.membershipOf(node) === 'voter' && roster.names.includes(node)) throw memberExists(node);
      this.#checkMajority(reports.voters);
      if (!roster.names.includes(node)) {
        await archiveNodeDirectory(directory, node);
        await roster.add(node);
      }
      await this.#enter(node);
      return { node, setAside: null };
    });
  }

  remove(node: string): Promise<MemberChangeResult> {
    const { roster, processes, directory, moved } = this.#cluster;
    return this.#exclusively(node, async () => {
      await this.#dismiss(node);
      let former: string | null = null;
      await processes.stop(node, async () => {
        await roster.remove(node);
        former = await archiveNodeDirectory(directory, node);
      });
      moved();
      return { node, setAside: former };
    });
  }

  replace(node: string): Promise<MemberChangeResult> {
    const { processes, directory } = this.#cluster;
    return this.#exclusively(node, async () => {
      await this.#dismiss(node);
      this.#changing = { node, doing: 'starts' };
      let former: string | null = null;
      await processes.restart(node, async () => {
        former = await archiveNodeDirectory(directory, node);
      });
      await this.#enter(node);
      return { node, setAside: former };
    });
  }

  async progress(): Promise<string> {
    if (!this.#changing) return '';
    const { node, doing } = this.#changing;
    if (doing !== 'catches up') return `${node} ${doing}`;
    const nodes = await this.#cluster.processes.status();
    const entries = (of: readonly KvNodeStatus[]) => Math.max(0, ...of.map(({ status }) => status?.lastLogIndex ?? 0));
    const own = entries(nodes.filter((each) => each.node === node));
    return `${node} has ${formatCount(own)} of ${formatCount(entries(nodes))} log entries`;
  }

  async #exclusively(node: string, change: () => Promise<MemberChangeResult>): Promise<MemberChangeResult> {
    if (this.#changing) throw membersChanging(this.#changing.node);
    this.#changing = { node, doing: 'leaves' };
    try {
      // From now on, a node with an empty directory must join the cluster instead of founding it.
      await this.#cluster.roster.found();
      return await change();
    } finally {
      this.#changing = undefined;
    }
  }

  /** Starts a node if it is down, and waits until it votes. */
  async #enter(node: string): Promise<void> {
    this.#changing = { node, doing: 'starts' };
    if (!this.#isUp(node)) await this.#cluster.processes.restart(node);
    this.#cluster.moved();
    this.#changing = { node, doing: 'catches up' };
    await this.#agree({ add: [node] });
  }

  /** Removes a node from the members. Its process keeps running. */
  async #dismiss(node: string): Promise<void> {
    const { roster, reports } = this.#cluster;
    if (!roster.names.includes(node)) throw nodeUnknown(node, roster.names);
    const others = reports.voters.filter((voter) => voter !== node);
    if (others.length === 0) throw memberLast(node);
    // The remaining voters must have a running majority.
    this.#checkMajority(others);
    this.#checkMajority(reports.voters);
    await this.#agree({ remove: [node] });
  }

  /** Waits until the members have changed. */
  async #agree(change: KvMemberChange): Promise<void> {
    for (;;) {
      if (this.#cluster.processes.signal.aborted) throw clusterStopping();
      this.#checkMajority(this.#cluster.reports.voters);
      try {
        return await this.#cluster.processes.changeMembers(change, ATTEMPT_MS);
      } catch (error) {
        if (!isSynodError(error) || !TRANSIENT.has(error.code)) throw error;
      }
      for (const node of change.add ?? []) if (!this.#isUp(node)) throw nodeDown(node);
      await setTimeout(RETRY_MS);
    }
  }

  #isUp(node: string): boolean {
    return this.#cluster.processes.info.some((each) => each.node === node && each.up && !each.paused);
  }

  /** @throws SynodError `NO_MAJORITY`. */
  #checkMajority(voters: readonly string[]): void {
    const down = voters.filter((voter) => !this.#isUp(voter));
    if (down.length >= voters.length / 2) throw noMajority(voters.length, down);
  }
}
