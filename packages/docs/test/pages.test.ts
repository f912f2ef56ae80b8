import { existsSync, readdirSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { emptyDirectory, synod } from '@synod/test-support/command/synod';
import { expect, it } from 'vitest';
import { brokenLinks } from '../src/links.ts';
import { declarationOf, headingsOf, mapLinks, sectionOf } from '../src/markdown.ts';
import { read, withIncludes, withRepositoryUrl, withSiteLinks } from '../src/pages.ts';
import { ERRORS_FILE, pageFiles, ROOT } from '../src/paths.ts';
import { sidebarOf } from '../src/sidebar.ts';

it('rewrites repository links to site URLs, and leaves code alone', () => {
  const linked = new Set<string>();
  const code = '`a[0](b)`\n```js\na[0](b)\n```';
  const page = `[a](../../runtime/README.md#types) [b](API.md) [c](src/store.ts) [d](#speed) [e](https://a.example/b.md) ${code}`;
  expect(withSiteLinks('packages/kv/README.md', page, linked)).toBe(
    `[a](/manual/runtime/#types) [b](/manual/packages/kv/api.html) [c](/source/packages/kv/src/store.ts.html) [d](#speed) [e](https://a.example/b.md) ${code}`,
  );
  expect([...linked]).toEqual(['packages/kv/src/store.ts']);
  expect(() => withSiteLinks('README.md', '[a](gone.ts)', linked)).toThrow(/README.md: the link to gone.ts/);
});

it('includes a section and adjusts its relative links', () => {
  const include = (part: string) =>
    withIncludes('packages/docs/index.md', `See [this](../../README.md#${part}). <!-- include -->`);
  expect(include('speed-and-limits')).toContain('](../../SECURITY.md)');
  expect(() => include('gone')).toThrow(/nothing to include/);
});

it('fills the repository URL into commands', () => {
  const page = '# synod/rpc\n`git clone URL`, `git+URL#v1`, a URL';
  expect(withRepositoryUrl(page, 'https://a.example/b')).toBe(
    '# synod/rpc\n`git clone https://a.example/b`, `git+https://a.example/b#v1`, a URL',
  );
});

it('each link leads to a file, and to a heading of a page', () => {
  const dead: string[] = [];
  let count = 0;
  for (const file of pageFiles())
    mapLinks(read(file), (path, anchor) => {
      const target = path === '' ? file : posix.join(posix.dirname(file), path);
      // A repeated heading gets a number.
      const hasAnchor = () =>
        headingsOf(read(target)).some(
          (each) => anchor.replace(/(-\d)?$/, '') === `#${each.anchor}`.replace(/(-\d)?$/, ''),
        );
      const isAlive = existsSync(join(ROOT, target)) && (!anchor || !target.endsWith('.md') || hasAnchor());
      if (!isAlive) dead.push(`${file}: ${path}${anchor}`);
      count++;
      return path;
    });
  expect([dead, count > 1_000]).toEqual([[], true]);
});

it('a page has at most 3,000 words, and the README at most 120 columns', () => {
  const limited = pageFiles().filter((file) => file !== ERRORS_FILE && file !== 'CHANGELOG.md');
  expect(limited.filter((file) => read(file).trim().split(/\s+/).length > 3_000)).toEqual([]);
  expect(read('README.md').match(/^.{121,}$/gm)).toBeNull();
});

it('a release fits on two screens of the changelog', () => {
  const releases = read('CHANGELOG.md').split(/^## /m).slice(1);
  const linesOf = (text: string) =>
    text.split('\n').reduce((sum, line) => sum + Math.ceil((line.length || 1) / 120), 0);
  expect(Math.max(...releases.map(linesOf))).toBeLessThanOrEqual(80);
});

it('the README, the package, the site, AGENTS.md and the help have one pitch', async () => {
  const { description } = JSON.parse(read('package.json'));
  expect(description).toMatch(/actor framework on XState.*Raft.*statecharts.*your own machines/);
  const home = 'packages/docs/index.md';
  const openings = [
    sectionOf(read('README.md')),
    sectionOf(read('AGENTS.md')),
    withIncludes(home, read(home)).split('\n---\n\n')[1],
    (await synod('--help')).out.split('\n\n')[1],
  ];
  for (const text of openings) expect(text?.replaceAll('\n', ' ').slice(0, description.length)).toBe(description);
});

it('the README has a picture above its first commands', () => {
  expect(read('README.md').split('```')[0]).toContain('<img ');
});

it('the sidebar groups the pages of a folder by the headings of its index', () => {
  const index = '# Guides\n\n[A](a.md)\n\n## Start\n\n| [B](b.md) | [A](a.md) |\n\n## Other\n\nSee [C](../c.md).';
  expect(sidebarOf(new Map([['packages/docs/guides/index.md', index]]))['/']).toMatchObject([
    { text: 'Guides', items: [{ text: 'A' }, { text: 'Start', items: [{ text: 'B', link: '/guides/b.html' }] }] },
  ]);
});

it('packages/README.md lists each package', () => {
  const listed = read('packages/README.md').match(/(?<=^\| \[`)[\w-]+/gm);
  const folders = readdirSync(join(ROOT, 'packages')).filter((name) =>
    existsSync(join(ROOT, 'packages', name, 'package.json')),
  );
  expect(listed?.toSorted()).toEqual(folders.toSorted());
});

it('pages import from synod/…, never from @synod/…', () => {
  const explainBothNames = [
    'ARCHITECTURE.md',
    'CHANGELOG.md',
    'CONTRIBUTING.md',
    'packages/docs/PACKAGE.md',
    'packages/rpc/DESIGN.md',
  ];
  const wrong = pageFiles().filter((file) =>
    (explainBothNames.includes(file) ? /from '@synod\// : /@synod\//).test(read(file)),
  );
  expect(wrong).toEqual([]);
});

it('extracts a section with its subsections, and a declaration with its comment', () => {
  const page = '# T\n\nintro\n\n## A `b`\n\n```sh\n# no heading\n```\n\n### C\n\nc\n\n## D\n';
  expect([sectionOf(page), sectionOf(page, 'a-b')]).toEqual(['intro', '```sh\n# no heading\n```\n\n### C\n\nc']);
  const wanted = '/** F. */\nexport function f() {\n  a();\n\n  b();\n}\n';
  expect(declarationOf(`/** G. */\nconst g = 1;\n\n${wanted}\nconst h = 2;\n`, 'f')).toBe(wanted);
});

it('finds missing files and anchors, and resources from other hosts', async () => {
  const folder = await emptyDirectory();
  const links = ['#here', '/base/', 'https://a.example/', '#gone', 'gone.html', '/'].map(
    (href) => `<a href="${href}">`,
  );
  await writeFile(join(folder, 'index.html'), `<h1 id="here">${links.join('')}<script src="https://a.example/a.js">`);
  expect(brokenLinks(folder, '/base/')).toEqual([
    'index.html: #gone has no such anchor',
    'index.html: gone.html does not exist',
    'index.html: / is outside of /base/',
    'index.html: https://a.example/a.js is on another host',
  ]);
});
