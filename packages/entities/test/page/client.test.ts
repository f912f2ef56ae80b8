/** @module-tag slow */

import { setImmediate } from 'node:timers/promises';
import { derived, get } from 'svelte/store';
import { describe, expect, expectTypeOf, it, onTestFinished, vi } from 'vitest';
import { createEntityClient, createEntityList } from '../../src/web/client/index.ts';
import { type Api, bundle, serveNotes } from './notes.ts';

type Fault = (forward: () => Promise<Response>) => Promise<Response>;

const hang = () => new Promise<never>(() => {});
const offline = () => Promise.reject(new TypeError('Failed to fetch'));
const html = (status: number) => async () => new Response('<h1>nginx</h1>', { status });
const applied =
  (answer: () => Promise<Response>): Fault =>
  (forward) =>
    forward().then(answer);
const slowLink: Fault = (forward) => new Promise((resolve) => setTimeout(resolve, 300)).then(forward);
const cutOff = async () => new Response(new ReadableStream({ pull: (body) => body.error(new Error('reset')) }));
const add = (text: string | number) => ({ type: 'ADD', text }) as const;

function gate() {
  let open = () => {};
  const opened = new Promise<void>((resolve) => {
    open = resolve;
  });
  const delay: Fault = (forward) => forward().then((response) => opened.then(() => response));
  return { open, opened, delay };
}

/** A client and the real handler, on fake time. Each request takes the next fault of its kind. */
async function start(ids = ['1'], clientOptions = {}) {
  const server = await serveNotes(...ids);
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date'] });
  onTestFinished(() => void vi.useRealTimers());
  const net = {
    api: server.api,
    user: 'ann',
    writes: [] as Fault[],
    streams: [] as Fault[],
    flowing: Promise.resolve(),
  };
  const streams = [] as Request[];
  const writes = [] as Request[];
  const client = createEntityClient<Api>('http://localhost/notes/', {
    ...clientOptions,
    headers: async () => ({ authorization: net.user }),
    async fetch(url, init) {
      const request = new Request(url, init);
      const isStream = url.endsWith('/-');
      (isStream ? streams : writes).push(request);
      const forward = () => net.api(request);
      const response = await ((isStream ? net.streams : net.writes).shift() ?? forward)(forward);
      if (!isStream) return response;
      const slow = new TransformStream({ transform: (chunk, out) => net.flowing.then(() => out.enqueue(chunk)) });
      return new Response(response.body?.pipeThrough(slow, { signal: request.signal }), response);
    },
  });
  /** Lets the handler work until the condition holds, while each turn takes `ms`. */
  async function until(condition: () => unknown, ms = 1) {
    for (let turn = 0; turn < 3_000 && !condition(); turn++) {
      await vi.advanceTimersByTimeAsync(ms);
      await server.clock.advance(ms);
      await setImmediate();
    }
    expect(condition(), String(condition)).toBeTruthy();
  }
  const pass = (ms: number, end = Date.now() + ms) => until(() => Date.now() >= end, Math.ceil(ms / 100));
  function watch(...args: Parameters<typeof client.get>) {
    const note = client.get(...args);
    const seen = [] as (string | undefined)[];
    const stop = note.subscribe(({ snapshot }) => void (seen.at(-1) !== snapshot?.text && seen.push(snapshot?.text)));
    onTestFinished(stop);
    return {
      ...note,
      seen,
      stop,
      isLive: () => note.getState().connection === 'live',
      isIdle: () => note.getState().pending === 0,
    };
  }
  const stored = async () => (await server.notes.get('1').getSnapshot())?.context.text;
  return { ...server, net, client, streams, writes, until, pass, watch, stored };
}

