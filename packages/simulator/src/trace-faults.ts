import type { TraceFault } from '@synod/protocol/internal/trace';
import type { Fault } from './faults.ts';
import type { ResolvedPartition } from './partition.ts';

// Converts scheduled faults to their trace representation, with the nodes that they actually affected.

/** Converts a partition. `name` maps a node's index to its name. */
export function tracePartition(partition: ResolvedPartition, name: (index: number) => string): TraceFault {
  const names = (nodes: readonly number[]) => nodes.map(name);
  if ('ring' in partition) return { kind: 'partition', ring: names(partition.ring) };
  if ('from' in partition) return { kind: 'partition', from: names(partition.from), to: names(partition.to) };
  return { kind: 'partition', groups: partition.groups.map(names) };
}

/** Converts any fault but a partition. `nodes` are the affected nodes, and `name` resolves `*busiest`. */
export function traceFault(
  fault: Exclude<Fault, { kind: 'partition' }>,
  nodes: readonly string[],
  name: (node: string) => string,
): TraceFault {
  switch (fault.kind) {
    case 'crash':
      return { kind: 'crash', nodes };
    case 'pause':
      return { kind: 'pause', nodes, ...(fault.timers && { timers: fault.timers }) };
    case 'skew':
      return { kind: 'skew', nodes, rate: 1 + fault.drift, ...(fault.jumpMs && { jumpMs: fault.jumpMs }) };
    case 'disk': {
      const { mode, slowness } = fault;
      return { kind: 'disk', nodes, mode, ...(slowness !== undefined && { slowness }) };
    }
    default: {
      const { atMs: _, forMs: __, from, to, ...what } = fault;
      return { ...what, ...(from && { from: from.map(name) }), ...(to && { to: to.map(name) }) };
    }
  }
}
