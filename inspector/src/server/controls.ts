import { SynodError } from '@synod/protocol';
import type { LinkFault } from '@synod/protocol/internal/host';
import { type FaultEvent, faultBegins, faultEnds } from '@synod/protocol/internal/trace';
import type { ControlFrame } from '../model/system/control-frame.ts';
import {
  CONTROLS,
  type Control,
  controlOf,
  type LinkControl,
  type NodeClockSkew,
  type NodeControl,
  type PartitionGroups,
  type SentCommand,
} from '../model/system/controls.ts';
import type { SystemState } from '../model/system/state.ts';

/** Applies one kind of link fault. */
type ApplyLinkFault = (fault: LinkFault) => Promise<void>;

/**
 * The actions that your program implements. The page offers only these. Each rejects with a coded error on failure.
 * They apply to nodes, and each is recorded in the traces of the nodes that it affects. The runtime's
 * `createFaultyTransport` and `createSkewedClock` implement most of them.
 */
export interface Controls
  extends Readonly<
    Partial<Record<NodeControl, (node: string) => Promise<void>> & Record<LinkControl, ApplyLinkFault>>
  > {
  /** Nodes that are not listed form one more group. */
  partition?(groups: PartitionGroups): Promise<void>;
  heal?(): Promise<void>;
  skew?(node: string, skew: NodeClockSkew): Promise<void>;
  /** Removes all network and clock faults. */
  clear?(): Promise<void>;
  /** Returns the value of a key, or null if there is no such key. */
  read?(key: string): Promise<string | null>;
  /**
   * Writes a key. Call `sending` before the command leaves, so that the story follows it. Any error other than a
   * `SynodError` with `definite` leaves the write in doubt. `sending` takes the values of the fields that the
   * protocol's `view.request` names. The story misses stages if one step appends more than 24 entries.
   */
  write?(key: string, value: string, sending: (command: SentCommand) => void): Promise<void>;
}

/** The names of the implemented controls. */
export const implementedControlNames = (controls: Controls | undefined): readonly Control[] =>
  CONTROLS.filter((control) => controls?.[control] !== undefined);

/** A validated control request: the affected nodes, the fault or note for their traces, and the function to run. */
export interface ControlAction {
  readonly nodes: readonly string[];
  readonly entry: FaultEvent | string;
  act(): Promise<void>;
}

/** @throws SynodError `CONTROL_UNAVAILABLE`, `NODE_UNKNOWN`. */
export function prepareControl(
  frame: ControlFrame,
  controls: Controls | undefined,
  system: SystemState,
): ControlAction {
  if (!controls)
    throw new SynodError('CONTROL_UNAVAILABLE', 'This inspector is read-only: it was started without controls.');
  const control = controlOf(frame);
  if (controls[control] === undefined)
    throw new SynodError('CONTROL_UNAVAILABLE', `This inspector has no control "${control}".`);
  const [nodes, entry] = traceEntryOf(frame, Object.keys(system));
  return { nodes, entry, act: async () => carryOut(frame, controls) };
}

async function carryOut(frame: ControlFrame, controls: Controls): Promise<void> {
  switch (frame.control) {
    case 'partition':
      return controls.partition?.(frame.groups);
    case 'disturb':
      return controls[frame.fault.kind as LinkControl]?.(frame.fault);
    case 'skew':
      return controls.skew?.(frame.node, { rate: frame.rate, jumpMs: frame.jumpMs });
    case 'heal':
    case 'clear':
      return controls[frame.control]?.();
    default:
      return controls[frame.control]?.(frame.node);
  }
}

const PERSON = { by: 'person', asked: 'the inspector' } as const;

/** The nodes that a request affects, and the entry for their traces. @throws SynodError `NODE_UNKNOWN`. */
function traceEntryOf(
  frame: ControlFrame,
  all: readonly string[],
): readonly [nodes: readonly string[], entry: ControlAction['entry']] {
  const known = (node: string): string => {
    if (!all.includes(node)) throw new SynodError('NODE_UNKNOWN', `There is no node "${node}".`);
    return node;
  };
  switch (frame.control) {
    case 'partition': {
      const groups = frame.groups.map((group) => group.map(known));
      const rest = all.filter((node) => !groups.some((group) => group.includes(node)));
      return [all, faultBegins({ kind: 'partition', groups: rest.length > 0 ? [...groups, rest] : groups }, PERSON)];
    }
    case 'disturb': {
      const { from = all, to = all } = frame.fault;
      return [[...new Set([...from, ...to].map(known))], faultBegins(frame.fault, PERSON)];
    }
    case 'skew': {
      const { rate, jumpMs } = frame;
      const skew = { kind: 'skew', nodes: [known(frame.node)], rate, ...(jumpMs > 0 && { jumpMs }) } as const;
      return [skew.nodes, faultBegins(skew, PERSON)];
    }
    case 'heal':
      return [all, faultEnds({ kind: 'partition' }, PERSON)];
    case 'clear':
      return [all, faultEnds({ kind: 'all' }, PERSON)];
    case 'pause':
    case 'resume': {
      const nodes = [known(frame.node)];
      return [nodes, (frame.control === 'pause' ? faultBegins : faultEnds)({ kind: 'pause', nodes }, PERSON)];
    }
    default:
      return [[known(frame.node)], `${frame.control} by a person at the inspector`];
  }
}
