import { senderOf, withSender } from '@synod/protocol';
import {
  type ActorHost,
  type ActorRecord,
  HostedActor,
  restoreActor,
  type StepTransaction,
} from '@synod/statechart/internal/host';
import type { AnyActorRef, AnyStateMachine, InspectionEvent } from 'xstate';

const ignore = (): void => {};

/** A host under which no effect runs and no timer fires. */
export const IDLE_HOST: ActorHost = {
  defersEffects: true,
  restoresSilently: true,
  wallTime: () => Date.now(),
  setTimer: () => ({ cancel: ignore }),
  request: ignore,
  log: ignore,
  inspect: ignore,
};

interface EntityStart {
  readonly entity: string;
  readonly input: unknown;
  readonly snapshot: unknown;
  inspect(event: InspectionEvent): void;
  runsActions(): boolean;
}

/** Starts a machine as an entity's owner does. A step that fails is undone, and throws its error. */
export function startEntityReplay(machine: AnyStateMachine, start: EntityStart) {
  const { entity, input, inspect, runsActions } = start;
  const settle = (step: StepTransaction, ...earlier: StepTransaction[]): void => {
    if (step.failure) {
      hosted.undo(step, ...earlier);
      throw step.failure.error;
    }
    if (runsActions() && step.effects.length > 0) settle(hosted.runEffects(step), step, ...earlier);
  };
  const host: ActorHost = { ...IDLE_HOST, inspect, request: (step) => settle(step()) };
  const record = start.snapshot as ActorRecord | undefined;
  const restored = record && restoreActor(entity, machine, record, { version: record.machineVersion ?? 1 }, host);
  const hosted = restored?.actor ?? new HostedActor(machine, entity, { input }, host);
  settle((restored ?? hosted).start());
  return {
    root: hosted.root as unknown as AnyActorRef,
    /** Fires the first timer that is due to send this event to `receiver`. Returns false if there is none. */
    fire(receiver: unknown, type: string): boolean {
      const [timer] = hosted.timers
        .filter(({ target, event, id }) => target === receiver && (event.type === type || id === type))
        .sort((a, b) => a.dueAt - b.dueAt);
      if (timer) settle(hosted.fire(timer, () => withSender(timer.event, senderOf(timer.event))));
      return timer !== undefined;
    },
  };
}
