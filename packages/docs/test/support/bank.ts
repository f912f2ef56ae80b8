// Runs the bank of the page "Commit in two databases" on free ports and temporary PostgreSQL servers.
import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { freeLoopbackPort, type PostgresServer } from '@synod/cluster/postgres';
import type { Transactions } from '@synod/transactions';
import pg from 'pg';
import { expect, onTestFailed, onTestFinished } from 'vitest';
import { snippets } from '../../src/snippets.ts';
import { appForCommands } from './project.ts';
import { shell } from './shell.ts';

export const GUIDE = 'packages/docs/book/transactions.md';

export const SIDES = ['a', 'b'] as const;
export type Side = (typeof SIDES)[number];
export type Servers = Record<Side, PostgresServer>;
export type Bank = Awaited<ReturnType<typeof openBank>>;

interface Order {
  readonly from: string;
  readonly to: string;
  readonly cents: number;
}

const PORTS = /\b(76|85|86)0[012]\b/g;

/** Runs one statement. Each call connects again, because the server may have restarted. */
export async function sql({ url }: PostgresServer, text: string, ...values: unknown[]) {
  const client = new pg.Client(url);
  await client.connect();
  return (await client.query(text, values).finally(() => client.end())).rows;
}

/** The guide's blocks, with these servers and free ports in place of its own. */
export async function localGuide({ a, b }: Servers) {
  const original = snippets([GUIDE]);
  const documented = [...new Set(original.flatMap(({ text }) => text.match(PORTS) ?? []))];
  const free = new Set<number>();
  while (free.size < documented.length) free.add(await freeLoopbackPort());
  const portFor = (port: string) => String([...free][documented.indexOf(port)]);
  return original.map((block) => ({
    ...block,
    text: block.text
      .replace(PORTS, portFor)
      .replaceAll('postgres://localhost:5441/postgres', a.url)
      .replaceAll('postgres://localhost:5442/postgres', b.url),
  }));
}

/**
 * Creates the guide's files and tables. With a protocol, the bank's processes are services, and otherwise equal
 * instances.
 */
export async function openBank(servers: Servers, protocol?: string) {
  const folder = await appForCommands(await localGuide(servers));
  for (const side of SIDES) await sql(servers[side], await readFile(join(folder, 'schema.sql'), 'utf8'));
  const started: { node: string; port: number; running: ReturnType<typeof shell> }[] = [];
  const latest = (node: string) => started.findLast((each) => each.node === node) ?? expect.fail(`${node} never ran`);
  let isOver = false;
  onTestFinished(() => {
    isOver = true;
  });
  onTestFailed(() => {
    for (const { node, running } of started) process.stderr.write(`== ${node}\n${running.output.slice(-3_000)}`);
  });
  const bank = {
    folder,
    /** The transfers by key, each with the decision that its client got. */
    told: new Map<string, Order & { decision: string }>(),
    output: () => started.map(({ running }) => running.output).join(''),
    async start(node: string) {
      const port = await freeLoopbackPort();
      const program = protocol ? `service.ts ${node} ${port} ${protocol}` : `bank.ts ${port}`;
      const running = shell(folder, `exec jiti ${program}`);
      started.push({ node, port, running });
      expect(await running.shows(/is ready/), running.output).toBe(true);
    },
    signal(node: string, signal: NodeJS.Signals) {
      process.kill(Number(readFileSync(join(folder, `${latest(node).port}.pid`), 'utf8')), signal);
    },
    async kill(node: string) {
      bank.signal(node, 'SIGKILL');
      await latest(node).running.status;
    },
    fetch: (node: string, path: string, init?: RequestInit) =>
      fetch(`http://127.0.0.1:${latest(node).port}${path}`, init),
    inDoubt: async (node: string) =>
      (await (await bank.fetch(node, '/in-doubt')).json()) as ReturnType<Transactions['inDoubt']>,
    /** Sends one request, and returns its answer, if any. A key must always get the same decision. */
    async request(key: string, order: Order, node: string) {
      const answer = await bank
        .fetch(node, `/transfers/${key}`, { method: 'PUT', body: JSON.stringify(order) })
        .then((response) => response.json() as ReturnType<Transactions['run']>)
        .catch(() => undefined);
      if (!answer) return undefined;
      expect(answer.decision, key).toBe(bank.told.get(key)?.decision ?? answer.decision);
      bank.told.set(key, { ...order, decision: answer.decision });
      return answer;
    },
    /** Repeats a request on the nodes of `via` in turn, until one answers. */
    async transfer(key: string, order: Order, via: string[]) {
      for (let attempt = 0; !isOver; attempt++) {
        const answer = await bank.request(key, order, via[attempt % via.length] as string);
        if (answer) return answer.decision;
        await setTimeout(100);
      }
      return undefined;
    },
  };
  return bank;
}
