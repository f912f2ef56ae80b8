/** @module-tag slow */

import { once } from 'node:events';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { getRequestListener } from '@hono/node-server';
import { createMemoryStorage, createSystem } from '@synod/runtime';
import { useBrowser } from '@synod/test-support/browser';
import { fencedBlocksOf } from '@synod/test-support/command/walkthrough';
import { renderToString } from 'react-dom/server';
import * as v from 'valibot';
import { expect, it, onTestFinished, type TestContext } from 'vitest';
import { assign, createMachine, fromPromise, setup } from 'xstate';
import { entities, progressOf } from '../../src/index.ts';
import { serveEntities, serveKinds } from '../../src/web/server/index.ts';
import { app, type screens } from './app.ts';
import { bundle, serveNotes } from './notes.ts';

const open = useBrowser();

/** Serves a page and its script, and passes other requests to `api`. Returns the page's URL. */
async function serve(html: string, code: string, api: (request: Request) => unknown): Promise<string> {
  const route = (request: Request) => {
    if (!['/', '/page.js', '/favicon.ico'].includes(new URL(request.url).pathname)) return api(request);
    const page = `<!doctype html>${html}<script type="module" src="/page.js"></script>`;
    const [body, type] = request.url.endsWith('/page.js') ? [code, 'javascript'] : [page, 'html'];
    return new Response(body, { headers: { 'content-type': `text/${type}; charset=utf-8` } });
  };
  const server = createServer(getRequestListener(route, { overrideGlobalObjects: false })).listen(0, '127.0.0.1');
  onTestFinished(() => server.close().closeAllConnections());
  await once(server, 'listening');
  return `http://127.0.0.1:${(server.address() as AddressInfo).port}/`;
}

/** Opens one of the screens of app.ts. */
async function openScreen(context: TestContext, name: keyof typeof screens, api: (request: Request) => unknown) {
  const { code } = await bundle('./hydrate.ts');
  const url = await serve('<main></main><script>const notes = []</script>', `${code}\nwindow.show('${name}');`, api);
  const { page, complaints } = await open(context, url);
  const shows = (selector: string, text: string) => expect.poll(() => page.textContent(selector)).toBe(text);
  return { url, page, complaints, shows };
}

it('renders on a server without sharing views between requests', async () => {
  const initial = { revision: 1, view: { text: 'secret', since: '' }, can: { CLEAR: true } };
  expect(renderToString(app([{ id: '1', user: 'ann', initial }]))).toContain('secret connecting');
  expect(renderToString(app([{ id: '1', user: 'ann' }]))).toContain('loading connecting');
});

