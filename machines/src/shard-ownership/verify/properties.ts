import { inRole, type NodeView, type Property } from '@synod/protocol';
import { describeFirst } from '../../_shared/evidence.ts';
import type { OwnerContext } from '../context.ts';
import { wantedOwners } from '../placement.ts';
import { hasCurrentToken, type OwnershipStoreContext } from '../store.ts';
import { type ServedShard, stepCountForToken, type WorkloadContext } from './server.ts';

type Nodes = readonly NodeView[];

export const ownershipStoreOf = (nodes: Nodes) =>
  (inRole(nodes, 'store')[0] as NodeView<OwnershipStoreContext>).context;

export const liveInstances = (nodes: Nodes) =>
  inRole<OwnerContext>(nodes, 'instance')
    .filter(({ up, value }) => up && value !== 'closed')
    .map(({ context }) => context);

/** The shards of the server on one node, or of all servers. */
export const servedShards = (nodes: Nodes, node?: string) =>
  inRole<WorkloadContext>(nodes, 'server').flatMap((server) =>
    node === undefined || server.node === node ? server.context.served : [],
  );

const forEachServed = (holds: (served: ServedShard, store: OwnershipStoreContext) => boolean) => (nodes: Nodes) => {
  const store = ownershipStoreOf(nodes);
  return servedShards(nodes).every((served) => holds(served, store));
};

export const ownershipSafety: readonly Property[] = [
  {
    name: 'Fencing',
    about: "The store accepts a write to a shard only under the shard's current fencing token.",
    source: 'a commit changes only the steps under the current token of its shard',
    kind: 'step',
    holds(before, after) {
      if (after.role !== 'store') return true;
      const old = before.context as OwnershipStoreContext;
      const now = after.context as OwnershipStoreContext;
      return now.entities.every((entity, shard) => {
        const previous = old.entities[shard];
        if (entity === previous) return true;
        return Object.keys({ ...previous?.steps, ...entity.steps })
          .map(Number)
          .every(
            (token) =>
              hasCurrentToken(now, { shard, token }) ||
              stepCountForToken(entity, token) === stepCountForToken(previous, token),
          );
      });
    },
  },
  {
    name: 'Exactly Once',
    about: 'The store has each acknowledged step once, and at most one more that is in progress.',
    source: 'the store has each acknowledged step once, and at most one unacknowledged step for each token',
    kind: 'always',
    holds: forEachServed(({ shard, token, entity, phase }, { entities }) => {
      const unacknowledged = stepCountForToken(entities[shard], token) - stepCountForToken(entity, token);
      return unacknowledged === 0 || (unacknowledged === 1 && phase !== 'idle');
    }),
  },
  {
    name: 'Complete Scan',
    about: 'No write of a former owner takes effect after the current owner has read the shard.',
    source: 'no earlier commit takes effect after the wake-up scan of the current owner',
    kind: 'always',
    holds: forEachServed(
      (served, store) =>
        served.phase !== 'idle' ||
        !hasCurrentToken(store, served) ||
        served.entity.revision === store.entities[served.shard]?.revision,
    ),
  },
  {
    name: 'One Server per Token',
    about: 'No two servers acquire a shard under the same fencing token.',
    source: 'no two servers acquire a shard under the same token',
    kind: 'always',
    holds: (nodes) =>
      servedShards(nodes).every(
        ({ shard, token }, index, all) =>
          all.findIndex((each) => each.shard === shard && each.token === token) === index,
      ),
  },
  {
    name: 'No Downgrade',
    about: 'An instance does not serve a shard of a later code version while a newer instance is available.',
    source: 'an instance serves a shard of a later version only if its table has no newer member that stays',
    kind: 'step',
    holds(_, after) {
      if (after.role !== 'instance') return true;
      const { member, members, shards, held } = after.context as OwnerContext;
      return (
        members.every(({ version, isLeaving }) => isLeaving || version <= member.version) ||
        held.every(({ shard, phase }) => phase !== 'serving' || (shards[shard]?.version ?? 0) <= member.version)
      );
    },
  },
];

/** Holds only while no lease ends and no live member is evicted. */
export const gracefulHandOver: Property = {
  name: 'Graceful Hand-over',
  about: 'A shard gets a new fencing token only after its old server has stopped.',
  source: 'a shard gets a new token only after its server has stopped, so no commit is fenced',
  kind: 'always',
  holds: forEachServed((served, store) => served.phase === 'stopped' || hasCurrentToken(store, served)),
  evidence: (nodes) =>
    describeFirst(inRole<WorkloadContext>(nodes, 'server'), ({ actor, context }) =>
      describeFirst(context.served, ({ shard, token, phase }) => {
        const current = ownershipStoreOf(nodes).shards[shard]?.token;
        return (
          phase !== 'stopped' &&
          token !== current && {
            summary: `${actor} has not stopped working on shard ${shard} under token ${token}, but the store has moved on to token ${current}.`,
            facts: [
              { actor, label: `shard ${shard}`, value: `${phase}, token ${token}`, isWrong: true },
              { label: 'token in the store', value: current },
            ],
          }
        );
      }),
    ),
};

/** Holds also if the store goes back in time. */
export const freshTokens: Property = {
  name: 'Fresh Tokens',
  about: 'A server acquires a shard only under a higher fencing token than before.',
  source: 'the tokens under which a server acquires a shard increase',
  kind: 'step',
  holds(before, after) {
    if (after.role !== 'server') return true;
    const old = before.context as WorkloadContext;
    const now = after.context as WorkloadContext;
    return now.served.every(
      ({ shard, token, phase }) =>
        phase !== 'loading' ||
        old.served.every((each) => each.shard !== shard || each.token < token || each.phase === 'loading'),
    );
  },
};

export const entityMoves: Property = {
  name: 'An Entity Moves',
  about: 'In some run, an entity takes steps under two fencing tokens.',
  source: 'an entity has steps under two tokens',
  kind: 'sometimes',
  holds: (nodes) =>
    inRole<OwnershipStoreContext>(nodes, 'store').some(({ context }) =>
      context.entities.some(({ steps }) => Object.keys(steps).length > 1),
    ),
};

/** Placing a ring is slow, and many states have the same store. */
const wantedByStore = new WeakMap<object, readonly (string | null)[]>();

/** Whether the table lists exactly the live instances, and each shard is served by its wanted owner. */
export function isOwnershipSettled(nodes: Nodes): boolean {
  const store = ownershipStoreOf(nodes);
  const live = liveInstances(nodes).map(({ member }) => member);
  const areListed = live.every(({ id, isLeaving }) =>
    store.members.some((each) => each.id === id && each.isLeaving === isLeaving),
  );
  if (!areListed || live.length !== store.members.length) return false;
  const owners = wantedByStore.get(store) ?? wantedOwners(store);
  wantedByStore.set(store, owners);
  return owners.every((wanted, shard) =>
    servedShards(nodes, live.find(({ id }) => id === wanted)?.node).some(
      (served) =>
        served.shard === shard && hasCurrentToken(store, served) && ['idle', 'committing'].includes(served.phase),
    ),
  );
}
