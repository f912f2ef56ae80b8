import { setImmediate } from 'node:timers/promises';
import { expect, it, onTestFinished, vi } from 'vitest';
import { createEntityClient } from '../../src/web/client/index.ts';
import { serveKinds } from '../../src/web/server/index.ts';
import { type Api, serveNotes } from './notes.ts';

/** Two kinds behind one handler, on fake time. */
async function start() {
  const kinds = { notes: await serveNotes('1'), memos: await serveNotes('1') };
  const net = { api: serveKinds({ notes: kinds.notes.api, memos: kinds.memos.api }) };
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout', 'Date'] });
  onTestFinished(() => void vi.useRealTimers());
  const streams: Request[] = [];
  async function fetch(url: string, init: RequestInit) {
    const request = new Request(url, init);
    streams.push(request);
    return net.api(request);
  }
  function watch(kind: keyof typeof kinds, user = 'ann') {
    const entity = createEntityClient<Api>(`http://localhost/api/${kind}`, {
      fetch,
      headers: { authorization: user },
    }).get('1');
    const stop = entity.subscribe(() => {});
    onTestFinished(stop);
    const shown = () =>
      [entity.getState().connection, entity.getState().snapshot?.text ?? entity.getState().error?.status].join();
    return { stop, shown };
  }
  async function pass(ms: number) {
    for (let turn = 0; turn < 100; turn++) {
      await vi.advanceTimersByTimeAsync(ms / 100);
      for (const { clock } of Object.values(kinds)) await clock.advance(ms / 100);
      await setImmediate();
    }
  }
  const add = (kind: keyof typeof kinds, text: string) => kinds[kind].notes.get('1').send({ type: 'ADD', text });
  return { kinds, net, watch, pass, add, open: () => streams.filter(({ signal }) => !signal.aborted).length };
}

it('the kinds of a page share one connection, also after its renewal', async () => {
  const { watch, pass, add, open } = await start();
  const note = watch('notes');
  const memo = watch('memos');
  for (const [text, ms] of [
    ['a', 100],
    ['aa', 400_000],
  ] as const) {
    await pass(ms);
    await Promise.all([add('notes', 'a'), add('memos', 'A')]);
    await pass(100);
    expect([note.shown(), memo.shown(), open()]).toEqual([`live,${text}`, `live,${text.toUpperCase()}`, 1]);
  }
  note.stop();
  await add('memos', 'B');
  await pass(100);
  expect(memo.shown()).toBe('live,AAB');
  memo.stop();
  await pass(100);
  expect(open()).toBe(0);
});

it('clients with other credentials share nothing', async () => {
  const { watch, pass, open } = await start();
  const all = [watch('notes'), watch('memos', 'bob')];
  await pass(100);
  expect([...all.map(({ shown }) => shown()), open()]).toEqual(['live,', 'live,404', 2]);
});

it('a kind whose handler refuses the user does not take the others with it', async () => {
  const { kinds, watch, pass, add } = await start();
  const note = watch('notes');
  const memo = watch('memos');
  await pass(100);
  kinds.memos.options.caller.mockResolvedValue(undefined);
  await pass(30_000);
  await add('notes', 'a');
  await pass(100);
  expect([note.shown(), memo.shown()]).toEqual(['live,a', 'reconnecting,401']);
});

it('a kind whose caller hangs is not live, and the others go on', async () => {
  const { kinds, watch, pass, add } = await start();
  vi.spyOn(console, 'warn').mockImplementation(() => {});
  const note = watch('notes');
  const memo = watch('memos');
  await pass(100);
  kinds.memos.options.caller.mockReturnValue(new Promise(() => {}));
  await Promise.all([add('notes', 'a'), add('memos', 'b')]);
  await pass(30_000);
  expect([note.shown(), memo.shown()]).toEqual(['live,a', 'reconnecting,']);
});

it('a page goes on after a rollback to separate routes', async () => {
  const { kinds, net, watch, pass, add, open } = await start();
  const note = watch('notes');
  const memo = watch('memos');
  await pass(100);
  net.api = (request) => kinds[request.url.includes('memos') ? 'memos' : 'notes'].api(request);
  await pass(400_000);
  await Promise.all([add('notes', 'a'), add('memos', 'b')]);
  await pass(100);
  expect([note.shown(), memo.shown(), open()]).toEqual(['live,a', 'live,b', 2]);
});

it('a shared stream gets the checks of each kind, and frees all if one refuses', async () => {
  const { kinds, net, pass } = await start();
  const status = async (path: string, body: object, headers = {}) => {
    const init = { method: 'POST', headers: { authorization: 'ann', ...headers }, body: JSON.stringify(body) };
    return (await net.api(new Request(`http://localhost/api/${path}`, init))).status;
  };
  const both = { kinds: { notes: ['1'], memos: ['1'] } };
  expect(await status('notes/-', both, { origin: 'https://other.example' })).toBe(403);
  expect([await status('other/1', {}), await status('notes/-', { kinds: { other: ['1'] } })]).toEqual([404, 400]);
  kinds.memos.options.caller.mockResolvedValue(undefined);
  expect(await status('notes/-', both)).toBe(401);
  await pass(100);
  expect(kinds.notes.notes.status().pending).toBe(0);
  await expect(net.api({} as never)).rejects.toThrow('c.req.raw');
  expect(() => serveKinds({ notes: async () => new Response() })).toThrow('Invalid kind "notes"');
});
