/** @module-tag slow */

import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { lacksPostgres, startPostgres } from '@synod/test-support/postgres';
import { describe, expect, it, onTestFinished } from 'vitest';

const START = fileURLToPath(new URL('../start.mjs', import.meta.url));
const MODULES = fileURLToPath(new URL('../../../node_modules', import.meta.url));
const APPS = fileURLToPath(new URL('../apps', import.meta.url));

/** The output that shows that each app works. */
const SIGNS: Record<string, RegExp> = {
  agent: /serves http:\/\/127\.0\.0\.1:\d+/,
  nest: /serves http:\/\/127\.0\.0\.1:\d+\n/,
  nightly: /writes the report, with token \d+/,
  seats: /curl /,
  shop: /serves http:\/\/127\.0\.0\.1:\d+/,
  tabs: /http:\/\/(localhost|127\.0\.0\.1):\d+/,
};

const COMPILER = [
  ...[
    '--ignoreConfig',
    '--noEmit',
    '--strict',
    '--skipLibCheck',
    '--allowImportingTsExtensions',
    '--noUncheckedIndexedAccess',
  ],
  ...['--module', 'esnext', '--moduleResolution', 'bundler', '--target', 'es2023', '--jsx', 'react-jsx'],
  ...['--lib', 'es2023,esnext.disposable,dom,dom.iterable', '--types', 'node', '--typeRoots', join(MODULES, '@types')],
  ...['--checkers', '1'],
];

/** Returns the environment without Vitest's variables. */
function environment() {
  const { VITEST: _, NODE_ENV: __, NODE_OPTIONS: ___, ...env } = process.env;
  return { ...env, NO_COLOR: '1', DATABASE_URL: undefined, PORT: undefined };
}

/** Starts an app as its readme says, and waits until it prints `sign`. Sends SIGINT when the test ends. */
async function start(name: string, folder: string, sign: RegExp, databaseUrl?: string) {
  const env = { ...environment(), DATABASE_URL: databaseUrl };
  const child = spawn(process.execPath, [START, name], { cwd: folder, env, detached: true });
  onTestFinished(async () => {
    if (child.exitCode !== null) return;
    const ended = once(child, 'exit');
    process.kill(-(child.pid as number), 'SIGINT');
    const force = setTimeout(() => process.kill(-(child.pid as number), 'SIGKILL'), 10_000);
    await ended;
    clearTimeout(force);
  });
  let output = '';
  await new Promise<void>((resolve, reject) => {
    for (const stream of [child.stdout, child.stderr])
      stream.on('data', (chunk) => {
        output += chunk;
        if (sign.test(output)) resolve();
      });
    child.on('close', (code) => reject(new Error(`${name} ended with ${code} before ${sign} was seen:\n${output}`)));
  });
  return () => output;
}

/** Sends the readme's two requests, retrying until there is a leader. */
async function greetsEverywhere(cwd: string, printed: () => string) {
  const patient = { timeout: 120_000, interval: 500 };
  const ports = () => [...printed().matchAll(/serves http:\/\/127\.0\.0\.1:(\d+)\n/g)].map(([, port]) => `${port}`);
  await expect.poll(() => ports().length, patient).toBeGreaterThan(1);
  const [one = '', another = ''] = ports();
  const lines = (await readFile(join(APPS, 'nightly/README.md'), 'utf8')).match(/^curl .*/gm) ?? [];
  const script = lines.join('\n').replace('ANOTHER_PORT', another).replace('PORT', one);
  const greetings = () => promisify(execFile)('sh', ['-c', script], { cwd, env: { PATH: process.env.PATH } });
  await expect.poll(async () => (await greetings()).stdout, patient).toMatch(/hello to ann\n.*hello to ann\n/);
}

async function appFolder(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'synod-app-'));
  onTestFinished(() => rm(folder, { recursive: true, force: true, maxRetries: 20 }));
  return folder;
}

describe('an app, in an empty folder', { tags: 'exhaustive' }, () => {
  const withoutNest = Object.entries(SIGNS).filter(([name]) => name !== 'nest');

  it.for(withoutNest)('%s starts as its readme says, and type-checks', async ([name, sign], { skip }) => {
    skip(name === 'agent' && lacksPostgres);
    const folder = await appFolder();
    const printed = await start(name, folder, sign, name === 'agent' ? (await startPostgres()).url : undefined);
    if (name === 'nightly') await greetsEverywhere(folder, printed);
    const run = promisify(execFile);
    const options = { cwd: folder, env: environment() };
    const files = (await readdir(folder)).filter((file) => /\.tsx?$/.test(file));
    if (name === 'agent' || name === 'shop') files.push('page/main.tsx');
    if (name === 'shop') {
      const [, page = ''] = /serves (\S+)/.exec(printed()) ?? [];
      const [, dashboard = ''] = /dashboard is at (\S+)/.exec(printed()) ?? [];
      expect(await (await fetch(page)).text()).toMatch(/<script .*src="\/assets\//);
      expect((await fetch(new URL('/', dashboard))).ok).toBe(false);
      expect((await fetch(dashboard, { redirect: 'manual' })).status).toBe(303);
    }
    const { stdout, code } = await run(join(MODULES, '.bin/tsc'), [...COMPILER, ...files], options).catch(
      (error) => error,
    );
    expect([stdout, code]).toEqual(['', undefined]);
  });

  // Its `npm start` checks the types, with the app's own settings.
  it.skipIf(lacksPostgres)("nest starts, answers its readme's requests, and passes its Jest tests", async () => {
    const folder = await appFolder();
    const { url } = await startPostgres();
    const printed = await start('nest', folder, SIGNS.nest as RegExp, url);
    const [, port = ''] = /serves \S+:(\d+)/.exec(printed()) ?? [];
    const requests = (await readFile(join(folder, 'README.md'), 'utf8')).match(/^curl .*/gm) ?? [];
    const run = promisify(execFile);
    const script = requests.join('\n').replaceAll('PORT', port);
    const answers = await run('sh', ['-ec', script], { env: { PATH: process.env.PATH } });
    expect(answers.stdout).toContain('{"status":"paid","items":["tea"]}');
    // The running app must not fire the timers of the tests.
    const env = { ...environment(), DATABASE_URL: (await startPostgres()).url };
    const tests = await run('npm', ['test', '--silent', '--', '--json'], { cwd: folder, env });
    expect(JSON.parse(tests.stdout)).toMatchObject({ numPassedTests: 7, numFailedTests: 0 });
  });

  it.for(['order', 'react'])('%s names its replacement', async (name) => {
    const stderr = expect.stringContaining(`"shop" has replaced "${name}"`);
    await expect(promisify(execFile)(process.execPath, [START, name])).rejects.toMatchObject({ code: 2, stderr });
  });

  it('is never missing from this test', async () => {
    expect(await readdir(APPS)).toEqual(Object.keys(SIGNS));
  });
});
