import { JSON_OPTION, parseArgumentsOrExit } from './arguments.ts';
import { measureChordFailures, measureChordPaths } from './placement/chord.ts';
import type { PlacementBench } from './placement/part.ts';
import { measureBalance, measureKeyMovement, measureLookups } from './placement/ring.ts';
import { measureStores } from './placement/stores.ts';

// The distribution of keys over nodes, and the cost of lookups.
// Run: npm run bench -- placement [--only PART] [--quick] [--seed N] [--json]

const PARTS: Readonly<Record<string, PlacementBench>> = {
  balance: measureBalance,
  movement: measureKeyMovement,
  lookups: measureLookups,
  'chord-paths': measureChordPaths,
  'chord-failures': measureChordFailures,
  stores: measureStores,
};

const values = parseArgumentsOrExit({
  name: 'placement',
  about: 'Measures where keys lie, and what it costs to reach them.',
  options: {
    only: { type: 'string', is: Object.keys(PARTS), about: 'run one part' },
    quick: { type: 'boolean', default: false, about: 'use small sizes' },
    seed: { type: 'string', is: 'NUMBER', default: '1', about: 'seed; the same seed gives the same counts' },
    json: JSON_OPTION,
  },
});

const progress = (text: string) => void process.stderr.write(`${text}\n`);
const report: Record<string, unknown> = {};
for (const [name, part] of Object.entries(PARTS)) {
  if (values.only !== undefined && values.only !== name) continue;
  const { figures, text } = await part({ seed: Number(values.seed), quick: values.quick, progress });
  report[name] = figures;
  if (!values.json) process.stdout.write(`${text}\n`);
}
if (values.json) process.stdout.write(`${JSON.stringify(report)}\n`);
