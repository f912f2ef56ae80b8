/** @module-tag exhaustive */

import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { createServer } from 'node:http';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { serveControl } from '@synod/cluster/launcher/control';
import { createKvNode, createKvServer } from '@synod/kv';
import { defineInterface, serve } from '@synod/rpc';
import { createMemoryStorage, createSystem, type WebSocketTransportOptions } from '@synod/runtime';
import { packValue } from '@synod/runtime/internal/wire';
import { startNginx } from '@synod/test-support/nginx';
import { createAuthority } from '@synod/test-support/transport/authority';
import { afterTest, rawFrame, startNode } from '@synod/test-support/transport/support';
import { createServer as createViteServer } from 'vite';
import { describe, expect, it, type TestContext } from 'vitest';
import { WebSocket } from 'ws';
import { type InspectorServer, startInspector } from '../src/index.ts';
import { synod } from '../src/vite/plugin.ts';

// Tries every listener of Synod with each kind of credential and origin, directly and behind nginx.

const TOKEN = randomUUID();
const SHOP = 'https://shop.example';
const authority = await createAuthority();

const manual = readFileSync(new URL('../../packages/docs/book/network.md', import.meta.url), 'utf8');
const UPGRADE = 'proxy_http_version 1.1; proxy_set_header Upgrade $http_upgrade; proxy_set_header Connection upgrade;';
const ROUTES = {
  directly: undefined,
  "behind the manual's nginx": /proxy_pass .*;([^}]+)}/.exec(manual)?.[1] ?? 'missing',
  // Requests seem to come from this machine: from loopback, with the server's own name as Host.
  'behind an nginx that adds no header': UPGRADE,
};

type Headers = Record<string, string>;

interface Listener {
  readonly url: string;
  readonly token?: string;
  /** The origins with which the right credential is admitted. `own` is the origin that the server takes for its own. */
  readonly origins: readonly ('none' | 'own' | 'shop' | 'foreign')[];
  admits(base: string, headers: Headers, token: string | undefined): Promise<boolean>;
}

const ANY = ['none', 'own', 'shop', 'foreign'] as const;
const bearer = (token: string | undefined): Headers => (token ? { authorization: `Bearer ${token}` } : {});

async function answers(url: string, headers: Headers): Promise<boolean> {
  const response = await fetch(url, { headers });
  await response.arrayBuffer();
  expect([200, 401, 403]).toContain(response.status);
  return response.ok;
}

/** Whether a WebSocket opens and, if there is a greeting, gets a welcome. */
function opens(url: string, headers: Headers, greeting?: Uint8Array): Promise<boolean> {
  const socket = new WebSocket(url, { headers, ca: authority.ca });
  let isAdmitted = false;
  const admitted = () => {
    isAdmitted = true;
    socket.close();
  };
  socket.on('open', () => (greeting ? socket.send(greeting) : admitted()));
  socket.on('message', (data) => /welcome/i.test(String(data)) && admitted());
  return new Promise((resolve, reject) => {
    socket.on('error', (error) => /response: 40[13]$/.test(error.message) || reject(error));
    socket.on('close', () => resolve(isAdmitted));
  });
}

async function transport(options: Partial<WebSocketTransportOptions> = {}): Promise<Listener> {
  const node = await startNode('n1', { allowedOrigins: [SHOP], tokens: { [TOKEN]: 'visitor' }, ...options });
  return {
    url: node.transport.url,
    origins: ['none', 'shop'],
    admits(base, headers, token) {
      node.transport.disconnect('visitor');
      return opens(
        `${base}/synod`,
        headers,
        rawFrame({ kind: 'hello', node: 'visitor', cluster: 'test', release: '0.9.0', ...(token && { token }) }),
      );
    },
  };
}

async function rpc(host = '127.0.0.1'): Promise<Listener> {
  const server = await serve(defineInterface('empty', {}), {}, { host, port: 0, token: TOKEN, allowedOrigins: [SHOP] });
  afterTest(() => server.close());
  return {
    url: server.url as string,
    origins: ['none', 'shop'],
    admits: (base, headers, token) =>
      opens(base, headers, packValue({ type: 'Hello', version: 1, interface: 'empty', ...(token && { token }) })),
  };
}

async function store(host?: string): Promise<Listener> {
  const system = await createSystem({ node: 'n1', log: false, storage: createMemoryStorage() });
  afterTest(() => system.shutdown());
  const node = await createKvNode({ system, peers: [] });
  const server = createKvServer({
    node,
    log: false,
    ...(host ? { host, trustedNetwork: true } : { users: { shop: { tokens: [TOKEN], read: [''] } } }),
  });
  afterTest(() => server.stop());
  await server.start();
  return {
    url: server.url,
    origins: ['none', 'own'],
    admits: (base, headers, token) => answers(`${base}/v1/status`, { ...headers, ...bearer(token) }),
  };
}

async function inspector(host = '127.0.0.1'): Promise<InspectorServer> {
  const server = await startInspector({ host, publisherToken: TOKEN, appToken: TOKEN, receiverToken: TOKEN });
  afterTest(() => server.stop());
  return server;
}

const inspectorSocket = async (path: string, host?: string): Promise<Listener> => ({
  url: (await inspector(host)).publishUrl,
  origins: ANY,
  admits: (base, headers, token) => opens(`${base}${path}${token ? `?token=${token}` : ''}`, headers),
});

