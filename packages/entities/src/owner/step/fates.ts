import type { ActorStep } from '@synod/runtime/internal/hosting';
import type { AnyStateMachine } from 'xstate';
import type { EntityDraft, EntityState, OutboxMessage } from '../../row/state.ts';
import { createPatch } from '../../values/patch.ts';

/**
 * The code with which the step of a message rejects it, or undefined if it is taken. A sender may refund a message
 * that is not taken, so one that may have had an effect is left to an operator.
 */
export function rejectionOf(
  machine: AnyStateMachine,
  before: EntityState,
  step: ActorStep,
  key: string | undefined,
): string | undefined {
  const [cause] = step.causes;
  const isOther = () => createPatch(before.actor, step.record, true) !== undefined;
  if (!cause?.outcome?.taken) {
    // An `onSnapshot` may assign the values that the context had.
    const hasActed = step.transaction.effects.length + step.outputs.length > 0;
    const isUnclear = before.createdBy === key || (step.hasChanged && (hasActed || isOther()));
    return isUnclear ? 'ENTITY_MESSAGE_IN_DOUBT' : 'EVENT_NOT_TAKEN';
  }
  if (!step.isTakenByWildcard) return undefined;
  // A wildcard may only log an event that is unknown, or that a guard has refused.
  const hasEffect = step.reachesOthers || isOther();
  return hasEffect && !machine.events.includes(cause.event.type) ? undefined : 'ENTITY_MESSAGE_IN_DOUBT';
}

/**
 * Returns the message if the step that takes its report removes it.
 * A wildcard may have refunded it or only logged it, so then it is kept.
 */
export function messageRemovedByReport(
  draft: EntityDraft,
  step: ActorStep,
  message: OutboxMessage,
): OutboxMessage | undefined {
  if (message.isOptional || !step.isTakenByWildcard) return message;
  draft.unclaimed = [...(draft.unclaimed ?? []), [message.key, 'ENTITY_MESSAGE_IN_DOUBT']];
  return undefined;
}
