import { comparisonMetrics, type MetricSample, type ScrapedMetric } from '@synod/replicated/internal/observe';
import type { ReplicaStatus } from '@synod/replicated/internal/replica';
import type { TransportStats } from '@synod/runtime/internal';
import type { ShardStatus } from '../shards/status.ts';
import type { KvDiagnostics } from './diagnostics.ts';
import { shardsOf } from './shards.ts';

type Counts = Readonly<Partial<Record<string, number>>>;

/** The node's data at the time of a Prometheus scrape. */
export interface ScrapeData extends KvDiagnostics {
  readonly transport: TransportStats | undefined;
  /** The number of authentication and authorization failures, by code. */
  readonly refusals: Counts;
  readonly requests: readonly { readonly operation: string; readonly open: number; readonly outcomes: Counts }[];
}

const labelled = (
  name: string,
  help: string,
  labels: string[],
  samples: ScrapedMetric<ScrapeData>['samples'],
): ScrapedMetric<ScrapeData> => ({
  name,
  help,
  labels,
  samples,
});

const ofNode = (name: string, help: string, value: (scrape: ScrapeData) => MetricSample[0]) =>
  labelled(name, help, [], (scrape) => [[value(scrape)]]);

const ofShards = (name: string, help: string, value: (shard: ShardStatus) => MetricSample[0]) =>
  labelled(name, help, ['shard'], ({ status }) => shardsOf(status).map((each) => [value(each), each.shard]));

const ofReplicas = (name: string, help: string, value: (replica: ReplicaStatus) => MetricSample[0]) =>
  ofShards(name, help, ({ replica }) => replica && value(replica));

const each = (counts: Counts = {}, ...before: string[]): MetricSample[] =>
  Object.entries(counts).map(([label, count]) => [count, ...before, label]);

const REQUESTS = [
  labelled('synod_requests_total', 'HTTP requests that have ended.', ['operation', 'outcome'], ({ requests }) =>
    requests.flatMap(({ operation, outcomes }) => each(outcomes, operation)),
  ),
  labelled('synod_requests_in_flight', 'HTTP requests under way, without watches.', ['operation'], ({ requests }) =>
    requests.filter(({ operation }) => operation !== 'watch').map(({ operation, open }) => [open, operation]),
  ),
  ofNode('synod_watches', 'Open watches.', ({ requests }) => requests.find((it) => it.operation === 'watch')?.open),
  labelled('synod_refusals_total', 'Clients and peers that were refused.', ['source', 'code'], (scrape) => [
    ...each(scrape.refusals, 'client'),
    ...each(scrape.transport?.refusals, 'peer'),
  ]),
];

const RAFT = [
  ofShards('synod_has_leader', '1 if this node knows a leader of the shard.', ({ leader }) => leader !== null),
  ofReplicas('synod_is_leader', '1 if this node leads the shard.', ({ role }) => role === 'leader'),
  ofShards('synod_term', 'The present term.', ({ term }) => term),
  labelled('synod_elections_total', 'Terms that began since this node first knew a leader.', ['shard'], (scrape) =>
    scrape.histories.map(({ shard, elections }) => [elections, shard]),
  ),
  labelled('synod_leader_changes_total', 'Leaders after the first that this node knew.', ['shard'], (scrape) =>
    scrape.histories.map(({ shard, leaderChanges }) => [leaderChanges, shard]),
  ),
  ofReplicas('synod_commit_index', 'The last log entry that is known to be committed.', (it) => it.commitIndex),
  ofReplicas('synod_commit_lag_entries', 'Log entries that wait for a majority.', (it) =>
    Math.max(0, it.lastLogIndex - it.commitIndex),
  ),
  ofReplicas(
    'synod_apply_lag_entries',
    'Committed entries that are not applied.',
    (it) => it.commitIndex - it.lastApplied,
  ),
  labelled(
    'synod_follower_lag_entries',
    'On a leader: entries that a follower lacks.',
    ['shard', 'peer'],
    ({ status }) =>
      shardsOf(status).flatMap(({ shard, replica }) =>
        Object.entries(replica?.matchIndex ?? {}).map(
          ([peer, index]): MetricSample => [(replica?.lastLogIndex ?? 0) - index, shard, peer],
        ),
      ),
  ),
  ofShards('synod_voters', 'Nodes that vote.', ({ nodes }) => nodes.length),
  ofShards('synod_learners', 'Nodes that get all data before they vote.', ({ learners }) => learners.length),
  ofShards('synod_moving', '1 while the shard moves to other nodes.', ({ target }) => target !== null),
];

