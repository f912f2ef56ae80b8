/** @module-tag slow */

import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { appFolder } from '@synod/test-support/app-folder';
import { createJiti } from 'jiti';
import { expect, it } from 'vitest';
import { resolveImport } from '../src/modules/resolve.ts';

const jiti = createJiti(import.meta.url, { fsCache: false, jsx: true });

const FILES = [
  'a',
  'a.js',
  'a.mjs',
  'a.ts',
  'a.mts',
  'a.tsx',
  'a.jsx',
  'a.json',
  'a.js.ts',
  'a/index.js',
  'a/index.ts',
];
const PAIRS = FILES.flatMap((first, at) => FILES.slice(at).map((second) => [first, second])).filter(
  ([first, second]) => first !== 'a' || !second?.startsWith('a/'),
);

function expectAsJiti(importer: string, specifiers: readonly string[]): void {
  for (const each of specifiers)
    expect(resolveImport(jiti, each, importer), each).toBe(
      jiti.esmResolve(each, { parentURL: pathToFileURL(importer), try: true }),
    );
}

it.each(PAIRS)('finds the file that jiti finds among %s and %s', (...names) => {
  const folder = appFolder(Object.fromEntries(names.map((name) => [name, ''])));
  const importer = join(folder, 'main.ts');
  expectAsJiti(importer, ['./a', './a/', './a.mjs', join(folder, 'a')]);
  // Unlike tsc, jiti does not take a.tsx for a.js.
  const tsx = names.includes('a.tsx') ? pathToFileURL(join(folder, 'a.tsx')).href : undefined;
  for (const each of ['./a.js', join(folder, 'a.js')])
    expect(resolveImport(jiti, each, importer), each).toBe(
      jiti.esmResolve(each, { parentURL: pathToFileURL(importer), try: true }) ?? tsx,
    );
});

it('follows folders, links, manifests and the paths of URLs as jiti does', () => {
  const names = ['index.ts', 'lib.ts', 'lib/index.ts', 'a b/c.ts', 'package/start.js'];
  const folder = appFolder({
    ...Object.fromEntries(names.map((name) => [name, ''])),
    'package/package.json': '{ "main": "start.js" }',
  });
  symlinkSync(join(folder, 'lib'), join(folder, 'link'));
  const paths = ['link', 'link/index', 'link/index.js', 'link/index.ts', 'package', 'a b/c', 'a%20b/c', 'missing'];
  const specifiers = paths.flatMap((path) => [`../${path}`, join(folder, path)]);
  expectAsJiti(join(folder, 'lib/main.ts'), ['.', './', '..', '../', 'xstate', 'node:fs', ...specifiers]);
});
