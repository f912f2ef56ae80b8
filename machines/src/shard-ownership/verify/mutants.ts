import { replacing } from '@synod/protocol';
import type { Mutant } from '@synod/protocol/internal/verify';
import { act, guard } from '../context.ts';
import { changeShardPhase, runningShards, sendShardCommand, surplusShards } from '../hand-over.ts';
import { wantedOwners } from '../placement.ts';
import { ownershipStoreRules } from '../store.ts';

const inSwarm = (...faults: string[]) => ({ simulation: 'swarm', faults, seeds: 40, seconds: 10 });

export const mutants: readonly Mutant[] = [
  {
    name: 'skips-drain',
    mistake:
      'An instance notes a shard as stopped and gives it up in an Update to the store, without waiting for its server to confirm the Drain.',
    source: 'a hand-over must not fail a request',
    role: 'instance',
    mutate: replacing({
      drainSurplus: act((owner) => ({
        ...changeShardPhase(owner, surplusShards(owner), 'stopped'),
        ...sendShardCommand(owner, 'Drain', surplusShards(owner)),
      })),
    }),
    violates: ['Graceful Hand-over'],
    check: { model: 'hand-over' },
  },
  {
    name: 'reuses-token',
    mistake: 'After its lease has ended, an instance serves its shards again under the same tokens.',
    source: 'a commit may still be in flight',
    role: 'instance',
    mutate: replacing({
      loseAll: act((owner) => ({
        change: { held: [] },
        ...sendShardCommand(owner, 'Lose', runningShards(owner.held)),
      })),
    }),
    violates: ['Exactly Once', 'Complete Scan'],
    simulate: inSwarm('partition'),
  },
  {
    name: 'trusts-extended-lease',
    mistake: 'A blocked instance takes its extended lease for a renewal, and does not ask the store.',
    source: 'the others may have evicted it meanwhile',
    role: 'instance',
    mutate: replacing({ extendLease: act(() => ({ cancel: 'update.due' })) }),
    violates: ['Convergence'],
    check: { model: 'blocked' },
  },
  {
    name: 'ignores-versions',
    mistake: 'The ring includes members that are too old to read the entities of a shard.',
    source: 'a machine refuses records of a later version',
    role: 'instance',
    mutate: replacing({
      noteTable: act('Table', (owner, { members, shards = owner.shards }) => ({
        change: {
          members,
          shards,
          wanted: wantedOwners({ members, shards: shards.map((each) => ({ ...each, version: 0 })) }),
        },
      })),
    }),
    violates: ['No Downgrade', 'Convergence'],
    check: { model: 'versions' },
    simulate: inSwarm('crash'),
  },
  {
    name: 'ignores-token',
    mistake: 'The store relies on leases, and accepts a commit under an old token.',
    source: 'a lease cannot stop a commit that is in flight',
    role: 'store',
    mutate: replacing({ hasOldToken: ownershipStoreRules.guard(() => false) }),
    violates: ['Fencing', 'Complete Scan'],
    check: { model: 'lapse', nodes: 1 },
    simulate: inSwarm('crash', 'partition', 'delay', 'reorder', 'duplicate'),
  },
  {
    name: 'ignores-revision',
    mistake: 'The store accepts any revision, so a late copy of a commit overwrites later steps.',
    source: 'the network may duplicate messages',
    role: 'store',
    mutate: replacing({ isNextRevision: ownershipStoreRules.guard(() => true) }),
    violates: ['Exactly Once', 'Complete Scan'],
    simulate: inSwarm('duplicate'),
  },
  {
    name: 'never-evicts',
    mistake: 'No instance evicts a silent member, so the shards of a crashed one are never served again.',
    source: 'a lease has a limited term',
    role: 'instance',
    mutate: replacing({ evictSilent: act(() => ({})) }),
    violates: ['Convergence'],
    check: { model: 'crash' },
  },
  {
    name: 'ignores-demand',
    mistake: 'An instance keeps a shard for which a request needs a newer version, so the request waits for ever.',
    source: 'only a newer machine knows a new event',
    role: 'instance',
    mutate: replacing({ noteDemands: act(() => ({})) }),
    violates: ['Convergence'],
    check: { model: 'demand' },
  },
  {
    name: 'stays-when-cut-off',
    mistake: 'An instance that the others cannot reach keeps its share of the shards.',
    source: 'a heartbeat shows only that an instance reaches the store',
    role: 'instance',
    mutate: replacing({ isCutOff: guard(() => false) }),
    violates: ['Convergence'],
    check: { model: 'cut-link' },
  },
  {
    name: 'trusts-rewound-store',
    mistake: 'After the store has gone back in time, an instance serves a shard under a token that it has used before.',
    source: 'a commit under that token may still be in flight',
    role: 'instance',
    mutate: replacing({ noteRewind: act(() => ({})) }),
    violates: ['Fresh Tokens', 'Convergence'],
    check: { model: 'rewind' },
  },
];
