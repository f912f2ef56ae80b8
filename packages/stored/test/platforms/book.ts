import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { emptyDirectory } from '@synod/test-support/command/synod';
import { transformSync } from 'rolldown/utils';

const PAGE = new URL('../../../docs/book/stored.md', import.meta.url);

/** Writes the files that the book's page prints as JavaScript, and returns a function that imports one of them. */
export async function filesOfBook() {
  const folder = await emptyDirectory();
  const located = (name: string) =>
    name.startsWith('.') ? name.replace(/\.ts$/, '.mjs') : import.meta.resolve(name.replace(/^synod\//, '@synod/'));
  const blocks = (await readFile(PAGE, 'utf8')).matchAll(/^```ts (\S+)\.ts\n(.*?)^```$/gms);
  for (const [, name, text = ''] of blocks) {
    const code = text.replace(/(?<= from ')[^']+(?=';$)/gm, located);
    await writeFile(join(folder, `${name}.mjs`), transformSync(`${name}.ts`, code, { tsconfig: false }).code);
  }
  return (name: string) => import(/* @vite-ignore */ pathToFileURL(join(folder, `${name}.mjs`)).href);
}
