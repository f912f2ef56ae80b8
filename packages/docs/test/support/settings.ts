// The variables that snippets use without defining them. A page without an entry has those of its folder's readme.
// Most entries are for the pages of the last release.
import { createReadStream } from 'node:fs';
import { join } from 'node:path';
import type { System } from '@synod/runtime';
import * as v from 'valibot';
import { expect } from 'vitest';
import { createMachine } from 'xstate';
import { ROOT } from '../../src/paths.ts';
import type { SnippetHost, SnippetScope } from './evaluate.ts';
import { importInApp } from './project.ts';

const { publishTrace } = await importInApp<typeof import('@synod/inspector/publisher')>('synod/inspector/publisher');
const { createKvClient } = await importInApp<typeof import('@synod/kv/client')>('synod/kv/client');
const { chandyLamport } = await importInApp<typeof import('@synod/machines/chandy-lamport')>(
  'synod/machines/chandy-lamport',
);
const raft = await importInApp<typeof import('@synod/machines/raft')>('synod/machines/raft');
const protocol = await importInApp<typeof import('@synod/protocol')>('synod');
const { connect, defineInterface, serve } = await importInApp<typeof import('@synod/rpc')>('synod/rpc');
const runtime = await importInApp<typeof import('@synod/runtime')>('synod/runtime');
const { linesOf, Recorder } = await importInApp<typeof import('@synod/trace')>('synod/trace');
const { openTrace } = await importInApp<typeof import('@synod/validator')>('synod/validator');

const machine = createMachine({ context: { balance: 0 }, on: { PUSH: {}, Unlock: { actions: () => {} } } });
const counter = { initial: 0, apply: (count: number) => [count + 1, count] as const };
const nothing = () => {};

/** An actor that answers each request. */
const answering = createMachine({
  on: { '*': { actions: protocol.sendToActor(({ event }) => protocol.senderOf(event), { type: 'Done' }) } },
});

/** Starts the other nodes of a cluster. */
async function others(
  host: SnippetHost,
  nodes: string[],
  start: (system: System, peers: string[]) => Promise<unknown>,
) {
  for (const node of nodes.slice(1))
    await start(
      await host.system(node),
      nodes.filter((each) => each !== node),
    );
}

async function orders(host: SnippetHost): Promise<SnippetScope> {
  const { entities } = await importInApp<typeof import('@synod/entities')>('synod/entities');
  return { orders: await entities({ system: await host.system('n1'), name: 'order', machine }) };
}

/** Matches the pages and snippets that need real time, because they wait for sockets or files. */
export const REAL_TIME =
  /^packages\/replicated.*createLmdbStorage|^(inspector|machines\/src|packages\/(entities|kv|nats|ntp|rpc|trace|testgen))\/(?!.*changeMembers)|^README|Broadcast|wss:|nats\.example|disciplinedClock|type: 'Hello'/s;

export const PAGE_SETUPS: Record<string, (host: SnippetHost, code: string) => Promise<SnippetScope> | SnippetScope> = {
  async 'inspector/README.md'(host) {
    const names = 'kill restart pause resume partition heal drop delay duplicate skew clear'.split(' ');
    const recorded = { records: [], about: { file: 'run.json' }, verdict: undefined, verdicts: [], lab: undefined };
    return {
      ...Object.fromEntries(names.map((name) => [name, nothing])),
      ...recorded,
      ...published(host),
      chartOf: protocol.chartOf,
      machine,
      node: 'n1',
      system: await host.system('n1'),
    };
  },
  'inspector/ENTITIES.md': async (host) => ({ system: await host.system('n1') }),
  'machines/README.md': () => ({ rulesFor: protocol.rulesFor }),
  'packages/checker/README.md': async () => ({
    // The tests in machines/ run the full search.
    check: (
      (check) => (model: never, roles: never) =>
        check(model, roles, { maxStates: 200 })
    )((await importInApp<typeof import('@synod/checker')>('synod/checker')).check),
    object: { initial: 0, apply: counter.apply },
    history: [],
    report: nothing,
  }),
  'packages/kv/README.md': store,
  'packages/kv/OBSERVE.md': store,
  'packages/entities/README.md': async (host) => ({ system: await host.system('n1'), chargeCard: async () => {} }),
  'packages/entities/DEPLOY.md': () => ({ machine, store: undefined }),
  'packages/entities/VERSIONS.md': orders,
  'packages/entities/MONEY.md': async (host) => ({
    system: await host.system('n1'),
    bank: { pay: async () => {}, settle: async () => true },
  }),
  'packages/entities/PROGRESS.md': async (host) => ({ system: await host.system('n1'), model: {}, findUser: nothing }),
  'packages/entities/OBSERVE.md': orders,
  async 'packages/kv/TRANSACTIONS.md'(host) {
    const kv = await host.own.createKvNode({ system: await host.system('n1'), peers: [] });
    for (const name of ['ann', 'bob']) await kv.put(`account/${name}`, '100');
    return { kv };
  },
  'packages/protocol/README.md': () => ({ ...protocol, v, machine }),
  'packages/quorum/README.md': () => ({ old: ['a', 'b', 'c'], next: ['b', 'c', 'd'], nodes: ['a', 'b', 'c', 'd'] }),
  async 'packages/replicated/README.md'(host, code) {
    const stateMachine = {
      initial: {},
      apply: (taken: object, { seat, by }: SnippetScope) => [{ ...taken, [`${seat}`]: by }, 'yours'] as const,
    };
    await others(host, ['a', 'b', 'c'], async (system, peers) => {
      await host.own.replicate({ system, peers, stateMachine: stateMachine as never });
      await host.own.coordinate({ system, peers });
    });
    if (code.includes('createSystem')) return { transport: host.network.transport() };
    const system = await host.system('a');
    const cluster = {
      elect: async (...args: [string, never]) =>
        (await host.own.coordinate({ system, peers: ['b', 'c'] })).elect(...args),
    };
    return {
      system,
      cluster,
      schedulerMachine: answering,
      input: {},
      db: { query: async () => ({ rowCount: 1 }) },
      total: 1,
      day: 1,
    };
  },
  async 'packages/rpc/README.md'(host) {
    const bank = defineInterface('bank', { withdraw: { input: v.number(), output: v.number() } });
    const server = host.withCleanup(await serve(bank, { withdraw: (amount) => amount }, { port: 0 }), (it) =>
      it.close(),
    );
    const connected = host.withCleanup(await connect(bank, server.url, { token: server.token }), (it) => it.close());
    // A busy machine may miss the deadline of the example.
    const withdraw = (amount: number, options: object) =>
      connected.call.withdraw(amount, { ...options, timeoutMs: 60_000 });
    const client = { node: connected.node, trace$: connected.trace$, call: { withdraw } };
    return { ...published(host), defineInterface, v, server, client, signal: new AbortController().signal };
  },
  async 'packages/transactions/README.md'(host) {
    const { transactions } = await importInApp<typeof import('@synod/transactions')>('synod/transactions');
    const ledger = { prepare: nothing, commit: nothing, abort: nothing };
    await transactions({ system: await host.system('b'), resources: { ledger } });
    host.outcome = () => expect(host.printed).toEqual(['commit']);
    return { ...ledger, system: await host.system('a') };
  },
  'packages/statechart/README.md': () => ({ machine, input: {} }),
  'packages/trace/README.md': () => ({
    ...{ Recorder, at: 0, from: 'a@n1', to: 'a@n2', message: { type: 'Ping' } },
    ...{ openTrace, linesOf, createReadStream, name: join(ROOT, 'packages/cli/test/fixtures/released/raft.jsonl.gz') },
  }),
  'packages/validator/README.md': async (host) => ({
    system: await host.system('n1'),
    specification: raft.specification,
    report: nothing,
  }),
  'runtime/README.md': actors,
};

