import { drawHistory, judgeLinearizable } from '@synod/checker/history';
import type { Specification, TraceRecord } from '@synod/protocol';
import type { NetworkView } from '@synod/protocol/internal/define';
import {
  addWarning,
  isAccepted,
  isRefusal,
  LINEARIZABILITY,
  PropertyFields,
  type ProtocolWarning,
  withRoles,
} from '@synod/protocol/internal/verify';
import { checkOptions, withPatchedGlobals } from '@synod/statechart/internal';
import { Recorder } from '@synod/trace';
import { SimCluster } from './cluster.ts';
import { type Coverage, TransitionCounter } from './coverage.ts';
import { BUSIEST, type PartitionShape, type Schedule } from './faults.ts';
import { TurnController } from './fork/controller.ts';
import { HistoryRecorder } from './history.ts';
import { FaultInjector, faultableNodes } from './injector.ts';
import { MajorityForks } from './majority.ts';
import { PropertyMonitor, startOracles } from './monitor.ts';
import { isAtRest, networkViewOf } from './network-view.ts';
import type { ForkTrigger, SimObserver } from './observer.ts';
import {
  resolveSimulationPlan,
  SIMULATE_OPTIONS,
  type SimulateOptions,
  type SimulationPlan,
  WITHIN_SIMULATE,
} from './options.ts';
import type { SimulationResult } from './result.ts';
import { micros, millis } from './time.ts';
import { assertionViolation, type Violation, warningViolation } from './violation.ts';

/** The default time that a healed cluster has to make progress. */
const HEALED_MS = 10_000;

/** The history check is limited by states rather than time, so a seed has the same verdict on any computer. */
const BOUNDS = { maxSeconds: 3_600, explainSeconds: 3_600 };

/** The interval at which a healed cluster is checked for progress. */
const PROGRESS_CHECK_MS = 100;

/**
 * Runs a cluster in simulated time. In the first phase, faults occur and the safety properties must hold.
 * Then all faults heal, and the cluster must make progress. The run ends at the first violation.
 * @throws SynodError `SIMULATION_INVALID`, `SCHEDULE_INVALID`, `FAULT_UNKNOWN`, `PROPERTY_FAILED` or
 * `SIMULATION_STUCK`.
 */
export const simulate = (specification: Specification, options: SimulateOptions = {}): SimulationResult => {
  checkOptions('simulate', options, SIMULATE_OPTIONS, { within: WITHIN_SIMULATE });
  return simulatePlan(resolveSimulationPlan(specification, options), options);
};

/** Like `simulate`, for an existing plan. */
export function simulatePlan(
  plan: SimulationPlan,
  options: SimulateOptions,
  controller = controllerOf(options),
): SimulationResult {
  const started = performance.now();
  const execute = () => {
    const run = new SimulationRun(plan, options, controller);
    run.underFaults();
    run.healed();
    run.judgeHistory();
    return run.result(started);
  };
  return withRoles(plan.specification.roles, () => withPatchedGlobals(execute));
}

/** Creates the controller that executes a run's deviations, if it has any. */
const controllerOf = ({ deviations = [] }: SimulateOptions): TurnController | undefined =>
  deviations.length > 0 ? new TurnController(deviations, {}, () => 0) : undefined;

/** Returns the schedule. With `whileDeaf`, adds a one-way partition that begins after all other faults heal. */
function faultsOf({ schedule, seconds, configuration: { members, progress } }: SimulationPlan): Schedule {
  if (!progress?.whileDeaf) return schedule;
  const between: PartitionShape = { shape: 'oneWay', from: faultableNodes(members), to: [BUSIEST] };
  // Begin 1 ms after the healing, which would otherwise end this fault too.
  return [...schedule, { kind: 'partition', atMs: seconds * 1_000 + 1, forMs: progress.withinMs, between }];
}

class SimulationRun {
  readonly #plan: SimulationPlan;
  readonly #cluster: SimCluster;
  readonly #network: NetworkView;
  readonly #monitor: PropertyMonitor;
  readonly #injector: FaultInjector;
  readonly #history = new HistoryRecorder();
  readonly #counter: TransitionCounter;
  readonly #violations: Violation[] = [];
  readonly #warnings: ProtocolWarning[] = [];
  /** The first message that the runtime would refuse. The run goes on, and another violation takes its place. */
  #refusal: Violation | undefined;
  readonly #trace: TraceRecord[] | undefined;
  readonly #onEmit: SimulateOptions['onEmit'];
  readonly #forks: MajorityForks | undefined;
  #isHealed = false;
  #progressJudged = false;
  #historyJudged = false;

