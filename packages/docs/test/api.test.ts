/** @module-tag slow */

import { runInCleanShell } from '@synod/test-support/command/packed';
import { describe, expect, it } from 'vitest';
import { ROOT } from '../src/paths.ts';
import { exampleOf } from '../src/reference/api-example.ts';
import { namesByImport } from '../src/reference/api-names.ts';
import { snippets } from '../src/snippets.ts';

const current = namesByImport();

describe('the public API', () => {
  const all = snippets();
  it.each([...current.keys()])('has an example of %s', (path) => {
    expect(exampleOf(path, all)).toContain(` from '${path}';`);
  });

  it('has a doc comment for each name', { tags: ['exhaustive'] }, async () => {
    await runInCleanShell(ROOT, process.execPath, '.scripts/build-package.mjs');
    const { entriesOf } = await import('../src/api-report/entries.ts');
    const { exportsOf } = await import('../src/api-report/names.ts');
    const names = exportsOf(entriesOf(ROOT));
    expect(names.length).toBeGreaterThan(0);
    const bare = names.filter(({ target }) => target.getDocumentationComment(undefined).length === 0);
    expect(bare.map(({ entry, name }) => `${name} of ${entry.name}`)).toEqual([]);
  });
});
