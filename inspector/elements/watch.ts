import {
  type ActorLike,
  asInspectionEvent,
  describeLogic,
  type LogicDescription,
  type SnapshotLike,
} from '@synod/protocol/internal/observer';
import type { GuardOutcome, TransitionRef } from '@synod/statechart/internal';
import { GuardRecorder, takenTransitionsOf, timersOf, transitionsOf } from '@synod/statechart/internal';
import type { AnyActorRef } from 'xstate';
import type { ChartTimers } from './types.ts';

/** An actor's state after a step. */
export interface ActorUpdate {
  readonly value: unknown;
  /** The transitions of the last step, if known. */
  readonly taken?: readonly TransitionRef[];
  /** The guard results of the last step. */
  readonly guards: readonly GuardOutcome[];
  readonly timers: ChartTimers;
}

// XState's public type for actor references omits fields that are needed here.
const actorLike = (actor: AnyActorRef): ActorLike => actor as unknown as ActorLike;

/** The actor's logic. An actor that is not a machine gets a chart of its status. */
export const actorLogic = (actor: AnyActorRef): LogicDescription => describeLogic(actorLike(actor));

/**
 * Reports an actor's state now and after each step, until `ending` aborts. Uses inspection because a subscription would
 * change where XState reports the actor's errors.
 */
export function watchActor(actor: AnyActorRef, ending: AbortSignal, onUpdate: (seen: ActorUpdate) => void): void {
  const logic = actorLogic(actor);
  const { refs } = logic;
  const guardTracker = new GuardRecorder(logic.machine, actor, { fail: (error) => reportError(error) });
  const stateOf = ({ value, status }: SnapshotLike): unknown => (refs ? value : status);
  const timers = (): ChartTimers =>
    Object.fromEntries(
      timersOf(actorLike(actor)).map(({ id, startedAt, delay }) => [id, { setAt: startedAt, delayMs: delay }]),
    );
  let taken: TransitionRef[] = [];
  let guards: GuardOutcome[] = [];
  const subscription = actor.system.inspect((event) => {
    const seen = asInspectionEvent(event);
    if (seen.actorRef !== actorLike(actor)) return;
    if (seen.type === '@xstate.microstep' && refs) {
      taken.push(...takenTransitionsOf(seen).map(refs));
      guardTracker.microstep(seen.snapshot, transitionsOf(seen), (outcomes) => guards.push(...outcomes));
    }
    if (seen.type !== '@xstate.snapshot') return;
    onUpdate({ value: stateOf(seen.snapshot), taken, guards, timers: timers() });
    guardTracker.rest();
    taken = [];
    guards = [];
  });
  ending.addEventListener('abort', () => subscription.unsubscribe());
  ending.addEventListener('abort', guardTracker.stop);
  onUpdate({ value: stateOf(actorLike(actor).getSnapshot()), guards, timers: timers() });
}