describe('writes', () => {
  it('take effect once and in order, whatever happens to requests and answers', async () => {
    const { net, client, watch, until, stored, writes } = await start();
    const note = watch('1');
    const faults = [offline, hang, html(502), html(500), html(429), cutOff].flatMap((each) => [each, applied(each)]);
    net.writes = faults.flatMap((fault): Fault[] => [fault, (forward) => forward()]);
    const event = { ...add('') };
    const sent = [...'abcdefghijkl'].map((text) => client.get('1').send(Object.assign(event, { text })));
    expect(note.getState().pending).toBe(12);
    await until(note.isIdle, 200);
    expect(await stored()).toBe('abcdefghijkl');
    expect((await sent[1])?.text).toBe('ab');
    expect(writes).toHaveLength(24);
    expect(note.seen).toEqual(note.seen.toSorted());
    expect(note.getState().error).toBeUndefined();
  });

  describe('that have waited while the user changed', () => {
    const cancelled = { code: 'ENTITY_WRITE_CANCELLED', status: 409 };
    async function shared() {
      const world = await start(['1', '2']);
      world.options.view.mockImplementation(({ context }) => ({ text: context.text, since: new Date(0) }));
      const signIn = (user: string) => void Object.assign(world.net, { user });
      const thenSignIn =
        (user: string, fault: Fault): Fault =>
        (forward) =>
          fault(forward).finally(() => signIn(user));
      const settled = async (...sent: Promise<unknown>[]) => {
        let results: PromiseSettledResult<unknown>[] | undefined;
        void Promise.allSettled(sent).then((all) => (results = all));
        await world.until(() => results, 50);
        return results?.map((result) => (result.status === 'rejected' ? result.reason : 'taken'));
      };
      return { ...world, note: world.client.get('1'), signIn, thenSignIn, settled };
    }

    it.each(['a stream', 'a write'])('are refused, if %s has shown the user', async (source) => {
      const { net, note, client, watch, until, stored, thenSignIn, settled } = await shared();
      if (source === 'a stream') await until(watch('1').isLive);
      else await note.send(add(''));
      net.writes = [thenSignIn('bob', offline)];
      expect(await settled(note.send(add('a')))).toMatchObject([{ ...cancelled, definite: false }]);
      net.writes = [thenSignIn('eve', offline)];
      expect(await settled(client.get('3').create())).toMatchObject([cancelled]);
      await note.send(add('e'));
      expect(await stored()).toBe('e');
    });

    it('are refused if the client has had no answer, even after the next user has got one', async () => {
      const { net, note, client, stored, thenSignIn, settled } = await shared();
      net.writes = [thenSignIn('bob', offline)];
      const ofAnn = note.send(add('a'));
      await setImmediate();
      expect(await settled(client.get('2').send(add('b')), ofAnn)).toMatchObject(['taken', cancelled]);
      expect(await stored()).toBe('');
    });

    it('are repeated without an earlier answer if they have the same authorization', async () => {
      const { net, note, settled } = await shared();
      net.writes = [offline];
      expect(await settled(note.send(add('a')))).toEqual(['taken']);
    });

    it('are refused behind another write', async () => {
      const { net, note, stored, thenSignIn, settled } = await shared();
      net.writes = [thenSignIn('bob', (forward) => forward())];
      const results = await settled(note.send(add('a')), note.send(add('b')));
      expect(results).toMatchObject(['taken', { ...cancelled, definite: true }]);
      expect(await stored()).toBe('a');
    });

    it('are refused after a 401, and after the next user has written', async () => {
      const { net, note, client, stored, signIn, thenSignIn, settled } = await shared();
      await note.send(add(''));
      net.writes = [thenSignIn('bob', html(401))];
      expect(await settled(note.send(add('a')))).toMatchObject([cancelled]);
      net.writes = [offline];
      const ofBob = note.send(add('b'));
      await setImmediate();
      signIn('eve');
      expect(await settled(client.get('2').send(add('e')), ofBob)).toMatchObject(['taken', cancelled]);
      expect(await stored()).toBe('');
    });

    it("do not include the next user's own, although the page has not seen that user", async () => {
      const { net, note, stored, signIn, settled } = await shared();
      await note.send(add('a'));
      signIn('bob');
      expect(await settled(note.send(add('b')), note.send(add('c')))).toEqual(['taken', 'taken']);
      signIn('eve');
      net.writes = [applied(offline)];
      expect(await settled(note.send(add('e')))).toEqual(['taken']);
      expect(await stored()).toBe('abce');
    });
  });

  it('report refusals without repeating them, and go on', async () => {
    const { watch, writes } = await start();
    const note = watch('1');
    void note.send({ type: 'CLEAR' });
    await note.send(add(1));
    expect(note.getState()).toMatchObject({ can: { CLEAR: true }, error: { code: 'EVENT_NOT_TAKEN', definite: true } });
    // @ts-expect-error: the schema needs a text.
    await expect(note.send({ type: 'ADD' })).rejects.toMatchObject({ status: 400, details: { field: 'text' } });
    // @ts-expect-error: the schema takes no bigint.
    await expect(note.send(add(1n))).rejects.toMatchObject({ code: 'ENTITY_INVALID' });
    await note.send(add(2));
    expect([writes.length, note.getState().error]).toEqual([4, undefined]);
  });

  it('stay indefinite after a lost answer, and cancel the writes behind them', async () => {
    const { net, watch, until, stored } = await start();
    const note = watch('1');
    net.writes = [applied(offline), html(403)];
    const first = note.send(add('a'));
    const second = note.send(add('b'));
    await until(note.isIdle, 50);
    await expect(first).rejects.toMatchObject({ status: 403, definite: false });
    await expect(second).rejects.toMatchObject({ code: 'ENTITY_WRITE_CANCELLED', definite: true });
    await note.send(add('c'));
    expect(await stored()).toBe('ac');
  });

  it('are repeated in order when `caller` throws', async () => {
    const { options, client, until, stored } = await start();
    const warn = vi.spyOn(console, 'warn').mockImplementation(() => {});
    options.caller.mockRejectedValueOnce(new Error('The session store is down.'));
    const note = client.get('1');
    for (const text of 'ab') void note.send(add(text));
    await until(() => note.getState().pending === 0, 50);
    expect(await stored()).toBe('ab');
    expect(warn).toHaveBeenCalledWith(expect.stringContaining('The session store is down.'));
  });

  it.each(['30', 'Fri, 01 Jan 2100 00:00:30 GMT'])('wait for Retry-After: %s, as streams do', async (after) => {
    const { net, watch, until, pass, writes, streams } = await start();
    vi.setSystemTime(Date.UTC(2100, 0));
    const busy = async () => new Response('', { status: 429, headers: { 'retry-after': after } });
    Object.assign(net, { writes: [busy], streams: [busy] });
    const note = watch('1');
    void note.send(add('a'));
    await pass(28_000);
    expect([writes.length, streams.length]).toEqual([1, 1]);
    await until(() => note.isLive() && note.seen.includes('a'), 50);
  });

  it('with a revision take effect only at that revision', async () => {
    const { watch, until, writes, stored } = await start();
    const note = watch('1');
    await until(note.isLive);
    const ifRevision = note.getState().revision;
    await note.send(add('a'), { ifRevision });
    await expect(note.send(add('b'), { ifRevision })).rejects.toMatchObject({ code: 'ENTITY_CHANGED', status: 412 });
    for (const options of [{ ifRevision: undefined }, { ifrevision: 3 } as never])
      await expect(note.send(add('b'), options)).rejects.toMatchObject({ status: 412 });
    expect(writes[0]?.headers.get('idempotency-key')).toMatch(/^"[\w-]+"$/);
    expect(await stored()).toBe('a');
  });

  it('do not overtake one that the server has failed to handle', async () => {
    const { options, client, stored } = await start();
    vi.spyOn(console, 'warn').mockImplementation(() => {});
    options.view.mockImplementationOnce(() => JSON.parse('a bug'));
    const [first, second] = [...'ab'].map((text) => client.get('1').send(add(text)));
    await expect(first).rejects.toMatchObject({ status: 500, definite: true });
    await expect(second).rejects.toMatchObject({ code: 'ENTITY_WRITE_CANCELLED', definite: true });
    expect(await stored()).toBe('');
  });

  it('are not repeated after a sleep in which their keys may have expired', async () => {
    const { net, watch, until, writes } = await start();
    const note = watch('1');
    net.writes = [offline];
    void note.send(add('a'));
    await until(() => writes.length);
    vi.setSystemTime(Date.now() + 2 * 86_400_000);
    await until(note.isIdle, 50);
    expect(writes).toHaveLength(1);
    expect(note.getState().error).toMatchObject({ code: 'SERVER_UNREACHABLE', definite: false });
  });

  it('reach ids that do not fit in a path', async () => {
    const ids = ['..', '-', 'a/b?c=+ &#%é'];
    const { client, notes } = await start(ids);
    for (const id of ids) await client.get(id).send(add(id));
    expect(await Promise.all(ids.map(async (id) => (await notes.get(id).getSnapshot())?.context.text))).toEqual(ids);
  });

  it('do not take a redirected read for an answer', async () => {
    const { net, api, client } = await start();
    const read = Response.json(await api.read('1', 'ann'));
    net.writes = [async () => Object.defineProperty(read, 'redirected', { value: true })];
    await expect(client.get('1').send(add('a'))).rejects.toMatchObject({ code: 'ENTITY_RESPONSE_UNEXPECTED' });
  });

  it('do not take the page of another route for an answer', async () => {
    const { net, watch, until } = await start();
    Object.assign(net, { writes: [html(200)], streams: [html(200)] });
    const note = watch('1');
    await until(() => note.getState().error?.code === 'ENTITY_RESPONSE_UNEXPECTED');
    await expect(note.send(add('a'))).rejects.toMatchObject({ code: 'ENTITY_RESPONSE_UNEXPECTED' });
  });
});

