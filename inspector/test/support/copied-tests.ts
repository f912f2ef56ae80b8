import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { TraceRecord } from '@synod/protocol';
import { expect, onTestFinished } from 'vitest';
import { replayTest } from '../../src/model/app/replay-test.ts';

export const INSPECTOR = fileURLToPath(new URL('../..', import.meta.url));

/** Creates a temporary project with the packages that the example app and its tests import. */
export async function appDirectory(): Promise<string> {
  const root = await mkdtemp(join(tmpdir(), 'synod-app-'));
  onTestFinished(() => rm(root, { recursive: true, force: true, maxRetries: 3 }));
  await mkdir(join(root, 'node_modules'));
  await writeFile(join(root, 'package.json'), '{ "type": "module" }');
  const link = (from: string, name: string) =>
    symlink(join(INSPECTOR, from, 'node_modules', name), join(root, 'node_modules', name));
  for (const name of ['xstate', '@xstate', 'react', 'react-dom', 'vite', '@vitejs']) await link('.', name);
  for (const name of ['@synod', 'vitest']) await link('..', name);
  return root;
}

/** Copies a test for every event of a run, and runs them all with Vitest in `directory`. Returns their code. */
export async function expectCopiedTestsToPass(records: readonly TraceRecord[], directory: string): Promise<string[]> {
  const tests = records.flatMap(({ type }, at) =>
    type === 'receive' || type === 'drop' ? [replayTest(records, at).code] : [],
  );
  for (const [at, code] of tests.entries()) await writeFile(join(directory, `${at}.test.ts`), code);
  const args = [
    join(INSPECTOR, '../node_modules/vitest/vitest.mjs'),
    'run',
    '--no-isolate',
    '--maxWorkers=1',
    '--silent',
  ];
  const [error, output] = await new Promise<[unknown, string]>((resolve) => {
    execFile(process.execPath, args, { cwd: directory, env: { NO_COLOR: '1' } }, (error, out) => resolve([error, out]));
  });
  expect(error).toBeNull();
  expect(output).toContain(`Tests  ${tests.length} passed`);
  return tests;
}
