import type { ChildProcess } from 'node:child_process';
import type { KvMemberChange, KvMembers } from '@synod/kv/internal';
import { SynodError } from '@synod/protocol';
import { sendToChild, startChild, stopChildProcess, waitForExit } from './child.ts';
import { nodeDown } from './errors.ts';
import type { FromNode, NodeConfig, ProtocolNodeConfig, ToNode } from './messages.ts';

export interface NodeProcessEvents {
  leader?(leader: string | null, term: number): void;
  /** The node sent a message to print for the user. */
  tells(text: string): void;
  members?(members: KvMembers): void;
  /** The node's disk is older than the state that the other nodes have recorded for it. */
  identityRefused?(): void;
  /** The process exited unexpectedly, or was killed. */
  exited(why: string): void;
}

/** Starts, stops and kills the operating-system process of one node. */
export class ManagedNode {
  /** The addresses of the node, or the last ones if it is down. */
  transportUrl: string | undefined;
  apiUrl: string | undefined;
  /** Why the node is down. */
  ended: string | undefined;
  /** Whether the node serves requests. */
  isReady = false;
  readonly #events: NodeProcessEvents;
  #child: ChildProcess | undefined;
  #stopping = false;
  #paused = false;
  /** The callbacks of pending membership changes, by request id. */
  readonly #asked = new Map<number, (error?: SynodError) => void>();
  #lastAsked = 0;

  constructor(events: NodeProcessEvents) {
    this.#events = events;
  }

  get pid(): number | undefined {
    return this.#child?.pid;
  }

  get isUp(): boolean {
    return this.#child !== undefined;
  }

  /** Whether the node is paused by SIGSTOP. */
  get isPaused(): boolean {
    return this.isUp && this.#paused;
  }

  /** Starts the process and waits until the node is ready. Rejects with the `SynodError` of a node that fails. */
  start(config: NodeConfig | ProtocolNodeConfig): Promise<void> {
    const child = startChild('run' in config ? 'protocol' : 'node', config.directory);
    this.#child = child;
    this.#stopping = false;
    this.#paused = false;
    this.ended = undefined;
    let failure: SynodError | undefined;
    const ready = new Promise<void>((resolve, reject) => {
      child.on('message', (message: FromNode) => {
        if (message.type === 'ready') {
          ({ transportUrl: this.transportUrl, apiUrl: this.apiUrl } = message);
          this.isReady = true;
          resolve();
        } else if (message.type === 'failed') failure = new SynodError(message.code, message.message);
        else this.#handle(message);
      });
      child.on('exit', (code, signal) => {
        this.#child = undefined;
        this.isReady = false;
        this.ended = failure?.message ?? (signal ? `killed by ${signal}` : `exited with code ${code}`);
        reject(
          failure ??
            new SynodError(
              'NODE_DIED',
              `The process of ${config.node} ended before the node was ready: ${this.ended}.`,
            ),
        );
        for (const settle of this.#asked.values()) settle(nodeDown(config.node));
        if (!this.#stopping) this.#events.exited(this.ended);
      });
    });
    this.tell({ type: 'start', config });
    return ready;
  }

  tell(message: ToNode): void {
    sendToChild(this.#child, message);
  }

  /**
   * Has the node ask the leader to change the members.
   * @throws SynodError those of `KvNode.changeMembers`, `NODE_DOWN`.
   */
  changeMembers(change: KvMemberChange, timeoutMs: number): Promise<void> {
    const id = ++this.#lastAsked;
    const done = new Promise<void>((resolve, reject) => {
      this.#asked.set(id, (error) => {
        this.#asked.delete(id);
        if (error) reject(error);
        else resolve();
      });
    });
    this.tell({ type: 'changeMembers', id, change, timeoutMs });
    return done;
  }

  #handle(message: Exclude<FromNode, { readonly type: 'ready' | 'failed' }>): void {
    if (message.type === 'leader') this.#events.leader?.(message.leader, message.term);
    else if (message.type === 'tell') this.#events.tells(message.text);
    else if (message.type === 'members') this.#events.members?.(message.members);
    else if (message.type === 'identityRefused') this.#events.identityRefused?.();
    else {
      const { id, error } = message;
      this.#asked.get(id)?.(error && new SynodError(error.code, error.message));
    }
  }

  pause(): void {
    if (process.platform === 'win32')
      throw new SynodError('CONTROL_UNSUPPORTED', 'Windows cannot pause processes; kill and restart the node instead.');
    this.#child?.kill('SIGSTOP');
    this.#paused = true;
  }

  resume(): void {
    this.#child?.kill('SIGCONT');
    this.#paused = false;
  }

  /** Stops the process gracefully, and kills it if that takes too long. */
  async stop(): Promise<void> {
    this.#stopping = true;
    if (this.#paused) this.resume();
    if (this.#child) await stopChildProcess(this.#child);
  }

  /** Kills the process, like `kill -9`. */
  async kill(): Promise<void> {
    const child = this.#child;
    child?.kill('SIGKILL');
    if (child) await waitForExit(child);
  }
}
