// `npm run release -- VERSION`: runs `.ci/run all`, sets the version, closes the changelog's section,
// commits and tags. It pushes nothing.
import { execFileSync, spawnSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';

const git = (...args) => execFileSync('git', args, { encoding: 'utf8' }).trim();
const read = (file) => readFileSync(file, 'utf8');

function refuse(text) {
  process.stderr.write(`${text}\n`);
  process.exit(2);
}

function replaceIn(patterns, before, after) {
  for (const file of git('ls-files', ...patterns).split('\n'))
    if (read(file).includes(before)) writeFileSync(file, read(file).replaceAll(before, after));
}

const [version = ''] = process.argv.slice(2);
const old = JSON.parse(read('package.json')).version;
const [, notes] = /^## Unreleased\n(.*?)^## /ms.exec(read('CHANGELOG.md')) ?? [];
if (!/^\d+\.\d+\.\d+$/.test(version) || version.localeCompare(old, 'en', { numeric: true }) < 0)
  refuse(`Give the version ${old} or a later one: npm run release -- MAJOR.MINOR.PATCH`);
if (git('status', '--porcelain') !== '') refuse('There are changes that are not committed; commit them first.');
if (git('tag', '--list', `v${version}`) !== '') refuse(`The tag v${version} exists; choose another version.`);
if (!notes?.trim())
  refuse('CHANGELOG.md has nothing under "## Unreleased"; write what this release changes for users.');
if (spawnSync('.ci/run', ['all'], { stdio: 'inherit' }).status !== 0)
  refuse('.ci/run all failed; nothing was released.');

replaceIn(['package.json', '*/package.json', ':!**/fixtures/**'], `"version": "${old}"`, `"version": "${version}"`);
replaceIn(['packages/terminal/src/version.ts', 'runtime/src/release.ts'], `'${old}'`, `'${version}'`);
replaceIn(['*.md'], `synod-${old}.tgz`, `synod-${version}.tgz`);
replaceIn(['CHANGELOG.md'], '## Unreleased\n', `## Unreleased\n\n## ${version}\n`);
git('commit', '--all', '--message', `Release ${version}`);
git('tag', '--annotate', '--cleanup=whitespace', '--message', `Synod ${version}\n${notes}`, `v${version}`);
process.stdout.write(`Tagged v${version}. To publish it: git push --follow-tags\n`);
