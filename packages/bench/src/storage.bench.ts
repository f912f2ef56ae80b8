import { mkdtemp, open, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Sequence } from '@synod/protocol';
import { durableChanges } from '@synod/protocol/internal/host';
import { createLmdbStorage } from '@synod/runtime';
import { JSON_OPTION, parseArgumentsOrExit } from './arguments.ts';

// Cost of appending one entry to a short and to a long log, in memory and on disk.
// Run: npm run bench -- storage [--json]

const STEPS = 20_000;
const WRITES = 200;
/** Writes that are not counted, because the disk is still busy with the initial log. */
const WARM_UP = 1_000;

interface Row {
  readonly what: string;
  readonly entries: number;
  /** The median over all rounds, in microseconds per call. */
  readonly medianUs: number;
}

const entry = (index: number) => ({
  kind: 'command',
  term: 1,
  clientId: 1,
  sequenceNum: index,
  command: 'x'.repeat(64),
});

const median = (values: readonly number[]): number => [...values].sort((a, b) => a - b)[values.length >> 1] as number;

/** The median time per call over several rounds of `count` calls. */
function time(count: number, work: () => void): number {
  const rounds = Array.from({ length: ROUNDS }, () => {
    const started = performance.now();
    for (let call = 0; call < count; call++) work();
    return ((performance.now() - started) * 1_000) / count;
  });
  return median(rounds);
}

function memory(log: Sequence<object>): Row[] {
  const entries = log.length;
  const one = [entry(entries)];
  const longer = log.append(one);
  return [
    { what: 'append one entry', entries, medianUs: time(STEPS, () => void log.append(one)) },
    { what: 'cut the last 10 entries off', entries, medianUs: time(STEPS, () => void log.take(entries - 10)) },
    {
      what: 'find what a step changed',
      entries,
      medianUs: time(STEPS, () => void durableChanges(['log'], { log }, { log: longer })),
    },
  ];
}

/**
 * Each write waits for the disk before the next one starts, because a batched commit would hide the cost of a single
 * write. As a lower bound, appending and syncing the same bytes to a plain file is measured alternately.
 */
async function disk(log: Sequence<object>): Promise<Row[]> {
  const directory = await mkdtemp(join(tmpdir(), 'synod-bench-'));
  const storage = createLmdbStorage({ directory, cluster: 'bench' });
  const file = await open(join(directory, 'bare'), 'w');
  try {
    await storage.open('n1');
    await storage.write('raft', [{ field: 'log', kind: 'sequence', keep: 0, items: log.slice(0) }]);
    let keep = log.length;
    const write = async () => {
      await storage.write('raft', [{ field: 'log', kind: 'sequence', keep, items: [entry(keep)] }]);
      keep++;
    };
    const bytes = Buffer.from(JSON.stringify(entry(keep)));
    const append = async () => {
      await file.write(bytes);
      await file.datasync();
    };
    await costs(WARM_UP, write);
    const written: Cost[] = [];
    const appended: Cost[] = [];
    for (let round = 0; round < ROUNDS; round++) {
      written.push(await costs(WRITES, write));
      appended.push(await costs(WRITES, append));
    }
    const entries = log.length;
    const rows = (what: string, found: readonly Cost[]): Row[] => [
      { what, entries, medianUs: median(found.map(({ us }) => us)) },
      { what: `${what}, CPU time`, entries, medianUs: median(found.map(({ cpuUs }) => cpuUs)) },
    ];
    return [...rows('write one entry to disk', written), ...rows('append it to a bare file', appended)];
  } finally {
    await file.close();
    await storage.close();
    await rm(directory, { recursive: true, force: true });
  }
}

interface Cost {
  /** The median time of a call. */
  readonly us: number;
  /** CPU time of the whole process for each call. */
  readonly cpuUs: number;
}

/** Measures `count` sequential calls. */
async function costs(count: number, work: () => Promise<void>): Promise<Cost> {
  const before = process.cpuUsage();
  const times: number[] = [];
  for (let call = 0; call < count; call++) {
    const started = performance.now();
    await work();
    times.push((performance.now() - started) * 1_000);
  }
  const { user, system } = process.cpuUsage(before);
  return { us: median(times), cpuUs: (user + system) / count };
}

const { json, ...sizes } = parseArgumentsOrExit({
  name: 'storage',
  about: 'Measures the cost of appending one entry to a short and to a long log, in memory and on disk.',
  options: {
    json: JSON_OPTION,
    rounds: { type: 'string', is: 'NUMBER', default: '7', about: 'number of rounds, whose median counts' },
    entries: { type: 'string', is: 'NUMBER', default: '1000000', about: 'length of the long log' },
  },
});
const ROUNDS = Math.max(1, Number(sizes.rounds));
const LENGTHS = [1_000, Math.max(1_000, Math.round(Number(sizes.entries)))] as const;
const rows: Row[] = [];
for (const length of LENGTHS) {
  const log = Sequence.from(Array.from({ length }, (_, index) => entry(index)));
  rows.push(...memory(log), ...(await disk(log)));
}

const whats = [...new Set(rows.map(({ what }) => what))];
const table = whats.map((what) => {
  const [small, large] = LENGTHS.map(
    (length) => rows.find((row) => row.what === what && row.entries === length)?.medianUs ?? Number.NaN,
  );
  return { what, small: small as number, large: large as number, ratio: (large as number) / (small as number) };
});
if (json) process.stdout.write(`${JSON.stringify({ unit: 'microseconds, median', lengths: LENGTHS, rows: table })}\n`);
else {
  process.stdout.write(
    `${'median µs per step; entries:'.padEnd(34)}${LENGTHS.map((length) => length.toLocaleString('en-US').padStart(14)).join('')}${'ratio'.padStart(8)}\n`,
  );
  for (const { what, small, large, ratio } of table) {
    process.stdout.write(
      `${what.padEnd(34)}${small.toFixed(2).padStart(14)}${large.toFixed(2).padStart(14)}${ratio.toFixed(2).padStart(8)}\n`,
    );
  }
}
