import { relative } from 'node:path';
import { beginWrite, writeText } from '@synod/files/internal';
import type { Specification } from '@synod/protocol';
import { stringLiteral } from '@synod/protocol/internal/values';
import { type SimulationResult, type SwarmResult, swarm, whyNothingChecked } from '@synod/simulator';
import {
  type Coverage,
  type SeedRange,
  type SpecificationReference,
  type SwarmProgress,
  swarmBy,
} from '@synod/simulator/internal';
import { forTerminal } from '@synod/terminal/escape';
import { interruptible } from '@synod/terminal/interrupt';
import { countWithNoun, type Output, paint } from '@synod/terminal/output';
import { createProgressBar, createStatusLine } from '@synod/terminal/progress';
import { countWarnings, type Verdict, verdictLine } from '../verdict.ts';
import { describeRunSize, describeSimulation, describeSwarm, describeSwarmProgress } from './describe.ts';
import { runSimulation, type SimOutcome } from './run.ts';
import { describeExplanation, describeStory } from './story.ts';
import type { SimTask } from './task.ts';

/** The checked options of the command line. */
export interface SimPlan {
  readonly specification: Specification;
  readonly reference: SpecificationReference;
  readonly seed: number;
  /** Run these seeds instead of a single one. */
  readonly seeds?: SeedRange;
  /** A number of threads, or the URL of a NATS server. */
  readonly workers: number | string;
  readonly shrink: boolean;
  /** Path of the replay file. True: use a default path if the run fails. False: write none. */
  readonly save: string | boolean;
  readonly trace?: string;
  readonly story: boolean;
  readonly options: Omit<SimTask['options'], 'seed'>;
}

/** Simulated seconds per unit of work. Ctrl-C waits until the current units are finished. */
const CHUNK_SECONDS = 60;

/** How one simulation has ended. */
export interface SimEnd {
  readonly verdict: Verdict;
  readonly warnings: number;
}

export async function runSingleSeed(plan: SimPlan, output: Output): Promise<SimEnd> {
  const { seed, options } = plan;
  return interruptible(async (signal) => {
    output.remark(`${headline(plan)}, seed ${seed}`);
    const begun = performance.now();
    const outcome = await simulateAndShrink(plan, seed, output, signal);
    const { result } = outcome;
    const story = plan.story ? outcome.story : undefined;
    const explanation = explanationOf(outcome);
    const about = { protocol: plan.specification.name, ...options, seed };
    if (!result) {
      const wallSeconds = (performance.now() - begun) / 1_000;
      const text = `seed ${seed}: stopped by Ctrl-C after ${wallSeconds.toFixed(1)} s, without a result.`;
      const nothing = { steps: null, simulatedSeconds: null, violations: [], wallSeconds, complete: false };
      output.result(`${text}\n${verdictLine('unknown', boundsOf(plan, 0, `seed ${seed}`))}`, {
        ...about,
        ...nothing,
        replay: null,
      });
      return { verdict: 'unknown', warnings: 0 };
    }
    const replay = save(plan, seed, outcome, output);
    const verdict = verdictOf(plan, result.violations.length > 0, result.coverage);
    const described = describeSimulation(result, verdict.reason);
    const text = story ? [describeStory(story), '', described] : [described, ...describeExplanation(explanation)];
    const more = { ...verdict, complete: true, replay: replay ?? null, ...(story && { story }) };
    text.push(verdictLine(verdict.verdict, boundsOf(plan, 1, `seed ${seed}`), countWarnings(result)));
    output.result(text.join('\n'), { ...about, ...result, ...more, ...(explanation && { explanation }) });
    return { verdict: verdict.verdict, warnings: countWarnings(result) };
  });
}

/** Runs a range of seeds. */
export async function runSwarm(plan: SimPlan, output: Output): Promise<SimEnd> {
  const { options, workers, seeds = { from: plan.seed, to: plan.seed } } = plan;
  const range = `${seeds.from}..${seeds.to}`;
  return interruptible(async (signal) => {
    const where = typeof workers === 'number' ? countWithNoun(workers, 'worker') : 'workers on NATS';
    output.remark(`${headline(plan)}, seeds ${range}, ${where}`);
    const result = await swarmOf(plan, seeds, output, signal);
    const first = result.failing[0]?.seed;
    const outcome =
      first === undefined || plan.save === false || signal.aborted
        ? undefined
        : await simulateAndShrink(plan, first, output, signal);
    const cause = outcome?.result?.violations[0]?.cause;
    if (cause) output.remark(`Cause in seed ${first}: ${forTerminal(cause)}`);
    const replay = first === undefined || !outcome ? undefined : save(plan, first, outcome, output);
    const violations = result.failing.flatMap(({ seed, violations }) => violations.map((each) => ({ seed, ...each })));
    const about = { protocol: plan.specification.name, ...options, seed: seeds.from, seeds };
    const verdict = verdictOf(plan, result.failing.length > 0, result.coverage, result.complete);
    const explanation = explanationOf(outcome)?.map((line, at) => (at === 0 ? `Seed ${first}: ${line}` : line));
    const last = verdictLine(verdict.verdict, boundsOf(plan, result.runs, `seeds ${range}`), countWarnings(result));
    output.result(
      [
        describeSwarm(result, range, result.complete ? verdict.reason : undefined),
        ...describeExplanation(explanation),
        last,
      ].join('\n'),
      {
        ...about,
        ...result,
        ...verdict,
        violations,
        replay: replay ?? null,
        ...(explanation && { explanation }),
      },
    );
    return { verdict: verdict.verdict, warnings: countWarnings(result) };
  });
}

