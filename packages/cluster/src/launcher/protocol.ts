import { randomBytes, randomUUID } from 'node:crypto';
import { rm } from 'node:fs/promises';
import { join } from 'node:path';
import { nodeOf, type SimulationConfiguration, type Specification, SynodError } from '@synod/protocol';
import type { ClusterContext, ClusterKind } from './managed-cluster.ts';
import type { NodeSetup, ProtocolNodeConfig, ProtocolRun } from './messages.ts';
import { sharedNow } from './mutex-visits.ts';
import type { NodeProcessEvents } from './node-process.ts';
import { ProcessCluster } from './process-cluster.ts';
import { NodeProcesses } from './processes.ts';

/** A simulation that is to run in real processes. */
export interface ProtocolPlan {
  readonly specification: Specification;
  readonly configuration: SimulationConfiguration;
  readonly run: ProtocolRun;
}

/** The members of a simulation, with one process and one disk for each node. */
export const protocolKind = (plan: ProtocolPlan): ClusterKind<ProtocolCluster> => ({
  name: 'protocol',
  isDurable: false,
  keepsHistory: true,
  create: (context) => new ProtocolCluster(context, plan),
});

/** The nodes of a simulation's members, sorted by name. */
export const nodesOf = ({ members }: SimulationConfiguration): readonly string[] =>
  [...new Set(members.map(({ address }) => nodeOf(address)))].sort(new Intl.Collator('en', { numeric: true }).compare);

/** Runs a simulation's members. Each run has new disks, because its workload starts from the beginning. */
export class ProtocolCluster extends ProcessCluster {
  protected readonly processes: ProtocolProcesses;
  readonly #plan: ProtocolPlan;
  readonly #disks: string;
  /** The time 0 of the run. */
  #origin: number | undefined;

  constructor(context: ClusterContext, plan: ProtocolPlan) {
    super(context);
    this.#plan = plan;
    this.#disks = join(context.directory, `disks-${randomUUID()}`);
    this.processes = new ProtocolProcesses({ ...context, directory: this.#disks }, plan);
  }

  /** Starts the members only when all nodes listen, so that none of their first messages is lost. */
  async start(): Promise<void> {
    await Promise.all(this.names.map((name) => this.processes.launch(name)));
    this.#origin = sharedNow();
    for (const name of this.names) this.#begin(name);
  }

  override async restart(name: string): Promise<void> {
    this.processes.node(name);
    if (this.#plan.configuration.crashStop)
      throw new SynodError(
        'CLUSTER_KIND',
        `In this simulation, a node that has crashed stays down ("crashStop"); to get ${name} back, start the run again.`,
      );
    await super.restart(name);
    this.#begin(name);
  }

  override async stop(): Promise<void> {
    await super.stop();
    await rm(this.#disks, { recursive: true, force: true });
  }

  #begin(name: string): void {
    if (this.#origin !== undefined) this.processes.node(name).tell({ type: 'begin', origin: this.#origin });
  }
}

class ProtocolProcesses extends NodeProcesses {
  readonly names: readonly string[];
  readonly #run: ProtocolRun;
  readonly #clusterKey = randomBytes(32).toString('base64url');
  readonly #starts = new Map<string, number>();

  constructor(context: ClusterContext, { configuration, run }: ProtocolPlan) {
    super(context);
    this.names = nodesOf(configuration);
    this.#run = run;
  }

  protected configOf(setup: NodeSetup): ProtocolNodeConfig {
    const restarts = this.#starts.get(setup.node) ?? 0;
    this.#starts.set(setup.node, restarts + 1);
    return { ...setup, run: this.#run, clusterKey: this.#clusterKey, restarts };
  }

  protected eventsOf(node: string): Omit<NodeProcessEvents, 'tells'> {
    return {
      exited: () => {
        for (const name of this.names) this.node(name).tell({ type: 'down', node });
      },
    };
  }
}
