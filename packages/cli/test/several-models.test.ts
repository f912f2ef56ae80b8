/** @module-tag slow */

import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { emptyDirectory, synod } from '@synod/test-support/command/synod';
import { expect, it } from 'vitest';

const FIXTURE = fileURLToPath(new URL('fixtures/several-models.mjs', import.meta.url));
const VIOLATES = [{ nodes: 3, distinct: 2, depth: 2, violates: ['Shut'] }];

async function moduleWith(...args: unknown[]): Promise<string> {
  const file = join(await emptyDirectory(), 'door.mjs');
  const call = `specificationWith(...${JSON.stringify(args)})`;
  await writeFile(file, `import { specificationWith } from '${FIXTURE}'; export const specification = ${call};`);
  return file;
}

it.each([
  ['check', '--model', []],
  ['sim', '--simulation', ['--seed', '1', '--seconds', '1', '--faults', 'none', '--no-save']],
])('synod %s runs all of a protocol, unless %s names one', async (command, flag, flags) => {
  expect(await synod(command, FIXTURE, ...flags)).toMatchObject({ code: 1, out: expect.stringContaining('2 of 2') });
  expect((await synod(command, FIXTURE, flag, 'calm', ...flags)).code).toBe(0);
});

it('judges each model by what it expects', async () => {
  const expected = await moduleWith(VIOLATES);
  expect((await synod('check', expected)).code).toBe(0);
  expect((await synod('check', expected, '--model', 'rough')).code).toBe(1);
  expect(await synod('check', await moduleWith(VIOLATES, 'knock'))).toMatchObject({
    code: 1,
    out: expect.stringContaining('is expected to violate Shut, but does not'),
  });
});

it.each([
  ['check', [], 'no rule is broken, but 2 warnings need a look (2 of 2 models).'],
  [
    'sim',
    ['--seed', '1', '--seconds', '1', '--faults', 'none'],
    'passed, but 2 warnings need a look (2 of 2 simulations).',
  ],
])('the last line of synod %s counts the warnings of all that has run', async (command, flags, text) => {
  const { code, out } = await synod(command, await moduleWith([], 'peek', 'shut', [], 'peek'), ...flags);
  expect([code, out.trimEnd().split('\n').at(-1)]).toEqual([0, `Verdict: ${text}`]);
});

it('names the models of a built-in protocol that it has not run', async () => {
  expect((await synod('check', '2pc', '--max-states', '1')).err).toMatch(/^Not run: .*blocking/m);
});

it('replays a counterexample with status 1 until the model is fixed', async () => {
  const file = join(await emptyDirectory(), 'found.json');
  await synod('check', FIXTURE, '--save', file);
  expect((await synod('replay', file, '--module', FIXTURE)).code).toBe(1);
  expect((await synod('replay', file, '--module', await moduleWith([], 'knock'))).code).toBe(0);
});

it('replays a counterexample with status 0 if its steps repeat and keep the corrected rule', async () => {
  const file = join(await emptyDirectory(), 'found.json');
  await synod('check', FIXTURE, '--save', file);
  expect((await synod('replay', file, '--module', await moduleWith([], 'push', 'lenient'))).code).toBe(0);
});

const SIM = ['sim', '--simulation', 'calm', '--seconds', '1', '--faults', 'none', '--no-save'];

it.each([
  ['misspelt', 'field:context.isOpne', ['check']],
  ['misspelt step', 'field:context.isOpne', [...SIM, '--seed', '1']],
  ['unreached', 'unused:Opens', [...SIM, '--seeds', '1..2', '--workers', '1']],
])(
  'the verdict on a rule that is %s is unknown, unless %s is accepted',
  async (rule, name, [command = '', ...flags]) => {
    const run = async (accept: string[]) => synod(command, await moduleWith([], 'knock', rule, accept), ...flags);
    expect(await run([])).toMatchObject({ code: 3, out: expect.stringContaining(`accept: ['${name}']`) });
    expect((await run([name])).code).toBe(0);
  },
);
