import type { ChildProcess } from 'node:child_process';
import { SynodError } from '@synod/protocol';
import { sendToChild, startChild, stopChildProcess } from './child.ts';
import type { MemberStatusCounts } from './managed-cluster.ts';
import type { FromMemberWorker, MutexUse, WorkerCommand, WorkerConfig } from './member-messages.ts';

interface MemberWorkerEvents {
  sees(node: string, sees: MemberStatusCounts): void;
  used(node: string, use: MutexUse): void;
  sent(count: number): void;
  /** A member ended unexpectedly. */
  ended(node: string, why: string): void;
  /** The process exited unexpectedly, with all its members. */
  exited(why: string): void;
}

interface Waiting {
  readonly resolve: (url: string | null) => void;
  readonly reject: (error: unknown) => void;
}

/** The launcher's handle of a process that hosts many members. The process starts with the first command. */
export class MemberWorker {
  readonly #config: WorkerConfig;
  readonly #events: MemberWorkerEvents;
  readonly #waiting = new Map<number, Waiting>();
  #child: ChildProcess | undefined;
  #stopping = false;
  #id = 0;

  constructor(config: WorkerConfig, events: MemberWorkerEvents) {
    this.#config = config;
    this.#events = events;
  }

  get pid(): number | undefined {
    return this.#child?.pid;
  }

  /**
   * Runs a command. Resolves with the URL of a started member.
   * Rejects with the `SynodError` of the worker, or with `NODE_DIED`.
   */
  ask(act: WorkerCommand): Promise<string | null> {
    const child = this.#child ?? this.#begin();
    const id = ++this.#id;
    return new Promise((resolve, reject) => {
      this.#waiting.set(id, { resolve, reject });
      sendToChild(child, { type: 'ask', id, ask: act });
    });
  }

  /** Stops the process gracefully, and kills it if that takes too long. */
  async stop(): Promise<void> {
    if (!this.#child) return;
    this.#stopping = true;
    await stopChildProcess(this.#child);
  }

  /** Kills the process. */
  kill(): void {
    this.#stopping = true;
    this.#child?.kill('SIGKILL');
  }

  #begin(): ChildProcess {
    const child = startChild('members');
    this.#child = child;
    this.#stopping = false;
    child.on('message', (message: FromMemberWorker) => this.#handle(message));
    child.on('exit', (code, signal) => {
      this.#child = undefined;
      const why = signal ? `its process was killed by ${signal}` : `its process exited with code ${code}`;
      for (const { reject } of this.#waiting.values())
        reject(new SynodError('NODE_DIED', `The process that hosts the member has exited; restart the member.`));
      this.#waiting.clear();
      if (!this.#stopping) this.#events.exited(why);
    });
    sendToChild(child, { type: 'begin', config: this.#config });
    return child;
  }

  #handle(message: FromMemberWorker): void {
    if (message.type === 'sees') return this.#events.sees(message.node, message.sees);
    if (message.type === 'used') return this.#events.used(message.node, message.use);
    if (message.type === 'sent') return this.#events.sent(message.count);
    if (message.type === 'ended') return this.#events.ended(message.node, message.why);
    const waiting = this.#waiting.get(message.id);
    this.#waiting.delete(message.id);
    if (message.type === 'done') waiting?.resolve(message.url);
    else waiting?.reject(new SynodError(message.code, message.message));
  }
}
