import { isOnLinks, type LinkFault, type TraceFault } from '@synod/protocol';
import type { Faults, Groups } from '../world/controls.ts';
import type { Span } from './spans.ts';

// What was done to the nodes at a moment, read back from the records that tell of it.

type Partition = Extract<TraceFault, { kind: 'partition' }>;

/** What lay on nodes, network and clocks once `cursor` records had happened; `all` are the nodes there were. Crashes are told by the world. */
export function faultsAt(spans: readonly Span[], cursor: number, all: readonly string[]): Faults {
  const inForce = spans.filter(
    ({ index, endIndex }) => index < cursor && (endIndex ?? Number.POSITIVE_INFINITY) >= cursor,
  );
  const faults = inForce.map(({ fault }) => fault);
  const [groups = [], ...others] = inForce.flatMap((span) => partsOf(span, all));
  return {
    paused: [...new Set(faults.flatMap((fault) => (fault.kind === 'pause' ? fault.nodes : [])))],
    groups,
    // A second partition at the same time is told by what it does to links, and so is one that is no matter of groups.
    links: [
      ...others.flatMap(lossesBetween),
      ...faults.flatMap((fault) => (fault.kind === 'partition' ? lossesOf(fault) : isOnLinks(fault) ? [fault] : [])),
    ],
    rates: Object.fromEntries(
      faults.flatMap((fault) =>
        fault.kind === 'skew' && fault.rate !== 1 ? fault.nodes.map((node) => [node, fault.rate]) : [],
      ),
    ),
  };
}

/** Who could reach whom; one group alone is parted from the others that told of it or, where none did, from all. */
function partsOf({ fault, nodes }: Span, all: readonly string[]): readonly Groups[] {
  if (fault.kind !== 'partition' || !fault.groups) return [];
  const [only, ...more] = fault.groups;
  const touched = [...nodes].some((node) => !only?.includes(node)) ? [...nodes] : all;
  const parted = only && more.length === 0 ? [only, touched.filter((node) => !only.includes(node))] : fault.groups;
  const parts = parted.filter(({ length }) => length > 0);
  return parts.length > 1 ? [parts] : [];
}

const lossesBetween = (groups: Groups): LinkFault[] =>
  groups.flatMap((from) =>
    groups.filter((to) => to !== from).map((to): LinkFault => ({ kind: 'drop', from, to, chance: 1 })),
  );

/** What a partition cuts that leaves some of the ways between two nodes. */
function lossesOf({ ring = [], from, to }: Partition): LinkFault[] {
  if (from && to) return [{ kind: 'drop', from, to, chance: 1 }];
  return ring.flatMap((node, at): LinkFault[] => {
    const near = new Set([node, ring.at(at - 1), ring[(at + 1) % ring.length]]);
    const far = ring.filter((other) => !near.has(other));
    return far.length > 0 ? [{ kind: 'drop', from: [node], to: far, chance: 1 }] : [];
  });
}