describe('the stream', () => {
  it('carries 100 entities, and closes with the last subscriber', async () => {
    const ids = Array.from({ length: 100 }, (_, index) => `${index}`);
    const { watch, until, streams, notes, pass } = await start(ids);
    const all = ids.map((id) => watch(id));
    await until(() => all.every((each) => each.isLive()));
    all[7]?.stop();
    const again = watch('7');
    await notes.get('7').send({ type: 'ADD', text: 'a' });
    await until(() => again.seen.includes('a'));
    for (const each of [...all, again]) each.stop();
    await pass(20);
    expect(streams.map(({ signal }) => signal.aborted)).toEqual([true]);
  });

  it('is split beyond the limit of ids', { tags: 'exhaustive' }, async () => {
    const { watch, until, streams } = await start(['1000']);
    const all = Array.from({ length: 1001 }, (_, index) => watch(`${index}`));
    await until(() => all.every((each) => each.isLive()));
    expect([streams.length, all[1000]?.seen]).toEqual([2, ['']]);
  });

  it('is renewed without a change of the state', async () => {
    const { watch, until, streams, pass } = await start();
    const note = watch('1');
    await until(note.isLive);
    const state = note.getState();
    await pass(400_000);
    expect(streams).toHaveLength(2);
    expect(note.getState()).toBe(state);
  });

  it('is replaced when it stalls, while the view stays', async () => {
    const { net, watch, until, notes } = await start();
    const note = watch('1');
    await until(note.isLive);
    Object.assign(net, { flowing: hang(), streams: [html(502), hang, offline] });
    await notes.get('1').send({ type: 'ADD', text: 'a' });
    await until(() => !note.isLive(), 500);
    expect(note.getState()).toMatchObject({ connection: 'reconnecting', error: undefined });
    net.flowing = Promise.resolve();
    await until(note.isLive, 500);
    expect(note.seen).toEqual(['', 'a']);
  });

  it('stops being live if a new request does not confirm its views', async () => {
    const { net, watch, until, pass } = await start(['1', '2']);
    const note = watch('1');
    await until(note.isLive);
    net.streams = [hang];
    watch('2');
    await pass(11_000);
    expect(note.getState()).toMatchObject({ connection: 'reconnecting', snapshot: { text: '' } });
  });

  it('is replaced when a slow link has fallen behind', async () => {
    const { net, watch, until, notes, pass } = await start();
    const slow = new TransformStream(
      {
        transform: (chunk, out) => new Promise((resolve) => setTimeout(resolve, 3_000)).then(() => out.enqueue(chunk)),
      },
      { highWaterMark: 1_000 },
    );
    net.streams = [(forward) => forward().then((whole) => new Response(whole.body?.pipeThrough(slow), whole))];
    const note = watch('1');
    await until(note.isLive, 50);
    for (let count = 1; count <= 50; count++) {
      await notes.get('1').send({ type: 'ADD', text: 'a' });
      await pass(1_000);
      if (note.isLive()) expect(note.seen.at(-1)?.length).toBeGreaterThan(count - 25);
    }
    expect(note.seen.at(-1)).toHaveLength(50);
  });

  it('shows a view that has taken long to arrive, but not as live', async () => {
    const { net, watch, until } = await start();
    const trickle = new TransformStream({
      async transform(chunk, out) {
        for (const byte of chunk)
          await new Promise((resolve) => setTimeout(resolve, 300)).then(() => out.enqueue(Uint8Array.of(byte)));
      },
    });
    net.streams = [(forward) => forward().then((whole) => new Response(whole.body?.pipeThrough(trickle), whole)), hang];
    const note = watch('1');
    await until(() => note.seen.length, 100);
    expect(note.isLive()).toBe(false);
  });

  it('is not live while `view` throws', async () => {
    const { options, watch, until, notes } = await start();
    vi.spyOn(console, 'warn').mockImplementation(() => {});
    const note = watch('1');
    await until(note.isLive);
    options.view.mockImplementationOnce(() => JSON.parse('a bug'));
    await notes.get('1').send({ type: 'ADD', text: 'a' });
    await until(() => note.getState().error);
    expect(note.isLive()).toBe(false);
    await until(note.isLive, 50);
    await Promise.all([add('b')].map(note.send));
  });

  it('stays live while its token is renewed', async () => {
    const { net, options, client, until, notes, watch } = await start();
    options.caller.mockImplementation(async ({ headers }) =>
      headers.get('authorization') === net.user ? 'ann' : undefined,
    );
    const note = watch('1');
    const states = new Set<string>();
    await until(note.isLive);
    onTestFinished(
      client
        .get('1')
        .subscribe(({ connection, snapshot, error }) => states.add(`${connection} ${!!snapshot} ${error}`)),
    );
    for (const text of ['a', 'aa', 'aaa']) {
      net.user = text;
      await notes.get('1').send({ type: 'ADD', text: 'a' });
      await until(() => note.seen.includes(text));
    }
    expect([...states]).toEqual(['live true undefined']);
  });

  it('keeps its view if the token expires before the first message of a new stream', async () => {
    const { options, until, watch } = await start(['1', '2']);
    const note = watch('1');
    await until(note.isLive);
    options.caller.mockResolvedValueOnce('ann').mockResolvedValueOnce(undefined);
    await until(watch('2').isLive);
    expect(note.seen).toEqual(['']);
  });

  it('is not live for an entity that has a pending write, but no subscriber', async () => {
    const { net, until, pass, watch } = await start();
    const note = watch('1');
    await until(note.isLive);
    net.writes = [hang];
    void note.send(add('a'));
    note.stop();
    await pass(100);
    expect(watch('1').isLive()).toBe(false);
  });

  it.each([false, true])('in a hidden tab is live only with liveWhenHidden: %s', async (liveWhenHidden) => {
    const { watch, until } = await start(['1'], { liveWhenHidden });
    vi.stubGlobal('document', { hidden: true });
    onTestFinished(() => void vi.unstubAllGlobals());
    const note = watch('1');
    await until(() => note.getState().connection !== 'connecting');
    expect(note.isLive()).toBe(liveWhenHidden);
  });

  it('delivers while the ids change faster than it opens', async () => {
    const { net, watch, until, notes, pass } = await start();
    const note = watch('1');
    await until(note.isLive);
    net.streams = Array(20).fill(slowLink);
    const rows = [];
    for (let count = 1; count <= 8; count++) {
      rows.at(-1)?.stop();
      rows.push(watch(`row${count}`));
      await notes.get('1').send({ type: 'ADD', text: 'a' });
      await pass(200);
      expect(note.seen.at(-1)?.length).toBeGreaterThanOrEqual(count - 2);
    }
    await pass(700);
    expect(rows.map((row) => row.isLive())).toEqual([...Array(7).fill(false), true]);
  });

  it('delivers while writes change the access faster than it opens', async () => {
    const given = [...'abcdefgh'];
    const { net, watch, until, notes, pass } = await start(['1', ...given]);
    const note = watch('1');
    const rows = given.map((id) => watch(id));
    await until(() => rows.every((row) => row.isLive()));
    net.streams = Array(20).fill(slowLink);
    for (const [at, row] of rows.entries()) {
      await row.send({ type: 'GIVE', to: 'bob' });
      await notes.get('1').send({ type: 'ADD', text: 'a' });
      await pass(200);
      expect(note.seen.at(-1)?.length).toBeGreaterThanOrEqual(at - 1);
    }
    await pass(700);
    for (const row of rows) expect([row.seen, row.getState().error?.status]).toEqual([['', undefined], 404]);
  });

  it('does not let a slow entity or an abandoned request hold up new ids', async () => {
    const { net, api, watch, pass } = await start(['1', '2', '3']);
    const body = '{"ids":["1"]}';
    const partial = new Request('http://localhost/notes/-', {
      method: 'POST',
      headers: { authorization: 'ann' },
      body,
    });
    net.streams = [hang, () => api(partial)];
    const abandoned = watch('0');
    await pass(20);
    abandoned.stop();
    for (const id of '12') watch(id);
    await pass(20);
    const added = watch('3');
    await pass(1_500);
    expect(added.seen).toEqual(['']);
  });

  it('keeps its entities when further ones exceed the limit, and adds those when there is room', async () => {
    const { net, api, options, watch, until, notes, pass } = await start(['1', '2', '3']);
    options.maxSubscriptions = 20;
    const note = watch('1');
    const other = watch('2');
    await until(() => note.isLive() && other.isLive());
    net.streams = Array(20).fill(slowLink);
    const extra = watch('3', { initial: await api.read('3', 'ann') });
    await pass(20);
    await notes.get('1').send({ type: 'ADD', text: 'a' });
    await pass(800);
    expect(note.getState()).toMatchObject({ snapshot: { text: 'a' }, connection: 'live', error: undefined });
    expect(extra.getState()).toMatchObject({ connection: 'reconnecting', error: { status: 429 } });
    other.stop();
    await until(extra.isLive, 50);
    expect(extra.getState().error).toBeUndefined();
  });

  it('reads messages that arrive byte by byte', async () => {
    const { net, watch, until, notes } = await start();
    await notes.get('1').send({ type: 'ADD', text: '😀\n\u2028data: é' });
    const bytes = new TransformStream({
      transform(chunk, out) {
        for (const byte of chunk) out.enqueue(Uint8Array.of(byte));
      },
    });
    net.streams = [(forward) => forward().then((whole) => new Response(whole.body?.pipeThrough(bytes), whole))];
    const note = watch('1');
    await until(() => note.getState().connection !== 'connecting');
    expect(note.seen).toEqual(['😀\n\u2028data: é']);
  });

  it('serves the other entities beside an invalid id', async () => {
    const { watch, until } = await start();
    const invalid = ['', 'é'.repeat(513), '\0'.repeat(513), '\ud800', undefined].map((id) => watch(id as string));
    const note = watch('1');
    const longest = watch('😀'.repeat(256));
    await until(() => note.seen.length && longest.getState().error?.status === 404);
    expect(invalid.map((each) => each.getState().error?.code)).toEqual(Array(5).fill('ENTITY_INVALID'));
    await expect(invalid[3]?.create()).rejects.toMatchObject({ code: 'ENTITY_INVALID' });
  });
});

