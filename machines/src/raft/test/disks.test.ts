import { describe, expect, it } from 'vitest';
import { isVoterIn, latestConfiguration } from '../configuration.ts';
import { append, success } from './builders.ts';
import { HistoryChecker, RaftTestCluster } from './cluster.ts';
import { at, follower, type Outcome } from './support.ts';

// The paper assumes that a disk forgets nothing.
// Here, disks are replaced with empty ones, and with copies of themselves.

function cluster() {
  const historian = new HistoryChecker();
  const all = new RaftTestCluster({ identities: true, watch: historian.watch });
  all.timeout('n1');
  all.settle();
  /** Runs three heartbeat rounds of the leader n1, and delivers all messages. */
  const meet = () => {
    for (let heartbeat = 0; heartbeat < 3; heartbeat++) {
      all.heartbeat('n1');
      all.settle();
    }
  };
  const votes = (node: string) => isVoterIn(latestConfiguration(all.server('n1').context), at(node));
  return { all, historian, meet, votes };
}

const identities = (all: RaftTestCluster, node: string) => {
  const { voters, learners } = latestConfiguration(all.server(node).context);
  return { ...voters, ...learners };
};

describe('a server whose disk is replaced or restored', () => {
  it('has its disk identity recorded by all servers after the first election and after a restart', () => {
    const { all, meet } = cluster();
    meet();
    for (const node of all.nodes) {
      for (const server of all.nodes)
        expect(identities(all, node)[at(server)]).toEqual(all.server(server).context.identity);
    }
    all.restart('n3');
    meet();
    expect(identities(all, 'n2')[at('n3')]).toMatchObject({ starts: 2 });
  });

  it('cannot help elect a candidate that lacks an entry acknowledged by its old disk', () => {
    const { all, meet } = cluster();
    meet();
    all.isolate('n3');
    all.propose('n1', 'acknowledged');
    all.settle();
    all.crash('n1');
    all.replaceDisk('n2');
    all.isolate();
    for (const node of ['n3', 'n2', 'n3']) all.timeout(node);
    all.settle();
    expect(all.server('n3').role).toBe('candidate');
    expect(all.server('n2').role).toBe('follower');
  });

  it('catches up as a learner, and votes again', () => {
    const { all, historian, meet, votes } = cluster();
    meet();
    all.replaceDisk('n2');
    all.heartbeat('n1');
    all.settle(({ to }) => to !== at('n2'));
    all.deliver();
    all.deliver();
    expect(votes('n2')).toBe(false);
    meet();
    expect(votes('n2')).toBe(true);
    expect(all.server('n2').context.lastApplied).toBe(all.server('n1').context.lastApplied);
    all.crash('n3');
    all.propose('n1', 'x');
    all.settle();
    expect(all.replies.at(-1)?.message).toMatchObject({ type: 'ClientReply' });
    historian.check(all);
  });

  it.each([1, 2, 5])('learns that its disk is an old copy after %i starts, and takes a new identity', (starts) => {
    const { all, meet, votes } = cluster();
    meet();
    const copy = all.diskOf('n2');
    all.restart('n2');
    meet();
    const before = all.server('n2').context.identity;
    expect(before).toMatchObject({ starts: 2 });
    all.replaceDisk('n2', copy);
    for (let start = 1; start < starts; start++) all.restart('n2');
    meet();
    expect(all.server('n2').context.identity?.id).not.toBe(before?.id);
    expect(votes('n2')).toBe(true);
  });

  it('ignores votes and vote confirmations that were meant for its previous disk', () => {
    const { all, meet } = cluster();
    meet();
    const copy = all.diskOf('n2');
    all.restart('n2');
    meet();
    const voter = all.server('n3');
    const answer = (outcome: Outcome) =>
      voter.deliver(at('n2'), outcome.sends[0]?.message as never).sends[0]?.message as never;
    const restarted = follower({ self: at('n2'), identities: true, seed: 7, recovered: all.diskOf('n2') });
    const vote = answer(restarted.fire('electionTimeout'));
    const confirmation = answer(restarted.deliver(at('n3'), vote));
    restarted.deliver(at('n3'), confirmation);
    expect(restarted.role).toBe('leader');

    const restored = follower({ self: at('n2'), identities: true, seed: 8, recovered: copy });
    restored.fire('electionTimeout');
    expect(restored.context.currentTerm).toBe(restarted.context.currentTerm);
    const refusal = answer(restored.deliver(at('n3'), vote));
    for (const reply of [confirmation, refusal]) restored.deliver(at('n3'), reply);
    expect(restored.role).toBe('candidate');
  });

  it('receives its entries again if its disk is a copy from the same incarnation, which identities cannot detect', () => {
    const { all, meet } = cluster();
    meet();
    const copy = all.diskOf('n2');
    all.propose('n1', 'x');
    meet();
    all.replaceDisk('n2', copy);
    meet();
    expect(all.server('n2').context.log.length).toBe(all.server('n1').context.log.length);
  });

  it('ignores a late TimeoutNow while its configuration lists its previous disk as the voter', () => {
    const { all, meet } = cluster();
    meet();
    const { configurations, log, currentTerm: term } = all.server('n2').context;
    all.replaceDisk('n2');
    const server = all.server('n2');
    server.deliver(at('n1'), append(term, [0, 0], [...log]));
    expect(latestConfiguration(server.context)).toEqual(configurations.at(-1));
    server.deliver(at('n1'), { type: 'TimeoutNow', term });
    expect(server.role).toBe('follower');
  });

  it('is not displaced by a late reply of the disk that it has replaced', () => {
    const { all, meet, votes } = cluster();
    meet();
    const { identity, log, currentTerm } = all.server('n2').context;
    all.replaceDisk('n2');
    meet();
    const late = { ...success(currentTerm, log.length), ...(identity && { identity }) };
    all.server('n1').deliver(at('n2'), late);
    expect(votes('n2')).toBe(true);
    expect(identities(all, 'n1')[at('n2')]).toEqual(all.server('n2').context.identity);
  });

  it('steps down and clears its leader field when IdentityRefused shows that its disk is an old copy', () => {
    const { all } = cluster();
    const server = all.server('n1');
    const known = { ...server.context.identity, starts: 9 };
    server.tell({ type: 'IdentityRefused', known, from: at('n2'), at: 0 } as never);
    expect([server.role, server.context.leader]).toEqual(['follower', null]);
  });
});

it('a disk keeps its identity while the setting is off', () => {
  const { identity } = follower({ identities: true }).context;
  expect(follower({ identities: false, recovered: { identity } }).context.identity).toEqual(identity);
});
