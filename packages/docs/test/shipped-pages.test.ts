/** @module-tag exhaustive */

import { posix } from 'node:path';
import { packTarball, runInCleanShell } from '@synod/test-support/command/packed';
import { expect, it } from 'vitest';
import { mapLinks } from '../src/markdown.ts';
import { read } from '../src/pages.ts';
import { pageFiles, ROOT } from '../src/paths.ts';
import { MINIMAL_APP, SHOP } from './support/shop.ts';

const FOR_CONTRIBUTORS = [
  /(^|\/)(ARCHITECTURE|CONTRIBUTING|DESIGN|PACKAGE|ADD-A-PROTOCOL)\.md$/,
  /^packages\/((bench|cluster|docs|files|terminal|test-support|workbench)\/)?README\.md$/,
];

const isForUsers = (page: string): boolean =>
  !FOR_CONTRIBUTORS.some((pattern) => pattern.test(page)) && !read(page).includes('This page is for contributors.');

/** The files that a page links, or shows as pictures. */
function targetsOf(page: string): string[] {
  const pictures = read(page).matchAll(/<(?:source|img) [^>]*\bsrc(?:set)?="([^"]+)"/g);
  const paths = [...pictures].map(([, path = '']) => path);
  mapLinks(read(page), (path) => {
    if (path) paths.push(path);
    return path;
  });
  return paths.map((path) => posix.join(posix.dirname(page), path));
}

it('the tarball has the pages for users, all that they link and the shop, and nothing for contributors', async () => {
  const listing = await runInCleanShell(ROOT, 'tar', '-tzf', await packTarball());
  const shipped: string[] = listing.match(/(?<=^package\/)(?!\.package\/).+/gm) ?? [];
  const pages = pageFiles().filter(isForUsers);
  const linked = pages.flatMap((page) => targetsOf(page).map((target) => ({ page, target })));
  expect(linked.length).toBeGreaterThan(500);
  expect.soft(linked.filter(({ target }) => !shipped.includes(target))).toEqual([]);
  const sources = linked.map(({ target }) => target).filter((file) => !file.endsWith('.md'));
  const app = (await runInCleanShell(ROOT, 'git', 'ls-files', SHOP, MINIMAL_APP, `:!${SHOP}/.gitignore`))
    .trim()
    .split('\n');
  expect(shipped.toSorted()).toEqual([...new Set(['LICENSE', 'package.json', ...pages, ...sources, ...app])].sort());
});
