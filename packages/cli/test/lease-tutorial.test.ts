/** @module-tag slow */

import { mkdir, readFile, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { packTarball, ROOT, runInCleanShell } from '@synod/test-support/command/packed';
import { emptyDirectory, startCommand } from '@synod/test-support/command/synod';
import { applyDiff, type FencedBlock, fencedBlocksOf, missingLine } from '@synod/test-support/command/walkthrough';
import { expect, it } from 'vitest';

const PAGE = join(ROOT, 'packages/docs/book/lease.md');

/** Runs the tutorial's commands, and returns their output. */
async function typed(
  folder: string,
  { text, info }: Pick<FencedBlock, 'text' | 'info'>,
  file: string,
): Promise<string> {
  const commands = text.replaceAll(/\/path\/to\/synod\/synod-[\d.]+tgz/g, file);
  const status = info === 'fails' ? '[ $? = 1 ]' : '[ $? = 0 ]';
  return runInCleanShell(folder, 'sh', '-c', `exec 2>&1; (set -e; ${commands}); ${status}`);
}

it('each command of the lease tutorial gives the documented output', { tags: 'exhaustive' }, async () => {
  expect.hasAssertions();
  const file = await packTarball();
  const folder = await emptyDirectory();
  let last = '';
  for (const block of fencedBlocksOf(await readFile(PAGE, 'utf8'))) {
    const { language, info, text, line } = block;
    const path = join(folder, info);
    if (language === 'ts') {
      await mkdir(dirname(path), { recursive: true });
      await writeFile(path, text);
    } else if (language === 'diff') await writeFile(path, applyDiff(await readFile(path, 'utf8'), text));
    else if (info === 'opens') {
      const main = join(folder, 'node_modules/synod/.package/cli/dist/main.js');
      await startCommand(text.trim().split(' ').slice(2), undefined, folder, main).saw(/http:\/\/127\.0\.0\.1/);
    } else if (language === 'sh') last = await typed(folder, block, file);
    else expect(missingLine(last, text), `${PAGE}:${line}\n${last}`).toBeUndefined();
  }
  // The page says that its simulation needs the store's guard.
  const store = join(folder, 'lease/store.ts');
  await writeFile(store, (await readFile(store, 'utf8')).replace('token >= store.token', 'true'));
  const text = 'npx synod sim lease --strict --seeds 1..50 --faults pause';
  expect(await typed(folder, { text, info: 'fails' }, file)).toContain('Fencing');
});
