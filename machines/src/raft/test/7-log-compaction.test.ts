import { describe, expect, it } from 'vitest';
import { append, installed, installSnapshot, register, request } from './builders.ts';
import { HistoryChecker, RaftTestCluster } from './cluster.ts';
import { follower, leader, n2, only, sent } from './support.ts';

/** Take a snapshot after every applied entry, and keep no entries for lagging followers. */
const EACH = { snapshotBytes: 1 } as const;

/** A cluster where client 2 has a session, led by n1. `n3` has missed `missed` commands, and n1 has compacted them. */
function behind(missed: number) {
  const historian = new HistoryChecker();
  const cluster = new RaftTestCluster({ ...EACH, watch: historian.watch });
  cluster.timeout('n1');
  cluster.settle();
  cluster.ask('n1', register);
  cluster.settle();
  cluster.isolate('n3');
  for (let number = 1; number <= missed; number++) {
    cluster.ask('n1', request(`w${number}`, number, 2));
    cluster.settle();
  }
  cluster.isolate();
  expect(cluster.server('n1').context.log.start).toBeGreaterThan(cluster.server('n3').context.log.length);
  return { cluster, historian };
}

const words = (count: number) => Array.from({ length: count }, (_, index) => `w${index + 1}`);

describe('§7: a snapshot replaces applied entries', () => {
  it('once their size reaches snapshotBytes', () => {
    const server = leader({ size: 1, snapshotBytes: 400 });
    server.deliver('client@c1', register);
    const starts = words(8).map((word, index) => {
      server.deliver('client@c1', request(word, index + 1, 2));
      const { log, lastIncludedIndex } = server.context;
      return [log.start, lastIncludedIndex];
    });
    // The no-op, the session and five commands count 64 bytes each, plus their payloads. Compaction keeps half of
    // that for lagging followers.
    expect(starts).toEqual([
      [0, 0],
      [0, 0],
      [0, 0],
      [0, 0],
      [3, 7],
      [3, 7],
      [3, 7],
      [3, 7],
    ]);
    expect(server.words).toEqual(words(8));
  });

  it('a restarted server restores its state and client sessions from the snapshot', () => {
    const server = leader({ size: 1, ...EACH });
    server.deliver('client@c1', register);
    server.deliver('client@c1', request('a', 1, 2));
    const { currentTerm, votedFor, log, lastIncludedIndex, snapshot } = server.context;
    const again = follower({ size: 1, recovered: { currentTerm, votedFor, log, lastIncludedIndex, snapshot } });
    expect(again.context).toMatchObject({ commitIndex: 3, lastApplied: 3 });
    expect(again.words).toEqual(['a']);
    again.fire('electionTimeout');
    again.deliver('client@c1', request('a', 1, 2));
    expect(again.words).toEqual(['a']);
  });

  it('a message about entries that are in the snapshot changes nothing, and is answered with success', () => {
    const server = follower(EACH);
    server.deliver(n2, append(1, [0, 0], [1, 1, 1], 3));
    expect(server.context.log.start).toBe(2);
    const outcome = server.deliver(n2, append(1, [0, 0], [1, 1]));
    expect(only(outcome, 'AppendEntriesReply')).toMatchObject({ success: true, matchIndex: 2 });
    expect(outcome.after.log).toBe(outcome.before.log);
  });
});

