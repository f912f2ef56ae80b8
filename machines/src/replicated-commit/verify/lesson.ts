import type { Address, Lesson } from '@synod/protocol';
import type { PlayedCluster } from '@synod/protocol/internal/verify';
import { countInFlight } from '../../_shared/lesson.ts';
import { contextAt, GLANCE_MS, LATENCY_MS, press } from '../../_shared/lesson-agreement.ts';
import { PAUSE_HINT } from '../../_shared/steps.ts';
import { haveAllTransactionsEnded, reachedStates } from './oracles.ts';
import type { ShardContext, ShardSettings, TransactionPart } from './shard-entry.ts';

const participants: readonly Address[] = ['shard@s2', 'shard@s3'];
const input: ShardSettings = { retryMs: 600, keepMs: 300, maxTimeouts: 2, maxQueue: 12 };
const part: TransactionPart = { reads: [], writes: ['x'], holds: true, isImpossible: false };

const commit = press('Commit', 's1');

const shardAt = (cluster: PlayedCluster, node: string) => contextAt<ShardContext>(cluster, node);

/** Whether all records are gone, and each participant has applied this many transactions. */
const hasEndedWith = (cluster: PlayedCluster, applied: number): boolean =>
  haveAllTransactionsEnded(cluster.nodes) &&
  ['s2', 's3'].every((node) => shardAt(cluster, node).done.length === applied);

/** Three shards: s1 coordinates transactions that write to s2 and s3. */
export const lesson: Lesson = {
  about:
    'Each node stands for a replicated shard, which logs every step of two-phase commit. Kill takes its leader away, and Restart elects the next one.',
  members: ['shard@s1' as const, ...participants].map((address) => ({ address, role: 'shard', input })),
  properties: reachedStates,
  requests: [
    {
      to: 'shard@s1',
      label: 'Commit',
      times: 'always',
      event: { type: 'transaction.begin', participants, parts: [part, part] },
    },
  ],
  latencyMs: LATENCY_MS,
  exercises: [
    {
      title: "Kill the coordinator's leader after the votes",
      steps: [
        commit,
        {
          text: `Kill s1 while the vote of s3, Prepared, is on its way. ${PAUSE_HINT}`,
          when: (cluster) => shardAt(cluster, 's3').index > 0 && countInFlight(cluster, 'Prepared') > 0,
          act: ({ kill }) => kill('s1'),
        },
        { text: 'Restart s1.', afterMs: GLANCE_MS, act: ({ restart }) => restart('s1') },
      ],
      outcome: {
        text: 'The next leader of s1 finds the transaction and the vote of s2 in the log. It gets the vote of s3 again, and both shards commit. They wait only for an election, not for the repair of a machine.',
        when: (cluster) => hasEndedWith(cluster, 1),
      },
    },
    {
      title: 'Leave a participant without a leader',
      steps: [
        { text: 'Kill s3.', act: ({ kill }) => kill('s3') },
        { ...commit, afterMs: GLANCE_MS },
      ],
      outcome: {
        text: 's2 locks its key and votes yes, but s3 never answers. After three tries s1 aborts, and s2 releases its lock without a write.',
        when: (cluster) => shardAt(cluster, 's2').index > 0 && hasEndedWith(cluster, 0),
      },
    },
  ],
};
