import type { IncomingMessage } from 'node:http';
import { TextDecoder } from 'node:util';
import { isSynodError } from '@synod/protocol';
import { requestInvalid, valueInvalid, valueTooLarge } from '../errors.ts';
import { checkBodyHeaders } from './headers.ts';
import { bodyTooLarge } from './problem.ts';

/** Enough for the largest transaction, even if JSON escapes many of its characters. */
const MAX_JSON_BYTES = 5_242_880;

/**
 * Reads a request's body as UTF-8, giving up as soon as it is larger than `maxBytes`.
 * Never settles if the client breaks off, since nobody waits for the answer.
 * @throws SynodError `KV_VALUE_TOO_LARGE` or `KV_VALUE_INVALID`.
 */
export function readTextBody(request: IncomingMessage, maxBytes: number): Promise<string> {
  return new Promise((resolve, reject) => {
    if (Number(request.headers['content-length'] ?? 0) > maxBytes) throw valueTooLarge(maxBytes);
    const decoder = new TextDecoder('utf-8', { fatal: true, ignoreBOM: true });
    let text = '';
    let size = 0;
    // A chunk is decoded only when the next arrives: most bodies are one chunk, which is decoded faster as a whole.
    let last: Buffer | undefined;
    const decode = (isWhole: boolean) => {
      try {
        text += decoder.decode(last, { stream: !isWhole });
      } catch {
        stop(valueInvalid());
      }
    };
    const take = (chunk: Buffer) => {
      size += chunk.length;
      if (size > maxBytes) return stop(valueTooLarge(maxBytes));
      if (last) decode(false);
      last = chunk;
    };
    const stop = (error: Error) => {
      request.off('data', take);
      reject(error);
    };
    request.on('data', take);
    request.once('end', () => {
      decode(true);
      resolve(text);
    });
  });
}

/**
 * Reads a request's body as JSON, whatever its media type.
 * @throws SynodError `KV_BODY_TOO_LARGE` or `KV_REQUEST_INVALID`.
 */
export async function readJsonBody(request: IncomingMessage): Promise<unknown> {
  checkBodyHeaders(request.headers);
  try {
    return JSON.parse((await readTextBody(request, MAX_JSON_BYTES)).replace(/^\uFEFF/, ''));
  } catch (error) {
    if (isSynodError(error, 'KV_VALUE_TOO_LARGE')) throw bodyTooLarge(MAX_JSON_BYTES);
    throw requestInvalid('its body is not JSON in UTF-8');
  }
}
