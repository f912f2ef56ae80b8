import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { jetstreamManager } from '@nats-io/jetstream';
import { connect } from '@nats-io/transport-node';
import { onTestFinished, type TestContext } from 'vitest';
import { findProgram } from './program.ts';

export interface NatsServer {
  /** `nats://127.0.0.1:PORT`. */
  readonly url: string;
  /** Kills the server. */
  stop(): Promise<void>;
  /** Restarts the server on the same port, with the same data. */
  start(config?: string): Promise<void>;
  /** Reloads the running server with another configuration. */
  reload(config: string): void;
}

/** Writes a file that is removed after the test. Returns its path. */
export function temporaryFile(text: string): string {
  const directory = mkdtempSync(join(tmpdir(), 'synod-nats-'));
  onTestFinished(() => rmSync(directory, { recursive: true, force: true }));
  writeFileSync(join(directory, 'file'), text);
  return join(directory, 'file');
}

/**
 * Starts nats-server on a loopback port that the system chooses, and kills it after the test.
 * `config` is in the server's own format.
 * Where the program is missing, the test is skipped; in CI, it fails.
 */
export async function startNatsServer(
  context: Pick<TestContext, 'skip'>,
  { config = '', jetstream = false }: { readonly config?: string; readonly jetstream?: boolean } = {},
): Promise<NatsServer> {
  const program = findProgram(context, 'nats-server');
  const file = temporaryFile(config);
  let child: ChildProcess | undefined;
  let port = '-1';
  const stop = async () => {
    if (child?.kill('SIGKILL')) await once(child, 'exit');
  };
  const start = async (changed?: string) => {
    if (changed !== undefined) writeFileSync(file, changed);
    const store = jetstream ? ['--jetstream', '--store_dir', `${file}.store`] : [];
    const args = ['--config', file, '--addr', '127.0.0.1', '--port', port, ...store];
    child = spawn(program, args, { stdio: ['ignore', 'ignore', 'pipe'] });
    port = await portOf(child);
  };
  const reload = (changed: string) => {
    writeFileSync(file, changed);
    child?.kill('SIGHUP');
  };
  onTestFinished(stop);
  await start();
  return { url: `nats://127.0.0.1:${port}`, stop, start, reload };
}

/** The names of the streams on a server. */
export async function streamsOn(url: string): Promise<string[]> {
  const connection = await connect({ servers: url });
  try {
    return await (await jetstreamManager(connection)).streams.names().next();
  } finally {
    await connection.close();
  }
}

function portOf(child: ChildProcess): Promise<string> {
  const log: string[] = [];
  return new Promise((resolve, reject) => {
    createInterface(child.stderr as NodeJS.ReadableStream).on('line', (line) => {
      log.push(line);
      const port = /Listening for client connections on 127\.0\.0\.1:(\d+)/.exec(line)?.[1];
      if (port !== undefined) resolve(port);
    });
    child.once('close', () => reject(new Error(`nats-server ended:\n${log.join('\n')}`)));
  });
}
