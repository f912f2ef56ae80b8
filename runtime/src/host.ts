import type { Address, Message, SynodError } from '@synod/protocol';
import type { SystemServices } from '@synod/protocol/internal/define';
import type { RecordedActor } from './cells/recorded-actor.ts';
import type { Clock } from './clock.ts';
import type { Instruments, SpanOfStep } from './instruments.ts';
import type { DurabilityWaiter } from './mailbox.ts';
import type { RunningActions } from './running-actions.ts';
import type { Storage } from './storage/storage.ts';
import type { Directive } from './supervision.ts';
import type { Tracer } from './tracer.ts';

/** The system's interface for its cells. */
export interface CellHost {
  readonly clock: Clock;
  readonly storage: Storage;
  readonly tracer: Tracer;
  readonly instruments: Instruments;
  readonly services: SystemServices;
  /** The async actions of the actors, which a shutdown waits for. */
  readonly actions: RunningActions;
  /** Uniform in [0, 1): for the jitter of back-off, never for a machine. */
  readonly random: () => number;
  /** Whether system snapshots are enabled. Actors then track their active timers. */
  readonly takesSnapshots: boolean;
  /** Whether the system starts from a snapshot. */
  readonly isResumed: boolean;
  /** Returns an actor's state in the snapshot from which the system starts. Undefined after `spawned`. */
  recorded(actor: string): RecordedActor | undefined;
  /** Reports that an actor's start has succeeded. */
  spawned(actor: string): void;
  /** Returns the seed for one start of an actor. */
  seed(actor: string, start: number): number;
  /** Schedules `turn`, normally in a microtask. */
  soon(turn: () => void): void;
  /** Calls `turn` after pending promises and I/O, even if the clock stands still. */
  later(turn: () => void): void;
  /** Sends from an actor on this node. */
  send(from: Address, to: Address, message: Message, step?: SpanOfStep, receipt?: DurabilityWaiter): void;
  /**
   * Checks a message of a step before the step counts. If it is a reply, its `ask` fails too, unless that is the
   * `caller` of the step, who learns of the step's failure.
   * @throws SynodError `NOT_SERIALISABLE`, `FRAME_TOO_LARGE`.
   */
  checkSend(to: Address, message: Message, caller: Address | undefined): void;
  /** Rejects the `ask` that has the address `from`, on any node. Returns false for other senders. */
  failRequest(from: Address, error: SynodError): boolean;
  /** Writes a warning to the log. */
  warn(code: string, text: string, error?: unknown): void;
  /** Writes an error to the log, for a fault that stops nothing but needs an operator. */
  logError(code: string, text: string): void;
  /** Reports that an actor has started or restarted. */
  started(actor: string): void;
  /** Reports a failure of an actor's machine or storage, with the supervisor's decision. */
  crashed(actor: Address, error: unknown, directive: Directive): void;
  /** Reports that an actor was parked. */
  parked(actor: string): void;
  /** Reports that an actor has ended permanently. */
  terminated(actor: string, reason: string): void;
  /** Stops the system because of an actor's failure. */
  escalate(error: unknown): void;
}
