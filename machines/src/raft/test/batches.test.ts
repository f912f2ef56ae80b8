import { describe, expect, it } from 'vitest';
import { append, register, request, requestVote, success } from './builders.ts';
import { client, follower, leader, n2, n3, type Outcome, type Server, sent } from './support.ts';

const together = (commands: string[], { clientId = 2, sequenceNum = 1 } = {}) =>
  ({ type: 'ClientRequests', clientId, sequenceNum, answeredBelow: sequenceNum, commands }) as const;
const answers = (outcome: Outcome) => sent(outcome, 'ClientReplies');
const refused = { type: 'ClientReplies', status: 'NOT_TAKEN', sequenceNum: 1 };

/** A leader of three with everything committed so far, and a registered client: clientId 2. */
function serving(settings: object = {}): Server {
  const server = leader(settings);
  server.deliver(client, register);
  server.deliver(n2, success(1, 2));
  return server;
}

describe('several commands in one message', () => {
  it('get consecutive sequence numbers, and reach each follower in one AppendEntries', () => {
    const outcome = serving().deliver(client, together(['a', 'b', 'c']));
    const numbered = [1, 2, 3].map((sequenceNum) => ({ kind: 'command', clientId: 2, sequenceNum, answeredBelow: 1 }));
    expect(sent(outcome, 'AppendEntries')).toMatchObject([{ entries: numbered }, { entries: numbered }]);
  });

  it('with gathersEntries, are held until a follower acknowledges earlier entries, unless it lags behind the commit index', () => {
    const server = serving({ gathersEntries: true });
    server.deliver(n3, success(1, 2));
    const sizes = (outcome: Outcome) => sent(outcome, 'AppendEntries').map(({ entries }) => entries.length);
    const ask = (sequenceNum: number) => sizes(server.deliver(client, together(['a'], { sequenceNum })));
    expect([ask(1), ask(2), ask(3)]).toEqual([[1, 1], [], []]);
    expect(sizes(server.deliver(n2, success(1, 3)))).toEqual([2]);
    server.deliver(n2, success(1, 5));
    expect(ask(4)).toEqual([1, 3]);
  });

  it('with gathersUnderLoad, are held only if they are several and follow uncommitted entries', () => {
    const server = serving({ gathersUnderLoad: true });
    const ask = (sequenceNum: number, ...commands: string[]) =>
      sent(server.deliver(client, together(commands, { sequenceNum })), 'AppendEntries').map(
        ({ entries }) => entries.length,
      );
    // n3 has not acknowledged the last entry, which is committed.
    expect(ask(1, 'a', 'b')).toEqual([2, 2]);
    expect(ask(3, 'c')).toEqual([1, 1]);
    expect(ask(4, 'd', 'e')).toEqual([]);
    expect(sent(server.deliver(n2, success(1, 4)), 'AppendEntries')).toMatchObject([{ entries: { length: 2 } }]);
  });

  it('are answered together, in their order', () => {
    const server = serving();
    server.deliver(client, together(['a', 'b']));
    expect(answers(server.deliver(n2, success(1, 4)))).toEqual([
      { type: 'ClientReplies', status: 'OK', sequenceNum: 1, responses: [1, 2] },
    ]);
    expect(server.context.batches).toEqual([]);
  });

  it('are answered when the last one is applied, if they are committed one after the other', () => {
    const server = serving();
    server.deliver(client, together(['a', 'b', 'c']));
    server.deliver(client, together(['d'], { sequenceNum: 4 }));
    expect(answers(server.deliver(n2, success(1, 3)))).toEqual([]);
    expect(answers(server.deliver(n2, success(1, 4)))).toEqual([]);
    expect(answers(server.deliver(n2, success(1, 6)))).toMatchObject([{ responses: [1, 2, 3] }, { responses: [4] }]);
  });

  it('take effect once, even if each is sent again by itself', () => {
    const server = serving();
    server.deliver(client, together(['a', 'b']));
    server.deliver(client, request('b', 2, 2));
    const outcome = server.deliver(n3, success(1, 5));
    expect(answers(outcome)).toHaveLength(1);
    expect(sent(outcome, 'ClientReply')).toMatchObject([{ sequenceNum: 2, response: 2 }]);
    expect(server.words).toEqual(['a', 'b']);
  });

  it('of a session that is closed are not applied', () => {
    const server = serving();
    server.deliver(client, together(['a'], { clientId: 7 }));
    expect(answers(server.deliver(n2, success(1, 3)))).toEqual([
      { type: 'ClientReplies', status: 'SESSION_EXPIRED', sequenceNum: 1 },
    ]);
  });

  it('are rejected if one of them is a read, which needs no entry', () => {
    const outcome = serving().deliver(client, together(['a', '?']));
    expect(answers(outcome)).toEqual([refused]);
    expect(outcome.after.log).toBe(outcome.before.log);
  });

  it('are rejected by a follower, and by a leader whose state may not grow', () => {
    const server = follower();
    server.deliver(n3, append(1));
    expect(answers(server.deliver(client, together(['a'])))).toEqual([refused]);
    expect(answers(serving({ maxUncommittedBytes: 0 }).deliver(client, together(['a'])))).toEqual([refused]);
  });

  it('stay in the log of a leader that steps down, and the reply reports this', () => {
    const server = serving();
    server.deliver(client, together(['a', 'b']));
    expect(answers(server.deliver(n3, requestVote(9)))).toEqual([
      { type: 'ClientReplies', status: 'NOT_LEADER', sequenceNum: 1 },
    ]);
    expect(server.context).toMatchObject({ batches: [], log: { length: 4 } });
  });
});
