import { type Address, type Message, type Protocol, SynodError, type Validated } from '@synod/protocol';
import type { AnyStateMachine } from 'xstate';
import type { CellOptions } from '../cell.ts';
import type { Host } from '../host.ts';
import { ProtocolCell } from './protocol-cell.ts';

/** Runs a machine that is no protocol, and that asks for nothing that a pure function cannot do. */
export class MachineCell extends ProtocolCell {
  protected override readonly isProtocol = false;

  constructor(host: Host, address: Address, machine: AnyStateMachine, options: CellOptions) {
    super(host, address, bare(machine), options);
  }

  override validate(message: Message): Validated {
    return validateEvent(message);
  }
}

/** A machine as a protocol without schemas, durable fields or properties. */
export const bare = (machine: AnyStateMachine): Protocol => ({
  name: 'machine',
  machine,
  messages: {},
  durable: [],
  properties: [],
});

/** Checks what another node sends to a machine. It has no schemas; but the end of a delay, or of a child, is for XState alone to tell. */
export const validateEvent = (message: Message): Validated =>
  message.type.startsWith('xstate.')
    ? {
        error: new SynodError(
          'MESSAGE_INVALID',
          `Only XState itself sends events such as "${message.type.slice(0, 100)}".`,
        ),
      }
    : { message };
