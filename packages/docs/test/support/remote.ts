// Test setups for snippets that refer to remote hosts or programs. They substitute loopback or an in-memory network.

import { createWebSocketInspector } from '@statelyai/inspect';
import type { SystemOptions } from '@synod/runtime';
import { collectRecords } from '@synod/test-support/inspector';
import { startNatsServer } from '@synod/test-support/nats-server';
import { createAuthority } from '@synod/test-support/transport/authority';
import * as v from 'valibot';
import { expect, type TestContext } from 'vitest';
import { createActor, createMachine } from 'xstate';
import type { SnippetHost, SnippetScope } from './evaluate.ts';
import { importInApp } from './project.ts';

const { createSynodInspector } = await importInApp<typeof import('@synod/inspector/xstate')>('synod/inspector/xstate');
const { createKvClient } = await importInApp<typeof import('@synod/kv/client')>('synod/kv/client');
const { swim } = await importInApp<typeof import('@synod/machines/swim')>('synod/machines/swim');
const { defineInterface, serve } = await importInApp<typeof import('@synod/rpc')>('synod/rpc');
const { createMemoryStorage, createWebSocketTransport } =
  await importInApp<typeof import('@synod/runtime')>('synod/runtime');
const { disciplinedClock } = await importInApp<typeof import('@synod/ntp')>('synod/ntp');

const machine = createMachine({ id: 'door' });
const token = 'a token with more than thirty-two characters'.replaceAll(' ', '-');
const withClusterKey = { process: { env: { CLUSTER_KEY: token } } };
const OTHERS = /10\.0\.0\.\d|0\.0\.0\.0|\w+\.example\b/g;

/** Replaces addresses that the example passes on but never connects to. */
function unused(host: SnippetHost): void {
  host.addresses
    .set(/:700\d/g, ':1')
    .set('port: 7000', 'port: 0')
    .set(OTHERS, '127.0.0.1');
}

const inMemory = (host: SnippetHost): SnippetScope => ({ createWebSocketTransport: () => host.network.transport() });

async function inspected(host: SnippetHost): Promise<SnippetScope> {
  const inspector = await host.own.startInspector({});
  host.addresses
    .set('ws://127.0.0.1:7500/publish?token=…', inspector.appUrl)
    .set('ws://127.0.0.1:7500/stately?token=…', inspector.statelyUrl);
  const records = await collectRecords(inspector);
  host.outcome = () => expect(JSON.stringify(records())).toContain('@shop');
  return {
    ...{ createActor, machine, order: machine },
    createSynodInspector: (options: never) => host.withCleanup(createSynodInspector(options), (it) => it.stop()),
    createWebSocketInspector: (options: never) =>
      host.withCleanup(createWebSocketInspector(options), (it) => it.stop()),
  };
}

async function members(host: SnippetHost): Promise<SnippetScope> {
  unused(host);
  for (const [node, peers] of Object.entries({ n2: ['n1', 'n3'], n3: ['n1', 'n2'] }))
    await host.own.createKvNode({ system: await host.system(node), peers });
  return { ...inMemory(host), listen: undefined, storage: createMemoryStorage(), another: await host.system('n4') };
}

async function users(host: SnippetHost): Promise<SnippetScope> {
  unused(host);
  const tls = await (await createAuthority()).issue('n1');
  const node = await host.own.createKvNode({ system: await host.system('n1'), peers: [] });
  return { ...tls, tls, node, token, createKvClient, process: { env: { SHOP_TOKEN: token } } };
}

async function nats(host: SnippetHost, context: TestContext): Promise<SnippetScope> {
  host.addresses.set('tls://nats.example:4222', (await startNatsServer(context)).url);
  return {};
}

async function ntp(host: SnippetHost): Promise<SnippetScope> {
  const startTestClock = async (options: object) =>
    host.withCleanup(await disciplinedClock({ pollMs: 100, ...options }), (clock) => clock.close());
  for (const name of ['10.0.0.1', '10.0.0.2', '10.0.0.3:11123'])
    host.addresses.set(name, `127.0.0.1:${(await startTestClock({ serve: { port: 0 } })).address?.port}`);
  host.addresses.set("host: '0.0.0.0', port: 11123", 'port: 0');
  return { disciplinedClock: (options: object) => startTestClock({ ...options, timeoutMs: 120_000 }) };
}

async function wire(host: SnippetHost): Promise<SnippetScope> {
  const add = { input: v.object({ a: v.number(), b: v.number() }), output: v.number() };
  const server = await serve(defineInterface('calc', { add }), { add: ({ a, b }) => a + b }, { port: 0 });
  host.withCleanup(server, (it) => it.close());
  host.addresses.set('ws://127.0.0.1:7500', server.url);
  host.outcome = () => expect(host.printed).toEqual([{ type: 'Result', activity: 'a', seq: 1, value: 3 }]);
  return { process: { env: { TOKEN: server.token } } };
}

async function transports(host: SnippetHost): Promise<SnippetScope> {
  unused(host);
  const authority = await createAuthority();
  const first = await authority.issue('db1');
  const next = await authority.issue('db1');
  return { ...first, ...withClusterKey, newKey: next.key, newCert: next.cert, token, createWebSocketTransport };
}

async function membership(host: SnippetHost): Promise<SnippetScope> {
  unused(host);
  const seed = { node: 'n1', cluster: 'shop', transport: host.network.transport(), membership: swim() };
  await host.own.createSystem(seed);
  const createSystem = async (options: SystemOptions) => {
    const system = await host.own.createSystem(options);
    await system.spawn('store', machine);
    return system;
  };
  return { ...inMemory(host), ...withClusterKey, swim, createSystem, actor: { address: 'store@n2' } };
}

/** Setup functions, selected by a pattern in the snippet's code. */
export const REMOTE_SETUPS: readonly (readonly [
  RegExp,
  (host: SnippetHost, context: TestContext) => Promise<SnippetScope>,
])[] = [
  [/7500\/(publish|stately)/, inspected],
  [/changeMembers/, members],
  [/kv\.example/, users],
  [/nats\.example/, nats],
  [/disciplinedClock/, ntp],
  [/type: 'Hello'/, wire],
  [/shop\.example|wss:\/\/10\./, transports],
  [/membership: swim/, membership],
];
