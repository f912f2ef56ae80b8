import { createElement, useLayoutEffect } from 'react';
import { afterAll, expect, it, vi } from 'vitest';
import { useEntity, useEntityList } from '../../src/web/client/react.ts';
import { type Api, serveNotes } from './notes.ts';
import { startReact } from './react-root.ts';

// Test files share a process, and libraries take `window` for a browser.
afterAll(() => void vi.unstubAllGlobals());

type Hook = ReturnType<typeof useEntity<Api>>;
type Props = Parameters<typeof useEntity<Api>>[2] & { savesOnExit?: boolean };

const ADD = { type: 'ADD', text: 'a' } as const;
const CANCELLED = { code: 'ENTITY_WRITE_CANCELLED', definite: true };
const headers = { authorization: 'ann' };

function SaveOnExit({ send }: Hook) {
  useLayoutEffect(() => () => void send(ADD), [send]);
  return null;
}

/** Runs hooks against the real handler. */
async function start() {
  const { api } = await serveNotes('1');
  const url = `http://localhost/${crypto.randomUUID()}`;
  const writes: RequestInit[] = [];
  const fetch = (to: string, init: RequestInit) => {
    if (to.endsWith('/1')) writes.push(init);
    return api(new Request(to, init));
  };
  const show = startReact();
  let last: Hook;
  function Note({ savesOnExit, ...options }: Props) {
    last = useEntity<Api>(url, '1', { ...options, fetch });
    return savesOnExit && createElement(SaveOnExit, last);
  }
  /** Returns the result of the last hook. */
  async function render(...notes: (Props | null)[]) {
    await show(...notes.map((props) => props && createElement(Note, props)));
    return last;
  }
  return { render, writes };
}

it('forgets headers that a hook no longer has', async () => {
  const { render } = await start();
  await render({ headers });
  await render({ user: 'ann', headers });
  await expect((await render({})).send(ADD)).rejects.toMatchObject({ status: 401 });
});

it('ignores a copy of the initial view of the previous user', async () => {
  const { render } = await start();
  // Without headers, no stream opens that could replace the view.
  const never = () => new Promise<never>(() => {});
  const shown = async (user: string, text: string) => {
    const initial = { revision: 1, view: { text, since: '' }, can: { CLEAR: true } };
    return (await render({ user, initial, headers: never })).snapshot?.text;
  };
  expect(await shown('ann', 'secret')).toBe('secret');
  expect(await shown('bob', 'secret')).toBeUndefined();
  expect(await shown('cy', 'secret')).toBeUndefined();
  expect(await shown('dee', 'own')).toBe('own');
});

it('refuses the late writes of the previous user, until that user returns', async () => {
  const { render, writes } = await start();
  const ann = await render({ user: 'ann', headers });
  await render({ user: 'bob' });
  await expect(ann.send(ADD)).rejects.toMatchObject(CANCELLED);
  await render();
  await expect(ann.create()).rejects.toMatchObject(CANCELLED);
  expect(writes).toEqual([]);
  expect(await (await render({ user: 'ann', headers })).send(ADD)).toMatchObject({ text: 'a' });
});

it('refuses a write from the cleanup of an effect of the previous user', async () => {
  const { render, writes } = await start();
  await (await render({ user: 'ann', headers, savesOnExit: true })).send(ADD);
  writes.length = 0;
  await render({ user: 'bob' });
  expect(writes).toEqual([]);
});

it('serves two users side by side, until one of them leaves', async () => {
  const { render } = await start();
  const ann = await render({ user: 'bob' }, { user: 'ann', headers });
  await ann.send(ADD);
  await render({ user: 'bob' }, null);
  await expect(ann.send(ADD)).rejects.toMatchObject(CANCELLED);
});

it('sends after an unmount without a next user', async () => {
  const { render } = await start();
  const { send } = await render({ user: 'ann', headers });
  await render();
  expect(await send(ADD)).toMatchObject({ text: 'a' });
});

/** Runs hooks without the option `user`. Each follows Ann's note and the list. */
async function startUnnamed() {
  const { api, options } = await serveNotes('1');
  // A token may have a suffix, and a cookie stands in for a missing one.
  const browser = { cookie: '', writers: [] as unknown[], streams: 0 };
  options.caller.mockImplementation(async ({ headers }) => headers.get('authorization')?.split('.')[0]);
  const url = `http://localhost/${crypto.randomUUID()}`;
  const fetch = (to: string, init: RequestInit) => {
    const request = new Request(to, init);
    if (browser.cookie) request.headers.set('authorization', browser.cookie);
    if (/\/-$/.test(to)) browser.streams++;
    else browser.writers.push(request.headers.get('authorization'));
    return api(request);
  };
  const show = startReact();
  const hooks: (Hook & { items: unknown[] | undefined; createOther: Hook['create'] })[] = [];
  const shown: unknown[] = [];
  function Page({ at, token }: { at: number; token: string }) {
    const given = { fetch, ...(token && { headers: { authorization: token } }) };
    const note = useEntity<Api>(url, '1', given);
    const { create: createOther } = useEntity<Api>(`${url}/other`, '2', given);
    hooks[at] = { ...note, createOther, items: useEntityList<Api>(url, 'all', given).items?.map(({ id }) => id) };
    shown.push(note.snapshot);
    return null;
  }
  const render = (...tokens: string[]) => show(...tokens.map((token, at) => createElement(Page, { at, token })));
  const expectViews = (...users: ('ann' | 'bob')[]) =>
    vi.waitFor(
      () =>
        expect(hooks.map(({ snapshot, items }) => [!!snapshot, items])).toEqual(
          users.map((user) => (user === 'ann' ? [true, ['1']] : [false, []])),
        ),
      10_000,
    );
  return { browser, hooks, shown, render, expectViews };
}

it('drops the views of the previous user when the headers change', async () => {
  const { render, expectViews } = await startUnnamed();
  await render('ann', 'ann');
  await expectViews('ann', 'ann');
  await render('bob', 'bob');
  await expectViews('bob', 'bob');
});

it('drops the views of all URLs once an answer names another user', async () => {
  const { browser, hooks, render, expectViews } = await startUnnamed();
  browser.cookie = 'ann';
  await render('');
  await expectViews('ann');
  browser.cookie = 'bob';
  await hooks[0]?.createOther();
  await expectViews('bob');
});

it.each(['', 'ann', 'bob'])(
  'gives hooks with different headers their own views and writes, after both had "%s"',
  async (before) => {
    const { browser, hooks, render, expectViews } = await startUnnamed();
    if (before) await render(before, before);
    await render('ann', 'bob');
    await expectViews('ann', 'bob');
    await hooks[0]?.send(ADD);
    await expect(hooks[1]?.send(ADD)).rejects.toMatchObject({ status: 404 });
    expect(browser.writers).toEqual(['ann', 'bob']);
  },
);

it('keeps the views, and one stream for each URL, when a token is renewed', async () => {
  const { browser, hooks, shown, render, expectViews } = await startUnnamed();
  await render('ann.1', 'ann.1');
  await expectViews('ann', 'ann');
  shown.length = 0;
  await render('ann.2', 'ann.2');
  await vi.waitFor(() => expect(browser.streams).toBe(4), 10_000);
  await hooks[0]?.send(ADD);
  await vi.waitFor(() => expect(hooks[1]?.snapshot?.text).toBe('a'), 10_000);
  expect(shown).not.toContain(undefined);
  expect(browser.writers).toEqual(['ann.2']);
});
