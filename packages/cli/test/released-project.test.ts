/** @module-tag exhaustive */
/** @module-tag upgrade */

import { cp, readdir, readFile, rm, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { decodeTrace, type TraceRecord } from '@synod/protocol';
import { ROOT, runInCleanShell } from '@synod/test-support/command/packed';
import { runInOwnProcess, startCommand, synodJson } from '@synod/test-support/command/synod';
import { decompressEmbedded, replayTest } from '@synod/test-support/internals';
import { type OldRelease, oldBuild, releasesFrom } from '@synod/test-support/old-build';
import { releasedData } from '@synod/test-support/released-data';
import { loadRecording } from '@synod/workbench/labs/open-run';
import { describe, expect, it } from 'vitest';

const SOURCES = new URL('fixtures/released/project', import.meta.url);
const RUN_OF_PAGE = /<script type="text\/plain" id="synod-run">([^<]*)<\/script>/;

/** `marked` declares a secret field, and `relay` does not. */
const PROTOCOLS = ['relay', 'marked'];
const MACHINE_RUNS = ['check', 'sim', 'property'];
/** `listed` was recorded with a list for `redact`. */
const APPS = ['default', 'listed'];

const COMMANDS = [
  ...PROTOCOLS.flatMap((name) => [
    `sim ./${name}.mjs --seed 1 --seconds 1 --faults none --trace ${name}.jsonl --save ${name}-sim.json`,
    `check ./${name}.mjs --save ${name}-check.json`,
    `inspect ${name}-check.json --module ./${name}.mjs --export html --out ${name}.html`,
  ]),
  'check ./checkout.mjs --save checkout-check.json',
  'sim ./checkout.mjs --seeds 1..20 --save checkout-sim.json',
  'property ./checkout.mjs --seed 1 --save checkout-property.json',
  ...MACHINE_RUNS.map((name) => `replay checkout-${name}.json --as-test saved-${name}.test.ts`),
  'generate ./checkout.mjs --out generated.test.ts',
];

/** Lets a release write its files into a copy of the project. */
async function writeProject(release: OldRelease, directory: string): Promise<void> {
  const main = await oldBuild(release);
  const modules = join(directory, 'node_modules');
  await cp(SOURCES, directory, { recursive: true });
  await writeFile(join(directory, 'package.json'), '{ "type": "module" }');
  await symlink(join(main, '../../../../node_modules'), modules);
  for (const command of COMMANDS) {
    const { code, err } = await startCommand(command.split(' '), undefined, directory, main).ended;
    expect(code, err).toBeLessThanOrEqual(1);
  }
  await runInCleanShell(directory, process.execPath, 'record-app.mjs');
  await rm(modules);
  // The program of a page is large, and no later release runs it.
  for (const page of PROTOCOLS.map((name) => join(directory, `${name}.html`)))
    await writeFile(page, RUN_OF_PAGE.exec(await readFile(page, 'utf8'))?.[0] ?? expect.fail(page));
}

/** The project with the files of a release, and with the current packages. */
async function projectOf(release: OldRelease) {
  const archive = new URL(`fixtures/released/${release.version}/project.tar.br`, import.meta.url);
  const { directory } = await releasedData(archive, (empty) => writeProject(release, empty));
  await symlink(join(ROOT, 'node_modules'), join(directory, 'node_modules'));
  const path = (file: string) => join(directory, file);
  const generate = (...flags: string[]) =>
    startCommand(['generate', './checkout.mjs', '--out', 'generated.test.ts', ...flags], undefined, directory).ended;
  return { directory, path, generate, read: (file: string) => readFile(path(file), 'utf8') };
}

/** Runs the test files of a project, and returns the failure messages of each. */
async function failuresIn(directory: string): Promise<Record<string, string[]>> {
  const flags = ['--no-isolate', '--maxWorkers=1', '--reporter=json', '--outputFile=report.json'];
  await runInCleanShell(directory, process.execPath, 'node_modules/vitest/vitest.mjs', 'run', ...flags).catch(() => {});
  const files: { name: string; message: string; assertionResults: { failureMessages: string[] }[] }[] = JSON.parse(
    await readFile(join(directory, 'report.json'), 'utf8'),
  ).testResults;
  for (const { assertionResults, message } of files) expect(assertionResults, message).not.toEqual([]);
  return Object.fromEntries(
    files.map(({ name, assertionResults }) => [
      name.replace(/.*\/|\.test\.ts$/g, ''),
      assertionResults.flatMap((each) => each.failureMessages),
    ]),
  );
}

const recordsIn = (text: string) => text.trimEnd().split('\n').slice(1).map(decodeTrace) as TraceRecord[];

describe.each(releasesFrom('0.5.0'))('a project of $version, whose values include secrets', (release) => {
  it.each(PROTOCOLS)('repeats its replay file and its counterexample: %s', async (name) => {
    const { path, read } = await projectOf(release);
    for (const file of [`${name}-sim.json`, `${name}-check.json`]) {
      expect(await read(file)).toContain('(secret)');
      // A process that has loaded `marked` would also hide its secret field in `relay`.
      const { code, out, err } = await runInOwnProcess('replay', path(file), '--module', path(`${name}.mjs`));
      expect([code, out], err).toEqual([1, expect.stringContaining('The run repeats')]);
      const { verdicts } = await loadRecording(path(file), path(`${name}.mjs`));
      expect(verdicts?.properties).toContainEqual(
        expect.objectContaining({ name: 'One has not heard', verdict: 'violated' }),
      );
    }
  });

  it('validates its trace', async () => {
    const { path } = await projectOf(release);
    const result = await synodJson('validate', path('relay.jsonl'), '--machine', path('relay.mjs'));
    expect(result).toMatchObject({ valid: true, summary: { steps: 4 } });
  });

  it.each([...PROTOCOLS, ...APPS])('opens its trace whole: %s', async (name) => {
    const { path, read } = await projectOf(release);
    const lines = (await read(`${name}.jsonl`)).trimEnd().split('\n').slice(1);
    expect(await synodJson('replay', path(`${name}.jsonl`))).toMatchObject({ records: lines.length });
    // The input of an actor is recorded only for the validator.
    const shown = lines.map((line) => JSON.parse(line)).map(({ input: _, ...record }) => record);
    expect((await loadRecording(path(`${name}.jsonl`))).records).toMatchObject(shown);
  });

  it.each(PROTOCOLS)('has the run in its saved page: %s', async (name) => {
    const { read } = await projectOf(release);
    const [, letters = ''] = RUN_OF_PAGE.exec(await read(`${name}.html`)) ?? [];
    const text = await new Response(await decompressEmbedded(letters)).text();
    const { verdicts } = JSON.parse(text.slice(0, text.indexOf('\n')));
    expect(verdicts.properties).toContainEqual(
      expect.objectContaining({ name: 'One has not heard', verdict: 'violated' }),
    );
    expect(recordsIn(text)).toHaveLength(JSON.parse(await read(`${name}-check.json`)).trace.length);
  });

  it.each(MACHINE_RUNS)('repeats the saved run of its machine: %s', async (name) => {
    const { directory, read } = await projectOf(release);
    const file = `checkout-${name}.json`;
    const { code, out, err } = await startCommand(['replay', file, '--json'], undefined, directory).ended;
    expect(code, err).toBe(1);
    expect(JSON.parse(out)).toMatchObject({
      repeats: true,
      steps: { length: JSON.parse(await read(file)).steps.length },
    });
  });

  it.runIf(release.version === '0.8.0')('is told how to update its generated file, which has no record', async () => {
    const { generate } = await projectOf(release);
    expect(await generate('--check')).toMatchObject({
      code: 1,
      out: expect.stringContaining('run this command without --check, and commit both files'),
    });
    expect((await generate()).code).toBe(0);
    expect((await generate('--check')).code).toBe(0);
  });

  it('passes its generated and copied tests, and fails the tests of its violation', async () => {
    const { directory, path, read } = await projectOf(release);
    // The current release also copies a test from each old trace.
    for (const name of APPS) {
      const records = recordsIn(await read(`${name}.jsonl`));
      const last = records.findLastIndex(({ type }) => type === 'receive');
      await writeFile(path(`new-${name}.test.ts`), replayTest(records, last).code);
    }
    const copied = (await readdir(directory)).filter((file) => file.startsWith('copied-'));
    expect(copied.length).toBeGreaterThanOrEqual(2 * APPS.length);
    const passing = ['generated', ...APPS.map((name) => `new-${name}`), ...copied.map((file) => file.split('.')[0])];
    expect(await failuresIn(directory)).toEqual({
      ...Object.fromEntries(passing.map((name) => [name, []])),
      ...Object.fromEntries(
        MACHINE_RUNS.map((name) => [`saved-${name}`, [expect.stringMatching(/Never lost.* is violated/)]]),
      ),
    });
  });
});

describe.each(releasesFrom('0.9.0'))('the record of behaviour that $version wrote', (release) => {
  it('shows no change of the same machine, whose generated file is current', async () => {
    const { generate, read } = await projectOf(release);
    const states = ['cart', 'paying', 'declined', 'paid', 'lost'].map((key) => ({ key }));
    expect(JSON.parse(await read('generated.test.ts.synod.json'))).toMatchObject({
      format: 'synod-behaviour',
      version: 1,
      machines: [{ path: '', root: { id: 'checkout', states } }],
    });
    const { code, out, err } = await generate('--check', '--json');
    expect(code, out + err).toBe(0);
    expect(JSON.parse(out).behaviour).toEqual({ compared: true, changes: [], skippedSteps: 0 });
  });

  it('shows what a changed machine has lost and gained', async () => {
    const { generate, path, read } = await projectOf(release);
    const changed = (await read('checkout.mjs')).replace("after: { 500: 'lost' }", "on: { GIVE_UP: 'lost' }");
    await writeFile(path('checkout.mjs'), changed);
    const { code, out, err } = await generate('--check', '--json');
    expect(code, err).toBe(1);
    expect(JSON.parse(out).behaviour).toMatchObject({
      compared: true,
      changes: [
        { kind: 'lost', places: ['declined → lost after 500 ms'] },
        { kind: 'new', places: ['declined → lost on GIVE_UP'] },
      ],
    });
  });
});
