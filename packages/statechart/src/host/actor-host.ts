import type { EventObject, InspectionEvent } from 'xstate';
import type { PromiseStart } from './contained-logic.ts';
import type { TimerHost } from './scheduler.ts';
import type { StepTransaction } from './transaction.ts';

/** The code that runs a `HostedActor`. */
export interface ActorHost extends TimerHost {
  /** Whether effects wait for `runEffects`. Otherwise they run during their step, as under `createActor`. */
  readonly defersEffects: boolean;
  /**
   * Set for entities. Restored children skip the `onSnapshot` event that XState sends when they start. The app has no
   * reference to the actor, so finished children that the machine cannot reach are dropped.
   */
  readonly restoresSilently?: boolean;
  /**
   * Requests a step for an event from a promise, a callback or a sender that is not part of the machine. The host
   * calls `step` when it is ready.
   */
  request(step: () => StepTransaction, event: EventObject): void;
  /** Calls the function of a deferred promise, at once or later. */
  runPromise?(start: PromiseStart): PromiseLike<unknown>;
  /** Receives the arguments of XState's `log`. */
  log(args: readonly unknown[]): void;
  inspect(event: InspectionEvent): void;
  /** Receives an error that no machine can handle any more, such as that of a cleanup or an async action. */
  effectFailed?(error: unknown): void;
}
