import type { Address, GuardExplainer } from '@synod/statechart/internal';
import type { EventObject } from 'xstate';
import type { ActorReference } from '../trace/app.ts';
import type { TraceEvent } from '../trace/trace.ts';
import type { ActorLike } from './inspection.ts';
import type { ObservedActor, PendingEvent } from './observed.ts';

export type ContextChange = Pick<TraceEvent & { type: 'transition' }, 'changed' | 'inPlace'>;

/** Receives the trace records of an `ActorObserver`. */
export interface ObserverHost {
  /** Whether the trace has a listener. */
  readonly watched: boolean;
  record(event: TraceEvent): void;
  /** An id for a message between two actors. */
  messageId(): string;
  /**
   * Set if Synod's runtime hosts the actors. The runtime itself records the root's end, and outgoing messages and
   * events.
   */
  readonly system?: {
    /** The name of the root actor, and the prefix of its descendants' names. */
    readonly name: string;
    /** Whether the root was restored from stored state. */
    readonly recovered: boolean;
    /** Returns the id and sender of a message that the runtime delivered. */
    originOf(event: EventObject): PendingEvent | undefined;
  };
  /** Set for a plain XState app, whose trace has more details. */
  readonly app?: {
    /** Returns further fields of an actor's `spawn` record. `isRunning`: the actor has started earlier. */
    describeActor(actor: ActorLike, address: Address, isRunning: boolean): object;
    /** Returns how an actor's context differs from that of its previous record. */
    contextChange(actor: ActorLike, context: unknown): ContextChange | undefined;
    /** Whether the action that XState is reporting has no implementation. */
    isActionMissing(actor: ActorLike): boolean;
    /** Whether the action that XState is reporting is a `cancel` without a timer. */
    cancelsNothing?(actor: ActorLike): boolean;
    /** Returns a reference to the actor that `find` returns by the end of the step. */
    referTo?(find: () => unknown): ActorReference;
    /** Called while an event is being sent, so the sender is on the stack. */
    describeSender(target: ActorLike, source: ActorLike | undefined): Pick<PendingEvent, 'sentFrom' | 'fromSelf'>;
    /** Returns false if the actor's guards must not be recorded. */
    guardExplainer(actor: ActorLike): GuardExplainer | false;
  };
}

/** Whether an actor is a root actor hosted by Synod's runtime. */
export const isHostedRootActor = (host: ObserverHost, { parent }: ObservedActor): boolean =>
  host.system !== undefined && parent === undefined;
