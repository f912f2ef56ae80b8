import { type NodeView, streamOf, upTo } from '@synod/protocol';
import { type RandomStream, seedOf } from '@synod/protocol/internal/values';
import { addWarning, isAccepted, type MajorityProgress, type ProtocolWarning } from '@synod/protocol/internal/verify';
import { SimCluster, type SimClusterOptions } from './cluster.ts';
import { PropertyMonitor } from './monitor.ts';
import type { SimNode } from './node.ts';
import type { ForkTrigger } from './observer.ts';
import type { SimulationPlan } from './options.ts';
import type { LinkCut } from './partition.ts';
import { micros, millis } from './time.ts';
import { assertionViolation, type Violation, warningViolation } from './violation.ts';

/** While a kind of event is rare, its n-th occurrence triggers a fork with probability `FORKS / √n`. */
const FORKS = { write: 0.4, message: 0.1, restart: 0.4 } as const;

/**
 * A kind of event counts as rare up to this fraction of all events. The first writes of each kind always count as
 * rare.
 */
const RARE_SHARE = 0.01;

/** Interval at which a fork is checked for progress, in milliseconds. */
const CHECK_MS = 50;

/** The share of forks that are repeated with a lasting fault. */
const LASTING_SHARE = 0.15;

/** Progress under a lasting fault counts only after this time, in which the nodes notice the fault. */
const NOTICE_MS = 1_000;

/** The interval between requests under a lasting fault. */
const REQUEST_MS = 500;

type Despite = NonNullable<MajorityProgress['despite']>;
type LastingFault = Despite['faults'][number] & Omit<Despite, 'faults'>;

type Failure = Omit<Violation, 'atMs'>;

/** Where forks add the transitions that they take and their warnings: to those of the run. */
interface RunFindings extends Pick<SimClusterOptions, 'covered'> {
  readonly warnings: ProtocolWarning[];
}

/** Checks that a connected majority makes progress, in copies of the cluster. The run itself is not affected. */
export class MajorityForks {
  /** Number of forks whose progress was checked. */
  count = 0;
  readonly #plan: SimulationPlan;
  readonly #progress: MajorityProgress;
  readonly #stream: RandomStream;
  readonly #countByKind = new Map<string, number>();
  readonly #findings: RunFindings;
  #events = 0;

  constructor(plan: SimulationPlan, progress: MajorityProgress, findings: RunFindings) {
    this.#findings = findings;
    this.#plan = plan;
    this.#progress = progress;
    this.#stream = streamOf(plan.seed, 'forks');
  }

