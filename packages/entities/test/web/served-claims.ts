import { once } from 'node:events';
import type { Server } from 'node:http';
import type { AddressInfo } from 'node:net';
import { serve } from '@hono/node-server';
import { createSystem, createVirtualClock, type LogEntry } from '@synod/runtime';
import { Hono } from 'hono';
import * as v from 'valibot';
import { onTestFinished } from 'vitest';
import { assign, setup } from 'xstate';
import { callerOf, type Entities, entities } from '../../src/index.ts';
import { serveEntities } from '../../src/web/server/index.ts';
import type { ServeOptions } from '../../src/web/server/types.ts';

type User = { id: string; role: string };

export const claimMachine = setup({
  types: {
    input: {} as { owner: string },
    context: {} as { owner: string; cents: number; note: string },
    events: {} as { type: 'ADD'; cents: number } | { type: 'APPROVE' | 'LEAVE' | 'BREAK' | 'RESET' },
  },
  guards: { secretRule: ({ event }) => callerOf<User>(event)?.role === 'manager' },
}).createMachine({
  id: 'claim',
  context: ({ input }) => ({ ...input, cents: 0, note: 'secret' }),
  initial: 'open',
  states: { open: { on: { APPROVE: { guard: 'secretRule', target: 'approved' } } }, approved: { type: 'final' } },
  on: {
    ADD: { actions: assign({ cents: ({ context, event }) => context.cents + event.cents }) },
    LEAVE: { actions: assign({ owner: '' }) },
    RESET: { actions: assign({ cents: 0 }) },
    BREAK: { actions: assign(throwSecret) },
  },
});

export function throwSecret(): never {
  throw new Error('secret');
}

export const ADD = { type: 'ADD', cents: 5 } as const;

export function claimsApi(claims: Entities<typeof claimMachine>, options: Partial<ServeOptions> = {}) {
  const roles = new Map(Object.entries({ ann: 'clerk', bob: 'clerk', meg: 'manager' }));
  const api = serveEntities(claims, {
    caller: (request) => {
      const id = request.headers.get('user') ?? '';
      const role = roles.get(id);
      return role ? { id, role } : undefined;
    },
    events: { ADD: v.object({ cents: v.number() }), APPROVE: true, LEAVE: true, BREAK: true },
    view: ({ context }, user) =>
      user.id === context.owner || user.role === 'manager' ? { cents: context.cents } : undefined,
    create: { input: (_, user) => (user.role === 'clerk' ? { owner: user.id } : undefined) },
    ...(options as object),
  });
  return { api, roles };
}

export const requestOf = (user: string, line: string, body?: unknown, headers = {}, base = 'http://127.0.0.1') =>
  new Request(`${base}/api/claims/${line.split(' ')[1]}`, {
    method: line.split(' ')[0] as string,
    headers: { user, ...headers },
    body: typeof body === 'string' ? body : (JSON.stringify(body) ?? null),
  });

/** Returns a function that reads a stream's next message, or undefined at its end. */
export function messagesOf({ body }: Response) {
  // Node cancels a body that nobody has begun to read, once its response is garbage.
  const chunks = body?.values() ?? [];
  async function* read() {
    let rest = '';
    for await (const chunk of chunks) {
      const events = (rest + Buffer.from(chunk)).split('\n\n');
      rest = events.pop() ?? '';
      for (const event of events) if (!event.startsWith(':')) yield JSON.parse(event.slice('data: '.length));
    }
  }
  const messages = read();
  return Object.assign(async () => (await messages.next()).value, { close: () => messages.return() });
}

/** Serves Ann's claim "1" through Hono, on a virtual clock. */
export async function servedClaims(options: Partial<ServeOptions> = {}) {
  const clock = createVirtualClock();
  const logs = [] as LogEntry[];
  const system = await createSystem({ node: 'a', clock, log: (entry) => logs.push(entry) });
  const claims = await entities({ system, name: 'claim', machine: claimMachine, shards: 2 });
  await claims.get('1').create({ owner: 'ann' });
  const { api, roles } = claimsApi(claims, options);
  const app = new Hono().all('/api/claims/:id', (c) => api(c.req.raw));
  const server = serve({ fetch: app.fetch, port: 0, hostname: '127.0.0.1', overrideGlobalObjects: false }) as Server;
  await once(server, 'listening');
  onTestFinished(async () => {
    await system.shutdown();
    server.close().closeAllConnections();
  });
  const base = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const call = async (user: string, line: string, body?: unknown, headers = {}) => {
    const response = await fetch(requestOf(user, line, body, headers, base));
    return { ...JSON.parse((await response.text()) || '{}'), status: response.status };
  };
  const watch = async (user: string, ...ids: string[]) =>
    messagesOf(await fetch(requestOf(user, 'POST -', { ids }, {}, base)));
  return { api, base, call, claims, clock, logs, roles, system, watch };
}
