import { isSynodError, SynodError } from '@synod/protocol';
import { isError } from '@synod/statechart/internal';
import * as v from 'valibot';

/** Default timeout in milliseconds. A restarting node checks its database first, which takes time. */
const TIMEOUT_MS = 60_000;

const failure = v.object({ code: v.string(), message: v.string() });

/** How to reach a launcher. */
interface Control {
  readonly url: string;
  readonly token: string;
}

/**
 * Sends a request to a launcher.
 * @throws SynodError the error that the launcher returns, `CLUSTER_NOT_RUNNING` if there is no launcher,
 * `CONTROL_TIMEOUT` if it does not answer.
 */
export async function askControl(
  control: Control,
  method: 'GET' | 'POST',
  path: string,
  { timeoutMs = TIMEOUT_MS, content }: { readonly timeoutMs?: number; readonly content?: object } = {},
): Promise<unknown> {
  try {
    const response = await request(control, method, path, content, AbortSignal.timeout(timeoutMs));
    return await jsonIn(response);
  } catch (error) {
    throw isSynodError(error) ? error : silent(error, timeoutMs);
  }
}

/**
 * Sends a request whose answer has many lines, and yields each line when it arrives.
 * @throws SynodError as `askControl`, and `CONTROL_LOST` if the launcher ends meanwhile.
 */
export async function* followControl(control: Control, path: string, content: object): AsyncGenerator<unknown> {
  const response = await request(control, 'POST', path, content).catch((error: unknown) => {
    throw isSynodError(error) ? error : silent(error, 0);
  });
  let rest = '';
  try {
    for await (const text of (response.body ?? new ReadableStream()).pipeThrough(new TextDecoderStream())) {
      const lines = (rest + text).split('\n');
      rest = lines.pop() ?? '';
      for (const line of lines) yield JSON.parse(line);
    }
  } catch (cause) {
    throw controlLost(cause);
  }
}

export const controlLost = (cause?: unknown): SynodError =>
  new SynodError('CONTROL_LOST', 'The cluster ended; start it again, and repeat the command.', {
    cause,
    definite: false,
  });

/** @throws SynodError the error that the launcher returns. */
async function request(
  { url, token }: Control,
  method: 'GET' | 'POST',
  path: string,
  content: object | undefined,
  signal?: AbortSignal,
): Promise<Response> {
  const response = await fetch(url + path, {
    method,
    headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
    ...(content && { body: JSON.stringify(content) }),
    ...(signal && { signal }),
  });
  if (response.ok) return response;
  const failed = v.safeParse(failure, await jsonIn(response));
  if (failed.success) throw new SynodError(failed.output.code, failed.output.message);
  throw new SynodError(
    'CLUSTER_NOT_RUNNING',
    `The program at ${url} is not a Synod cluster; start one with "synod run".`,
  );
}

/** The body of a response; undefined if it is not JSON. */
const jsonIn = (response: Response): Promise<unknown> =>
  response.json().catch((error: unknown) => {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  });

const silent = (cause: unknown, timeoutMs: number): SynodError =>
  isError(cause) && cause.name === 'TimeoutError'
    ? new SynodError(
        'CONTROL_TIMEOUT',
        `The cluster did not answer within ${timeoutMs} ms; check "synod status" to see whether the command took effect.`,
        {
          cause,
          definite: false,
        },
      )
    : new SynodError('CLUSTER_NOT_RUNNING', 'The cluster is not running; start it with "synod run".', { cause });
