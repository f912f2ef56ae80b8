/** @module-tag slow */

import { readFileSync } from 'node:fs';
import { expect, it } from 'vitest';

const ROOT = new URL('../../../', import.meta.url);
const page = readFileSync(new URL('machines/ADD-A-PROTOCOL.md', ROOT), 'utf8');

/** Blocks of code that name their file. */
const quotes = [...page.matchAll(/```ts (\S+)\n([\s\S]*?)```/g)].map(([, file = '', code = '']) => ({ file, code }));

it('quotes the code of the protocol as it is', () => {
  expect(quotes.length).toBeGreaterThan(5);
  for (const { file, code } of quotes) {
    const source = readFileSync(new URL(file, ROOT), 'utf8');
    for (const part of code.split('…\n')) expect(source).toContain(part);
  }
});
