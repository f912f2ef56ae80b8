/** @module-tag exhaustive */

import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { emptyDirectory } from '@synod/test-support/command/synod';
import { expect, it } from 'vitest';
import { apiReport } from '../src/api-report/report.ts';

/** The report of a package whose file `home` declares the type `Options`, which no import path exports. */
async function reportOf(home: string, options: string) {
  const folder = await emptyDirectory();
  const exports = { '.': { types: './index.d.ts' }, './m/*': { types: './m/*/index.d.ts' }, './m/closed': null };
  const files = {
    'package.json': JSON.stringify({ name: 'synod', type: 'module', exports }),
    'index.d.ts': `export { open, Box } from './${home}.js';`,
    [`${home}.d.ts`]: `export type Options = ${options};
      export declare function open(options: Options): void;
      export declare function helper(): void;
      export declare class Box<A, B = A> { private secret; }`,
    'm/a/index.d.ts': 'export declare const open: 1;',
    'm/closed/index.d.ts': 'export declare const closed: 1;',
  };
  for (const [file, text] of Object.entries(files)) {
    await mkdir(dirname(join(folder, file)), { recursive: true });
    await writeFile(join(folder, file), text);
  }
  return apiReport(folder);
}

it('the API report shows names and unexported types, and ignores locations, comments and order', async () => {
  const report = await reportOf('here', "{ mode: 'a' | 'b'; size?: number }");
  expect(report['names.txt'].match(/^synod.*/gm)).toEqual([
    'synod value Box<1-2>',
    'synod value open # open$synod',
    'synod type Box<1-2>',
    'synod/m/a value open # open$m_a',
  ]);
  expect(report['signatures.txt'].match(/^\w.*/gm)).toEqual([
    'export class Box<A, B = A> {}',
    'export const open$m_a: 1;',
    'export function open$synod(options: Options): void;',
    "type Options = { mode: 'a' | 'b'; size?: number };",
  ]);
  expect(await reportOf('moved/there', '{ size?: number; mode: "b"\n/** The default. */\n| "a" }')).toEqual(report);
});
