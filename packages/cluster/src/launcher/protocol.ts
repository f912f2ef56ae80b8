import { randomBytes, randomUUID } from 'node:crypto';
import { mkdir, rm } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import type { JudgedProperty } from '@synod/inspector/internal';
import { type Member, nodeOf, type SimulationConfiguration, type Specification, SynodError } from '@synod/protocol';
import type { RecordedLine } from '@synod/protocol/internal/trace';
import { describeError } from '@synod/statechart/internal';
import { forTerminal } from '@synod/terminal/escape';
import type { ClusterContext, ClusterKind } from './managed-cluster.ts';
import type { NodeSetup, ProtocolNodeConfig, ProtocolRun } from './messages.ts';
import { sharedNow } from './mutex-visits.ts';
import type { NodeProcessEvents } from './node-process.ts';
import { ProcessCluster } from './process-cluster.ts';
import { NodeProcesses } from './processes.ts';
import { followSteps, logStep } from './step-log.ts';

/** A simulation that is to run in real processes. */
export interface ProtocolPlan {
  readonly specification: Specification;
  readonly configuration: SimulationConfiguration;
  readonly run: ProtocolRun;
  readonly judge: PropertyJudge;
}

/** The verdict on a property in a real run. */
export interface RunVerdict extends JudgedProperty {
  /** Set if the run cannot judge the property. The verdict is then `open`, and the message says why. */
  readonly isNotJudged?: true;
  /** For linearizability: the number of operations that the verdict covers. */
  readonly operations?: number;
}

/** Judges the properties of a run. Its methods return the verdicts that have changed. */
export interface PropertyJudge {
  readonly properties: readonly RunVerdict[];
  /** Takes the next record of the step log. */
  next(record: RecordedLine): readonly RunVerdict[];
  /** Judges the history so far, which costs too much to follow each record. */
  judgeHistory(): readonly RunVerdict[];
  giveUp(why: string): readonly RunVerdict[];
}

/** The pause after the history was judged: at least `ms`, and `factor` times as long as that took. */
const HISTORY_PAUSE = { ms: 250, factor: 10 } as const;

/** The input of a member whose node has been started `restarts` times before. */
export const memberInput = ({ input, changesOnRestart = [] }: Member, restarts: number) => ({
  ...input,
  ...(restarts > 0 && changesOnRestart[(restarts - 1) % changesOnRestart.length]),
});

/** The members of a simulation, with one process and one disk for each node. */
export const protocolKind = (plan: ProtocolPlan): ClusterKind<ProtocolCluster> => ({
  name: 'protocol',
  title: plan.specification.title,
  isDurable: false,
  keepsHistory: true,
  create: (context) => new ProtocolCluster(context, plan),
});

/** The nodes of a simulation's members, sorted by name. */
export const nodesOf = ({ members }: SimulationConfiguration): readonly string[] =>
  [...new Set(members.map(({ address }) => nodeOf(address)))].sort(new Intl.Collator('en', { numeric: true }).compare);

/** The time of a simulation's last request; undefined if it has none. */
export const lastRequestMs = ({ requests = [] }: SimulationConfiguration): number | undefined =>
  requests.length === 0 ? undefined : requests.reduce((last, { atMs }) => Math.max(last, atMs), 0);

/** The longest delay that `setTimeout` takes. */
const MAX_TIMER_MS = 2 ** 31 - 1;

/** Runs a simulation's members. Each run has new disks, because its workload starts from the beginning. */
export class ProtocolCluster extends ProcessCluster {
  protected readonly processes: ProtocolProcesses;
  readonly #plan: ProtocolPlan;
  readonly #disks: string;
  readonly #stopped = new AbortController();
  #judging: Promise<unknown> | undefined;
  #lastRequest: NodeJS.Timeout | undefined;
  remark: string | undefined;
  /** Called with each record of the step log. */
  onStep: ((record: RecordedLine) => void) | undefined;

