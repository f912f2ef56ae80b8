import { compareVectors, happensBefore, type VectorClock, vectorMerge } from '@synod/clocks';
import { inRole, type NodeView, type Property } from '@synod/protocol';
import { describeFirst, describeFirstPair } from '../../_shared/evidence.ts';
import { storedValue } from '../../_shared/store/table.ts';
import type { CausalStoreContext } from '../context.ts';

export const replicaContexts = (nodes: readonly NodeView[]) =>
  inRole<CausalStoreContext>(nodes, 'replica').map(({ context }) => context);

export const appliedClockOf = ({ self, delivered }: CausalStoreContext): VectorClock => delivered[self] ?? {};

export const hasApplied = (replica: CausalStoreContext, clock: VectorClock): boolean =>
  vectorMerge(appliedClockOf(replica), clock) === appliedClockOf(replica);

const ofAllPairs =
  (holds: (one: CausalStoreContext, other: CausalStoreContext) => boolean) => (nodes: readonly NodeView[]) =>
    replicaContexts(nodes).every((one, _, all) => all.every((other) => holds(one, other)));

export const causality: readonly Property[] = [
  {
    name: 'Causes First',
    about: 'A replica shows a write only after it has applied every write that came before it.',
    source: 'causal memory: a replica shows a write only after it has applied all that the writer had applied',
    kind: 'always',
    holds: (nodes) =>
      replicaContexts(nodes).every((replica) => replica.rows.every(({ clock }) => hasApplied(replica, clock))),
    evidence: (nodes) =>
      describeFirstPair(replicaContexts(nodes), (replica, other) =>
        describeFirst(replica.rows.values(), (row) => {
          const cause = other.rows.find(({ clock }) => happensBefore(clock, row.clock) && !hasApplied(replica, clock));
          const actor = replica.self;
          const shown = `“${row.key} = ${row.value}”`;
          const missing = `“${cause?.key} = ${cause?.value}”`;
          return (
            cause && {
              summary: `${actor} shows the write ${shown}, but lacks ${missing}, which came before it.`,
              facts: [
                { actor, label: 'shows', value: shown },
                { actor, label: 'lacks', value: missing, isWrong: true },
              ],
            }
          );
        }),
      ),
  },
  {
    name: 'No Overwritten Value',
    about: 'A replica that has applied a write never shows an older value of that key.',
    source: 'causal memory: a replica that has applied a write shows nothing that came before it',
    kind: 'always',
    holds: ofAllPairs((one, other) =>
      other.rows.every(
        ({ key, clock }) => !(hasApplied(one, clock) && happensBefore(one.rows.get(key)?.clock ?? {}, clock)),
      ),
    ),
    evidence: (nodes) =>
      describeFirstPair(replicaContexts(nodes), (one, other) =>
        describeFirst(
          other.rows.values(),
          ({ key, value, clock }) =>
            hasApplied(one, clock) &&
            happensBefore(one.rows.get(key)?.clock ?? {}, clock) &&
            `${one.self} has applied the write ${key} = ${value}, but shows ${key} = ${storedValue(one, key)}.`,
        ),
      ),
  },
];

export const convergence: Property = {
  name: 'Convergence',
  about: 'Replicas that have applied the same writes show the same values.',
  source: 'Lloyd et al., causal+: replicas that have applied the same writes show the same values',
  kind: 'always',
  holds: ofAllPairs(
    (one, other) =>
      compareVectors(appliedClockOf(one), appliedClockOf(other)) !== 'equal' ||
      other.rows.every(({ key, value }) => storedValue(one, key) === value),
  ),
  evidence: (nodes) =>
    describeFirstPair(
      replicaContexts(nodes),
      (one, other) =>
        compareVectors(appliedClockOf(one), appliedClockOf(other)) === 'equal' &&
        describeFirst(
          other.rows.values(),
          ({ key, value }) =>
            storedValue(one, key) !== value && {
              facts: [one, other].map((each) => ({
                actor: each.self,
                label: `value of ${key}`,
                value: storedValue(each, key),
                isWrong: true,
              })),
              summary: `After the same writes, ${key} is ${storedValue(one, key)} on ${one.self} but ${value} on ${other.self}.`,
            },
        ),
    ),
};
