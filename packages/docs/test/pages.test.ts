import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { emptyDirectory } from '@synod/test-support/command/synod';
import { expect, it } from 'vitest';
import { brokenLinks } from '../src/links.ts';
import { declarationOf, sectionOf } from '../src/markdown.ts';
import { read, withIncludes, withRepositoryUrl, withSiteLinks } from '../src/pages.ts';
import { pageFiles } from '../src/paths.ts';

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
  const include = (part: string) => withIncludes('packages/docs/index.md', `<!-- include: ../../README.md#${part} -->`);
  expect(include('limits')).toContain('](../../SECURITY.md)');
  expect(() => include('gone')).toThrow(/nothing to include/);
});

it('fills the repository URL into commands', () => {
  const page = '# synod/rpc\n`git clone URL`, `git+URL#v1`, a URL';
  expect(withRepositoryUrl(page, 'https://a.example/b')).toBe(
    '# synod/rpc\n`git clone https://a.example/b`, `git+https://a.example/b#v1`, a URL',
  );
});

it('pages import from synod/…, never from @synod/…', () => {
  const explainBothNames = ['ARCHITECTURE.md', 'CHANGELOG.md', 'CONTRIBUTING.md'];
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
