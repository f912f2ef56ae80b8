/** @module-tag exhaustive */

import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { packTarball, ROOT, runInCleanShell } from '@synod/test-support/command/packed';
import { emptyDirectory } from '@synod/test-support/command/synod';
import { expect, it } from 'vitest';

const LISTS = join(ROOT, 'packages/cli/test/fixtures/released/names');

/** Reads the lists of all releases. The readme of the fixtures describes their format. */
async function releasedNames() {
  const texts = await Promise.all((await readdir(LISTS)).map((file) => readFile(join(LISTS, file), 'utf8')));
  return texts
    .flatMap((text) => text.trimEnd().split('\n'))
    .map((line) => {
      const [entry = '', kind, ...names] = line.split(' ');
      const [path, condition = 'node'] = entry.split(':');
      return { path, condition, kind, names };
    });
}

type Line = Awaited<ReturnType<typeof releasedNames>>[number];

/** Types that use each name, with the fewest and with the most type arguments. */
const typesUsing = ({ path, kind, names }: Line): string[] =>
  names.flatMap((each) => {
    const [name, fewest = 0, most = 0] = each.split(/[<>-]/);
    const type = `${kind === 'type' ? '' : 'typeof '}import('${path}').${name}`;
    return [fewest, most].map(Number).map((count) => (count ? `${type}<${Array(count).fill('any')}>` : type));
  });

async function typeErrors(app: string, condition: string, lines: readonly Line[]): Promise<string> {
  const types = [...new Set(lines.flatMap(typesUsing))];
  await writeFile(join(app, 'names.ts'), types.map((type, at) => `export type T${at} = ${type};\n`).join(''));
  const flags = `--noEmit --strict --module nodenext --types node --customConditions ${condition}`.split(' ');
  return runInCleanShell(app, 'node_modules/.bin/tsc', ...flags, 'names.ts').catch(({ stdout, message }) =>
    String(stdout || message).replace(/^names\.ts\((\d+),\d+\)/gm, (_, line) => `${types[line - 1]}`),
  );
}

async function missingValues(app: string, condition: string, lines: readonly Line[]): Promise<string> {
  const program = `for (const { path, kind, names } of ${JSON.stringify(lines.filter(({ kind }) => !kind?.startsWith('type')))}) {
    const module = await import(path, kind === 'json' ? { with: { type: 'json' } } : {});
    for (const name of names) if (module[name.split('<')[0]] === undefined) console.log(path, name);
  }`;
  await writeFile(join(app, 'names.js'), program);
  return runInCleanShell(app, 'node', `--conditions=${condition}`, 'names.js');
}

it('the installed package has every import path, value and type of every release', { timeout: 1_800_000 }, async () => {
  const app = await emptyDirectory();
  await writeFile(join(app, 'package.json'), JSON.stringify({ type: 'module' }));
  const peers = ['xstate@5', 'react@19', '@types/react@19', '@types/node@20', '@types/ws@8'];
  await runInCleanShell(app, 'npm', 'install', '--no-audit', await packTarball(), ...peers);
  const released = await releasedNames();
  for (const condition of ['node', 'browser']) {
    const lines = released.filter((line) => line.condition === condition);
    expect(lines).not.toEqual([]);
    expect.soft(await typeErrors(app, condition, lines), `types in ${condition}`).toBe('');
    expect.soft(await missingValues(app, condition, lines), `missing values in ${condition}`).toBe('');
  }
});
