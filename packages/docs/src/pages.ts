import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join, posix } from 'node:path';
import { codeBlock, mapLinks } from './markdown.ts';
import { ROOT, siteUrlOf } from './paths.ts';

export const read = (file: string): string => readFileSync(join(ROOT, file), 'utf8');

/** Resolves a link in `file` to a path in the repository. */
const resolved = (file: string, path: string): string =>
  path === '' ? file : posix.join(posix.dirname(file), path).replace(/\/$/, '');

const languageOf = (file: string): string => /\.(tsx?|m?js|json|ya?ml|html|css)$/.exec(file)?.[1] ?? 'text';

/**
 * Replaces each `<picture>` by its light and dark image. The site's CSS shows one, because `<picture>` ignores the
 * theme switch.
 */
export const withThemedImages = (page: string): string =>
  page.replace(/^<picture>.*?srcset="(.*?)".*?alt="(.*?)" src="(.*?)".*?<\/picture>/gms, '![$2]($3)![$2]($1)');

/** Fills the repository's URL into the install commands of a page. */
export const withRepositoryUrl = (page: string, repository = 'URL'): string =>
  page.replace(/(?<=git\+|git (?:clone|ls-remote) )URL\b/g, () => repository);

export const isImage = (file: string): boolean => /\.(svg|png|webp)$/.test(file);
const isFolder = (file: string): boolean => statSync(join(ROOT, file)).isDirectory();

/**
 * Rewrites a page's links from repository paths to site URLs. Adds the images and sources that it links to `linked`.
 */
export function withSiteLinks(file: string, page: string, linked: Set<string>): string {
  return mapLinks(page, (path, anchor) => {
    const target = resolved(file, path);
    if (target === file && anchor) return anchor;
    const url = siteUrlOf(target) ?? siteUrlOf(`${target}/README.md`);
    if (url) return url + anchor;
    if (!existsSync(join(ROOT, target))) throw new Error(`${file}: the link to ${path} leads to no file`);
    linked.add(target);
    if (isImage(target)) return `/images/${target}`;
    return `/source/${sourceName(target)}.html${target.endsWith('.md') ? anchor : ''}`;
  });
}

/** A file's path below `source/`. It has no leading dots, because static hosts hide dotfiles. */
export const sourceName = (file: string): string => file.replace(/(^|\/)\./g, '$1').replace(/\.md$/, '');

/** The page of a linked file or folder that is not on the site itself. The search leaves it out. */
export function sourcePage(file: string): string {
  if (file.endsWith('.md')) return `---\nsearch: false\n---\n\n${withThemedImages(read(file))}`;
  const head = `---\nsearch: false\naside: false\npageClass: source\n---\n\n# \`${file}\`\n\n`;
  if (!isFolder(file)) return head + codeBlock(`${languageOf(file)}:line-numbers`, read(file));
  const files = readdirSync(join(ROOT, file), { withFileTypes: true }).filter((entry) => entry.isFile());
  return head + files.map(({ name }) => `- [\`${name}\`](${posix.basename(file)}/${name})`).join('\n');
}
