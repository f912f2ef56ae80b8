import type { EventObject, InspectionEvent } from 'xstate';
import type { MachineHost } from '../authoring/place.ts';
import type { PromiseStart } from './contained-logic.ts';
import type { ActorTree } from './save.ts';
import type { TimerHost } from './scheduler.ts';
import type { StepTransaction } from './transaction.ts';

/** The code that runs a `HostedActor`. */
export interface ActorHost extends TimerHost, MachineHost {
  /** The time of day that `Date` shows to the machine's own functions. Default: the real time. */
  readonly wallClock?: (() => number) | undefined;
  /** Set for entities. Restored children skip the `onSnapshot` event that XState sends when they start. */
  readonly restoresSilently?: boolean;
  /** Runs as the last part of each step that has not failed. Entities drop their finished children here. */
  endStep?(tree: ActorTree, step: StepTransaction): void;
  /**
   * Requests a step for an event from a promise, a callback or a sender that is not part of the machine. The host
   * calls `step` when it is ready.
   */
  request(step: () => StepTransaction, event: EventObject): void;
  /** Calls the function of a deferred promise, at once or later. */
  runPromise?(start: PromiseStart): PromiseLike<unknown>;
  /** Set if `runPromise` calls nothing before the step is stored. The actors of promises then start within the step. */
  readonly holdsPromises?: boolean;
  /** Set if it undoes no step, and drops the machine after a few. The contexts are then watched only where needed. */
  readonly isShortLived?: boolean;
  /** Receives the promise of an async action. Its rejection goes to `effectFailed`. */
  actionPending?(action: Promise<unknown>): void;
  /** Receives the arguments of XState's `log`. */
  log(args: readonly unknown[]): void;
  inspect(event: InspectionEvent): void;
  /** Receives an error that no machine can handle any more, such as that of a cleanup or an async action. */
  effectFailed?(error: unknown): void;
}
