// Reads and checks the parts of an untrusted request.

import type { StandardSchemaV1 } from '@standard-schema/spec';
import { isPlainObject } from '@synod/protocol/internal/values';
import { fieldOfIssue } from '@synod/statechart/internal';
import { RESERVED } from '@synod/statechart/internal/host';
import { isEntityId } from '../../values/ids.ts';
import { KEY_PREFIX, NO_ID } from '../wire.ts';
import { HttpRefusal, invalidField, invalidFields } from './problems.ts';
import { callApp } from './service.ts';

const MAX_DEPTH = 64;
const MAX_ISSUES = 20;

/** Adapters replace the global `Request`, so `instanceof` could take a request for a caller. */
export const isRequest = (value: unknown): value is Request =>
  typeof (value as Request | null)?.headers?.get === 'function';

/** Returns undefined for the path of streams and lists. */
export function entityIdOf(request: Request): string | undefined {
  const { pathname, searchParams } = new URL(request.url);
  const segment = pathname.slice(pathname.lastIndexOf('/') + 1);
  if (segment === NO_ID && !searchParams.has('id')) return undefined;
  try {
    const id = segment === NO_ID ? searchParams.get('id') : decodeURIComponent(segment);
    if (isEntityId(id)) return id;
  } catch {
    // A malformed escape is refused like any other invalid id.
  }
  throw new HttpRefusal(400, 'ENTITY_INVALID', 'The path must end with a percent-encoded id of 1 to 1,024 bytes.');
}

/**
 * Browsers send `Sec-Fetch-Site` only to HTTPS and localhost, and `Origin` with every write.
 * Other programs send neither.
 */
export function refuseCrossSite({ headers, url }: Request, origins: readonly string[] = []): void {
  const site = headers.get('sec-fetch-site');
  const origin = headers.get('origin');
  if (origin !== null && origins.includes(origin)) return;
  const hosts = [headers.get('host') ?? new URL(url).host, headers.get('x-forwarded-host')?.split(',')[0]?.trim()];
  const isOwn = origin === null || (URL.canParse(origin) && hosts.includes(new URL(origin).host));
  if (site === null ? isOwn : site === 'same-origin' || site === 'none') return;
  throw new HttpRefusal(
    403,
    'ENTITY_CROSS_SITE',
    'The server refuses requests from pages of other origins; list the origin in "origins", or let the proxy pass the Host header on.',
  );
}

/**
 * Returns the request's key as it is spelt, and without its quotes, because stored keys have either spelling.
 * The client's own keys need no second spelling, because they are always stored with quotes.
 */
export function idempotencyKeysOf({ headers }: Request): readonly [key?: string, alias?: string] {
  const header = headers.get('idempotency-key');
  if (header === null) return [];
  // A String of RFC 8941, whose parameters have no meaning here.
  const quoted = /^"((?:[^"\\]|\\["\\])*)"(?:;.*)?$/.exec(header)?.[1];
  const text = quoted?.replace(/\\(.)/g, '$1') ?? header;
  if (text.length === 0 || text.length > 256)
    throw new HttpRefusal(400, 'ENTITY_INVALID', 'The header Idempotency-Key must have 1 to 256 characters.');
  if (text.startsWith(KEY_PREFIX) && text !== header) return [`"${text}"`];
  if (text.startsWith(KEY_PREFIX)) return [text, `"${text}"`];
  return text === header ? [header] : [header, text];
}

/** An empty body is undefined. */
export async function readJsonBody(request: Request, maxBytes: number): Promise<unknown> {
  const checkSize = (bytes: number) => {
    if (bytes > maxBytes) throw new HttpRefusal(413, 'ENTITY_TOO_LARGE', `The body has more than ${maxBytes} bytes.`);
  };
  const declared = Number(request.headers.get('content-length'));
  checkSize(declared);
  const decoder = new TextDecoder('utf-8', { fatal: true });
  let text = '';
  let bytes = 0;
  try {
    // Cancelling the body would close the connection before the answer.
    for await (const chunk of request.body?.values({ preventCancel: true }) ?? []) {
      bytes += chunk.length;
      checkSize(bytes);
      text += decoder.decode(chunk, { stream: true });
    }
    // A body that middleware has consumed must not pass for an empty one.
    const value: unknown = bytes === 0 && !declared ? undefined : JSON.parse(text + decoder.decode());
    checkNesting(value, 0);
    return value;
  } catch (error) {
    if (error instanceof HttpRefusal) throw error;
    throw invalidField('', 'It is not JSON in UTF-8, or other middleware has read it.');
  }
}

export function checkNesting(value: unknown, depth: number): void {
  if (typeof value !== 'object' || value === null) return;
  if (depth >= MAX_DEPTH) throw invalidField('', `It has more than ${MAX_DEPTH} levels.`);
  if (Object.hasOwn(value, '__proto__')) throw invalidField('__proto__', 'This name is not allowed.');
  for (const each of Object.values(value)) checkNesting(each, depth + 1);
}

/**
 * Returns the schema's output. The rule `true` allows no field.
 * A schema gets an event's `type` only if it fails without.
 */
export async function checkPayload(rule: StandardSchemaV1 | true, payload: unknown, type?: string): Promise<unknown> {
  if (rule === true) {
    const [field] = typeof payload === 'object' || payload === undefined ? Object.keys(payload ?? {}) : [''];
    if (field !== undefined) throw invalidField(field, 'This request takes no payload.');
    return undefined;
  }
  const plain = await runSchema(rule, payload);
  if (!plain.issues) return plain.value;
  const fields = plain.issues.map(({ field }) => field);
  // A union reports a missing `type` without a field.
  if (type === undefined || !(fields.includes('type') || fields.includes(''))) throw invalidFields(plain.issues);
  const typed = await runSchema(rule, { ...(payload as object), type });
  if (!typed.issues) return typed.value;
  throw invalidFields(fields.includes('type') ? typed.issues : plain.issues);
}

/** The path of a field whose name no entity can store, such as `toJSON`. */
function reservedFieldIn(value: unknown, depth: number): string[] | undefined {
  if (depth > MAX_DEPTH || !(Array.isArray(value) || isPlainObject(value))) return undefined;
  for (const [key, each] of Object.entries(value)) {
    const path = RESERVED.has(key) ? [] : reservedFieldIn(each, depth + 1);
    if (path) return [key, ...path];
  }
  return undefined;
}

async function runSchema(schema: StandardSchemaV1, value: unknown) {
  const result = await callApp('A schema', () => schema['~standard'].validate(value));
  const reserved = result.issues ? undefined : reservedFieldIn(result.value, 0);
  if (reserved) throw invalidField(reserved.join('.'), 'This name is not allowed.');
  if (!result.issues) return { value: result.value };
  const issues = result.issues.slice(0, MAX_ISSUES);
  return { issues: issues.map((issue) => ({ field: fieldOfIssue(issue), message: issue.message })) };
}
