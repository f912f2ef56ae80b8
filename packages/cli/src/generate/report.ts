import { asWritten } from '@synod/files/internal/modules';
import { redactThrown, SecretPolicy } from '@synod/protocol/internal/secrets';
import { forTerminal } from '@synod/terminal/escape';
import { countWithNoun, formatCount, formatTable, paint } from '@synod/terminal/output';
import type { GeneratedSuite, PayloadOptions } from '@synod/testgen';
import {
  credentialsOfSuite,
  DEFAULT_BOUNDS,
  type FailingTest,
  type JudgedError,
  payloadsThatThrow,
  remarksOnSecrets,
  splitInput,
  type UncoveredTarget,
  type WrittenFile,
  withoutInternalIds,
} from '@synod/testgen/internal';
import type { MachineSource } from '@synod/workbench/load/machine-source';
import { type BehaviourReport, describeChanges } from './changes.ts';
import { describeThrown, inventedIn } from './errors.ts';
import type { GenerateCommandOptions } from './options.ts';

/** Maximum number of uncovered targets in a summary. The generated file and --json list all of them. */
const MOST_SHOWN = 15;

interface JudgedSuite extends GeneratedSuite {
  readonly thrown: readonly JudgedError[];
}

export interface GenerateReport {
  readonly machine: string;
  readonly source: MachineSource;
  readonly generated: JudgedSuite;
  readonly written: WrittenFile;
  readonly failing: readonly FailingTest[];
  readonly file?: string;
  /** Whether the content of the file changes. */
  readonly changed: boolean;
  /** Undefined if there was no file to compare with. */
  readonly behaviour: BehaviourReport | undefined;
  /** The lines on fallen coverage, or on a missing record. */
  readonly ofRecord: readonly string[];
}

/** Hides the credentials of the cases in the texts of a report. `remarks` names the secrets that the tests keep. */
export function withoutCredentials(
  generated: JudgedSuite,
  failing: readonly FailingTest[],
  cases: PayloadOptions,
): Pick<GenerateReport, 'generated' | 'failing'> & { readonly remarks: readonly string[] } {
  const credentials = credentialsOfSuite(generated, cases);
  return {
    remarks: remarksOnSecrets(
      generated.tests.flatMap(({ input, steps }) => credentials.inClear(steps, splitInput(input).from)),
    ),
    generated: {
      ...generated,
      tests: generated.tests.map((test) => ({ ...test, name: credentials.title(test.name) })),
      unreached: generated.unreached.map(({ target, reason, ...rest }) => ({
        ...rest,
        target: { ...target, title: credentials.title(target.title) },
        reason: credentials.title(reason),
      })),
      thrown: generated.thrown.map((each) => ({
        ...each,
        error: redactThrown(each.error, SecretPolicy.of(), credentials.copies) as typeof each.error,
        ...(each.guess !== undefined && { guess: credentials.message(each.guess) }),
      })),
    },
    failing: failing.map((each) => ({
      ...each,
      test: credentials.title(each.test),
      difference: credentials.message(each.difference),
    })),
  };
}

/** The summary as text: coverage, uncovered targets with reasons, and whether the file was written. */
export function formatGenerateReport(
  { source, generated, written, failing, file, changed, behaviour, ofRecord }: GenerateReport,
  options: GenerateCommandOptions,
): string {
  const { tests, coverage, unreached, thrown, worlds, steps } = generated;
  const rows = coverage
    .filter(({ total }) => total > 0)
    .map(({ kind, covered, total }) =>
      // The orders of steps have no end, so there is no total.
      kind === 'history'
        ? [kind, `${covered}`, '']
        : [kind, `${covered}/${total}`, `${((100 * covered) / total).toFixed(covered === total ? 0 : 1)} %`],
    );
  const taken = tests.reduce((sum, test) => sum + test.steps.length, 0);
  const errors = thrown.filter(({ guess }) => guess === undefined);
  const guesses = thrown.filter(({ guess }) => guess !== undefined);
  const lines = [
    `${countWithNoun(tests.length, 'test')} with ${countWithNoun(taken, 'step')}, found in ${countWithNoun(worlds, 'world')} and ${countWithNoun(steps, 'explored step')}${ended(generated, options)}`,
    ...(rows.length > 0 ? [formatTable(rows, ([, covered = '']) => (isWhole(covered) ? 'green' : 'yellow'))] : []),
    ...uncoveredTargetLines(
      // Unreachable targets come first: they do not depend on the bounds of the search.
      oncePerPlace(unreached)
        .toSorted((a, b) => Number(b.code === 'dead') - Number(a.code === 'dead'))
        .map(({ kinds, title, code, reason }) => [
          code === 'dead',
          withoutInternalIds(`${kinds.join(', ')}: ${title}: ${reason}`),
        ]),
    ),
    ...describeThrown(source, errors).map((text) => `${paint('red', 'throws', process.stdout)} ${forTerminal(text)}`),
    ...describeThrown(source, guesses).map(
      (text) => `${paint('yellow', 'warning', process.stdout)} ${forTerminal(text)}`,
    ),
    ...payloadsThatThrow(source.payloads).map(
      (name) =>
        `${paint('yellow', 'left out', process.stdout)} a value of ${forTerminal(withoutInternalIds(name))} on which a guard or assignment throws; synod check shows it`,
    ),
    ...failingOf(failing),
    ...forTerminal(written.leftOut).map(
      ({ name, unwritable }) =>
        `${paint('yellow', 'not written', process.stdout)} ${name}: ${unwritable.map(({ place, what }) => `${place} is ${what}`).join(', ')}; use plain data in the cases`,
    ),
  ];
  return [
    ...lines,
    ...describeChanges(behaviour),
    ...ofRecord,
    ...describeFileChange(file, changed, options.check === true),
  ].join('\n');
}

