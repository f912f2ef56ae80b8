import type { KvStatus } from '@synod/kv';
import { shardsOf } from '@synod/kv/internal';
import { countWithNoun, formatCount } from '@synod/terminal/output';
import { type ClusterExamination, type DoctorFinding, errorFinding, warningFinding } from './finding.ts';

type ShardStatus = ReturnType<typeof shardsOf>[number];

const LAG_ENTRIES = 5_000;
const STUCK_MS = 300_000;
/** This many leader changes in ten minutes cause a warning. A rolling upgrade of three nodes needs up to three. */
const FREQUENT_CHANGES = 5;
const OLD_LOCK_MS = 30_000;

/** The Raft group of one shard, put together from what all nodes say. */
export interface ShardGroupStatus {
  /** The shard's status from the best-informed node, preferably its leader. */
  readonly best: ShardStatus;
  /** The status of each replica, by node. */
  readonly replicas: ReadonlyMap<string, NonNullable<ShardStatus['replica']>>;
}

const rank = ({ leader, replica }: ShardStatus): number =>
  replica?.role === 'leader' ? 3 : replica ? (leader === null ? 1 : 2) : 0;

export function shardGroupsOf(statuses: readonly KvStatus[]): ShardGroupStatus[] {
  const all = statuses.flatMap((status) => shardsOf(status));
  return [...new Set(all.map(({ shard }) => shard))].map((number) => {
    const views = all.filter(({ shard }) => shard === number);
    const [best] = views.toSorted((a, b) => rank(b) - rank(a) || b.term - a.term);
    const replicas = new Map(views.flatMap(({ replica }) => (replica ? [[replica.node, replica] as const] : [])));
    return { best: best as ShardStatus, replicas };
  });
}

/** The nodes that belong to the store, sorted. With several shards, a member may have no replica. */
export function storeMembersOf(statuses: readonly KvStatus[]): string[] {
  const [best] = statuses.toSorted(
    (a, b) => Number(b.leader !== null) - Number(a.leader !== null) || b.commitIndex - a.commitIndex,
  );
  const placed = shardGroupsOf(statuses).flatMap(({ best: { nodes, learners, target } }) => [
    nodes,
    learners,
    target ?? [],
  ]);
  return [...new Set([best?.members.voters ?? [], best?.members.learners ?? [], ...placed].flat())].sort();
}

/** Checks the majority, lag, membership changes and locks of one Raft group. */
export function groupFindings(group: ShardGroupStatus, examination: ClusterExamination): DoctorFinding[] {
  const silent = examination.silent.map(({ node }) => node);
  const empty = examination.answering
    .filter(({ status }) => status.members.voters.length === 0)
    .map(({ node }) => node);
  return [
    ...majorityFindings(group, silent, empty),
    ...lagFindings(group, silent),
    ...changeFindings(group, examination),
    ...lockFindings(group),
  ];
}

/** Finds nodes that lead, or are their cluster's only voter, and of which one does not have the other as a member. */
export function splitFindings(statuses: readonly KvStatus[]): DoctorFinding[] {
  const heads = statuses.filter(({ node, role, members }) => role === 'leader' || members.voters.join() === node);
  const membersOf = ({ members }: KvStatus) => [...members.voters, ...members.learners];
  if (heads.every((one) => heads.every((other) => other === one || membersOf(one).includes(other.node)))) return [];
  const clusters = heads.map((head) => `${head.node} has the members ${membersOf(head).join(', ')}`);
  const problem = `The nodes belong to separate clusters, which do not share their writes: ${clusters.join('; ')}.`;
  const advice = 'Keep the cluster that clients have used, and start the nodes of the others with empty directories.';
  return [
    errorFinding(
      'CLUSTER_SPLIT',
      heads.map(({ node }) => node),
      problem,
      advice,
    ),
  ];
}

/** Checks the Raft group of the shard directory, which the top-level status of a sharded node describes. */
export function directoryFindings(statuses: readonly KvStatus[]): DoctorFinding[] {
  const isLeaderless = statuses.every(({ shards, leader }) => shards !== undefined && leader === null);
  if (statuses.length === 0 || !isLeaderless) return [];
  const problem = 'The directory of the shards has no leader. Shards cannot move, and members cannot change.';
  return [
    errorFinding(
      'NO_DIRECTORY',
      [],
      problem,
      'Bring back a majority of all members, and check the network between them.',
    ),
  ];
}