  constructor(plan: SimulationPlan, options: SimulateOptions, controller: TurnController | undefined) {
    this.#plan = plan;
    const { configuration, specification, seed } = plan;
    const roles = Object.entries(specification.roles).filter(([name]) =>
      configuration.members.some(({ role }) => role === name),
    );
    this.#counter = new TransitionCounter(Object.fromEntries(roles));
    const { trace } = options;
    const covered = options.coverage === false ? undefined : this.#counter.covered;
    this.#forks =
      configuration.majority && new MajorityForks(plan, configuration.majority, { covered, warnings: this.#warnings });
    this.#onEmit = options.onEmit;
    this.#trace = trace === true ? [] : undefined;
    const sink = typeof trace === 'function' ? trace : (record: TraceRecord) => void this.#trace?.push(record);
    this.#cluster = new SimCluster(configuration, specification.roles, this.#observer(), {
      seed,
      ...plan.conditions,
      recorder: trace ? new Recorder(sink, options.onChange) : undefined,
      guards: options.guards === true,
      covered,
      mayContinue: controller && ((cluster) => controller.mayContinue(cluster, configuration, plan.schedule)),
    });
    this.#network = networkViewOf(this.#cluster);
    this.#injector = new FaultInjector(this.#cluster, faultsOf(plan), configuration);
    this.#cluster.start();
    const views = this.#isRunning ? this.#cluster.actors.map((_, index) => this.#cluster.view(index)) : [];
    this.#monitor = new PropertyMonitor(
      views,
      configuration.properties,
      (violation) => this.#violated(violation),
      options.onReached,
      new PropertyFields(),
    );
    if (this.#isRunning) this.#monitor.check();
    this.#checkNetwork();
  }

