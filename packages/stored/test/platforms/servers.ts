import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { userInfo } from 'node:os';
import { createInterface } from 'node:readline';
import { freeLoopbackPort } from '@synod/cluster/postgres';
import { emptyDirectory } from '@synod/test-support/command/synod';
import { findProgram } from '@synod/test-support/program';
import { onTestFinished, type TestContext } from 'vitest';

// Each function starts a database on a loopback port until the end of the test, and returns its URL.

/** Resolves once the program has logged `ready`. */
async function start(program: string, args: string[], ready: string): Promise<void> {
  const child = spawn(program, args, { stdio: ['ignore', 'pipe', 'pipe'] });
  onTestFinished(async () => {
    if (child.kill('SIGKILL')) await once(child, 'exit');
  });
  const log: string[] = [];
  await new Promise<void>((resolve, reject) => {
    for (const stream of [child.stdout, child.stderr])
      createInterface(stream).on('line', (line) => {
        log.push(line);
        if (line.includes(ready)) resolve();
      });
    child.once('error', reject);
    child.once('close', () => reject(new Error(`${program} has ended:\n${log.slice(-20).join('\n')}`)));
  });
}

export async function startMongo(context: TestContext): Promise<string> {
  const program = findProgram(context, 'mongod', 'conda-forge: mongodb');
  const port = await freeLoopbackPort();
  const args = ['--dbpath', await emptyDirectory(), '--bind_ip', '127.0.0.1', '--port', `${port}`, '--nounixsocket'];
  await start(program, args, 'Waiting for connections');
  return `mongodb://127.0.0.1:${port}`;
}

/** The server has no accounts, so it needs no system tables. It cannot read or write files outside of its folder. */
export async function startMariaDb(context: TestContext): Promise<string> {
  const program = findProgram(context, 'mariadbd', 'Debian: apt-get install mariadb-server-core');
  const port = await freeLoopbackPort();
  const folder = await emptyDirectory();
  const files = [`--datadir=${folder}`, `--secure-file-priv=${folder}`, `--socket=${folder}/socket`];
  const access = [`--user=${userInfo().username}`, '--skip-grant-tables', '--bind-address=127.0.0.1', `--port=${port}`];
  await start(program, ['--no-defaults', ...files, ...access, '--innodb-log-file-size=8M'], 'ready for connections');
  return `mysql://root@127.0.0.1:${port}`;
}

export async function startRedis(context: TestContext): Promise<string> {
  const program = findProgram(context, 'redis-server');
  const port = await freeLoopbackPort();
  const args = ['--dir', await emptyDirectory(), '--bind', '127.0.0.1', '--port', `${port}`, '--save', ''];
  await start(program, args, 'Ready to accept connections');
  return `redis://127.0.0.1:${port}`;
}
