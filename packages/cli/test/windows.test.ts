/** @module-tag slow */

// These tests run the branches for Windows on Linux. On Windows, `kill` gives a process no chance to clean up.
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import { fileURLToPath } from 'node:url';
import { ROOT } from '@synod/test-support/command/packed';
import { emptyDirectory, MAIN } from '@synod/test-support/command/synod';
import { pretendPlatform } from '@synod/test-support/platform';
import { saveMachineRun } from '@synod/workbench/saved-runs/save';
import { describe, expect, it, onTestFinished } from 'vitest';
import { commandLine } from '../src/generate/run.ts';

/** A supervised child keeps its platform, because it could not load modules otherwise. */
const AS_WINDOWS = `data:text/javascript,
  import { ChildProcess } from 'node:child_process';
  if (!process.env.SYNOD_SUPERVISED) Object.defineProperty(process, 'platform', { value: 'win32' });
  ChildProcess.prototype.kill = function () { return process.kill(this.pid, 'SIGKILL'); };`;

/** Starts Node in a process group of its own. `pressCtrlC` signals the whole group, as a console does. */
function startOnWindows(args: readonly string[], env = {}) {
  const options = { cwd: ROOT, detached: true, env: { ...process.env, NO_COLOR: '1', ...env } };
  const child = spawn(process.execPath, ['--import', AS_WINDOWS, ...args], options);
  const group = -(child.pid as number);
  onTestFinished(() => void (child.exitCode ?? child.signalCode ?? process.kill(group, 'SIGKILL')));
  const ended = Promise.all([once(child, 'exit'), text(child.stdout)]).then(([[code], out]) => ({ code, out }));
  return { child, ended, pressCtrlC: () => process.kill(group, 'SIGINT') };
}

/** The arguments of a script that calls `run` of the repository's scripts. */
const running = (name: string, args: readonly string[]) => [
  '--input-type=module',
  '--eval',
  `import { run } from './.scripts/run.mjs'; process.exit(await run('${name}', ${JSON.stringify(args)}, { tolerate: true }));`,
];

describe('on Windows, the scripts', () => {
  it('start npx by the script behind its batch file', async () => {
    const folder = join(await emptyDirectory(), 'Program Files');
    await mkdir(join(folder, 'node_modules/npm/bin'), { recursive: true });
    await writeFile(join(folder, 'node_modules/npm/bin/npx-cli.js'), 'console.log(process.argv.slice(2).join())');
    const { ended } = startOnWindows(running('npx', ['a & b', '!./c']), { PATH: folder });
    expect(await ended).toEqual({ code: 0, out: 'a & b,!./c\n' });
  });

  it("start the workspace's commands through the command interpreter", async () => {
    const { ended } = startOnWindows(running('tsc', ['--version']), { comspec: 'echo' });
    expect((await ended).out).toMatch(/ \/c .*tsc.*--version/);
  });

  it('let a command clean up after Ctrl-C', async () => {
    const slow = `process.on('SIGINT', () => setTimeout(() => process.exit(7), 200)); setInterval(() => {}, 1e3); console.error('up')`;
    const { child, ended, pressCtrlC } = startOnWindows(running('node', ['--eval', slow]));
    await once(child.stderr, 'data');
    pressCtrlC();
    expect((await ended).code).toBe(7);
  });
});

describe('on Windows, the command', () => {
  it('prints partial results after Ctrl-C', { tags: 'exhaustive' }, async () => {
    const machine = `${fileURLToPath(new URL('./fixtures/counter.mjs', import.meta.url))}#soundMachine`;
    const { child, ended, pressCtrlC } = startOnWindows([MAIN, 'property', machine, '--runs', '10000000']);
    let progress = '';
    child.stderr.on('data', (chunk) => (progress += chunk));
    await expect.poll(() => progress).toContain('of 10000000 runs');
    pressCtrlC();
    expect(await ended).toEqual({ code: 3, out: expect.stringContaining('stopped by Ctrl-C') });
  });

  it('gives a generated test the same header as elsewhere', () => {
    pretendPlatform('win32');
    expect(commandLine(['src\\order.ts'], [['--out', 'test\\order.test.ts']])).toBe(
      'synod generate src/order.ts --out test/order.test.ts',
    );
  });

  it('saves a run that finds its modules elsewhere', async () => {
    const file = join(await emptyDirectory(), 'run.json');
    const run = { command: 'check', module: 'src\\order.ts#order', properties: 'test\\rules.js', steps: [] };
    pretendPlatform('win32');
    saveMachineRun(file, 0, { ...run, broken: { message: '' } } as never, { options: {} } as never, undefined as never);
    expect(JSON.parse(await readFile(file, 'utf8'))).toMatchObject({
      module: 'src/order.ts#order',
      properties: 'test/rules.js',
    });
  });
});
