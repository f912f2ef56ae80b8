import { type Message, SynodError } from '@synod/protocol';
import type { MessageValidation } from '@synod/protocol/internal/host';

/** Checks an event that another node sends to an app's machine. */
export function validateEvent(message: Message): MessageValidation {
  if (!message.type.startsWith('xstate.')) return { message };
  const text = `Only XState itself sends events such as "${message.type.slice(0, 100)}".`;
  return { error: new SynodError('MESSAGE_INVALID', text) };
}