it('hydrates 100 hooks in StrictMode on one connection, and follows the id and the user', {
  tags: 'exhaustive',
}, async (context) => {
  const ids = Array.from({ length: 100 }, (_, index) => `${index}`);
  const { api, notes } = await serveNotes(...ids);
  await notes.get('0').send({ type: 'ADD', text: 'a' });
  const props = await Promise.all(ids.map(async (id) => ({ id, user: 'ann', initial: await api.read(id, 'ann') })));
  const html = `<main>${renderToString(app(props))}</main>
    <script>const notes = ${JSON.stringify(props)}</script>`;
  const { code } = await bundle('./hydrate.ts');
  const streams: AbortSignal[] = [];
  let stuck: AbortSignal[] | undefined;
  const route = (request: Request) => {
    const { pathname } = new URL(request.url);
    if (pathname === '/notes/-') streams.push(request.signal);
    if (pathname === '/notes/0' && stuck?.push(request.signal)) return new Promise(() => {});
    return api(request);
  };
  const { page, complaints } = await open(context, await serve(html, code, route));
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

it('keeps typed text through five renewals of tokens that last ten seconds', {
  tags: 'exhaustive',
}, async (context) => {
  const { api, notes, options, clock } = await serveNotes('1');
  // A token is the time of its expiry.
  options.caller.mockImplementation(async ({ headers }) =>
    Number(headers.get('authorization')) > clock.now() ? 'ann' : undefined,
  );
  const streamTokens = new Set<string | null>();
  const { page, complaints, shows } = await openScreen(context, 'Editor', (request) => {
    if (request.url.endsWith('/token')) return new Response(`${clock.now() + 10_000}`);
    if (request.url.endsWith('/-')) streamTokens.add(request.headers.get('authorization'));
    return api(request);
  });
  await shows('p', ' live');
  await page.focus('input');
  for (const renewal of [1, 2, 3, 4, 5]) {
    await page.keyboard.type(`${renewal}`);
    await clock.advance(10_000);
    await notes.get('1').send({ type: 'ADD', text: '+' });
    await shows('p', `${'+'.repeat(renewal)} live`);
    expect(streamTokens.size).toBe(renewal + 1);
  }
  expect(await page.inputValue('input:focus')).toBe('12345');
  await page.locator('input').blur();
  await shows('p', '+++++12345 live');
  expect(complaints).toEqual([]);
});

it('loads nothing while the id is undefined', { tags: 'exhaustive' }, async (context) => {
  const { api, notes } = await serveNotes('1');
  await notes.get('1').send({ type: 'ADD', text: 'a' });
  const requests: Request[] = [];
  const { page, complaints, shows } = await openScreen(context, 'Chooser', (request) => {
    requests.push(request.clone());
    return api(request);
  });
  await shows('button', 'waiting connecting');
  await page.click('button');
  await shows('button', 'a live');
  await page.click('button');
  await shows('button', 'waiting connecting');
  await expect.poll(() => notes.status().pending).toBe(0);
  expect(await Promise.all(requests.map((request) => request.json()))).toEqual([{ deltas: [], ids: ['1'] }]);
  expect(complaints).toEqual([]);
});

it('keeps a list live, loads more, and reads it again after a write', { tags: 'exhaustive' }, async (context) => {
  const { api, notes, clock } = await serveNotes('1', '2', '3', '4');
  const ticking = setInterval(() => void clock.advance(50), 50);
  onTestFinished(() => clearInterval(ticking));
  await notes.get('2').send({ type: 'GIVE', to: 'bob' });
  const { page, complaints, shows } = await openScreen(context, 'List', api);
  await shows('p', '1,3 live');
  await notes.get('3').send({ type: 'ADD', text: 'a' });
  await shows('p', '1,3a live');
  await page.getByText('More').click();
  await shows('p', '1,3a,4 live');
  expect(await page.getByText('More').count()).toBe(0);
  await page.getByText('Create').click();
  await shows('p', '0,1,3a,4 live');
  await notes.get('1').send({ type: 'GIVE', to: 'bob' });
  await shows('p', '0,3a,4 live');
  expect(complaints).toEqual([]);
});

it('reads a list anew only when the content of its parameters changes', { tags: 'exhaustive' }, async (context) => {
  const { api } = await serveNotes('1');
  const requests: Request[] = [];
  const { page, complaints, shows } = await openScreen(
    context,
    'Filter',
    (request) => requests.push(request) && api(request),
  );
  await shows('button', '1 live');
  await page.click('button');
  await shows('button', '0 live');
  expect([requests.length, complaints]).toEqual([2, []]);
});

it('answers the writes of three windows that follow three kinds over HTTP/1.1', {
  tags: 'exhaustive',
}, async (context) => {
  const a = await serveNotes('1');
  const b = await serveNotes('1');
  const c = await serveNotes('1');
  // The path /api/a has the name of its kind twice.
  const api = serveKinds({ a: a.api, b: b.api, c: c.api });
  const streams: AbortSignal[] = [];
  const { url, page, complaints } = await openScreen(context, 'Kinds', (request) => {
    if (request.url.endsWith('/-')) streams.push(request.signal);
    return api(request);
  });
  const others = [await page.context().newPage(), await page.context().newPage()];
  await Promise.all(others.map((other) => other.goto(url)));
  const windows = [page, ...others];
  const texts = async () => (await Promise.all(windows.map((each) => each.locator('button').allTextContents()))).flat();
  await expect.poll(texts).toEqual(Array(9).fill(' live'));
  await expect.poll(() => streams.filter(({ aborted }) => !aborted).length).toBe(3);
  for (const each of windows) for (const button of await each.locator('button').all()) await button.click();
  await expect.poll(texts).toEqual(Array(9).fill('+++ live'));
  expect(complaints).toEqual([]);
});

/** Bundles a block of the manual with some further code, and opens it in a page of `api`. */
async function openBlock(context: TestContext, [file, name]: string[], rest: string, api: Parameters<typeof serve>[2]) {
  const blocks = fencedBlocksOf(await readFile(new URL(`../../../docs/${file}`, import.meta.url), 'utf8'));
  const source = `${blocks.find(({ info }) => info === name)?.text}${rest}`
    .replace(/^import type.*/gm, '')
    .replace('synod/entities/client', '../../src/web/client/index.ts')
    .replace('synod/entities/react', '../../src/web/client/react.ts');
  const manual = {
    name: 'manual',
    resolveId: (id: string) => (id.endsWith('manual.tsx') ? id : null),
    load: (id: string) => (id.endsWith('manual.tsx') ? source : null),
  };
  const { code } = await bundle('./manual.tsx', { plugins: [manual] });
  return open(context, await serve('<main></main>', code, api));
}

it('runs the client of the manual', { tags: 'exhaustive' }, async (context) => {
  const machine = createMachine({
    context: { items: 0 },
    on: { ADD: { actions: assign({ items: ({ event }) => event.count }) } },
  });
  const system = await createSystem({ node: 'a', storage: createMemoryStorage() });
  onTestFinished(() => system.shutdown());
  const api = serveEntities(await entities({ system, name: 'order', machine }), {
    caller: () => 'ann',
    events: { ADD: v.object({ count: v.number() }) },
    view: ({ context }) => context,
    create: { input: () => ({}) },
  });
  const { page, complaints } = await openBlock(context, ['reference/entities-http.md', 'page.ts'], '', api);
  await expect.poll(() => page.title()).toBe('2 items');
  expect(complaints).toEqual([]);
});

it('runs the form, the list and the progress of the manual', { tags: 'exhaustive' }, async (context) => {
  let finish = () => {};
  const ask = fromPromise(({ signal }) => {
    progressOf(signal).append('Green');
    return new Promise<void>((resolve) => (finish = resolve));
  });
  const machine = setup({
    types: { input: {} as { prompt: string }, context: {} as { prompt: string; answer?: string } },
    actors: { ask },
  }).createMachine({
    context: ({ input }) => input,
    invoke: { src: 'ask', onDone: { actions: assign({ answer: 'Green tea.' }) } },
  });
  const system = await createSystem({ node: 'a', storage: createMemoryStorage() });
  onTestFinished(() => system.shutdown());
  const api = serveEntities(await entities({ system, name: 'question', machine }), {
    caller: () => 'ann',
    view: ({ context }) => context,
    create: { schema: v.object({ prompt: v.string() }), input: (body) => body },
    lists: { mine: () => ({}) },
    progress: { ask: () => true },
  });
  const render = `import { createRoot } from 'react-dom/client';
    createRoot(document.querySelector('main')).render(<Questions />);`;
  const { page, complaints } = await openBlock(context, ['book/lists.md', 'questions.tsx'], render, api);
  const rows = () => page.locator('li').allTextContents();
  await page.getByRole('textbox').fill('Drink?');
  await page.getByRole('button', { name: 'Ask' }).click();
  await expect.poll(rows).toEqual(['Drink? Green']);
  finish();
  await expect.poll(rows).toEqual(['Drink? Green tea.']);
  expect(complaints).toEqual([]);
});