/** The credential of the inspector's page is the cookie that it got for a single-use token. */
async function inspectorSession(
  path: string,
  request: typeof answers,
  origins: Listener['origins'],
): Promise<Listener> {
  const server = await inspector();
  return {
    url: server.publishUrl,
    origins,
    async admits(base, headers, token) {
      const redeemed = await fetch(`${base}/${new URL(server.newUrl()).search}`, { redirect: 'manual' });
      const [name, session] = (redeemed.headers.get('set-cookie') ?? '').split(/[=;]/);
      return request(base + path, {
        ...headers,
        ...(token && { cookie: `${name}=${token === TOKEN ? session : token}` }),
      });
    },
  };
}

const LISTENERS: Record<string, () => Promise<Listener>> = {
  'the transport': transport,
  'the transport with a function tokens': () =>
    transport({ tokens: async (token) => (token === TOKEN ? 'visitor' : undefined) }),
  'the transport with trust': async () => transport({ trust: await authority.issue('n1') }),
  "the transport in the app's server": async () => {
    const server = createServer().listen(0, '127.0.0.1');
    afterTest(() => server.close());
    await once(server, 'listening');
    return transport({ server });
  },
  'an RPC server': rpc,
  'the store': store,
  'the launcher': async () => {
    const { url, token, close } = await serveControl({ cluster: { info: [] } } as never);
    afterTest(close);
    return {
      url,
      token,
      origins: ANY,
      admits: (base, headers, shown) => answers(`${base}/nodes`, { ...headers, ...bearer(shown) }),
    };
  },
  'the inspector for publishers': async () => ({
    url: (await inspector()).publishUrl,
    origins: ['none'],
    admits: (base, headers, token) => opens(`${base}/publish`, { ...headers, ...bearer(token) }),
  }),
  'the inspector for apps': () => inspectorSocket('/publish'),
  "the inspector for Stately's clients": () => inspectorSocket('/stately'),
  'the inspector for receivers': () => inspectorSocket('/xstate-inspect'),
  "the inspector's page": () => inspectorSession('/', answers, ANY),
  "the inspector's records": () => inspectorSession('/watch', opens, ['own']),
};

const httpOrigin = (url: string) => new URL(url).origin.replace(/^ws/, 'http');

/** Returns the pairs of credential and origin that a listener admits. */
async function admittedBy(
  listener: Omit<Listener, 'origins'>,
  context: TestContext,
  proxy?: string,
): Promise<string[]> {
  const direct = httpOrigin(listener.url);
  const base =
    proxy === undefined
      ? direct
      : `http://${await startNginx(context, `proxy_pass ${direct}; proxy_ssl_protocols TLSv1.3; ${proxy}`)}`;
  const origins = {
    none: undefined,
    own: proxy?.includes(' Host ') ? base : direct,
    shop: SHOP,
    foreign: 'https://other.example',
  };
  const admitted = [];
  for (const [credential, token] of Object.entries({
    right: listener.token ?? TOKEN,
    wrong: randomUUID(),
    missing: undefined,
  }))
    for (const [name, origin] of Object.entries(origins))
      if (await listener.admits(base, origin ? { origin } : {}, token)) admitted.push(`${credential} ${name}`);
  return admitted;
}

describe.each(Object.entries(LISTENERS))('%s', (_, start) => {
  it.for(Object.entries(ROUTES))('admits only the right credential, %s', async ([, proxy], context) => {
    const listener = await start();
    expect(await admittedBy(listener, context, proxy)).toEqual(listener.origins.map((origin) => `right ${origin}`));
  });
});

it.each([
  ['an RPC server', rpc],
  ['the store', store],
  ['the inspector', (host: string) => inspectorSocket('/publish', host)],
])('%s at 0.0.0.0 has a URL with an address at which it answers', async (_, start) => {
  const { url, admits } = await start('0.0.0.0');
  expect(new URL(url).hostname).not.toBe('0.0.0.0');
  expect(await admits(httpOrigin(url), {}, TOKEN)).toBe(true);
});

describe('the Vite plugin, which has no credential,', () => {
  async function startVite(path: string): Promise<Omit<Listener, 'origins'>> {
    const root = mkdtempSync(join(tmpdir(), 'synod-vite-'));
    afterTest(() => rmSync(root, { recursive: true, force: true }));
    const http = createServer((request, response) => vite.middlewares(request, response));
    const vite = await createViteServer({
      root,
      configFile: false,
      logLevel: 'silent',
      plugins: [synod()],
      server: { middlewareMode: true, hmr: { server: http } },
    });
    afterTest(() => vite.close().then(() => http.close().closeAllConnections()));
    await once(http.listen(0, '127.0.0.1'), 'listening');
    const url = `http://127.0.0.1:${(http.address() as { port: number }).port}`;
    expect(await answers(`${url}/__synod/`, {})).toBe(true);
    return {
      url,
      admits: (base, headers, token) =>
        (path === '/' ? answers : opens)(`${base}/__synod${path}`, { ...headers, ...bearer(token) }),
    };
  }

  it.for([
    ['/', ['none', 'own']],
    ['/publish', ['none', 'own']],
    ['/watch', ['own']],
  ] as const)('serves %s directly to the origins %j, and to nobody behind nginx', async ([path, origins], context) => {
    const vite = await startVite(path);
    const local = ['right', 'wrong', 'missing'].flatMap((credential) =>
      origins.map((origin) => `${credential} ${origin}`),
    );
    expect(await admittedBy(vite, context)).toEqual(local);
    const marked = ['X-Real-IP $remote_addr', 'X-Forwarded-Proto $scheme'].map(
      (header) => `${UPGRADE} proxy_set_header ${header};`,
    );
    // A WebSocket through a proxy that adds no header looks exactly like a local one. SECURITY.md states that limit.
    for (const proxy of ['', ROUTES["behind the manual's nginx"], ...marked, ...(path === '/' ? [UPGRADE] : [])])
      expect(await admittedBy(vite, context, proxy), proxy).toEqual([]);
  });
});
