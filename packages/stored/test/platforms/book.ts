import { readFile, symlink, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { emptyDirectory, synod } from '@synod/test-support/command/synod';
import { transformSync } from 'rolldown/utils';
import { expect } from 'vitest';

const PAGE = new URL('../../../docs/book/stored.md', import.meta.url);

/** Writes the files that the book's page prints as JavaScript, and returns a function that imports one of them. */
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
  return (name: string) => import(/* @vite-ignore */ pathToFileURL(join(folder, `${name}.mjs`)).href);
}
