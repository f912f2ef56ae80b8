import * as v from 'valibot';
import type { WebSocket } from 'ws';
import { tryParseJson } from '../json.ts';
import {
  ENTITY_ANSWER_SCHEMAS,
  ENTITY_QUERY_TIMEOUT_MS,
  type EntityAnswerFrame,
  type EntityQueryFrame,
  entityAnswerFrame,
  PERMISSION_OF_QUERY,
  READ_ONLY_ADVICE,
} from '../model/system/entities.ts';

/** Maximum number of unanswered queries, across all pages. */
const MAX_PENDING = 1_000;

/** A publisher with more unsent bytes than this gets no further queries. */
const MAX_BACKLOG_BYTES = 65_536;

type Outcome = Pick<EntityAnswerFrame, 'answer' | 'error'>;

interface PendingQuery {
  readonly socket: WebSocket;
  readonly frame: EntityQueryFrame;
  settle(outcome: Outcome): void;
}

/** Passes the pages' queries about entities to publishers, and their answers back. */
export class EntityQueries {
  readonly #socketOf: (node: string) => WebSocket | undefined;
  readonly #pending = new Map<number, PendingQuery>();
  #lastId = 0;

  constructor(socketOf: (node: string) => WebSocket | undefined) {
    this.#socketOf = socketOf;
  }

  /** Calls `reply` exactly once. `operator` names the user of a page that may act. */
  ask(frame: EntityQueryFrame, reply: (answer: EntityAnswerFrame) => void, operator?: string): void {
    const id = ++this.#lastId;
    const socket = this.#socketOf(frame.node);
    const timer = setTimeout(() => settle({ error: `${frame.node} did not answer.` }), ENTITY_QUERY_TIMEOUT_MS).unref();
    const settle = (outcome: Outcome): void => {
      clearTimeout(timer);
      this.#pending.delete(id);
      reply({ type: 'entities.answer', id: frame.id, ...outcome });
    };
    const isAction = PERMISSION_OF_QUERY[frame.query.kind] === 'actions';
    if (isAction && operator === undefined) return settle({ error: READ_ONLY_ADVICE });
    if (!socket) return settle({ error: `${frame.node} is not connected with the publisher token.` });
    if (this.#pending.size >= MAX_PENDING || socket.bufferedAmount > MAX_BACKLOG_BYTES)
      return settle({ error: 'Too many queries are unanswered.' });
    this.#pending.set(id, { socket, frame, settle });
    socket.send(JSON.stringify({ ...frame, id, by: isAction ? operator : undefined }));
  }

  /** Handles a publisher's line. Returns false if it is not an answer. */
  receive(socket: WebSocket, line: string): boolean {
    if (!line.startsWith('{"type":"entities.answer"')) return false;
    const json = tryParseJson(line);
    if (!v.is(entityAnswerFrame, json)) return false;
    const pending = this.#pending.get(json.id);
    if (pending?.socket !== socket) return true;
    const { node, query } = pending.frame;
    const { answer, error = `${node} sent an invalid answer.` } = json;
    pending.settle(v.is(ENTITY_ANSWER_SCHEMAS[query.kind], answer) ? { answer } : { error });
    return true;
  }

  disconnected(closed: WebSocket): void {
    for (const { socket, frame, settle } of this.#pending.values())
      if (socket === closed) settle({ error: `${frame.node} has disconnected.` });
  }
}
