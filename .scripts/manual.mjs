// The files of the manual, which the package has at their paths in the repository.
import { readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { root } from './run.mjs';

/**
 * A `*` stands for part of one name. `**` would also match the pages in `node_modules`, and `packages/docs/*` those
 * that a build of the site leaves in `.pages`.
 */
const PAGES = [
  '*.md',
  'inspector/*.md',
  'machines/*.md',
  'machines/src/*/*.md',
  'packages/*.md',
  'packages/*/*.md',
  'packages/docs/book/*.md',
  'packages/docs/reference/*.md',
  'packages/examples/*/*/*.md',
  'runtime/*.md',
];

/** The pages for contributors, which the package omits. "The manuals" in packages/docs/PACKAGE.md has the rule. */
const FOR_CONTRIBUTORS = [
  'ARCHITECTURE.md',
  'CONTRIBUTING.md',
  '*/DESIGN.md',
  'machines/ADD-A-PROTOCOL.md',
  'packages/README.md',
  'packages/*/DESIGN.md',
  'packages/docs/PACKAGE.md',
  ...['bench', 'cluster', 'docs', 'files', 'terminal', 'test-support', 'workbench'].map(
    (name) => `packages/${name}/README.md`,
  ),
];

/** The apps that `synod new --app` copies. The package has their whole folders. */
const APPS = ['packages/examples/apps/shop', 'packages/examples/minimal-app'];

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

const isInApp = (file) => APPS.some((app) => file.startsWith(`${app}/`));

const otherFiles = (pages) =>
  [...new Set([...APPS, ...pages.flatMap(linkedBy).filter((file) => !isInApp(file))])].sort();

function shippedPages() {
  const omitted = new Set(FOR_CONTRIBUTORS.flatMap(filesMatching));
  return PAGES.flatMap(filesMatching).filter((page) => !omitted.has(page));
}

/** The entries for `files` in package.json. */
export const manualPatterns = () => [
  ...PAGES,
  ...FOR_CONTRIBUTORS.map((pattern) => `!${pattern}`),
  ...otherFiles(shippedPages()),
];

export function manualFiles() {
  const pages = shippedPages();
  return [...pages, ...otherFiles(pages)];
}
