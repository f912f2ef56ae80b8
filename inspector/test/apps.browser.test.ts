/** @module-tag exhaustive */

import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { fileURLToPath } from 'node:url';
import { createWebSocketInspector } from '@statelyai/inspect';
import { recordElements, showView, useBrowser } from '@synod/test-support/browser';
import { few } from '@synod/test-support/few';
import { build, type Rolldown } from 'vite';
import { describe, expect, it, type TestContext } from 'vitest';
import { createActor } from 'xstate';
import { type InspectorServer, startInspector } from '../src/index.ts';
import { createSynodInspector } from '../src/record/inspector.ts';
import { shopMachine } from './support/apps.ts';

const open = useBrowser();

async function inspectorFor(context: TestContext) {
  const inspector = await startInspector();
  context.onTestFinished(() => inspector.stop());
  return inspector;
}

function synod({ appUrl: url }: InspectorServer) {
  const inspect = createSynodInspector({ url, name: 'shop' });
  return { inspect, stop: () => inspect.stop() };
}

function stately({ statelyUrl }: InspectorServer) {
  const { inspect, stop } = createWebSocketInspector({ url: `${statelyUrl}&name=shop` });
  return { inspect, stop };
}

describe('the page', () => {
  it.for(
    few([
      { what: 'the real @statelyai/inspect', marked: true },
      { what: 'createSynodInspector', marked: false },
    ]),
  )('shows the charts of a plain XState app with $what, and names its transitions', async ({ marked }, context) => {
    const inspector = await inspectorFor(context);
    const { page, complaints } = await open(context, inspector.newUrl());
    const { inspect, stop } = marked ? stately(inspector) : synod(inspector);
    context.onTestFinished(stop);
    const actor = createActor(shopMachine, { inspect }).start();
    const active = (state: string) => page.locator(`.large[data-node="shop"] [data-state="${state}"].active`);
    await expect.poll(() => active('shop.open').count()).toBe(1);
    const taken = await recordElements(page.locator('body'), '[data-node="shop"] .taken', 'data-refs');
    actor.send({ type: 'ADD', items: 10 });
    actor.send({ type: 'PAY' });
    await expect.poll(() => active('shop.wholesale').count()).toBe(1);
    await expect.poll(() => active('shop.open').count()).toBe(0);
    await expect.poll(() => page.locator('.outcome-card').textContent()).toContain('Moved: open → wholesale');
    await showView(page, 'Records');
    const log = page.locator('.log');
    await expect.poll(() => log.textContent()).toMatch(/shop {2}PAY → wholesale/);
    expect(/PAY → wholesale\s*transition\s*inferred/.test((await log.textContent()) ?? '')).toBe(marked);
    await page.locator('.large .chart > svg').waitFor();
    await expect.poll(taken).toContain('shop.open#PAY[0]');
    expect(complaints).toEqual([]);
  });

  it('sends events to a plain XState app that accepts them, and lists them', async (context) => {
    const inspector = await inspectorFor(context);
    const { page, complaints } = await open(context, inspector.newUrl({ faults: true }));
    const inspect = createSynodInspector({ url: inspector.appUrl, name: 'shop', acceptEvents: true });
    context.onTestFinished(() => inspect.stop());
    createActor(shopMachine, { inspect }).start();
    await page.locator('.page.app').waitFor();
    await showView(page, 'State', 'middle');
    await page.getByRole('combobox', { name: 'Actor', exact: true }).selectOption('shop@shop');
    const form = page.getByRole('form', { name: 'Send an event' });
    const send = async (type: string, data: string) => {
      await form.getByRole('combobox', { name: 'Type' }).fill(type);
      await form.getByRole('textbox', { name: 'Data' }).fill(data);
      await form.getByRole('button', { name: 'Send' }).click();
    };
    await send('ADD', '{ "items": ');
    await expect.poll(() => form.getByRole('alert').textContent()).toContain('JSON');
    await send('ADD', '{ "items": 10 }');
    await send('PAY', '');
    await expect.poll(() => page.locator('.state-words strong').textContent()).toBe('wholesale');
    await showView(page, 'Records');
    const rows = page.locator('.event.receive .event-text');
    await expect
      .poll(() => rows.allTextContents())
      .toEqual([expect.stringContaining('ADD'), expect.stringContaining('PAY')]);
    expect(await page.locator('.status-bar').textContent()).not.toContain('read-only');
    expect(complaints).toEqual([]);
  });

  it('sends no events if it is read-only', async (context) => {
    const inspector = await inspectorFor(context);
    const { page } = await open(context, inspector.newUrl());
    const inspect = createSynodInspector({ url: inspector.appUrl, name: 'shop', acceptEvents: true });
    context.onTestFinished(() => inspect.stop());
    createActor(shopMachine, { inspect }).start();
    await showView(page, 'State', 'middle');
    const form = page.getByRole('form', { name: 'Send an event' });
    await expect.poll(() => form.getByRole('button', { name: 'Send' }).isDisabled()).toBe(true);
    expect(await form.textContent()).toContain('read-only');
  });
});

describe('a browser', () => {
  it('can run an app and an @xstate/inspect receiver that sends events to it', async (context) => {
    const inspector = await inspectorFor(context);
    const code = await bundle();
    const server = createServer((request, response) => {
      const isScript = request.url === '/app.js';
      response.writeHead(200, { 'content-type': isScript ? 'text/javascript' : 'text/html' });
      response.end(
        isScript ? code : '<!doctype html><link rel="icon" href="data:,"><script type="module" src="/app.js"></script>',
      );
    });
    await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve));
    context.onTestFinished(() => void server.close());
    const { port } = server.address() as AddressInfo;
    const query = new URLSearchParams({ app: inspector.appUrl, receiver: inspector.receiverServer });
    const { page, complaints } = await open(context, `http://127.0.0.1:${port}/?${query}`);
    const seen = () => page.evaluate('globalThis.seen()');
    await expect.poll(seen).toMatchObject({
      state: 'open',
      received: expect.arrayContaining([
        'service.register door@tab',
        'service.event door@tab',
        'service.state door@tab',
      ]),
    });
    await expect
      .poll(() => inspector.world.tab?.actors['door@tab'])
      .toMatchObject({
        state: 'open',
        lastTransitions: ['door.closed#OPEN[0]'],
      });
    expect(complaints).toEqual([]);
  });
});

/** Bundles the app for the browser. */
async function bundle(): Promise<string> {
  const built = (await build({
    configFile: false,
    logLevel: 'silent',
    define: { 'process.env.NODE_ENV': '"production"' },
    build: {
      write: false,
      rolldownOptions: { input: fileURLToPath(new URL('support/browser-app.ts', import.meta.url)) },
    },
  })) as Rolldown.RolldownOutput;
  return built.output[0].code;
}
