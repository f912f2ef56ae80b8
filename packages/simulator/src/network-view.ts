import type { NetworkView } from '@synod/protocol/internal/define';
import type { SimCluster } from './cluster.ts';

/** The network of a simulated cluster, as properties see it between two events. */
export const networkViewOf = (cluster: SimCluster): NetworkView => ({
  get inFlight() {
    const { nodes, actors, queue } = cluster;
    const posted = [...nodes.flatMap(({ backlog }) => backlog), ...queue.all()]
      .filter(({ kind }) => kind === 'deliver')
      .map(({ from, target, message }) => ({ from, to: actors[target]?.address, message }));
    // As in the checker, a message counts from the step that sends it, and only if it is for a member.
    const unsent = [...nodes.flatMap(({ deferredSends }) => deferredSends), ...actors.flatMap(({ unsent }) => unsent)]
      .filter(({ to }) => actors.some(({ address }) => address === to))
      .map(({ sender, to, message }) => ({ from: actors[sender]?.address, to, message }));
    return [...posted, ...unsent] as NetworkView['inFlight'];
  },
  connected(a, b) {
    const from = cluster.node(a);
    const to = cluster.node(b);
    return (
      !from ||
      !to ||
      from === to ||
      !(cluster.network.isCut(from.index, to.index) || cluster.network.isCut(to.index, from.index))
    );
  },
});

/** Whether only a fault can change a cluster: no message, timer, write or request is pending and all nodes run. */
export const isAtRest = ({ nodes, queue }: SimCluster): boolean =>
  nodes.every(({ up, paused, blocked }) => up && !paused && !blocked) &&
  !queue.all().some(({ kind }) => ['deliver', 'timer', 'synced', 'diskNews', 'request'].includes(kind));
