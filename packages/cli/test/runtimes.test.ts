/** @module-tag exhaustive */

import { delimiter, join } from 'node:path';
import { packTarball, ROOT, runInCleanShell } from '@synod/test-support/command/packed';
import { emptyDirectory } from '@synod/test-support/command/synod';
import { expect, it, onTestFinished, vi } from 'vitest';

/** Each tool, with the package in which its makers publish it. */
const TOOLS = [
  ['npm', 'npm@11'],
  ['pnpm', 'pnpm@12'],
  ['yarn', '@yarnpkg/cli-dist@4'],
  ['bun', 'bun@1'],
  ['deno', 'deno@2'],
];

it.each(TOOLS)("the README's snippets work with %s", { timeout: 900_000 }, async (tool, from) => {
  const folder = await emptyDirectory();
  onTestFinished(() => void vi.unstubAllEnvs());
  vi.stubEnv('npm_config_update_notifier', 'false');
  // Yarn does not read npm's settings.
  vi.stubEnv('YARN_NPM_REGISTRY_SERVER', (await runInCleanShell(folder, 'npm', 'config', 'get', 'registry')).trim());
  const tarball = await packTarball();
  await runInCleanShell(folder, 'npm', 'install', '--prefix', folder, '--no-audit', '--no-fund', from);
  vi.stubEnv('PATH', [join(folder, 'node_modules/.bin'), process.env.PATH].join(delimiter));
  const output = await runInCleanShell(ROOT, process.execPath, '.scripts/readme.mjs', tool, tarball);
  for (const step of ['app.ts', 'debug.ts', 'generate order.ts', 'run order.test.ts', 'check order.ts'])
    expect(output).toContain(step);
  expect(output).toContain(`The README's snippets work with ${tool}.`);
});
