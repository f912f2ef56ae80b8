import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { median } from 'simple-statistics';
import { JSON_OPTION, parseArgumentsOrExit } from './arguments.ts';

const { json, runs } = parseArgumentsOrExit({
  name: 'imports',
  about: 'The CPU time of a process that only imports Synod, as a multiple of that of an empty Node.',
  options: {
    runs: { type: 'string', is: 'NUMBER', default: '15', about: 'processes for each row' },
    json: JSON_OPTION,
  },
});

const CASES = {
  synod: ['protocol'],
  'synod/kv/client': ['kv/client'],
  'synod/runtime': ['runtime'],
  'a node of the store': ['kv', 'runtime', 'inspector/publisher'],
};

/** User and system time of all threads, in milliseconds, from a process's start until it has loaded these packages. */
function cpuOf(packages: readonly string[]): number {
  const imports = packages.map((name) => `import '@synod/${name}';`).join('');
  const program = `${imports} const { user, system } = process.cpuUsage(); console.log(user + system);`;
  const cwd = fileURLToPath(new URL('.', import.meta.url));
  const printed = execFileSync(process.execPath, ['--input-type=module', '-e', program], { cwd, encoding: 'utf8' });
  return Number.parseInt(printed, 10) / 1000;
}

// Each process is compared with an empty one just before it, because the speed of a machine drifts.
const rows = Object.entries(CASES).map(([what, packages]) => {
  const pairs = Array.from({ length: Math.max(1, Number(runs)) }, () => ({ empty: cpuOf([]), ms: cpuOf(packages) }));
  return { what, ms: median(pairs.map(({ ms }) => ms)), ratio: median(pairs.map(({ empty, ms }) => ms / empty)) };
});

const lines = rows.map(
  ({ what, ms, ratio }) =>
    `${what.padEnd(22)}${ms.toFixed(0).padStart(5)} ms${ratio.toFixed(1).padStart(6)} × an empty Node`,
);
process.stdout.write(`${json ? JSON.stringify(rows) : lines.join('\n')}\n`);
