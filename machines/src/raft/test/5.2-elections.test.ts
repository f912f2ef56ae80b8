import { AssertionError } from '@synod/statechart/internal';
import { describe, expect, it } from 'vitest';
import { append, noop, register, requestVote, vote } from './builders.ts';
import { candidate, engine, follower, leader, members, n1, n2, n3, n4, only, sent, stranger } from './support.ts';

describe('§5.2 followers', () => {
  it('a server starts as a follower without a leader, with an election timeout running', () => {
    const server = follower();
    expect(server.role).toBe('follower');
    expect(server.context).toMatchObject({ currentTerm: 0, votedFor: null, leader: null, commitIndex: 0 });
    expect(server.started.timers).toEqual(['set electionTimeout']);
    expect(server.started.sends).toEqual([]);
  });

  it.each([
    ['that it accepts', append(1)],
    ['that it refuses for its log', append(1, [4, 1])],
  ])('a follower resets its election timeout on an AppendEntries of its leader %s', (_, message) => {
    const server = follower({ currentTerm: 1 });
    for (let i = 0; i < 3; i++) {
      expect(server.deliver(n2, message).timers).toEqual(['cancel electionTimeout', 'set electionTimeout']);
      expect(server.role).toBe('follower');
      expect(server.context).toMatchObject({ currentTerm: 1, leader: n2 });
    }
  });

  it('each wait draws a new random timeout', () => {
    const server = follower();
    const waits = Array.from({ length: 10 }, () => {
      server.deliver(n2, append(1));
      return server.timers.electionTimeout;
    });
    expect(new Set(waits).size).toBeGreaterThan(5);
  });

  it('leaderChanged is emitted once for a leader, not for each of its heartbeats', () => {
    const server = follower();
    const emits = [1, 1, 1].flatMap((term) => server.deliver(n2, append(term)).emits);
    expect(emits).toEqual([{ type: 'leaderChanged', leader: n2, term: 1 }]);
  });

  it('a vote granted starts the timeout again, a vote denied does not', () => {
    const server = follower({ log: [1, 1] });
    expect(server.deliver(n2, requestVote(1, 0, 0)).timers).toEqual([]);
    expect(server.deliver(n2, requestVote(1, 2, 1)).timers).toEqual(['cancel electionTimeout', 'set electionTimeout']);
    expect(server.deliver(n3, requestVote(1, 2, 1)).timers).toEqual([]);
  });

  it('a higher term alone, with a vote denied, does not start the timeout again', () => {
    const server = follower({ log: [1, 1] });
    const { timers } = server;
    expect(server.deliver(n2, requestVote(7, 0, 0)).timers).toEqual([]);
    expect(server.deliver(n2, vote(8, false)).timers).toEqual([]);
    expect(server.timers).toEqual(timers);
    expect(server.context.currentTerm).toBe(8);
  });
});

describe('§5.2 an election timeout starts an election', () => {
  it.each([
    ['follower', follower],
    ['candidate', candidate],
  ] as const)('a %s raises its term, votes for itself and requests votes with its last log position', (_, make) => {
    const server = make({ size: 5, log: [1, 1, 2], currentTerm: 4 });
    const term = server.context.currentTerm + 1;
    const outcome = server.fire('electionTimeout');
    expect(server.role).toBe('candidate');
    expect(server.context).toMatchObject({ currentTerm: term, votedFor: n1, votesGranted: [n1], leader: null });
    expect(outcome.sends).toEqual(
      members(5)
        .filter((member) => member !== n1)
        .map((to) => ({ to, message: requestVote(term, 3, 2) })),
    );
    expect(Object.keys(server.timers)).toEqual(['electionTimeout']);
  });

  it('a candidate with an empty log requests votes with index 0 and term 0', () => {
    expect(sent(follower().fire('electionTimeout'), 'RequestVote')[0]).toEqual(requestVote(1, 0, 0));
  });

  it('timeouts are within the range and cover most of it', () => {
    const server = follower({ electionTimeoutMs: [100, 200] });
    const waits: number[] = [];
    for (let i = 0; i < 300; i++) {
      waits.push(server.timers.electionTimeout as number);
      server.fire('electionTimeout');
    }
    expect(Math.min(...waits)).toBeGreaterThanOrEqual(100);
    expect(Math.max(...waits)).toBeLessThanOrEqual(200);
    expect(Math.min(...waits)).toBeLessThan(105);
    expect(Math.max(...waits)).toBeGreaterThan(195);
  });

  it('timeouts differ between seeds, and repeat with the same seed', () => {
    const waits = (seed: number) => follower({ seed }).timers.electionTimeout;
    expect(new Set([1, 2, 3, 4, 5].map(waits)).size).toBeGreaterThan(3);
    expect(waits(3)).toBe(waits(3));
  });

  it.each([{ electionTimeoutMs: [200, 100] }, { electionTimeoutMs: [50, 100] }, { heartbeatIntervalMs: 0 }] as const)(
    'refuses settings that violate §5.6: %j',
    (settings) => {
      expect(() => follower(settings)).toThrow(AssertionError);
    },
  );
});

