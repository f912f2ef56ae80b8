import { join } from 'node:path';
import type { KvMemberChange } from '@synod/kv/internal';
import { fetchNodeStatuses, type KvNodeStatus } from '../client/status.ts';
import { nodeNumberOf } from './config-file.ts';
import { nodeDown } from './errors.ts';
import type { ClusterContext, NodeInfo } from './managed-cluster.ts';
import type { NodeConfig, NodeSetup } from './messages.ts';
import type { NodeProcessEvents } from './node-process.ts';
import { NodeProcesses, portOf } from './processes.ts';
import type { NodeReports } from './reports.ts';
import type { NodeRoster } from './roster.ts';

/** The processes of a key-value store. */
export class KvProcesses extends NodeProcesses {
  readonly #roster: NodeRoster;
  readonly #reports: NodeReports;

  constructor(context: ClusterContext, roster: NodeRoster, reports: NodeReports) {
    super(context);
    this.#roster = roster;
    this.#reports = reports;
  }

  get names(): readonly string[] {
    return this.#roster.names;
  }

  override get info(): NodeInfo[] {
    return super.info.map((info) => ({ ...info, membership: this.#reports.membershipOf(info.node) }));
  }

  /** Asks the nodes for their status. */
  status(): Promise<KvNodeStatus[]> {
    return fetchNodeStatuses(this.info, this.context.security?.access);
  }

  /**
   * Has a running node change the members, the leader if possible.
   * @throws SynodError those of `KvNode.changeMembers`, `NODE_DOWN`.
   */
  async changeMembers(change: KvMemberChange, timeoutMs: number): Promise<void> {
    // A removed node never learns that its removal was committed, so ask another one.
    const staying = this.names.filter((name) => !change.remove?.includes(name));
    const serving = staying.filter((name) => this.node(name).isReady && !this.node(name).isPaused);
    const name = serving.find((each) => each === this.#reports.leader) ?? serving[0];
    if (name === undefined) throw nodeDown(staying.join(', '));
    await this.node(name).changeMembers(change, timeoutMs);
  }

  protected configOf(setup: NodeSetup, apiPort?: number): NodeConfig {
    const { node } = setup;
    const { config, firstPort, jobs, nats, quotaBytes, security } = this.context;
    return {
      ...setup,
      nodes: this.names,
      join: this.#roster.joins(node),
      shards: config.shards ?? 1,
      // Node nK defaults to `firstPort + K - 1`, even if lower-numbered nodes were removed.
      apiPort: apiPort ?? portOf(this.node(node).apiUrl) ?? (firstPort === 0 ? 0 : firstPort + nodeNumberOf(node) - 1),
      nats,
      secrets: security?.secrets ?? {},
      trustedNetwork: security?.trustedNetwork ?? false,
      quotaBytes,
      jobFile: jobs === undefined ? undefined : join(jobs, `${node}.jsonl`),
    };
  }

  protected eventsOf(name: string): Omit<NodeProcessEvents, 'tells'> {
    const { tell } = this.context;
    return {
      leader: (leader, term) => this.#reports.recordLeader(name, leader, term),
      members: (members) => this.#reports.recordMembers(name, members),
      identityRefused: () =>
        tell(`${name} does not vote: its disk is older than what the others remember; it first gets all data`),
      exited: () => this.#reports.forget(name),
    };
  }
}