const published = (host: SnippetHost) => ({
  publishTrace: (options: never) => host.withCleanup(publishTrace(options), (publisher) => publisher.stop()),
});

async function store(host: SnippetHost, code: string): Promise<SnippetScope> {
  await others(host, ['n1', 'n2', 'n3'], (system, peers) => host.own.createKvNode({ system, peers }));
  const patient = (options: { endpoints: string[] }) => {
    const client = createKvClient({ ...options, timeoutMs: 60_000 });
    const watch = (...args: Parameters<typeof client.watch>) => ({
      subscribe: (next: () => void) =>
        host.withCleanup(client.watch(...args).subscribe(next), (it) => it.unsubscribe()),
    });
    return { put: client.put.bind(client), cas: client.cas.bind(client), watch };
  };
  const node = code.includes('createSystem')
    ? { transport: host.network.transport(), storage: runtime.createMemoryStorage(), directory: undefined }
    : { system: await host.system('n1') };
  return { ...node, peers: ['n2', 'n3'], endpoints: ['http://127.0.0.1:1'], createKvClient: patient };
}

async function actors(host: SnippetHost, code: string): Promise<SnippetScope> {
  const snapshots = () => chandyLamport({ nodes: ['n1', 'n2', 'n3'] });
  const b = await host.system('b');
  for (const name of ['stock', 'checkout']) await b.spawn(name, answering);
  const n2 = await host.system('n2', { snapshots: snapshots() });
  await host.system('n3', { snapshots: snapshots() });
  await n2.spawn('account', machine);
  await n2.spawn('raft', answering);
  const lone = await host.own.createSystem({ node: 'n1', snapshots: chandyLamport({ nodes: ['n1'] }) });
  await lone.spawn('account', machine);
  const snapshot = await host.finish(lone.snapshot());
  return {
    ...{
      encodeSnapshot: runtime.encodeSnapshot,
      decodeSnapshot: runtime.decodeSnapshot,
      createBroadcastTransport: runtime.createBroadcastTransport,
    },
    ...{ node: 'n1', transport: host.network.transport(), storage: runtime.createMemoryStorage(), clock: host.clock },
    ...{
      protocol: raft.protocol,
      input: { peers: [] },
      supervision: undefined,
      mailbox: undefined,
      address: protocol.address,
    },
    ...{
      copyFiles: async () => {},
      backup: createMachine({ initial: 'waiting', states: { waiting: {} } }),
      checkoutMachine: machine,
      account: machine,
      cart: [],
      useSelector: nothing,
    },
    ...{
      actors: Object.values(snapshot.actors),
      messages: snapshot.messages,
      sum: (all: number[]) => all.reduce((a, c) => a + c, 0),
    },
    writeFile: nothing,
    readFile: () => runtime.encodeSnapshot(snapshot),
    system: code.includes('createSystem')
      ? undefined
      : await host.system('a', { storage: runtime.createMemoryStorage() }),
  };
}
