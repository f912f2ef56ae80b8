import type { Address, Message, NodeView, OperationEvent } from '@synod/protocol';
import type { StepProperty } from '@synod/protocol/internal/define';
import type { ActorOutput } from '@synod/protocol/internal/host';
import type { AnyMachineSnapshot, EventObject } from 'xstate';

/** An event that an actor can handle: a message, a timer event or a request. */
export interface ActorEvent {
  readonly id: number;
  readonly event: EventObject;
  /** The sender, if the event is a message. */
  readonly from?: Address;
  /** The message as it was sent, if the event is a message. */
  readonly message?: Message;
}

/** An active timer: its XState id, and the number of the event that it fires. */
export interface ModelTimer {
  readonly id: string;
  readonly event: number;
  /** The event itself, if it has a payload. It may share objects with the context. */
  readonly fired?: EventObject | undefined;
}

/** A step that is not on the disk yet. */
export interface PendingWrite {
  /** The durable state once the step is written. */
  readonly durable: Readonly<Record<string, unknown>>;
  /** The messages and the events of operations that wait for the write. */
  readonly outputs: readonly ActorOutput[];
}

/** The complete state of an actor between two steps. */
export interface ActorState {
  readonly id: number;
  readonly up: boolean;
  /** Absent while the actor is down. */
  readonly snapshot?: AnyMachineSnapshot;
  readonly timers: readonly ModelTimer[];
  /** The fields that would survive a crash now. */
  readonly durable: Readonly<Record<string, unknown>>;
  /** Pending writes, oldest first. Empty unless disks are slow. */
  readonly unwritten: readonly PendingWrite[];
  readonly view: NodeView;
  /** Cached steps from this state, by event. */
  readonly steps: Map<number, StepOutcome>;
}

/** A sent message, as the numbers of its receiver and of the receiver's event. */
export interface ModelDelivery {
  readonly actor: number;
  readonly event: number;
}

export interface StepOutcome {
  /** The number of the next state. After a failure, the state is unchanged. */
  readonly next: number;
  readonly sends: readonly Extract<ActorOutput, { readonly kind: 'send' }>[];
  /** In a model with an `object`: what the step adds to the clients' history, if anything. */
  readonly operations?: readonly OperationEvent[] | undefined;
  /** The cache of `StateSpace.deliveries`. */
  deliveries?: readonly ModelDelivery[] | undefined;
  /** The message of `error`, which the machine threw. */
  readonly failure?: string;
  readonly error?: unknown;
  /** The step properties that the step violates. */
  readonly broken: readonly StepProperty[];
  /** Whether the step sends nothing, does not fail and violates no property. */
  readonly isIdle: boolean;
}

/** A search reads an outcome's lists for every step, and one shared empty list stays in the processor's cache. */
const NONE: readonly never[] = [];

export function outcomeOf(next: number, outputs: readonly ActorOutput[], broken: readonly StepProperty[]): StepOutcome {
  const sends = outputs.length === 0 ? NONE : outputs.filter((output) => output.kind === 'send');
  const operations =
    sends.length === outputs.length
      ? undefined
      : outputs.flatMap((output) => (output.kind === 'emit' ? (output.event as OperationEvent) : []));
  const isIdle = outputs.length === 0 && broken.length === 0;
  return {
    next,
    sends: sends.length > 0 ? sends : NONE,
    operations,
    deliveries: sends.length > 0 ? undefined : NONE,
    broken: broken.length > 0 ? broken : NONE,
    isIdle,
  };
}
