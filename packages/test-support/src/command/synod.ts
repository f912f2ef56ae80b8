import { type ChildProcess, fork, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { fetchLauncherNodes } from '@synod/cluster/client/connect';
import { fetchNodeStatuses } from '@synod/cluster/client/status';
import { type ClusterState, readState } from '@synod/cluster/launcher/state-file';
import { expect, onTestFinished, vi } from 'vitest';

/** The built command line. */
export const MAIN = fileURLToPath(new URL('../../../cli/dist/main.js', import.meta.url));
const COMMANDS = fileURLToPath(new URL('./commands.mjs', import.meta.url));
const environment = () => ({ ...process.env, NO_COLOR: '1', NODE_OPTIONS: '', FORCE_COLOR: undefined });

/** How long a test waits for real processes, and how often it polls. */
export const WITHIN = { timeout: 120_000, interval: 100 };

export interface CommandResult {
  readonly code: number | null;
  readonly out: string;
  readonly err: string;
}

/**
 * Runs commands one after the other in one child process, which starts on demand and exits with its parent.
 * `program` is the module that exports `runCommandLine`.
 */
export function commandRunner(program: URL) {
  let child: ChildProcess | undefined;
  let last: Promise<unknown> = Promise.resolve();
  const start = () =>
    fork(COMMANDS, [program.href], { execArgv: [], env: environment(), silent: true }).once('exit', () => {
      child = undefined;
    });
  return {
    run(...args: string[]): Promise<CommandResult> {
      const ended = last.then(() => {
        child ??= start();
        return sendCommand(child, args);
      });
      last = ended.catch(() => {});
      return ended;
    },
    stop: () => child?.disconnect(),
  };
}

/**
 * Runs a command of the workspace's build in a process that all tests share;
 * `startCommand` gives it a process of its own.
 */
export const synod = commandRunner(new URL('../../../cli/dist/command-line.js', import.meta.url)).run;

async function sendCommand(shared: ChildProcess, args: readonly string[]): Promise<CommandResult> {
  const over = new AbortController();
  const died = once(shared, 'exit', { signal: over.signal }).then(([code]) => {
    throw new Error(`synod ${args.join(' ')} ended its process with ${code}`);
  });
  const told = once(shared, 'message', { signal: over.signal });
  shared.send(args);
  try {
    const [ended] = (await Promise.race([told, died])) as [CommandResult];
    return ended;
  } finally {
    over.abort();
    await Promise.allSettled([told, died]);
  }
}

/** A long timeout, because a store may have no leader for a while, or wait for its disk. */
export const LONG_TIMEOUT_ARGS = ['--timeout', '120000'] as const;

/** Adds the long timeout to a key-value command that has none. */
export const withLongTimeout = (args: readonly string[]): readonly string[] =>
  /^(put|get|delete|backup)$/.test(args[0] ?? '') && !args.includes('--timeout')
    ? [...args, ...LONG_TIMEOUT_ARGS]
    : args;

/** Runs a command in its own process, to test that it exits or to run two at once. */
export const runInOwnProcess = (...args: string[]): Promise<CommandResult> => startCommand(args).ended;

/** Runs a command with `--json`, and parses its output. */
export async function synodJson<T = Record<string, unknown>>(...args: string[]): Promise<T> {
  const { code, out, err } = await synod(...args, '--json');
  if (code !== 0) throw new Error(`synod ${args.join(' ')} ended with ${code}: ${err}`);
  return JSON.parse(out) as T;
}

/** Returns the JSON of `synod replay` for a run that still fails. */
export async function replayedFailure<T = Record<string, unknown>>(...args: string[]): Promise<T> {
  const { code, out, err } = await synod('replay', ...args, '--json');
  if (code !== 1) throw new Error(`synod replay ${args.join(' ')} ended with ${code}: ${err}`);
  return JSON.parse(out) as T;
}

export interface StartedCommand {
  readonly child: ChildProcess;
  readonly ended: Promise<CommandResult>;
  /** Waits until `pattern` appears in the output so far. */
  saw(pattern: RegExp, timeoutMs?: number): Promise<RegExpMatchArray>;
}

/** Starts the built command line, or another program of Node's; it is ended when the test is over. */
export function startCommand(
  args: readonly string[],
  input?: string | Buffer,
  cwd?: string,
  main = MAIN,
): StartedCommand {
  return startCommandWith(process.execPath, [main, ...args], input, cwd);
}

/** Like `startCommand`, for any program. */
export function startCommandWith(
  program: string,
  args: readonly string[],
  input?: string | Buffer,
  cwd?: string,
): StartedCommand {
  const child = spawn(program, args, { cwd, stdio: 'pipe', env: environment() });
  let out = '';
  let err = '';
  const watchers = new Set<() => void>();
  child.stdout.on('data', (chunk) => {
    out += chunk;
    for (const watcher of watchers) watcher();
  });
  child.stderr.on('data', (chunk) => {
    err += chunk;
    for (const watcher of watchers) watcher();
  });
  child.stdin.on('error', () => {}); // The process may exit before it has read all its input.
  child.stdin.end(input);
  const ended = new Promise<CommandResult>((resolve) => child.on('close', (code) => resolve({ code, out, err })));
  onTestFinished(async () => {
    // Try SIGTERM first, so that a launcher can stop its node processes. They would briefly outlive a SIGKILL.
    if (child.exitCode === null && child.signalCode === null) child.kill('SIGTERM');
    const force = setTimeout(() => child.kill('SIGKILL'), 10_000);
    await ended;
    clearTimeout(force);
  });
  const saw = (pattern: RegExp, timeoutMs = 180_000) =>
    new Promise<RegExpMatchArray>((resolve, reject) => {
      const check = () => {
        const match = `${out}\n${err}`.match(pattern);
        if (!match) return;
        finish();
        resolve(match);
      };
      const fail = (why: string) => {
        finish();
        reject(new Error(`${why} before ${pattern} was seen:\n${out}\n${err}`));
      };
      const timer = setTimeout(() => fail('time ran out'), timeoutMs);
      const finish = () => {
        clearTimeout(timer);
        watchers.delete(check);
      };
      watchers.add(check);
      void ended.then(() => fail('the process ended'));
      check();
    });
  return { child, ended, saw };
}

/** An empty directory that is gone after the test. */
export async function emptyDirectory(): Promise<string> {
  const directory = await mkdtemp(join(tmpdir(), 'synod-'));
  onTestFinished(() => rm(directory, { recursive: true, force: true, maxRetries: 5 }));
  return directory;
}

/** A cluster of operating-system processes on a data directory. */
export const runCluster = (directory: string, ...args: string[]) =>
  runBy(directory, (command) => startCommand(command), ...args);

/** Like `runCluster`, but files are limited to 8 MB to simulate a full disk. */
export const runOnSmallDisk = (directory: string, ...args: string[]) =>
  runBy(
    directory,
    (command) => startCommandWith('sh', ['-c', 'ulimit -f 16000; exec "$0" "$@"', process.execPath, MAIN, ...command]),
    ...args,
  );

async function runBy(directory: string, run: (command: readonly string[]) => StartedCommand, ...args: string[]) {
  const data = join(directory, 'kv');
  const launcher = run(['run', 'kv', '--port', '0', '--data', data, ...args]);
  await launcher.saw(/Write a key/);
  // Queries the nodes like `synod status`, without starting a process each time.
  const running = { ...((await readState(data)) as ClusterState), directory: data };
  const nodes = async () => fetchNodeStatuses(await fetchLauncherNodes(running), running.access);
  /** Waits for a leader and returns it. Of two leaders, the one with the later term counts. */
  const leader = () =>
    vi.waitUntil(async () => {
      const leading = (await nodes()).filter(({ status }) => status?.role === 'leader');
      return leading.sort((a, b) => (b.status?.term ?? 0) - (a.status?.term ?? 0))[0]?.node;
    }, WITHIN);
  /** Waits until all nodes answer, and have applied the same log to its end. */
  const inStep = () =>
    vi.waitFor(async () => {
      const places = (await nodes()).flatMap(({ status }) => [status?.lastApplied, status?.lastLogIndex]);
      expect([...new Set(places)]).toEqual([expect.any(Number)]);
    }, WITHIN);
  const stop = async () => {
    launcher.child.kill('SIGINT');
    return launcher.ended;
  };
  const ask = (...rest: string[]) => synod(...withLongTimeout(rest), '--data', data);
  return { data, launcher, nodes, leader, inStep, stop, synod: ask };
}