  constructor(context: ClusterContext, plan: ProtocolPlan) {
    super(context);
    this.#plan = plan;
    this.#disks = join(context.directory, `disks-${randomUUID()}`);
    this.processes = new ProtocolProcesses({ ...context, directory: this.#disks }, plan);
  }

  get properties(): readonly JudgedProperty[] {
    return this.#plan.judge.properties;
  }

  /** Starts the members only when all nodes listen, so that none of their first messages is lost. */
  async start(): Promise<void> {
    await mkdir(dirname(this.processes.stepLog), { recursive: true });
    this.#judging = Promise.all([this.#judge(), this.#judgeHistory()]);
    await Promise.all(this.names.map((name) => this.processes.launch(name)));
    this.processes.origin = sharedNow();
    for (const name of this.names) this.#begin(name);
    this.#awaitLastRequest(this.processes.origin);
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
    this.#stopped.abort();
    clearTimeout(this.#lastRequest);
    await super.stop();
    await this.#judging;
    this.#show(this.#plan.judge.judgeHistory());
    await rm(this.#disks, { recursive: true, force: true });
  }

  async #judge(): Promise<void> {
    const { judge } = this.#plan;
    this.context.changed();
    try {
      for await (const record of followSteps(this.processes.stepLog, this.#stopped.signal)) {
        this.#show(judge.next(record));
        this.onStep?.(record);
      }
    } catch (error) {
      this.#show(judge.giveUp(describeError(error)));
    }
  }

  #awaitLastRequest(origin: number): void {
    const lastMs = lastRequestMs(this.#plan.configuration);
    if (lastMs === undefined || this.#stopped.signal.aborted) return;
    const leftMs = origin + lastMs - sharedNow();
    if (leftMs > 0) {
      this.#lastRequest = setTimeout(() => this.#awaitLastRequest(origin), Math.min(leftMs, MAX_TIMER_MS));
      return;
    }
    this.remark = 'requests have ended';
    this.context.tell("The simulation's requests have ended; the nodes run on.");
    this.context.changed();
  }

  async #judgeHistory(): Promise<void> {
    const { signal } = this.#stopped;
    while (this.#plan.configuration.object && !signal.aborted) {
      const begun = performance.now();
      this.#show(this.#plan.judge.judgeHistory());
      const pauseMs = Math.max(HISTORY_PAUSE.ms, HISTORY_PAUSE.factor * (performance.now() - begun));
      await sleep(pauseMs, undefined, { signal }).catch(() => {});
    }
  }

  #show(changed: readonly RunVerdict[]): void {
    if (changed.length > 0) this.context.changed();
    // Silence must mean that the properties hold, so the terminal also shows one that is no longer judged.
    for (const { name, verdict, message, isNotJudged } of forTerminal(changed))
      if (verdict === 'violated' || isNotJudged) this.context.tell(`Property "${name}": ${message}`);
  }

  #begin(name: string): void {
    const { origin } = this.processes;
    if (origin !== undefined) this.processes.node(name).tell({ type: 'begin', origin });
  }
}

class ProtocolProcesses extends NodeProcesses {
  readonly names: readonly string[];
  readonly stepLog = join(this.context.directory, '.steps', 'log');
  /** The time 0 of the run. */
  origin: number | undefined;
  readonly #run: ProtocolRun;
  readonly #runId = randomUUID();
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
    // A graceful restart is not reported as an exit.
    if (restarts > 0) this.#logDown(setup.node);
    return {
      ...setup,
      run: this.#run,
      runId: this.#runId,
      clusterKey: this.#clusterKey,
      restarts,
      stepLog: this.stepLog,
    };
  }

  #logDown(node: string): void {
    const at = this.origin === undefined ? 0 : sharedNow() - this.origin;
    logStep(this.stepLog, { type: 'crash', reason: 'the process has ended', node, seq: 0, at, clock: {} });
  }

  protected eventsOf(node: string): Omit<NodeProcessEvents, 'tells'> {
    return {
      exited: () => {
        this.#logDown(node);
        for (const name of this.names) this.node(name).tell({ type: 'down', node });
      },
    };
  }
}
