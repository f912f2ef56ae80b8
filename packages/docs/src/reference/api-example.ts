import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { read } from '../pages.ts';
import { DOCS, PARTS, ROOT } from '../paths.ts';
import type { Snippet } from '../snippets.ts';
import { slugOf, withInstalledImports } from './api-names.ts';

/**
 * The example of an import path, as Markdown. It is the path's file in `examples`, which is type-checked. Without that
 * file, it is the first tested snippet that imports the path, preferably on a protocol's own page or in the book.
 */
export function exampleOf(path: string, snippets: readonly Snippet[]): string {
  const own = `${DOCS}/examples/${slugOf(path)}.ts`;
  if (existsSync(join(ROOT, own))) return `\`\`\`ts\n${withInstalledImports(read(own))}\`\`\``;
  const importing = snippets.filter(
    ({ how, language, text }) => how !== 'untested' && /^[jt]sx?$/.test(language) && text.includes(` from '${path}';`),
  );
  const contents = read(PARTS.book.index).match(/(?<=\()[\w-]+\.md/g) ?? [];
  const pages = [
    `${path.replace('synod/machines/', 'machines/src/')}/README.md`,
    ...contents.map((name) => `${DOCS}/book/${name}`),
  ];
  const found = pages.flatMap((page) => importing.filter(({ file }) => file === page))[0] ?? importing[0];
  if (!found) throw new Error(`${path} has no example. Import it in a snippet of the manual, or write ${own}.`);
  return `\`\`\`${found.language}\n${found.text}\`\`\`\n\n[This page](../../../../${found.file}) explains this example.`;
}
