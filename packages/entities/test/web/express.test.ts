/** @module-tag slow */

import { once } from 'node:events';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { getRequestListener } from '@hono/node-server';
import express from 'express';
import { type Context, Hono } from 'hono';
import { expect, it, onTestFinished, vi } from 'vitest';
import { serveEntities } from '../../src/web/server/index.ts';
import { ADD, messagesOf, requestOf, servedClaims } from './served-claims.ts';

declare global {
  namespace Express {
    interface Request {
      user?: string | undefined;
    }
  }
}

async function claimsInExpress(app = express()) {
  const { api, claims } = await servedClaims();
  // The adapter replaces these globals.
  vi.stubGlobal('Request', Request).stubGlobal('Response', Response);
  onTestFinished(() => void vi.unstubAllGlobals());
  const server = app.all('/api/claims/:id', getRequestListener(api)).use(express.json()).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const base = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const call = (line: string, body?: unknown) =>
    fetch(requestOf('ann', line, body, { 'content-type': 'application/json', origin: base }, base));
  return { call, claims };
}

it('Express serves reads, writes and a stream, whose watch ends with its connection', async () => {
  const { call, claims } = await claimsInExpress();
  expect((await call('PUT a%2Fb')).status).toBe(201);
  const next = messagesOf(await call('POST -', { ids: ['a/b'] }));
  expect((await next()).view).toEqual({ cents: 0 });
  expect((await call('POST a%2Fb', ADD)).status).toBe(200);
  expect((await next()).view).toEqual({ cents: 5 });
  expect(await (await call('GET -?id=a%2Fb')).json()).toMatchObject({ view: { cents: 5 } });
  await next.close();
  await vi.waitFor(() => expect(claims.status().pending).toBe(0), 20_000);
});

it('behind express.json(), each request with a body names the cause of its failure', async () => {
  const { call } = await claimsInExpress(express().use(express.json()));
  for (const [line, body] of Object.entries({ 'POST 1': ADD, 'POST -': { ids: ['1'] }, 'PUT 2': { cents: 1 } }))
    expect(await (await call(line, body)).json(), line).toMatchObject({
      status: 400,
      detail: expect.stringContaining('middleware'),
    });
});

type Claims = Awaited<ReturnType<typeof servedClaims>>['claims'];

/** The routes and options under "Express and other servers" in reference/entities-http.md. */
const WITH_MIDDLEWARE: Record<string, (claims: Claims) => RequestListener> = {
  Hono(claims) {
    const api = serveEntities(claims, {
      caller: (_, c: Context) => c.get('user'),
      events: { RESET: true },
      view: (_, user) => ({ user }),
    });
    const app = new Hono<{ Variables: { user: string | undefined } }>();
    app.use((c, next) => {
      c.set('user', c.req.header('user'));
      return next();
    });
    return getRequestListener(app.all('/api/claims/:id', (c) => api(c.req.raw, c)).fetch);
  },
  Express(claims) {
    const api = serveEntities(claims, {
      caller: (_, req: express.Request) => req.user,
      events: { RESET: true },
      view: (_, user) => ({ user }),
    });
    const app = express().use((req, _, next) => {
      req.user = req.get('user');
      next();
    });
    return app.all('/api/claims/:id', (req, res) => getRequestListener((request) => api(request, req))(req, res));
  },
};

it.each(Object.entries(WITH_MIDDLEWARE))('caller gets the user from the middleware of %s', async (_, listenerOf) => {
  const { claims } = await servedClaims();
  vi.stubGlobal('Request', Request).stubGlobal('Response', Response);
  onTestFinished(() => void vi.unstubAllGlobals());
  const server = createServer(listenerOf(claims)).listen(0, '127.0.0.1');
  await once(server, 'listening');
  onTestFinished(() => server.close().closeAllConnections());
  const base = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const call = (user: string, line: string, body?: unknown) => fetch(requestOf(user, line, body, {}, base));

  expect((await call('', 'GET 1')).status).toBe(401);
  const next = messagesOf(await call('ann', 'POST -', { ids: ['1'] }));
  expect(await next()).toMatchObject({ revision: 1, view: { user: 'ann' } });
  expect(await (await call('bob', 'POST 1', { type: 'RESET' })).json()).toMatchObject({ view: { user: 'bob' } });
  await claims.get('1').send(ADD);
  expect((await next()).view).toEqual({ user: 'ann' });
  await next.close();
});
