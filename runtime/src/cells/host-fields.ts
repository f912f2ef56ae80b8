import { type Address, type Message, nodeOf, SynodError } from '@synod/protocol';
import { isAddress } from '@synod/protocol/internal/define';
import type { MessageValidation } from '@synod/protocol/internal/host';
import { isObject } from '@synod/protocol/internal/values';
import { isBytes, isError, localPrototypeOf } from '@synod/statechart/internal';
import { defineHidden } from '@synod/statechart/internal/host';
import type { AnyStateMachine } from 'xstate';
import type { CellHost } from '../host.ts';

// An app's machine gets its events and input unchanged. With `hostFields`, it can also read the host's fields in them.

/** The inputs with which to start a machine. If it throws with the first one, the second one is tried. */
export function candidateInputs(
  machine: AnyStateMachine,
  given: unknown,
  host: { self: Address; seed: number } | false,
  isStored = false,
): readonly unknown[] {
  const isLiteral = isObject(given) && localPrototypeOf(given) === Object.prototype;
  if (!host || (given !== undefined && !isLiteral)) return [given];
  const input = { ...(given as object) };
  for (const [field, value] of Object.entries(host)) if (!(field in input)) defineHidden(input, field, value);
  if (given) return [input];
  // If no input was given, pass none unless the machine reads the host's fields. `input?.self` reads one without
  // throwing. What is stored must not depend on the text of a function.
  const { context } = machine.config;
  const mayRead = !isStored && typeof context === 'function' && /\.self\b|\bseed\b/.test(String(context));
  return mayRead ? [input] : [undefined, input];
}

const invalid = (text: string): MessageValidation => ({ error: new SynodError('MESSAGE_INVALID', text) });

const ADVICE = 'spawn the receiver with hostFields: false and read senderOf(event), or rename the field';

/**
 * Checks an event from another node.
 * With `hostFields`, the machine may trust `event.from`, so a peer cannot put an address there.
 */
export function validateEvent(
  host: CellHost,
  message: Message,
  sender: Address,
  hostFields: boolean,
): MessageValidation {
  const type = message.type.slice(0, 100);
  if (type.startsWith('xstate.')) return invalid(`Only XState itself sends events such as "${type}".`);
  if (!hostFields || !('from' in message) || message.from === sender || !containsAt(message.from)) return { message };
  const { from, at: _, ...rest } = message as Message & { from: unknown; at?: unknown };
  const isEmail = isAddress(from) && nodeOf(from).includes('.') && !nodeOf(sender).includes('.');
  if (isEmail || !isAddress(from))
    return invalid(`The field "from" of ${type} contains "@", and could be taken for its sender; ${ADVICE}.`);
  host.warn(
    'SENDER_REPLACED',
    `${type} from the node ${nodeOf(sender)} had an address in "from", which was replaced by its sender; to keep it, ${ADVICE}.`,
  );
  return { message: rest };
}

/** Arrays, bytes and errors become text when a machine uses them as a key. */
function containsAt(value: unknown): boolean {
  if (Array.isArray(value)) return value.some(containsAt);
  return (typeof value === 'string' || isBytes(value) || isError(value)) && String(value).includes('@');
}
