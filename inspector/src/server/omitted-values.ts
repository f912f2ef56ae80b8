import * as v from 'valibot';
import type { WebSocket } from 'ws';
import { tryParseJson } from '../json.ts';
import { valueAnswerFrame, type valueRequestFrame } from '../record/back-channel.ts';

/** How long to wait for an app's answer. An app that is paused in a debugger gives none. */
const TIMEOUT_MS = 5_000;

type Answer = (json?: string) => void;

/** Fetches the parts of values that apps omitted from their records. */
export class OmittedValues {
  readonly #socketOf: (node: string) => WebSocket | undefined;
  readonly #requests = new Set<{ readonly socket: WebSocket; readonly id: string; readonly finish: Answer }>();

  constructor(socketOf: (node: string) => WebSocket | undefined) {
    this.#socketOf = socketOf;
  }

  /** Asks an app for a value. Calls `answer` once, without JSON if the value is not available. */
  ask(node: string, id: string, answer: Answer): void {
    const socket = this.#socketOf(node);
    if (!socket) return answer();
    const finish: Answer = (json) => {
      clearTimeout(timer);
      this.#requests.delete(request);
      answer(json);
    };
    const request = { socket, id, finish };
    const timer = setTimeout(finish, TIMEOUT_MS).unref();
    this.#requests.add(request);
    socket.send(JSON.stringify({ type: 'value', id } satisfies v.InferInput<typeof valueRequestFrame>));
  }

  /** Handles a line from an app. Returns false if it is not the answer to a request for a value. */
  receive(socket: WebSocket, line: string): boolean {
    if (!line.startsWith('{"type":"value"')) return false;
    const frame = tryParseJson(line);
    if (!v.is(valueAnswerFrame, frame)) return false;
    for (const request of this.#requests)
      if (request.socket === socket && request.id === frame.id) request.finish(JSON.stringify(frame.value));
    return true;
  }
}
