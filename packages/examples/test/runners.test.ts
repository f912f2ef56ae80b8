/** @module-tag exhaustive */

import { execFile } from 'node:child_process';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { CHROMIUM_OPTIONS } from '@synod/test-support/browser';
import { runInOwnProcess } from '@synod/test-support/command/synod';
import { expect, it, onTestFinished } from 'vitest';

const PACKAGE = fileURLToPath(new URL('..', import.meta.url));

/** Creates a folder with these files. It is inside this package, so that imports resolve. */
async function projectWith(files: Readonly<Record<string, string>>): Promise<string> {
  const folder = await mkdtemp(join(PACKAGE, 'mine-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  for (const [name, text] of Object.entries(files)) {
    await mkdir(join(folder, name, '..'), { recursive: true });
    await writeFile(join(folder, name), text);
  }
  return folder;
}

const runNode = (cwd: string, args: readonly string[], env = {}) =>
  new Promise((resolve) => {
    execFile(process.execPath, args, { cwd, env: { ...process.env, ...env } }, (error, out, err) =>
      resolve({ passed: !error, text: out + err }),
    );
  });

it.skipIf(!CHROMIUM_OPTIONS.executablePath && !process.env.CI)(
  'tests for Playwright pass on the ticket page, and fail on a planted bug',
  { tags: 'exhaustive' },
  async () => {
    // Playwright would compile the workspace's packages, because they are not below node_modules.
    const config = {
      workers: 1,
      outputDir: 'results',
      build: { external: ['**/dist/**'] },
      use: { launchOptions: CHROMIUM_OPTIONS },
    };
    const folder = await projectWith({ 'playwright.config.mjs': `export default ${JSON.stringify(config)};` });
    const tickets = join(PACKAGE, 'systems/tickets');
    const flags = ['--adapter', join(tickets, 'page-adapter.ts'), '--runner', 'playwright', '--coverage', 'refusals'];
    expect(
      await runInOwnProcess('generate', join(tickets, 'model.ts'), ...flags, '--out', join(folder, 'tickets.spec.ts')),
    ).toMatchObject({ code: 0 });
    const playwright = [join(PACKAGE, 'node_modules/@playwright/test/cli.js'), 'test', '-g', 'refusals: confirmed'];
    expect(await runNode(folder, playwright)).toEqual({ passed: true, text: expect.stringMatching(/\d passed/) });
    expect(await runNode(folder, playwright, { BUG: 'back-after-purchase' })).toEqual({
      passed: false,
      text: expect.stringContaining("state: expected 'confirmed'"),
    });
  },
);

it.each([
  ['as it is loaded', 'const { title } = document; const context = { title };'],
  ['as its machine starts', 'const context = () => ({ title: window.document.title });'],
])("tests for Node pass on a factory whose module needs the project's DOM %s", async (_, code) => {
  const folder = await projectWith({
    'node_modules/jsdom/index.js': "exports.JSDOM = class { window = { window: {}, document: { title: 'Shop' } }; };",
    'page.mjs': `import { createMachine } from 'xstate'; ${code}
      export const createPage = ({ id }) => createMachine({ id, context, on: { SHOW: { guard: 'mayShow' } } });`,
  });
  expect(
    await runInOwnProcess(
      'generate',
      join(folder, 'page.mjs'),
      '--runner',
      'node',
      '--out',
      join(folder, 'page.test.mjs'),
    ),
  ).toMatchObject({ code: 0 });
  expect(await runNode(folder, ['--test', 'page.test.mjs'])).toEqual({
    passed: true,
    text: expect.stringMatching(/pass [1-9]/),
  });
});
