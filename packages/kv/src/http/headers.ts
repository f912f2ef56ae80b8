import type { IncomingHttpHeaders } from 'node:http';
import type { Session as KvSession } from '@synod/replicated/internal/replica';
import type { KvNode } from '../node.ts';
import { requestErrors } from '../request-errors.ts';
import { headerInvalid, mediaTypeError } from './problem.ts';
import type { User } from './users.ts';

const NUMBER = /^\d{1,16}$/;

/** Parses a non-negative safe integer; undefined if `text` is not one. */
export function parseSafeInteger(text: string): number | undefined {
  const value = NUMBER.test(text) ? Number(text) : Number.NaN;
  return Number.isSafeInteger(value) ? value : undefined;
}

function numberIn(headers: IncomingHttpHeaders, name: string): number | undefined {
  const text = headers[name];
  if (text === undefined) return undefined;
  const value = parseSafeInteger(`${text}`);
  if (value === undefined) throw headerInvalid(name, 'it must be a whole number from 0');
  return value;
}

/** Headers that name the leader of a key's shard, unless this node leads it. Names and values alternate. */
export function leaderHeaders(node: KvNode, key: string): readonly string[] {
  try {
    const { leader, shards } = node.locate(key);
    return leader === null || leader === node.node ? [] : ['synod-leader', leader, 'synod-shards', `${shards}`];
  } catch {
    // An app's wrapper around the node may lack `locate`. A missing leader hint must not fail a completed write.
    return [];
  }
}

/** The response headers that the OpenAPI document describes. */
export const ANSWER_HEADERS = {
  ETag: 'The revision of the key in quotes, for If-Match and If-None-Match',
  'synod-revision': 'The revision of the key',
  'synod-position': 'A watch after it has every later change of the keys that were read. Also with KV_KEY_NOT_FOUND',
  'synod-leader': "The node that leads the key's shard, unless it is this one",
  'synod-shards': 'The number of shards. It comes with synod-leader',
  'synod-heartbeat-ms': 'The stream has at least a comment within each interval of this many milliseconds',
  'Retry-After': 'With status 503: the seconds to wait before the next try',
  'WWW-Authenticate': 'With status 401: the scheme Bearer',
  Allow: 'With status 405: the methods of the path',
};
export type AnswerHeader = keyof typeof ANSWER_HEADERS;

export const SESSION_HEADERS = {
  'synod-client': 'The clientId of a session',
  'synod-sequence': 'The number of the command in the session: one higher for each command, unchanged for a retry',
  'synod-answered-below': 'The client has received, or has given up on, every response below this number',
};

/** Parses the session id and sequence number of a request, if present. */
export function sessionFromHeaders(headers: IncomingHttpHeaders, { owns }: User): { session?: KvSession } {
  const clientId = numberIn(headers, 'synod-client');
  const sequenceNum = numberIn(headers, 'synod-sequence');
  const answeredBelow = numberIn(headers, 'synod-answered-below');
  if (clientId === undefined && sequenceNum === undefined && answeredBelow === undefined) return {};
  if (clientId === undefined || sequenceNum === undefined || answeredBelow === undefined) {
    throw headerInvalid('synod-client', 'send synod-client, synod-sequence and synod-answered-below together');
  }
  if (answeredBelow > sequenceNum)
    throw requestErrors.sessionInvalid('synod-answered-below is higher than synod-sequence');
  return { session: { clientId, sequenceNum, answeredBelow, ...owns } };
}

/** Refuses a body that is not a whole value in plain UTF-8. Any media type will do, since all values are text. */
export function checkBodyHeaders(headers: IncomingHttpHeaders): void {
  if (headers['content-range'] !== undefined) {
    throw headerInvalid('Content-Range', 'a value can only be replaced as a whole; send all of it without this header');
  }
  const encoding = headers['content-encoding'];
  const charset = /;\s*charset="?([^\s;"]+)/i.exec(headers['content-type'] ?? '')?.[1];
  if (encoding !== undefined && encoding.toLowerCase() !== 'identity')
    throw mediaTypeError(`Content-Encoding is "${encoding}"`);
  if (charset !== undefined && !/^(?:utf-?8|us-ascii)$/i.test(charset))
    throw mediaTypeError(`its charset is "${charset}"`);
}
