import { layOutItems } from '@synod/protocol/internal/values';
import { checkOptions } from '@synod/statechart/internal';
import { headingOf, readPreviousFile } from '../previous/file.ts';
import { withoutMark } from '../steps/step.ts';
import type { TestCase, TestStep } from '../steps/test-case.ts';
import { withoutInternalIds } from '../targets/titles.ts';
import { CaseCredentials } from '../values/case-credentials.ts';
import { FileConstants } from '../values/constants.ts';
import { CredentialCode } from '../values/credential-code.ts';
import type { FileContents, OmittedTest } from './contents.ts';
import { finishFile } from './finish.ts';
import { coverageSummary, notesOnGaps, withHeader } from './header.ts';
import type { FileOptions } from './options.ts';
import { FilePreamble } from './preamble.ts';
import { formatPendingTest, formatTest, RUNNER_SYNTAX, timeoutOfTest } from './runners.ts';
import { TestSourceWriter } from './steps.ts';

export interface WrittenFile {
  readonly source: string;
  readonly leftOut: readonly OmittedTest[];
}

const OPTIONS = `adapter cases command empty file language model previous runner setup tsconfigs inVirtualTime
  isLocal module name needsDom recipe role standIns aliasedBy lacksGlobals oldXStateImports`;

/** Formats tests as a readable file for a test runner. The output is deterministic. */
export function writeTests(contents: FileContents, options: FileOptions): WrittenFile {
  checkOptions('writeTests', options, OPTIONS);
  const runner = RUNNER_SYNTAX[options.runner ?? 'vitest'];
  const credentials = credentialsOfSuite(contents, options.cases?.values);
  const calls = options.cases && new CredentialCode(credentials);
  const source = new TestSourceWriter(undefined, calls);
  const tests = contents.tests
    .map((test) => (options.adapter ? test : { ...test, steps: test.steps.map(withoutMark) }))
    .filter((test) => source.test(test.name, dataOf(test, source)).length > 0);
  const constants = new FileConstants(options.language !== 'javascript');
  const sharing = new TestSourceWriter(constants, calls);
  for (const test of tests) dataOf(test, sharing);
  constants.assignNames(readPreviousFile(options.previous, options.cases?.values).names);
  const data = tests.map((test) => dataOf(test, sharing));
  const declarations = [...constants.declarations.values()].map((text) => `${text}\n`);
  // Assets need mocks only if a test may expect their empty text.
  const hasEmpty = [...declarations, ...data].some((text) => text.includes("''"));
  // The helpers of omitted tests would be unused imports.
  for (const helper of source.helpers) if (!sharing.helpers.has(helper)) source.helpers.delete(helper);
  const preamble = new FilePreamble(hasEmpty ? options : { ...options, empty: [] }, source);
  const callee = options.cases && calls?.isUsed ? preamble.defineCredential({ cases: options.cases }) : 'credential';
  // In CommonJS, a test may have to wait for the credentials, which a constant cannot do.
  const waiting =
    callee === 'credential' ? undefined : new TestSourceWriter(undefined, new CredentialCode(credentials, callee));
  const blocks = tests.map((test, at) => {
    const args = `${preamble.use('adapter')}, ${waiting ? dataOf(test, waiting) : data[at]}`;
    const heading = credentials.title(headingOf(test.target));
    const name = credentials.title(test.name);
    return formatTest(runner, heading, name, args, options.adapter && timeoutOfTest(test));
  });
  const head = () => [
    preamble.format([runner.describe, runner.it], waiting ? [] : [...constants.types]),
    ...(waiting ? [] : declarations),
  ];
  const code = tests.length === 0 ? formatPendingTest(runner) : [...head(), ...blocks].join('\n');
  const covered = coverageSummary(contents.coverage) || 'nothing, since the machine has none of what was asked for';
  const gaps = notesOnGaps(contents, source, credentials).map((note) => credentials.title(withoutInternalIds(note)));
  const notes = [...(preamble.note ? [preamble.note] : []), ...gaps];
  return { source: finishFile(withHeader(code, options.command, covered, notes), options), leftOut: source.leftOut };
}

/** The credentials of the cases, as the tests and the failed runs of a generation use them. */
export const credentialsOfSuite = ({ tests, thrown }: FileContents, cases: unknown): CaseCredentials =>
  new CaseCredentials({ cases }, () => [
    ...tests.flatMap(({ input, start, steps }) => [{ input }, start, ...steps]),
    ...thrown.flatMap(({ input, stimuli }) => [{ input }, ...stimuli]),
  ]);

/** Formats the second argument of `play`. */
export function dataOf({ input, start = {}, steps }: Omit<TestCase, 'name'>, source: TestSourceWriter): string {
  const given = input === undefined ? '' : field('input', source.value(input, 'input', 6, 13));
  const first = candidateOf(start, source, true);
  const expected =
    source.constants?.use({ ...first, word: 'start', type: 'Expectation' }, 6, 13) ?? first.format(6, 13);
  const items = steps.map((step) => {
    const each = candidateOf(step, source, false);
    // A step of one line reads better in its place.
    if (!source.constants || !each.text.includes('\n')) return each.format(8, 8);
    return source.constants.use({ ...each, word: `${wordOf(step)} step`, type: 'TestStep' }, 8, 8);
  });
  const list = items.every((item) => !item.startsWith('{'))
    ? layOutItems('[', items, ']', 6, 12)
    : `[\n${items.map((item) => `        ${item},\n`).join('')}      ]`;
  return `{\n${given}${field('start', expected)}${field('steps', list)}    }`;
}

const candidateOf = (step: object, source: TestSourceWriter, isStart: boolean) => ({
  text: new TestSourceWriter(undefined, source.credentials).step(step, 0, 8, isStart),
  format: (indent: number, before: number) => source.step(step, indent, before, isStart),
});

function wordOf(step: TestStep): string {
  if ('send' in step) return step.send.type;
  if ('relay' in step) return step.event.type;
  if ('done' in step) return `${step.done} done`;
  if ('fail' in step) return `${step.fail} failed`;
  return 'wait' in step ? 'wait' : step.next;
}

const field = (key: string, text: string): string => (text === key ? `      ${key},\n` : `      ${key}: ${text},\n`);
