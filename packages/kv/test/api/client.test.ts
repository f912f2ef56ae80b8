import { describe, expect, it, onTestFinished, vi } from 'vitest';
import type { KvClientOptions } from '../../src/client/client.ts';
import { createKvClient } from '../../src/index.ts';
import { puts } from './stores.ts';

type Server = (path: string, init: RequestInit & { headers: Record<string, string> }) => Response | Promise<Response>;

const refusal = (status: number, code: string, definite = true) =>
  Response.json({ code, detail: code, definite }, { status });

/** A client whose nodes are mocked by `serve`, on virtual time. */
function clientOf(serve: Server, options: Partial<KvClientOptions> = {}) {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'performance'] });
  onTestFinished(() => void vi.useRealTimers());
  const fetch = async (url: unknown, init: unknown) =>
    String(url).endsWith('/sessions')
      ? Response.json({ clientId: 1 })
      : serve(String(url), init as Parameters<Server>[1]);
  return createKvClient({ endpoints: ['http://a.invalid', 'http://b.invalid'], fetch, ...options });
}

const silence = ({ signal }: RequestInit) =>
  new Promise<Response>((_, reject) => signal?.addEventListener('abort', () => reject(signal.reason)));

async function settled<T>(promise: Promise<T>): Promise<unknown> {
  const outcome = promise.catch((error: unknown) => error);
  await vi.runAllTimersAsync();
  return outcome;
}

describe('a client that keeps a lease alive', () => {
  function keeping(serve: (url: string, atMs: number) => 'silent' | Response) {
    const client = clientOf((url, init) => {
      const answer = serve(url, performance.now());
      return answer === 'silent' ? silence(init) : answer;
    });
    const events: [number, unknown][] = [];
    const note = (what: unknown) => events.push([performance.now(), what]);
    const subscription = client
      .keepAlive(7)
      .subscribe({ next: () => note('renewed'), error: ({ code }) => note(code) });
    return { events, subscription };
  }
  const renewed = () => Response.json({ id: 7, ttlMs: 3_000 });

  it('skips an unresponsive node in time, and stops on unsubscribe', async () => {
    const { events, subscription } = keeping((url, atMs) =>
      atMs > 1_500 && url.includes('//a.') ? 'silent' : renewed(),
    );
    await vi.advanceTimersByTimeAsync(4_500);
    expect(new Set(events.map(([, what]) => what))).toEqual(new Set(['renewed']));
    expect(events.at(-1)?.[0]).toBeGreaterThanOrEqual(4_000);
    subscription.unsubscribe();
    expect(vi.getTimerCount()).toBe(0);
  });

  it('reports the lease as lost as soon as it may have expired', async () => {
    const { events } = keeping((_, atMs) => (atMs > 1_500 ? 'silent' : renewed()));
    await vi.runAllTimersAsync();
    expect(events).toEqual([
      [0, 'renewed'],
      [1_000, 'renewed'],
      [4_000, 'KV_LEASE_LOST'],
    ]);
  });

  it('reports a revoked lease', async () => {
    const { events } = keeping((_, atMs) => (atMs > 0 ? refusal(404, 'KV_LEASE_NOT_FOUND') : renewed()));
    await vi.runAllTimersAsync();
    expect(events).toEqual([
      [0, 'renewed'],
      [1_000, 'KV_LEASE_NOT_FOUND'],
    ]);
  });
});

describe('a client', () => {
  it('reports that the outcome of a write is unknown, and that a read has had no effect', async () => {
    const client = clientOf((_, init) => silence(init));
    const requests = [
      client.transact({ success: puts(['a']) }),
      client.deletePrefix('a'),
      client.revokeLease(7),
      client.transact({ success: [{ type: 'get', key: 'a' }] }),
      client.list(),
    ];
    const errors = await settled(Promise.all(requests.map((request) => request.catch((error: unknown) => error))));
    expect(errors).toMatchObject(
      [false, false, false, true, true].map((definite) => ({ code: 'KV_UNREACHABLE', definite })),
    );
  });

  it('gives an aborted transaction a new sequence number, but never one that may have taken effect', async () => {
    const answers = [refusal(503, 'KV_BUSY'), refusal(504, 'KV_TIMEOUT', false), refusal(503, 'KV_BUSY')];
    const numbers: unknown[] = [];
    const client = clientOf((_, { headers }) => {
      numbers.push(headers['synod-sequence']);
      return answers.shift() ?? Response.json({ succeeded: true, results: [] });
    });
    await settled(client.transact({ success: puts(['a']) }));
    expect(numbers).toEqual(['1', '2', '2', '2']);
  });

  it('treats an abort as the outcome of an earlier unanswered attempt', async () => {
    const abort = Response.json(
      { code: 'KV_BUSY', detail: '', definite: true, details: { aborted: true } },
      { status: 503 },
    );
    const answers = [refusal(504, 'KV_TIMEOUT', false), abort];
    const numbers: unknown[] = [];
    const client = clientOf((_, { headers }) => {
      numbers.push(headers['synod-sequence']);
      return answers.shift() ?? refusal(403, 'KV_FORBIDDEN');
    });
    expect(await settled(client.transact({ success: puts(['a']) }))).toMatchObject({ definite: true });
    expect(numbers).toEqual(['1', '1', '2']);
  });

  it('does not say that nothing was deleted when a later step of a delete fails', async () => {
    const answers = [Response.json({ deleted: 1_000, more: true })];
    const client = clientOf(() => answers.shift() ?? refusal(403, 'KV_FORBIDDEN'));
    expect(await settled(client.deletePrefix('a'))).toMatchObject({ code: 'KV_FORBIDDEN', definite: false });
  });

  it("sends the app's headers", async () => {
    const serve: Server = (_, { headers }) => Response.json({ key: 'a', value: headers.traceparent, revision: 1 });
    const client = clientOf(serve, { headers: () => ({ traceparent: 'mine' }) });
    expect(await settled(client.get('a'))).toEqual({ value: 'mine', revision: 1 });
  });
});
