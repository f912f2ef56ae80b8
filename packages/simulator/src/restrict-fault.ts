import type { Fault, PartitionShape } from './faults.ts';

/** Filters a fault's lists of nodes. Returns undefined if too few nodes remain. */
export function restrictFaultToNodes(fault: Fault, keep: (names: readonly string[]) => string[]): Fault | undefined {
  if ('nodes' in fault) {
    const nodes = keep(fault.nodes);
    return nodes.length > 0 ? { ...fault, nodes } : undefined;
  }
  if (fault.kind === 'partition') {
    const between = restrictShape(fault.between, keep);
    return between && { ...fault, between };
  }
  const from = fault.from && keep(fault.from);
  const to = fault.to && keep(fault.to);
  if (from?.length === 0 || to?.length === 0) return undefined;
  return { ...fault, ...(from && { from }), ...(to && { to }) };
}

function restrictShape(
  between: PartitionShape,
  keep: (names: readonly string[]) => string[],
): PartitionShape | undefined {
  switch (between.shape) {
    case 'groups': {
      const groups = between.groups.map(keep).filter((group) => group.length > 0);
      return groups.length > 1 ? { ...between, groups } : undefined;
    }
    case 'bridge': {
      const left = keep(between.left);
      const right = keep(between.right);
      return left.length > 0 && right.length > 0 ? { ...between, left, right } : undefined;
    }
    case 'oneWay': {
      const from = keep(between.from);
      const to = keep(between.to);
      return from.length > 0 && to.length > 0 ? { ...between, from, to } : undefined;
    }
    case 'ring': {
      const order = keep(between.order);
      return order.length > 3 ? { ...between, order } : undefined;
    }
    default:
      return between;
  }
}
