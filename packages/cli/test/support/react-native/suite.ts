import { runInContext } from 'node:vm';
import { entities } from '@synod/entities';
import type { createEntityClient } from '@synod/entities/client';
import { serveEntities } from '@synod/entities/http';
import { startInspector } from '@synod/inspector';
import type { SynodInspectorOptions } from '@synod/inspector/xstate';
import { createMemoryStorage, createSystem } from '@synod/runtime';
import { serveHandler } from '@synod/test-support/http-handler';
import { collectRecords, connectPage, httpGet, login } from '@synod/test-support/inspector';
import * as v from 'valibot';
import { expect, it, onTestFinished } from 'vitest';
import { assign, createMachine } from 'xstate';
import { createDevice } from './hermes.ts';
import { createNativeModules } from './native-modules.ts';

type LiveEntity = ReturnType<ReturnType<typeof createEntityClient>['get']>;

/** The global that `app.mjs` defines. */
interface App {
  readonly useEntity: unknown;
  inspect(options?: SynodInspectorOptions): { send(event: object): void; state(): string; stop(): Promise<void> };
  follow(url: string, id: string, user: string): LiveEntity & { reset(): void; stop(): void };
}

function launch(bundle: string) {
  const { context, complaints, call } = createDevice();
  const modules = createNativeModules((event, payload) =>
    call(() => context.__rctDeviceEventEmitter.emit(event, payload)),
  );
  Object.assign(context, { nativeModuleProxy: modules });
  runInContext(bundle, context, { filename: 'index.bundle' });
  return { app: context.app as App, complaints };
}

async function openInspector() {
  const inspector = await startInspector();
  onTestFinished(() => inspector.stop());
  return { inspector, records: await collectRecords(inspector), cart: () => inspector.world.app?.actors['cart@app'] };
}

/** Serves notes to the user `ann`. `detour` may answer in the handler's place. */
async function serveNotes() {
  const system = await createSystem({ node: 'a', storage: createMemoryStorage() });
  onTestFinished(() => system.shutdown());
  const add = assign(({ context, event }) => ({ text: context.text + event.text }));
  const machine = createMachine({ context: { text: '' }, on: { ADD: { actions: add as never } } });
  const notes = await entities({ system, name: 'note', machine, shards: 1 });
  const api = serveEntities(notes, {
    caller: ({ headers }) => headers.get('authorization') === 'ann' && 'ann',
    events: { ADD: v.object({ text: v.string() }) },
    view: ({ context }) => ({ text: context.text }),
    create: { input: () => ({}) },
  });
  const net: { detour?: ((request: Request) => Response | undefined) | undefined } = {};
  const origin = await serveHandler((request) => net.detour?.(request) ?? api(request));
  return { notes, net, url: `${origin}/notes` };
}

const add = (text: string) => ({ type: 'ADD', text });
const shown = (note: LiveEntity) => () => [note.getState().connection, Object(note.getState().snapshot).text];

