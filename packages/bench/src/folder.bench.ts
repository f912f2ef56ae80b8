import { spawnSync } from 'node:child_process';
import { copyFileSync, mkdtempSync, rmSync, symlinkSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { JSON_OPTION, parseArgumentsOrExit } from './arguments.ts';

// The machines are copies of one small example, so the ratio shows what the command spends around the searches.

const MACHINES = 12;

const values = parseArgumentsOrExit({
  name: 'folder',
  about: 'Compares the time that synod check takes for a folder of twelve small machines with its time for one.',
  options: {
    runs: { type: 'string', is: 'NUMBER', default: '5', about: 'number of runs; the fastest counts' },
    json: JSON_OPTION,
  },
});

const inPackages = (path: string): string => fileURLToPath(new URL(`../../${path}`, import.meta.url));

function secondsToCheck(path: string): number {
  const begun = performance.now();
  const { status, stdout, stderr } = spawnSync(process.execPath, [inPackages('cli/dist/main.js'), 'check', path]);
  if (status !== 0) throw new Error(`The check of ${path} failed: ${stdout}${stderr}`);
  return (performance.now() - begun) / 1_000;
}

const folder = mkdtempSync(join(tmpdir(), 'synod-bench-'));
try {
  symlinkSync(inPackages('examples/node_modules'), join(folder, 'node_modules'), 'junction');
  for (let at = 0; at < MACHINES; at++) copyFileSync(inPackages('examples/src/fetch.ts'), join(folder, `${at}.ts`));
  let one = Infinity;
  let all = Infinity;
  for (let run = 0; run < Number(values.runs); run++) {
    one = Math.min(one, secondsToCheck(join(folder, '0.ts')));
    all = Math.min(all, secondsToCheck(folder));
  }
  const ratio = all / one;
  const text = `1 machine: ${one.toFixed(2)} s; ${MACHINES} machines: ${all.toFixed(2)} s; ratio: ${ratio.toFixed(1)}`;
  process.stdout.write(`${values.json ? JSON.stringify({ one, all, ratio }) : text}\n`);
} finally {
  rmSync(folder, { recursive: true });
}
