import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** The repository's root. Paths of files are relative to it, with `/`. */
export const ROOT = fileURLToPath(new URL('../../..', import.meta.url));
export const DOCS = 'packages/docs';
/** The catalog of error codes. It comes with the command, and is a page of the reference. */
export const ERRORS_FILE = 'packages/cli/ERRORS.md';

/** The parts of the site, by their folders. The links of each part's index make its sidebar. */
export const PARTS = {
  book: { text: 'Book', index: `${DOCS}/book/index.md` },
  protocols: { text: 'Protocols', index: 'machines/README.md' },
  reference: { text: 'Reference', index: `${DOCS}/reference/index.md` },
} as const;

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

/** The Markdown files of the repository. */
export const pageFiles = (root = ROOT): string[] => filesBelow('', root).filter((file) => file.endsWith('.md'));

/** The files that are pages of the site, each with its path there. The first match counts. */
const SITE_PATHS: readonly (readonly [RegExp, string])[] = [
  [/^packages\/docs\/(index\.md|book\/.+|reference\/.+)$/, '$1'],
  [/^packages\/cli\/ERRORS\.md$/, 'reference/errors.md'],
  [/^SECURITY\.md$/, 'reference/security.md'],
  [/^CHANGELOG\.md$/, 'changelog.md'],
  [/^machines\/README\.md$/, 'protocols/index.md'],
  [/^machines\/src\/([\w-]+)\/README\.md$/, 'protocols/$1.md'],
  [/^machines\/src\/([\w-]+)\/([\w-]+\.md)$/, 'protocols/$1-$2'],
  [/^packages\/experiments\/README\.md$/, 'protocols/experiments/index.md'],
  [/^packages\/experiments\/([\w-]+\.md)$/, 'protocols/experiments/$1'],
];

/** The path of a page on the site. Other files have none, and appear below `source/` if a page links them. */
export function sitePath(file: string): string | undefined {
  const rule = SITE_PATHS.find(([files]) => files.test(file));
  return rule && file.replace(...rule).toLowerCase();
}

/** The address of a page, below the base of the site. */
export function siteUrlOf(file: string): string | undefined {
  const path = sitePath(file);
  return path && `/${path.replace(/(index)?\.md$/, (end) => (end === '.md' ? '.html' : ''))}`;
}
