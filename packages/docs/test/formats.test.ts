import { posix } from 'node:path';
import { describe, expect, it } from 'vitest';
import { read } from '../src/pages.ts';
import { DOCS, filesBelow } from '../src/paths.ts';

const page = read(`${DOCS}/reference/formats.md`);
const sources = filesBelow('')
  .filter((file) => /\/src\/.*\.ts$/.test(file) && !/^packages\/(bench|docs|examples|test-support)\//.test(file))
  .map((file) => ({ file, text: read(file) }));

/** The ways in which the source states a format's version: a constant, a header, a file's last schema, or a column. */
const VERSIONS = [
  /const \w*(?:VERSION|FORMAT) = ([1-9]\d*);/g,
  /format: 'synod-[\w-]+', version: (\d+)/g,
  /version: v\.literal\((\d+)\)(?!.*version: v\.literal)/gs,
  /migration integer NOT NULL DEFAULT (\d+)/g,
];

const captured = (text: string, pattern: RegExp) => Array.from(text.matchAll(pattern), ([, first]) => first);

describe('the page of formats', () => {
  it('lists exactly the named formats of the source', () => {
    const names = sources.flatMap(({ text }) =>
      captured(text, /(?:format: (?:v\.literal\()?|FORMAT = )'(synod-[\w-]+)'/g),
    );
    expect(names).toContain('synod-trace');
    expect(new Set(captured(page, /\| `(synod-[\w-]+)`/g))).toEqual(new Set(names));
  });

  it('links each version that the source defines, with its current number', () => {
    const defined = sources.flatMap(({ file, text }) =>
      VERSIONS.flatMap((pattern) => captured(text, pattern)).map(
        (version) => `[${version}](${posix.relative(`${DOCS}/reference`, file)})`,
      ),
    );
    expect(defined).not.toEqual([]);
    expect(new Set(page.match(/\[\d+\]\(\S+\)/g))).toEqual(new Set(defined));
  });
});
