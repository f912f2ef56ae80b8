import { address, streamOf, upTo } from '@synod/protocol';
import type { Simulation } from '@synod/protocol/internal/verify';
import { withRandomSettings } from '../../_shared/swarm/settings.ts';
import { instanceMembers, ownershipStoreMember } from './model.ts';
import { isOwnershipSettled, ownershipSafety, ownershipStoreOf } from './properties.ts';

const CHOICES = { leaseMs: [1_000, 1_000, 2_000, 5_000], version: [1, 2, 3] } as const;

export const swarm: Simulation = {
  name: 'swarm',
  about: 'Each seed draws instances, shards, leases, versions, joins, leaves and faults.',
  swarm: true,
  nodes: { default: 4, min: 1, max: 9 },
  clients: { default: 0, min: 0, max: 0 },
  configure: ({ nodes, seed = 1, seconds = 30 }) => {
    const stream = streamOf(seed, 'shard-ownership', 'swarm');
    const shards = stream.pick([1, 3, 8]);
    const stepMs = stream.pick([100, 400]);
    const names = upTo(nodes).map((number) => `n${number}`);
    const pairs = names.map((node) => instanceMembers(node, { joinAfterMs: stream.pick([0, 0, 500, 2_000]) }, stepMs));
    const instances = withRandomSettings(
      stream,
      CHOICES,
      pairs.map(([instance]) => instance),
    );
    // n1 always stays. An instance that has left joins again when its node restarts.
    const requests = names
      .slice(1)
      .filter(() => stream.chance(0.5))
      .flatMap((node) => {
        const to = address('owner', node);
        const atMs = stream.integer(0, stream.pick([4_000, 30_000]));
        return [
          { to, atMs, event: { type: 'owner.refresh' } },
          { to, atMs: atMs + 20, event: { type: 'owner.leave' } },
          { to, atMs: atMs + stream.pick([30, 1_000, 5_000]), event: { type: 'owner.close' } },
        ];
      });
    // For a while, the last instance is unfit, or the first start of each other one cannot reach it.
    const last = address('owner', `n${nodes}`);
    const fromMs = stream.integer(0, seconds * 500);
    const cut = Object.fromEntries(names.map((node) => [`${node}.1`, 'cut']));
    const fault = stream.pick([{}, { isFit: false }, { contacts: cut }]);
    const healthy = { type: 'owner.health', isFit: true, contacts: {} };
    const demands = [1, 2, 3].map((token) => ({ shard: 0, token, version: 2 }));
    const findings =
      nodes === 1
        ? []
        : [
            { to: last, atMs: fromMs, event: { ...healthy, ...fault } },
            {
              to: last,
              atMs: fromMs + 3_000,
              event: { ...healthy, contacts: Object.fromEntries(Object.keys(cut).map((id) => [id, 'open'])) },
            },
            { to: last, atMs: fromMs + 1_000, event: { type: 'owner.demand', demands } },
          ];
    return {
      members: [...instances.members, ...pairs.map(([, server]) => server), ownershipStoreMember(shards)],
      requests: [...requests, ...findings].filter(({ atMs }) => atMs < seconds * 1_000),
      properties: ownershipSafety,
      progress: {
        about: 'each shard is served by its owner on the ring, and its entity takes a step',
        withinMs: 30_000,
        holds: (now, healed) =>
          ownershipStoreOf(now).entities.every(
            ({ revision }, shard) => revision > (ownershipStoreOf(healed).entities[shard]?.revision ?? 0),
          ) && isOwnershipSettled(now),
      },
      echoes: stream.chance(0.7),
      drawn: [`shards: ${shards}, each with a step every ${stepMs} ms`, ...instances.drawn],
    };
  },
};
