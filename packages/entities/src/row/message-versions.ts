import { type Message, SynodError } from '@synod/protocol';
import { describeError } from '@synod/statechart/internal';
import { type MessageValues, migratedMessage, type Versions } from '@synod/statechart/internal/host';
import type { EntitySettings } from '../settings/settings.ts';
import { packArgument, unpackArgument } from '../values/values.ts';
import type { OutboxMessage } from './state.ts';

// A stored message keeps its first form. Its receiver's migrations convert it each time that a machine gets it.

type PackedMessage = Partial<Pick<OutboxMessage, 'event' | 'input' | 'version'>>;

export const valuesOfMessage = ({ event, input }: PackedMessage): MessageValues => ({
  event: unpackArgument(event as Uint8Array) as Message,
  ...(input && { input: unpackArgument(input) }),
});

/** The options `version` and `migrate` as an earlier version had them. */
export const versionsUpTo = (version: number, { migrate }: Versions): Versions => ({
  version,
  migrate: migrate && Object.fromEntries(Object.entries(migrate).filter(([from]) => Number(from) < version)),
});

/**
 * @throws SynodError `MIGRATION_INVALID` if the message must wait for a repair,
 * or `EVENT_REFUSED` if its version is unknown.
 */
export function currentMessage<T extends PackedMessage>(message: T, name: string, receiver: Versions): T {
  if (!receiver.migrate || message.version === receiver.version) return message;
  try {
    const values = migratedMessage(valuesOfMessage(message), message.version ?? 0, receiver);
    if (!values) return message;
    const input = message.input && { input: packArgument(name, 'input', values.input) };
    return { ...message, ...input, event: packArgument(name, 'event', values.event) };
  } catch (cause) {
    const text = `A stored message for the entities "${name}" cannot be migrated: ${describeError(cause)}`;
    throw new SynodError(message.version ? 'MIGRATION_INVALID' : 'EVENT_REFUSED', text, { cause });
  }
}

/** Applies the machine's schemas to a message in its current form. @throws SynodError `EVENT_REFUSED`. */
export function parsedMessage<T extends PackedMessage & { type?: string }>(
  message: T,
  label: string,
  { name, schemas }: EntitySettings,
): T {
  if (!schemas) return message;
  try {
    const { event, input } = valuesOfMessage(message);
    const isCreation = message.type === 'create';
    const hasInput = isCreation || !!message.input;
    return {
      ...message,
      ...(!isCreation && { event: packArgument(name, 'event', schemas.parseEvent(label, event)) }),
      ...(hasInput && { input: packArgument(name, 'input', schemas.parseInput(label, input)) }),
    };
  } catch (cause) {
    throw new SynodError('EVENT_REFUSED', describeError(cause), { cause });
  }
}
