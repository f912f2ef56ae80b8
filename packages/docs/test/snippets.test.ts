/** @module-tag slow */

import { existsSync, readFileSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join, posix, resolve } from 'node:path';
import { packTarball, runInCleanShell } from '@synod/test-support/command/packed';
import { emptyDirectory } from '@synod/test-support/command/synod';
import { lacksPostgres } from '@synod/test-support/postgres';
import { afterAll, describe, expect, it } from 'vitest';
import { headingsOf, mapLinks } from '../src/markdown.ts';
import { read } from '../src/pages.ts';
import { ROOT } from '../src/paths.ts';
import { namesByImport } from '../src/reference/api-names.ts';
import { type Snippet, snippets } from '../src/snippets.ts';
import { followPage, needsDatabase } from './support/play.ts';
import { importInApp, installedApp, uninstall } from './support/project.ts';
import { at, byFile, isCode, runCode, typeErrorsOfSnippets } from './support/run-snippets.ts';
import { shell } from './support/shell.ts';

const all = snippets();
const having = (how: Snippet['how']) => all.filter((each) => each.how === how);

afterAll(uninstall);

describe('each snippet', () => {
  it('is run here, or by the test that its page names', () => {
    expect(having('untested').map((each) => `${at(each)} ${each.text}`)).toEqual([]);
    expect(having('elsewhere').filter(({ note }) => !existsSync(join(ROOT, note)))).toEqual([]);
  });

  it('that is copied from a source file is still in that file', () => {
    const unindented = (text: string) => text.replace(/^ +/gm, '');
    const stale = having('copied').filter(({ text, note }) => !unindented(read(note)).includes(unindented(text)));
    expect(stale.map(at)).toEqual([]);
  });

  it('that starts a node by hand matches the command of the tested systemd unit', () => {
    const [, command] = /^ExecStart=(.*)$/m.exec(read('packages/docs/book/operate-kv.md')) ?? [];
    expect(all.find(({ info }) => info === 'start')?.text).toBe(`sudo -u synod ${command}\n`);
  });

  it('is reported as untested if nothing runs it', () => {
    const page = '```ts\nconst a = 1;\n```\n\n```sh\nmake all\n```\n\n```toml\na = 1\n```\n';
    const hows = (file: string) => snippets([file], () => page).map(({ how }) => how);
    expect(hows('packages/docs/book/new.md')).toEqual(['untested', 'played', 'untested']);
    expect(hows('packages/new/README.md')).toEqual(['evaluated', 'untested', 'untested']);
  });

  it('follows the comments of its page', () => {
    const block = '```ts\nconst a = 1;\n```\n';
    const of = (page: string) => snippets(['packages/docs/book/new.md'], () => page).map(({ how, note }) => how + note);
    expect(of(`<!-- source: /a -->\n${block}<!-- test: /b -->\n${block}${block}`)).toEqual([
      'copied/a',
      'elsewhere/b',
      'untested',
    ]);
    expect(of(`<!-- test of this page: /c -->\n\n${block}${block}`)).toEqual(['elsewhere/c', 'elsewhere/c']);
    expect(of(`<!-- no walkthrough -->\n\n${block}`)).toEqual(['evaluated']);
  });
});

describe('a simulated reader of the docs', { tags: 'exhaustive' }, () => {
  for (const [file, blocks] of byFile(having('played')))
    it.skipIf(lacksPostgres && needsDatabase(blocks))(`follows ${file}`, () => followPage(file, blocks));

  for (const snippet of having('evaluated'))
    it(`runs the code of ${at(snippet)}`, (context) => runCode(snippet, context));

  it('runs the blocks of packages/docs/book/kv.md as one program', async () => {
    const { SnippetHost } = await import('./support/evaluate.ts');
    const { createKvClient } = await importInApp<typeof import('@synod/kv/client')>('synod/kv/client');
    const host = new SnippetHost(false);
    const node = await host.own.createKvNode({ system: await host.system('n1'), peers: [] });
    const server = host.own.createKvServer({ node, port: 0 });
    await server.start();
    host.addresses.set(/http:\/\/127\.0\.0\.1:740\d/g, server.url).set('10.0.0.7', '127.0.0.1');
    // The store's own test of this page compares the printed values. The last block's watch prints 0, and then ends.
    host.outcome = () => expect(host.printed.at(-1)).toBe(0);
    const blocks = snippets(['packages/docs/book/kv.md']).filter(({ language }) => language === 'ts');
    await host.evaluate(blocks.map(({ text }) => text).join(''), {
      createKvClient: (options: { endpoints: string[] }) => createKvClient({ ...options, timeoutMs: 60_000 }),
    });
  });

  it("cannot import the workspace's modules", async () => {
    await expect(importInApp('@synod/runtime')).rejects.toThrow(/Cannot find package/);
    const { createSystem } = await importInApp<typeof import('@synod/runtime')>('synod/runtime');
    expect(createSystem).not.toBe((await import('@synod/runtime')).createSystem);
  });
});

