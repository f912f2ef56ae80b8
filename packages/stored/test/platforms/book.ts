import { readFile, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { emptyDirectory, synod } from '@synod/test-support/command/synod';
import { transformSync } from 'rolldown/utils';
import { expect } from 'vitest';

const PAGE = new URL('../../../docs/book/stored.md', import.meta.url);

/** Writes the files that the book's page prints as JavaScript, and returns functions that locate and import them. */
export async function filesOfBook() {
  const folder = await emptyDirectory();
  const located = (name: string) =>
    name.startsWith('.') ? name.replace(/\.ts$/, '.mjs') : import.meta.resolve(name.replace(/^synod\//, '@synod/'));
  const blocks = (await readFile(PAGE, 'utf8')).matchAll(/^```ts (\S+)\.ts\n(.*?)^```$/gms);
  const files = new Map(Array.from(blocks, ([, name = '', text = '']) => [name, text]));
  await symlink(fileURLToPath(new URL('../../node_modules', import.meta.url)), join(folder, 'node_modules'));
  await writeFile(join(folder, 'order.ts'), files.get('order') ?? '');
  expect(await synod('shape', join(folder, 'order.ts'))).toMatchObject({ code: 0 });
  files.set('order.versions', await readFile(join(folder, 'order.versions.ts'), 'utf8'));
  for (const [name, text] of files) {
    const code = text.replace(/^import type .*$/gm, '').replace(/(?<= from ')[^']+(?=';$)/gm, located);
    await writeFile(join(folder, `${name}.mjs`), transformSync(`${name}.ts`, code, { tsconfig: false }).code);
  }
  const urlOf = (name: string) => pathToFileURL(join(folder, `${name}.mjs`)).href;
  return { urlOf, importFile: (name: string) => import(/* @vite-ignore */ urlOf(name)) };
}

/** The first block in `language` below a heading of the page of recipes. */
export async function blockOfRecipe(heading: string, language: string): Promise<string> {
  const page = await readFile(new URL('databases.md', PAGE), 'utf8');
  const [, block] = new RegExp(`^## ${heading}.*?^\`{3}${language}\n(.*?)^\`{3}$`, 'ms').exec(page) ?? [];
  return block ?? expect.fail(`The recipe for ${heading} has no block of ${language}.`);
}
