import { type Address, type Protocol, SynodError } from '@synod/protocol';
import { isProtocol } from '@synod/protocol/internal/define';
import { impureProtocol } from '@synod/protocol/internal/host';
import { checkSupported, liveActorReasonOf } from '@synod/statechart/internal';
import {
  checkShape,
  checkVersions,
  hasRules,
  pureEngineFor,
  warnOfUnknownNames,
} from '@synod/statechart/internal/host';
import type { AnyStateMachine } from 'xstate';
import type { Cell } from '../cell.ts';
import type { CellHost } from '../host.ts';
import { HostingCell } from './hosting-cell.ts';
import { MachineCell } from './machine-cell.ts';
import { ProtocolCell } from './protocol-cell.ts';
import type { CellOptions } from './types.ts';

/**
 * Creates the cell for `logic`. Protocols run as pure functions, as do machines that only assign, raise, emit and use
 * delays. All other machines run as a tree of actors. `isDurable`: its snapshots outlive the process.
 * @throws SynodError `PROTOCOL_IMPURE`, `PROTOCOL_REQUIRED`, `PERSIST_REFUSED`, `MIGRATION_INVALID`, and as
 * `checkSupported` and `checkShape`.
 */
export function createCell(
  host: CellHost,
  address: Address,
  logic: Protocol | AnyStateMachine,
  options: CellOptions,
  isDurable = false,
): Cell {
  checkSupported(isProtocol(logic) ? logic.machine : logic);
  if (!isProtocol(logic)) {
    checkVersions(options);
    checkShape(logic, options, isDurable);
    if (options.migrate) warnOfUnknownNames(logic, options, host);
    if (!options.persist && hasRules(logic) && !liveActorReasonOf(logic)) throw protocolRequired(logic);
    // A pure engine is preferred, because it is faster than a tree of actors.
    const mayBeRestored = options.persist || options.version !== undefined || host.isResumed;
    const engine = !mayBeRestored && pureEngineFor(logic);
    return engine ? new MachineCell(host, address, engine, options) : new HostingCell(host, address, logic, options);
  }
  if (options.persist || options.migrate) throw persistRefused(logic);
  const need = liveActorReasonOf(logic.machine);
  if (need) throw impureProtocol(logic, need);
  return new ProtocolCell(host, address, logic, options);
}

/** Rules count on `event.from`, `event.at`, `input.self` and `input.seed`, which only a protocol gets. */
const protocolRequired = ({ id }: AnyStateMachine): SynodError =>
  new SynodError(
    'PROTOCOL_REQUIRED',
    `The machine "${id}" is made with rulesFor, so it runs only as a protocol; spawn its protocol, or the result of defineProtocol({ name, machine, messages }).`,
  );

const persistRefused = ({ name }: Protocol): SynodError =>
  new SynodError(
    'PERSIST_REFUSED',
    `The protocol "${name}" cannot be spawned with persist or migrate; list what must survive a restart as "durable" in defineProtocol.`,
  );
