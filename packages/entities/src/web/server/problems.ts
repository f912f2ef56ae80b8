import { STATUS_CODES } from 'node:http';
import { isSynodError, SynodError } from '@synod/protocol';
import type { EntityProblem } from '../wire.ts';

/** The status and text of each code. An error's own message may hold private data, so it never leaves the server. */
const ANSWERS: Readonly<Record<string, readonly [status: number, detail: string]>> = {
  ENTITY_INVALID: [400, 'The machine does not accept this value.'],
  ENTITY_NOT_FOUND: [404, 'The entity does not exist, or you may not see it.'],
  ENTITY_EXISTS: [409, 'The entity already exists.'],
  ENTITY_DONE: [409, 'The entity has finished, and takes no more events.'],
  ENTITY_PARKED: [409, 'The entity cannot run, and takes no events until an operator has corrected the cause.'],
  EVENT_REFUSED: [409, 'The entity has refused the request.'],
  ENTITY_CHANGED: [412, 'The entity has changed in the meantime; read it again.'],
  ENTITY_TOO_LARGE: [413, 'The request or the entity is too large.'],
  ENTITY_HANDLER_FAILED: [500, 'The server has failed; its log has the cause.'],
  ENTITY_READ_ONLY: [500, 'This server can only read the entities.'],
  ACTOR_CRASHED: [503, 'The entity is restarting; try again.'],
  ENTITY_ANSWER_LOST: [503, 'The answer was lost.'],
  ENTITY_BUSY: [503, 'The server is busy; try again.'],
  ENTITY_STORE_UNAVAILABLE: [503, 'The store is unavailable; try again.'],
  ENTITY_TOO_NEW: [503, 'This server is older than the entity; try again.'],
  SYSTEM_STOPPED: [503, 'The server is stopping; try again.'],
  ENTITY_TIMEOUT: [504, 'The entity did not answer in time.'],
};

const INDEFINITE = ' The request may have taken effect; repeat it only with the same Idempotency-Key.';

export const PRIVATE_HEADERS = { 'cache-control': 'no-store', 'x-content-type-options': 'nosniff' };

/** Marks the answer to a write whose key was used before. */
export const repetitionHeaders = (isRepeated: boolean) => (isRepeated ? { 'idempotent-replayed': 'true' } : undefined);

/** A definite error whose message and details are meant for the caller. */
export class HttpRefusal extends Error {
  readonly problem: EntityProblem;
  /** Whether the request repeats a key, so that the outcome is the first request's. */
  isRepeated = false;

  constructor(status: number, code: string, message: string, details: EntityProblem['details'] = {}) {
    super(message);
    this.problem = problemWith(status, new SynodError(code, message, { details }));
  }
}

function problemWith(status: number, { code, message, definite, details, docs }: SynodError): EntityProblem {
  const title = STATUS_CODES[status] ?? '';
  return { type: 'about:blank', title, status, detail: message, code, definite, details, docs };
}

/** The names of guards stay on the server. */
function reusedKeyProblem({ code, details }: SynodError): EntityProblem {
  const text = 'The Idempotency-Key was used for a different request, whose outcome stands; use a new key.';
  const outcome = { taken: Object(details.outcome).taken === true };
  return problemWith(422, new SynodError(code, text, { definite: false, details: { outcome } }));
}

export function publicProblemOf(error: unknown): EntityProblem {
  if (error instanceof HttpRefusal) return error.problem;
  if (isSynodError(error, 'KEY_REUSED')) return reusedKeyProblem(error);
  const known = isSynodError(error) ? error : undefined;
  const code = known && known.code in ANSWERS ? known.code : 'ENTITY_HANDLER_FAILED';
  const [status, text] = ANSWERS[code] as [number, string];
  const definite = known?.definite ?? false;
  const details = status === 400 ? { field: known?.details.field } : {};
  return problemWith(status, new SynodError(code, definite ? text : text + INDEFINITE, { definite, details }));
}

/**
 * The problem of a write that a proxy may have sent before. A refusal has looked for that try's key, but a failure of
 * the server says nothing about it.
 */
export const afterUnknownTries = (problem: EntityProblem): EntityProblem =>
  problem.status >= 500 && problem.definite
    ? { ...problem, definite: false, detail: problem.detail + INDEFINITE }
    : problem;

/** The answer for both a missing and a hidden entity. */
export const NOT_VISIBLE = new SynodError('ENTITY_NOT_FOUND', 'The entity is missing or hidden.');

export function invalidFields(issues: readonly { field: string; message: string }[]): HttpRefusal {
  const { field = '', message = 'It does not fit its schema.' } = issues[0] ?? {};
  const text = `Invalid ${field ? `field "${field}"` : 'body'}: ${message}`;
  return new HttpRefusal(400, 'ENTITY_INVALID', text, { field, issues });
}

export const invalidField = (field: string, message: string): HttpRefusal => invalidFields([{ field, message }]);

export const responseOfProblem = (problem: EntityProblem, allow: string, headers: object = {}): Response =>
  new Response(JSON.stringify(problem), {
    status: problem.status,
    headers: {
      ...PRIVATE_HEADERS,
      ...headers,
      'content-type': 'application/problem+json',
      ...([429, 503].includes(problem.status) && { 'retry-after': '1' }),
      ...(problem.status === 405 && { allow }),
    },
  });
