import type { LinkFault } from '@synod/protocol/internal/host';
import { isLinkFault, type TraceFault } from '@synod/protocol/internal/trace';
import type { FaultState, PartitionGroups } from '../system/controls.ts';
import type { FaultSpan } from './spans.ts';

// Reconstructs the faults that were active at a position in the trace.

type Partition = Extract<TraceFault, { kind: 'partition' }>;

/** The faults active after `cursor` records. `all` lists the nodes. Crashes are part of the system state instead. */
export function faultsAt(spans: readonly FaultSpan[], cursor: number, all: readonly string[]): FaultState {
  const inForce = spans.filter(
    ({ index, endIndex }) => index < cursor && (endIndex ?? Number.POSITIVE_INFINITY) >= cursor,
  );
  const faults = inForce.map(({ fault }) => fault);
  const [groups = [], ...others] = inForce.flatMap((span) => partsOf(span, all));
  return {
    paused: [...new Set(faults.flatMap((fault) => (fault.kind === 'pause' ? fault.nodes : [])))],
    groups,
    // A second simultaneous partition, or one without groups, is represented as link faults.
    links: [
      ...others.flatMap(lossesBetween),
      ...faults.flatMap((fault) => (fault.kind === 'partition' ? lossesOf(fault) : isLinkFault(fault) ? [fault] : [])),
    ],
    rates: Object.fromEntries(
      faults.flatMap((fault) =>
        fault.kind === 'skew' && fault.rate !== 1 ? fault.nodes.map((node) => [node, fault.rate]) : [],
      ),
    ),
  };
}

/**
 * A partition's groups. A single group is separated from the other nodes that reported the fault,
 * or else from all nodes.
 */
function partsOf({ fault, nodes }: FaultSpan, all: readonly string[]): readonly PartitionGroups[] {
  if (fault.kind !== 'partition' || !fault.groups) return [];
  const [only, ...more] = fault.groups;
  const touched = [...nodes].some((node) => !only?.includes(node)) ? [...nodes] : all;
  const parted = only && more.length === 0 ? [only, touched.filter((node) => !only.includes(node))] : fault.groups;
  const parts = parted.filter(({ length }) => length > 0);
  return parts.length > 1 ? [parts] : [];
}

const lossesBetween = (groups: PartitionGroups): LinkFault[] =>
  groups.flatMap((from) =>
    groups.filter((to) => to !== from).map((to): LinkFault => ({ kind: 'drop', from, to, chance: 1 })),
  );

/** Represents a one-way or ring partition as link faults. */
function lossesOf({ ring = [], from, to }: Partition): LinkFault[] {
  if (from && to) return [{ kind: 'drop', from, to, chance: 1 }];
  return ring.flatMap((node, at): LinkFault[] => {
    const near = new Set([node, ring.at(at - 1), ring[(at + 1) % ring.length]]);
    const far = ring.filter((other) => !near.has(other));
    return far.length > 0 ? [{ kind: 'drop', from: [node], to: far, chance: 1 }] : [];
  });
}