/**
 * Describes only the first test that fails on the unmutated machine, because the others usually have the same cause.
 */
const failingOf = (failing: readonly FailingTest[]): readonly string[] =>
  failing
    .slice(0, 1)
    .flatMap(({ test, difference }) => [
      `${paint('red', 'fails', process.stdout)} ${forTerminal(test)}: ${forTerminal(difference)}`,
      `The machine itself fails ${countWithNoun(failing.length, 'test')}. It keeps state where tests cannot reset it, such as in its module or in private fields; keep that as data in the context.`,
    ]);

/** Merges uncovered targets that have the same transition and reason. */
function oncePerPlace(unreached: readonly UncoveredTarget[]) {
  const places = new Map<string, Pick<UncoveredTarget, 'code' | 'reason'> & { kinds: string[]; title: string }>();
  for (const { target, code, reason } of unreached) {
    const { kind, title } = target;
    const at = 'transition' in target ? `${target.actor}|${target.transition}` : target.id;
    const known = places.get(`${at}\n${reason}`);
    if (!known) places.set(`${at}\n${reason}`, { kinds: [kind], title, code, reason });
    else if (!known.kinds.includes(kind)) known.kinds.push(kind);
  }
  return [...places.values()];
}

/** Reports whether the file was written. */
export function describeFileChange(file: string | undefined, changed: boolean, check: boolean): readonly string[] {
  if (file === undefined) return [];
  if (!changed) return [`${forTerminal(file)} is up to date.`];
  return forTerminal([
    check ? `${file} is out of date; run the command without --check to update it.` : `Wrote ${file}.`,
  ]);
}

const isWhole = (fraction: string): boolean => {
  const [covered, total = covered] = fraction.split('/');
  return covered === total;
};

/** Says why the search ended, and which option extends it. */
const ended = ({ ended, worlds: reached }: GeneratedSuite, options: GenerateCommandOptions): string => {
  const { maxWorlds, maxDepth, patience, maxSeconds: seconds = 0 } = options;
  const worlds = maxWorlds ?? DEFAULT_BOUNDS.worlds;
  const depth = maxDepth ?? DEFAULT_BOUNDS.depth;
  const idle = patience ?? DEFAULT_BOUNDS.patience;
  return {
    covered: '',
    exhausted: '; everything was explored',
    clock: '; a guard may depend on the clock, and only some times were tried',
    worlds: `; stopped at ${formatCount(worlds)} worlds: --max-worlds ${10 * worlds} explores more`,
    depth: `; stopped at ${formatCount(depth)} steps from the start: --max-depth ${10 * depth} goes further`,
    patience: `; stopped after ${formatCount(idle)} worlds without new coverage: --patience ${10 * idle} searches longer`,
    work: `; stopped at the limit on work: --max-worlds ${Math.max(worlds, 2 * reached)} explores more`,
    time: `; stopped after ${seconds} s: --max-seconds ${10 * seconds} searches longer, and --max-worlds ${reached} instead gives the same file in every run`,
    slow: '; some steps of the machine took too long and were skipped: give smaller values with --cases, or allow more time with --max-seconds',
    aborted: '; stopped by Ctrl-C',
  }[ended];
};

/** The uncovered targets as lines, up to the limit of a summary. */
export function uncoveredTargetLines(all: readonly (readonly [isDead: boolean, text: string])[]): readonly string[] {
  const lines = all
    .slice(0, MOST_SHOWN)
    .map(
      ([isDead, text]) =>
        `${paint(isDead ? 'red' : 'yellow', isDead ? 'dead' : 'not covered', process.stdout)} ${forTerminal(asWritten(text))}`,
    );
  const more = all.length - lines.length;
  return more > 0 ? [...lines, `and ${formatCount(more)} more; --json lists all`] : lines;
}

/** The result as JSON. */
export function generateReportToJson({
  machine,
  source,
  generated,
  written,
  failing,
  file,
  changed,
  behaviour,
  ofRecord,
}: GenerateReport): unknown {
  const { tests, coverage, unreached, thrown, worlds, steps, ended } = generated;
  return {
    machine,
    ...(file !== undefined && { file, changed }),
    ...(behaviour && { behaviour }),
    ...(ofRecord.length > 0 && { notes: ofRecord }),
    ended,
    worlds,
    steps,
    coverage: Object.fromEntries(coverage.map(({ kind, covered, total }) => [kind, { covered, total }])),
    tests: tests.map(({ name, target, also, steps }) => ({
      name,
      target: target.id,
      also: also.map(({ id }) => id),
      steps: steps.length,
    })),
    unreached: unreached.map(({ target, code, reason }) => ({
      kind: target.kind,
      id: target.id,
      title: target.title,
      code,
      reason,
    })),
    thrown: thrown.map((each) => ({
      code: each.error.code,
      message: each.error.message,
      invented: inventedIn(source, each),
      ...(each.guess !== undefined && { guess: each.guess }),
    })),
    failing,
    leftOut: written.leftOut,
    ...(file === undefined && { source: written.source }),
  };
}
