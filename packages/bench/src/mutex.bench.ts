import { writeFile } from 'node:fs/promises';
import { JSON_OPTION, parseArgumentsOrExit } from './arguments.ts';
import { measureMutex } from './mutex/measure.ts';
import { describeMutex, drawMutex } from './mutex/report.ts';

// The algorithms for mutual exclusion: messages per entry, and the time between a release and the next entry, beside
// their formulas. Run: npm run bench -- mutex [--schedules N] [--seed N] [--json] [--svg FILE] The same seed gives the
// same results.

/** Cluster sizes. Maekawa's request sets form a grid for 49 members, and a projective plane for the other sizes. */
const SIZES = [3, 7, 13, 21, 31, 49];

const values = parseArgumentsOrExit({
  name: 'mutex',
  about:
    'Counts the messages of the algorithms for mutual exclusion, and the time between a release and the next entry.',
  options: {
    schedules: { type: 'string', is: 'NUMBER', default: '1000', about: "random schedules for Maekawa's algorithm" },
    seed: { type: 'string', is: 'NUMBER', default: '1', about: 'seed; the same seed gives the same results' },
    svg: { type: 'string', is: 'FILE', about: 'draw the messages an entry to this file' },
    json: JSON_OPTION,
  },
});

const report = measureMutex(SIZES, Math.max(1, Math.round(Number(values.schedules))), Number(values.seed), (text) => {
  process.stderr.write(`${text}\n`);
});
if (values.svg !== undefined) await writeFile(values.svg, drawMutex(report));
process.stdout.write(values.json ? `${JSON.stringify(report)}\n` : describeMutex(report));
