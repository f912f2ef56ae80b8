import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'vitest';
import { ROOT, runInCleanShell } from './command/packed.ts';

const LISTS = join(ROOT, 'packages/cli/test/fixtures/released/names');

/** Reads the names of all releases, or of one. The readme of the fixtures describes the format. */
export async function releasedNames(version = '') {
  const files = (await readdir(LISTS)).filter((file) => file.startsWith(version));
  const texts = await Promise.all(files.map((file) => readFile(join(LISTS, file), 'utf8')));
  return texts
    .flatMap((text) => text.replace(/ *#.*/g, '').split('\n'))
    .filter(Boolean)
    .map((line) => {
      const [entry = '', kind, ...names] = line.split(' ');
      const [path = '', condition = 'node'] = entry.split(':');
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

/** Compiles a use of each name in `app`, and returns the errors. */
async function typeErrors(app: string, condition: string, lines: readonly Line[]): Promise<string> {
  const types = [...new Set(lines.flatMap(typesUsing))];
  await writeFile(join(app, 'names.ts'), types.map((type, at) => `export type T${at} = ${type};\n`).join(''));
  const flags = `--ignoreConfig --noEmit --strict --module nodenext --types node --customConditions ${condition}`;
  const args = [...flags.split(' '), '--checkers', '1', 'names.ts'];
  return runInCleanShell(app, join(ROOT, 'node_modules/.bin/tsc'), ...args).catch(({ stdout, message }) =>
    String(stdout || message).replace(/^names\.ts\((\d+),\d+\)/gm, (_, line) => `${types[line - 1]}`),
  );
}

/** Imports each path in `app`, and returns a line for each missing value. */
async function missingValues(app: string, condition: string, lines: readonly Line[]): Promise<string> {
  const program = `for (const { path, kind, names } of ${JSON.stringify(lines.filter(({ kind }) => !kind?.startsWith('type')))}) {
    const module = await import(path, kind === 'json' ? { with: { type: 'json' } } : {});
    for (const name of names) if (module[name.split('<')[0]] === undefined) console.log(path, name);
  }`;
  await writeFile(join(app, 'names.js'), program);
  return runInCleanShell(app, 'node', `--conditions=${condition}`, 'names.js');
}

/** Imports each name of each release in `app`, which has the package and `@types/ws`. */
export async function expectReleasedNames(app: string): Promise<void> {
  const released = await releasedNames();
  for (const condition of ['node', 'browser']) {
    const lines = released.filter((line) => line.condition === condition);
    expect(lines).not.toEqual([]);
    expect.soft(await typeErrors(app, condition, lines), `types in ${condition}`).toBe('');
    expect.soft(await missingValues(app, condition, lines), `missing values in ${condition}`).toBe('');
  }
}
