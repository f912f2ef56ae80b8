import { compareVectors, happensBefore, type VectorClock, vectorMerge } from '@synod/clocks';
import { inRole, type NodeView, type Property } from '@synod/protocol';
import { valueAt } from '../_shared/store/table.ts';
import type { CausalStoreContext } from './context.ts';

export const replicasOf = (nodes: readonly NodeView[]) =>
  inRole<CausalStoreContext>(nodes, 'replica').map(({ context }) => context);

export const appliedBy = ({ self, delivered }: CausalStoreContext): VectorClock => delivered[self] ?? {};

export const hasApplied = (replica: CausalStoreContext, clock: VectorClock): boolean =>
  vectorMerge(appliedBy(replica), clock) === appliedBy(replica);

const ofAllPairs =
  (holds: (one: CausalStoreContext, other: CausalStoreContext) => boolean) => (nodes: readonly NodeView[]) =>
    replicasOf(nodes).every((one, _, all) => all.every((other) => holds(one, other)));

export const causality: readonly Property[] = [
  {
    name: 'Causes First',
    source: 'causal memory: a replica shows a write only after it has applied all that the writer had applied',
    kind: 'always',
    holds: (nodes) =>
      replicasOf(nodes).every((replica) => replica.rows.every(({ clock }) => hasApplied(replica, clock))),
  },
  {
    name: 'No Overwritten Value',
    source: 'causal memory: a replica that has applied a write shows nothing that came before it',
    kind: 'always',
    holds: ofAllPairs((one, other) =>
      other.rows.every(
        ({ key, clock }) => !(hasApplied(one, clock) && happensBefore(one.rows.get(key)?.clock ?? {}, clock)),
      ),
    ),
  },
];

export const convergence: Property = {
  name: 'Convergence',
  source: 'Lloyd et al., causal+: replicas that have applied the same writes show the same values',
  kind: 'always',
  holds: ofAllPairs(
    (one, other) =>
      compareVectors(appliedBy(one), appliedBy(other)) !== 'equal' ||
      other.rows.every(({ key, value }) => valueAt(one, key) === value),
  ),
};
