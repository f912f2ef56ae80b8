// The files of the manual, which the package has at their paths in the repository.
import { readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { root } from './run.mjs';

/** A `*` stands for part of one name. `**` would also match the pages in `node_modules`. */
const PAGES = [
  '*.md',
  'inspector/*.md',
  'machines/*.md',
  'machines/src/*/*.md',
  'machines/src/_shared/*/*.md',
  'packages/*.md',
  'packages/*/*.md',
  'packages/docs/*/*.md',
  'packages/examples/apps/*/*.md',
  'runtime/*.md',
];

function filesMatching(pattern) {
  const within = (folders, part) => {
    const name = new RegExp(`^${part.replace('.', '\\.').replace('*', '[^.]*')}$`);
    return folders.flatMap((folder) =>
      readdirSync(join(root, folder), { withFileTypes: true })
        .filter((entry) => name.test(entry.name) && entry.isDirectory() !== part.endsWith('.md'))
        .map((entry) => posix.join(folder, entry.name)),
    );
  };
  return pattern.split('/').reduce(within, ['']);
}

/** The pictures and source files that a page links. */
function linkedBy(page) {
  const prose = readFileSync(join(root, page), 'utf8').replace(/^```[\s\S]*?^```|`[^`\n]*`/gm, '');
  const links = [...prose.matchAll(/(?:\]\(|src(?:set)?=")(?![a-z]+:|\/)([^)"#\s]+)/g)];
  return links.map(([, link]) => posix.join(posix.dirname(page), link)).filter((file) => !file.endsWith('.md'));
}

const linkedFiles = (pages) => [...new Set(pages.flatMap(linkedBy))].sort();

/** The entries for `files` in package.json. */
export const manualPatterns = () => [...PAGES, ...linkedFiles(PAGES.flatMap(filesMatching))];

export function manualFiles() {
  const pages = PAGES.flatMap(filesMatching);
  return [...pages, ...linkedFiles(pages)];
}