describe('the view', () => {
  it('does not go back for a late stream, a late answer or an old initial view', async () => {
    const { net, api, watch, until, notes, pass } = await start();
    const initial = await api.read('1', 'ann');
    const stream = gate();
    const answer = gate();
    net.flowing = stream.opened;
    const note = watch('1', { initial });
    await pass(20);
    await Promise.all([note.send(add('a')), note.send(add('b'))]);
    stream.open();
    net.writes = [answer.delay];
    void note.send(add('c'));
    await until(() => note.seen.includes('abc'));
    await notes.get('1').send({ type: 'ADD', text: 'd' });
    await until(() => note.seen.includes('abcd'));
    answer.open();
    await until(note.isIdle);
    expect(note.seen).toEqual(['', 'a', 'ab', 'abc', 'abcd']);
    note.stop();
    await pass(20);
    expect(watch('1', { initial }).seen).toEqual([]);
  });

  it('follows a deletion and a new creation', async () => {
    const { watch, until, notes } = await start();
    const note = watch('1');
    await note.send(add('a'));
    await until(note.isLive);
    await notes.get('1').delete();
    await until(() => note.getState().error?.status === 404, 100);
    await notes.get('1').create();
    await until(() => !note.getState().error, 100);
    expect(note.seen).toEqual(['a', undefined, '']);
  });

  it('stays after a creation that overtakes the stream', async () => {
    const { net, watch, until, pass } = await start([]);
    const note = watch('1');
    const stream = gate();
    net.flowing = stream.opened;
    await pass(20);
    await note.create();
    stream.open();
    await until(note.isLive);
    expect(note.seen).toEqual(['']);
  });

  it('appears with the answer to a creation that the stream has overtaken', async () => {
    const { net, watch, until } = await start([]);
    const note = watch('1');
    const request = gate();
    net.writes = [(forward) => request.opened.then(forward)];
    const created = note.create();
    await until(() => note.getState().error?.status === 404);
    net.flowing = hang();
    request.open();
    await created;
    expect(note.getState()).toMatchObject({ snapshot: { text: '' }, error: undefined });
  });

  it('follows a store whose revisions have started again', async () => {
    const restored = await serveNotes('1');
    const { net, watch, until } = await start();
    const note = watch('1');
    await note.send(add('a'));
    net.api = restored.api;
    await until(note.isLive);
    expect(note.seen).toEqual(['a', '']);
  });

  it('goes with the access, and a late answer does not bring it back', async () => {
    const { net, watch, until, notes } = await start();
    const note = watch('1');
    const answer = gate();
    await until(note.isLive);
    net.writes = [answer.delay];
    void note.send(add('a'));
    await until(() => note.seen.includes('a'));
    await notes.get('1').send({ type: 'GIVE', to: 'bob' });
    await until(() => note.getState().error);
    answer.open();
    await until(note.isIdle);
    expect([note.seen, note.getState().can]).toEqual([['', 'a', undefined], {}]);
  });

  it('goes with a write that gives the access away', async () => {
    const { api, watch } = await start();
    const note = watch('1', { initial: await api.read('1', 'ann') });
    expect(await note.send({ type: 'GIVE', to: 'bob' })).toBeUndefined();
    expect(note.seen).toEqual(['', undefined]);
  });

  it('goes with the session, and returns with a new token', async () => {
    const { net, watch, until } = await start(['1', '2']);
    const note = watch('1');
    await until(note.isLive);
    net.user = '';
    void watch('2').send(add('a'));
    await until(() => note.getState().error?.status === 401);
    net.user = 'ann';
    await until(note.isLive, 100);
    expect(note.seen).toEqual(['', undefined, '']);
  });

  it('does not survive a reset, and nor do writes', async () => {
    const { net, api, client, watch, until, writes, pass } = await start();
    const note = watch('1', { initial: await api.read('1', 'ann') });
    const late = gate();
    Object.assign(net, { writes: [late.delay], flowing: late.opened });
    const first = note.send(add('a'));
    const second = note.send(add('b'));
    await pass(20);
    net.user = 'bob';
    client.reset();
    expect(note.getState().snapshot).toBeUndefined();
    late.open();
    await until(() => note.getState().error?.status === 404);
    await expect(first).rejects.toMatchObject({ code: 'ENTITY_WRITE_CANCELLED', definite: false });
    await expect(second).rejects.toMatchObject({ code: 'ENTITY_WRITE_CANCELLED', definite: true });
    expect([note.seen, writes.length]).toEqual([['', undefined], 1]);
  });

  it('is a typed store for Svelte, which renders on a server without sharing it', async () => {
    const { api, client, streams, pass } = await start();
    const note = client.get('1', { initial: await api.read('1', 'ann') });
    const view = get(derived(note, ({ snapshot }) => snapshot));
    expectTypeOf(view).toEqualTypeOf<{ text: string; since: string } | undefined>();
    expectTypeOf(get(note).can).toEqualTypeOf<{ readonly CLEAR?: boolean }>();
    expect(view).toEqual({ text: '', since: '1970-01-01T00:00:00.000Z' });
    await setImmediate();
    expect(get(client.get('1')).snapshot).toBeUndefined();
    await pass(20);
    expect(streams).toEqual([]);
  });
});

