import { describeUserCause } from '@synod/files/internal/modules';
import type { SimulationConfiguration } from '@synod/protocol';
import type { DropReason } from '@synod/protocol/internal/trace';
import type { LogEntry, System } from '@synod/runtime';
import { tell } from './launched.ts';

/** Losses that are normal: an injected fault, a node that is down, or a member that has finished. */
const NORMAL: readonly DropReason[] = ['fault', 'unreachable', 'queue-full', 'stopped', 'dead-letter'];

/** Prints the failures of machines, and refused connections. `reportLosses` prints the lost messages. */
export function reportFailure({ level, code, text, count, error }: LogEntry): void {
  if (level !== 'error' && !/^(EVENT_REFUSED|HANDSHAKE_|FRAME_)/.test(code)) return;
  const cause = describeUserCause(error);
  tell(`${code}: ${text}${cause ? ` Cause: ${cause}` : ''}${count > 1 ? ` (${count} times)` : ''}`);
}

/** Prints the messages that are lost by a mistake in the protocol, once for each type of message and reason. */
export function reportLosses(system: System, { members }: SimulationConfiguration): void {
  const known = new Set(members.map(({ address }) => address));
  const told = new Set<string>();
  system.trace$.subscribe((record) => {
    if (record.type !== 'drop' || record.to === undefined) return;
    const { message, from, to, reason, detail } = record;
    // A member may answer a request, whose sender is the node's own address.
    const isKnown = known.has(to) || to === `system@${system.node}`;
    const key = `${message} ${reason}`;
    if ((isKnown && NORMAL.includes(reason)) || told.has(key)) return;
    told.add(key);
    const why = isKnown ? (detail ?? reason) : 'the simulation has no member with this address.';
    tell(`${message} from ${from} to ${to} was lost: ${why}`);
  });
}
