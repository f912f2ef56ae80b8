import { expect, it, onTestFinished, vi } from 'vitest';
import type { WebSocket } from 'ws';
import { ENTITY_QUERY_TIMEOUT_MS } from '../src/model/system/entities.ts';
import { EntityPublisher } from '../src/publisher/entities.ts';
import { EntityQueries } from '../src/server/entity-queries.ts';

it('each entity query gets exactly one reply, which is a valid answer from the queried node or an error', () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  let id = 0;
  const send = (text: string) => {
    id = JSON.parse(text).id;
  };
  const socket = { bufferedAmount: 0, send } as WebSocket;
  const queries = new EntityQueries((node) => (node === 'a' ? socket : undefined));
  const replies: unknown[] = [];
  const ask = (node = 'a') =>
    queries.ask({ type: 'entities.query', id: 7, node, name: 'order', query: { kind: 'load' } }, ({ answer, error }) =>
      replies.push(answer ?? error),
    );
  const answer = (active: unknown, from = socket) =>
    queries.receive(from, JSON.stringify({ type: 'entities.answer', id, answer: { active } }));

  ask();
  answer(1, {} as WebSocket);
  answer(2);
  answer(3);
  ask();
  answer('many');
  ask('b');
  ask();
  queries.disconnected(socket);
  ask();
  vi.advanceTimersByTime(ENTITY_QUERY_TIMEOUT_MS);
  expect(replies).toEqual([
    { active: 2 },
    'a sent an invalid answer.',
    'b is not connected with the publisher token.',
    'a has disconnected.',
    'a did not answer.',
  ]);
});

it.each([
  [true, 'ann', 'actions: true', []],
  [{ history: true }, 'ann', 'actions: true', []],
  [{ actions: true }, undefined, 'read-only', []],
  [{ actions: true }, 'ann', '"answer":[]', ['ann']],
])(
  'an action needs the permission of the app (%j) and a page that may act (%s)',
  async (access, operator, text, callers) => {
    const resume = vi.fn((_query: unknown, _by: string) => []);
    const readers = new Map([['order', { resume, resend: resume, drop: resume }]]);
    const trace$ = { subscribe: () => ({ unsubscribe() {} }), [Symbol.for('synod.entityReaders')]: readers };
    const publisher = new EntityPublisher(trace$, access);
    const send = (sent: string): void => void publisher.answer(sent, (line) => queries.receive(socket, line));
    const socket = { bufferedAmount: 0, send } as WebSocket;
    const queries = new EntityQueries(() => socket);
    const frame = { type: 'entities.query', id: 1, node: 'a', name: 'order', by: 'someone else' } as const;
    const reply = await new Promise((resolve) =>
      queries.ask({ ...frame, query: { kind: 'resume', ids: ['17'] } }, resolve, operator),
    );
    expect(JSON.stringify(reply)).toContain(text);
    expect(resume.mock.calls.map(([, by]) => by)).toEqual(callers);
    for (const kind of ['resend', 'drop'] as const)
      await new Promise((resolve) => queries.ask({ ...frame, query: { kind, key: 'k' } }, resolve, operator));
    expect(resume).toHaveBeenCalledTimes(3 * callers.length);
  },
);
