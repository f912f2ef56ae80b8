/** @module-tag slow */

import { spawnSync } from 'node:child_process';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { emptyDirectory } from '@synod/test-support/command/synod';
import { expectValidMetrics, lacksPromtool } from '@synod/test-support/promtool';
import { expect, it } from 'vitest';
import { fromPromise, setup } from 'xstate';
import type { EntitiesOptions } from '../src/index.ts';
import { observeEntities } from '../src/observe/index.ts';
import { TestInstances } from './instances.ts';

const MINUTE = 60_000;

const actors = { charge: fromPromise(() => Promise.reject(new Error('the bank is down'))) };
const machine = setup({ actors }).createMachine({
  id: 'order',
  initial: 'cart',
  states: {
    cart: { on: { PAY: 'paying', HOLD: 'held', POLL: 'polling' } },
    paying: { invoke: { src: 'charge' } },
    held: { after: { [MINUTE]: 'cart' } },
    polling: { invoke: { src: 'charge', onError: 'pausing' } },
    pausing: { after: { 20000: 'polling' } },
  },
});

interface Situation {
  /** The event for an order, and the options of the host that takes it. */
  readonly event: string;
  readonly first?: Partial<EntitiesOptions>;
  readonly firstRunsMs?: number;
  /** The options of the two instances that replace that host. */
  readonly later?: Partial<EntitiesOptions>;
  readonly isStoreDown?: boolean;
  /** Adds another app, which reports only for two minutes. */
  readonly hasDeadApp?: boolean;
}

const RETRIES = { actors: { charge: { attempts: 1_000, retryAfterMs: () => 5 * MINUTE } } };

/** The series of two instances for promtool. Counters go on rising as they did in the first ten minutes. */
async function seriesOf({ event, first, firstRunsMs = 0, later, isStoreDown }: Situation) {
  const t = new TestInstances();
  const order = (await t.open('first', machine, { leaseMs: MINUTE, ...first })).get('1');
  await t.settle(order.create().then(() => order.send({ type: event })));
  await t.clock.advance(firstRunsMs);
  await t.shutdown('first');
  const observers = [];
  for (const node of ['a', 'b'])
    observers.push(observeEntities(await t.open(node, machine, { leaseMs: MINUTE, ...later })));
  await t.clock.advance(10 * MINUTE);
  if (isStoreDown) t.storeFault = () => 'refused';
  const texts = await t.settle(Promise.all(observers.map(({ metrics }) => metrics())));
  expectValidMetrics(texts[0] as string);
  return texts.flatMap((text, instance) =>
    Array.from(text.matchAll(/^(\w+)\{(.*)\} (\S+)$/gm), ([, name = '', labels, value]) => ({
      series: `${name}{${labels},instance="${instance}"}`,
      values: name.endsWith('_total') ? `0+${Number(value) / 10}x30` : `${value}+0x30`,
    })),
  );
}

it.skipIf(lacksPromtool).for<[string, Record<string, number>, Situation | undefined]>([
  ['a healthy app', {}, { event: 'HOLD' }],
  ['a parked entity', { EntitiesParked: 1 }, { event: 'PAY', firstRunsMs: 10 * MINUTE }],
  ['a rollback', { EntitiesStranded: 1 }, { event: 'HOLD', first: { version: 2 } }],
  ['a call that is retried', { EntitiesRetrying: 1 }, { event: 'PAY', first: RETRIES, later: RETRIES }],
  ['timers without a host', { EntitiesOverdue: 1 }, { event: 'HOLD', later: { host: false } }],
  ['a call that a timer repeats', { EntitiesRetrying: 1, EntityCallsFailing: 1 }, { event: 'POLL' }],
  ['a store that does not answer', { EntitiesUnknown: 2 }, { event: 'HOLD', isStoreDown: true }],
  ['one of two apps that is down', { EntityMetricsAbsent: 1 }, { event: 'HOLD', hasDeadApp: true }],
  ['an app that is down', { EntityMetricsAbsent: 1 }, undefined],
])("with %s, the book's rules raise %o", async ([, alerts, situation]) => {
  const folder = await emptyDirectory();
  const page = await readFile(new URL('../../docs/book/monitor-entities.md', import.meta.url), 'utf8');
  const [, rules = ''] = /```yaml alerts\n(.*?)```/s.exec(page) ?? [];
  const firing = {
    expr: 'count by (alertname) (ALERTS{alertstate="firing"})',
    eval_time: '20m',
    exp_samples: Object.entries(alerts).map(([name, value]) => ({ labels: `{alertname="${name}"}`, value })),
  };
  const test = { interval: '1m', input_series: situation ? await seriesOf(situation) : [], promql_expr_test: [firing] };
  if (situation?.hasDeadApp)
    test.input_series.push({ series: 'synod_entities_summary_up{name="other"}', values: '1 1 stale' });
  await writeFile(join(folder, 'rules.yml'), rules);
  await writeFile(join(folder, 'test.yml'), JSON.stringify({ rule_files: ['rules.yml'], tests: [test] }));
  const { status, stdout, stderr } = spawnSync('promtool', ['test', 'rules', 'test.yml'], { cwd: folder });
  expect(status, `${stdout}${stderr}`).toBe(0);
});
