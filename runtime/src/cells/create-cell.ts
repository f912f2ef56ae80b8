import { type Address, type Protocol, SynodError } from '@synod/protocol';
import { isProtocol } from '@synod/protocol/internal/define';
import { impureProtocol } from '@synod/protocol/internal/host';
import { checkSupported, liveActorReasonOf } from '@synod/statechart/internal';
import { checkVersions, isMadeOfRules, pureEngineFor, warnOfUnknownNames } from '@synod/statechart/internal/host';
import type { AnyStateMachine } from 'xstate';
import type { Cell } from '../cell.ts';
import type { CellHost } from '../host.ts';
import { HostingCell } from './hosting-cell.ts';
import { bareProtocol, MachineCell, RulesCell } from './machine-cell.ts';
import { ProtocolCell } from './protocol-cell.ts';
import type { CellOptions } from './types.ts';

/**
 * Creates the cell for `logic`. Protocols run as pure functions, as do machines that only assign, raise, emit and use
 * delays. All other machines run as XState actors.
 * @throws SynodError `PROTOCOL_IMPURE`, `PERSIST_REFUSED`, `MIGRATION_INVALID`, and as `checkSupported`.
 */
export function createCell(
  host: CellHost,
  address: Address,
  logic: Protocol | AnyStateMachine,
  options: CellOptions,
): Cell {
  checkSupported(isProtocol(logic) ? logic.machine : logic);
  if (!isProtocol(logic)) {
    checkVersions(options);
    if (options.migrate) warnOfUnknownNames(logic, options, host);
    if (!options.persist && isMadeOfRules(logic)) return new RulesCell(host, address, bareProtocol(logic), options);
    // A pure engine is preferred, because it is several times faster than XState's actors.
    const mayBeRestored = options.persist || options.version !== undefined || host.isResumed;
    const engine = !mayBeRestored && pureEngineFor(logic);
    return engine ? new MachineCell(host, address, engine, options) : new HostingCell(host, address, logic, options);
  }
  if (options.persist || options.migrate) throw persistRefused(logic);
  const need = liveActorReasonOf(logic.machine);
  if (need) throw impureProtocol(logic, need);
  return new ProtocolCell(host, address, logic, options);
}

const persistRefused = ({ name }: Protocol): SynodError =>
  new SynodError(
    'PERSIST_REFUSED',
    `The protocol "${name}" cannot be spawned with persist or migrate; list what must survive a restart as "durable" in defineProtocol.`,
  );
