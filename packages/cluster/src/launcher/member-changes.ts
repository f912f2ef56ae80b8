import { setTimeout } from 'node:timers/promises';
import type { KvMemberChange } from '@synod/kv';
import { isSynodError } from '@synod/protocol';
import { count } from '@synod/terminal/output';
import type { KvNodeStatus } from '../client/status.ts';
import type { MemberChanged, MemberChanges } from './managed-cluster.ts';
import type { Processes } from './processes.ts';
import {
  clusterStopping,
  memberExists,
  memberLast,
  membersChanging,
  nodeDown,
  nodeUnknown,
  noMajority,
} from './refusals.ts';
import type { Reports } from './reports.ts';
import type { Roster } from './roster.ts';
import { setAside } from './set-aside.ts';

/** How long a node waits for the end of a change before it is looked at again whether that can come, in milliseconds. */
const PATIENCE_MS = 10_000;

/** Pause before a change is asked for again, in milliseconds. */
const AGAIN_MS = 100;

/** Errors after which a change is asked for again. */
const PASSING: ReadonlySet<string> = new Set(['KV_TIMEOUT', 'KV_NO_LEADER', 'SYSTEM_STOPPED', 'NODE_DOWN']);

/** The processes of the nodes, as far as changes of the members need them. */
type Nodes = Pick<Processes, 'info' | 'status' | 'signal' | 'restart' | 'stop' | 'changeMembers'>;

interface ChangingCluster {
  readonly directory: string;
  readonly roster: Roster;
  readonly reports: Reports;
  readonly processes: Nodes;
  /** Called when nodes have come or gone. */
  readonly moved: () => void;
}

/** Changes the members of a key-value store: the members agree first, then processes and directories follow. */
export class KvMemberChanges implements MemberChanges {
  readonly #cluster: ChangingCluster;
  /** The node that is being added, removed or replaced, and what it does at present. */
  #changing: { readonly node: string; readonly doing: 'leaves' | 'starts' | 'catches up' } | undefined;

  constructor(cluster: ChangingCluster) {
    this.#cluster = cluster;
  }

  add(node = this.#cluster.roster.nextName): Promise<MemberChanged> {
    const { roster, reports, directory } = this.#cluster;
    return this.#alone(node, async () => {
      if (reports.membershipOf(node) === 'voter' && roster.names.includes(node)) throw memberExists(node);
      this.#checkMajority(reports.voters);
      if (!roster.names.includes(node)) {
        await setAside(directory, node);
        await roster.add(node);
      }
      await this.#enter(node);
      return { node, setAside: null };
    });
  }

  remove(node: string): Promise<MemberChanged> {
    const { roster, processes, directory, moved } = this.#cluster;
    return this.#alone(node, async () => {
      await this.#dismiss(node);
      let former: string | null = null;
      await processes.stop(node, async () => {
        await roster.remove(node);
        former = await setAside(directory, node);
      });
      moved();
      return { node, setAside: former };
    });
  }

  replace(node: string): Promise<MemberChanged> {
    const { processes, directory } = this.#cluster;
    return this.#alone(node, async () => {
      await this.#dismiss(node);
      this.#changing = { node, doing: 'starts' };
      let former: string | null = null;
      await processes.restart(node, async () => {
        former = await setAside(directory, node);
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
    return `${node} has ${count(own)} of ${count(entries(nodes))} log entries`;
  }

  async #alone(node: string, change: () => Promise<MemberChanged>): Promise<MemberChanged> {
    if (this.#changing) throw membersChanging(this.#changing.node);
    this.#changing = { node, doing: 'leaves' };
    try {
      // Whoever starts from now on joins.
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

  /** Removes a node from the members. Its process goes on. */
  async #dismiss(node: string): Promise<void> {
    const { roster, reports } = this.#cluster;
    if (!roster.names.includes(node)) throw nodeUnknown(node, roster.names);
    const others = reports.voters.filter((voter) => voter !== node);
    if (others.length === 0) throw memberLast(node);
    // The others must be able to go on without it.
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
        return await this.#cluster.processes.changeMembers(change, PATIENCE_MS);
      } catch (error) {
        if (!isSynodError(error) || !PASSING.has(error.code)) throw error;
      }
      for (const node of change.add ?? []) if (!this.#isUp(node)) throw nodeDown(node);
      await setTimeout(AGAIN_MS);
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
