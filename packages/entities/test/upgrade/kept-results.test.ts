/** @module-tag exhaustive */
/** @module-tag upgrade */

import { needsBuildOf, releasesFrom } from '@synod/test-support/old-build';
import { expect, it } from 'vitest';
import type { AnyStateMachine } from 'xstate';
import { shardOfRow } from '../../src/values/ids.ts';
import { range } from '../instances.ts';
import { type Build, loadOldBuild, NEW_BUILD } from './builds.ts';
import { createDeployment, listedIds, SHARDS } from './deployment.ts';

/** An entity is parked after about 40 seconds of restarts. */
const PATIENCE = { timeout: 120_000, interval: 500 };

const OPTIONS = { ...needsBuildOf('0.6.0'), timeout: 240_000 };

it('a host of 0.6.0 takes a kept output, and leaves a kept error to a new host', OPTIONS, async () => {
  const old = await loadOldBuild(releasesFrom('0.6.0')[0]);
  const { start } = await createDeployment('custom', old);
  const calls: string[] = [];
  let hasBug = true;
  const invoiceOf = ({ xstate }: Build): AnyStateMachine => {
    const charge = xstate.fromPromise(async ({ input }: { input: string }) => {
      calls.push(input);
      if (input.startsWith('bad')) throw new Error(input);
      return input;
    });
    const actions = xstate.assign(({ event }) =>
      hasBug ? JSON.parse('') : { result: event.output ?? event.error.message },
    );
    const onDone = { target: 'paid', actions };
    const onError = { target: 'failed', actions };
    const invoke = { src: 'charge', input: ({ context }: { context: { id: string } }) => context.id, onDone, onError };
    return xstate.setup({ actors: { charge } }).createMachine({
      context: ({ input }: { input: string }) => ({ id: input }),
      initial: 'charging',
      states: { charging: { invoke }, paid: {}, failed: {} },
    } as never) as never;
  };
  const good = range(20).map((at) => `good${at}`);
  const bad = range(20).map((at) => `bad${at}`);
  const a = await (await start('a', NEW_BUILD)).open('invoice', invoiceOf(NEW_BUILD));
  for (const id of [...good, ...bad]) await a.get(id).create(id);
  await expect.poll(() => listedIds(a.list({ status: 'parked' })), PATIENCE).toHaveLength(40);
  calls.length = 0;

  const b = await (await start('b', old)).open('invoice', invoiceOf(old));
  const isOnB = (id: string) => {
    const { members, shards } = a.status().ownership;
    return shards[shardOfRow(id, SHARDS)]?.owner === members.find(({ node }) => node === 'b')?.id;
  };
  await expect.poll(() => b.status().shards > 0 && good.some(isOnB) && bad.some(isOnB), PATIENCE).toBe(true);
  const output = good.find(isOnB) as string;
  const error = bad.find(isOnB) as string;
  await expect(a.get(output).resume({ discardResults: true, timeoutMs: 2_000 })).rejects.toThrow(
    'would ignore discardResults',
  );
  await expect(b.get(error).resume()).rejects.toMatchObject({ code: 'ENTITY_UNREADABLE' });

  // The old host fails on the output again, and stores the row with that failure.
  const failuresOf = async () => (await b.get(output).getSnapshot())?.waiting.promises[0]?.failures ?? 0;
  const before = await failuresOf();
  await b.get(output).resume();
  await expect.poll(failuresOf, PATIENCE).toBeGreaterThan(before);
  hasBug = false;
  for (const id of good) await b.get(id).resume();
  await expect.poll(() => listedIds(b.list({ state: 'paid' })), PATIENCE).toHaveLength(20);

  await b.close();
  for (const id of bad) await a.get(id).resume();
  await expect.poll(() => listedIds(a.list({ state: 'failed' })), PATIENCE).toHaveLength(20);
  for (const id of [...good, ...bad]) expect((await a.get(id).getSnapshot())?.context).toEqual({ id, result: id });
  expect(calls).toEqual([]);
});