function* majorityFindings(
  { best, replicas }: ShardGroupStatus,
  silent: readonly string[],
  empty: readonly string[],
): Iterable<DoctorFinding> {
  const { nodes: voters, learners, leader } = best;
  if (voters.length === 0) {
    const advice = 'Found the cluster, or add these nodes to one (operate-kv.md).';
    return yield errorFinding('NO_MEMBERS', [], 'The nodes that answer know no voters.', advice);
  }
  const majority = Math.floor(voters.length / 2) + 1;
  const down = voters.filter((node) => silent.includes(node) || replicas.get(node)?.disk.state === 'failed');
  // A leader steps down without a majority. So if there is one, the other voters may only be unreachable from here.
  if (voters.length - down.length < majority && best.replica?.role !== 'leader') {
    const problem = `Only ${voters.length - down.length} of ${voters.length} voters work, and ${majority} are needed. Reads and writes fail.`;
    const advice = `Bring back ${down.join(', ')}. If their data is lost, run "synod recover" on a node that has its own, or found a new store from a backup with "synod restore".`;
    return yield errorFinding('NO_MAJORITY', down, problem, advice);
  }
  const lost = voters.filter((node) => empty.includes(node));
  if (leader === null && voters.length - lost.length < majority) {
    const problem = `${lost.join(', ')} run without their data, and the other voters are no majority. Reads and writes fail.`;
    const advice =
      'Bring back their disks. Otherwise stop all nodes, run "synod recover" on one that has its data, and start the others with new empty directories (restore.md).';
    return yield errorFinding('NO_MAJORITY', lost, problem, advice);
  }
  const network = 'Check the network between the nodes, and their logs for refused connections.';
  if (leader === null) {
    const advice = `An election takes about a second, so look again. If it stays so, the voters do not reach each other. ${network}`;
    return yield errorFinding('NO_LEADER', voters, 'There is no leader. Reads and writes fail.', advice);
  }
  const cutOff = [...voters, ...learners].filter((node) => replicas.get(node)?.leader === null && !down.includes(node));
  for (const node of cutOff)
    yield errorFinding('NODE_CUT_OFF', [node], `${node} runs, but does not hear the leader.`, network);
  const missing = voters.filter((node) => down.includes(node) || cutOff.includes(node));
  if (voters.length - missing.length <= majority) {
    const advice =
      missing.length > 0
        ? `Bring back ${missing.join(', ')} before you stop or upgrade another node.`
        : 'Add nodes until there are three voters.';
    yield warningFinding('MAJORITY_AT_RISK', missing, 'If one more voter fails, the majority is lost.', advice);
  }
}

function* lagFindings({ best, replicas }: ShardGroupStatus, silent: readonly string[]): Iterable<DoctorFinding> {
  const leader = best.replica;
  if (leader?.role !== 'leader') return;
  for (const node of best.nodes.filter((each) => !silent.includes(each))) {
    const own = replicas.get(node);
    // Use the higher index, since leader and follower answered at different times. A new leader has no `matchIndex`.
    const known = [leader.matchIndex?.[node], own?.lastLogIndex].filter((index) => index !== undefined);
    const has = known.length > 0 ? Math.max(...known) : leader.lastLogIndex;
    const lag = leader.lastLogIndex - has + (own ? own.commitIndex - own.lastApplied : 0);
    if (lag <= LAG_ENTRIES) continue;
    const advice = 'After a start, it catches up by itself. Otherwise check its disk, its CPU and its network.';
    yield warningFinding('FOLLOWER_LAGS', [node], `${node} is ${formatCount(lag)} log entries behind.`, advice);
  }
}

function* changeFindings(
  { best }: ShardGroupStatus,
  { answering, silent }: ClusterExamination,
): Iterable<DoctorFinding> {
  const { nodes: voters, learners, target } = best;
  const histories = answering.flatMap(({ diagnostics, status }) => {
    const isInTouch = shardsOf(status).some(({ shard, leader }) => shard === best.shard && leader !== null);
    const history = diagnostics.histories.find(({ shard }) => shard === best.shard);
    return history ? [{ ...history, changingMs: isInTouch ? history.changingMs : 0 }] : [];
  });
  const most = (field: 'recentLeaderChanges' | 'changingMs') => Math.max(0, ...histories.map((each) => each[field]));
  if (most('recentLeaderChanges') >= FREQUENT_CHANGES) {
    const problem = `The leader has changed ${most('recentLeaderChanges')} times within ten minutes.`;
    const advice = 'Look for nodes that restart or lack CPU time, for slow disks, and for lost packets.';
    yield warningFinding('ELECTIONS_FREQUENT', [], problem, advice);
  }
  const coming = [...new Set([...learners, ...(target ?? [])])].filter((node) => !voters.includes(node));
  const absent = coming.filter((node) => silent.some((each) => each.node === node));
  if (target === null && learners.length === 0) {
    if (voters.length === 0 || voters.length % 2 === 1) return;
    const problem = `${voters.length} voters survive no more failures than ${voters.length - 1}.`;
    yield warningFinding('VOTERS_EVEN', [], problem, 'Add or remove a node.');
  } else if (absent.length > 0 || most('changingMs') > STUCK_MS) {
    const what = target ? `The move to ${target.join(', ')}` : `Making ${learners.join(', ')} a voter`;
    const why =
      absent.length > 0
        ? `waits for ${absent.join(', ')}`
        : `has taken ${countWithNoun(Math.floor(most('changingMs') / 60_000), 'minute')} so far`;
    const advice = 'Check that the new node runs, has room on its disk and hears the leader, or remove it again.';
    yield warningFinding(target ? 'MOVE_STUCK' : 'LEARNER_STUCK', coming, `${what} ${why}.`, advice);
  }
}

function* lockFindings({ best: { transactions } }: ShardGroupStatus): Iterable<DoctorFinding> {
  if (!transactions || transactions.oldestMs <= OLD_LOCK_MS) return;
  yield warningFinding(
    'LOCKS_OLD',
    [],
    `A transaction has been undecided for ${formatCount(transactions.oldestMs / 1_000)} s; transactions lock ${countWithNoun(transactions.lockedKeys, 'key')}.`,
    'It ends by itself once each of its shards has a leader and room on its disks, so mend those.',
  );
}
