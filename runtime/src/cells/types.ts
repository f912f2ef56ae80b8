import type { DurableChange, Output } from '@synod/protocol';
import type { Versions } from '@synod/statechart/host';
import type { Arrived, MailboxOptions } from '../mailbox.ts';
import type { Lost } from '../outbox.ts';
import type { Supervision } from '../supervision.ts';
import type { RecordedActor } from './recorded-actor.ts';

export interface CellOptions extends Versions {
  readonly input?: Readonly<Record<string, unknown>> | undefined;
  readonly mailbox?: MailboxOptions | undefined;
  readonly supervision?: Supervision | undefined;
  /**
   * Whether a machine goes on after a restart of its process where it was: its snapshot, its children and its timers are in the system's
   * storage before its effects run. Not for protocols, which declare durable fields. Default false.
   */
  readonly persist?: boolean | undefined;
  /**
   * Whether an app's machine can read `event.from`, `event.at`, `input.self` and `input.seed` where it got no such fields, as in 0.2.0. With false,
   * other nodes may send any `from`, so the machine must use `senderOf`. Default true.
   */
  readonly hostFields?: boolean | undefined;
}

export type Phase = 'starting' | 'running' | 'backingOff' | 'parked' | 'ended';

/** The result of a step: what leaves the actor, and what must be stored before. */
export interface CellStep {
  readonly outputs: readonly Output[];
  readonly changes: readonly DurableChange[] | undefined;
  readonly isActive: boolean;
  /** Called once the step is stored, with the function that lets its outputs out, or drops them. */
  readonly stored?: ((release: (isKept?: boolean) => void) => void) | undefined;
  /** Called if the step's write fails, or the system is killed first. */
  readonly lost?: Lost | undefined;
}

/** An actor at one moment, for a snapshot of its system. */
export interface CellRecord {
  readonly actor: RecordedActor;
  /** The messages that it has not taken. */
  readonly waiting: readonly Arrived[];
  /** The messages that wait for the disk. */
  readonly unsent: readonly Extract<Output, { readonly kind: 'send' }>[];
}
