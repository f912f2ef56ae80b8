import { type Address, Sequence } from '@synod/protocol';
import { describe, expect, it } from 'vitest';
import { initialConfiguration, latestConfiguration } from '../configuration.ts';
import { configurationsAfter } from '../log.ts';
import type { Entry } from '../messages.ts';
import { append, changeMembers, requestVote, success, vote } from './builders.ts';
import { type ClusterOptions, HistoryChecker, type RaftEnvelope, RaftTestCluster } from './cluster.ts';
import { at, client, follower, inRole, leader, n2, n3, only, sent } from './support.ts';

const n4 = at('n4');
const n5 = at('n5');

/** Three servers, the first of which leads, and two that wait to be added. */
function cluster(options: ClusterOptions = {}) {
  const historian = new HistoryChecker();
  const all = new RaftTestCluster({ joining: ['n4', 'n5'], watch: historian.watch, ...options });
  all.timeout('n1');
  all.settle();
  const ask = (add: readonly Address[], remove: readonly Address[] = []) => {
    all.ask('n1', changeMembers(add, remove));
    return (all.replies.at(-1) as RaftEnvelope & { message: { status: string } }).message.status;
  };
  /** Repeats the request until it is done, as a client does. */
  const change = (add: readonly Address[], remove: readonly Address[] = []) => {
    for (let asked = 0; asked < 10; asked++) {
      if (ask(add, remove) === 'OK') return;
      all.settle();
    }
    throw new Error('ten requests, and the change is not done');
  };
  return { all, ask, change, historian };
}

const votersOf = (all: RaftTestCluster, node: string) =>
  Object.keys(latestConfiguration(all.server(node).context).voters).map((address) => address.slice(5));

/** A log's configurations, as the paper writes them: `1,2,3`, joint ones as `1,2,3 + 1,2`, learners in brackets. */
const configurations = (all: RaftTestCluster, node: string): string[] =>
  [...all.server(node).context.log].flatMap((entry) => {
    if (entry.kind !== 'configuration') return [];
    const names = (members: object) => Object.keys(members).map((address) => address.slice(6));
    const { voters, oldVoters, learners } = entry;
    const behind = names(learners).map((name) => `(${name})`);
    return [`${oldVoters ? `${names(oldVoters)} + ` : ''}${[...names(voters), ...behind]}`];
  });

