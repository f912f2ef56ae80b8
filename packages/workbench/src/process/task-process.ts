import { type ChildProcess, fork } from 'node:child_process';
import { setPriority } from 'node:os';
import { fileURLToPath } from 'node:url';
import { SynodError } from '@synod/protocol';
import { unlessThrown } from '@synod/statechart/internal';
import type { TypeProcess, TypeRequest } from '@synod/testgen/internal/types';
import { answerRequests, HAS_PIPE } from './requests.ts';
import type { TaskNews, TaskReply, TaskTable } from './serve.ts';

export const PATIENCE_SECONDS = 30;
export const INTERRUPTED = 'The check was interrupted.';

/** The compiler gives no sign of life, and may read a whole project. */
const TYPES = { work: 'Reading the types', patienceSeconds: 600 };
const BACKGROUND_PRIORITY = 5;
/** On a busy computer, a process with that priority is about this much slower. */
const BACKGROUND_SLOWDOWN = 4;
/** Node's exit status for a top-level await that never settles. */
const UNSETTLED = 13;

export interface TaskSupervision {
  /** What the task does first, as the subject of a sentence. */
  readonly work?: string;
  /** How long the task may give no sign of life. */
  readonly patienceSeconds?: number;
  /** What to do about a task that was given up. */
  readonly advice?: string;
  onNews?(news: TaskNews): void;
}

const running = new Set<ChildProcess>();
// A child in an endless loop would not notice the end of its parent.
process.on('exit', () => {
  for (const child of running) child.kill('SIGKILL');
});

/** A process for the user's code, which may change globals, exit, or never return. It does one task at a time. */
export class TaskProcess<Tasks extends TaskTable> {
  /** Answers the child's requests for types. Without it, the child reads them itself. */
  types: Pick<TypeProcess, 'read'> | undefined;
  readonly #child: ChildProcess;
  readonly #patienceSeconds: number;
  #ended: SynodError | undefined;
  #listener: ((reply: TaskReply | SynodError) => void) | undefined;
  #silentSeconds = 0;
  #awaitsTypes = false;

  /** `main` is a module that calls `serveTasks`. */
  constructor(main: URL, { isBackground = false } = {}) {
    const pipes = HAS_PIPE ? (['pipe'] as const) : [];
    const child = fork(fileURLToPath(main), { stdio: ['ignore', 'ignore', 'ignore', 'ipc', ...pipes] });
    this.#child = child;
    this.#patienceSeconds = PATIENCE_SECONDS * (isBackground ? BACKGROUND_SLOWDOWN : 1);
    running.add(child);
    child.on('spawn', () => {
      if (HAS_PIPE) answerRequests(child, { read: (request) => this.#readTypes(request) }, () => this.#noteLife());
      if (isBackground) unlessThrown(() => setPriority(child.pid as number, BACKGROUND_PRIORITY));
    });
    child.on('message', (reply: TaskReply) => this.#listener?.(reply));
    child.on('error', ({ message }) => this.stop(`Its process failed: ${message}.`));
    child.on('close', (status, killedBy) => this.stop(describeExit(status, killedBy)));
  }

  get hasEnded(): boolean {
    return this.#ended !== undefined;
  }

  get awaitsTypes(): boolean {
    return this.#awaitsTypes;
  }

  /** @throws SynodError of the task, or `MACHINE_PROCESS_ENDED`. */
  ask<Task extends keyof Tasks>(
    task: Task,
    argument: Parameters<Tasks[Task]>[0],
    { advice = 'Look for an endless loop or wait.', onNews, ...given }: TaskSupervision = {},
  ): Promise<Awaited<ReturnType<Tasks[Task]>>> {
    if (this.#ended) return Promise.reject(this.#ended);
    const current = { work: 'Loading the module', patienceSeconds: this.#patienceSeconds, ...given };
    this.#noteLife();
    // Counting ticks leaves out the time in which the command is suspended.
    const watchdog = setInterval(() => {
      const { work, patienceSeconds } = this.#awaitsTypes ? TYPES : current;
      const limit = Math.max(patienceSeconds, current.patienceSeconds);
      if (++this.#silentSeconds >= limit) this.stop(`${work} did not end within ${limit} s. ${advice}`);
    }, 1_000);
    return new Promise((resolve, reject) => {
      this.#listener = (reply) => {
        if ('news' in reply) {
          this.#noteLife();
          current.work = reply.news.work ?? current.work;
          return onNews?.(reply.news);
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

  #noteLife(): void {
    this.#silentSeconds = 0;
  }

  async #readTypes(request: TypeRequest): ReturnType<TypeProcess['read']> {
    this.#awaitsTypes = true;
    try {
      return await this.types?.read(request);
    } finally {
      this.#awaitsTypes = false;
    }
  }
}

function describeExit(status: number | null, killedBy: NodeJS.Signals | null): string {
  if (killedBy === 'SIGINT' || killedBy === 'SIGTERM') return INTERRUPTED;
  if (killedBy) return `Its process was ended by ${killedBy}. If it ran out of memory, lower --max-states.`;
  return status === UNSETTLED
    ? 'The module waits for something that never happens. Move the machine into a module without that wait.'
    : `The module ended the process with status ${status}. Move the machine into a module that does not call process.exit.`;
}
