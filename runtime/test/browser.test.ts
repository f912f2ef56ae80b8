/** @module-tag exhaustive */

import { randomUUID } from 'node:crypto';
import { fileURLToPath } from 'node:url';
import { gzipSync } from 'node:zlib';
import { address } from '@synod/protocol';
import { PAGE_TIMEOUT_MS, useBrowser } from '@synod/test-support/browser';
import { bundleForBrowser, serveBundle } from '@synod/test-support/bundle';
import { beforeAll, describe, expect, it, onTestFinished, vi } from 'vitest';
import type { assign as Assign, createMachine as CreateMachine } from 'xstate';
import type * as Runtime from '../src/browser.ts';
import { createSystem, createWebSocketTransport } from '../src/index.ts';
import { counter } from './support.ts';

/** The globals that `page/main.ts` defines. */
declare const runtime: typeof Runtime;
declare const assign: typeof Assign;
declare const createMachine: typeof CreateMachine;

/** The limit includes XState. It is generous, because it only has to catch a large module that got in by mistake. */
const LARGEST_KB = 160;

/** A busy machine stalls a page for seconds. That must end no connection: messages would be lost with it. */
const PATIENT = { heartbeatMs: PAGE_TIMEOUT_MS, handshakeMs: PAGE_TIMEOUT_MS };

const open = useBrowser();
let warnings: string[] = [];
let code = '';

beforeAll(async () => {
  // With Vitest's value, Vite would bundle the development build of XState, which no app ships.
  vi.stubEnv('NODE_ENV', 'production');
  const input = fileURLToPath(new URL('page/main.ts', import.meta.url));
  ({ code, warnings } = await bundleForBrowser(input).finally(vi.unstubAllEnvs));
});

