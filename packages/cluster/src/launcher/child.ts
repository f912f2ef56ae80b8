import { type ChildProcess, fork } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import type { ToMemberWorker } from './member-messages.ts';
import type { ToNode } from './messages.ts';

const MAIN = fileURLToPath(new URL('../node/main.js', import.meta.url));

/** Time for a graceful stop before the process is killed, in milliseconds. */
const GRACE_MS = 5_000;

/** V8 discards idle functions' bytecode. After a quiet minute, a node's first requests would take twice as long. */
const KEEP_CODE = '--no-flush-bytecode';

/**
 * Starts the process of a node, or one that hosts members.
 * It inherits stdout and stderr, and leaves Ctrl-C to the launcher.
 */
export function startChild(...command: ['node' | 'protocol', directory: string] | ['members']): ChildProcess {
  const child = fork(MAIN, command, {
    execArgv: [...process.execArgv, KEEP_CODE],
    // What a user's machine prints must not mix with the launcher's result.
    stdio: ['ignore', command[0] === 'protocol' ? process.stderr.fd : 'inherit', 'inherit', 'ipc'],
  });
  child.on('error', () => {});
  return child;
}

/** Sends a message to a child process. Does nothing if the process has exited; its `exit` event reports that. */
export function sendToChild(child: ChildProcess | undefined, message: ToNode | ToMemberWorker): void {
  if (child?.connected) child.send(message, () => {});
}

export const waitForExit = (child: ChildProcess): Promise<void> =>
  new Promise((resolve) => void child.once('exit', () => resolve()));

/** Stops a process gracefully, and kills it if that takes too long. */
export async function stopChildProcess(child: ChildProcess): Promise<void> {
  const exited = waitForExit(child);
  sendToChild(child, { type: 'stop' });
  const force = setTimeout(() => child.kill('SIGKILL'), GRACE_MS);
  await exited;
  clearTimeout(force);
}
