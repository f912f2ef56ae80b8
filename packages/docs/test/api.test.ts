/** @module-tag slow */

import { readdirSync } from 'node:fs';
import { join } from 'node:path';
import { runInCleanShell } from '@synod/test-support/command/packed';
import { describe, expect, it } from 'vitest';
import { read } from '../src/pages.ts';
import { pageFiles, ROOT } from '../src/paths.ts';
import { exampleOf } from '../src/reference/api-example.ts';
import { namesByImport, withInstalledImports } from '../src/reference/api-names.ts';
import { snippets } from '../src/snippets.ts';

const current = namesByImport('public');
const deprecated = namesByImport('deprecated');

describe('the public API', () => {
  const all = snippets();
  it.each([...current.keys()])('has an example of %s', (path) => {
    expect(exampleOf(path, all)).toContain(` from '${path}';`);
  });

  it('has a doc comment for each name', { tags: ['exhaustive'] }, async () => {
    await runInCleanShell(ROOT, process.execPath, '.scripts/build-package.mjs');
    const { entriesOf } = await import('../src/api-report/entries.ts');
    const { exportsOf } = await import('../src/api-report/names.ts');
    const names = exportsOf(entriesOf(ROOT)).filter(({ isDeprecated }) => !isDeprecated);
    expect(names.length).toBeGreaterThan(0);
    const bare = names.filter(({ target }) => target.getDocumentationComment(undefined).length === 0);
    expect(bare.map(({ entry, name }) => `${name} of ${entry.name}`)).toEqual([]);
  });
});

/** The code and pages below a folder, with tests and templates. */
const sourcesBelow = (folder: string): string[] =>
  readdirSync(join(ROOT, folder), { withFileTypes: true })
    .filter(({ name }) => !/^(\.(?!scripts)|node_modules$|dist$|mine)/.test(name))
    .flatMap((entry) => (entry.isDirectory() ? sourcesBelow(join(folder, entry.name)) : join(folder, entry.name)))
    .filter((file) => /\.(m?js|tsx?|md)$/.test(file));

const IMPORTS = [
  /\{(?<names>[^{}]*)\} (?:from |= await import\(\s*)'(?<path>synod[^']*)'/g,
  /import\('(?<path>synod[^']*)'\)\)?\.(?<names>\w+)/g,
];

const deprecatedImportsOf = (code: string): string[] =>
  IMPORTS.flatMap((pattern) => [...withInstalledImports(code).matchAll(pattern)]).flatMap(
    ({ groups: { names = '', path = '' } = {} }) =>
      names
        .replace(/\/\*.*?\*\/|( as|:) \w+/g, '')
        .split(/\W+/)
        .filter((name) => deprecated.get(path)?.includes(name)),
  );

describe('deprecated names', () => {
  it('are found in static and dynamic imports', () => {
    const code = `import { address as cut, type Seen } from '@synod/protocol';
      const { held: hold } = await import('synod');
      (await import('synod')).took;`;
    expect(deprecatedImportsOf(code)).toEqual(['Seen', 'held', 'took']);
  });

  it('are not recommended by the manuals', () => {
    const offered = new Set([...current.values()].flat());
    const hidden = new Set([...deprecated.values()].flat().filter((name) => !offered.has(name)));
    // These pages describe Synod's own code, its history, or messages and fields with the same names.
    const others =
      /DESIGN.md$|^(ARCHITECTURE|CHANGELOG|packages\/docs\/(PACKAGE|guides\/upgrade-from)|machines\/src\/|packages\/(files\/|kv\/API))/;
    const files = pageFiles().filter((file) => !others.test(file));
    expect(files).toContain('packages/docs/reference/entities.md');
    const found = files.flatMap((file) =>
      (
        read(file)
          .split('\n## Source files')[0]
          ?.match(/(?<=`)\w*[a-z][A-Z]\w*/g) ?? []
      )
        .filter((name) => hidden.has(name))
        .map((name) => `${file}: ${name}`),
    );
    expect(found).toEqual([]);
  });

  it('are imported only by the tests of earlier releases', () => {
    const files = sourcesBelow('').filter((file) => !/\/test\/.*released|docs\/test\/api\.test/.test(file));
    expect(files).toContain('runtime/src/system.ts');
    expect(files.flatMap((file) => deprecatedImportsOf(read(file)).map((name) => `${file}: ${name}`))).toEqual([]);
  });
});
