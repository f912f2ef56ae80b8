import { type Address, impureProtocol, isProtocol, needOfActor, type Protocol, SynodError } from '@synod/protocol';
import { checkVersions, isMadeOfRules, pureEngineFor } from '@synod/statechart/host';
import type { AnyStateMachine } from 'xstate';
import type { Cell } from '../cell.ts';
import type { Host } from '../host.ts';
import { ActorCell } from './actor-cell.ts';
import { bare, MachineCell, RulesCell } from './machine-cell.ts';
import { ProtocolCell } from './protocol-cell.ts';
import type { CellOptions } from './types.ts';

/**
 * Chooses what runs `logic`: a protocol is a pure function, and so is a machine that only changes its context, raises, emits and waits.
 * All other machines run as XState's own actors.
 * @throws SynodError `PROTOCOL_IMPURE`, `PERSIST_REFUSED`, `MIGRATION_INVALID`.
 */
export function createCell(
  host: Host,
  address: Address,
  logic: Protocol | AnyStateMachine,
  options: CellOptions,
): Cell {
  if (!isProtocol(logic)) {
    checkVersions(options);
    if (!options.persist && isMadeOfRules(logic)) return new RulesCell(host, address, bare(logic), options);
    const mayBeRestored = options.persist || options.version !== undefined || host.isResumed;
    const engine = !mayBeRestored && pureEngineFor(logic);
    return engine ? new MachineCell(host, address, engine, options) : new ActorCell(host, address, logic, options);
  }
  if (options.persist || options.migrate) throw persistRefused(logic);
  const need = needOfActor(logic.machine);
  if (need) throw impureProtocol(logic, need);
  return new ProtocolCell(host, address, logic, options);
}

const persistRefused = ({ name }: Protocol): SynodError =>
  new SynodError(
    'PERSIST_REFUSED',
    `The protocol "${name}" cannot be spawned with persist or migrate; list what must survive a restart as "durable" in defineProtocol.`,
  );
