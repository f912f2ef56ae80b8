import { type ChildProcess, fork } from 'node:child_process';
import { setPriority } from 'node:os';
import { fileURLToPath } from 'node:url';
import { SynodError } from '@synod/protocol';
import { unlessThrown } from '@synod/statechart/internal';
import type { TypeProcess } from '@synod/testgen/internal/types';
import { describeExit } from '../check/isolate.ts';
import { answerRequests, HAS_PIPE } from '../check/requests.ts';
import type { ChildReply, ChildTasks } from './child.ts';

const CHILD = fileURLToPath(new URL('./child.js', import.meta.url));
/** How long a task may give no sign of life. A person waits for a view. */
const PATIENCE_SECONDS = { view: 10, other: 30 };
const BACKGROUND_PRIORITY = 5;

const running = new Set<ChildProcess>();
// A child in an endless loop would not notice the end of its parent.
process.on('exit', () => {
  for (const child of running) child.kill('SIGKILL');
});

/** A process for the user's code, which may change globals, exit, or never return. It does one task at a time. */
export class MachineProcess {
  /** Answers the child's requests for types. Without it, the child reads them itself. */
  types: Pick<TypeProcess, 'read'> | undefined;
  readonly #child: ChildProcess;
  #ended: SynodError | undefined;
  #listener: ((reply: ChildReply | SynodError) => void) | undefined;

  constructor({ isBackground = false } = {}) {
    const child = fork(CHILD, { stdio: ['ignore', 'ignore', 'ignore', 'ipc', ...(HAS_PIPE ? ['pipe' as const] : [])] });
    this.#child = child;
    running.add(child);
    child.on('spawn', () => {
      if (HAS_PIPE) answerRequests(child, { read: async (request) => this.types?.read(request) });
      if (isBackground) unlessThrown(() => setPriority(child.pid as number, BACKGROUND_PRIORITY));
    });
    child.on('message', (reply: ChildReply) => this.#listener?.(reply));
    child.on('error', ({ message }) => this.stop(`Its process failed: ${message}.`));
    child.on('exit', (status, killedBy) => this.stop(describeExit(status, killedBy)));
  }

  get hasEnded(): boolean {
    return this.#ended !== undefined;
  }

  /** @throws SynodError of the task, or `MACHINE_PROCESS_ENDED`. */
  ask<Task extends keyof ChildTasks>(
    task: Task,
    argument: Parameters<ChildTasks[Task]>[0],
  ): Promise<Awaited<ReturnType<ChildTasks[Task]>>> {
    if (this.#ended) return Promise.reject(this.#ended);
    const patience = PATIENCE_SECONDS[task === 'view' ? 'view' : 'other'];
    let [work, silentSeconds] = [task === 'view' ? 'The run' : 'Loading the module', 0];
    // Counting ticks leaves out the time in which the command is suspended.
    const watchdog = setInterval(() => {
      if (++silentSeconds >= patience)
        this.stop(`${work} did not end within ${patience} s. Look for an endless loop or wait.`);
    }, 1_000);
    return new Promise((resolve, reject) => {
      this.#listener = (reply) => {
        if ('work' in reply) {
          [work, silentSeconds] = [reply.work, 0];
          return;
        }
        clearInterval(watchdog);
        if (reply instanceof SynodError) reject(reply);
        else if ('error' in reply) reject(new SynodError(reply.error.code, reply.error.reason));
        else resolve(reply.result as never);
      };
      this.#child.send([task, argument], () => {});
    });
  }

  stop(reason = 'The process of the machine was stopped.'): void {
    this.#ended ??= new SynodError('MACHINE_PROCESS_ENDED', reason);
    this.#child.kill('SIGKILL');
    running.delete(this.#child);
    this.#listener?.(this.#ended);
  }
}

/** Keeps one process ready, because its start takes longer than loading a small machine. */
export class SpareProcess {
  #spare: MachineProcess | undefined;

  warm(): void {
    if (!this.#spare || this.#spare.hasEnded) this.#spare = new MachineProcess();
  }

  take(): MachineProcess {
    const taken = this.#spare?.hasEnded === false ? this.#spare : new MachineProcess();
    this.#spare = undefined;
    return taken;
  }

  stop(): void {
    this.#spare?.stop();
  }
}
