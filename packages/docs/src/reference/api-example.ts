import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { read } from '../pages.ts';
import { DOCS, ROOT } from '../paths.ts';
import type { Snippet } from '../snippets.ts';
import { slugOf, withInstalledImports } from './api-names.ts';

/**
 * The example of an import path, as Markdown. It is the path's file in `examples`, which is type-checked. Without that
 * file, it is the first tested snippet that imports the path, preferably from the readme of its package.
 */
export function exampleOf(path: string, snippets: readonly Snippet[]): string {
  const own = `${DOCS}/examples/${slugOf(path)}.ts`;
  if (existsSync(join(ROOT, own))) return `\`\`\`ts\n${withInstalledImports(read(own))}\`\`\``;
  const importing = snippets.filter(
    ({ how, language, text }) => how !== 'untested' && /^[jt]sx?$/.test(language) && text.includes(` from '${path}';`),
  );
  const [, folder] = path.replace('machines/', '').split('/');
  const readme = new RegExp(`^${path.includes('machines/') ? 'machines/src/' : '(packages/)?'}${folder}/README`);
  const found = importing.find(({ file }) => readme.test(file)) ?? importing[0];
  if (!found) throw new Error(`${path} has no example. Import it in a snippet of its readme, or write ${own}.`);
  return `\`\`\`${found.language}\n${found.text}\`\`\`\n\n[The manual](../../../../${found.file}) explains this example.`;
}
