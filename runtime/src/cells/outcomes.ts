import { SynodError } from '@synod/protocol';
import type { EventOutcome } from '@synod/statechart/internal/host';
import type { AnyMachineSnapshot } from 'xstate';
import type { ArrivedMessage } from '../mailbox.ts';

/**
 * Notes the outcome of a message for its caller, whom `Cell.answer` tells once the step is stored.
 * With `mustBeTaken`, the message is an `ask` that can get no reply otherwise.
 */
export function noteOutcome(
  entry: ArrivedMessage,
  before: AnyMachineSnapshot,
  outcome: EventOutcome,
  mustBeTaken: boolean,
): void {
  entry.receipt?.handled?.(outcome);
  if (outcome.taken || !mustBeTaken) return;
  const { guards } = outcome;
  const subject = guards.length === 1 ? 'the guard' : 'the guards';
  const why = guards.length > 0 ? `${subject} ${guards.join(', ')} refused it` : 'no transition handles it';
  entry.notTaken = new SynodError(
    'EVENT_NOT_TAKEN',
    `${entry.to} has not taken the event ${entry.message.type.slice(0, 100)}, because ${why} in the state ${JSON.stringify(before.value)}.`,
  );
}
