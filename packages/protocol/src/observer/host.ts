import type { EventObject } from 'xstate';
import type { TraceEvent } from '../trace.ts';
import type { Observed, Waiting } from './observed.ts';

/** The receiver of the records that an observer makes of actors. */
export interface ObserverHost {
  /** Whether anybody listens. */
  readonly watched: boolean;
  record(event: TraceEvent): void;
  /** An id for a message between two actors. */
  messageId(): string;
  /** For actors in a system of Synod, which itself tells of the root's end, and of the messages and events that leave it. */
  readonly system?: {
    /** The name of the root actor. Those below it have names that begin with it. */
    readonly name: string;
    /** Whether the root goes on from an earlier life. */
    readonly recovered: boolean;
    /** Id and sender of a message from outside. */
    originOf(event: EventObject): Waiting | undefined;
  };
}

/** Whether an actor is the root of a machine in a system of Synod. */
export const isHosted = (host: ObserverHost, { parent }: Observed): boolean =>
  host.system !== undefined && parent === undefined;
