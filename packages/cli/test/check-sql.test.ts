/** @module-tag slow */

import { execFile } from 'node:child_process';
import { readFileSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { fromSql } from '@synod/entities';
import { emptyDirectory, synod } from '@synod/test-support/command/synod';
import { type AppOptions, searchMachine } from '@synod/testgen';
import { replayRun } from '@synod/testgen/internal';
import { PlayedMachine } from '@synod/workbench/machine/play';
import { describe, expect, it } from 'vitest';
import { type AnyActorLogic, assign, createMachine, fromPromise } from 'xstate';

type Options = AppOptions<unknown, { taken: number }>;

const sql = fromSql(async () => {});
const promise = fromPromise(async () => {});

const orderWith = (src: AnyActorLogic, reserving: object = {}) =>
  createMachine({
    initial: 'reserving',
    states: {
      reserving: { invoke: { id: 'reserve', src, onDone: 'reserved', onError: 'failed' }, ...reserving },
      reserved: { type: 'final' },
      failed: { type: 'final' },
    },
  });

const options: Options = {
  deploy: [{ entity: 'order', id: '1' }],
  crashes: 0,
  cases: { actors: { reserve: { fail: [] } } },
  shared: { taken: 0 },
  fakes: { reserve: ({ shared }) => ++shared.taken },
  properties: [
    {
      name: 'The stock fits',
      kind: 'always',
      holds: ({ value, shared }) => value === 'reserving' || shared.taken === (value === 'reserved' ? 1 : 0),
    },
  ],
};

function takeAndThrow({ shared }: { shared: { taken: number } }) {
  shared.taken++;
  throw new Error('refused');
}

describe('the check of fromSql', () => {
  it.each<[string, object, Options]>([
    ['crashes', {}, { crashes: 2 }],
    ['a rejection', {}, { cases: {} }],
    ['an error after the change', {}, { fakes: { reserve: takeAndThrow } }],
    ['an event that leaves the state', { on: { CANCEL: 'failed' } }, {}],
    ['a timer that enters the state again', { after: { 10: { target: 'reserving', reenter: true } } }, {}],
  ])('holds across %s, unlike that of fromPromise', async (_, reserving, faults) => {
    const given = { ...options, ...faults, first: true };
    expect(await searchMachine(orderWith(sql, reserving), given)).toMatchObject({ verdict: 'holds' });
    const [failure = expect.unreachable()] = (await searchMachine(orderWith(promise, reserving), given)).failures;
    expect(failure.property).toBe('The stock fits');
    expect(replayRun(orderWith(sql, reserving), failure, given as AppOptions)).toBeUndefined();
  });

  it('gives each result from the shared state at its commit', async () => {
    const { failures } = await searchMachine(orderWith(sql), {
      ...options,
      deploy: ['1', '2'].map((id) => ({ entity: 'order', id })),
      properties: [{ name: 'Takes one', kind: 'always', holds: ({ shared }) => shared.taken < 2 }],
    });
    expect(failures[0]?.story.flat().join('\n')).toMatch(/resolves with 1.*taken = 1.*resolves with 2.*taken = 2/s);
  });

  it('reports a missing onError, although the function cannot throw', async () => {
    expect(await searchMachine(createMachine({ invoke: { src: sql } }))).toMatchObject({ verdict: 'violated' });
  });

  it("fails with other errors than the function's own", async () => {
    class SoldOut extends Error {
      items = ['tea'];
    }
    const src = fromSql(async () => {
      throw new SoldOut();
    });
    const machine = createMachine({
      context: { count: 0 },
      invoke: { src, onError: { actions: assign({ count: ({ event }) => (event.error as SoldOut).items.length }) } },
    });
    expect(await searchMachine(machine)).toMatchObject({ verdict: 'violated' });
  });

  it('refuses a deployment outside an entity', async () => {
    const search = searchMachine(orderWith(sql), { deploy: [{ address: 'order@a', persist: true }] });
    await expect(search).rejects.toThrow('order@a uses fromSql, so deploy it as an entity');
  });
});

describe('a module with fromSql', () => {
  const ORDER = `import { fromSql } from '@synod/entities';
    import { assign, setup } from 'xstate';
    const reserve = fromSql<{ shelf: 'attic' }, { item: string }>(
      async ({ client, input }) => (await client.query('SELECT take($1) AS shelf', [input.item])).rows[0],
    );
    export const order = setup({ actors: { reserve } }).createMachine({
      context: { item: 'tea' },
      on: { CHANGE: { actions: assign({ item: 'cup' }) } },
      initial: 'reserving',
      states: {
        reserving: {
          invoke: {
            src: 'reserve',
            input: ({ context }) => context,
            onDone: { target: 'reserved', actions: assign({ place: ({ event }) => event.output }) },
            onError: 'failed',
          },
        },
        reserved: {},
        failed: {},
      },
    });`;

  async function folderWith(rest = ''): Promise<string> {
    const folder = await emptyDirectory();
    symlinkSync(fileURLToPath(new URL('../../../node_modules', import.meta.url)), join(folder, 'node_modules'));
    writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
    writeFileSync(join(folder, 'order.ts'), ORDER + rest);
    return folder;
  }

  it("gets a warning if a field changes that the app's function reads", async () => {
    const { out } = await synod('check', join(await folderWith(), 'order.ts'));
    expect(out).toContain('its input has changed (context.item)');
  });

  it('gets tests that run without a database, with outputs of its type', async () => {
    const folder = await folderWith();
    const out = join(folder, 'order.test.ts');
    expect(await synod('generate', join(folder, 'order.ts'), '--runner', 'node', '--out', out)).toMatchObject({
      code: 0,
    });
    expect(readFileSync(out, 'utf8')).toContain("shelf: 'attic'");
    const args = ['--import', 'jiti/register', '--test-reporter=tap', out];
    expect((await promisify(execFile)(process.execPath, args, { cwd: folder })).stdout).toMatch(/# pass [1-9]/);
  });

  it.each(['', 'export const check = { shared: { taken: 0 }, fakes: { reserve: ({ shared }) => ++shared.taken } };'])(
    'has the steps of a promise on its page (%#)',
    async (rest) => {
      const machine = await PlayedMachine.load(join(await folderWith(rest), 'order.ts'), () => {});
      expect(machine.view({ steps: [] }).choices.map(({ label, samples }) => [label, samples[0]?.forecast])).toEqual([
        ['reserve resolves', expect.stringContaining('reserved')],
        ['reserve rejects', expect.stringContaining('failed')],
        ['CHANGE', expect.anything()],
      ]);
    },
  );
});
