import { spawnSync } from 'node:child_process';
import { expect } from 'vitest';

/** Whether to skip the tests that need promtool. With `CI=true`, they fail instead. */
export const lacksPromtool = process.env.CI !== 'true' && !!spawnSync('promtool', ['--version']).error;

/** Users' alerts have this name, and Prometheus takes it. Only the linter objects. */
const KNOWN_COMPLAINT = "synod_entities_summary_up metric name should not include type 'summary'\n";

/** Has promtool check the format and the names of an endpoint's metrics. */
export function expectValidMetrics(text: string): void {
  expect(text, 'the endpoint has samples').toMatch(/^synod_/m);
  const { status, stdout, stderr, error } = spawnSync('promtool', ['check', 'metrics'], { input: text });
  const hasKnownName = /^synod_entities_summary_up/m.test(text);
  expect(`${error ?? `${stdout}${stderr}`}`).toBe(hasKnownName ? KNOWN_COMPLAINT : '');
  expect(status).toBe(hasKnownName ? 3 : 0);
}
