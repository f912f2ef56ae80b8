import { afterEach, beforeEach, expect, vi } from 'vitest';

// The commands that tests run must not annotate Synod's own workflow.
delete process.env.GITHUB_ACTIONS;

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
