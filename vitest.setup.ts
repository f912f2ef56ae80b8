import fc from 'fast-check';
import { afterEach, beforeEach, expect, inject, vi } from 'vitest';
import { SEED } from './packages/test-support/src/few.ts';

fc.configureGlobal({ seed: SEED });

declare module 'vitest' {
  interface ProvidedContext {
    /** The time after which a part of CI starts no further test. */
    deadline?: number;
  }
}

beforeEach(({ skip }) => skip(vi.getRealSystemTime() > (inject('deadline') ?? Infinity), 'the time limit has passed'));

// The commands that tests run must not annotate Synod's own workflow.
delete process.env.GITHUB_ACTIONS;
delete process.env.GITHUB_STEP_SUMMARY;

// An embedded library must not print, so console output fails the test that caused it.
const methods = ['log', 'info', 'warn', 'error', 'debug'] as const;
const printed: string[] = [];

beforeEach(() => {
  printed.length = 0;
  for (const method of methods) {
    vi.spyOn(console, method).mockImplementation(
      (...args: unknown[]) => void printed.push(`console.${method}: ${args.join(' ')}`),
    );
  }
});

afterEach(() => {
  vi.restoreAllMocks();
  expect(printed, 'console output').toEqual([]);
});