it('the installed package has the pages that the command names', { tags: 'exhaustive' }, async () => {
  const folder = await installedApp();
  const node = shell(folder, 'synod --help; synod check --help; synod explain ENTITY_CROSS_SITE');
  expect(await node.status, node.output).toBe(0);
  const named = node.output.match(/[\w./@+-]+\.md\b/g) ?? [];
  expect(named.map((file) => existsSync(resolve(folder, file)))).toEqual(Array(5).fill(true));
});

it('the tarball has the generated reference, and all that it links', { tags: 'exhaustive' }, async () => {
  const folder = await emptyDirectory();
  await runInCleanShell(folder, 'tar', '-xzf', await packTarball(), '--strip-components=1');
  const packed = (file: string) => readFileSync(join(folder, file), 'utf8');
  const pointers = ['AGENTS.md', ...['index', 'api', 'cli'].map((name) => `packages/docs/reference/${name}.md`)];
  const named = pointers.map((file) => packed(file).match(/\.package\/reference\/[\w/-]+\.md/g) ?? []);
  for (const files of named.slice(0, 2))
    expect(files.toSorted()).toEqual(['.package/reference/api.md', '.package/reference/cli.md']);

  // The loop also visits the pages that it adds.
  const pages = new Set(named.flat());
  for (const file of pages) {
    expect(packed(file), file).not.toMatch(/^---|v-pre|&#\d+;|\{#|@synod\//);
    expect(packed(file), file).not.toContain(ROOT);
    mapLinks(packed(file), (path, anchor) => {
      const target = posix.join(posix.dirname(file), path);
      expect(packed(target).includes(anchor && `<a id="${anchor.slice(1)}">`), `${file}: ${path}${anchor}`).toBe(true);
      if (target.startsWith('.package/')) pages.add(target);
      return path;
    });
  }
  expect([...pages].map((file) => headingsOf(packed(file))[0]?.text).sort()).toEqual(
    ['API', 'Command line', 'Shapes', ...namesByImport().keys()].sort(),
  );
  expect(packed('.package/reference/cli.md')).toMatch(/^### synod kv shard move\n.*--from/ms);
  expect(packed('.package/reference/api/entities.md')).toMatch(
    /```ts\nentities<TMachine .*\n```\n\nOpens the entities/,
  );
});

it('the installed package exports every value that a snippet imports from it', { tags: 'exhaustive' }, async () => {
  const imports = new Set(all.flatMap(({ text }) => text.match(/^import (?!type )[^;']* from 'synod\b[^']*'/gm) ?? []));
  expect(imports.size).toBeGreaterThan(40);
  const folder = await installedApp();
  const modules = [...imports].map((line) => line.replace(/\btype \w+( as \w+)?,?/g, ''));
  for (const [index, text] of modules.entries()) await writeFile(join(folder, `${index}.js`), text);
  await writeFile(join(folder, 'all.js'), modules.map((_, index) => `import './${index}.js';`).join('\n'));
  const node = shell(folder, 'node all.js');
  expect(await node.status, node.output).toBe(0);
});

// Some snippets run against stubs, which would not notice invalid options.
it('each snippet passes the type check', { tags: 'exhaustive' }, async () => {
  expect(await typeErrorsOfSnippets(all.filter(isCode))).toEqual([]);
});
