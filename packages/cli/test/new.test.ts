/** @module-tag slow */

import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { synod, synodJson } from '@synod/test-support/command/synod';
import { expect, it, onTestFinished } from 'vitest';

/** Use a folder inside the package, where the template's imports resolve. */
async function folderForProtocols(): Promise<string> {
  const folder = await mkdtemp(fileURLToPath(new URL('../dist/new-', import.meta.url)));
  onTestFinished(() => rm(folder, { recursive: true }));
  return folder;
}

it('synod new creates a protocol that passes check and sim', { tags: 'exhaustive' }, async () => {
  const lease = join(await folderForProtocols(), 'lease');
  expect(await synodJson('new', lease)).toMatchObject({ folder: lease, install: [] });
  expect((await synod('check', lease)).out).toMatch(/✓ always +Mutual Exclusion: holds/);
  const { code, out } = await synod('sim', lease, '--seed', '1', '--seconds', '10');
  expect([code, out]).toEqual([0, expect.stringContaining('no property was violated')]);
  expect((await synod('mutants', lease)).err).toContain('There are no mutants in lease');
});

it('a folder whose specification is beside the charts loads', async () => {
  const lease = join(await folderForProtocols(), 'lease');
  await synod('new', lease);
  const specification = await readFile(join(lease, 'verify/specification.ts'), 'utf8');
  await writeFile(join(lease, 'specification.ts'), specification.replaceAll("'../", "'./"));
  await rm(join(lease, 'verify'), { recursive: true });
  expect((await synod('check', lease)).out).toMatch(/✓ always +Mutual Exclusion: holds/);

  for (const file of ['messages.ts', 'server.ts', 'client.ts']) await rm(join(lease, file));
  expect((await synod('new', lease)).err).toContain('specification.ts already exists');
});

it('synod new never overwrites files, and explains each refusal', async () => {
  const folder = await folderForProtocols();
  const lease = join(folder, 'lease');
  await synod('new', lease);
  await rm(join(lease, 'messages.ts'));
  const before = await readFile(join(lease, 'server.ts'), 'utf8');
  expect(await synod('new', lease)).toMatchObject({ code: 2, err: expect.stringContaining('nothing was changed') });
  expect(await readFile(join(lease, 'server.ts'), 'utf8')).toBe(before);
  expect(await readdir(lease)).not.toContain('messages.ts');
  expect((await synod('new', join(folder, 'My Lease'))).err).toMatch(/USAGE: .*lower-case/);
  expect(await readdir(folder)).toEqual(['lease']);
});
