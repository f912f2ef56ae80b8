import type { KvStatus } from '@synod/kv';
import type { KvComparison } from '@synod/kv/internal';
import { describe, expect, it } from 'vitest';
import { describeFindings } from '../src/doctor/describe.ts';
import { diagnose } from '../src/doctor/diagnose.ts';
import type { AnsweringNode, ClusterExamination } from '../src/doctor/finding.ts';

type Shard = NonNullable<KvStatus['shards']>[number];
type Change = Partial<KvStatus> & Partial<AnsweringNode['diagnostics']> & Partial<AnsweringNode>;

const NOW = Date.UTC(2026, 0, 1);
const DAY = 86_400_000;
const THREE = ['n1', 'n2', 'n3'];

/** A node of a healthy cluster that n1 leads, with `change` applied. */
function answering(node: string, change: Change = {}): AnsweringNode {
  const status: KvStatus = {
    ...{ node, role: node === 'n1' ? 'leader' : 'follower', term: 3, leader: 'n1', peers: [] },
    ...{ commitIndex: 9_000, lastApplied: 9_000, lastLogIndex: 9_000, members: { voters: THREE, learners: [] } },
    ...{ disk: { state: 'ready' }, keys: 1, leases: 0, storedBytes: 10, quotaBytes: null },
    ...change,
  };
  const told = { version: '1.0.0', time: NOW + 2, histories: [], diskWriteMs: 3, diskSpace: null, certificates: [] };
  return { node, status, diagnostics: { ...told, ...change }, between: [NOW, NOW + 5], ...change };
}

/** `all` changes every node; a node that is `'down'` does not answer. */
function cluster({ all = {}, ...nodes }: { all?: Change } & Record<string, Change | 'down'> = {}): ClusterExamination {
  const entries = Object.entries<Change | 'down'>({ n1: {}, n2: {}, n3: {}, ...nodes });
  return {
    answering: entries.flatMap(([node, change]) => (change === 'down' ? [] : answering(node, { ...all, ...change }))),
    silent: entries.flatMap(([node, change]) => (change === 'down' ? { node, why: 'it is paused' } : [])),
    comparisons: [],
    isLaunched: true,
  };
}

const found = (examination: ClusterExamination) =>
  diagnose(examination).map(({ severity, code, nodes }) => [severity, code, ...nodes].join(' '));

const history = (change: object) => ({
  histories: [{ shard: 0, elections: 0, leaderChanges: 0, recentLeaderChanges: 0, changingMs: 0, ...change }],
});
const leaderless = { role: 'follower', leader: null };
const empty = { ...leaderless, members: { voters: [], learners: [] } };
const alone = { members: { voters: ['n3'], learners: [] } };
const learning = { members: { voters: THREE, learners: ['n4'] } };
const certificate = (days: number) => ({ certificates: [{ subject: 'CN=n2', expires: NOW + days * DAY }] });