  /** Counts an event, and decides whether to fork after it. */
  isDue(occasion: ForkTrigger, kind: string): boolean {
    const count = (this.#countByKind.get(kind) ?? 0) + 1;
    this.#countByKind.set(kind, count);
    if (this.#progress.forksAfter?.includes(kind)) return this.#stream.chance(1 / Math.sqrt(count));
    const isRare = count <= RARE_SHARE * ++this.#events + (occasion === 'write' ? 6 : 0);
    return isRare && this.#stream.chance(FORKS[occasion] / Math.sqrt(count));
  }

  /**
   * Runs one fork, whose majority includes the node `focus`.
   * If it fails, the run's trace continues with the fork, and the run's time moves to the fork's end.
   */
  check(
    cluster: SimCluster,
    tracing: Pick<SimClusterOptions, 'recorder' | 'guards'>,
    focus?: number,
  ): Failure | undefined {
    const seed = seedOf(this.#plan.seed, 'fork', String(cluster.events), String(this.count));
    for (const lasting of [undefined, ...this.#drawLastingFaults(seed)]) {
      const forkWith = (options: SimClusterOptions) =>
        new Fork(this.#plan, this.#progress, cluster, { ...options, ...this.#findings }, lasting);
      const fork = forkWith({ seed });
      const outcome = fork.run(focus);
      if (outcome === 'no majority') break;
      if (!lasting) this.count++;
      if (outcome === 'progress') continue;
      if (tracing.recorder) forkWith({ seed, ...tracing }).run(focus);
      cluster.now = fork.cluster.now;
      return outcome;
    }
    return undefined;
  }

  #drawLastingFaults(seed: number): readonly LastingFault[] {
    const { despite } = this.#progress;
    const stream = streamOf(seed, 'lasting');
    return despite?.faults.length && stream.chance(LASTING_SHARE)
      ? [{ ...despite, ...stream.pick(despite.faults) }]
      : [];
  }
}

/** A copy of the cluster without the messages in flight, and without the faults of the run. */
class Fork {
  readonly cluster: SimCluster;
  readonly #plan: SimulationPlan;
  readonly #progress: MajorityProgress;
  readonly #stream: RandomStream;
  readonly #lasting: LastingFault | undefined;
  #majority: readonly SimNode[];
  #monitor: PropertyMonitor | undefined;
  #failure: Failure | undefined;
  #operations = 0;

  constructor(
    plan: SimulationPlan,
    progress: MajorityProgress,
    original: SimCluster,
    { warnings, ...options }: SimClusterOptions & RunFindings,
    lasting: LastingFault | undefined,
  ) {
    this.#lasting = lasting;
    this.#plan = plan;
    this.#progress = progress;
    this.#stream = streamOf(options.seed, 'majority');
    const observer = {
      changed: (actor: number, view: NodeView, stepped: boolean) => this.#monitor?.update(actor, view, stepped),
      emitted: (_: string, { type }: { readonly type: string }) => {
        if (type === 'operation.returned') this.#operations++;
      },
      failed: (part: `${string}@${string}`, error: unknown) =>
        this.#fail(assertionViolation(part, error, plan.describeCause?.(error))),
      warned: (part: `${string}@${string}`, warning: ProtocolWarning) => {
        if (isAccepted(plan.configuration, warning)) return;
        addWarning(warnings, warning);
        if (plan.strict) this.#fail(warningViolation(part, warning));
      },
      fault: () => {},
    };
    const { latencyMs, syncMs } = lasting ?? {};
    const configuration = { ...plan.configuration, requests: this.#requestsFrom(millis(original.now)) };
    this.cluster = new SimCluster(configuration, plan.specification.roles, observer, {
      ...plan.conditions,
      ...(latencyMs && { network: { latency: { minMs: latencyMs, maxMs: latencyMs } } }),
      ...(syncMs && { disk: { syncMs: [syncMs, syncMs] } }),
      ...options,
    });
    this.cluster.copyFrom(original);
    this.#majority = this.cluster.movable;
  }

  run(focus: number | undefined): Failure | 'progress' | 'no majority' {
    const { cluster } = this;
    const { progress: healed } = this.#plan.configuration;
    const lasting = this.#lasting;
    const disturbed = lasting ? undefined : this.#progress.disturbed;
    if (!this.#progress.isMajority(this.#views(this.#majority))) return 'no majority';
    // Some forks keep all nodes. They are checked against `progress`, the condition for a healed cluster.
    const keepsAll = !lasting && healed !== undefined && !healed.whileDeaf && this.#stream.chance(0.2);
    if (!keepsAll) this.#reduceMajority(focus);
    const { about, withinMs, holds } = keepsAll ? healed : { ...this.#progress, ...lasting };
    const judged = keepsAll ? cluster.nodes : this.#majority;
    const others = cluster.movable.filter((node) => !this.#majority.includes(node));
    const disturbance = disturbed && others.length > 0 && this.#stream.chance(0.25) ? disturbed : undefined;
    const scene = this.#setUp(others, disturbance !== undefined);
    const views = cluster.actors.map((_, index) => cluster.view(index));
    this.#monitor = new PropertyMonitor(views, this.#plan.configuration.properties, (failure) => this.#fail(failure));
    const end = cluster.now + micros(withinMs);
    if (lasting) cluster.run(cluster.now + micros(NOTICE_MS));
    let before = this.#views(judged);
    while (!cluster.over && cluster.now < end) {
      cluster.run(cluster.now + micros(disturbance?.forMs ?? CHECK_MS));
      if (cluster.over) break;
      const now = this.#views(judged);
      const isSteady = disturbance?.isSteady(now, before) ?? true;
      if (isSteady && holds(now, before, this.#operations)) return 'progress';
      // The majority may be gone: a restart can lose an unsynced membership change, or a change may have completed.
      if (!this.#progress.isMajority(now)) return 'no majority';
      if (disturbance) [before, this.#operations] = [now, 0];
    }
    const message = `${about}: this did not come true within ${withinMs} ms.`;
    const failure = this.#failure ?? { property: about, kind: 'progress', message };
    return { ...failure, message: `${failure.message} ${scene}` };
  }

  #requestsFrom(startMs: number) {
    const request = this.#lasting?.request;
    if (!request) return [];
    const members = this.#plan.configuration.members.filter(({ stable }) => !stable);
    return upTo(Math.floor(this.#progress.withinMs / REQUEST_MS)).flatMap((turn) =>
      members.map(({ address: to }) => ({ ...request, to, atMs: startMs + turn * REQUEST_MS + 1 })),
    );
  }

  /** Shrinks the majority to a minimal one by removing nodes in random order. Never removes `focus`. */
  #reduceMajority(focus: number | undefined): void {
    for (const node of this.#stream.shuffle(this.#majority)) {
      const rest = this.#majority.filter((each) => each !== node);
      if (node.index !== focus && rest.length > 0 && this.#progress.isMajority(this.#views(rest)))
        this.#majority = rest;
    }
  }

  /**
   * Restarts some nodes of the majority. Stops the other nodes or, with `isDisturbed`, cuts some of their links.
   * Returns a description.
   */
  #setUp(others: readonly SimNode[], isDisturbed: boolean): string {
    const { cluster } = this;
    const restartChance = this.#stream.pick([0, 0.5, 1]);
    const restarted = this.#majority.filter(({ up }) => !up || this.#stream.chance(restartChance));
    const names = (nodes: readonly SimNode[]) => nodes.map(({ name }) => name).join(', ');
    const [cut, cutText] = this.#drawCut(new Set(others.map(({ index }) => index)));
    const { fullDisks, latencyMs, syncMs } = this.#lasting ?? {};
    const full = fullDisks
      ? this.#stream.shuffle(this.#majority).filter((_, at) => at === 0 || this.#stream.chance(0.3))
      : [];
    const scene = [
      `In a fork at ${Math.round(cluster.now / 1_000)} ms, the majority is ${names(this.#majority)}`,
      ...(restarted.length > 0 ? [`restarted: ${names(restarted)}`] : []),
      ...(others.length > 0 ? [`${isDisturbed ? cutText : 'down'}: ${names(others)}`] : []),
      ...(fullDisks ? [`with a full disk: ${names(full)}`] : []),
      ...(latencyMs ? [`each message takes ${latencyMs} ms`] : []),
      ...(syncMs ? [`each sync takes ${syncMs} ms`] : []),
    ].join('; ');
    cluster.note(this.#majority[0]?.name ?? '', 'FORK', `${scene}. All other faults end.`);
    if (isDisturbed) cluster.network.cut(cut);
    for (const node of [...restarted, ...(isDisturbed ? [] : others)]) node.crash('stopped for a fork');
    for (const node of [...restarted, ...(isDisturbed ? others : [])]) node.restart();
    for (const node of full) node.fill(1);
    return `${scene}.`;
  }

  /** Randomly chooses the links to cut in this fork. Links between two nodes of the majority are never cut. */
  #drawCut(others: ReadonlySet<number>): readonly [LinkCut, string] {
    const inside = new Set(this.#majority.map(({ index }) => index));
    const all = [...inside, ...others];
    const outer = all.flatMap((from) =>
      all.filter((to) => others.has(from) || others.has(to)).map((to) => `${from} ${to}`),
    );
    const some = new Set(outer.filter(() => this.#stream.chance(0.5)));
    return this.#stream.pick<readonly [LinkCut, string]>([
      [(from, to) => inside.has(from) && others.has(to), 'not hearing the majority'],
      [(from, to) => others.has(from) && inside.has(to), 'not heard by the majority'],
      [(from, to) => some.has(`${from} ${to}`), 'with some links cut'],
    ]);
  }

  #views(nodes: readonly SimNode[]): readonly NodeView[] {
    return nodes.flatMap(({ actors }) => actors.map(({ index }) => this.cluster.view(index)));
  }

  #fail(failure: Failure): void {
    this.#failure ??= failure;
    this.cluster.over = true;
  }
}
