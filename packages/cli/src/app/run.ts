import { join, parse } from 'node:path';
import { writeText } from '@synod/files/internal';
import { isSynodError } from '@synod/protocol';
import { parseSeeds } from '@synod/simulator/internal';
import { forTerminal } from '@synod/terminal/escape';
import { interruptible } from '@synod/terminal/interrupt';
import { usageError } from '@synod/terminal/options';
import { countWithNoun, EXIT, failureLine, type Output, paint, shellQuote, successLine } from '@synod/terminal/output';
import { createStatusLine } from '@synod/terminal/progress';
import { type AppOptions, type AppResult, searchMachine } from '@synod/testgen';
import {
  type AppFailure,
  describeAppCoverage,
  describeAppFailure,
  describePropertyExplanation,
  encodePropertyReplay,
  recordPropertyReplay,
} from '@synod/testgen/internal';
import { safeFileName } from '../property/run.ts';
import { loadAppSource } from './source.ts';

/** The options that a replay needs too, and those that only limit the search. */
const SETTINGS = ['crashes', 'drops', 'maxEvents', 'outside'] as const;
const LIMITS = ['maxValues', 'maxDepth', 'maxStates', 'maxSeconds', 'first'] as const;
const DEFAULT_SEEDS = '1..200';

interface AppCommandOptions extends Pick<AppOptions, (typeof SETTINGS | typeof LIMITS)[number]> {
  readonly properties?: string;
  readonly cases?: string;
  readonly setup?: string;
  readonly dom?: boolean;
  readonly seed?: number;
  readonly seeds?: string;
  readonly save?: string | boolean;
  readonly trace?: string | boolean;
}

const pick = <T extends object, K extends keyof T>(from: T, keys: readonly K[]) =>
  Object.fromEntries(Object.entries(from).filter(([key]) => keys.includes(key as K))) as Pick<T, K>;

/** Runs `synod check` or `synod sim` on an ordinary machine. Returns the exit code. */
export async function runAppCheck(
  module: string,
  command: string,
  flags: AppCommandOptions,
  output: Output,
): Promise<number> {
  if (typeof flags.trace === 'string') throw usageError('--trace does not apply to an ordinary machine; use --save.');
  if (flags.seed !== undefined && flags.seeds !== undefined) throw usageError('Give either --seed or --seeds.');
  const random = command === 'sim' && { seeds: parseSeeds(String(flags.seeds ?? flags.seed ?? DEFAULT_SEEDS)) };
  const {
    subject: { machine },
    options,
    ignoresCases,
  } = await loadAppSource(module, flags);
  if (ignoresCases)
    output.remark('The export "cases" is not used, because the module has several machines; add --cases MODULE#cases.');
  const begun = performance.now();
  const result = await interruptible((signal) => {
    const status = createStatusLine(output);
    const onProgress = (states: number) =>
      performance.now() - begun > 1_000 && status.update(countWithNoun(states, 'state'));
    return searchMachine(machine, {
      ...options,
      ...pick(flags, [...SETTINGS, ...LIMITS]),
      ...random,
      signal,
      onProgress,
    }).finally(status.stop);
  });
  const wallSeconds = (performance.now() - begun) / 1_000;
  const { save = true } = flags;
  const { dir, name, ext } = parse(
    typeof save === 'string' ? save : `synod-${command}-${safeFileName(machine.id)}.json`,
  );
  const failures = result.failures.map((failure, index) => {
    const path = join(dir, `${name}${index === 0 ? '' : `-${index + 1}`}${ext}`);
    return {
      ...failure,
      replay: save && saveFailure(path, { module, machine: machine.id }, failure, flags, output) ? path : null,
    };
  });
  output.result(describeResult({ ...result, failures }, flags), {
    machine: machine.id,
    module,
    ...result,
    failures,
    wallSeconds,
  });
  return { holds: EXIT.ok, violated: EXIT.failed, unknown: EXIT.unknown }[result.verdict];
}

/** Writes a replay file. Returns false if the run has values that a file cannot store. */
function saveFailure(
  path: string,
  origin: { module: string; machine: string },
  failure: AppFailure,
  flags: AppCommandOptions,
  output: Output,
): boolean {
  const about = { ...origin, ...pick(flags, ['properties', 'cases']), seed: failure.seed ?? 1, real: true };
  const file = recordPropertyReplay(about, { ...failure, input: failure.input, steps: [], foundIn: 0, path: '' });
  try {
    writeText(path, encodePropertyReplay({ ...file, run: failure.steps, settings: pick(flags, SETTINGS) }));
    return true;
  } catch (error) {
    if (!isSynodError(error, 'VALUE_UNWRITABLE')) throw error;
    output.remark(forTerminal(error.message, process.stderr));
    return false;
  }
}

function describeResult(
  result: Omit<AppResult, 'failures'> & {
    readonly failures: readonly (AppFailure & { readonly replay: string | null })[];
  },
  { trace, setup, dom }: AppCommandOptions,
): string {
  const dim = (line: string) => paint('dim', forTerminal(line), process.stdout);
  const globals = `${setup === undefined ? '' : ` --setup ${shellQuote(setup)}`}${dom ? ' --dom' : ''}`;
  return [
    ...describeAppCoverage(result).map(dim),
    ...forTerminal(result.properties).flatMap(
      ({ name, verdict }) => ({ holds: successLine(name), unknown: `? ${name}`, violated: [] })[verdict],
    ),
    ...forTerminal(result.gaps),
    ...result.failures.flatMap((failure) => {
      const [verdict = '', ...story] = forTerminal(describeAppFailure(failure));
      const replay = failure.replay && `synod replay ${shellQuote(failure.replay)}${globals}`;
      const next = replay ? [`  See it:  ${replay} --inspect`, `  Keep it: ${replay} --as-test race.test.ts`] : [];
      return [
        failureLine(verdict),
        ...(trace === false ? forTerminal(describePropertyExplanation(failure.property, failure)) : story),
        ...next.map(dim),
      ];
    }),
  ].join('\n');
}