describe('on a slow link', () => {
  /** Delivers a body in parts, at this rate. `buffered` is the number of chunks that the network takes ahead. */
  const throttled =
    (bytesPerSecond: number, buffered = 1_000): Fault =>
    async (forward) => {
      const whole = await forward();
      const link = new TransformStream<Uint8Array>(
        {
          async transform(chunk, out) {
            for (let at = 0; at < chunk.length; at += bytesPerSecond) {
              const part = chunk.subarray(at, at + bytesPerSecond);
              await new Promise((resolve) => setTimeout(resolve, (1_000 * part.length) / bytesPerSecond));
              out.enqueue(part);
            }
          },
        },
        { highWaterMark: buffered },
      );
      return new Response(whole.body?.pipeThrough(link), whole);
    };

  /** Starts with notes of `length` characters, and a link that carries all requests at this rate. */
  async function startSlow(count: number, length: number, bytesPerSecond: number, buffered?: number) {
    const ids = Array.from({ length: count }, (_, index) => `${100 + index}`);
    const all = await start(ids);
    const change = (id: string, text = 'a') => all.notes.get(id).send({ type: 'ADD', text });
    for (const id of ids) await change(id, 'x'.repeat(length));
    const link = throttled(bytesPerSecond, buffered);
    Object.assign(all.net, { streams: Array(99).fill(link), writes: Array(99).fill(link) });
    return { ...all, ids, change };
  }

  it('a load of 40 seconds finishes with its first request, and its views become live', async () => {
    const { ids, watch, until, streams } = await startSlow(20, 2_000, 1_000);
    const all = ids.map((id) => watch(id));
    await until(() => all.every((each) => each.isLive()), 100);
    expect(streams).toHaveLength(1);
  });

  it('a long load is not repeated because one entity keeps changing', async () => {
    const { ids, watch, pass, change, streams } = await startSlow(20, 2_000, 1_000);
    const all = ids.map((id) => watch(id));
    for (let turn = 0; turn < 12; turn++) await change('100').then(() => pass(10_000));
    expect([streams.length, all.every((each) => each.isLive())]).toEqual([1, true]);
  });

  it('a write has time to upload a large event', async () => {
    const { net, client, until, writes, stored } = await start();
    net.writes = Array<Fault>(9).fill((forward) => new Promise((resolve) => setTimeout(resolve, 30_000)).then(forward));
    void client.get('1').send(add('x'.repeat(90_000)));
    await until(() => client.get('1').getState().pending === 0, 200);
    expect([writes.length, (await stored())?.length]).toEqual([1, 90_000]);
  });

  it('a load finishes although an early entity keeps changing', async () => {
    const { ids, watch, pass, change } = await startSlow(100, 1_000, 2_000);
    const all = ids.map((id) => watch(id));
    for (let turn = 0; turn < 8; turn++) await change('100').then(() => pass(10_000));
    expect(all.filter(({ seen }) => seen.length === 0)).toEqual([]);
  });

  it('a list and the answer to a write arrive with their first requests', async () => {
    const { client, until, writes, streams } = await startSlow(1, 40_000, 1_000);
    const written = client.get('100').send(add('a'));
    await until(() => client.get('100').getState().pending === 0, 100);
    expect((await written)?.text).toHaveLength(40_001);
    const list = createEntityList(client, 'all');
    onTestFinished(list.subscribe(() => {}));
    await until(() => list.getState().items, 100);
    expect([writes.length, streams.length]).toEqual([1, 1]);
  });

  it('a view is not live while its change takes a minute to arrive, and becomes live again', async () => {
    const { watch, until, pass, change } = await startSlow(1, 0, 1_000);
    const note = watch('100');
    await until(note.isLive, 100);
    await change('100', 'x'.repeat(60_000));
    await pass(21_000);
    expect([note.isLive(), note.seen]).toEqual([false, ['']]);
    await until(note.isLive, 100);
    expect(note.seen.at(-1)).toHaveLength(60_000);
  });

  it('a view is not live while its change waits on the server behind those of others', async () => {
    const { ids, watch, until, pass, change } = await startSlow(40, 0, 20_000, 1);
    const all = ids.map((id) => watch(id));
    await until(() => all.every((each) => each.isLive()), 100);
    for (const id of ids) await change(id, 'x'.repeat(30_000));
    await pass(25_000);
    const outdated = all.filter(({ seen }) => seen.at(-1) === '');
    expect([outdated.length > 0, outdated.filter((each) => each.isLive()).length]).toEqual([true, 0]);
  });
});

