import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join, posix } from 'node:path';
import { codeBlock, declarationOf, mapLinks, mapProse, sectionOf } from './markdown.ts';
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
const withThemedImages = (page: string): string =>
  page.replace(/^<picture>.*?srcset="(.*?)".*?alt="(.*?)" src="(.*?)".*?<\/picture>/gms, '![$2]($3)![$2]($1)');

/** Replaces each line `See [TEXT](PATH#PART). <!-- include -->` by the section or source code that it links. */
export function withIncludes(file: string, page: string): string {
  return mapProse(withThemedImages(page), (prose) =>
    prose.replace(/^.*\]\(([^#\s]+?)(?:#(\S+?))?\)\.? <!-- include -->$/gm, (line, path: string, part?: string) => {
      const from = resolved(file, path);
      const text = existsSync(join(ROOT, from)) ? included(from, part) : undefined;
      if (text === undefined) throw new Error(`${file}: there is nothing to include for ${line}`);
      return mapLinks(text, (link, anchor) => posix.relative(posix.dirname(file), resolved(from, link)) + anchor);
    }),
  );
}

function included(file: string, part?: string): string | undefined {
  if (file.endsWith('.md')) return sectionOf(withIncludes(file, read(file)), part);
  const code = part === undefined ? read(file) : declarationOf(read(file), part);
  return code && codeBlock(`${languageOf(file)} ${file}`, code);
}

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
    if (target.endsWith('.md')) return siteUrlOf(target) + anchor;
    if (!existsSync(join(ROOT, target))) throw new Error(`${file}: the link to ${path} leads to no file`);
    if (isFolder(target) && existsSync(join(ROOT, target, 'README.md'))) return siteUrlOf(`${target}/README.md`);
    linked.add(target);
    return isImage(target) ? `/images/${target}` : `/source/${withoutLeadingDots(target)}.html`;
  });
}

/** Removes leading dots from path segments, because static hosts hide dotfiles. */
export const withoutLeadingDots = (file: string): string => file.replace(/(^|\/)\./g, '$1');

/** The page of a source file, or of a folder without a readme. */
export function sourcePage(file: string): string {
  const head = `---\nsearch: false\naside: false\npageClass: source\n---\n\n# \`${file}\`\n\n`;
  if (!isFolder(file)) return head + codeBlock(`${languageOf(file)}:line-numbers`, read(file));
  const files = readdirSync(join(ROOT, file), { withFileTypes: true }).filter((entry) => entry.isFile());
  return head + files.map(({ name }) => `- [\`${name}\`](${posix.basename(file)}/${name})`).join('\n');
}
