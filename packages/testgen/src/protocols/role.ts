import { type Protocol, type Specification, SynodError } from '@synod/protocol';
import type { AnyStateMachine } from 'xstate';

/**
 * The machine of a role.
 * @throws SynodError `ROLE_UNKNOWN`.
 */
export function machineOf(specification: Specification, role: string): AnyStateMachine {
  return protocolOf(specification, role).machine;
}

export function protocolOf({ name, roles }: Specification, role: string): Protocol {
  const protocol = roles[role];
  if (protocol) return protocol;
  throw new SynodError(
    'ROLE_UNKNOWN',
    `${name} has no role "${role}"; choose one of ${Object.keys(roles).join(', ')}.`,
  );
}
