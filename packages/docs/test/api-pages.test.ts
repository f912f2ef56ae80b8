/** @module-tag slow */

import { runInCleanShell } from '@synod/test-support/command/packed';
import { beforeAll, describe, expect, it } from 'vitest';
import { ROOT } from '../src/paths.ts';

describe('the API pages', { tags: ['exhaustive'] }, () => {
  const pages = new Map<string, string>();
  const matches = (pattern: RegExp) => [...pages.values()].flatMap((page) => page.match(pattern) ?? []);
  const signatures = () => matches(/(?<= v-pre>).*?(?=<\/(pre|code)>)/g);

  beforeAll(async () => {
    await runInCleanShell(ROOT, process.execPath, '.scripts/build-package.mjs');
    const { apiPages } = await import('../src/reference/api.ts');
    for (const [file, page] of await apiPages())
      pages.set(
        file.replace('api/', ''),
        page.replace(/&#(\d+);/g, (_, code) => String.fromCharCode(code)),
      );
  }, 600_000);

  it('link each type to one declaration', () => {
    const links = [...new Set(matches(/(?<=\]\()[\w-]+\.md#[^)]+/g))].map((link) => link.split('#'));
    expect(links).toContainEqual(['shapes.md', 'type-MemoryStorageOptions']);
    expect(links.filter(([file = '', anchor]) => pages.get(file)?.split(`{#${anchor}}`).length !== 2)).toEqual([]);
  });

  it('show options with their comments, and the fields of inferred types', () => {
    expect(pages.get('testgen-play.md')).toMatch(/runActions\?: .*<br>./);
    expect(pages.get('kv-client.md')).toMatch(/KvOperation = .*key: string/);
    expect(pages.get('shapes.md')).toMatch(/>LinkFault = .*chance: number/);
    expect(pages.get('shapes.md')).toContain('write: (');
  });

  it('print signatures in full, and none is as long as the inferred type of a machine', () => {
    expect(signatures().filter((code) => /\.\.\.(?![\w[])/.test(code) || code.length > 3000)).toEqual([]);
  });

  it('print the dots of a rest parameter, also in the type of a constant or a field', () => {
    expect(pages.get('synod.md')).toContain('forgetting: (...fields: readonly string[])');
    expect(pages.get('synod.md')).toContain('streamOf: (seed: number, ...purpose: readonly string[])');
    expect(matches(/within\?: \(nodes: readonly NodeView[^)]*, \.\.\.network/g)).not.toEqual([]);
    expect(signatures().filter((code) => code.includes('__namedParameters'))).toEqual([]);
  });

  it('keep the shapes out of the search', () => {
    expect(pages.get('shapes.md')).toMatch(/^---\nsearch: false\n/);
  });
});
