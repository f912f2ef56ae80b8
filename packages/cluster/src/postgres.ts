// A temporary PostgreSQL server for tests, torture runs and benchmarks.

import { type ChildProcess, execFile, execFileSync, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { chownSync, existsSync, mkdtempSync, readdirSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { rm } from 'node:fs/promises';
import { type AddressInfo, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { createInterface } from 'node:readline';
import { setTimeout } from 'node:timers/promises';
import { promisify } from 'node:util';
import { SynodError } from '@synod/protocol';
import { describeError } from '@synod/statechart/internal';

export type StandbyMode = 'sync' | 'async';

export interface PostgresServer {
  /** The superuser's URL, with a random password. */
  readonly url: string;
  readonly port: number;
  /** Shuts down cleanly, and keeps the data. */
  stop(): Promise<void>;
  /** Ends all its processes without a checkpoint. Commits that are not yet in the log are lost. */
  crash(): Promise<void>;
  /** Stops the server if it runs, then starts it with the same port and data. */
  restart(): Promise<void>;
  /**
   * Starts a copy with the same settings as this server's standby.
   * With `sync`, the default, commits wait while the standby is down.
   */
  startStandby(mode?: StandbyMode): Promise<PostgresServer>;
  /** Disconnects a running standby from its primary for good. */
  stopReplication(): Promise<void>;
  /** Runs a statement, and returns its rows as text. */
  sql(text: string): Promise<string>;
  /** Makes a running standby a primary. It does nothing on a primary. */
  promote(): Promise<void>;
  /** Ends the server, and deletes its data. */
  close(): Promise<void>;
}

export interface PostgresServerOptions {
  /** Settings as in `postgresql.conf`. */
  readonly settings?: Readonly<Record<string, string | number>>;
  /** The folder in which the data directory is created. Default: the system's temporary folder. */
  readonly parent?: string;
}

/** A standby reconnects quickly, and finds the log that it has missed. */
const REPLICATION = { wal_retrieve_retry_interval: '100ms', wal_keep_size: '64MB' };

/** The time limit for a new standby to catch up, in milliseconds. */
const CATCH_UP_MS = 60_000;

const DEBIAN = '/usr/lib/postgresql';

/** The folder of PostgreSQL's server programs, or undefined if they are not installed. */
export function findPostgres(): string | undefined {
  const versions = existsSync(DEBIAN) ? readdirSync(DEBIAN).sort((a, b) => Number(b) - Number(a)) : [];
  const found = [
    ...(process.env.PATH ?? '').split(delimiter),
    ...versions.map((each) => join(DEBIAN, each, 'bin')),
  ].find((folder) => existsSync(join(folder, 'initdb')) && existsSync(join(folder, 'postgres')));
  // The PATH may have links to only some of the programs.
  return found && dirname(realpathSync(join(found, 'initdb')));
}

/** PostgreSQL does not run as root, so root starts it as `nobody`. */
export function unprivilegedUser(): { uid: number; gid: number } | undefined {
  const id = (flag: string) => Number(execFileSync('id', [flag, 'nobody'], { encoding: 'utf8' }));
  return process.getuid?.() === 0 ? { uid: id('-u'), gid: id('-g') } : undefined;
}

export async function freeLoopbackPort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  await once(server.close(), 'close');
  return port;
}

/** Resolves when `child` logs `text`, and rejects with the end of its log if it exits first. */
export function untilLogged(child: ChildProcess, text: string): Promise<void> {
  let last: string[] = [];
  return new Promise((resolve, reject) => {
    createInterface(child.stderr as NodeJS.ReadableStream).on('line', (line) => {
      last = [...last.slice(-4), line];
      if (line.includes(text)) resolve();
    });
    child.once('error', reject).once('close', () => reject(new Error(last.join('\n'))));
  });
}

const notStarted = (cause: unknown) =>
  new SynodError(
    'POSTGRES_NOT_STARTED',
    `Cannot start PostgreSQL (${describeError(cause)}); its server must be installed (Debian: apt-get install postgresql).`,
    { cause },
  );

/**
 * Creates a database and serves it on a free loopback port, until `close` or the exit of this process.
 * @throws SynodError `POSTGRES_NOT_STARTED`
 */
export const startPostgresServer = (options: PostgresServerOptions = {}): Promise<PostgresServer> =>
  startServer(options, randomBytes(16).toString('hex'));

/** With `primaryPort`, the server is a standby. */
async function startServer(
  options: PostgresServerOptions,
  password: string,
  primaryPort?: number,
): Promise<PostgresServer> {
  const programs = findPostgres();
  if (programs === undefined) throw notStarted('initdb was not found');
  const user = unprivilegedUser();
  const cwd = mkdtempSync(join(options.parent ?? tmpdir(), 'synod-postgres-'));
  // The user's own PG* variables could name another server.
  const inherited = Object.entries(process.env).filter(([name]) => !name.startsWith('PG'));
  const env = { ...Object.fromEntries(inherited), PGHOST: '127.0.0.1', PGUSER: 'postgres', PGPASSWORD: password };
  const run = async (program: string, ...args: string[]) =>
    (await promisify(execFile)(join(programs, program), args, { cwd, env, ...user })).stdout.trim();
  let child: ChildProcess | undefined;
  const end = async (signal: NodeJS.Signals) => {
    if (child?.kill(signal)) await once(child, 'close');
  };
  const remove = () => {
    child?.kill('SIGQUIT');
    rmSync(cwd, { recursive: true, force: true, maxRetries: 3 });
  };
  const close = async () => {
    await end('SIGQUIT');
    await rm(cwd, { recursive: true, force: true, maxRetries: 3 });
    process.off('exit', remove);
  };
  process.once('exit', remove);
  try {
    writeFileSync(join(cwd, 'password'), password);
    if (user) for (const path of [cwd, join(cwd, 'password')]) chownSync(path, user.uid, user.gid);
    const init = '-D data -U postgres -E UTF8 --locale=C --auth=scram-sha-256 --pwfile=password --no-sync';
    const copy = `-D data -p ${primaryPort} --write-recovery-conf --checkpoint=fast --no-manifest --no-sync`;
    await (primaryPort ? run('pg_basebackup', ...copy.split(' ')) : run('initdb', ...init.split(' ')));
    const port = await freeLoopbackPort();
    const settings = {
      ...REPLICATION,
      ...options.settings,
      port,
      listen_addresses: '127.0.0.1',
      unix_socket_directories: '',
    };
    const args = ['-D', 'data', ...Object.entries(settings).map(([name, value]) => `--${name}=${value}`)];
    const restart = async () => {
      await end('SIGINT');
      child = spawn(join(programs, 'postgres'), args, { cwd, env, ...user, stdio: ['ignore', 'ignore', 'pipe'] });
      await untilLogged(child, 'ready to accept');
    };
    await restart();
    const url = `postgres://postgres:${password}@127.0.0.1:${port}/postgres`;
    const sql = (text: string) => run('psql', '-XAt', '-p', String(port), '-c', text);
    return {
      ...{ url, port, stop: () => end('SIGINT'), crash: () => end('SIGQUIT'), restart, close, sql },
      startStandby: async (mode = 'sync') => attachStandby(await startServer(options, password, port), mode, sql),
      async stopReplication() {
        await sql("ALTER SYSTEM SET primary_conninfo = ''");
        await sql('SELECT pg_reload_conf()');
        while (await sql('SELECT 1 FROM pg_stat_wal_receiver')) await setTimeout(20);
      },
      async promote() {
        // The replay of the last changes could cancel a query that waits in `pg_promote`.
        if (existsSync(join(cwd, 'data', 'standby.signal'))) await run('pg_ctl', 'promote', '-D', 'data', '-w');
      },
    };
  } catch (error) {
    await close();
    throw notStarted(error);
  }
}

async function attachStandby(
  standby: PostgresServer,
  mode: StandbyMode,
  onPrimary: (sql: string) => Promise<string>,
): Promise<PostgresServer> {
  const deadline = performance.now() + CATCH_UP_MS;
  try {
    await onPrimary(`ALTER SYSTEM SET synchronous_standby_names = '${mode === 'sync' ? '*' : ''}'`);
    await onPrimary('SELECT pg_reload_conf()');
    while (
      !(await onPrimary(`SELECT 1 FROM pg_stat_replication WHERE state = 'streaming' AND sync_state = '${mode}'`))
    ) {
      if (performance.now() > deadline) throw new Error('the standby has not caught up');
      await setTimeout(100);
    }
    return standby;
  } catch (error) {
    await standby.close();
    throw notStarted(error);
  }
}
