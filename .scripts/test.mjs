// `npm test`: runs the quick checks and tests. `--all` adds the exhaustive tests, and `--release` runs those that only a release
// needs. Other arguments go to Vitest.
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { bootstrap } from './bootstrap.mjs';
import { elapsed, phase, root, run } from './run.mjs';
import { filesBelow, packages, UNCOMPILED_PACKAGES } from './workspace.mjs';

const SUITES = { '--all': '--config=vitest.all.config.ts', '--release': '--config=vitest.release.config.ts' };
const suite = process.argv.find((argument) => Object.hasOwn(SUITES, argument));
const all = suite === '--all';
const filters = process.argv.slice(2).filter((argument) => argument !== suite);

/** The test files that are exhaustive as a whole. Vitest would import each, only to skip its tests. */
async function exhaustiveFiles() {
  const folders = [...(await packages()), ...UNCOMPILED_PACKAGES].map((folder) => `${folder}/test`);
  const files = (await Promise.all([...folders, 'machines/src'].map(filesBelow))).flat();
  const isTagged = (file) => readFileSync(join(root, file), 'utf8').startsWith('/** @module-tag exhaustive */');
  return files.filter((file) => file.endsWith('.test.ts') && isTagged(file));
}

await bootstrap();
const checksAll = filters.length === 0 && suite !== '--release';
if (checksAll) {
  const quiet = (name, ...args) => run(name, args, { quiet: true });
  await phase('lint, types and generated files', () =>
    Promise.all([
      quiet('biome', 'check', '.'),
      quiet('tsc', '-p', 'inspector/page', '--checkers', '1'),
      quiet('node', '.scripts/manifest.mjs', '--check'),
      quiet('node', '.scripts/docs.mjs', '--check'),
      // The slow checks: the types of tests, and the generated tests of the examples.
      ...(all ? [quiet('tsc', '-p', 'tsconfig.test.json'), quiet('node', '.scripts/examples.mjs', '--check')] : []),
    ]),
  );
}
const choice = SUITES[suite] ?? '--tags-filter=!exhaustive';
const excluded = suite || filters.length > 0 ? [] : (await exhaustiveFiles()).map((file) => `--exclude=${file}`);
const IMPORT_RULES = ['--config', '.dependency-cruiser.cjs', 'packages', 'machines', 'runtime', 'inspector'];
// The check of the import rules is slow and uses one core, so it runs beside the tests.
const [code, importsCode] = await Promise.all([
  run('vitest', ['run', choice, ...excluded, ...filters], { tolerate: true }),
  checksAll ? run('depcruise', IMPORT_RULES, { quiet: true, tolerate: true }) : 0,
]);
if (importsCode !== 0) {
  process.stderr.write('The import rules are violated; npm run check:imports lists the violations.\n');
  process.exit(importsCode);
}
if (code === 0 && excluded.length > 0)
  process.stdout.write(`${excluded.length} more files have only slow tests, and were not loaded.\n`);
process.stderr.write(
  code === 0
    ? `all is well (${elapsed()}, Node ${process.version})\n`
    : `the tests failed (${elapsed()}, Node ${process.version})\n`,
);
process.exit(code);
