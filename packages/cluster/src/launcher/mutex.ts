import { SynodError } from '@synod/protocol';
import type { ClusterContext, ClusterKind, NodeInfo } from './managed-cluster.ts';
import type { MutexRun, MutexUse } from './member-messages.ts';
import { HostedMembers } from './members.ts';
import { loadMutex, MUTEX_TITLES, survivesCrashes } from './mutex-algorithms.ts';
import { type MutexSummary, MutexVisits, sharedNow } from './mutex-visits.ts';

export interface MutexOptions extends Omit<MutexRun, 'kind'> {
  /** Number of processes that host the members. */
  readonly processes: number;
}

/** Members that share one resource by an algorithm for mutual exclusion. */
export async function mutexKind({ processes, ...run }: MutexOptions): Promise<ClusterKind<MutexMembers>> {
  const survives = survivesCrashes(await loadMutex(run.algorithm));
  return {
    name: 'mutex',
    title: MUTEX_TITLES[run.algorithm],
    isDurable: false,
    controls: survives ? ['kill', 'pause', 'resume'] : ['pause', 'resume'],
    create: (context) => new MutexMembers(context, processes, { kind: 'mutex', ...run }, survives),
  };
}

const unfit = (text: string): SynodError => new SynodError('CLUSTER_KIND', text);

const networkNeeded = (): SynodError =>
  unfit('The algorithms for mutual exclusion need a network without faults; members can be paused, and some killed.');

/**
 * Members that request a resource at random intervals.
 * They can be paused, and killed if the algorithm tolerates crashes.
 */
export class MutexMembers extends HostedMembers {
  readonly #run: MutexRun;
  readonly #visits = new MutexVisits();
  readonly #survives: boolean;

  /** `survives`: whether the algorithm tolerates a crashed member. */
  constructor(context: ClusterContext, processes: number, run: MutexRun, survives: boolean) {
    super(context, processes, run);
    this.#run = run;
    this.#survives = survives;
  }

  override get info(): NodeInfo[] {
    return super.info.map((info) => ({ ...info, ...(info.up && { uses: this.#visits.of(info.node) }) }));
  }

  /** Stops the members and returns the summary. A process reports its last message count when it stops. */
  async conclude(): Promise<MutexSummary> {
    const now = sharedNow();
    await this.stop();
    return this.#visits.summary(now);
  }

  /** Starts all members before any of them requests the resource. */
  override async start(): Promise<void> {
    await super.start();
    const down = this.info.filter(({ up }) => !up);
    if (down.length > 0)
      throw new SynodError(
        'NODE_FAILED',
        `${down.map(({ node }) => node).join(', ')} did not start; start them again.`,
      );
    const urls = this.urls;
    await this.tellAll((node) => ({ act: 'share', node, urls }));
    await this.tellAll((node) => ({ act: 'begin', node }));
  }

  override async kill(node: string): Promise<void> {
    if (!this.#survives)
      throw unfit(
        `With ${this.#run.algorithm}, the others would wait for ${node} for ever; use --algorithm ricart-agrawala or token-ring.`,
      );
    await super.kill(node);
  }

  override async restart(node: string): Promise<void> {
    throw unfit(`${node} has lost what it knew and cannot come back; stop the cluster and start it again.`);
  }

  override async partition(): Promise<void> {
    throw networkNeeded();
  }

  override async disturb(): Promise<void> {
    throw networkNeeded();
  }

  override async skew(): Promise<void> {
    throw unfit('The algorithms for mutual exclusion use no clocks; members can be paused, and some killed.');
  }

  protected override used(node: string, use: MutexUse): void {
    this.#visits.add(node, use);
  }

  protected override sent(count: number): void {
    this.#visits.sent(count);
  }

  protected override lost(peer: string): void {
    this.#visits.end(peer);
    if (this.#survives) void this.tellAll((node) => ({ act: 'down', node, peer })).catch(() => {});
  }
}
