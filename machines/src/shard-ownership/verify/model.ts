import { address, type Member, type NodeView, nodeOf, type Property, upTo } from '@synod/protocol';
import type { CheckFaults, ExternalRequest, Model } from '@synod/protocol/internal/verify';
import { hashRing } from '@synod/quorum';
import { listOf } from '../../_shared/evidence.ts';
import type { OwnerContext, OwnerInput } from '../context.ts';
import { areSameMembers, haveSameTokens, ringOwnerOf } from '../placement.ts';
import {
  entityMoves,
  freshTokens,
  gracefulHandOver,
  isOwnershipSettled,
  liveInstances,
  ownershipSafety,
  ownershipStoreOf,
  servedShards,
} from './properties.ts';

const store = 'store@db';

export const ownershipStoreMember = (shards: number): Member => ({ address: store, role: 'store', input: { shards } });

/** The instance and the server of one node. */
export function instanceMembers(node: string, input: Partial<OwnerInput>, stepMs = 100): readonly [Member, Member] {
  const instance = address('owner', node);
  const server = address('server', node);
  return [
    { address: instance, role: 'instance', input: { store, server, ...input } },
    { address: server, role: 'server', input: { store, instance, stepMs } },
  ];
}

/**
 * The options of a model with one shard. The "favourite" is the node that the hash ring of all nodes selects for that
 * shard.
 */
interface Scenario {
  readonly favouriteLeaves?: boolean;
  readonly favouriteIsOlder?: boolean;
  readonly favouriteIsBlocked?: boolean;
  readonly needsContact?: boolean;
  /** Events that replace the steps of the servers. */
  readonly events?: (names: readonly string[], favourite: string) => ExternalRequest[];
  readonly safety?: readonly Property[];
  /** The final condition, apart from settled shards. */
  readonly goal?: (nodes: readonly NodeView[]) => boolean;
  readonly faults?: CheckFaults;
  /** Timers that may fire at any time, until their instance has sent more than `updates` updates. */
  readonly early?: { readonly timers: RegExp; readonly updates: number };
}

const isAlive = (nodes: readonly NodeView[], id: string) => liveInstances(nodes).some(({ member }) => member.id === id);

/**
 * Whether the instance's copy of the ownership table differs from the store's. Only then may it send a heartbeat,
 * which keeps the models finite.
 */
function isOutdated(owner: OwnerContext, nodes: readonly NodeView[]): boolean {
  const { members, shards } = ownershipStoreOf(nodes);
  return !haveSameTokens(owner.shards, shards) || !areSameMembers(owner.members, members);
}

const stayingInstances = (nodes: readonly NodeView[]) => liveInstances(nodes).filter(({ member }) => !member.isLeaving);

function requestMayCome({ to, event }: ExternalRequest, nodes: readonly NodeView[]): boolean {
  const serves = servedShards(nodes, nodeOf(to)).some(({ phase }) => phase === 'idle');
  if (event.type === 'server.step') return serves;
  // A caller repeats its demand, so only one that the owner can meet matters.
  const knowsNewer = ({ members }: OwnerContext) => members.some(({ version }) => version > 1);
  return event.type !== 'owner.demand' || (serves && liveInstances(nodes).every(knowsNewer));
}

const scenario =
  ({ favouriteLeaves = false, favouriteIsOlder = false, faults = {}, early, ...rest }: Scenario): Model['configure'] =>
  (count) => {
    const { needsContact = false, events, safety, goal } = rest;
    const names = upTo(count).map((number) => `n${number}`);
    const favourite = ringOwnerOf(hashRing(names), 0);
    const leave: ExternalRequest[] = favouriteLeaves
      ? [{ to: address('owner', favourite), event: { type: 'owner.leave' } }]
      : [];
    const blocked = { to: address('owner', favourite), event: { type: 'owner.blocked', ms: 7_000 } };
    // No time passes in the checker. With heartbeats longer than the lease, each answer sets the timers for evictions.
    const inputOf = (node: string) => ({
      heartbeatMs: 10_000,
      needsContact,
      version: favouriteIsOlder && node !== favourite ? 2 : 1,
    });
    return {
      members: [...names.flatMap((node) => instanceMembers(node, inputOf(node))), ownershipStoreMember(1)].map(
        (member) => ({ ...member, stable: nodeOf(member.address) !== favourite }),
      ),
      requests: events?.(names, favourite) ?? [
        ...names.map((node) => ({ to: address('server', node), event: { type: 'server.step' } })),
        ...leave,
        ...(rest.favouriteIsBlocked ? [blocked] : []),
      ],
      requestMayCome,
      network: { order: 'fifo' },
      faults,
      timerMayFire({ actor, id }, nodes) {
        const { role, context } = nodes.find((each) => each.actor === actor) as NodeView<OwnerContext>;
        if (role !== 'instance') return false;
        if (early?.timers.test(id) && context.member.heartbeat <= early.updates) return true;
        // The instance with the lowest id waits long enough for the other to stand aside.
        if (id.includes('patience')) return nodeOf(actor) !== names[0];
        if (id.startsWith('silent.')) return !isAlive(nodes, id.slice('silent.'.length));
        return id === 'update.due' && isOutdated(context, nodes);
      },
      properties: [
        ...(safety ?? ownershipSafety),
        // The checker can deliver an `Acquire` from before a crash to the restarted server, which is then fenced.
        ...(early || faults.restarts || safety ? [] : [gracefulHandOver]),
        ...(count > 1 && !favouriteIsOlder && !events ? [entityMoves] : []),
        {
          name: 'Convergence',
          about: 'In the end, each shard is served by the live instance that should own it.',
          source: 'each shard is served by its owner on the ring of the live instances',
          kind: 'eventually',
          holds: (nodes) =>
            (goal?.(nodes) ?? liveInstances(nodes).some(({ member }) => member.isLeaving) === favouriteLeaves) &&
            isOwnershipSettled(nodes),
          evidence: (nodes) =>
            `The shards never settle: the table lists ${listOf(ownershipStoreOf(nodes).members.map(({ id }) => id))}; alive: ${listOf(liveInstances(nodes).map(({ member }) => member.id))}.`,
        },
      ],
    };
  };

