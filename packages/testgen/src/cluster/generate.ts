import { type ActorStep, type ExploredRun, Explorer, type RunStep } from '@synod/checker/internal';
import { isSynodError, type Specification } from '@synod/protocol';
import { canonical } from '@synod/protocol/internal/values';
import { checkOptions } from '@synod/statechart/internal';
import { realTime } from '../values/real-time.ts';
import { type ClusterUnderTest, clusterOf, nodeCountOf } from './cluster.ts';
import { minimumSetCover } from './cover.ts';
import { dryRunCluster } from './dry-run.ts';
import type {
  ClusterTestOptions,
  ExploredModel,
  GeneratedCluster,
  ModelPass,
  ModelSelection,
  UnreachedTarget,
} from './generated.ts';
import {
  CLUSTER_TARGET_KINDS,
  type ClusterTarget,
  clusterTargets,
  sometimesTargetId,
  targetsCoveredBy,
} from './targets.ts';
import { type CandidateTrace, testsFromTraces } from './tests.ts';

/** Maximum states to explore from the end of a run when looking for further targets. */
const MAX_NEARBY_STATES = 4_000;

/**
 * Generates tests of several machines from the state graphs of their models. It selects the fewest candidate traces
 * that take each transition, deliver each message in each state where it can arrive, recover each durable field after a
 * crash, and satisfy each `sometimes` property. The result is deterministic.
 * @throws SynodError `MODEL_UNKNOWN`, `MODEL_SIZE`; `CLUSTER_SHARED_NODE` or `CLUSTER_SLOW_DISKS` for an explicitly
 * requested model; or an error of the checker.
 */
export function generateClusterTests(specification: Specification, options: ClusterTestOptions = {}): GeneratedCluster {
  checkOptions('generateClusterTests', options, 'models maxSteps maxWorlds');
  const generation = new Generation(specification, options);
  return generation.result([...generation.explore()]);
}

/** Like `generateClusterTests`, but yields to the event loop after each model. Returns undefined if `signal` aborts. */
export async function generateClusterTestsAsync(
  specification: Specification,
  options: ClusterTestOptions & {
    readonly signal?: AbortSignal;
    readonly onProgress?: (model: ExploredModel) => void;
  } = {},
): Promise<GeneratedCluster | undefined> {
  const generation = new Generation(specification, options);
  const models: ExploredModel[] = [];
  for (const model of generation.explore()) {
    models.push(model);
    options.onProgress?.(model);
    await realTime.nextTurn();
    if (options.signal?.aborted) return undefined;
  }
  return generation.result(models);
}

/** Lists all models, then each simulation at its minimum size (where clients get furthest) and at its default size. */
function allOf(specification: Specification): readonly ModelSelection[] {
  const { models, simulations } = specification;
  // Skip swarm simulations, which have no fixed configuration.
  const others = simulations.filter(({ name, swarm }) => !swarm && !models.some((model) => model.name === name));
  return [
    ...models.map(({ name }) => ({ name })),
    ...others.flatMap(({ name, nodes: { min } }) => [
      ...(min < nodeCountOf(specification, name, undefined) ? [{ name, nodes: min }] : []),
      { name },
    ]),
  ];
}

/** Error codes of models that cannot run as tests. */
const UNPLAYABLE: readonly string[] = ['CLUSTER_SHARED_NODE', 'CLUSTER_SLOW_DISKS'];

class Generation {
  readonly #specification: Specification;
  readonly #asked: ClusterTestOptions['models'];
  readonly #maxWorlds: number;
  readonly #maxSteps: number;
  readonly #targets = new Map<string, ClusterTarget>();
  readonly #covered = new Set<string>();
  /** Targets that the search found but the dry run could not reproduce. */
  readonly #lost = new Set<string>();
  /** The pairs of role and event type that were received. */
  readonly #received = new Set<string>();
  /** Roles that restarted. */
  readonly #restarted = new Set<string>();
  /** The reason for each model that cannot run as a test. */
  readonly #leftOut = new Map<string, string>();
  readonly #traces: CandidateTrace[] = [];

