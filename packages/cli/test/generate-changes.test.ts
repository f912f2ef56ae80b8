/** @module-tag slow */

import { spawnSync } from 'node:child_process';
import { appendFile, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { emptyDirectory, MAIN, synod } from '@synod/test-support/command/synod';
import { expect, it } from 'vitest';

it('lists a lost transition in the report, in JSON and in the summary of a job', { timeout: 240_000 }, async () => {
  const cwd = await emptyDirectory();
  const env = { ...process.env, NO_COLOR: '1', NODE_OPTIONS: '', GITHUB_STEP_SUMMARY: join(cwd, 'summary.md') };
  const generate = async (on: object, ...flags: string[]) => {
    await writeFile(join(cwd, 'lamp.json'), JSON.stringify({ initial: 'off', states: { off: { on }, lit: {} } }));
    const args = [MAIN, 'generate', 'lamp.json', '--out', 'lamp.test.js', ...flags];
    return spawnSync(process.execPath, args, { cwd, env, encoding: 'utf8' });
  };
  expect((await generate({ ON: 'lit', '<b>': 'lit' })).stdout).not.toContain('behaviour');

  const checked = await generate({ ON: 'lit' }, '--check', '--json');
  expect(checked.status).toBe(1);
  expect(JSON.parse(checked.stdout).behaviour.changes).toEqual([
    { kind: 'lost', places: ['off → lit on <b>'], detail: '', run: ['start', "send { type: '<b>' }"] },
  ]);
  expect(await readFile(env.GITHUB_STEP_SUMMARY, 'utf8')).toContain('\n      lost: off → lit on <b>\n');

  expect((await generate({ ON: 'lit' })).stdout).toContain('1 change of behaviour:\n  lost: off → lit on <b>\n');
  await appendFile(join(cwd, 'lamp.test.js'), "it('mine', () => {});\n");
  expect((await generate({ ON: 'lit' })).stdout).toContain('Changes of behaviour are unknown');
});

it('--check fails if coverage has fallen or the record is missing, although the tests stay', async () => {
  const directory = await emptyDirectory();
  const out = join(directory, 'lamp.test.js');
  const record = `${out}.synod.json`;
  const machine = join(directory, 'lamp.json');
  await writeFile(
    machine,
    JSON.stringify({ initial: 'off', states: { off: { on: { ON: 'lit' } }, lit: {}, gone: {} } }),
  );
  const generate = (...flags: string[]) => synod('generate', machine, '--out', out, ...flags);
  expect((await generate()).out).toContain(`Commit ${record}`);
  expect((await generate('--check')).code).toBe(0);
  await writeFile(record, (await readFile(record, 'utf8')).replace('"covered": 2', '"covered": 3'));
  expect(await generate('--check')).toMatchObject({
    code: 1,
    out: expect.stringContaining('The coverage of states has fallen from 3/3 to 2/3.'),
  });
  await rm(record);
  expect(await generate('--check')).toMatchObject({ code: 1, out: expect.stringContaining('commit both files') });
  await generate();
  expect((await generate('--check')).code).toBe(0);
});
