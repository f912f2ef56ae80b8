// `npm test`: runs the quick checks and tests. `--all` runs all of them, and `--release` runs the tests that `.ci/run`
// leaves out. Other arguments go to Vitest.
import { bootstrap } from './bootstrap.mjs';
import { elapsed, phase, run } from './run.mjs';

const ALL = '--config=vitest.all.config.mjs';
const SUITES = { '--all': [ALL], '--release': [ALL, '--tags-filter=release || longer'] };
const QUICK_SUITE = '--config=vitest.quick.config.mjs';
const suite = process.argv.find((argument) => Object.hasOwn(SUITES, argument));
const filters = process.argv.slice(2).filter((argument) => argument !== suite);

const QUICK_CHECKS = [
  ['biome', 'check', '.'],
  ['node', '.scripts/lint/comment-width.mjs'],
  ['tsc', '-p', 'inspector/page', '--checkers', '1'],
  ['node', '.scripts/manifest.mjs', '--check'],
  ['node', '.scripts/docs.mjs', '--check'],
];
const SLOW_CHECKS = [
  ['tsc', '-p', 'tsconfig.test.json'],
  ['node', '.scripts/examples.mjs', '--check'],
  ['depcruise', '--config', '.dependency-cruiser.cjs', 'packages', 'machines', 'runtime', 'inspector'],
];

const check = (commands) =>
  phase('lint, types and generated files', () =>
    Promise.all(commands.map(([name, ...args]) => run(name, args, { quiet: true }))),
  );

await bootstrap();
const isWhole = filters.length === 0;
if (isWhole && suite !== '--release') await check(suite ? [...QUICK_CHECKS, ...SLOW_CHECKS] : QUICK_CHECKS);
const choice = suite ? SUITES[suite] : ['--tags-filter=!exhaustive && !release', ...(isWhole ? [QUICK_SUITE] : [])];
const code = await run('vitest', ['run', ...choice, ...filters], { tolerate: true });
process.stderr.write(`${code === 0 ? 'all is well' : 'the tests failed'} (${elapsed()}, Node ${process.version})\n`);
process.exit(code);
