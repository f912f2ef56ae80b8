import {
  type Address,
  impureProtocol,
  isProtocol,
  mayNeedActor,
  needOfActor,
  type Protocol,
  SynodError,
} from '@synod/protocol';
import type { AnyStateMachine } from 'xstate';
import type { Cell, CellOptions } from '../cell.ts';
import type { Host } from '../host.ts';
import { ActorCell } from './actor-cell.ts';
import { MachineCell } from './machine-cell.ts';
import { ProtocolCell } from './protocol-cell.ts';

/**
 * Chooses what runs `logic`: a protocol is a pure function, and so is a machine that only changes its context, raises, emits and waits.
 * All other machines run as XState's own actors.
 * @throws SynodError `PROTOCOL_IMPURE`, `PERSIST_REFUSED`.
 */
export function createCell(
  host: Host,
  address: Address,
  logic: Protocol | AnyStateMachine,
  options: CellOptions,
): Cell {
  if (!isProtocol(logic)) {
    const Kind = options.persist || mayNeedActor(logic) ? ActorCell : MachineCell;
    return new Kind(host, address, logic, options);
  }
  if (options.persist) throw persistRefused(logic);
  const need = needOfActor(logic.machine);
  if (need) throw impureProtocol(logic, need);
  return new ProtocolCell(host, address, logic, options);
}

const persistRefused = ({ name }: Protocol): SynodError =>
  new SynodError(
    'PERSIST_REFUSED',
    `The protocol "${name}" cannot be spawned with persist; list what must survive a restart as "durable" in defineProtocol.`,
  );