const nodes = { default: 2, min: 2, max: 3 };

export const models: readonly Model[] = [
  {
    name: 'hand-over',
    about:
      'Instances, each with a server on its node, may join in any order and commit a step to one shard. Its owner may leave at any time.',
    nodes,
    configure: scenario({ favouriteLeaves: true }),
    expected: [{ nodes: 2, distinct: 6_540, depth: 47 }],
  },
  {
    name: 'versions',
    about: 'The ring gives the shard to an instance whose version is older than that of the others.',
    nodes,
    configure: scenario({ favouriteIsOlder: true }),
    expected: [{ nodes: 2, distinct: 265, depth: 18 }],
  },
  {
    name: 'crash',
    about: 'The owner on the ring may crash at any time, and stays down.',
    nodes,
    configure: scenario({ faults: { crashes: 1, restarts: false } }),
    expected: [{ nodes: 2, distinct: 9_431, depth: 49 }],
  },
  {
    name: 'restart',
    about: 'The owner on the ring may crash at any time, and restarts while its messages may be in flight.',
    nodes: { default: 1, min: 1, max: 2 },
    configure: scenario({ faults: { crashes: 1, restarts: true } }),
    expected: [{ nodes: 1, distinct: 238, depth: 24 }],
  },
  {
    name: 'lapse',
    about: 'During the first two updates of an instance, its lease may end and its update may time out at any moment.',
    nodes: { ...nodes, min: 1 },
    configure: scenario({ early: { timers: /^(lease.ended|update.late)$/, updates: 2 } }),
    expected: [
      { nodes: 1, distinct: 134, depth: 19 },
      { nodes: 2, distinct: 84_091, depth: 48 },
    ],
  },
  {
    name: 'wrong-eviction',
    about: 'During its first two updates, an instance may evict live members at any moment.',
    nodes,
    configure: scenario({ early: { timers: /^silent/, updates: 2 } }),
    expected: [{ nodes: 2, distinct: 23_339, depth: 48 }],
  },
  {
    name: 'blocked',
    about: 'The owner on the ring may extend its lease after a block, also while the other instance evicts it.',
    nodes,
    configure: scenario({ favouriteIsBlocked: true, early: { timers: /^silent/, updates: 2 } }),
    expected: [{ nodes: 2, distinct: 69_923, depth: 49 }],
  },
  {
    name: 'demand',
    about: 'A request needs a newer version than the owner on the ring has.',
    nodes,
    configure: scenario({
      favouriteIsOlder: true,
      events: (_, favourite) => [
        {
          to: address('owner', favourite),
          event: { type: 'owner.demand', demands: [{ shard: 0, token: 1, version: 2 }] },
        },
      ],
      goal: (nodes) => ownershipStoreOf(nodes).shards[0]?.version === 2,
    }),
    expected: [{ nodes: 2, distinct: 240, depth: 26 }],
  },
  {
    name: 'cut-link',
    about: 'Two instances cannot reach each other, and may find that out at any time. Only one may stay.',
    nodes: { ...nodes, max: 2 },
    configure: scenario({
      needsContact: true,
      events: (names) =>
        names.map((node) => ({
          to: address('owner', node),
          event: { type: 'owner.health', isFit: true, contacts: { 'n1.1': 'cut', 'n2.1': 'cut' } },
        })),
      goal: (nodes) => stayingInstances(nodes).length === 1,
    }),
    expected: [{ nodes: 2, distinct: 7_204, depth: 47 }],
  },
  {
    name: 'rewind',
    about: 'The store may forget all members and tokens at any time.',
    nodes: { default: 1, min: 1, max: 2 },
    configure: scenario({ events: () => [{ to: store, event: { type: 'store.rewind' } }], safety: [freshTokens] }),
    expected: [{ nodes: 1, distinct: 97, depth: 21 }],
  },
];