describe('the diagnosis of a store with one shard', () => {
  it.each<[string, Parameters<typeof cluster>[0], string[]]>([
    ['good health', {}, []],
    ['a node is down', { n3: 'down' }, ['error NODE_UNREACHABLE n3', 'warning MAJORITY_AT_RISK n3']],
    [
      'one of five is down',
      { all: { members: { voters: [...THREE, 'n4', 'n5'], learners: [] } }, n4: {}, n5: 'down' },
      ['error NODE_UNREACHABLE n5'],
    ],
    [
      'two are down',
      { n1: 'down', n2: 'down' },
      ['error NO_MAJORITY n1 n2', 'error NODE_UNREACHABLE n1', 'error NODE_UNREACHABLE n2'],
    ],
    [
      'only the doctor lacks a way to the followers',
      { n2: 'down', n3: 'down' },
      ['error NODE_UNREACHABLE n2', 'error NODE_UNREACHABLE n3', 'warning MAJORITY_AT_RISK n2 n3'],
    ],
    ['all run, and nobody leads', { all: leaderless }, ['error NO_LEADER n1 n2 n3']],
    ['a node is cut off', { n2: leaderless }, ['error NODE_CUT_OFF n2', 'warning MAJORITY_AT_RISK n2']],
    ['two run without their data', { n1: leaderless, n2: empty, n3: empty }, ['error NO_MAJORITY n2 n3']],
    ['one runs without its data', { n1: leaderless, n2: leaderless, n3: empty }, ['error NO_LEADER n1 n2 n3']],
    ['a node was founded too', { n3: { ...alone, role: 'leader', leader: 'n3' } }, ['error CLUSTER_SPLIT n1 n3']],
    ['a node was recovered', { n3: { ...alone, ...leaderless } }, ['error CLUSTER_SPLIT n1 n3']],
    ['nothing was founded', { all: { ...leaderless, members: { voters: [], learners: [] } } }, ['error NO_MEMBERS']],
    [
      'a follower lacks entries',
      { n1: { matchIndex: { n3: 90 } }, n3: { lastLogIndex: 100 } },
      ['warning FOLLOWER_LAGS n3'],
    ],
    ['a new leader knows nothing yet', { n1: { matchIndex: { n2: 0, n3: 0 } } }, []],
    ['a follower has answered earlier', { n1: { matchIndex: { n3: 8_900 } }, n3: { lastLogIndex: 100 } }, []],
    ['a follower applies late', { n2: { lastApplied: 100 } }, ['warning FOLLOWER_LAGS n2']],
    ['a learner has just come', { all: { ...learning, ...history({ changingMs: 9_000 }) }, n4: {} }, []],
    [
      'a learner stays one',
      { all: { ...learning, ...history({ changingMs: 4e5 }) }, n4: {} },
      ['warning LEARNER_STUCK n4'],
    ],
    ['a learner is down', { all: learning, n4: 'down' }, ['error NODE_UNREACHABLE n4', 'warning LEARNER_STUCK n4']],
    ['a rolling upgrade changed the leader', { n2: history({ recentLeaderChanges: 3 }) }, []],
    ['leaders come and go', { n2: history({ recentLeaderChanges: 5 }) }, ['warning ELECTIONS_FREQUENT']],
    ['four voters', { all: { members: { voters: [...THREE, 'n4'], learners: [] } }, n4: {} }, ['warning VOTERS_EVEN']],
    ['a full disk', { n2: { disk: { state: 'full', where: '/data', room: 0 } } }, ['error DISK_FULL n2']],
    [
      'a disk that fails',
      { n2: { disk: { state: 'failed', where: '/data', reason: 'EIO' } } },
      ['error DISK_FAILED n2', 'warning MAJORITY_AT_RISK n2'],
    ],
    ['little space', { n2: { diskSpace: { freeBytes: 4e9, sizeBytes: 1e11 } } }, ['warning DISK_NEARLY_FULL n2']],
    ['a slow disk', { n3: { diskWriteMs: 400 } }, ['warning DISK_SLOW n3']],
    ['most of the quota', { all: { quotaBytes: 12 } }, ['warning QUOTA_LOW']],
    ['all of the quota', { all: { quotaBytes: 10 } }, ['error QUOTA_REACHED']],
    ['a clock is ahead', { n3: { time: NOW + 4_000 } }, ['warning CLOCK_SKEW n3 n1']],
    ['an answer was only slow', { n3: { time: NOW + 4_000, between: [NOW, NOW + 4_500] } }, []],
    ["only the doctor's clock is wrong", { all: { time: NOW + DAY } }, []],
    ['a certificate has time', { n2: certificate(31) }, []],
    ['a certificate expires', { n2: certificate(29) }, ['warning CERTIFICATE_EXPIRES n2']],
    ['a certificate has expired', { n2: certificate(-0.1) }, ['error CERTIFICATE_EXPIRED n2']],
  ])('%s', (_, nodes, findings) => {
    expect(found(cluster(nodes))).toEqual(findings);
  });

  it('does not report a node as down if it was not asked', () => {
    expect(found({ ...cluster(), answering: [answering('n2')] })).toEqual(['warning NODES_NOT_EXAMINED n1 n3']);
  });

  it('is printed with advice, and text from a node cannot add lines', () => {
    const ill = cluster({ n2: { version: '2\n\u001b[2J' }, n3: 'down' });
    expect(describeFindings(diagnose(ill), ill).split('\n')).toEqual([
      '✗ NODE_UNREACHABLE: n3 does not answer: it is paused.',
      '  Start it with "synod restart n3", or let it go on with "synod resume n3".',
      '! MAJORITY_AT_RISK: If one more voter fails, the majority is lost.',
      '  Bring back n3 before you stop or upgrade another node.',
      '! VERSIONS_MIXED: The nodes run different versions: 1.0.0 on n1; 2··[2J on n2.',
      '  Finish the upgrade, one node after the other, before you use new features.',
      '',
      '2 of 3 nodes answered: 1 error, 2 warnings.',
      'No replicas were compared: the nodes do not support comparisons.',
    ]);
  });
});

