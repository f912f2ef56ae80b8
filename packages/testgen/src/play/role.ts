import { type Protocol, type Specification, SynodError } from '@synod/protocol';
import type { AnyStateMachine } from 'xstate';

/**
 * The machine of a role.
 * @throws SynodError `ROLE_UNKNOWN`.
 */
export function machineOf(specification: Specification, role: string): AnyStateMachine {
  return protocolOfRole(specification, role).machine;
}

export function protocolOfRole({ name, roles }: Specification, role: string): Protocol {
  const protocol = roles[role];
  if (protocol) return protocol;
  throw new SynodError(
    'ROLE_UNKNOWN',
    `${name} has no role "${role}"; choose one of ${Object.keys(roles).join(', ')}.`,
  );
}