describe('figure 13: a follower that lacks compacted entries is sent the snapshot', () => {
  it('catches up from the snapshot parts and the entries that follow them', () => {
    const { cluster, historian } = behind(5);
    cluster.heartbeat('n1');
    cluster.settle();
    cluster.ask('n1', request('last', 6, 2));
    cluster.settle();
    cluster.heartbeat('n1');
    cluster.settle();
    expect(cluster.server('n3').words).toEqual([...words(5), 'last']);
    historian.check(cluster);
  });

  it('continues where it was interrupted, even when the leader has a newer snapshot by then', () => {
    const { cluster } = behind(6);
    cluster.heartbeat('n1');
    const parts = () => cluster.network.filter(({ message }) => message.type === 'InstallSnapshot');
    const offsets: number[] = [];
    for (let round = 0; round < 30 && cluster.server('n3').words.length < 6; round++) {
      cluster.settle(({ message }) => message.type !== 'InstallSnapshot');
      const [part] = parts();
      if (part?.message.type === 'InstallSnapshot') offsets.push(part.message.offset);
      // Every other part is lost.
      if (round % 2 === 0) cluster.drop(({ message }) => message.type === 'InstallSnapshot');
      else cluster.deliver(cluster.network.indexOf(part as NonNullable<typeof part>));
      if (round === 3) cluster.ask('n1', request('late', 7, 2));
      if (parts().length === 0) cluster.heartbeat('n1');
    }
    expect(cluster.server('n3').words.slice(0, 6)).toEqual(words(6));
    expect(offsets).toEqual([...offsets].sort((a, b) => a - b));
  });

  it('keeps its later entries if its log matches the last entry of the snapshot', () => {
    const server = follower({ log: [1, 1, 1, 1] });
    server.deliver(n2, installSnapshot(1, [2, 1], 0, true));
    expect(server.context).toMatchObject({ commitIndex: 2, lastIncludedIndex: 2 });
    expect(server.terms).toEqual([1, 1, 1]);
  });

  it('discards its whole log if it conflicts with the snapshot', () => {
    const server = follower({ log: [1, 1, 1, 1] });
    const outcome = server.deliver(n2, installSnapshot(2, [2, 2], 0, true));
    expect(server.context.log).toMatchObject({ start: 1, length: 2 });
    expect(only(outcome, 'InstallSnapshotReply')).toEqual(installed(2, 2, 1, true));
    expect(outcome.emits).toContainEqual({ type: 'snapshotInstalled', index: 2 });
    expect(only(server.deliver(n2, append(2, [2, 2], [2])), 'AppendEntriesReply')).toMatchObject({ success: true });
  });

  it.each([
    ['a part out of order is asked for again', installSnapshot(1, [9, 1], 1, false), installed(1, 9, 0, false)],
    [
      'a snapshot that is older than what is committed is not needed',
      installSnapshot(1, [1, 1], 0, false),
      installed(1, 1, 0, true),
    ],
  ])('%s', (_, message, reply) => {
    const server = follower({ log: [1, 1] });
    server.deliver(n2, append(1, [2, 1], [], 2));
    const outcome = server.deliver(n2, message);
    expect(only(outcome, 'InstallSnapshotReply')).toEqual(reply);
    expect(outcome.after.log).toBe(outcome.before.log);
  });

  it('refuses a leader that lacks the snapshot, as after a restore from another backup', () => {
    const server = follower();
    server.deliver(n2, installSnapshot(1, [9, 1], 0, true));
    expect(only(server.deliver(n2, append(2, [5, 1], [1, 1, 1, 1, 2])), 'AppendEntriesReply')).toMatchObject({
      success: true,
    });
    expect(() => server.deliver(n2, append(3, [5, 1], [3]))).toThrow('Leader Completeness');
    expect(() => server.deliver(n2, append(3, [6, 3], []))).toThrow('Leader Completeness');
  });

  it('a stale leader learns the current term', () => {
    const server = follower({ currentTerm: 5 });
    expect(only(server.deliver(n2, installSnapshot(1, [9, 1], 0, true)), 'InstallSnapshotReply')).toMatchObject({
      term: 5,
    });
    expect(server.context.commitIndex).toBe(0);
  });
});

describe('many committed entries', () => {
  it('are applied 4,096 per step, so that messages and timers are not starved', () => {
    const server = follower({ log: Array.from({ length: 10_000 }, () => 1) });
    const outcome = server.deliver(n2, append(1, [10_000, 1], [], 10_000));
    expect(server.context).toMatchObject({ commitIndex: 10_000, lastApplied: 4_096 });
    expect(outcome.timers).toContain('set apply');
    server.fire('apply');
    server.fire('apply');
    expect(server.context.lastApplied).toBe(10_000);
    expect(sent(outcome, 'AppendEntriesReply')).toHaveLength(1);
    expect(Object.keys(server.timers)).toEqual(['electionTimeout']);
  });
});
