/** @module-tag exhaustive */
/** @module-tag upgrade */

// The programs in the manual of the last release, and its examples, run and compile with the current package.
import { readdirSync } from 'node:fs';
import { cp, symlink } from 'node:fs/promises';
import { join } from 'node:path';
import { packTarball, runInCleanShell } from '@synod/test-support/command/packed';
import { emptyDirectory } from '@synod/test-support/command/synod';
import { LAST_RELEASE, lacksOldBuild } from '@synod/test-support/old-build';
import { lacksPostgres, startPostgres } from '@synod/test-support/postgres';
import { describe, expect, it } from 'vitest';
import { DOCS, ROOT } from '../src/paths.ts';
import { EXAMPLES, followPages, lastRelease, reportCounts } from './support/last-release.ts';
import { FOR_BUNDLER, typeErrors } from './support/play.ts';
import { installedApp } from './support/project.ts';
import { at, isCode, runCode, typeErrorsOfSnippets } from './support/run-snippets.ts';
import { shell } from './support/shell.ts';
import { outputOf, startShop } from './support/shop.ts';

const release = await lastRelease();
const { checkout } = release;
const counts = { 'snippets run': 0, 'snippets type-checked': 0, 'examples run': 0, 'example files type-checked': 0 };

const filesIn = (folder: string, pattern: RegExp) =>
  readdirSync(checkout, { recursive: true, encoding: 'utf8' }).filter(
    (file) => file.startsWith(`${folder}/`) && pattern.test(file),
  );

describe.skipIf(lacksOldBuild)(`the manual of ${LAST_RELEASE.version}`, () => {
  for (const snippet of release.having('evaluated'))
    it(`runs the code of ${at(snippet)}`, async (context) => {
      await runCode(snippet, context);
      counts['snippets run']++;
    });

  followPages(release, { withCommand: false }, counts);

  it('passes the type check', async () => {
    const code = release.all.filter(isCode);
    expect(await typeErrorsOfSnippets(code)).toEqual([]);
    counts['snippets type-checked'] += code.length;
  });
});

async function startsUntil(folder: string, script: string, sign: RegExp): Promise<void> {
  const app = shell(folder, script);
  expect(await app.shows(sign), app.output).toBe(true);
}

/** Shows that an app works, in a folder with its files. */
const APPS: Record<string, (folder: string) => Promise<unknown>> = {
  agent: async (folder) => startsUntil(folder, `DATABASE_URL=${(await startPostgres()).url} jiti server.ts`, /serves/),
  async nest(folder) {
    // NestJS is not installed in the workspace, so the app gets an installation of its own.
    const copy = await emptyDirectory();
    for (const name of ['src', 'package.json', 'tsconfig.json'])
      await cp(join(folder, name), join(copy, name), { recursive: true });
    await cp(await packTarball(), join(copy, 'synod.tgz'));
    const script = `npm install && npm run build && DATABASE_URL=${(await startPostgres()).url} npm test`;
    await runInCleanShell(copy, 'sh', '-c', script);
  },
  nightly: (folder) => startsUntil(folder, 'node --import jiti/register start.ts', /writes the report, with token \d+/),
  seats: (folder) => startsUntil(folder, 'node --import jiti/register start.ts', /20 have a seat.*Sold twice: 0/),
  async shop(folder) {
    const { followReadme, json } = await startShop(folder);
    await followReadme();
    expect(await json('GET', '17')).toMatchObject({ view: { items: ['tea'] } });
  },
  tabs: (folder) => outputOf(folder, 'vite build'),
};

/** An app with the examples. Those outside `apps` import the packages by the names that they have in a checkout. */
async function appWithExamples(): Promise<string> {
  const folder = await installedApp();
  await cp(checkout, folder, { recursive: true });
  // The minimal app has only the files in which it differs from the shop.
  await cp(join(checkout, EXAMPLES, 'apps/shop'), join(folder, EXAMPLES, 'minimal-app'), {
    recursive: true,
    force: false,
  });
  await symlink(join(ROOT, EXAMPLES, 'node_modules'), join(folder, EXAMPLES, 'node_modules'));
  await symlink(join(ROOT, DOCS, 'node_modules'), join(folder, DOCS, 'node_modules'));
  return folder;
}

describe.skipIf(lacksOldBuild)(`the examples of ${LAST_RELEASE.version}`, () => {
  for (const manifest of filesIn(`${EXAMPLES}/apps`, /\/package\.json$/)) {
    const name = manifest.split('/').at(-2) as string;
    it.skipIf(lacksPostgres && ['agent', 'nest'].includes(name))(`run the app ${name}`, async () => {
      const folder = await installedApp();
      await cp(join(checkout, manifest, '..'), folder, { recursive: true });
      await (APPS[name] ?? expect.fail(name))(folder);
      counts['examples run']++;
    });
  }

  it('pass their generated tests', async () => {
    const tests = filesIn(EXAMPLES, /\.generated\.test\.ts$/);
    const output = await outputOf(await appWithExamples(), 'vitest run --no-isolate --maxWorkers=1 .generated.test.ts');
    expect(output).toContain(`${tests.length} passed (${tests.length})`);
    counts['examples run'] += tests.length;
  });

  it('pass the type check', async () => {
    // The other tests in that folder use this repository's private harnesses. The app `nest` checks its own types.
    const files = filesIn('packages', /\.tsx?$/)
      .filter((file) => !file.startsWith(`${EXAMPLES}/test/`) || file.includes('.generated.'))
      .filter((file) => !file.startsWith(`${EXAMPLES}/apps/nest/`));
    expect(await typeErrors(await appWithExamples(), files, FOR_BUNDLER)).toEqual([]);
    counts['example files type-checked'] += files.length;
  });
});

it('can run each app of the next release', () => {
  expect(Object.keys(APPS)).toEqual(expect.arrayContaining(readdirSync(join(ROOT, EXAMPLES, 'apps'))));
});

reportCounts(counts);
