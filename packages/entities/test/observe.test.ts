/** @module-tag slow */

import { context, propagation, SpanStatusCode, trace } from '@opentelemetry/api';
import { InMemorySpanExporter, NodeTracerProvider, SimpleSpanProcessor } from '@opentelemetry/sdk-trace-node';
import { expect, it, onTestFinished, vi } from 'vitest';
import type { EntityTable } from '../src/index.ts';
import { type EntitiesObserver, observeEntities } from '../src/observe/index.ts';
import { TestInstances } from './instances.ts';
import { journalMachine, orderMachine } from './machines.ts';

/** The samples, with keys such as `requests_total{order,send,ok}`. */
async function samplesOf(observer: EntitiesObserver): Promise<Record<string, number>> {
  const lines = [...(await observer.metrics()).matchAll(/^synod_entities_(\S+) (\S+)$/gm)];
  return Object.fromEntries(lines.map(([, key = '', value]) => [key.replace(/\w+=|"/g, ''), Number(value)]));
}

it('counts requests, commits and undelivered messages by name, until it is stopped', async () => {
  const test = new TestInstances();
  const orders = await test.open('a', orderMachine);
  const journals = await test.open('a', journalMachine);
  const observer = observeEntities(orders, journals);
  await test.until(() => orders.status().shards === 16);
  await test.settle(Promise.all(['1', '2'].map((id) => orders.get(id).create({ items: [] }))));
  await test.settle(Promise.allSettled(['1', 'none'].map((id) => orders.get(id).send({ type: 'THROW' }))));
  await test.settle(journals.get('1').create());
  await test.settle(journals.get('1').send({ type: 'FORWARD', note: '', to: 'none' }));
  await test.clock.advance(100);
  observer.stop();
  await test.settle(orders.get('3').create({ items: [] }));
  expect(await samplesOf(observer)).toMatchObject({
    'requests_total{order,create,ok}': 2,
    'requests_total{order,send,refused}': 1,
    'requests_total{order,send,not_found}': 1,
    'requests_total{order,send,timeout}': 0,
    'requests_total{journal,message,not_found}': 1,
    'request_duration_seconds_count{order,send}': 2,
    'commit_rows_sum{order}': 2,
    'undelivered_total{journal}': 1,
    'active{order}': 3,
    'shards{order}': 16,
    'pending_requests{order}': 0,
  });
});

it('counts fenced writes, hanging store calls and parked entities', async () => {
  const test = new TestInstances();
  const old = await test.open('a', orderMachine);
  await test.settle(old.get('old').create({ items: [] }));
  await test.shutdown('a');
  const orders = await test.open('b', orderMachine, {
    version: 2,
    migrate: { 1: { context: () => expect.fail('planted') } },
  });
  const observer = observeEntities(orders);
  await test.settle(orders.get('old').getSnapshot());
  vi.spyOn(test.tables.get('order') as EntityTable, 'commit')
    .mockResolvedValueOnce(['new'])
    .mockReturnValueOnce(new Promise(() => {}));
  await test.settle(orders.get('new').create({ items: [] }));
  const samples = await samplesOf(observer);
  expect(samples).toMatchObject({
    'parked_total{order}': 1,
    'fenced_writes_total{order}': 1,
    'store_calls_total{order,commit,error}': 1,
  });
  expect(samples['store_calls_total{order,updateOwnership,ok}']).toBeGreaterThan(0);
  expect(samples['request_duration_seconds_sum{order,create}']).toBeCloseTo(5, 0);
});

it('rejects arguments that are not entities or are already observed', async () => {
  const orders = await new TestInstances().open('a', orderMachine);
  expect(() => observeEntities()).toThrow('at least one');
  expect(() => observeEntities(Promise.resolve(orders) as never)).toThrow('awaited');
  expect(() => observeEntities(orders, orders)).toThrow('only once');
  observeEntities(orders).stop();
  observeEntities(orders);
  expect(() => observeEntities(orders)).toThrow('only once');
});

it("a caller's trace includes the commit, whether the owner is local or remote", async () => {
  const exporter = new InMemorySpanExporter();
  new NodeTracerProvider({ spanProcessors: [new SimpleSpanProcessor(exporter)] }).register();
  onTestFinished(() => {
    for (const api of [trace, context, propagation]) api.disable();
  });
  const test = new TestInstances();
  const a = await test.open('a', orderMachine);
  const b = await test.open('b', orderMachine);
  for (const each of [a, b]) observeEntities(each);
  await test.clock.advance(10_000);
  await test.settle(a.get('private').create({ items: [] }));
  const owner = a.status().active ? 'a' : 'b';
  exporter.reset();
  const sends = [a, a, b].map((orders, at) =>
    trace.getTracer('app').startActiveSpan(`http${at}`, (span) =>
      orders
        .get('private')
        .send({ type: 'ADD', item: 'private' })
        .finally(() => span.end()),
    ),
  );
  await test.settle(Promise.all(sends));
  const spans = exporter.getFinishedSpans();
  const pathTo = ({ name, attributes, parentSpanContext }: (typeof spans)[number]): string => {
    const parent = spans.find((span) => span.spanContext().spanId === parentSpanContext?.spanId);
    return parent ? `${pathTo(parent)} > ${name} ${attributes['synod.node']}` : name;
  };
  for (const [at, node] of ['a', 'a', 'b'].entries())
    expect(spans.map(pathTo)).toContain(`http${at} > send order ${node} > step order ${owner} > commit order ${owner}`);
  expect(JSON.stringify(spans.map(({ attributes }) => attributes))).not.toContain('private');

  await expect(test.settle(b.get('private').send({ type: 'THROW' }))).rejects.toThrow('planted');
  expect(exporter.getFinishedSpans().at(-1)).toMatchObject({
    status: { code: SpanStatusCode.ERROR },
    attributes: { 'synod.event': 'THROW', 'synod.outcome': 'refused' },
  });
});