describe('§6: cluster membership changes', () => {
  it('a server that is added catches up as a learner, then C_old,new and C_new follow', () => {
    const { all, change, historian } = cluster();
    all.propose('n1', 'before');
    change([n4]);
    expect(configurations(all, 'n1')).toEqual(['1,2,3,(4)', '1,2,3 + 1,2,3,4', '1,2,3,4']);
    all.heartbeat('n1');
    all.settle();
    for (const node of ['n1', 'n2', 'n3', 'n4']) expect(votersOf(all, node)).toEqual(['n1', 'n2', 'n3', 'n4']);
    expect(all.server('n4').context.lastApplied).toBe(all.server('n1').context.lastApplied);
    historian.check(all);
  });

  it('several servers can change at once, and a request can be repeated', () => {
    const { all, ask, change } = cluster();
    change([n4, n5]);
    expect(ask([n4, n5])).toBe('OK');
    change([], [n2, n3]);
    expect(configurations(all, 'n1').slice(-2)).toEqual(['1,2,3,4,5 + 1,4,5', '1,4,5']);
    expect(ask([n4, n5], [n2, n3])).toBe('OK');
  });

  it('the next change waits for the one that is in progress', () => {
    const { all, ask } = cluster();
    all.isolate('n2', 'n3');
    expect([ask([n4]), ask([n5]), ask([], [n2])]).toEqual(['PENDING', 'PENDING', 'PENDING']);
    all.settle();
    expect(configurations(all, 'n1')).toEqual(['1,2,3,(4)']);
  });

  it('a server that is added before it is up stays a learner when others change', () => {
    const { all, ask, change } = cluster();
    all.crash('n5');
    ask([n5]);
    all.settle();
    change([n4]);
    const entries = [...all.server('n1').context.log].filter((entry) => entry.kind === 'configuration');
    for (const { learners, voters } of entries)
      for (const known of Object.values({ ...learners, ...voters })) expect(known).toBeNull();
    expect(configurations(all, 'n1').at(-1)).toBe('1,2,3,4,(5)');
  });

  it('rejects a change that leaves no voter, or adds and removes the same server', () => {
    const { ask } = cluster();
    expect([ask([], [at('n1'), n2, n3]), ask([n4], [n4])]).toEqual(['INVALID', 'INVALID']);
  });

  it('a server that does not lead names the leader', () => {
    const outcome = inRole.follower(1).deliver(client, changeMembers([n4], []));
    expect(only(outcome, 'ChangeMembersReply')).toMatchObject({ status: 'NOT_LEADER', leaderHint: null });
  });

  describe('while C_old,new is in force', () => {
    /** A leader of three servers that has entered the joint configuration of five. */
    const joint = () => {
      const server = leader();
      server.deliver(n2, success(1, 1));
      server.deliver(client, changeMembers([n4, n5], []));
      server.deliver(n2, success(1, 2));
      for (const peer of [n4, n5]) server.deliver(peer, success(1, 2));
      expect(latestConfiguration(server.context)).toMatchObject({ index: 3, oldVoters: { [n2]: null } });
      return server;
    };

    it('an entry is committed by a majority of the old and one of the new servers', () => {
      const server = joint();
      for (const peer of [n4, n5]) server.deliver(peer, success(1, 3));
      expect(server.context.commitIndex).toBe(2);
      server.deliver(n2, success(1, 3));
      expect(server.context.commitIndex).toBe(3);
    });

    it('an election needs both majorities as well', () => {
      const { log } = joint().context;
      const server = follower({ recovered: { log, currentTerm: 1, configurations: joint().context.configurations } });
      server.fire('electionTimeout');
      for (const peer of [n4, n5]) server.deliver(peer, vote(2));
      expect(server.role).toBe('candidate');
      server.deliver(n3, vote(2));
      expect(server.role).toBe('leader');
    });
  });

  it('a server uses the latest configuration in its log, and falls back to the previous one after a truncation', () => {
    const server = follower();
    const three = { [at('n1')]: null, [n2]: null, [n3]: null };
    const four = { [n4]: null };
    const entry = { kind: 'configuration', term: 1, voters: three, learners: four } as const;
    server.deliver(n2, append(1, [0, 0], [1, entry]));
    expect(server.context.peers).toEqual([n2, n3, n4]);
    server.deliver(n3, append(2, [1, 1], [2]));
    expect(server.context.peers).toEqual([n2, n3]);
  });

  it('a leader that is removed lets another one take over once C_new is committed', () => {
    const { all, ask } = cluster();
    ask([], [at('n1')]);
    all.settle(({ message }) => message.type !== 'TimeoutNow');
    expect(all.server('n1').role).toBe('follower');
    expect(all.network.map(({ message }) => message.type)).toEqual(['TimeoutNow']);
    all.settle();
    expect(all.leader?.self).not.toBe(at('n1'));
    expect(votersOf(all, 'n1')).toEqual(['n2', 'n3']);
  });

  it('a server without a configuration does not stand for election, but votes (dissertation §4.1)', () => {
    const { all } = cluster();
    all.timeout('n4');
    expect(all.server('n4').role).toBe('follower');
    const outcome = all.server('n4').deliver(n2, requestVote(5, 9, 4));
    expect(sent(outcome, 'RequestVoteReply')).toMatchObject([{ voteGranted: true }]);
  });

  it('a snapshot gets its configuration from the log, if that one was dropped before a restart', () => {
    const withLearner = (learner: Address) => ({ voters: { [n2]: null }, learners: { [learner]: null } });
    const log = Sequence.from(
      [n4, n5].map((each): Entry => ({ kind: 'configuration', term: 1, ...withLearner(each) })),
    );
    const configurations = [initialConfiguration([n2]), { index: 2, ...withLearner(n5) }];
    const server = follower({ snapshotBytes: 1, recovered: { currentTerm: 1, log, configurations } });
    server.deliver(n2, append(1, [2, 1], [], 1));
    expect(server.context.lastIncludedIndex).toBe(1);
    expect(server.context.configurations[1]).toEqual({ index: 1, ...withLearner(n4) });
  });

  it('an old configuration is kept while the next snapshot may need it', () => {
    const at = (index: number) => ({ index, voters: { [n2]: null }, learners: {} });
    const configurations = [at(0), at(5), at(9)];
    const entry = { kind: 'configuration', term: 1, voters: {}, learners: {} } as const;
    const after = (lastApplied: number) =>
      configurationsAfter({ configurations, lastApplied, lastIncludedIndex: 3 }, 11, [entry]).map(({ index }) => index);
    expect(after(7)).toEqual([0, 5, 9, 12]);
    expect(after(11)).toEqual([0, 9, 12]);
  });

  it('dissertation §5.3: a snapshot comes with the configuration of its last entry', () => {
    const { all, change } = cluster({ snapshotBytes: 1 });
    change([n4]);
    change([n5]);
    all.heartbeat('n1');
    all.settle();
    expect(all.server('n5').context.log.start).toBeGreaterThan(0);
    expect(votersOf(all, 'n5')).toEqual(['n1', 'n2', 'n3', 'n4', 'n5']);
  });
});
