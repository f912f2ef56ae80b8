import { existsSync, readdirSync, readFileSync, statSync } from 'node:fs';
import { join, posix } from 'node:path';
import { declarationOf, fenced, inProse, sectionOf, withLinks } from './markdown.ts';
import { addressOf, ROOT } from './paths.ts';

export const read = (file: string): string => readFileSync(join(ROOT, file), 'utf8');

/** The file that a path in `file` leads to. */
const resolved = (file: string, path: string): string =>
  path === '' ? file : posix.join(posix.dirname(file), path).replace(/\/$/, '');

const languageOf = (file: string): string => /\.(tsx?|m?js|json|ya?ml|html|css)$/.exec(file)?.[1] ?? 'text';

/** A page with what its lines `<!-- include: PATH#PART -->` name: a section of a page, or source code. */
export function withIncludes(file: string, page: string): string {
  return inProse(page, (prose) =>
    prose.replace(/^<!-- include: ([^#\s]+)(?:#(\S+))? -->$/gm, (line, path: string, part?: string) => {
      const from = resolved(file, path);
      const text = existsSync(join(ROOT, from)) ? included(from, part) : undefined;
      if (text === undefined) throw new Error(`${file}: there is nothing to include for ${line}`);
      return withLinks(text, (link, anchor) => posix.relative(posix.dirname(file), resolved(from, link)) + anchor);
    }),
  );
}

function included(file: string, part?: string): string | undefined {
  if (file.endsWith('.md')) return sectionOf(withIncludes(file, read(file)), part);
  const code = part === undefined ? read(file) : declarationOf(read(file), part);
  return code && fenced(`${languageOf(file)} ${file}`, code);
}

/** A page for who installs Synod: its commands have the address of the repository. */
export const asInstalled = (page: string, repository = 'URL'): string =>
  page.replace(/(?<=git\+|git (?:clone|ls-remote) )URL\b/g, () => repository);

export const isImage = (file: string): boolean => /\.(svg|png)$/.test(file);
const isFolder = (file: string): boolean => statSync(join(ROOT, file)).isDirectory();

/** A page with the site's addresses in place of the repository's paths. Adds the images and sources that it links to `linked`. */
export function withAddresses(file: string, page: string, linked: Set<string>): string {
  return withLinks(page, (path, anchor) => {
    const target = resolved(file, path);
    if (target === file) return anchor;
    if (target.endsWith('.md')) return addressOf(target) + anchor;
    if (!existsSync(join(ROOT, target))) throw new Error(`${file}: the link to ${path} leads to no file`);
    if (isFolder(target) && existsSync(join(ROOT, target, 'README.md'))) return addressOf(`${target}/README.md`);
    linked.add(target);
    return isImage(target) ? `/images/${target}` : `/source/${visible(target)}.html`;
  });
}

/** Static hosts hide what begins with a dot. */
export const visible = (file: string): string => file.replace(/(^|\/)\./g, '$1');

/** The page of a source file, or of a folder without a readme. */
export function sourcePage(file: string): string {
  const head = `---\nsearch: false\naside: false\npageClass: source\n---\n\n# \`${file}\`\n\n`;
  if (!isFolder(file)) return head + fenced(`${languageOf(file)}:line-numbers`, read(file));
  const files = readdirSync(join(ROOT, file), { withFileTypes: true }).filter((entry) => entry.isFile());
  return head + files.map(({ name }) => `- [\`${name}\`](${posix.basename(file)}/${name})`).join('\n');
}
