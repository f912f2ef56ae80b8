import type { Address, Protocol } from '@synod/protocol';
import { withoutSecrets } from '@synod/protocol/internal/secrets';
import type { Observable } from 'rxjs';
import type { AnyActorRef, AnyMachineSnapshot, EventObject } from 'xstate';
import * as xstate from 'xstate';

/** A step of an actor that runs as a pure function. A restart is a step with the event `xstate.init`. */
export interface InspectedStep {
  readonly event: EventObject;
  readonly from?: Address | undefined;
  readonly snapshot: AnyMachineSnapshot;
}

export const INIT_EVENT = { type: 'xstate.init' };

type Inspector = Parameters<AnyActorRef['system']['inspect']>[0];

/**
 * Creates XState's system for an actor that runs as a pure function, and so has none of its own. Its `inspect` reports
 * the actor with its present snapshot, and then each step. Inspectors send what they see to other programs, so they
 * get `(secret)` for the protocol's secrets.
 */
export function inspectableSystem(
  actor: Pick<AnyActorRef, 'id' | 'sessionId' | 'send' | 'getSnapshot'>,
  { machine, secrets }: Protocol,
  steps$: Observable<InspectedStep>,
): AnyActorRef['system'] {
  const { system } = xstate.createEmptyActor();
  const { id, sessionId, send } = actor;
  const shown = (snapshot: AnyMachineSnapshot): AnyMachineSnapshot =>
    secrets
      ? { ...snapshot, ...withoutSecrets({ context: snapshot.context, output: snapshot.output }, secrets) }
      : snapshot;
  const getSnapshot = () => shown(actor.getSnapshot());
  // `isPureActor` tells `createSynodInspector` that this is not one of XState's own actors.
  const actorRef = { id, sessionId, src: machine, logic: machine, system, send, getSnapshot, isPureActor: true };

  system.inspect = (inspector: Inspector) => {
    const observer = xstate.toObserver(inspector);
    const report = (fields: object) => observer.next?.({ rootId: sessionId, actorRef, ...fields } as never);
    const reportStep = ({ from, ...step }: InspectedStep) => {
      const event = withoutSecrets(step.event, secrets);
      const snapshot = shown(step.snapshot);
      // The sender may be on another node, so only its address is known.
      report({ type: '@xstate.event', event, sourceRef: from && { id: from, sessionId: from } });
      report({ type: '@xstate.snapshot', event, snapshot });
    };
    report({ type: '@xstate.actor' });
    reportStep({ event: INIT_EVENT, snapshot: actor.getSnapshot() });
    const subscription = steps$.subscribe(reportStep);
    return { unsubscribe: () => subscription.unsubscribe() };
  };
  return system;
}
