import type { Address } from '@synod/protocol';
import type { ActorOutput } from '@synod/protocol/internal/host';
import {
  type ActorRecord,
  type EventOutcome,
  idPathOf,
  outcomeOfEvent,
  outcomeOfStep,
  type StepTransaction,
} from '@synod/statechart/internal/host';
import type { AnyEventObject, AnyMachineSnapshot } from 'xstate';
import type { DurabilityWaiter } from '../mailbox.ts';

/** An event that caused a step. The events that machines raise or send to each other in that step follow from it. */
export interface JournalCause {
  /** `result` is the output or error of a child. `other` is an event from a callback, an action or another actor. */
  readonly kind: 'dispatched' | 'timer' | 'result' | 'other';
  /** The machine's own object, which may hold values that cannot be stored. */
  readonly event: AnyEventObject;
  /** The ids from the root actor to the receiver. */
  readonly target: readonly string[];
  /** The id of the receiver's child that has the `result`. */
  readonly child: string | undefined;
  /** Undefined if the receiver is no machine, or if its transition threw. */
  readonly outcome: EventOutcome | undefined;
}

/** The waiter for a dispatched event. `callerOf(event)` returns its `by`. */
export interface JournalReceipt extends DurabilityWaiter {
  readonly by?: unknown;
  /** The result of `senderOf(event)`. Default: the node's `system` address. */
  readonly from?: Address | undefined;
  /** The ids from the root actor to the event's receiver. Default: the root. */
  readonly path?: readonly string[] | undefined;
  /** Runs just before the event's step. If it returns an error, the waiter gets that, and the machine gets no event. */
  readonly refusal?: (() => Error | undefined) | undefined;
}

export interface JournalFailure {
  readonly error: unknown;
  /** Undefined if a start has failed. */
  readonly cause: JournalCause | undefined;
  /** Set if the sender of a dispatched event gets the error. */
  readonly receipt: DurabilityWaiter | undefined;
}

export interface JournalStep {
  readonly record: ActorRecord;
  /** Usually one event. A start has none, and the effects of a step may send several at once. */
  readonly causes: readonly JournalCause[];
  /** False if the step only records a dispatched event that has changed no snapshot and no timer. */
  readonly hasChanged: boolean;
  readonly outputs: readonly ActorOutput[];
  /**
   * The receipt of the dispatched event that caused the step.
   * The event's effects may cause further steps with the same receipt.
   */
  readonly receipt: DurabilityWaiter | undefined;
  /** Whether a promise, callback or observable runs after the step. */
  readonly isBusy: boolean;
  /** Whether the step only restores or migrates the stored record, without an event or an output. */
  readonly isRestore: boolean;
}

export interface JournalEntry {
  /** Resolves when the step is durable. */
  readonly written: Promise<void>;
  /** Called when the step's effects have run. A first step may still be undone in the same tick. */
  keep(): void;
  /** Takes the step back, because one of its actions threw. */
  undo(): Promise<void>;
}

/** Stores the steps of one actor in place of the system's storage, together with their causes and messages. */
export interface ActorJournal {
  /** The journal delivers the messages to this address itself. */
  readonly ownAddress: Address;
  /** While this is true, new promises are stored, but start only if a further event is dispatched. */
  readonly isLeaving?: boolean;
  read(): ActorRecord | undefined;
  /** If it throws, the step is undone. It may leave a step with `isRestore` unstored. */
  append(step: JournalStep): JournalEntry | undefined;
  /** Called when a failure has stopped the machine's promises. */
  promisesChanged?(): void;
  /** Whether a record has the state of the last step. If not after a refused event, the actor is restored. */
  matches?(record: ActorRecord): boolean;
  /** Called when a step has thrown and is undone, before the actor goes on, restarts or is parked. */
  failed?(failure: JournalFailure): void;
  parked(error: unknown): void;
}

const RESULT = /^xstate\.(?:done|error)\.actor\.(.*)/s;

export function causesOf(step: StepTransaction, origin?: 'dispatched' | 'timer'): JournalCause[] {
  return step.triggers.map(({ event, target, before, selected }, at) => {
    const child = origin ? undefined : RESULT.exec(event.type)?.[1];
    const kind = origin ?? (child === undefined ? 'other' : 'result');
    const outcome =
      at === 0 ? outcomeOfStep(step) : selected && outcomeOfEvent(before as AnyMachineSnapshot, event, selected);
    return { kind, event, target: idPathOf(target), child, outcome };
  });
}
