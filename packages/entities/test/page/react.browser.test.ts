import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { getRequestListener } from '@hono/node-server';
import { useBrowser } from '@synod/test-support/browser';
import { renderToString } from 'react-dom/server';
import { expect, it, onTestFinished } from 'vitest';
import { app } from './app.ts';
import { bundle, serveNotes } from './notes.ts';

const open = useBrowser();

it('renders on a server without sharing views between requests', async () => {
  const initial = { revision: 1, view: { text: 'secret', since: '' }, can: { CLEAR: true } };
  expect(renderToString(app([{ id: '1', user: 'ann', initial }]))).toContain('secret connecting');
  expect(renderToString(app([{ id: '1', user: 'ann' }]))).toContain('loading connecting');
});

it('hydrates 100 hooks in StrictMode on one connection, and follows the id and the user', { tags: 'exhaustive' }, async (context) => {
  const ids = Array.from({ length: 100 }, (_, index) => `${index}`);
  const { api, notes } = await serveNotes(...ids);
  await notes.get('0').send({ type: 'ADD', text: 'a' });
  const props = await Promise.all(ids.map(async (id) => ({ id, user: 'ann', initial: await api.read(id, 'ann') })));
  const html = `<!doctype html><main>${renderToString(app(props))}</main>
    <script>const notes = ${JSON.stringify(props)}</script><script type="module" src="/page.js"></script>`;
  const { code } = await bundle('./hydrate.ts');
  const streams: AbortSignal[] = [];
  let stuck: AbortSignal[] | undefined;
  const route = (request: Request) => {
    const { pathname } = new URL(request.url);
    if (pathname === '/notes/-') streams.push(request.signal);
    if (pathname === '/notes/0' && stuck?.push(request.signal)) return new Promise(() => {});
    if (pathname.startsWith('/notes')) return api(request);
    const [body, type] = pathname === '/page.js' ? [code, 'javascript'] : [html, 'html'];
    return new Response(body, { headers: { 'content-type': `text/${type}; charset=utf-8` } });
  };
  const server = createServer(getRequestListener(route, { overrideGlobalObjects: false })).listen(0, '127.0.0.1');
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, 'listening');
  const { page, complaints } = await open(context, `http://127.0.0.1:${(server.address() as AddressInfo).port}/`);
  const first = page.locator('button').first();
  const shows = (text: string) => expect.poll(() => first.textContent()).toBe(text);

  await expect.poll(() => page.getByText('live').count()).toBe(100);
  await first.click({ clickCount: 3 });
  await shows('a+++ live');
  expect(streams).toHaveLength(1);

  await page.evaluate('hide(true)');
  await expect.poll(() => streams[0]?.aborted).toBe(true);
  await notes.get('0').send({ type: 'ADD', text: 'b' });
  await page.evaluate('hide(false)');
  await shows('a+++b live');

  expect(await page.evaluate('change({ id: "missing" })')).toBe('loading connecting');
  await shows('404 live');
  expect(await page.evaluate('change({ id: "0" })')).toBe('loading connecting');
  await shows('a+++b live');

  stuck = [];
  await first.click({ clickCount: 2 });
  await expect.poll(() => stuck).toHaveLength(1);
  expect(await page.evaluate('change({ user: "bob" })')).toBe('loading connecting');
  await shows('404 live');
  await expect.poll(() => stuck.map(({ aborted }) => aborted)).toEqual([true]);
  expect(complaints).toEqual([]);
});
