/** @module-tag slow */

import { readFile, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ROOT, runInCleanShell } from '@synod/test-support/command/packed';
import { emptyDirectory, synod, synodJson } from '@synod/test-support/command/synod';
import { CaseCredentials } from '@synod/testgen/internal';
import { expect, it } from 'vitest';

const MODULE = fileURLToPath(new URL('./fixtures/converted.mjs', import.meta.url));
const SECRET = new RegExp(`SEKRET|${btoa('SEKRET')}`);

it('a saved run has no converted credential and none as a key, and repeats', async () => {
  const file = join(await emptyDirectory(), 'run.json');
  const { out } = await synod('property', MODULE, '--seed', '1', '--no-round-trip', '--save', file);
  const text = await readFile(file, 'utf8');
  expect(text).not.toMatch(SECRET);
  expect(text).toContain('"password":{"$synod":"case","value":[["cases","events","LOGIN","0","account","password"]]}');
  const replayed = await synodJson('replay', file);
  expect(replayed).toMatchObject({ repeats: true });
  expect(JSON.stringify(replayed)).not.toContain('differsAt');
  expect(out).toContain('the state is admin');
});

it('a written test compares only the kind of a converted credential, and passes', async () => {
  const directory = await emptyDirectory();
  await symlink(join(ROOT, 'node_modules'), join(directory, 'node_modules'));
  const generate = ['generate', MODULE, '--out', join(directory, 'converted.test.mjs')];
  await synod(...generate);
  const text = await readFile(join(directory, 'converted.test.mjs'), 'utf8');
  expect(text).not.toMatch(SECRET);
  expect(text).toContain("Authorization: instance('String', {})");
  for (const field of ['user', 'password'])
    expect(text).toContain(`${field}: credential('cases.events.LOGIN.0.account.${field}')`);
  expect((await synod(...generate, '--check')).out).toContain('is up to date');
  await runInCleanShell(directory, process.execPath, 'node_modules/vitest/vitest.mjs', 'run', '--maxWorkers=1');
});

it('a run that needs a converted credential as an input is not saved', () => {
  const steps = [
    { send: { type: 'LOGIN', password: ' SEKRET ' }, context: { password: 'SEKRET' } },
    { done: 'api', output: { echo: 'SEKRET' } },
  ];
  const credentials = new CaseCredentials({ cases: { events: { LOGIN: [{ password: ' SEKRET ' }] } } }, () => steps);
  expect(() => steps.map((step) => credentials.savedStep(step))).toThrow(/output\.echo/);
});