describe('a list', () => {
  async function startList(ids: string[], options = {}) {
    const all = await start(ids);
    const list = createEntityList(all.client, 'all', options);
    const stop = list.subscribe(() => {});
    onTestFinished(stop);
    const shown = () =>
      list
        .getState()
        .items?.map(({ id, snapshot }) => id + snapshot.text)
        .join();
    await all.until(() => list.getState().connection === 'live');
    return { ...all, list, shown, stop };
  }

  it('has live items, and finds new ones', async () => {
    const { client, list, notes, shown, until, pass } = await startList(['1', '2']);
    await notes.get('2').send({ type: 'ADD', text: 'a' });
    await until(() => shown() === '1,2a');
    await notes.get('1').send({ type: 'GIVE', to: 'bob' });
    await until(() => shown() === '2a');
    await client.get('3').create();
    await until(() => shown() === '2a,3');
    await notes.get('4').create();
    await pass(1_000);
    expect(shown()).toBe('2a,3,4');
    expect((await list.getState().items?.[0]?.send(add('b')))?.text).toBe('ab');
  });

  it('grows page by page, beyond the limit of one request', async () => {
    const ids = Array.from({ length: 130 }, (_, index) => `${1000 + index}`);
    const { list, shown, until } = await startList(ids, { pageSize: 110 });
    expect([shown(), list.getState().hasMore]).toEqual([ids.slice(0, 110).join(), true]);
    list.loadMore();
    await until(() => shown() === ids.join());
    expect(list.getState().hasMore).toBe(false);
  });

  it('is not live and empty while its stream is refused', async () => {
    const { net, list, watch, until } = await startList(['1', '2']);
    net.streams = Array(20).fill(html(403));
    watch('3');
    await until(() => !list.getState().items);
    expect(list.getState()).toMatchObject({ connection: 'reconnecting', error: { status: 403 } });
  });

  it.each([0, Infinity, null, 1_000])('needs one request with refreshMs %s', async (refreshMs) => {
    const { pass, writes, streams } = await startList(['1'], { refreshMs });
    await pass(30_000);
    expect([...writes, ...streams]).toHaveLength(1);
  });

  it('without items is not live in a hidden tab', async () => {
    const page = new EventTarget();
    vi.stubGlobal('addEventListener', page.addEventListener.bind(page));
    onTestFinished(() => void vi.unstubAllGlobals());
    const { list, until } = await startList([]);
    vi.stubGlobal('document', { hidden: true });
    page.dispatchEvent(new Event('visibilitychange'));
    await until(() => list.getState().connection === 'reconnecting', 100);
  });

  it('that is refused is read less and less often', async () => {
    const { net, list, pass, streams } = await startList([]);
    net.streams = Array(99).fill(html(403));
    await Promise.all([list.refresh(), pass(70_000)]);
    expect(streams.length).toBeLessThan(20);
  });

  it('keeps its members during an outage, and says so', async () => {
    const { net, list, shown, until } = await startList(['1']);
    net.streams = [html(502)];
    void list.refresh();
    await until(() => list.getState().error, 50);
    expect([shown(), list.getState().connection]).toEqual(['1', 'reconnecting']);
    await until(() => list.getState().connection === 'live', 50);
  });

  it('shows nothing of the previous user after a reset, and stops with its last subscriber', async () => {
    const { net, client, list, shown, stop, until, pass, streams } = await startList(['1']);
    const late = gate();
    net.streams = [late.delay];
    list.loadMore();
    await pass(20);
    net.user = 'bob';
    client.reset();
    expect(shown()).toBeUndefined();
    const seen = new Set<unknown>();
    const stopToo = list.subscribe(() => seen.add(shown()));
    late.open();
    await until(() => shown() === '');
    expect([...seen]).toEqual([undefined, '']);
    stop();
    stopToo();
    const { length } = streams;
    await pass(30_000);
    expect(streams.map(({ signal }) => signal.aborted)).toEqual(Array(length).fill(true));
  });
});

it.each([
  ['client', 'createEntityClient', []],
  ['client', 'createEntityList', ['lists']],
  ['react', 'useCreateEntity', ['react']],
  ['react', 'useEntity', ['react']],
  ['react', 'useEntityList', ['lists', 'react']],
])('an app loads only what it imports from synod/entities/%s: %s', async (entry, name, parts) => {
  const source = `export { ${name} } from '@synod/entities/${entry}';`;
  const plugins = [{ name: 'app', load: (id: string) => (id.endsWith('app.ts') ? source : null) }];
  const { code, moduleIds, imports } = await bundle('app.ts', { minify: true, external: ['react'], plugins });
  const forPages = /web\/(client\/|[^/]+$)|progress\/(logs|shown)\.|option-names|realms|app.ts/;
  expect(moduleIds.filter((id) => !forPages.test(id))).toEqual([]);
  expect([...(code.includes('loadMore') ? ['lists'] : []), ...imports]).toEqual(parts);
});
