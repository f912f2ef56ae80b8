import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The repository's root. Paths of files are relative to it, with `/`. */
export const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
export const DOCS = 'packages/docs';
/** The catalog of error codes. It comes with the command, and is a page of the reference. */
export const ERRORS_FILE = 'packages/cli/ERRORS.md';

/** The folders of pages that are written for the site. */
export const SECTIONS = { tutorials: 'Tutorials', guides: 'Guides', algorithms: 'Algorithms' } as const;

const IGNORED = /^(\.|node_modules$|dist$|test$|template$|coverage$|mine)/;

/** The files below a folder, except tests, dependencies and build output. */
export function filesBelow(folder: string, root = ROOT): string[] {
  return readdirSync(join(root, folder), { withFileTypes: true })
    .filter(({ name }) => !IGNORED.test(name))
    .flatMap((entry) => {
      const path = folder === '' ? entry.name : `${folder}/${entry.name}`;
      return entry.isDirectory() ? filesBelow(path, root) : [path];
    })
    .sort();
}

/** Every Markdown file of the repository is a page. */
export const pageFiles = (root = ROOT): string[] => filesBelow('', root).filter((file) => file.endsWith('.md'));

/** The path of a Markdown file on the site: `packages/kv/API.md` is `manual/packages/kv/api.md`. */
export function sitePath(file: string): string {
  if (file === ERRORS_FILE) return 'reference/errors.md';
  if (file.startsWith(`${DOCS}/`) && file !== `${DOCS}/README.md`) return file.slice(DOCS.length + 1);
  return `manual/${file.replace(/README\.md$/, 'index.md').toLowerCase()}`;
}

/** The address of a page, below the base of the site. */
export const siteUrlOf = (file: string): string =>
  `/${sitePath(file).replace(/(index)?\.md$/, (end) => (end === '.md' ? '.html' : ''))}`;
