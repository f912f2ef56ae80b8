/** @module-tag slow */

import { readFileSync } from 'node:fs';
import { readdir, readFile, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ROOT, runInCleanShell } from '@synod/test-support/command/packed';
import { emptyDirectory, replayedFailure, synod } from '@synod/test-support/command/synod';
import { createPayloads, generateTests, loadMachine, writeTests } from '@synod/testgen';
import { loadRecording } from '@synod/workbench/labs/open-run';
import { expect, it } from 'vitest';

const MODULE = fileURLToPath(new URL('./fixtures/login.mjs', import.meta.url));
const SECRET = /SEKRET|975246/;

it.each([['check'], ['sim', '--seeds', '1..20'], ['property', '--seed', '1']])(
  'a run that %s saves has no credential of the cases, and repeats',
  async (command, ...flags) => {
    const file = join(await emptyDirectory(), 'run.json');
    await synod(command, MODULE, ...flags, '--save', file);
    const text = await readFile(file, 'utf8');
    expect(text).not.toMatch(SECRET);
    expect(text).toContain('"user":"ann"');
    expect(await replayedFailure(file)).toMatchObject({ repeats: true });
    expect(JSON.stringify(await loadRecording(file))).not.toMatch(SECRET);

    await writeFile(file, text.replaceAll('"pin"]', '"gone"]'));
    const { err } = await synod('replay', file);
    expect(err).toContain('RUN_NOT_REPEATABLE');
    expect(err).toContain('cases.events.SUBMIT.0.gone');
  },
);

/** A project with the machine, and with cases in a JSON file that has a comment. */
async function project(): Promise<string> {
  const directory = await emptyDirectory();
  await symlink(join(ROOT, 'node_modules'), join(directory, 'node_modules'));
  await writeFile(join(directory, 'login.mjs'), await readFile(MODULE));
  const events = { TYPE: [{ value: 'SEKRET' }], SUBMIT: [{ pin: 975_246, link: { password: 'SEKRET' } }] };
  const cases = { inputs: [{ apiKey: 'SEKRET-key' }], events, actors: { login: { done: ['SEKRET-token'] } } };
  await writeFile(join(directory, 'cases.json'), `// For staging\n${JSON.stringify(cases)}`);
  return directory;
}

it('written tests have no credential of the cases, and read them when they run', async () => {
  const directory = await project();
  const at = (name: string) => join(directory, name);
  const variants = { module: [], json: ['--cases', at('cases.json')] };
  for (const [name, flags] of Object.entries(variants)) {
    const generate = ['generate', at('login.mjs'), ...flags, '--out', at(`${name}.test.mjs`)];
    const printed = [await synod(...generate), await synod(...generate, '--json')];
    expect((await synod(...generate, '--check')).out).toContain('is up to date');
    for (const command of ['check', 'property']) {
      const run = at(`${name}-${command}.json`);
      printed.push(await synod(command, at('login.mjs'), ...flags, '--save', run, '--json'));
      printed.push(await synod(command, at('login.mjs'), ...flags, '--no-save'), await synod('replay', run));
      await synod('replay', run, '--as-test', `${run}.test.mjs`);
    }
    expect(JSON.stringify(printed)).not.toMatch(SECRET);
  }
  const files = (await readdir(directory)).filter((name) => name.endsWith('.test.mjs'));
  expect(files).toHaveLength(6);
  for (const name of files) {
    const text = await readFile(at(name), 'utf8');
    expect(text).not.toMatch(SECRET);
    expect(text).toContain("credential('cases.inputs.0.apiKey')");
  }

  const flags = ['--no-isolate', '--maxWorkers=1', '--reporter=json', '--outputFile=report.json'];
  await expect(
    runInCleanShell(directory, process.execPath, 'node_modules/vitest/vitest.mjs', 'run', ...flags),
  ).rejects.toThrow();
  const report = await readFile(at('report.json'), 'utf8');
  expect(report).not.toMatch(SECRET);
  // The machine throws in the end, so each regression test fails. The generated tests stop before that.
  expect(JSON.parse(report), report).toMatchObject({ numPassedTests: 4, numFailedTests: 4 });
  const messages = JSON.parse(report).testResults.flatMap(({ assertionResults }: never) =>
    (assertionResults as { failureMessages: string[] }[]).flatMap(({ failureMessages }) => failureMessages),
  );
  expect(messages).toEqual(Array(4).fill(expect.stringMatching(/is violated after .*Refused \(secret\)/)));
});

it('generate --check fails for a file that has the credentials in clear, and generate removes them', async () => {
  const file = join(await emptyDirectory(), 'login.test.mjs');
  const generate = ['generate', MODULE, '--out', file];
  await synod(...generate);
  const { machine, exports } = await loadMachine(MODULE);
  const generated = generateTests(machine, {
    payloads: createPayloads(machine, { seed: 1, ...Object(exports.cases) }),
  });
  const [command, module] = [/synod generate .*/, /(?<=machine \} from ')[^']+/].map(
    (pattern) => pattern.exec(readFileSync(file, 'utf8'))?.[0] as string,
  ) as [string, string];
  const copied = writeTests(generated, { module, name: 'machine', command, file, language: 'javascript' }).source;
  expect(copied).toMatch(SECRET);
  await writeFile(file, copied);
  const { code, out, err } = await synod(...generate, '--check');
  expect([code, out + err]).toEqual([1, expect.stringContaining('out of date')]);
  expect(out + err).not.toMatch(SECRET);
  await synod(...generate);
  expect(await readFile(file, 'utf8')).not.toMatch(SECRET);
  expect((await synod(...generate, '--check')).out).toContain('is up to date');
});