const COMPARISONS = comparisonMetrics<ScrapeData>('shard', ({ status: { comparisons = [] } }) =>
  comparisons.map((it) => [it.shard, it]),
);

const PEERS = [
  ofNode('synod_peers_connected', 'Connections to other nodes.', ({ transport }) => transport?.connections),
  ofNode('synod_peer_reconnects_total', 'Connections that were made again.', ({ transport }) => transport?.reconnects),
  ofNode('synod_peer_messages_sent_total', 'Messages to other nodes.', ({ transport }) => transport?.sent),
  ofNode('synod_peer_messages_received_total', 'Messages from other nodes.', ({ transport }) => transport?.received),
  labelled('synod_peer_messages_dropped_total', 'Messages that were lost.', ['reason'], ({ transport }) =>
    each(transport?.dropped),
  ),
];

const DATA = [
  ofShards('synod_stored_bytes', 'Size of all keys and values, as the quota counts it.', (it) => it.storedBytes),
  ofNode('synod_keys', 'Keys of the store, as this node knows them.', ({ status }) => status.keys),
  ofNode('synod_leases', 'Leases of the store, as this node knows them.', ({ status }) => status.leases),
  labelled('synod_quota_bytes', 'The size from which on the shard takes only deletes.', ['shard'], ({ status }) =>
    shardsOf(status).map(({ shard }, _, all) => [status.quotaBytes && status.quotaBytes / all.length, shard]),
  ),
  labelled('synod_disk_state', '1 for the state that the disk is in.', ['state'], ({ status }) =>
    ['ready', 'full', 'failed'].map((state) => [status.disk.state === state, state]),
  ),
  ofNode('synod_disk_free_bytes', 'Free space for the data directory.', ({ diskSpace }) => diskSpace?.freeBytes),
];

const TRANSACTIONS = [
  labelled(
    'synod_shard_transactions_total',
    'Transactions over several shards that this node took.',
    ['outcome'],
    (it) => each(it.status.transactions),
  ),
  ofShards(
    'synod_undecided_transactions',
    'Transactions that wait for a decision.',
    (it) => it.transactions?.undecided,
  ),
  ofShards('synod_locked_keys', 'Keys that those transactions lock.', (it) => it.transactions?.lockedKeys),
  ofShards(
    'synod_oldest_lock_age_seconds',
    'For how long the oldest of them has waited.',
    ({ transactions }) => transactions && transactions.oldestMs / 1_000,
  ),
];

const PROCESS = [
  labelled('synod_node_info', 'Always 1.', ['node', 'version'], (it) => [[1, it.status.node, it.version ?? '']]),
  labelled('synod_certificate_expiry_timestamp_seconds', 'When a certificate in use expires.', ['subject'], (it) =>
    it.certificates.map(({ subject, expires }) => [expires / 1_000, subject]),
  ),
  // prom-client's own metrics of the process start observers that cannot be stopped.
  ofNode('process_cpu_seconds_total', 'User and system CPU time.', () => {
    const { user, system } = process.cpuUsage();
    return (user + system) / 1e6;
  }),
  ofNode('process_resident_memory_bytes', 'Resident memory.', () => process.memoryUsage.rss()),
  ofNode('process_start_time_seconds', 'When the process started.', () => Math.round(performance.timeOrigin / 1_000)),
];

export const SCRAPED_METRICS: readonly ScrapedMetric<ScrapeData>[] = [
  ...REQUESTS,
  ...RAFT,
  ...COMPARISONS,
  ...PEERS,
  ...DATA,
  ...TRANSACTIONS,
  ...PROCESS,
];
