import { type NeedOfActor, SynodError } from '@synod/statechart';
import type { Protocol } from './protocol.ts';

/** The error for a protocol whose machine does something that only a live actor can do. */
export const impureProtocol = ({ name }: Protocol, { state, does }: NeedOfActor): SynodError =>
  new SynodError(
    'PROTOCOL_IMPURE',
    `The protocol "${name}" must be a pure function, but its state "${state}" ${does}. Spawn the machine itself instead of the protocol, or move this to another actor that the protocol sends messages to.`,
    { details: { protocol: name, state } },
  );
