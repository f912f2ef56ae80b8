// `npm test`: runs the quick checks and tests. `--all` runs all tests, and `--upgrade`, `--short`, `--changed` and
// `--share` run those parts of `.ci/run`. Other arguments go to Vitest.
import { bootstrap } from './bootstrap.mjs';
import { elapsed, phase, run } from './run.mjs';
import { changedFiles, RECENT_COMMITS, shortFiles } from './selection.mjs';
import { commitCount, divide, shareAt, shareCount, totalSeconds } from './shares.mjs';
import { testFiles } from './test-files.mjs';

const ALL = '--config=vitest.all.config.mjs';

/** A part starts no test after this many minutes. It ends earlier, unless the recorded durations are too short. */
const LIMITS = { short: 5, changed: 4, share: 18 };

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

/** Without a filter, Vitest would run all files. */
const runFiles = (files, minutes) =>
  files.length > 0 ? vitest([ALL, ...files], { TIME_LIMIT_MINUTES: String(minutes) }) : 0;

const listOf = (files) => files.map((path) => `  ${path}\n`).join('');

async function runShort() {
  const files = shortFiles();
  const code = await runFiles(files, LIMITS.short);
  process.stdout.write(`These were ${files.length} test files that are short or have the tag core.\n`);
  return code;
}

async function runChanged() {
  const { chosen, leftOut } = changedFiles();
  process.stdout.write(`Changed test files to run: ${chosen.length}\n${listOf(chosen)}`);
  process.stdout.write(`Changed test files that do not fit into the time: ${leftOut.length}\n${listOf(leftOut)}`);
  const code = await runFiles(chosen, LIMITS.changed);
  process.stdout.write(
    `These were ${chosen.length} further test files that the last ${RECENT_COMMITS} commits have changed.\n` +
      `Left out for lack of time: ${leftOut.length} changed files, which are listed above.\n`,
  );
  return code;
}

async function runShare() {
  const files = testFiles();
  const count = shareCount(files);
  const number = shareAt(commitCount(), count);
  const share = divide(files, count)[number - 1];
  const shard = `--shard=${number}/${count}`;
  const inOtherParts = [...shortFiles(), ...changedFiles().chosen];
  const own = share.filter((path) => !inOtherParts.includes(path));
  const code = await runFiles(own, LIMITS.share);
  const rest = files.filter((path) => !share.includes(path) && !inOtherParts.includes(path));
  const minutes = Math.round(totalSeconds(rest) / 2 / 60);
  process.stdout.write(
    `This was share ${number} of ${count}, with ${own.length} test files. The parts short and changed have its ` +
      `other ${share.length - own.length}. To repeat all of them: npm run test:all -- ${shard}\n` +
      `Left out: the other shares, with ${rest.length} further files and about ${minutes} minutes. ` +
      '`.ci/run all` runs them too.\n',
  );
  return code;
}

const SUITES = {
  '--all': (filters) => vitest([ALL, ...filters]),
  '--upgrade': () => vitest([ALL, ...testFiles((tags) => tags.includes('upgrade'))]),
  '--short': runShort,
  '--changed': runChanged,
  '--share': runShare,
};

const args = process.argv.slice(2);
const suite = args.find((argument) => Object.hasOwn(SUITES, argument));
await bootstrap();
const code = await (SUITES[suite] ?? runQuick)(args.filter((argument) => argument !== suite));
process.stderr.write(`${code === 0 ? 'all is well' : 'the tests failed'} (${elapsed()}, Node ${process.version})\n`);
process.exit(code);
