import type { Address, Message, SynodError } from '@synod/protocol';
import type { ServiceRecipe } from '@synod/protocol/internal/host';
import type { EventObject } from 'xstate';
import type { Clock } from '../clock.ts';
import type { MessageRouter } from '../router.ts';
import type { Transport } from '../transport/transport.ts';

/** The system's interface for `NodeCluster`. */
export interface ClusterHost {
  readonly node: string;
  /** Identifies this incarnation of the node. */
  readonly incarnationId: string;
  readonly clock: Clock;
  readonly transport: Transport | undefined;
  /**
   * Starts an internal actor. `emitted` receives all its emitted events, including those of its first step.
   * `restarted` is called after each restart.
   */
  spawn(
    recipe: ServiceRecipe,
    input: object,
    emitted: (event: EventObject) => void,
    restarted?: () => void,
  ): Promise<void>;
  /** Stops an internal actor. */
  stop(actor: string): void;
  /** Sends from the node's `system` address. */
  send(to: Address, message: Message): void;
  /** Sends a message that is repeated if it gets lost, outside the session. */
  sendLossy(to: Address, message: Message): void;
  readonly post: Pick<MessageRouter, 'checkSend' | 'deliver' | 'isDuplicate'>;
  isAlive(actor: string): boolean;
  isParked(actor: string): boolean;
  /** Reports that all actors of a node have ended. */
  nodeEnded(node: string, reason: string): void;
  note(text: string, code: string): void;
  /** Logs a warning. */
  warn(code: string, text: string): void;
  /** Stops the system, and resolves `closed` with the error. */
  fail(error: SynodError): void;
}
