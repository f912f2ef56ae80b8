import { inRole, type NodeView, type Property } from '@synod/protocol';
import { storedValue } from '../../_shared/store/table.ts';
import { scriptResults } from '../../_shared/store/world.ts';
import type { ServerContext } from '../context.ts';
import { logEndOf } from '../log.ts';
import type { ViewServiceContext } from '../view-service.ts';

export const serverContexts = (nodes: readonly NodeView[]) =>
  inRole<ServerContext>(nodes, 'server').map(({ context }) => context);

export const latestView = (nodes: readonly NodeView[]) =>
  (inRole(nodes, 'viewService')[0] as NodeView<ViewServiceContext>).context.view;

export const sameData: Property = {
  name: 'Same LSN, Same Data',
  about: 'Servers whose logs end at the same position in the same view hold the same data.',
  source: 'servers whose logs end with the same LSN and view have the same data',
  kind: 'always',
  holds: (nodes) =>
    serverContexts(nodes).every((one, _, all) =>
      all
        .filter((other) => other.log.length === one.log.length && logEndOf(other).lsnView === logEndOf(one).lsnView)
        .every((other) => other.rows.every(({ key, value }) => storedValue(one, key) === value)),
    ),
};

function areLevel(nodes: readonly NodeView[]): boolean {
  const { number, active } = latestView(nodes);
  return (
    active &&
    serverContexts(nodes)
      .map(logEndOf)
      .every(({ lsn, lsnView }, _, [first]) => lsnView === number && lsn === first?.lsn)
  );
}

/** The liveness goal that a simulation must reach once its faults have healed. */
export const progressAfterFaults = (clients: number) => ({
  about: 'clients are answered, and all servers have the whole log of the latest view',
  withinMs: 10_000,
  holds: (now: readonly NodeView[], _: readonly NodeView[], operations: number) =>
    operations > 3 * clients && areLevel(now),
});

// The client of a model writes x = 1, and may then read it.

const isAcknowledged = (nodes: readonly NodeView[]): boolean => scriptResults(nodes)[0]?.[1] === 1;

const describeLostWrite = (nodes: readonly NodeView[], how: string) => ({
  summary: `c1 was told that x = 1 is written, but ${how}.`,
  facts: serverContexts(nodes).map((server) => {
    const value = storedValue(server, 'x');
    return { actor: server.self, label: `(in view ${server.view.number}) value of x`, value, isWrong: value !== 1 };
  }),
});

export const nothingLost: Property = {
  name: 'Nothing Acknowledged Is Lost',
  about: 'The active primary has every write that a client was told had succeeded.',
  source: 'the primary of the latest view has each acknowledged write once that view is active',
  kind: 'always',
  holds: (nodes) => {
    const { active, primary } = latestView(nodes);
    return (
      !(active && isAcknowledged(nodes)) ||
      serverContexts(nodes).some((server) => server.self === primary && storedValue(server, 'x') === 1)
    );
  },
  evidence: (nodes) =>
    describeLostWrite(
      nodes,
      `${latestView(nodes).primary}, the primary of view ${latestView(nodes).number}, does not have it`,
    ),
};

export const freshReads: Property = {
  name: 'Fresh Reads',
  about: 'A read sees every write that had returned before the read began.',
  source: 'a read sees each write that returned before it began, also at a former primary',
  kind: 'always',
  holds: (nodes) => !isAcknowledged(nodes) || scriptResults(nodes)[0]?.[2] !== null,
  evidence: (nodes) => describeLostWrite(nodes, 'its next read found nothing'),
};

export const failOverProperty: Property = {
  name: 'Fail-over',
  about: 'In some run, a backup takes over after a write was acknowledged.',
  source: 'a former backup serves with an acknowledged write',
  kind: 'sometimes',
  holds: (nodes) =>
    isAcknowledged(nodes) &&
    serverContexts(nodes)
      .slice(1)
      .some(({ self, view }) => view.active && view.primary === self),
};
