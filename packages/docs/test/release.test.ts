/** @module-tag slow */

import { execFileSync, spawnSync } from 'node:child_process';
import { cp, mkdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { emptyDirectory } from '@synod/test-support/command/synod';
import { expect, it } from 'vitest';
import { ROOT } from '../src/paths.ts';

it('a release sets the version everywhere, closes the changelog, and is tagged', { tags: 'exhaustive' }, async () => {
  const cwd = await emptyDirectory();
  const versioned = [
    'package.json',
    'runtime/package.json',
    'packages/terminal/src/version.ts',
    'runtime/src/release.ts',
    'README.md',
  ];
  for (const file of versioned) await cp(join(ROOT, file), join(cwd, file));
  await mkdir(join(cwd, '.ci'));
  await writeFile(join(cwd, '.ci/run'), '#!/bin/sh\n[ "$*" = all ] && exit $STATUS_OF_TESTS\n', { mode: 0o755 });
  await writeFile(join(cwd, 'CHANGELOG.md'), '## Unreleased\n\n### Added\n\n- Locks.\n\n## 0.0.1\n');
  const env = {
    PATH: process.env.PATH,
    HOME: await emptyDirectory(),
    STATUS_OF_TESTS: '1',
    GIT_AUTHOR_NAME: 'test',
    GIT_COMMITTER_NAME: 'test',
    EMAIL: 'test@localhost',
  };
  const git = (...args: string[]) => execFileSync('git', args, { cwd, env, encoding: 'utf8', stdio: 'pipe' });
  const release = (version: string) =>
    spawnSync(process.execPath, [join(ROOT, '.scripts/release.mjs'), version], { cwd, env, encoding: 'utf8' });
  git('init');
  git('add', '.');
  expect(release('99.0.0').stderr).toMatch(/not committed/);
  git('commit', '-m', 'Start');
  expect(release('0.0.9').stderr).toMatch(/or a later one/);
  expect(release('99.0.0').stderr).toMatch(/\.ci\/run all failed/);
  expect(git('tag') + git('status', '--porcelain')).toBe('');
  env.STATUS_OF_TESTS = '0';

  expect(release('99.0.0')).toMatchObject({ status: 0, stderr: '' });
  for (const file of versioned) expect(git('show', `v99.0.0:${file}`), file).toContain('99.0.0');
  expect(git('cat-file', 'tag', 'v99.0.0')).toContain('### Added\n\n- Locks.');
  expect(await readFile(join(cwd, 'CHANGELOG.md'), 'utf8')).toMatch(/^## Unreleased\n\n## 99\.0\.0\n\n### Added/);
  expect(release('99.1.0').stderr).toMatch(/nothing under "## Unreleased"/);

  expect(release('99.0.0').stderr).toMatch(/The tag v99.0.0 exists/);

  // A release must also work if package.json already has the version.
  git('tag', '--delete', 'v99.0.0');
  git('checkout', 'HEAD~', '--', 'CHANGELOG.md');
  git('commit', '-m', 'Open the changelog again');
  expect(release('99.0.0')).toMatchObject({ status: 0, stderr: '' });

  const origin = await emptyDirectory();
  git('init', '--bare', origin);
  git('remote', 'add', 'origin', origin);
  git('push', '--set-upstream', 'origin', 'HEAD');
  git('push', '--follow-tags');
  expect(git('ls-remote', '--tags', 'origin')).toContain('refs/tags/v99.0.0');
});
