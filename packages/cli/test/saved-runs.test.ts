/** @module-tag exhaustive */
/** @module-tag upgrade */

import { readFile, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { ROOT, runInCleanShell } from '@synod/test-support/command/packed';
import { emptyDirectory, replayedFailure, synod } from '@synod/test-support/command/synod';
import { releasesFrom } from '@synod/test-support/old-build';
import { loadRecording } from '@synod/workbench/labs/open-run';
import { loadMachineSource } from '@synod/workbench/load/machine-source';
import { fileNameOf } from '@synod/workbench/saved-runs/save';
import { expect, it } from 'vitest';
import { released } from './support/released.ts';

const MODULE = fileURLToPath(new URL('./fixtures/released/upload.mjs', import.meta.url));
const COUNTER = fileURLToPath(new URL('./fixtures/counter.mjs', import.meta.url));

async function expectToOpen(file: string, steps: number) {
  expect(await replayedFailure(file)).toMatchObject({ repeats: true, steps: { length: steps } });
  expect((await loadRecording(file)).records).toContainEqual(
    expect.objectContaining({ type: 'transition', at: steps }),
  );
  expect((await synod('inspect', file, '--export', 'mermaid-sequence')).out).toContain('PICK');
  expect((await synod('replay', file, '--as-test')).out).toContain(
    "new Map([['a', new Date('1970-01-01T00:00:00.005Z')]])",
  );
}

const KINDS = ['property', 'adapter', 'check', 'sim'];
const LATER_RUNS = releasesFrom('0.3.0').flatMap(({ version }) => KINDS.map((kind) => `${version}-${kind}`));

it.each(['0.1.0-property', '0.2.0-property', ...LATER_RUNS])('opens the saved run %s', async (name) => {
  const file = await released(`upload-${name}.json`);
  await writeFile(file, (await readFile(file, 'utf8')).replaceAll('./upload.mjs', MODULE));
  await expectToOpen(file, /0.1.0|adapter/.test(name) ? 1 : 3);
});

it('the run of each command becomes a test that fails until the machine is fixed', async () => {
  const directory = await emptyDirectory();
  await symlink(join(ROOT, 'node_modules'), join(directory, 'node_modules'));
  const upload = [`${MODULE}#machine`, '--cases', `${MODULE}#cases`];
  const commands = {
    check: ['check', ...upload],
    property: ['property', ...upload, '--seed', '1'],
    adapter: ['property', ...upload, '--seed', '1', '--adapter', `${MODULE}#adapter`],
    role: ['property', '2pc', '--role', 'participant', '--seed', '1', '--properties', `${COUNTER}#neverPrepared`],
  };
  for (const [name, args] of Object.entries(commands)) {
    const file = join(directory, name);
    await synod(...args, '--save', file);
    if (name !== 'role') await expectToOpen(file, name === 'adapter' ? 1 : 3);
    await synod('replay', file, '--as-test', `${file}.test.ts`);
    if (name === args[0])
      await synod('replay', file, '--module', `${MODULE}#fixed`, '--as-test', `${file}-fixed.test.ts`);
  }
  const flags = ['--no-isolate', '--maxWorkers=1', '--reporter=json', '--outputFile=report.json'];
  await expect(
    runInCleanShell(directory, process.execPath, 'node_modules/vitest/vitest.mjs', 'run', ...flags),
  ).rejects.toThrow();
  const report = await readFile(join(directory, 'report.json'), 'utf8');
  expect(JSON.parse(report), report).toMatchObject({ numPassedTests: 2, numFailedTests: 4 });
  expect(report).toContain('Never lost\\" is violated after 3 steps');
  expect(report).toContain('Never lost (always) is violated after 3 steps');
  expect(report).toContain('never prepared (always) is violated');
  expect(report).toContain("state: expected 'sending', received 'idle'");
});

it.each(['machine', 'fixed'])('names the file of a machine without an id after its export: %s', async (name) => {
  expect(fileNameOf(await loadMachineSource(`${MODULE}#${name}`, { seed: 1 }))).toContain(`released-upload-${name}`);
});