  /** Runs the first phase: faults occur, and the safety properties must hold. */
  underFaults(): void {
    if (this.#isRunning) this.#cluster.run(micros(this.#plan.seconds * 1_000));
    this.#fork();
  }

  /** Runs the second phase: all faults heal, and the cluster must make progress. */
  healed(): void {
    if (!this.#isRunning) return;
    const { progress, majority } = this.#plan.configuration;
    this.#injector.heal();
    this.#checkNetwork();
    if (!this.#isRunning) return;
    const before = this.#history.returned;
    const healed = [...this.#monitor.views];
    this.#monitor.setGoal({
      name: progress?.about ?? 'progress',
      reached: (now) => progress?.holds(now, healed, this.#history.returned - before) ?? true,
    });
    // Start the time limit once all links have drained: messages may still be queued after a bandwidth fault ends.
    const end =
      Math.max(this.#cluster.now, this.#cluster.network.drainedAt()) + micros(progress?.withinMs ?? HEALED_MS);
    this.#isHealed = true;
    while (this.#isRunning && this.#cluster.now < end && !this.#hasProgressed()) {
      this.#cluster.run(Math.min(end, this.#cluster.now + micros(PROGRESS_CHECK_MS)));
    }
    if (this.#isRunning && isAtRest(this.#cluster)) this.#monitor.checkEnd(this.#network);
    if (!this.#isRunning) return;
    // Lost disks may have left no majority. The protocol guarantees no progress then.
    if (!this.#hasProgressed() && majority?.isMajority(this.#monitor.views) === false) return;
    const missing = this.#monitor.missing(this.#network);
    this.#progressJudged = progress !== undefined || this.#monitor.hasLiveness;
    const within = `within ${millis(end) - this.#plan.seconds * 1_000} ms of the healing of all ${progress?.whileDeaf ? 'other ' : ''}faults`;
    if (progress && !this.#monitor.goalReached) {
      this.#violated({
        property: progress.about,
        kind: 'progress',
        message: `${progress.about}: this did not come true ${within}.`,
      });
    }
    for (const { name, source, kind } of missing) {
      this.#violated({
        property: name,
        kind: kind === 'leadsTo' ? kind : 'eventually',
        message: `${name} (${source}) did not come true ${within}.`,
      });
    }
  }

  /** Checks the clients' history for linearizability. This is expensive, so it is done once, at the end. */
  judgeHistory(): void {
    const { object } = this.#plan.configuration;
    if (!object || !this.#isRunning) return;
    // The checker is imported, not passed in, because a swarm's worker threads cannot receive functions.
    const verdict = judgeLinearizable(object, this.#history.events, BOUNDS);
    this.#historyJudged = verdict.verdict !== 'unknown';
    if (verdict.verdict !== 'no') return;
    const { message, part } = verdict;
    this.#violated({ property: LINEARIZABILITY.name, kind: 'history', message, drawing: drawHistory(part) });
  }

  result(started: number): SimulationResult {
    const { seed, nodes, clients, schedule, configuration } = this.#plan;
    const { steps, events, now, network } = this.#cluster;
    return {
      seed,
      nodes,
      clients,
      schedule,
      ...(configuration.drawn && { drawn: configuration.drawn }),
      steps,
      events,
      messages: network.sent.reduce((sum, each) => sum + each, 0),
      simulatedSeconds: now / 1e6,
      wallSeconds: (performance.now() - started) / 1_000,
      violations: this.#violations.length > 0 || !this.#refusal ? this.#violations : [this.#refusal],
      ...(this.#warnings.length > 0 && { warnings: this.#warnings }),
      historyJudged: this.#historyJudged,
      coverage: this.#coverage(),
      ...(this.#trace ? { trace: this.#trace } : {}),
    };
  }

  #coverage(): Coverage {
    const { properties, oracles = [], object, accept = [] } = this.#plan.configuration;
    const { invoked, returned, failed } = this.#history;
    const { echoes, steps } = this.#cluster;
    const hasSafety =
      oracles.length > 0 || properties.some(({ kind }) => ['always', 'step', 'deadlock'].includes(kind));
    const isJudged = this.#historyJudged && returned > 0;
    return {
      transitions: this.#counter.transitions,
      sometimes: this.#monitor.sometimes,
      premises: Object.fromEntries(this.#monitor.premises.filter(([name]) => !accept.includes(name))),
      operations: { invoked, returned, failed },
      faults: {
        ...Object.fromEntries(this.#plan.asked.map((kind) => [kind, 0])),
        ...this.#injector.injected,
        ...(echoes && { 'echoed message': echoes.count }),
      },
      checks: {
        safety: Number(hasSafety && steps > 0),
        progress: Number(this.#progressJudged && steps > 0),
        forks: this.#forks?.count ?? 0,
        histories: Number(isJudged),
        unjudgedHistories: Number(object !== undefined && !isJudged && this.#violations.length === 0),
      },
    };
  }

  #forkAfter(occasion: ForkTrigger, kind: string, node: number): void {
    if (!this.#isHealed && this.#forks?.isDue(occasion, kind)) this.#fork(node);
  }

  #fork(focus?: number): void {
    const { recorder, guards } = this.#cluster;
    const failure = this.#isRunning ? this.#forks?.check(this.#cluster, { recorder, guards }, focus) : undefined;
    if (failure) this.#violated(failure);
  }

  #checkNetwork(): void {
    if (this.#isRunning) this.#monitor.checkNetwork(this.#network);
  }

  get #isRunning(): boolean {
    return !this.#cluster.over;
  }

  #hasProgressed(): boolean {
    return this.#monitor.goalReached && this.#monitor.missing(this.#network).length === 0;
  }

  #observer(): SimObserver {
    return {
      changed: (actor, view, stepped) => this.#monitor.update(actor, view, stepped),
      emitted: (actor, event) => {
        this.#onEmit?.(actor, event, millis(this.#cluster.now));
        if (this.#history.add(actor, event, this.#cluster.now) && this.#isHealed) this.#monitor.checkGoal();
      },
      failed: (part, error) => this.#violated(assertionViolation(part, error, this.#plan.describeCause?.(error))),
      warned: (part, warning) => {
        if (isAccepted(this.#plan.configuration, warning)) return;
        addWarning(this.#warnings, warning);
        if (isRefusal(warning))
          this.#refusal ??= { ...warningViolation(part, warning), atMs: millis(this.#cluster?.now ?? 0) };
        if (this.#plan.strict && this.#isRunning) this.#violated(warningViolation(part, warning));
      },
      settled: () => this.#checkNetwork(),
      stepped: startOracles(this.#plan.configuration.oracles ?? [], (violation) => this.#violated(violation)),
      occurred: this.#forks && ((occasion, kind, node) => this.#forkAfter(occasion, kind, node)),
      fault: (scheduled) => {
        const down = this.#forks && this.#cluster.nodes.filter(({ up }) => !up);
        this.#injector.dispatch(scheduled);
        const restarted = down?.find(({ up }) => up);
        if (restarted) this.#forkAfter('restart', `disk ${restarted.disk.replacements}`, restarted.index);
      },
    };
  }

  #violated(violation: Omit<Violation, 'atMs'>): void {
    const { now, nodes } = this.#cluster;
    const node = nodes.find(({ name }) => violation.part?.endsWith(`@${name}`)) ?? nodes[0];
    this.#cluster.note(node?.name ?? '', 'VIOLATION', violation.message);
    this.#violations.push({ ...violation, atMs: millis(now) });
    this.#cluster.over = true;
  }
}
