// Finds what works in the checker and the simulator, but not in the same way on real nodes.

import {
  type Address,
  describeError,
  isSynodError,
  type Message,
  WatchedEnvironment,
  withVirtualEnvironment,
} from '@synod/statechart/internal';
import { nodeOf } from '../define/address.ts';
import type { StepProperty } from '../define/property.ts';
import type { Protocol } from '../define/protocol.ts';
import { messageToPlainData } from '../host/message-values.ts';
import { validateMessage } from '../host/messages.ts';
import { isPlainData } from '../host/serialisable.ts';
import { redactValue } from '../secrets/redact-value.ts';
import { BY_VALUE, firstDifference } from '../values/difference.ts';
import type { ClusterConfiguration } from './cluster.ts';

/** A reason why a protocol may behave differently on real nodes than in the checker or the simulator. */
export interface ProtocolWarning {
  /** `MESSAGE_UNKNOWN`, `MESSAGE_INVALID`, `NOT_SERIALISABLE`, `MESSAGE_CHANGED`, `STEP_IMPURE` or `SETTING_UNUSED`. */
  readonly code: string;
  /** The type of the message or the function called, with the roles. A result has one warning per code and subject. */
  readonly subject: string;
  /** Describes the first case: the actors, the cause, and what to do. */
  readonly message: string;
}

/** The property that a refused message violates. With the option `strict`, each warning does. */
export const NO_WARNINGS: StepProperty = {
  name: 'Messages arrive as sent, and steps are pure',
  source: 'the rules of the runtime',
  kind: 'step',
  holds: () => true,
};

/** Whether the runtime would refuse the message of a warning. That is a violation, also without `strict`. */
export const isRefusal = ({ code }: ProtocolWarning): boolean =>
  ['MESSAGE_UNKNOWN', 'MESSAGE_INVALID', 'NOT_SERIALISABLE'].includes(code);

/** Whether `accept` of a configuration names a warning, as `CODE:SUBJECT`. */
export const isAccepted = (
  { accept }: Pick<ClusterConfiguration, 'accept'>,
  { code, subject }: ProtocolWarning,
): boolean => accept?.includes(`${code}:${subject}`) === true;

/** Keeps the first warning of each code and subject. */
export function addWarning<W extends ProtocolWarning>(warnings: W[], warning: W): void {
  if (!warnings.some(({ code, subject }) => code === warning.code && subject === warning.subject))
    warnings.push(warning);
}

interface AuditedActor {
  readonly address: Address;
  readonly role: string;
  readonly protocol: Protocol;
}

/**
 * Applies the runtime's rules to a message. `receiver` is undefined for an address outside the model.
 * Within one node, the runtime neither encodes nor validates a message.
 */
export function auditMessage(
  sender: AuditedActor,
  to: Address,
  receiver: AuditedActor | undefined,
  message: Message,
): ProtocolWarning | undefined {
  const problem = problemOf(message, receiver?.protocol);
  if (!problem || to.endsWith(`@${nodeOf(sender.address)}`)) return undefined;
  return {
    code: problem.code,
    subject: `${message.type} from ${sender.role} to ${receiver?.role ?? 'a non-member'}`,
    message: redactValue(`${message.type} from ${sender.address} to ${to} ${problem.text}`),
  };
}

function problemOf(message: Message, receiver: Protocol | undefined): { code: string; text: string } | undefined {
  const lost = (code: string, cause: string) => ({ code, text: `is lost on a real network: ${cause}` });
  try {
    if (!isPlainData(message)) messageToPlainData(message);
    if (!receiver) return undefined;
    const { message: parsed, error } = validateMessage(receiver, message);
    if (error?.code === 'MESSAGE_UNKNOWN')
      return lost(error.code, `${receiver.name} does not declare it; add its schema to "messages".`);
    if (error) return lost(error.code, `${error.message} Correct the message or its schema.`);
    const field = changedField(message, parsed);
    if (field === undefined) return undefined;
    const text = `arrives changed on a real network: the schema of ${receiver.name} adds, removes or changes "${field}". Send what the schema returns, or correct the schema.`;
    return { code: 'MESSAGE_CHANGED', text };
  } catch (error) {
    if (isSynodError(error, 'NOT_SERIALISABLE')) return lost(error.code, error.message);
    // The text of an error may quote a secret.
    return lost('MESSAGE_INVALID', `its schema throws${receiver?.secrets ? '' : ` "${describeError(error)}"`}.`);
  }
}

/** Returns the first field in which two messages differ. The host overwrites `from` and `at`, so they do not count. */
function changedField(sent: Message, parsed: Message): string | undefined {
  if (!firstDifference(sent, parsed, BY_VALUE)) return undefined;
  return firstDifference({ ...sent, from: 0, at: 0 }, { ...parsed, from: 0, at: 0 }, BY_VALUE)?.path[0];
}

const environment = new WatchedEnvironment();

/**
 * Executes a step, and warns if it reads the system's clock or random numbers. `event` is undefined for a start.
 * Wrap many steps in `withPatchedGlobals`, which makes each much faster.
 */
export function auditStep<T>(
  { address, role }: AuditedActor,
  event: string | undefined,
  step: () => T,
  warn: (warning: ProtocolWarning) => void,
): T {
  try {
    return withVirtualEnvironment(environment, step);
  } finally {
    for (const call of environment.calls) {
      environment.calls.delete(call);
      warn({
        code: 'STEP_IMPURE',
        subject: `${call} in ${role}`,
        message: `${address} calls ${call} ${event === undefined ? 'at its start' : `on "${event}"`}, so its runs cannot be repeated; take the time from event.at, and random numbers from nextRandom and input.seed.`,
      });
    }
  }
}
