import { describe, expect, it } from 'vitest';
import { append, installSnapshot, refusal, request, success } from './builders.ts';
import { answers, client, follower, leader, n2, n3, only } from './support.ts';

// Messages from an earlier term, leader or disk.

describe('a message of an earlier term', () => {
  it('gets a rejection that reports only the current term, which a re-elected sender ignores', () => {
    const server = follower({ currentTerm: 2, log: [1], identities: true });
    const reply = only(server.deliver(n2, { ...append(1, [1, 1]), round: 100 }), 'AppendEntriesReply');
    expect(reply).toEqual(refusal(2, 0, 0));
    const again = leader({ currentTerm: 1, log: [1] });
    const outcome = again.deliver(n2, reply);
    expect([outcome.sends, outcome.after]).toEqual([[], outcome.before]);
  });

  it('does not confirm a read when a rejection echoes its round number', () => {
    const server = leader({ currentTerm: 1, log: [1] });
    server.deliver(n3, success(2, 2));
    server.deliver(n2, { ...refusal(2, 1, 1), round: 100 });
    expect(answers(server.deliver(client, request('?')))).toEqual([]);
    expect(answers(server.deliver(n3, { ...success(2, 2), round: 1 }))).toHaveLength(1);
  });
});

describe('the parts of a snapshot', () => {
  it.each([
    ['is asked by the next leader', () => {}],
    ['has been a candidate itself', (server: ReturnType<typeof follower>) => server.fire('electionTimeout')],
  ])('are dropped by a follower that %s', (_, meanwhile) => {
    const server = follower({ currentTerm: 1 });
    for (const offset of [0, 1]) server.deliver(n2, installSnapshot(1, [9, 1], offset, false));
    meanwhile(server);
    const reply = only(server.deliver(n3, installSnapshot(2, [9, 1], 2, true)), 'InstallSnapshotReply');
    expect(reply).toMatchObject({ offset: 0, done: false });
    expect(server.context.lastApplied).toBe(0);
  });
});
