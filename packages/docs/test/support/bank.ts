// Runs the bank of the guide "Commit in two databases" on free ports and temporary PostgreSQL servers.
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

export const GUIDE = 'packages/docs/guides/two-databases.md';

export const SIDES = ['a', 'b'] as const;
export type Side = (typeof SIDES)[number];
export type Servers = Record<Side, PostgresServer>;
export type Bank = Awaited<ReturnType<typeof startBank>>;
type NodeName = Side | 'teller';

const HTTP_PORTS = { teller: '8600', a: '8601', b: '8602' };
const PORTS = /\b[78]60[012]\b/g;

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
  const blocks = original.map((block) => ({
    ...block,
    text: block.text
      .replace(PORTS, portFor)
      .replaceAll('postgres://localhost:5441/postgres', a.url)
      .replaceAll('postgres://localhost:5442/postgres', b.url),
  }));
  return { blocks, urlOf: (node: NodeName) => `http://127.0.0.1:${portFor(HTTP_PORTS[node])}` };
}

/** Creates the guide's tables, and starts its three nodes. */
export async function startBank(servers: Servers, protocol: string) {
  const { blocks, urlOf } = await localGuide(servers);
  const folder = await appForCommands(blocks);
  for (const side of SIDES) await sql(servers[side], await readFile(join(folder, 'schema.sql'), 'utf8'));
  const started: { node: NodeName; running: ReturnType<typeof shell> }[] = [];
  let isOver = false;
  onTestFinished(() => {
    isOver = true;
  });
  onTestFailed(() => {
    for (const { node, running } of started) process.stderr.write(`== ${node}\n${running.output.slice(-3_000)}`);
  });
  const bank = {
    /** The transfers by key, each with the decision that its client got. */
    told: new Map<string, { from: string; to: string; cents: number; decision: string }>(),
    async start(node: NodeName) {
      const running = shell(folder, `exec jiti bank.ts ${node} ${protocol}`);
      started.push({ node, running });
      expect(await running.shows(/is ready/), running.output).toBe(true);
    },
    async kill(node: NodeName) {
      process.kill(Number(await readFile(join(folder, `${node}.pid`), 'utf8')), 'SIGKILL');
      await started.findLast((each) => each.node === node)?.running.status;
    },
    inDoubt: async (node: NodeName) =>
      (await (await fetch(`${urlOf(node)}/in-doubt`)).json()) as ReturnType<Transactions['inDoubt']>,
    /** Repeats a request on the nodes of `via` in turn, until one answers. A key must always get the same decision. */
    async transfer(key: string, order: { from: string; to: string; cents: number }, via: NodeName[] = ['teller']) {
      for (let attempt = 0; !isOver; attempt++) {
        const url = `${urlOf(via[attempt % via.length] ?? 'teller')}/transfers/${key}`;
        const decision = await fetch(url, { method: 'PUT', body: JSON.stringify(order) })
          .then(async (response) => ((await response.json()) as { decision: string }).decision)
          .catch(() => setTimeout(100));
        if (!decision) continue;
        expect(decision, key).toBe(bank.told.get(key)?.decision ?? decision);
        bank.told.set(key, { ...order, decision });
        return decision;
      }
      return undefined;
    },
  };
  await Promise.all([bank.start('a'), bank.start('b'), bank.start('teller')]);
  return bank;
}
