/** @module-tag exhaustive */

import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { emptyDirectory, startCommand } from '@synod/test-support/command/synod';
import { expect, it } from 'vitest';

const MODULE = fileURLToPath(new URL('./fixtures/byte-counter.mjs', import.meta.url));
const run = (...args: string[]) => startCommand(args).ended;

it('a failure that property finds with --from replays without it', async () => {
  const saved = join(await emptyDirectory(), 'run.json');
  const found = await run('property', MODULE, '--adapter', MODULE, '--from', `${MODULE}#nearlyFull`, '--save', saved);
  expect(found.out).toContain('after 2 steps: context.count: expected 256, received 0');
  expect(JSON.parse((await run('replay', saved, '--json')).out)).toMatchObject({ repeats: true });
});

it('generate reads --from as JSON, and repeats the flag in the header', async () => {
  const from = join(await emptyDirectory(), 'from.json');
  await writeFile(from, '{ "context": { "count": 77 } }');
  const { out, code } = await run('generate', MODULE, '--from', from);
  expect(out).toMatch(/--from .*from\.json.*count: 78/s);
  expect(code).toBe(0);
});
