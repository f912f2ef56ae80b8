// `npm test`: runs the quick checks and tests. `--all` runs all tests, and `--upgrade` and `--share` run those parts of
// `.ci/run`. Other arguments go to Vitest.
import { bootstrap } from './bootstrap.mjs';
import { elapsed, phase, run } from './run.mjs';
import { commitCount, divide, shareAt, shareCount, totalSeconds } from './shares.mjs';
import { testFiles } from './test-files.mjs';

const ALL = '--config=vitest.all.config.mjs';

/** A share starts no test after this time. It ends much earlier, unless the recorded durations are too short. */
const SHARE_LIMIT = { TIME_LIMIT_MINUTES: '18' };

const QUICK_CHECKS = [
  ['biome', 'check', '.'],
  ['node', '.scripts/lint/comment-width.mjs'],
  ['tsc', '-p', 'inspector/page', '--checkers', '1'],
  ['node', '.scripts/manifest.mjs', '--check'],
  ['node', '.scripts/docs.mjs', '--check'],
];

const vitest = (args, env) => run('vitest', ['run', ...args], { tolerate: true, env });

async function runQuick(filters) {
  if (filters.length > 0) return vitest(['--tags-filter=!exhaustive', ...filters]);
  await phase('lint, types and generated files', () =>
    Promise.all(QUICK_CHECKS.map(([name, ...args]) => run(name, args, { quiet: true }))),
  );
  return vitest(['--tags-filter=!exhaustive', '--config=vitest.quick.config.mjs']);
}

async function runShare() {
  const files = testFiles();
  const count = shareCount(files);
  const number = shareAt(commitCount(), count);
  const share = divide(files, count)[number - 1];
  const shard = `--shard=${number}/${count}`;
  const code = await vitest([ALL, shard], SHARE_LIMIT);
  const minutes = Math.round((totalSeconds(files) - totalSeconds(share)) / 2 / 60);
  process.stdout.write(
    `This was share ${number} of ${count}, with ${share.length} test files. To repeat it: npm run test:all -- ${shard}\n` +
      `Left out: the other shares, with ${files.length - share.length} files and about ${minutes} minutes. ` +
      '`.ci/run all` runs them too.\n',
  );
  return code;
}

const SUITES = {
  '--all': (filters) => vitest([ALL, ...filters]),
  '--upgrade': () => vitest([ALL, '--tags-filter=!older', ...testFiles((tags) => tags.includes('upgrade'))]),
  '--share': runShare,
};

const args = process.argv.slice(2);
const suite = args.find((argument) => Object.hasOwn(SUITES, argument));
await bootstrap();
const code = await (SUITES[suite] ?? runQuick)(args.filter((argument) => argument !== suite));
process.stderr.write(`${code === 0 ? 'all is well' : 'the tests failed'} (${elapsed()}, Node ${process.version})\n`);
process.exit(code);
