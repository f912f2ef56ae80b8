import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { expect, test } from 'vitest';

const root = new URL('../../../', import.meta.url);
const read = (path: string) => readFileSync(new URL(path, root), 'utf8');

const rows = new Map(
  [...read('ARCHITECTURE.md').matchAll(/^\| `([a-z/-]+)` \| (.+) \|$/gm)].map(([, folder, text]) => [folder, text]),
);
const folders = readdirSync(new URL('packages', root))
  .map((name) => `packages/${name}`)
  .filter((folder) => existsSync(new URL(`${folder}/package.json`, root)))
  .concat('machines', 'runtime', 'inspector');

test('the table of imports has a row for each package, and no other', () => {
  expect([...rows.keys()].sort()).toEqual(folders.toSorted());
});

test('the row of a published package names exactly the packages that it depends on', () => {
  expect.hasAssertions();
  for (const folder of folders) {
    const manifest = JSON.parse(read(`${folder}/package.json`));
    if (manifest.private) continue;
    // Vite bundles the inspector's page, so the page's imports are development dependencies.
    const needed = { ...manifest.dependencies, ...(folder === 'inspector' ? manifest.devDependencies : {}) };
    const declared = Object.keys(needed).filter((name) => name.startsWith('@synod/'));
    const listed = rows.get(folder)?.match(/[a-z-]+/g) ?? [];
    expect(listed.toSorted(), folder).toEqual(declared.map((name) => basename(name)).sort());
  }
});
