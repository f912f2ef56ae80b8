/** @module-tag slow */

import { specification } from '@synod/machines/two-phase-commit';
import { decodeTrace, encodeTrace, type TraceRecord } from '@synod/protocol';
import { VIEWER_LIMITS } from '@synod/protocol/internal/trace';
import type { System } from '@synod/runtime';
import { Validator } from '@synod/validator/internal';
import { describe, expect, it, onTestFinished } from 'vitest';
import { openShop } from './stuck-shop.ts';

async function open(protocol: Parameters<typeof openShop>[0]) {
  const shop = await openShop(protocol);
  onTestFinished(shop.close);
  return shop;
}

function watch(...nodes: { system: System }[]) {
  const records: TraceRecord[] = [];
  for (const { system } of nodes) system.trace$.subscribe((record) => records.push(record));
  const reports = () =>
    records
      .filter(({ node, type }) => node === 'depot' && type === 'note')
      .map((record) => decodeTrace(encodeTrace(record, VIEWER_LIMITS)))
      .flatMap((record) => (record.type === 'note' && record.inDoubt ? { ...record.inDoubt, text: record.text } : []));
  return { records, reports };
}

describe.each(['two-phase', 'three-phase'] as const)('the trace of %s commit', (protocol) => {
  it('shows a late subscriber a blocked transaction after a restart, until it finishes', async () => {
    const { nodes, time, block, restart } = await open(protocol);
    await block(1);
    await restart('depot');
    const { reports } = watch(nodes.depot);
    await time.advance(0);
    const [first] = reports();
    expect(first?.parts).toMatchObject([{ protocol, resource: 'stock', waitingFor: expect.arrayContaining(['shop']) }]);
    const { since = Number.NaN, state = '' } = first?.parts[0] ?? {};
    expect(first?.now).toBeGreaterThan(since + 3_600_000);
    expect(JSON.stringify(first?.charts)).toContain(`.${state}"`);
    await restart('shop');
    await restart('bank');
    await time.advance(60_000);
    expect(reports().at(-1)).toMatchObject({ parts: [], text: 'depot has no transactions in doubt.' });
    expect(reports().filter(({ parts }) => parts.length === 0)).toHaveLength(1);
  });

  it('shows a failing commit, but no healthy transaction, operation, key or error', async () => {
    const { nodes, time, order } = await open(protocol);
    const { records, reports } = watch(...Object.values(nodes));
    await time.advance(950);
    const results = Promise.all(['failure', 'refusal', 'order'].map((kind) => order('shop', `private ${kind}`)));
    await time.advance(30_000);
    const [failing, refused] = await results;
    expect(refused?.decision).toBe('abort');
    expect(new Set(reports().flatMap(({ parts }) => parts.map(({ id }) => id)))).toEqual(new Set([failing?.id]));
    expect(reports().at(-1)?.parts).toMatchObject([{ decision: 'commit', failing: true }]);
    // Bytes would conceal the word from this search.
    const text = JSON.stringify(records, function (key, value) {
      return this[key] instanceof Uint8Array ? Buffer.from(this[key]).toString() : value;
    });
    expect(text).not.toContain('private');
    const validator = new Validator(specification);
    for (const record of records) validator.next(record);
    expect(validator.verdict()).toMatchObject({ valid: true, summary: { steps: 0, actors: [] } });
  });
});

it('a report lists 100 parts, and counts the others', async () => {
  const { nodes, time, block } = await open('two-phase');
  await block(103);
  const { reports } = watch(nodes.depot);
  await time.advance(0);
  const text = 'depot has 103 transactions in doubt, and waits for shop.';
  expect(reports()).toMatchObject([{ parts: { length: 100 }, charts: { length: 1 }, omitted: 3, text }]);
});

it('reports need one timer while the trace has subscribers, and none otherwise', async () => {
  const { nodes, time, close } = await open('two-phase');
  await time.advance(1_000);
  const idle = time.pending;
  const subscriptions = [1, 2].map(() => nodes.depot.system.trace$.subscribe());
  await time.advance(1_000);
  expect(time.pending).toBe(idle + 1);
  for (const each of subscriptions) each.unsubscribe();
  await time.advance(1_000);
  expect(time.pending).toBe(idle);
  watch(nodes.depot);
  await close();
  expect(time.pending).toBe(0);
});