/** Defines the tests of a bundle of `app.mjs`, which must define React Native's globals first. */
export function testApp(bundled: () => Promise<string>): void {
  it('the inspector records an actor, and leaves the results of its guards as they are', async () => {
    const { inspector, records } = await openInspector();
    const { app, complaints } = launch(await bundled());
    const [url = '', token = ''] = inspector.appUrl.split('?token=');
    const actor = app.inspect({ url, token });
    actor.send({ type: 'PAY' });
    await expect.poll(actor.state).toBe('paid');
    await expect.poll(records).toContainEqual(expect.objectContaining({ state: 'paid' }));
    const [guard] = records().flatMap((record) => ('guards' in record ? record.guards : []));
    expect(guard).toMatchObject({ outcome: true, reads: [{ path: ['context'] }, { path: ['event'] }] });
    expect(guard).not.toHaveProperty('code');
    expect(JSON.stringify(records())).not.toMatch(/hunter2|unreadable|INSPECTION_FAILED/);
    await actor.stop();
    await expect.poll(() => inspector.world.app?.up).toBe(false);
    expect(complaints).toEqual([]);
  });

  it('the inspector sends large values, and takes events from the page', async () => {
    const { inspector, cart } = await openInspector();
    const { app, complaints } = launch(await bundled());
    const actor = app.inspect({ url: inspector.appUrl, acceptEvents: true });
    const rows = () => Object(cart()?.context).rows;
    // The third record travels as a delta.
    for (const text of ['ä'.repeat(20), 'ö'.repeat(20), 'ö'.repeat(20)].map((each, at) => each + (at > 0))) {
      actor.send({ type: 'FILL', text });
      await expect.poll(() => rows()?.[0]).toBe(`${text} 0`);
    }
    const path = `/value?node=app&id=${rows().at(-1).id}`;
    const rest = await httpGet(`http://127.0.0.1:${inspector.port}${path}`, { cookie: await login(inspector) });
    expect(rest.body).toContain('true 149');
    const { socket } = await connectPage(inspector, { faults: true });
    const link = { $: 'url', text: 'https://shop.example/pen' };
    socket.send(JSON.stringify({ type: 'event', id: 1, actor: 'cart@app', event: { type: 'LINK', link } }));
    await expect.poll(() => Object(cart()?.context).link).toEqual(link);
    expect(complaints).toEqual([]);
  });

  it('the inspector warns once if it has no URL or is refused, and the app goes on', async () => {
    const { inspector } = await openInspector();
    const { app, complaints } = launch(await bundled());
    const actors = [app.inspect(), app.inspect(), app.inspect({ url: inspector.publishUrl, token: 'wrong' })];
    for (const actor of actors) actor.send({ type: 'PAY' });
    await expect
      .poll(() => complaints)
      .toEqual([expect.stringContaining('has no url'), expect.stringContaining(`at 127.0.0.1:${inspector.port};`)]);
    expect(actors.map((actor) => actor.state())).toEqual(['paid', 'paid', 'paid']);
  });

  it('the client writes, follows the writes of others, and says when it is not live', async () => {
    const { notes, net, url } = await serveNotes();
    const { app, complaints } = launch(await bundled());
    const id = 'ä/🦊 +=&';
    const note = app.follow(`${url}?v=1`, id, 'ann');
    await note.create(undefined);
    await Promise.all([note.send(add('a')), note.send(add('a'))]);
    await expect.poll(shown(note)).toEqual(['live', 'aa']);
    for (const text of ['aa🦊', 'aa🦊🦊']) {
      await notes.get(id).send(add('🦊'));
      await expect.poll(shown(note)).toEqual(['live', text]);
    }

    const broken = () => new ReadableStream({ pull: (body) => body.error(new Error('reset')) });
    const outages = {
      SERVER_UNREACHABLE: () => new Response(broken()),
      ENTITY_RESPONSE_UNEXPECTED: () => new Response('<h1>nginx</h1>', { status: 502 }),
    };
    for (const [code, detour] of Object.entries(outages)) {
      net.detour = detour;
      note.reset();
      await expect.poll(note.getState).toMatchObject({ connection: 'reconnecting', error: { code } });
    }
    net.detour = undefined;
    await expect.poll(shown(note)).toEqual(['live', 'aa🦊🦊']);
    await notes.get(id).delete();
    await expect.poll(() => note.getState().error?.code).toBe('ENTITY_NOT_FOUND');
    await expect.poll(() => note.getState().connection).toBe('reconnecting');
    expect(app.useEntity).toBeTypeOf('function');
    expect(complaints).toEqual([]);
  });

  it('the client reports a refused stream, a cancelled write and a redirected one', async () => {
    const { notes, net, url } = await serveNotes();
    await notes.get('1').create();
    const { app, complaints } = launch(await bundled());
    const note = app.follow(url, '1', 'ann');
    const stranger = app.follow(url, '1', 'bob');
    await expect.poll(() => stranger.getState().error?.code).toBe('ENTITY_UNAUTHENTICATED');
    const cancelled = note.send(add('a'));
    note.reset();
    await expect(cancelled).rejects.toMatchObject({ message: expect.stringContaining('the user has changed') });
    net.detour = ({ method, url }) => (method === 'POST' && url.endsWith('/1') ? Response.redirect(url) : undefined);
    await expect(note.send(add('b'))).rejects.toMatchObject({ status: 302, definite: false });
    expect(complaints).toEqual([]);
  });
}
