import { parseSeeds } from '@synod/simulator/internal';
import { forTerminal } from '@synod/terminal/escape';
import { interruptible } from '@synod/terminal/interrupt';
import { usageError } from '@synod/terminal/options';
import { countWithNoun, failureLine, type Output, paint, shellQuote, successLine } from '@synod/terminal/output';
import { createStatusLine } from '@synod/terminal/progress';
import { type AppOptions, type AppResult, searchMachine } from '@synod/testgen';
import {
  type AppFailure,
  DEFAULT_RUN_LENGTH,
  DEFAULT_VALUES,
  describeAppCoverage,
  describeAppFailure,
  describePropertyExplanation,
  recordPropertyReplay,
} from '@synod/testgen/internal';
import { fileNameOf, saveMachineRun } from '../saved-runs/save.ts';
import { VERDICT_EXIT, verdictLine } from '../verdict.ts';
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
  const source = await loadAppSource(module, flags);
  const { machine } = source.subject;
  const options = { ...source.options, ...pick(flags, [...SETTINGS, ...LIMITS]), ...random };
  if (source.ignoresCases)
    output.remark('The export "cases" is not used, because the module has several machines; add --cases MODULE#cases.');
  const begun = performance.now();
  const result = await interruptible((signal) => {
    const status = createStatusLine(output);
    const onProgress = (states: number) =>
      performance.now() - begun > 1_000 && status.update(countWithNoun(states, 'state'));
    return searchMachine(machine, { ...options, signal, onProgress }).finally(status.stop);
  });
  const wallSeconds = (performance.now() - begun) / 1_000;
  const { save = true } = flags;
  const path = typeof save === 'string' ? save : `synod-${command}-${fileNameOf(source)}.json`;
  const about = { module, machine: machine.id, ...pick(flags, ['properties', 'cases']), real: true };
  const failures = result.failures.map((failure, index) => {
    const file = recordPropertyReplay(
      { ...about, seed: failure.seed ?? 1 },
      { ...failure, input: failure.input, steps: [], foundIn: 0, path: '' },
    );
    const run = { ...file, run: failure.steps, settings: pick(flags, SETTINGS) };
    return { ...failure, replay: save ? saveMachineRun(path, index, run, output) : null };
  });
  const text = `${describeResult({ ...result, failures }, flags)}\n${describeVerdict(result, options)}`;
  output.result(text, { machine: machine.id, module, ...result, failures, wallSeconds });
  return VERDICT_EXIT[result.verdict];
}

function describeVerdict({ verdict, runs, states, gaps }: AppResult, options: AppOptions): string {
  const { maxEvents, maxValues = DEFAULT_VALUES, maxDepth = DEFAULT_RUN_LENGTH } = options;
  return verdictLine(runs && verdict === 'holds' ? 'passed' : verdict, [
    runs
      ? `${countWithNoun(runs, 'random run')} of at most ${countWithNoun(maxDepth, 'step')}`
      : countWithNoun(states, 'state'),
    maxEvents !== undefined && `at most ${countWithNoun(maxEvents, 'event')} in a run`,
    `cases or up to ${countWithNoun(maxValues, 'sample')} for each value`,
    options.deploy && 'faults as listed above',
    gaps.length > 0 && `${countWithNoun(gaps.length, 'gap')}, listed above`,
  ]);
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
