import { randomInt } from 'node:crypto';
import { join, parse, relative, resolve } from 'node:path';
import { writeText } from '@synod/files/internal';
import { forTerminal } from '@synod/terminal/escape';
import { interruptible } from '@synod/terminal/interrupt';
import { EXIT, formatCount, type Output, shellQuote } from '@synod/terminal/output';
import { createProgressBar } from '@synod/terminal/progress';
import { type ExploreResult, explore } from '@synod/testgen';
import {
  type AnyAdapter,
  defaultAdapterRuns,
  type ExploreProgress,
  encodePropertyReplay,
  recordPropertyReplay,
  whyUnknown,
} from '@synod/testgen/internal';
import { withAdapter } from './adapter.ts';
import { describeExploreResult } from './describe.ts';
import type { PropertyCommandOptions } from './options.ts';
import { loadPropertySource, type PropertySource } from './source.ts';

const LARGEST_SEED = 2 ** 31;

/** Explores a machine at random and checks its properties. Returns the exit code. */
export async function runProperty(machine: string, options: PropertyCommandOptions, output: Output): Promise<number> {
  const seed = options.seed ?? randomInt(LARGEST_SEED);
  const source = await loadPropertySource(machine, seed, options);
  const { length, real = false, errors, path, adapter, deadline } = options;
  const runs = options.runs ?? (adapter === undefined ? 100 : defaultAdapterRuns(source.subject));
  output.remark(
    `${forTerminal(source.subject.machine.id, process.stderr)}: ${runs} runs of at most ${length} steps, seed ${seed}`,
  );
  const begun = performance.now();
  // Skip the checks of errors and persistence for a model of another system, which is never deployed, and for protocols: their
  // assertions reject events that no host would deliver, and hosts persist their durable fields instead of snapshots.
  const isApp = !source.isProtocol && adapter === undefined;
  const wanted = {
    ...{ runs, length, seed, real },
    errors: errors && isApp,
    roundTrip: options.roundTrip && isApp,
    ...(deadline !== undefined && { deadlineMs: deadline }),
    properties: source.properties,
    payloads: source.payloads,
    ...(path !== undefined && { path: String(path) }),
  };
  const explored = await interruptible((signal) => {
    const progress = createProgressBar(output, runs, 'runs');
    const onProgress = ({ runs: done, worlds, steps, shortening }: ExploreProgress) =>
      progress.update(
        done,
        shortening === undefined
          ? `${formatCount(worlds)} worlds, ${formatCount(steps)} steps`
          : `looking for a short run that violates "${shortening}"`,
      );
    const run = (loaded?: AnyAdapter) =>
      explore(source.subject, { ...wanted, ...(loaded && { adapter: loaded }) }, { signal, onProgress });
    return (adapter === undefined ? run() : withAdapter(adapter, run)).finally(progress.stop);
  });
  const wallSeconds = (performance.now() - begun) / 1_000;
  const replays = save(machine, source, explored, options, output);
  const failures = explored.failures.map((failure, at) => ({ ...failure, replay: replays[at] ?? null }));
  output.result(describeExploreResult(explored, wallSeconds), {
    machine: source.subject.machine.id,
    module: machine,
    ...explored,
    failure: explored.failure ?? null,
    replay: replays[0] ?? null,
    failures,
    wallSeconds,
  });
  if (explored.failure) return EXIT.failed;
  return explored.complete && whyUnknown(explored) === undefined ? EXIT.ok : EXIT.unknown;
}

/** Writes a replay file for each failure, and returns the paths. Files after the first get a numeric suffix. */
function save(
  module: string,
  { subject: { machine } }: PropertySource,
  { failures, seed }: ExploreResult,
  { save: wanted, real = false, role, properties, setup, adapter, deadline }: PropertyCommandOptions,
  output: Output,
): readonly string[] {
  if (wanted === false) return [];
  const first = resolve(
    typeof wanted === 'string' ? wanted : `synod-property-${safeFileName(machine.id)}-${seed}.json`,
  );
  const place = { ...(role !== undefined && { role }), ...(properties !== undefined && { properties }) };
  const about = { module, machine: machine.id, seed, real, ...place };
  return failures.map((failure, at) => {
    const { dir, name, ext } = parse(first);
    const path = at === 0 ? first : join(dir, `${name}-${at + 1}${ext}`);
    const system = failure.kind === 'adapter' && adapter !== undefined && { adapter };
    writeText(path, encodePropertyReplay(recordPropertyReplay({ ...about, ...system }, failure)));
    const shown = relative('', path);
    const flags = Object.entries({ setup, deadline }).map(([flag, value]) =>
      value === undefined ? '' : ` --${flag} ${shellQuote(String(value))}`,
    );
    output.remark(`Saved ${shown}. To replay it, run: synod replay ${shellQuote(shown)}${flags.join('')}`);
    return path;
  });
}

/** Replaces characters that are not safe in a file name. */
export const safeFileName = (id: string): string =>
  id.replaceAll(/[^A-Za-z0-9._-]+/g, '-').replaceAll(/^-+|-+$/g, '') || 'machine';