/** The explanation of the run that is saved: the shrunk one, if there is one. */
function explanationOf({ story, replay }: SimOutcome = {}): readonly string[] | undefined {
  if (!replay?.explanation || !replay.after) return story?.explanation;
  return replay.explanation.toSpliced(1, 0, `This describes the shrunk run: ${describeRunSize(replay.after)}.`);
}

const boundsOf = ({ options }: SimPlan, runs: number, seeds: string): readonly string[] => [
  `${countWithNoun(runs, 'random run')} of ${options.seconds} s`,
  `simulation ${options.simulation}`,
  seeds,
];

/** Runs without a violation pass only if they are complete and have checked something. */
function verdictOf(
  plan: SimPlan,
  isViolated: boolean,
  coverage: Coverage,
  isComplete = true,
): { readonly verdict: Verdict; readonly reason?: string } {
  if (isViolated) return { verdict: 'violated' } as const;
  const reason = isComplete
    ? (whyNothingChecked(coverage) ?? whyPremisesLack(plan, coverage))
    : 'stopped before all seeds had run';
  return reason === undefined ? ({ verdict: 'passed' } as const) : ({ verdict: 'unknown', reason } as const);
}

/** The tests of a built-in protocol show that its properties apply, so a few runs need not show it again. */
function whyPremisesLack({ reference }: SimPlan, { premises }: Coverage): string | undefined {
  const names = Object.keys(premises).filter((name) => !premises[name]);
  if (names.length === 0 || reference.from !== undefined) return undefined;
  return `a property never applied, or reads a field that no node has had; correct it, run more seeds, or add to the specification: accept: [${names.sort().map(stringLiteral).join(', ')}]`;
}

async function swarmOf(plan: SimPlan, seeds: SeedRange, output: Output, signal: AbortSignal): Promise<SwarmResult> {
  const { reference, options, workers } = plan;
  const progress = createProgressBar(output, seeds.to - seeds.from + 1, 'runs');
  const shared = {
    seeds,
    chunk: Math.max(1, Math.round(CHUNK_SECONDS / (options.seconds ?? CHUNK_SECONDS))),
    onProgress: (now: SwarmProgress) => progress.update(now.runs, describeSwarmProgress(now)),
  };
  try {
    if (typeof workers === 'number') return await swarm(reference, { ...options, ...shared, workers, signal });
    const { distributeSeeds } = await import('../worker/spread.ts');
    return await swarmBy(shared, (shares, add) => distributeSeeds({ url: workers, signal, output }, plan, shares, add));
  } finally {
    progress.stop();
  }
}

function headline({ specification, options }: SimPlan): string {
  const { simulation, nodes, clients, seconds, mutant } = options;
  const mistake = mutant === undefined ? '' : `, mutant ${mutant}`;
  const size = `${nodes ?? 'a random number of'} nodes${clients === undefined ? '' : `, ${clients} clients`}`;
  return forTerminal(`${specification.title}, simulation ${simulation}${mistake}: ${size}, ${seconds} s`);
}

async function simulateAndShrink(
  plan: SimPlan,
  seed: number,
  output: Output,
  signal: AbortSignal,
): Promise<SimOutcome> {
  const { reference, options, shrink, save: wanted, trace, specification } = plan;
  const draft = trace === undefined ? undefined : beginWrite(trace, { replaces: 'trace' });
  const task: SimTask = {
    reference,
    options: { ...options, seed },
    shrink,
    story: plan.story,
    replay: wanted === false ? 'never' : wanted === true ? 'violation' : 'always',
    about: { protocol: specification.name, seed, ...options },
    ...(trace !== undefined && draft && { traceFile: { path: trace, draft: draft.path } }),
  };
  const status = createStatusLine(output);
  const running = runSimulation(task, {
    signal,
    onResult: ({ violations }: SimulationResult) => {
      if (violations.length > 0 && shrink && task.replay !== 'never')
        output.remark(
          paint('dim', `seed ${seed} violates ${forTerminal(violations[0]?.property)}; shrinking the run …`),
        );
    },
    onShrinking: (size) => {
      status.update(`${describeRunSize(size)} (${size.runs} runs)`);
    },
  });
  try {
    const outcome = await running;
    if (outcome.result) draft?.commit();
    return outcome;
  } finally {
    status.stop();
    draft?.discard();
  }
}

/** Writes the replay file. Returns its path. */
function save(plan: SimPlan, seed: number, { replay, result }: SimOutcome, output: Output): string | undefined {
  if (!replay) {
    if (result && result.violations.length > 0 && plan.save !== false)
      output.remark('Stopped before the replay file was written; use --no-shrink to write it immediately.');
    return undefined;
  }
  const path = typeof plan.save === 'string' ? plan.save : `synod-${plan.specification.name}-${seed}.json`;
  writeText(path, replay.text, { replaces: 'saved run' });
  const { before, after } = replay;
  if (before && after) output.remark(`Shrunk the run: ${describeRunSize(before)} → ${describeRunSize(after)}.`);
  const shown = relative('', path) || path;
  const module = plan.reference.from === undefined ? ` --module ${relative('', plan.reference.module)}` : '';
  output.remark(
    forTerminal(
      `Saved ${shown}. To replay it, run: synod replay ${shown}${module} (add --inspect to open the inspector, or --as-test FILE to keep it as a test)`,
    ),
  );
  return path;
}
