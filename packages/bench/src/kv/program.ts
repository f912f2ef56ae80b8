import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';

/**
 * A program that runs in a process group of its own: Ctrl-C does not reach it,
 * and `kill` also ends the processes that it has started.
 */
export class DetachedProgram {
  /** Resolves when the program has ended, or could not be started. */
  readonly ended: Promise<void>;
  /** The program's output so far. */
  output = '';
  readonly #child: ChildProcess;

  constructor(program: string, args: readonly string[], env: NodeJS.ProcessEnv) {
    const child = spawn(program, args, { detached: true, stdio: ['ignore', 'pipe', 'pipe'], env });
    this.#child = child;
    for (const stream of [child.stdout, child.stderr]) stream.on('data', (chunk) => (this.output += chunk));
    this.ended = new Promise((resolve) => {
      child.on('error', (error) => {
        this.output += error.message;
        resolve();
      });
      child.on('close', () => resolve());
    });
  }

  get pid(): number {
    return this.#child.pid ?? 0;
  }

  /** Waits for output that matches the pattern. Rejects if the program exits first. */
  async prints(pattern: RegExp): Promise<RegExpMatchArray> {
    const failed = this.failed();
    for (;;) {
      const match = this.output.match(pattern);
      if (match) return match;
      await Promise.race([once(this.#child.stdout as NodeJS.ReadableStream, 'data'), failed]);
    }
  }

  /** Rejects when the program has ended. */
  async failed(): Promise<never> {
    await this.ended;
    throw new Error(`${this.#child.spawnfile} ended: ${this.output.trim()}`);
  }

  kill(): void {
    if (this.#child.exitCode !== null || this.#child.signalCode !== null || !this.#child.pid) return;
    process.kill(-this.#child.pid, 'SIGKILL');
  }
}
