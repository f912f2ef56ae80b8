import { existsSync, readdirSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join, posix } from 'node:path';
import { emptyDirectory, synod } from '@synod/test-support/command/synod';
import { expect, it } from 'vitest';
import { brokenLinks } from '../src/links.ts';
import { headingsOf, mapLinks, sectionOf } from '../src/markdown.ts';
import { read, withRepositoryUrl, withSiteLinks } from '../src/pages.ts';
import { pageFiles, ROOT, sitePath } from '../src/paths.ts';
import { sidebarOf } from '../src/sidebar.ts';

it('rewrites repository links to site URLs, and leaves code alone', () => {
  const linked = new Set<string>();
  const code = '`a[0](b)`\n```js\na[0](b)\n```';
  const links = [
    '../book/sql.md#a',
    '../../../machines/src/raft',
    '../../kv/src/store.ts',
    '../../../AGENTS.md#b',
    '#c',
  ];
  const page = (targets: string[]) =>
    `${targets.map((to) => `[a](${to})`).join(' ')} [e](https://a.example/b.md) ${code}`;
  expect(withSiteLinks('packages/docs/reference/kv.md', page(links), linked)).toBe(
    page([
      '/book/sql.html#a',
      '/protocols/raft.html',
      '/source/packages/kv/src/store.ts.html',
      '/source/AGENTS.html#b',
      '#c',
    ]),
  );
  expect([...linked]).toEqual(['packages/kv/src/store.ts', 'AGENTS.md']);
  expect(() => withSiteLinks('README.md', '[a](gone.ts)', linked)).toThrow(/README.md: the link to gone.ts/);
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
  expect([dead, count > 500]).toEqual([[], true]);
});

it('the lines of the README have at most 120 columns', () => {
  expect(read('README.md').match(/^.{121,}$/gm)).toBeNull();
});

it('only the changelog, the formats and SECURITY.md tell of earlier releases', () => {
  const manual = pageFiles().filter((file) => sitePath(file) && !/CHANGELOG|SECURITY|formats/.test(file));
  expect(manual).toContain('packages/cli/ERRORS.md');
  expect(manual.filter((file) => /(?<![\d.])0\.[1-7]\.0(?!\.?\d)/.test(read(file)))).toEqual([]);
});

it('a page of the book ends with at most three pitfalls', () => {
  const endings = pageFiles()
    .filter((file) => sitePath(file)?.startsWith('book/') && sectionOf(read(file), 'pitfalls'))
    .map((file) => ({
      file,
      last: headingsOf(read(file)).at(-1)?.text,
      count: sectionOf(read(file), 'pitfalls')?.match(/^(- )?\*\*|^- /gm)?.length ?? 0,
    }));
  expect(endings.length).toBeGreaterThan(30);
  expect(endings.filter(({ last, count }) => last !== 'Pitfalls' || count < 1 || count > 3)).toEqual([]);
});

it('the README, the package, the site, AGENTS.md and the help have one pitch', async () => {
  const { description } = JSON.parse(read('package.json'));
  expect(description).toMatch(/actor framework on XState.*Raft.*statecharts.*your own machines/);
  const openings = [
    sectionOf(read('README.md')),
    sectionOf(read('AGENTS.md')),
    read('packages/docs/index.md').split('tagline: >-\n')[1]?.replace(/^ +/gm, ''),
    sectionOf(read('packages/docs/book/index.md')),
    (await synod('--help')).out.split('\n\n')[1],
  ];
  for (const text of openings) expect(text?.replaceAll('\n', ' ').slice(0, description.length)).toBe(description);
});

it('the README has a picture above its first commands', () => {
  expect(read('README.md').split('```')[0]).toContain('<img ');
});

it("a part's sidebar has its pages in the order and the groups of its index", () => {
  const index =
    '# Book\n\n[A](a.md)\n\n## Start\n\n[b](b.md), [a](a.md)\n\n## Other\n\n[a](a.md), [c](../reference/index.md)';
  const sidebar = (pages: Record<string, string>) =>
    sidebarOf(new Map(Object.entries(pages).map(([name, page]) => [`packages/docs/book/${name}.md`, page])))['/book/'];
  expect(sidebar({ index, a: '# A', b: '# B' })).toMatchObject([
    { text: 'Book', link: '/book/' },
    { text: 'Start', items: [{ text: 'B', link: '/book/b.html' }, { text: 'A' }] },
  ]);
  expect(() => sidebar({ index, d: '# D' })).toThrow(/does not link packages\/docs\/book\/d.md/);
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

it('extracts a section with its subsections', () => {
  const page = '# T\n\nintro\n\n## A `b`\n\n```sh\n# no heading\n```\n\n### C\n\nc\n\n## D\n';
  expect([sectionOf(page), sectionOf(page, 'a-b')]).toEqual(['intro', '```sh\n# no heading\n```\n\n### C\n\nc']);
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