it('a bundle for browsers has no code for Node, causes no warnings, and is small', () => {
  expect(warnings).toEqual([]);
  expect(code.match(/["'`]node:|__vite-browser-external|require\(/g)).toBeNull();
  expect(gzipSync(code).length / 1000).toBeLessThan(LARGEST_KB);
});

describe('a page', () => {
  it('exchanges messages with a node, and continues after an outage', async (context) => {
    const origin = await serveBundle(code);
    const token = randomUUID();
    const start = async (port: number) => {
      const options = { cluster: 'test', listen: { port }, allowedOrigins: [origin], tokens: { [token]: 'page' } };
      const transport = createWebSocketTransport({ ...options, ...PATIENT });
      const system = await createSystem({ node: 'server', transport, rules: { page: ['counter'] } });
      onTestFinished(() => system.shutdown());
      await system.spawn('counter', counter);
      return { system, transport };
    };
    const first = await start(0);
    const { page } = await open(context, origin);
    const add = () =>
      page.evaluate(async (timeoutMs) => {
        const { system } = globalThis as unknown as { system: Runtime.System };
        system.send('counter@server' as never, { type: 'Add', amount: 2 } as never);
        return system.ask('counter@server' as never, { type: 'Read' } as never, { timeoutMs });
      }, PAGE_TIMEOUT_MS);
    await page.evaluate(
      async ([url, token, patient]) => {
        const transport = runtime.createWebSocketTransport({
          cluster: 'test',
          peers: { server: url },
          token,
          ...patient,
        });
        const system = await runtime.createSystem({ node: 'page', transport });
        const machine = createMachine({
          context: { heard: 0 },
          on: { Hello: { actions: assign({ heard: ({ context }) => context.heard + 1 }) } },
        });
        Object.assign(globalThis, { system, actor: await system.spawn('listener', machine) });
      },
      [first.transport.url, token, PATIENT] as const,
    );
    const heard = () => page.evaluate(() => (globalThis as unknown as { actor: Runtime.Actor }).actor.getSnapshot());
    expect(await add()).toEqual({ type: 'Total', total: 2 });
    first.system.send(address('listener', 'page'), { type: 'Hello' });
    await expect.poll(heard).toMatchObject({ context: { heard: 1 } });

    await first.system.shutdown();
    const second = await start(first.transport.port);
    await expect.poll(() => second.transport.stats().connections).toBe(1);
    expect(await add()).toEqual({ type: 'Total', total: 2 });
    second.system.send(address('listener', 'page'), { type: 'Hello' });
    await expect.poll(heard).toMatchObject({ context: { heard: 2 } });
  });

  it('is told that another tab uses its token, takes over from that tab, and stays out once revoked', async (context) => {
    const origin = await serveBundle(code);
    const token = randomUUID();
    const tokens: Record<string, string> = { [token]: 'page' };
    const transport = createWebSocketTransport({ cluster: 'test', allowedOrigins: [origin], tokens, ...PATIENT });
    const system = await createSystem({ node: 'server', transport, rules: { page: ['counter'] }, log: false });
    onTestFinished(() => system.shutdown());
    await system.spawn('counter', counter);
    const { page: second } = await open(context, origin);
    const first = await second.context().newPage();
    await first.goto(origin);
    type Tab = { system: Runtime.System; logged: string[] };
    const join = (tab: typeof first) =>
      tab.evaluate(
        async (options) => {
          const logged: string[] = [];
          const transport = runtime.createWebSocketTransport(options);
          const system = await runtime.createSystem({ node: 'page', transport, log: ({ code }) => logged.push(code) });
          Object.assign(globalThis, { system, logged });
        },
        { cluster: 'test', peers: { server: transport.url }, token, ...PATIENT },
      );
    const read = (tab: typeof first) =>
      tab.evaluate(
        (timeoutMs) =>
          (globalThis as unknown as Tab).system
            .ask('counter@server' as never, { type: 'Read' } as never, { timeoutMs })
            .then(
              () => 'answered',
              ({ code, message }) => `${code}: ${message}`,
            ),
        PAGE_TIMEOUT_MS,
      );
    await join(first);
    expect(await read(first)).toBe('answered');
    await join(second);
    expect(await read(second)).toMatch(/^TOKEN_IN_USE: Another tab/);
    expect(await read(first)).toBe('answered');
    await first.close();
    await expect.poll(() => read(second)).toBe('answered');

    delete tokens[token];
    transport.disconnect('page');
    await expect
      .poll(() => second.evaluate(() => (globalThis as unknown as Tab).logged))
      .toEqual(expect.arrayContaining(['TOKEN_IN_USE', 'HANDSHAKE_TOKEN']));
    expect(transport.stats().connections).toBe(0);
  });

  it('discovers other tabs, refuses a duplicate node name, and notices when a tab closes', async (context) => {
    const { page } = await open(context, await serveBundle(code));
    const other = await page.context().newPage();
    await other.goto(page.url());
    const join = (tab: typeof page, node: string) =>
      tab.evaluate(async (node) => {
        const transport = runtime.createBroadcastTransport({ cluster: 'test' });
        const peers: string[][] = [];
        transport.peers$.subscribe((names) => void peers.push([...names]));
        Object.assign(globalThis, { peers });
        await runtime.createSystem({ node, transport });
      }, node);
    const seen = (tab: typeof page) =>
      tab.evaluate(() => (globalThis as unknown as { peers: string[][] }).peers.at(-1));
    await join(page, 'a');
    // A node waits 100 ms for objections, too short on a busy machine. With a stopped clock, it waits indefinitely.
    const claimed = other.evaluate(async () => {
      const transport = runtime.createBroadcastTransport({ cluster: 'test', clock: runtime.createVirtualClock() });
      await runtime.createSystem({ node: 'a', transport });
    });
    await expect(claimed).rejects.toThrow('Another tab has a node named a');
    await join(other, 'b');
    await expect.poll(() => seen(page)).toEqual(['b']);
    await expect.poll(() => seen(other)).toEqual(['a']);
    await other.reload();
    await expect.poll(() => seen(page)).toEqual([]);
    await join(other, 'b');
    await expect.poll(() => seen(page)).toEqual(['b']);
    await other.close();
    await expect.poll(() => seen(page)).toEqual([]);
  });
});
