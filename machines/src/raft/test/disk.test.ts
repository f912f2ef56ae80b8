import { describe, expect, it } from 'vitest';
import { append, preVoteReply, register, request, success, vote } from './builders.ts';
import { client, follower, leader, n2, n3, only, type Server, sent } from './support.ts';

const where = '/data/n1';
const fill = (server: Server) => server.tell({ type: 'storage.full', where, room: 1_000 } as never);
const free = (server: Server) => server.tell({ type: 'storage.room' });
const full = (term: number, index: number, fullDisk: string) => ({ ...success(term, index), fullDisk });

/** A leader with a client's session, all of it committed: the log has two entries. */
function serving(options: Parameters<typeof leader>[0] = {}, server = leader(options)): Server {
  server.deliver(client, register);
  for (const peer of server.peers) server.deliver(peer, success(server.context.currentTerm, 2));
  return server;
}

/** Sends a command in the client's session. Returns the reply if the server sends one in the same step. */
const ask = (server: Server, command: string, sequenceNum = 1) =>
  sent(server.deliver(client, request(command, sequenceNum, 2)), 'ClientReply')[0];

describe('a server whose disk is full', () => {
  it('reports this in its replies until space is freed', () => {
    const server = follower();
    const reply = () => only(server.deliver(n2, append(1)), 'AppendEntriesReply');
    expect(reply()).not.toHaveProperty('fullDisk');
    fill(server);
    expect(reply()).toMatchObject({ success: true, fullDisk: where });
    free(server);
    expect(reply()).not.toHaveProperty('fullDisk');
    expect(server.context.disks).toBeNull();
  });

  it('still accepts entries, as a majority may need it for them', () => {
    const server = follower();
    fill(server);
    server.deliver(n2, append(1, [0, 0], [1, 1]));
    expect(server.terms).toEqual([1, 1]);
  });

  it('takes a snapshot as soon as that frees space, and keeps no entries for lagging followers', () => {
    const server = serving({ snapshotBytes: 256_000 });
    const commands = ['a'.repeat(9_000), 'undo'];
    const snapshots = commands.map((command, at) => {
      ask(server, command, at + 1);
      server.deliver(n2, success(1, at + 3));
      return server.context.lastIncludedIndex;
    });
    expect(snapshots).toEqual([0, 0]);
    fill(server);
    expect(server.context.lastIncludedIndex).toBe(4);
    expect(server.context.log.start).toBe(3);
  });
});

it('a server takes no snapshot for which its full disk has no space', () => {
  const server = serving({ snapshotBytes: 256_000 });
  const commands = ['a'.repeat(9_000), 'b'.repeat(9_000), 'undo'];
  for (const [at, command] of commands.entries()) {
    ask(server, command, at + 1);
    server.deliver(n2, success(1, at + 3));
  }
  fill(server);
  expect(server.context.lastIncludedIndex).toBe(0);
  server.tell({ type: 'storage.full', where, room: 10_000 } as never);
  expect(server.context.lastIncludedIndex).toBe(5);
});

describe('a leader of a majority with full disks', () => {
  const stuck = () => {
    const server = serving();
    server.deliver(n2, full(1, 2, '/data/n2'));
    server.deliver(n3, full(1, 2, '/data/n3'));
    server.deliver(n2, full(1, 2, '/data/n2'));
    return server;
  };

  it('refuses a command at once, names the disks, and leaves the log as it is', () => {
    const server = stuck();
    expect(ask(server, 'a')).toEqual({
      type: 'ClientReply',
      status: 'STORAGE_FULL',
      sequenceNum: 1,
      disks: [
        { node: 'n2', where: '/data/n2' },
        { node: 'n3', where: '/data/n3' },
      ],
    });
    expect(server.terms).toHaveLength(2);
  });

  it('answers reads', () => {
    const server = stuck();
    ask(server, '?');
    const reply = sent(server.deliver(n2, { ...full(1, 2, '/data/n2'), round: 1 }), 'ClientReply');
    expect(reply).toMatchObject([{ status: 'OK', response: 0 }]);
  });

  it('accepts removals, which its followers get', () => {
    const outcome = stuck().deliver(client, request('undo', 1, 2));
    expect(sent(outcome, 'AppendEntries').map(({ entries }) => entries.length)).toEqual([1, 1]);
  });

  it('accepts commands again as soon as one of them has space', () => {
    const server = stuck();
    server.deliver(n3, success(1, 2));
    expect(ask(server, 'a')).toBeUndefined();
    expect(server.terms).toHaveLength(3);
  });
});

describe('a follower whose disk is full', () => {
  it('gets no entries while a majority has space, and all of them afterwards', () => {
    const server = serving();
    server.deliver(n2, full(1, 2, '/data/n2'));
    const outcome = server.deliver(client, request('a', 1, 2));
    expect(outcome.sends.map(({ to, message }) => [to, 'entries' in message && message.entries.length])).toEqual([
      [n2, 0],
      [n3, 1],
    ]);
    expect(server.deliver(n2, full(1, 2, '/data/n2')).sends).toEqual([]);
    expect(only(server.deliver(n2, success(1, 2)), 'AppendEntries').entries).toHaveLength(1);
    expect(server.context).toMatchObject({ disks: null, progress: { [n2]: 'replicate' } });
  });

  it.each([true, false])(
    'makes the leader reply STORAGE_FULL once the other follower is silent (preVote: %s)',
    (preVote) => {
      const elected = follower({ preVote });
      elected.fire('electionTimeout');
      elected.deliver(n2, preVoteReply(0, 1));
      elected.deliver(n2, vote(1));
      const server = serving({}, elected);
      server.deliver(n2, full(1, 2, '/data/n2'));
      expect(ask(server, 'a')).toBeUndefined();
      server.now = 300;
      // The follower gets the entries, because no majority exists without it.
      expect(only(server.deliver(n2, full(1, 2, '/data/n2')), 'AppendEntries').entries).toHaveLength(1);
      expect(ask(server, 'b', 2)).toMatchObject({ status: 'STORAGE_FULL', disks: [{ node: 'n2' }] });
    },
  );
});

describe('a leader whose own disk is full', () => {
  it('lets a follower with free space take over, and sends clients there', () => {
    const server = serving();
    fill(server);
    expect(ask(server, 'a')).toMatchObject({ status: 'NOT_LEADER' });
    expect(server.deliver(n3, success(1, 2)).sends).toEqual([{ to: n3, message: { type: 'TimeoutNow', term: 1 } }]);
  });

  it('remains the leader when the others have no space either', () => {
    const server = serving();
    fill(server);
    for (const peer of [n2, n3]) expect(server.deliver(peer, full(1, 2, '/data')).sends).toEqual([]);
    expect(server.context.successor).toBeNull();
    expect(ask(server, 'a')).toMatchObject({ status: 'STORAGE_FULL' });
  });
});

describe('a quota', () => {
  it('allows only reads and removals once the state has reached it', () => {
    const server = serving({ maxStateBytes: 3 });
    ask(server, 'abc');
    server.deliver(n2, success(1, 3));
    expect(ask(server, 'd', 2)).toEqual({
      type: 'ClientReply',
      status: 'QUOTA_REACHED',
      sequenceNum: 2,
      maxBytes: 3,
    });
    expect(ask(server, 'undo', 2)).toBeUndefined();
    server.deliver(n2, success(1, 4));
    expect(ask(server, 'd', 3)).toBeUndefined();
  });
});
