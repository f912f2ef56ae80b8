/** @module-tag slow */

import { expect, test } from 'vitest';
import type { EntityStore, EntityTable, StorePart } from '../../src/contract/store.ts';
import { runningGroups } from '../../src/stores/replicated/transfer.ts';
import { DETAILS, entityWrite, historyOf, historyRows, partsIn, SHARDS, streamOf } from './support.ts';
import { VirtualNodes } from './virtual-nodes.ts';

const NAMES = ['invoice', 'order'];

class Nodes extends VirtualNodes {
  readonly #tables = new Map<string, EntityTable>();
  table = (node: string, name = 'order') => this.#tables.get(node + name) as EntityTable;
  #store = (node: string) => this.store(node) as unknown as Required<EntityStore>;
  dump = (node: string) => this.settle(partsIn(this.#store(node).dump(this.node(node).system)));
  restore = (node: string, parts: StorePart[]) =>
    this.settle(this.#store(node).restore(this.node(node).system, streamOf(parts)));

  async openTables(nodes = 'abc'): Promise<void> {
    for (const node of nodes)
      for (const name of NAMES)
        this.#tables.set(
          node + name,
          await this.settle(this.store(node).open({ system: this.node(node).system, name, shards: SHARDS })),
        );
  }
}

async function threeNodes(): Promise<Nodes> {
  const nodes = new Nodes();
  await nodes.boot('abc', 'abc');
  await nodes.openTables();
  const write = entityWrite('x', { details: DETAILS, history: { put: historyRows(1, 3) } });
  for (const name of NAMES) await nodes.settle(nodes.table('a', name).commit([write]));
  return nodes;
}

const revisionsIn = (parts: readonly StorePart[], id: string) =>
  parts.flatMap((part) => (part.type === 'rows' ? (part.rows.find((row) => row.id === id)?.revision ?? 0) : []));

test('a dump under load shows one moment of all groups, also on a node with a slow disk', async () => {
  const nodes = await threeNodes();
  const exporter = [...'abc'].find((node) =>
    NAMES.every((name) => nodes.store(node).status()[name]?.role !== 'leader'),
  ) as string;
  const writers = [...'abc'.replace(exporter, '')];
  nodes.node(exporter).storage.setFaults({ syncMs: [1, 30] });
  let isWriting = true;
  let longestMs = 0;
  const writing = writers.map(async (node) => {
    for (let revision = 1; isWriting; revision++)
      for (const name of NAMES) {
        const start = nodes.clock.now();
        await nodes.table(node, name).commit([entityWrite(node, { revision })]);
        longestMs = Math.max(longestMs, nodes.clock.now() - start);
      }
  });
  for (let round = 1; round <= 4; round++) {
    await nodes.clock.advance(30);
    const parts = await nodes.dump(exporter);
    for (const node of writers) {
      const [invoice = 0, order = 0] = revisionsIn(parts, node);
      expect(order).toBeGreaterThanOrEqual(round);
      expect([order, order + 1]).toContain(invoice);
    }
  }
  isWriting = false;
  await nodes.settle(Promise.all(writing));
  expect(longestMs).toBeLessThan(500);
});

test('the pause of an exporter that has died ends after a second', async () => {
  const nodes = await threeNodes();
  const leader = nodes.store('a').status().order?.leader as string;
  const exporter = leader === 'a' ? 'b' : 'a';
  await nodes.settle(runningGroups(nodes.node(exporter).system).get('order')?.setPause(true) ?? expect.fail());
  await nodes.kill(exporter);
  const secondsFor = async (id: string) => {
    const start = nodes.clock.now();
    await nodes.settle(nodes.table(leader).commit([entityWrite(id)]));
    return Math.round((nodes.clock.now() - start) / 1_000);
  };
  expect([await secondsFor('y'), await secondsFor('z')]).toEqual([1, 0]);
});

test('a name that is not open is dumped, unless it runs on another node', async () => {
  const nodes = await threeNodes();
  const parts = await nodes.dump('a');
  await nodes.settle(nodes.table('a').close());
  await expect(nodes.dump('a')).rejects.toThrow('"order" is open on b, but not on a');
  for (const node of 'bc') await nodes.settle(nodes.table(node).close());
  expect(await nodes.dump('a')).toEqual(parts);
  expect(nodes.log).toContain('a ENTITY_REPLICA_BEHIND');
});

test('a dump fails if other nodes run a name that this member has never opened', async () => {
  const nodes = await threeNodes();
  await nodes.open('abc', 'refund');
  await nodes.create('b', '1', 'refund');
  await nodes.wipe('a');
  await nodes.boot('a', 'abc');
  await nodes.openTables('a');
  await nodes.clock.advance(3_000);
  await expect(nodes.dump('a')).rejects.toThrow('"refund" is open on b, but not on a');
  await nodes.open('a', 'refund');
  await nodes.kill('c');
  expect(await nodes.dump('a')).toContainEqual(expect.objectContaining({ type: 'table', name: 'refund' }));
});

test('the other nodes copy an import with its details and history', async () => {
  const nodes = await threeNodes();
  const parts = await nodes.dump('a');
  await expect(nodes.restore('b', parts)).rejects.toMatchObject({ code: 'ENTITY_STORE_NOT_EMPTY' });
  await nodes.wipe('abc');
  await nodes.boot('abc', 'abc');
  await nodes.restore('a', parts);
  await nodes.openTables();
  await nodes.until(() => NAMES.every((name) => nodes.voters('a', name) === 'abc'));
  await nodes.clock.advance(500);
  await nodes.kill('a');
  expect(await nodes.dump('b')).toEqual(parts);
  expect(await nodes.settle(historyOf(nodes.table('c'), 'x'))).toEqual(historyRows(1, 3));
});
