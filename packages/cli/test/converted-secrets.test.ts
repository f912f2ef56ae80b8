/** @module-tag slow */

import { readFile, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ROOT, runInCleanShell } from '@synod/test-support/command/packed';
import { emptyDirectory, replayedFailure, synod } from '@synod/test-support/command/synod';
import { CaseCredentials } from '@synod/testgen/internal';
import { PlayedMachine } from '@synod/workbench/machine/play';
import { expect, it } from 'vitest';

const MODULE = fileURLToPath(new URL('./fixtures/converted.mjs', import.meta.url));
const COPIED = fileURLToPath(new URL('./fixtures/copied.mjs', import.meta.url));
const MADE = fileURLToPath(new URL('./fixtures/made-secrets.mjs', import.meta.url));
const TRIMMED = fileURLToPath(new URL('./fixtures/trimmed.mjs', import.meta.url));
const SECRET = new RegExp(`SEKRET|${btoa('SEKRET')}|${btoa('app:SEKRET').slice(0, 12)}|918273`);

/** Copies modules into a project that can run their tests. */
async function projectWith(modules: Readonly<Record<string, string>>): Promise<string> {
  const directory = await emptyDirectory();
  await symlink(join(ROOT, 'node_modules'), join(directory, 'node_modules'));
  for (const [name, path] of Object.entries(modules)) await writeFile(join(directory, name), await readFile(path));
  return directory;
}

const edit = async (file: string, from: string, to: string) =>
  writeFile(file, (await readFile(file, 'utf8')).replace(from, to));

it('a saved run has no converted credential and none as a key, and repeats', async () => {
  const file = join(await emptyDirectory(), 'run.json');
  const { out } = await synod('property', MODULE, '--seed', '1', '--no-round-trip', '--save', file);
  const text = await readFile(file, 'utf8');
  expect(text).not.toMatch(SECRET);
  expect(text).toContain('"password":{"$synod":"case","value":[["cases","events","LOGIN","0","account","password"]]}');
  const replayed = await replayedFailure(file);
  expect(replayed).toMatchObject({ repeats: true });
  expect(JSON.stringify(replayed)).not.toContain('differsAt');
  expect(out).toContain('the state is admin');
});

it('a replay notices that a converted credential has changed', async () => {
  const directory = await projectWith({ 'a.mjs': MODULE, 'b.mjs': MODULE });
  const file = join(directory, 'run.json');
  await synod('property', join(directory, 'a.mjs'), '--seed', '1', '--no-round-trip', '--save', file);
  await edit(join(directory, 'b.mjs'), 'user=ann', 'user=bob');
  await edit(file, 'a.mjs', 'b.mjs');
  expect((await synod('replay', file, '--json')).out).toContain('differsAt');
});

it('a written test has no converted credential, and fails if one changes', async () => {
  const directory = await projectWith({ 'converted.mjs': MODULE, 'copied.mjs': COPIED });
  let text = '';
  for (const name of ['converted', 'copied']) {
    const generate = ['generate', join(directory, `${name}.mjs`), '--out', join(directory, `${name}.test.mjs`)];
    await synod(...generate);
    text += await readFile(join(directory, `${name}.test.mjs`), 'utf8');
    expect((await synod(...generate, '--check')).out).toContain('is up to date');
  }
  expect(text).not.toMatch(SECRET);
  expect(text).not.toContain('anything');
  expect(text).toContain("path: credential.derived('/reset/(secret)', '");
  expect(text).toContain("code: '' + credential('cases.events.OPEN.0.otp')");
  for (const field of ['user', 'password'])
    expect(text).toContain(`${field}: credential('cases.events.LOGIN.0.account.${field}')`);
  const run = () =>
    runInCleanShell(directory, process.execPath, 'node_modules/vitest/vitest.mjs', 'run', '--maxWorkers=1');
  await run();
  await edit(join(directory, 'converted.mjs'), 'user=ann', 'user=bob');
  await expect(run()).rejects.toThrow(/If a credential of the cases has changed, generate the test again/);
});

it('a report hides the copies of a secret in its steps, as in its evidence', async () => {
  const { out } = await synod('check', COPIED, '--no-save');
  expect(out).not.toMatch(SECRET);
  expect(out).toContain("role = '(secret)'");
  expect(out).toContain('copied → admin');
});

it("the page of a machine hides the copies of a secret in an actor's input", async () => {
  const page = await PlayedMachine.load(COPIED, () => {});
  const first = page.view({ steps: [] });
  const steps = [{ choice: first.choices[0]?.id ?? '', value: first.choices[0]?.samples[0]?.value }];
  const text = JSON.stringify([first, page.view({ steps })]);
  expect(text).toContain('auth = ');
  expect(text).not.toMatch(SECRET);
});

it('a run that needs a secret of the machine as an input is saved, and names the field', () => {
  const steps = [
    { send: { type: 'LOGIN', password: 'SEKRET' }, context: { otp: '555123' } },
    { done: 'api', output: { echo: '555123' } },
  ];
  const credentials = new CaseCredentials({ cases: { events: { LOGIN: [{ password: 'SEKRET' }] } } }, () => steps);
  expect(steps.map((step) => credentials.savedStep(step))[1]).toEqual(steps[1]);
  expect(credentials.inClear(steps)).toEqual(['output.echo']);
});

it('a test that needs a secret of the machine as an input is written, and the command names the field', async () => {
  const { out, err } = await synod('generate', MADE);
  expect(out).toContain("state: 'in'");
  expect(err).toContain('The file has secrets in clear, because the cases lack them: send.otp.');
});

it.each([
  ['an encoded credential', MADE],
  ['a case that contains a secret', TRIMMED],
])('%s is in no test, report or saved run', async (_, module) => {
  const file = join(await emptyDirectory(), 'run.json');
  expect(JSON.stringify(await synod('generate', module))).not.toMatch(SECRET);
  for (const command of [['check'], ['check', '--json'], ['property', '--seed', '1', '--no-round-trip']]) {
    expect(JSON.stringify(await synod(...command, module, '--save', file))).not.toMatch(SECRET);
    expect(await readFile(file, 'utf8')).not.toMatch(SECRET);
    expect(await replayedFailure(file)).toMatchObject({ repeats: true });
  }
});

it('the command names the secret fields that a test copies from --from', async () => {
  const file = join(await emptyDirectory(), 'from.json');
  await writeFile(file, JSON.stringify({ state: 'typed', context: { password: 'of-the-snapshot' } }));
  const { out, err } = await synod('generate', TRIMMED, '--from', file);
  expect(out).toContain('of-the-snapshot');
  expect(err).toMatch(/The file has secrets in clear, because the cases lack them: \S*context\.password\./);
});
