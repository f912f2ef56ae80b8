import { randomInt } from 'node:crypto';
import { relative, resolve } from 'node:path';
import { describeLoading } from '@synod/files/internal/modules';
import { forTerminal } from '@synod/terminal/escape';
import { interruptible } from '@synod/terminal/interrupt';
import { usageError } from '@synod/terminal/options';
import { countWithNoun, EXIT, formatCount, type Output, shellQuote } from '@synod/terminal/output';
import { createProgressBar } from '@synod/terminal/progress';
import { showModuleOutput } from '@synod/terminal/stdout';
import { type ExploreResult, explore } from '@synod/testgen';
import {
  type AnyAdapter,
  defaultAdapterRuns,
  type ExploreProgress,
  realTime,
  savedRunOf,
  shownRun,
  whyUnknown,
} from '@synod/testgen/internal';
import { notesOnCases } from '@synod/workbench/load/cases-file';
import { loadPropertySource, type PropertySource } from '@synod/workbench/load/property-source';
import { fileNameOf, saveMachineRun } from '@synod/workbench/saved-runs/save';
import { warnOfEffects } from '../generate/effects.ts';
import { loadStartingPoint } from '../generate/starting-point.ts';
import { VERDICT_EXIT, type Verdict, verdictLine } from '../verdict.ts';
import { withAdapter } from './adapter.ts';
import { blockedResult } from './blocked.ts';
import { describeExploreResult } from './describe.ts';
import { type LoopReporter, watchForLoops } from './loop-watch.ts';
import type { PropertyCommandOptions } from './options.ts';
import { type StrictResult, withSimulation } from './simulate.ts';

const LARGEST_SEED = 2 ** 31;

/** Explores a machine at random and checks its properties. Returns the exit code. */
export async function runProperty(machine: string, options: PropertyCommandOptions, output: Output): Promise<number> {
  const seed = options.seed ?? randomInt(LARGEST_SEED);
  const source = await loadPropertySource(machine, seed, options);
  warnOfEffects(source, output);
  for (const note of [...describeLoading(source.subjects.module), ...notesOnCases(source)])
    output.remark(forTerminal(note));
  const { length, real = false, errors, path, adapter, deadline } = options;
  const runs = options.runs ?? (adapter === undefined ? 100 : defaultAdapterRuns(source.subject, options.clients));
  output.remark(`${forTerminal(source.subject.machine.id)}: ${runs} runs of at most ${length} steps, seed ${seed}`);
  const begun = realTime.now();
  // Skip the checks of errors and persistence for a model of another system, which is never deployed, and for
  // protocols: their assertions reject events that no host would deliver, and hosts persist their durable fields
  // instead of snapshots.
  const isApp = !source.isProtocol && adapter === undefined;
  const wanted = {
    ...{ runs, length, seed, real },
    errors: errors && isApp,
    roundTrip: options.roundTrip && isApp,
    ...(deadline !== undefined && { deadlineMs: deadline }),
    ...(options.clients !== undefined && { clients: options.clients }),
    properties: source.properties,
    payloads: source.payloads,
    ...(await loadStartingPoint(options.from)),
    ...(path !== undefined && { path: String(path) }),
  };
  const simulates = wanted.errors && options.from === undefined;
  if (options.strict && !simulates)
    throw usageError('--strict does not apply to a protocol, or with --adapter, --from or --no-errors.');
  const context = { machine, source, options, output, begun };
  const explored = await interruptible(async (signal): Promise<StrictResult> => {
    const progress = createProgressBar(output, runs, 'runs');
    let latest: Partial<ExploreProgress> = {};
    const onProgress = (current: ExploreProgress) => {
      latest = current;
      const { runs: done, worlds, steps, shortening } = current;
      progress.update(
        done,
        shortening === undefined
          ? `${formatCount(worlds)} worlds, ${formatCount(steps)} steps`
          : `looking for a short run that violates "${shortening}"`,
      );
    };
    const onLoop: LoopReporter = (blocked, complete) => {
      progress.stop();
      const result = blockedResult(blocked, latest, { seed, first: path ?? 0, complete });
      return report(result, complete ? 'violated' : 'unknown', context);
    };
    const run = (loaded?: AnyAdapter) =>
      explore(source.subject, { ...wanted, ...(loaded && { adapter: loaded }) }, { signal, onProgress });
    const result = await (adapter === undefined
      ? run()
      : withAdapter(adapter, (loaded) => watchForLoops(loaded, onLoop, run))
    ).finally(progress.stop);
    return simulates && result.complete ? withSimulation(result, context, signal, output) : result;
  });
  await showModuleOutput();
  const isViolated = explored.failure !== undefined || explored.defects !== undefined;
  const verdict = isViolated ? 'violated' : explored.complete && !whyUnknown(explored) ? 'passed' : 'unknown';
  return report(explored, verdict, context);
}

interface ReportContext {
  readonly machine: string;
  readonly source: PropertySource;
  readonly options: PropertyCommandOptions;
  readonly output: Output;
  readonly begun: number;
}

/**
 * Saves the failures, and prints the result.
 * Returns the exit code. It is synchronous, because it also runs during an endless loop.
 */
function report(
  explored: StrictResult,
  verdict: Verdict,
  { machine, source, options, output, begun }: ReportContext,
): number {
  const { seed } = explored;
  const { length } = options;
  const wallSeconds = (realTime.now() - begun) / 1_000;
  const replays = save(machine, source, explored, options, output);
  const failures = explored.failures.map((failure, at) => ({ ...shownRun(failure), replay: replays[at] ?? null }));
  const bounds = [
    `${countWithNoun(explored.runs, 'random run')} of at most ${countWithNoun(length, 'step')}`,
    ...(options.clients ? [`${options.clients} clients`] : []),
    `seed ${seed}`,
  ];
  const last = verdictLine(verdict, bounds, explored.warnings?.length);
  output.result(`${describeExploreResult(explored, wallSeconds)}\n${last}`, {
    machine: source.subject.machine.id,
    module: machine,
    ...explored,
    failure: explored.failure ? shownRun(explored.failure) : null,
    replay: replays[0] ?? null,
    failures,
    wallSeconds,
  });
  return explored.strictFailure === undefined ? VERDICT_EXIT[verdict] : EXIT.failed;
}

/** Writes a replay file for each failure, and returns the paths. */
function save(
  module: string,
  source: PropertySource,
  { failures, seed }: ExploreResult,
  { save: wanted, real = false, role, properties, cases, setup, adapter, deadline }: PropertyCommandOptions,
  output: Output,
): readonly (string | null)[] {
  if (wanted === false) return [];
  const first = resolve(typeof wanted === 'string' ? wanted : `synod-property-${fileNameOf(source)}-${seed}.json`);
  const place = { ...(role && { role }), ...(properties && { properties }), ...(cases && { cases }) };
  const about = { command: 'property', module, machine: source.subject.machine.id, seed, real, ...place } as const;
  const checked = { machine: source.subject.machine, options: { cases: source.payloads.options ?? {} } };
  return failures.map((failure, at) => {
    const system = failure.kind === 'adapter' && adapter !== undefined && { adapter };
    const path = saveMachineRun(first, at, savedRunOf({ ...about, ...system }, failure), checked, output);
    if (path === null) return null;
    const shown = relative('', path);
    const flags = Object.entries({ setup, deadline }).map(([flag, value]) =>
      value === undefined ? '' : ` --${flag} ${shellQuote(String(value))}`,
    );
    output.remark(forTerminal(`Saved ${shown}. To replay it, run: synod replay ${shellQuote(shown)}${flags.join('')}`));
    return path;
  });
}
