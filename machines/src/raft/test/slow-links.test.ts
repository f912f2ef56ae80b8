import { describe, expect, it } from 'vitest';
import { notice } from '../flow.ts';
import { append, installed, preVoteReply, refusal, register, request, success, vote } from './builders.ts';
import { candidate, client, follower, leader, n2, n3, type Outcome, type Server, sent } from './support.ts';

const toN3 = (...outcomes: Outcome[]) => ({
  sends: outcomes.flatMap(({ sends }) => sends).filter(({ to }) => to === n3),
});
const entriesToN3 = (...outcomes: Outcome[]) =>
  sent(toN3(...outcomes), 'AppendEntries').flatMap(({ entries }) => entries);
const partsToN3 = (...outcomes: Outcome[]) => sent(toN3(...outcomes), 'InstallSnapshot').map(({ offset }) => offset);

/** Commits `count` commands with n2. */
const write = (server: Server, count: number, bytes: number): Outcome[] =>
  Array.from({ length: count }, () => {
    const outcome = server.deliver(client, request('x'.repeat(bytes), server.context.log.length, 2));
    server.deliver(n2, success(1, server.context.log.length));
    return outcome;
  });

function serving(options?: Parameters<typeof leader>[0]): Server {
  const server = leader(options);
  server.deliver(client, register);
  for (const peer of [n2, n3]) server.deliver(peer, success(1, 2));
  server.now = 1;
  return server;
}

describe('a follower that does not answer', () => {
  it('gets one window of entries, and the rest once it has proved a fast link', () => {
    const server = serving();
    expect(entriesToN3(...write(server, 10, 100_000), server.fire('heartbeatInterval'))).toHaveLength(2);
    server.now += 10;
    expect(entriesToN3(server.deliver(n3, success(1, 4)))).toHaveLength(8);
  });

  it('gets lost entries once more, however many messages it refuses', () => {
    const server = serving();
    write(server, 10, 100_000);
    expect(entriesToN3(...[3, 4, 4].map((index) => server.deliver(n3, refusal(1, index, 3))))).toHaveLength(1);
  });

  it('gets heartbeats by time, not for each write', () => {
    const server = serving();
    write(server, 2, 100_000);
    expect(toN3(...write(server, 50, 1)).sends).toHaveLength(1);
    server.now += 25;
    expect(toN3(...write(server, 50, 1)).sends).toHaveLength(1);
  });

  it('gets no message for each read', () => {
    const server = serving();
    const reads = Array.from({ length: 50 }, () => {
      const outcome = server.deliver(client, request('?'));
      server.deliver(n2, { ...success(1, 2), round: server.context.round });
      return outcome;
    });
    expect(toN3(...reads).sends).toHaveLength(9);
  });

  it('gets a snapshot only when it answers again', () => {
    const server = serving({ snapshotBytes: 1 });
    expect(partsToN3(...write(server, 10, 100_000))).toEqual([]);
    expect(partsToN3(server.deliver(n3, success(1, 0)))).toEqual([0]);
  });
});

it('a snapshot part is sent again only if the follower answers a later heartbeat first', () => {
  const server = serving({ snapshotBytes: 1 });
  write(server, 4, 1);
  expect(partsToN3(server.deliver(n3, refusal(1, 6, 3)))).toEqual([0]);
  server.fire('heartbeatInterval');
  expect(partsToN3(server.deliver(n3, installed(1, 6, 1, false)))).toEqual([1]);
  const answer = (round: number) => server.deliver(n3, { ...success(1, 0), round });
  expect(partsToN3(...write(server, 3, 1), server.fire('heartbeatInterval'), answer(1))).toEqual([]);
  expect(partsToN3(answer(2), answer(2))).toEqual([1]);
});

it('a late reply repeats no snapshot part, and a follower that has lost its parts gets them again', () => {
  const server = serving({ snapshotBytes: 1 });
  write(server, 8, 1);
  server.deliver(n3, refusal(1, 10, 3));
  const asks = (offset: number) => server.deliver(n3, installed(1, 10, offset, false));
  expect(partsToN3(asks(1), asks(2), asks(1), asks(3))).toEqual([1, 2, 3]);
  expect(partsToN3(asks(0), server.fire('heartbeatInterval'))).toEqual([]);
  expect(partsToN3(server.deliver(n3, { ...success(1, 0), round: 1 }))).toEqual([0]);
});

it('a leader keeps the entries after a snapshot in transit, through several compactions', () => {
  const server = serving({ snapshotBytes: 1 });
  write(server, 4, 1_000);
  server.deliver(n3, refusal(1, 6, 3));
  server.deliver(n3, installed(1, 6, 1, false));
  write(server, 3, 1);
  expect(server.context.lastIncludedIndex).toBe(9);
  expect(entriesToN3(server.deliver(n3, installed(1, 6, 2, true)))).toHaveLength(3);
});

describe('a large message', () => {
  it('follows a notice, unless the link is known to be fast', () => {
    const server = serving();
    expect(toN3(...write(server, 1, 100_000)).sends).toMatchObject([
      { message: { type: 'Notice' } },
      { message: { type: 'AppendEntries', prevLogIndex: 2 } },
    ]);
    server.now += 5;
    server.deliver(n3, success(1, 3));
    expect(toN3(...write(server, 1, 100_000)).sends).toHaveLength(1);
  });

  it('is awaited for the announced time, and the message after it is not', () => {
    const server = follower({ preVote: true });
    server.deliver(n2, notice(1, 5_000));
    server.suspect('n2');
    expect(server.timers).toEqual({ silence: 5_150, electionTimeout: expect.toSatisfy((ms) => ms >= 5_150) });
    server.deliver(n2, append(1));
    expect(server.timers).toEqual({ silence: 150, electionTimeout: expect.toSatisfy((ms) => ms <= 300) });
  });

  it('is awaited by a candidate too, but not if its term is over', () => {
    const server = candidate();
    server.deliver(n2, notice(0, 5_000));
    expect(server.role).toBe('candidate');
    server.deliver(n2, notice(2, 5_000));
    expect([server.role, server.timers.electionTimeout]).toEqual(['follower', expect.toSatisfy((ms) => ms >= 5_150)]);
  });

  it('keeps a leader without replies in office only for that time', () => {
    const server = candidate({ preVote: true });
    for (const reply of [preVoteReply(0, 1), vote(1), success(1, 1)]) server.deliver(n2, reply);
    server.deliver(client, request('x'.repeat(100_000)));
    for (; server.role === 'leader' && server.now < 9_000; server.fire('quorum')) server.now += 300;
    expect(server.now).toBe(1_500);
  });
});

describe('a server whose votes took 400 ms', () => {
  function late(): Server {
    const server = candidate();
    server.now = 200;
    server.fire('electionTimeout');
    server.now = 400;
    server.deliver(n2, vote(1));
    server.fire('electionTimeout');
    return server;
  }

  it('allows more than two round trips for the next election', () => {
    expect(late().timers.electionTimeout).toBeGreaterThanOrEqual(1_000);
  });

  it('waits for a leader that it knows no longer than before', () => {
    const server = late();
    server.deliver(n2, append(3));
    expect(server.timers.electionTimeout).toBeLessThanOrEqual(300);
  });

  it('forgets the measurement', () => {
    const server = late();
    server.now = 20_000;
    server.fire('electionTimeout');
    expect(server.timers.electionTimeout).toBeLessThanOrEqual(300);
  });
});

it('refuses a bandwidth of 0', () => {
  expect(() => follower({ minBytesPerSecond: 0 })).toThrow(/minBytesPerSecond/);
});
