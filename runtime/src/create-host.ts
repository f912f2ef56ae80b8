import { type Address, actorOf, type Message, nodeOf } from '@synod/protocol';
import { isSingletonAddress } from '@synod/protocol/internal/define';
import { describeError, seedFrom } from '@synod/statechart/internal';
import type { CellRegistry } from './cells/cells.ts';
import type { HandOver } from './hand-over.ts';
import type { CellHost } from './host.ts';
import type { Reporter } from './log.ts';
import { createSeededRandom } from './random.ts';
import type { MessageRouter } from './router.ts';
import type { SingletonPost } from './singleton-post.ts';
import type { ResumedSnapshot } from './snapshot/resumed.ts';
import { replyUnsentError } from './system-errors.ts';
import type { Transport } from './transport/transport.ts';
import { TurnScheduler } from './turns.ts';

/** The parts of a system with which other packages host actors. */
export interface SystemInternals {
  /** Whether the storage is in memory without the app's choice, and the clock is real. */
  readonly lacksStorage: boolean;
  /** Whether the storage is one of `createMemoryStorage`, whose data no other code of the app will ever open. */
  readonly isInMemory: boolean;
  /** How often the node has started with its storage, including this time. */
  readonly incarnation: number;
  readonly host: CellHost;
  readonly cells: CellRegistry;
  readonly transport: Transport | undefined;
  readonly loaders: MessageRouter['loaders'];
  readonly singletons: SingletonPost;
  readonly handOver: HandOver;
  /** Sends from the node's `system` address, outside the session: the message, or its request, is repeated. */
  readonly sendLossy: (to: Address, message: Message) => void;
  /** The option `reuse`. */
  readonly reuse: string | undefined;
  /** Work for a shutdown, after that of `beforeShutdown` and just before the actors stop. */
  readonly beforeActors: Set<() => Promise<void>>;
  /** Work for a shutdown, after the last step of all actors and before the storage closes. It must not reject. */
  readonly afterActors: Set<() => Promise<void>>;
  /** Whether the system has begun to shut down, or has stopped. */
  isStopping(): boolean;
}

interface HostParts
  extends Pick<CellHost, 'clock' | 'storage' | 'tracer' | 'instruments' | 'takesSnapshots' | 'started' | 'terminated'> {
  readonly parked: CellHost['parked'];
  readonly node: string;
  readonly seed: number;
  readonly incarnation: number;
  readonly services: CellHost['services'];
  readonly actions: CellHost['actions'];
  readonly post: MessageRouter;
  readonly reporter: Reporter;
  readonly singletons: SingletonPost;
  readonly resumed: ResumedSnapshot | undefined;
  isStopping(): boolean;
  /** Ends the system with an error. */
  close(error: unknown): void;
}

/** Connects the parts of a system to the interface that its cells use. */
export function createHost(parts: HostParts): CellHost {
  const { node, seed, incarnation, post, reporter, singletons, resumed, isStopping, close, ...shared } = parts;
  return {
    ...shared,
    ...new TurnScheduler(parts.clock),
    send: (from, to, message, step, receipt) =>
      isSingletonAddress(to) ? singletons.send(from, to, message) : post.send(from, to, message, step, receipt),
    checkSend: (to, message, caller) => {
      const error = post.whyUnsendable(to, message);
      if (!error) return;
      if (to !== caller) post.failRequest(to, replyUnsentError(error.message));
      throw error;
    },
    isResumed: resumed !== undefined,
    recorded: (actor) => resumed?.stateOf(actor),
    spawned: (actor) => resumed?.forget(actor),
    random: createSeededRandom(seedFrom(`${seed}/${node}/${incarnation}`)),
    seed: (actor, start) => seedFrom(`${seed}/${actor}@${node}/${incarnation}/${start}`),
    // While the system stops, its own requests fail with SYSTEM_STOPPED.
    failRequest: (from, error) => !(isStopping() && nodeOf(from) === node) && post.failRequest(from, error),
    warn: (code, text, error) => reporter.warn(code, text, error),
    logError: (code, text) => reporter.error(code, text),
    crashed: (actor, error, directive) => {
      post.gaps.forget(actorOf(actor));
      reporter.crashed(actor, error, directive);
    },
    escalate: (error) => {
      parts.tracer.record({ type: 'crash', reason: `escalated: ${describeError(error)}` });
      close(error);
    },
  };
}
