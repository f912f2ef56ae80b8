// The last release that cannot run beside this one. Node runs its TypeScript with today's libraries, so the tests of
// its refusal need neither an installation nor a build.
import {
  existsSync,
  globSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { ROOT } from './command/packed.ts';
import { extractFiles, hasCommit, releaseOf } from './old-build.ts';

/** Its wire format, data directory, rows and PostgreSQL tables all have earlier versions than today's. */
export const REFUSED_RELEASE = releaseOf('0.8.0');

/** The options of a test or suite that runs that release. In CI, a missing commit fails the test. */
export const NEEDS_REFUSED_RELEASE = { skip: !process.env.CI && !hasCommit(REFUSED_RELEASE), tags: ['exhaustive'] };

const PACKAGES = ['runtime', 'machines', 'packages/*'];

/** Lets the packages in `folder` import each other's sources. */
function linkPackages(folder: string): void {
  mkdirSync(join(folder, 'node_modules/@synod'), { recursive: true });
  const manifests = PACKAGES.map((each) => `${each}/package.json`);
  for (const file of globSync(manifests, { cwd: folder })) {
    const text = readFileSync(join(folder, file), 'utf8');
    writeFileSync(join(folder, file), text.replaceAll('"@synod/source"', '"node"'));
    symlinkSync(join('../..', dirname(file)), join(folder, 'node_modules', JSON.parse(text).name));
  }
}

/** Its build generates these lists of deprecated names, which no test uses. */
function writeEmptyLists(folder: string): void {
  for (const file of globSync(`{${PACKAGES}}/src/**/{index,portable}.ts`, { cwd: folder }))
    for (const [list] of readFileSync(join(folder, file), 'utf8').matchAll(/\.\/[\w-]*deprecated\.ts/g))
      writeFileSync(join(folder, dirname(file), list), 'export {};');
}

/** The folder with the release's sources. It is below the checkout, so that they find the libraries there. */
export function refusedSources(): string {
  const folder = join(ROOT, '.synod/sources', REFUSED_RELEASE.commit);
  if (existsSync(folder)) return folder;
  mkdirSync(dirname(folder), { recursive: true });
  const draft = mkdtempSync(`${folder}-`);
  try {
    const patterns = PACKAGES.flatMap((each) => [`:(glob)${each}/package.json`, `:(glob)${each}/src/**`]);
    extractFiles(REFUSED_RELEASE, patterns, draft);
    linkPackages(draft);
    writeEmptyLists(draft);
    renameSync(draft, folder);
  } catch (error) {
    rmSync(draft, { recursive: true });
    // Another process may have come first.
    if (!existsSync(folder)) throw error;
  }
  return folder;
}

/** Loads a source file of the release, without Vite's transform. `path` is relative to its checkout. */
export const requireRefused = (path: string) => createRequire(import.meta.url)(join(refusedSources(), path));