describe('the report on replicas', () => {
  const compared = (groups: string, change: Partial<KvComparison> = {}): KvComparison => ({
    ...{ shard: 0, index: 90, time: NOW, groups: groups.split('|').map((group) => group.split(' ')) },
    notCompared: THREE.filter((node) => !groups.includes(node)).map((node) => ({ node, reason: 'no-answer' })),
    ...change,
  });
  const examined = (comparisons: KvComparison[], remembered: KvComparison[] = []): ClusterExamination => ({
    ...cluster({ all: { comparisons: remembered } }),
    comparisons,
  });
  const told = (examination: ClusterExamination) => describeFindings(diagnose(examination), examination);

  it('says how many replicas were compared at which index, and how long ago', () => {
    expect(told(examined([compared('n1 n2')]))).toMatch(
      /\n2 of 3 replicas were compared at index 90 and are equal \(n3 did not answer\)\.$/,
    );
    expect(told(examined([], [compared('n1 n2 n3', { time: NOW - 180_000 })]))).toMatch(/made 3 minutes ago\.$/);
    expect(told(examined([compared('n1')]))).toMatch(/\nNo replicas were compared: n2 did not answer, n3 did not/);
    expect(told(examined([]))).toMatch(/\nNo replicas were compared: no comparison has ended yet\.$/);
  });

  it('keeps a difference until the replica that differed is compared again', () => {
    const earlier = [compared('n1 n2|n3', { index: 80 })];
    expect(found(examined([compared('n1 n2')], earlier))).toEqual(['error REPLICAS_DIFFER n3']);
    expect(found(examined([compared('n1 n2 n3')], earlier))).toEqual([]);
  });

  it('advises to replace a node only if a majority agrees and no other node differs', () => {
    expect(told(examined([compared('n1 n2|n3')]))).toContain('Run "synod member replace n3"');
    const unclear = [[compared('n1|n2')], [compared('n1 n2|n3'), compared('n2 n3|n1', { shard: 1 })]];
    for (const comparisons of unclear) expect(told(examined(comparisons))).not.toContain('member replace');
  });
});

describe('the diagnosis of a store with four shards', () => {
  /** A sharded cluster with every shard on n1, n2 and n3. `changes` overrides fields by shard number. */
  function sharded(
    changes: Record<number, Partial<Shard>>,
    nodes: Parameters<typeof cluster>[0] = {},
  ): ClusterExamination {
    const plain = cluster(nodes);
    const withShards = ({ status, ...rest }: AnsweringNode): AnsweringNode => {
      const route = { nodes: THREE, learners: [], leader: 'n1', term: 3, target: null, storedBytes: 1e6 };
      const replica = THREE.includes(status.node) ? status : null;
      const shards = [0, 1, 2, 3].map((shard) => ({ ...route, shard, replica, ...changes[shard] }));
      return { ...rest, status: { ...status, shards } };
    };
    return { ...plain, answering: plain.answering.map(withShards) };
  }

  it('finds nothing in a healthy cluster', () => {
    expect(found(sharded({}))).toEqual([]);
  });

  it('merges identical findings of several shards', () => {
    expect(diagnose(sharded({ 1: { leader: null }, 3: { leader: null } }))).toMatchObject([
      { code: 'NO_LEADER', shards: [1, 3] },
    ]);
  });

  it('reports NO_DIRECTORY if only the shard directory has no leader', () => {
    const well = sharded({});
    const ill = well.answering.map((each) => ({ ...each, status: { ...each.status, ...leaderless } }));
    expect(found({ ...well, answering: ill })).toEqual(['error NO_DIRECTORY']);
  });

  it('suggests a move to a node without shards', () => {
    const findings = diagnose(sharded({}, { all: { members: { voters: [...THREE, 'n4'], learners: [] } }, n4: {} }));
    expect(findings).toMatchObject([{ code: 'SHARDS_UNEVEN', advice: expect.stringContaining('0 --from n3 --to n4') }]);
  });

  it('finds a move to a node that is down', () => {
    const findings = diagnose(sharded({ 2: { target: ['n1', 'n2', 'n4'] } }, { n4: 'down' }));
    expect(findings).toContainEqual(expect.objectContaining({ code: 'MOVE_STUCK', shards: [2], nodes: ['n4'] }));
  });

  it('finds a large shard, which reaches its part of the quota first', () => {
    const ill = sharded({ 2: { storedBytes: 5e7 } }, { all: { quotaBytes: 2e8 } });
    expect(found(ill)).toEqual(['error QUOTA_REACHED', 'warning SHARD_LARGE']);
  });

  it('reports old locks and ignores recent ones', () => {
    const locks = (oldestMs: number) => ({ transactions: { lockedKeys: 2, undecided: 1, oldestMs } });
    expect(diagnose(sharded({ 0: locks(50), 1: locks(60_000) }))).toMatchObject([{ code: 'LOCKS_OLD', shards: [1] }]);
  });
});
