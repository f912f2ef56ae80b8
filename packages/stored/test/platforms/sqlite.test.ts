/** @module-tag exhaustive */

import { execFile } from 'node:child_process';
import { isBuiltin } from 'node:module';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { emptyDirectory } from '@synod/test-support/command/synod';
import { expect, it } from 'vitest';
import { bundleInto } from './bundle.ts';
import { EXPECTED_REPORT } from './scenario.ts';

/** Node 20 has no SQLite. CI runs this file on Node 24. */
const lacksSqlite = !isBuiltin('node:sqlite') && !process.env.CI;

// It runs in a process of its own, because some versions of Node print a warning when they load the module.
it.skipIf(lacksSqlite)('a stored machine runs the scenario on SQLite', async () => {
  const folder = await emptyDirectory();
  const program = await bundleInto(folder, 'sqlite-process', 'node');
  const { stdout } = await promisify(execFile)(process.execPath, [program, join(folder, 'shop.db')]);
  expect(JSON.parse(stdout)).toEqual(EXPECTED_REPORT);
});
