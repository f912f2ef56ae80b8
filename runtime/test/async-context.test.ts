/** @module-tag slow */

import { AsyncLocalStorage } from 'node:async_hooks';
import { execFileSync } from 'node:child_process';
import { expect, it, onTestFinished } from 'vitest';
import { assign, createMachine, fromPromise } from 'xstate';
import { createMemoryStorage, createSystem } from '../src/index.ts';

it('a persisted actor sees the AsyncLocalStorage of no caller', async () => {
  const tenant = new AsyncLocalStorage<string>();
  onTestFinished(() => tenant.disable());
  const seen = new Set<string>();
  const look = (place: string) => () => {
    seen.add(`${place}: ${tenant.getStore()}`);
    return {};
  };
  const machine = createMachine({
    context: look('context'),
    initial: 'open',
    states: {
      open: { on: { PAY: { target: 'paying', actions: [assign(look('assign')), look('action')] } } },
      paying: { invoke: { src: fromPromise(async () => look('promise')()), onDone: 'paid' } },
      paid: { after: { 1: { target: 'closed', actions: look('timer') } } },
      closed: {},
    },
  });
  const system = await tenant.run('ann', () => createSystem({ node: 'a', storage: createMemoryStorage() }));
  onTestFinished(() => system.shutdown());
  const order = await tenant.run('bob', () => system.spawn('order', machine, { persist: true }));
  tenant.run('eve', () => order.send({ type: 'PAY' }));
  await expect.poll(() => [...seen].join()).toContain('timer');
  expect([...seen]).toEqual(['context', 'assign', 'action', 'promise', 'timer'].map((each) => `${each}: undefined`));
});

it('the request that first imports Synod leaves nothing behind', () => {
  const program = `
    import { AsyncLocalStorage } from 'node:async_hooks';
    const tenant = new AsyncLocalStorage();
    tenant.enterWith('ann');
    const { withoutAsyncContext } = await import('${new URL('../dist/internal.js', import.meta.url)}');
    console.log(tenant.getStore(), await withoutAsyncContext(async () => (await null, tenant.getStore())));`;
  const output = execFileSync(process.execPath, ['--input-type=module', '-e', program], { encoding: 'utf8' });
  expect(output).toBe('ann undefined\n');
});