  constructor(specification: Specification, { models, maxWorlds = 50_000, maxSteps = 24 }: ClusterTestOptions) {
    this.#specification = specification;
    this.#asked = models;
    this.#maxWorlds = maxWorlds;
    this.#maxSteps = maxSteps;
  }

  /**
   * Explores each model with its timing assumptions.
   * If targets remain, explores it again with timers firing at any time.
   */
  *explore(): Generator<ExploredModel> {
    const { models, simulations } = this.#specification;
    for (const { name } of this.#asked ? [] : simulations)
      if (models.some((model) => model.name === name))
        this.#leftOut.set(name, 'A model has the same name as this simulation.');
    for (const asked of this.#asked ?? allOf(this.#specification)) {
      const cluster = this.#clusterOf(asked);
      if (!cluster) continue;
      const about = { model: asked.name, nodes: nodeCountOf(this.#specification, asked.name, asked.nodes) };
      for (const target of clusterTargets(cluster)) this.#targets.set(target.id, target);
      const { timerMayFire, ...free } = cluster.configuration;
      yield this.#search({ ...about, timing: timerMayFire ? 'assumed' : 'any' }, cluster);
      if (timerMayFire && this.#open.size > 0)
        yield this.#search({ ...about, timing: 'any' }, { ...cluster, configuration: free });
    }
  }

  /** A model that cannot run as a test is skipped and listed, unless the user has asked for it. */
  #clusterOf({ name, nodes }: ModelSelection): ClusterUnderTest | undefined {
    try {
      return clusterOf(this.#specification, name, nodes);
    } catch (error) {
      if (this.#asked || !isSynodError(error) || !UNPLAYABLE.includes(error.code)) throw error;
      if (!this.#leftOut.has(name)) this.#leftOut.set(name, error.message);
      return undefined;
    }
  }

  get #open(): ReadonlySet<string> {
    return new Set([...this.#targets.keys()].filter((id) => !this.#covered.has(id)));
  }

  #search(about: ModelPass, cluster: ClusterUnderTest): ExploredModel {
    const explorer = new Explorer(cluster.configuration, cluster.roles, {
      labelsOf: (step) => this.#labelsOf(step, cluster),
      labelOfProperty: sometimesTargetId,
    });
    const { runs, worlds, complete } = explorer.explore({ maxWorlds: this.#maxWorlds });
    const found = new Map(runs);
    const open = this.#open;
    const more = complete ? 0 : this.#searchOn(explorer, found, open);
    const model: ExploredModel = { ...about, worlds: worlds + more, complete };
    this.#trace(model, cluster, explorer, new Map([...found].filter(([label]) => open.has(label))));
    return model;
  }

  /**
   * Continues a truncated search from the end of each run that found a new target.
   * Returns the number of states visited.
   */
  #searchOn(explorer: Explorer, found: Map<string, ExploredRun>, wanted: ReadonlySet<string>): number {
    const isOpen = () => [...wanted].some((label) => !found.has(label));
    const queue = [...found.values()].sort((a, b) => b.steps.length - a.steps.length);
    let worlds = 0;
    for (let from = queue.shift(); from && isOpen() && worlds < this.#maxWorlds; from = queue.shift()) {
      const next = explorer.explore({ from, maxWorlds: MAX_NEARBY_STATES });
      worlds += next.worlds;
      const news = [...next.runs].filter(([label]) => !found.has(label));
      for (const [label, run] of news) found.set(label, run);
      // Explore from the newest runs first.
      queue.unshift(...news.map(([, run]) => run));
    }
    return worlds;
  }

  result(models: readonly ExploredModel[]): GeneratedCluster {
    const { chosen, atLeast } = minimumSetCover(this.#traces);
    const traces = this.#traces.filter((_, at) => chosen.includes(at));
    const all = [...this.#targets.values()];
    return {
      tests: testsFromTraces(traces, this.#targets),
      coverage: CLUSTER_TARGET_KINDS.map((kind) => {
        const those = all.filter((target) => target.kind === kind);
        return { kind, covered: those.filter(({ id }) => this.#covered.has(id)).length, total: those.length };
      }),
      unreached: all.filter(({ id }) => !this.#covered.has(id)).map((target) => this.#explain(target, models)),
      models,
      leftOut: [...this.#leftOut].map(([model, text]) => ({ model, text })),
      choice: { candidates: this.#traces.length, atLeast },
    };
  }

  #labelsOf(step: ActorStep, { roles }: ClusterUnderTest): readonly string[] {
    const type = step.message?.type ?? step.event?.type;
    if (type !== undefined) this.#received.add(`${step.role} ${type}`);
    if (step.survived) this.#restarted.add(step.role);
    return targetsCoveredBy(step, roles[step.role] as never).filter((id) => this.#targets.has(id));
  }

  /**
   * Builds traces for the targets that this model adds, farthest first,
   * and extends each trace to other uncovered targets.
   */
  #trace(model: ModelPass, cluster: ClusterUnderTest, explorer: Explorer, runs: Map<string, ExploredRun>): void {
    const open = new Set(runs.keys());
    const make = (run: readonly RunStep[]): CandidateTrace => {
      const script = dryRunCluster(cluster, run);
      const covers = new Set(script.covers.flat().filter((id) => this.#targets.has(id)));
      return { model, script, covers, weight: script.steps.length };
    };
    const farthest = [...runs].sort(([a, x], [b, y]) => y.steps.length - x.steps.length || (a < b ? -1 : 1));
    for (const [label, run] of farthest) {
      const short = make(run.steps);
      this.#keep(short);
      if (!short.covers.has(label)) this.#lost.add(label);
      if (!open.has(label)) continue;
      const long = short.script.repeated < run.steps.length ? short : make(this.#extend(explorer, run, short, open));
      this.#keep(long);
      for (const covered of long.covers) open.delete(covered);
    }
    for (const { covers } of this.#traces) for (const target of covers) this.#covered.add(target);
  }

  #keep(trace: CandidateTrace): void {
    if (trace.covers.size > 0 && trace.weight > 0) this.#traces.push(trace);
  }

  /** Extends a run repeatedly to the nearest uncovered target. */
  #extend(explorer: Explorer, run: ExploredRun, { covers }: CandidateTrace, open: ReadonlySet<string>) {
    const wanted = new Set([...open].filter((label) => !covers.has(label)));
    let longest = run;
    while (wanted.size > 0) {
      const maxSteps = this.#maxSteps - longest.steps.length;
      if (maxSteps <= 0) break;
      const { runs } = explorer.explore({ from: longest, wanted, first: true, maxWorlds: MAX_NEARBY_STATES, maxSteps });
      const [next] = [...runs].sort(([a], [b]) => (a < b ? -1 : 1));
      if (!next) break;
      const end = canonical(next[1].steps.at(-1));
      for (const [label, { steps }] of runs) if (canonical(steps.at(-1)) === end) wanted.delete(label);
      longest = next[1];
    }
    return longest.steps;
  }

  #explain(target: ClusterTarget, models: readonly ExploredModel[]): UnreachedTarget {
    const { id, kind, role, event } = target;
    if (this.#lost.has(id)) {
      const text = 'The way to it goes by a field that the model ignores, so that no machine takes it for certain.';
      return { target, reason: 'unrepeatable', text };
    }
    if (event !== undefined && !this.#received.has(`${role} ${event}`))
      return { target, reason: 'never-comes', text: `No ${event} comes to a ${role} in what was explored.` };
    if (kind === 'restarts' && !this.#restarted.has(role as string))
      return { target, reason: 'never-comes', text: `No ${role} starts again in what was explored.` };
    const cut = models.filter(({ complete }) => !complete);
    if (cut.length === 0) return { target, reason: 'dead', text: 'No schedule of what was explored comes to it.' };
    const where = [...new Set(cut.map(({ model, nodes }) => `${model} of ${nodes}`))].join(', ');
    return { target, reason: 'bound', text: `Not within the bounds of the search through ${where}.` };
  }
}