describe('§5.2 a candidate wins with votes from a majority of the full cluster', () => {
  const table = [
    { size: 1, votes: 0 },
    { size: 2, votes: 1 },
    { size: 3, votes: 1 },
    { size: 4, votes: 2 },
    { size: 5, votes: 2 },
    { size: 7, votes: 3 },
  ];
  it.each(table)('with $size servers it needs its own vote and $votes more', ({ size, votes }) => {
    const server = follower({ size });
    server.fire('electionTimeout');
    for (let i = 0; i < votes; i++) {
      expect(server.role).toBe('candidate');
      server.deliver(members(size)[i + 1] as typeof n2, vote(1));
    }
    expect(server.role).toBe('leader');
    expect(server.context).toMatchObject({ leader: n1, currentTerm: 1, votedFor: n1 });
  });

  it('the same vote delivered twice counts once', () => {
    const server = candidate({ size: 5 });
    server.deliver(n2, vote(1));
    server.deliver(n2, vote(1));
    expect(server.role).toBe('candidate');
  });

  it('a denied vote does not count', () => {
    const server = candidate();
    server.deliver(n2, vote(1, false));
    server.deliver(n3, vote(1, false));
    expect(server.role).toBe('candidate');
  });

  it.each([['of a stranger', stranger] as const, ['of itself over the network', n1] as const])(
    'a vote %s does not count',
    (_, from) => {
      const server = candidate();
      server.deliver(from, vote(1));
      expect(server.role).toBe('candidate');
    },
  );

  it('a vote that comes to a follower or a leader changes nothing', () => {
    for (const server of [follower({ currentTerm: 1 }), leader()]) {
      const outcome = server.deliver(n3, vote(1));
      expect(outcome.effects).toEqual([]);
      expect(outcome.after).toEqual(outcome.before);
    }
  });

  it('after a split vote, the election timeout starts a new term and resets the vote count', () => {
    const server = candidate({ size: 4 });
    server.deliver(n2, vote(1));
    server.fire('electionTimeout');
    expect(server.context).toMatchObject({ currentTerm: 2, votesGranted: [n1] });
    server.deliver(n3, vote(2));
    expect(server.role).toBe('candidate');
    server.deliver(n4, vote(2));
    expect(server.role).toBe('leader');
  });

  it.each([1, 2])(
    'a candidate of term 1 returns to follower on an AppendEntries of term %i, and handles it',
    (term) => {
      const server = candidate();
      const outcome = server.deliver(n2, append(term, [0, 0], [term]));
      expect(server.role).toBe('follower');
      expect(server.context).toMatchObject({ currentTerm: term, leader: n2 });
      expect(server.terms).toEqual([term]);
      expect(only(outcome, 'AppendEntriesReply')).toMatchObject({ success: true, matchIndex: 1 });
      // The server has voted for itself in term 1, so it denies other candidates of that term.
      if (term === 1)
        expect(only(server.deliver(n3, requestVote(1, 9, 1)), 'RequestVoteReply').voteGranted).toBe(false);
    },
  );
});

describe('§5.2 a leader', () => {
  it('announces itself immediately, and starts its term with an entry (§8)', () => {
    const server = candidate({ log: [1], currentTerm: 1 });
    const outcome = server.deliver(n2, vote(2));
    expect(outcome.sends).toEqual([n2, n3].map((to) => ({ to, message: append(2, [1, 1], [noop(2)]) })));
    expect(outcome.emits).toEqual([{ type: 'leaderChanged', leader: n1, term: 2 }]);
  });

  it('has a heartbeat timer and no election timer', () => {
    expect(leader({ heartbeatIntervalMs: 30 }).timers).toEqual({ heartbeatInterval: 30 });
  });

  it('sends a heartbeat to all each heartbeatInterval, and sets the timer again', () => {
    const server = leader();
    for (let i = 0; i < 3; i++) {
      const outcome = server.fire('heartbeatInterval');
      expect(outcome.sends).toEqual([n2, n3].map((to) => ({ to, message: append(1, [1, 1]) })));
      expect(server.timers).toEqual({ heartbeatInterval: 50 });
      expect(server.role).toBe('leader');
    }
  });

  it('ends its heartbeats when it steps down', () => {
    const server = leader();
    expect(server.deliver(n2, append(2)).timers).toContain('cancel heartbeatInterval');
    expect(Object.keys(server.timers)).toEqual(['electionTimeout']);
  });

  it('alone in its cluster commits each entry as soon as it appends it', () => {
    const server = follower({ size: 1 });
    server.fire('electionTimeout');
    expect(server.context).toMatchObject({ commitIndex: 1, lastApplied: 1 });
    server.deliver('client@c1', register);
    expect(server.context).toMatchObject({ commitIndex: 2, lastApplied: 2 });
    expect(server.fire('heartbeatInterval').sends).toEqual([]);
  });

  it('fails an assertion if there is a second leader in its term', () => {
    const server = leader();
    expect(() => server.deliver(n2, append(1))).toThrow(AssertionError);
    expect(() => server.deliver(n2, append(1))).toThrow(/Election Safety/);
  });
});

describe('the input of a server', () => {
  it('names each other server once, and not itself', () => {
    const start = (peers: unknown) => () => engine.initial({ self: n1, seed: 1, peers });
    for (const wrong of [[n2, n2], [n1, n2], ['n1'], undefined])
      expect(start(wrong)).toThrow(expect.objectContaining({ code: 'PEERS_INVALID' }));
  });

  it.each([{ maxEntries: 0 }, { maxSessions: 0 }])('must have limits of at least 1: rejects %j', (settings) => {
    expect(() => follower(settings)).toThrow(AssertionError);
  });
});
