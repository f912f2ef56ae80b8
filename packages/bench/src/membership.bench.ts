import { spawnSync } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { JSON_OPTION, parseArgumentsOrExit } from './arguments.ts';
import { describeGossip, measureGossip } from './membership/gossip.ts';
import {
  describeLifeguard,
  LOSS_SCENARIOS,
  LOSSY_SLOW_SCENARIOS,
  MEMBER_COUNT,
  measureLifeguard,
  SLOW_SCENARIOS,
  STOPPED_SCENARIOS,
} from './membership/lifeguard.ts';
import { describePhi, drawPhi, measurePhi } from './membership/phi.ts';
import { describeRealCluster, measureRealCluster } from './membership/real.ts';
import { describeScale, measureScale, SCALE_PLANS } from './membership/scale.ts';
import type { ProgressCallback } from './membership/table.ts';

// Failure detection and membership: SWIM, Lifeguard, gossip and the φ detector in simulated time, and a hundred members
// over real sockets.
// Run: npm run bench -- membership [--only swim|lifeguard|gossip|phi|real] [--members N] [--seed N] [--json] [--svg
// FILE] `--members` skips larger clusters in the SWIM part; `--svg` draws the curves of the φ part.
// The simulated parts give the same results for the same seed. All parts together take about half an hour.

const PARTS = ['swim', 'lifeguard', 'gossip', 'phi', 'real'] as const;

const values = parseArgumentsOrExit({
  name: 'membership',
  about:
    'Measures failure detection and membership: SWIM, Lifeguard, gossip and the φ detector. All parts together take about half an hour.',
  options: {
    only: { type: 'string', is: PARTS, about: 'run only this part' },
    members: { type: 'string', is: 'NUMBER', about: 'for swim: skip larger clusters' },
    seed: { type: 'string', is: 'NUMBER', default: '1', about: 'seed; the same seed gives the same simulated results' },
    svg: { type: 'string', is: 'FILE', about: 'for phi: draw the curves to this file' },
    json: JSON_OPTION,
  },
});

/** 10,000 members need about 5 GB, more than the default heap. A larger young generation saves a third of the time. */
const ROOM = ['--max-old-space-size=6144', '--max-semi-space-size=64'];
if (!ROOM.every((flag) => process.execArgv.includes(flag))) {
  const again = [...process.execArgv, ...ROOM, fileURLToPath(import.meta.url), ...process.argv.slice(2)];
  const { status } = spawnSync(process.execPath, again, { stdio: 'inherit' });
  process.exit(status ?? 1);
}

const seed = Number(values.seed);
const parts = values.only === undefined ? PARTS : PARTS.filter((part) => part === values.only);
if (!Number.isSafeInteger(seed)) {
  process.stderr.write(`Invalid --seed "${values.seed}": expected an integer.\n`);
  process.exit(2);
}

const began = performance.now();
const progress: ProgressCallback = (text) =>
  void process.stderr.write(`${((performance.now() - began) / 1_000).toFixed(0).padStart(5)} s  ${text}\n`);

/** The result of a part, as data and as text. */
interface Report {
  readonly data: unknown;
  readonly text: string;
}

const run: Record<(typeof PARTS)[number], () => Report | Promise<Report>> = {
  swim: () => {
    const most = Number(values.members ?? Number.POSITIVE_INFINITY);
    const plans = SCALE_PLANS.filter(({ members }) => members <= most);
    const data = measureScale(plans, seed, progress);
    return { data, text: describeScale(data) };
  },
  lifeguard: () => {
    const options = { members: MEMBER_COUNT, seed, runs: 1 };
    const data = {
      loss: measureLifeguard(LOSS_SCENARIOS, { ...options, runs: 3 }, progress),
      slow: measureLifeguard(SLOW_SCENARIOS, options, progress),
      slowAndLoss: measureLifeguard(LOSSY_SLOW_SCENARIOS, options, progress),
      stopped: measureLifeguard(STOPPED_SCENARIOS, options, progress),
    };
    const text = [
      describeLifeguard('False positives with message loss', data.loss),
      describeLifeguard('5 % of the members slow: alternately blocked and free', data.slow),
      describeLifeguard('5 % of the members slow, with message loss', data.slowAndLoss),
      describeLifeguard('5 % of the members stopped including their timers, with message loss', data.stopped),
    ].join('\n');
    return { data, text };
  },
  gossip: () => {
    const data = measureGossip(seed, progress);
    return { data, text: describeGossip(data) };
  },
  phi: async () => {
    const data = measurePhi(seed, progress);
    if (values.svg !== undefined) await writeFile(values.svg, drawPhi(data));
    return { data, text: describePhi(data) };
  },
  real: async () => {
    const data = await measureRealCluster({}, progress);
    return { data, text: describeRealCluster(data) };
  },
};

const reports: Record<string, unknown> = { seed };
for (const part of parts) {
  const { data, text } = await run[part]();
  reports[part] = data;
  if (!values.json) process.stdout.write(`${text}\n`);
}
if (values.json) process.stdout.write(`${JSON.stringify(reports)}\n`);
