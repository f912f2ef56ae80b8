import { stringLiteral } from '@synod/protocol/internal/values';
import type { TestCase } from '../steps/test-case.ts';

/** The test runners for which a file can be written. */
export type TestRunner = 'vitest' | 'playwright' | 'node' | 'jest';

/** The syntax of a test file for one runner. */
export interface RunnerSyntax {
  /** The module that exports `describe` and `it`. */
  readonly module: string;
  readonly describe: string;
  readonly it: string;
  /** The fixtures that a test passes to a custom adapter. */
  readonly fixtures?: string;
  /** Where a test states its timeout: in an object before its function, after the function, or in a call inside it. */
  readonly timeout: 'options' | 'last' | 'call';
}

const USUAL = { describe: 'describe', it: 'it', timeout: 'options' } as const;

export const RUNNER_SYNTAX: Readonly<Record<TestRunner, RunnerSyntax>> = {
  vitest: { ...USUAL, module: 'vitest' },
  node: { ...USUAL, module: 'node:test' },
  jest: { ...USUAL, module: '@jest/globals', timeout: 'last' },
  playwright: {
    module: '@playwright/test',
    describe: 'test.describe',
    it: 'test',
    fixtures: '{ page, context, request }',
    timeout: 'call',
  },
};

/** The time that a real system gets to start and stop, and for each step. */
const START_MS = 30_000;
const STEP_MS = 5_000;
/** A longer timeout would overflow `setTimeout`. */
const MAX_TIMEOUT_MS = 2 ** 31 - 1;

/** Returns the timeout of a test against a real system, whose adapter may wait in real time. */
export const timeoutOfTest = ({ steps }: Pick<TestCase, 'steps'>): number =>
  Math.min(
    MAX_TIMEOUT_MS,
    steps.reduce((sum, step) => sum + STEP_MS + ('wait' in step ? Math.ceil(step.wait) : 0), START_MS),
  );

/**
 * Formats a group with one test, which calls `play` with `args`.
 * It has a timeout, and gets fixtures, only with a custom adapter.
 */
export function formatTest(runner: RunnerSyntax, heading: string, title: string, args: string, ms?: number): string {
  const { describe, it, fixtures, timeout } = runner;
  const where = ms === undefined ? undefined : timeout;
  const taken = (where && fixtures) ?? '';
  return [
    `${describe}(${stringLiteral(heading)}, () => {\n`,
    `  ${it}(${stringLiteral(title)}, ${where === 'options' ? `{ timeout: ${ms} }, ` : ''}async (${taken}) => {\n`,
    where === 'call' ? `    test.setTimeout(${ms});\n` : '',
    `    await play(${args}${taken && `, { fixtures: ${taken} }`});\n`,
    `  }${where === 'last' ? `, ${ms}` : ''});\n});\n`,
  ].join('');
}

/** Formats a pending test, because most runners fail a file without tests. */
export function formatPendingTest({ it, module }: RunnerSyntax): string {
  const title = "'has no tests yet; the comments in this file say why'";
  return `import { ${it} } from '${module}';\n\n${it === 'test' ? `test.fixme(${title}, () => {})` : `it.todo(${title})`};\n`;
}
