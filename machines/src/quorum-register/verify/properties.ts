import { inRole, type Property } from '@synod/protocol';
import { describeFirst } from '../../_shared/evidence.ts';
import { scriptResults } from '../../_shared/store/world.ts';
import { isLaterVersion } from '../messages.ts';
import { type ReplicaContext, rowAt } from '../replica.ts';

export const versionProperties: readonly Property[] = [
  {
    name: 'One Value for a Version',
    about: 'Replicas that have the same version of a key have the same value.',
    source: 'replicas that have the same version of a key have the same value',
    kind: 'always',
    holds: (nodes) => {
      const rows = inRole<ReplicaContext>(nodes, 'replica').flatMap(({ context }) => [...context.rows.values()]);
      return rows.every((a) =>
        rows.every((b) => a.key !== b.key || a.value === b.value || isLaterVersion(a, b) || isLaterVersion(b, a)),
      );
    },
  },
  {
    name: 'Versions Rise',
    about: 'A replica never goes back to an earlier version of a key.',
    source: 'a replica never goes back to an earlier version',
    kind: 'step',
    holds: (before, after) =>
      before.role !== 'replica' ||
      (before.context as ReplicaContext).rows.every(
        (row) => !isLaterVersion(row, rowAt(after.context as ReplicaContext, row.key)),
      ),
  },
];

/**
 * The property that a client's results never decrease. Only for models whose clients write increasing numbers to one
 * key.
 */
export const readsNeverGoBack = (name: string, source: string): Property => ({
  name,
  about: "An operation never returns an older value than the client's previous operation did.",
  source,
  kind: 'always',
  holds: (nodes) =>
    scriptResults(nodes).every((results) =>
      Object.values(results).every((value, step, all) => Number(value) >= Number(all[step - 1] ?? 0)),
    ),
  evidence: (nodes) =>
    describeFirst(inRole(nodes, 'client'), (client) => {
      const { actor } = client;
      const results = Object.values(scriptResults([client])[0] ?? {});
      const stale = results.findIndex((value, step) => Number(value) < Number(results[step - 1] ?? 0));
      const stored = inRole<ReplicaContext>(nodes, 'replica').map(({ actor, context }) => ({
        actor,
        label: 'stores',
        value: context.rows.first()?.value,
      }));
      return (
        stale > 0 && {
          summary: `${actor} saw the value ${results[stale - 1]}, and then read ${results[stale] ?? 'that nothing is written'}.`,
          facts: [
            ...results.map((value, step) => ({
              actor,
              label: `result of operation ${step + 1}`,
              value,
              isWrong: step === stale,
            })),
            ...stored,
          ],
        }
      );
    }),
});
