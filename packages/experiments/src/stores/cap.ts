import type { Operation } from '@synod/checker/history';
import { CLIENT_TIMEOUT_MS, NODES } from '@synod/machines/internal/store-comparison';
import { formatTable } from '@synod/terminal/output';
import type { Experiment } from '../experiment.ts';
import { type ComparisonOptions, compareStores, describeSetting, type StoreComparison } from './compare.ts';
import { describeLevel, FOOTNOTE } from './consistency.ts';
import { answeredPercent, type ByType, formatFigure, meanLatencyMs } from './figures.ts';
import { type Scenario, START_MS } from './run.ts';

const MINORITY = NODES.slice(0, 2);
const CUT = { atMs: START_MS + 3_000, forMs: 10_000 };

/**
 * The interval between operations exceeds the client timeout, so all stores get the same operations at the same
 * times.
 */
const partitioned: Scenario = {
  intervalMs: [CLIENT_TIMEOUT_MS + 10, 600],
  operations: 40,
  settledMs: 30_000,
  schedule: (nodes) => [
    {
      kind: 'partition',
      ...CUT,
      between: { shape: 'groups', groups: [MINORITY, nodes.filter((node) => !MINORITY.includes(node))] },
    },
  ],
};

/** Figures for the operations that were due during the partition. */
function duringCut(histories: readonly (readonly Operation[])[]) {
  const during = histories
    .flat()
    .filter(({ invokedAt }) => invokedAt >= CUT.atMs && invokedAt + CLIENT_TIMEOUT_MS <= CUT.atMs + CUT.forMs);
  const side = (isMinority: boolean) => during.filter(({ client }) => MINORITY.includes(client) === isMinority);
  return {
    answeredPercent: { minority: answeredPercent(side(true)), majority: answeredPercent(side(false)) },
    meanLatencyMs: meanLatencyMs(during),
  };
}

export type CapReport = StoreComparison<ReturnType<typeof duringCut>>;

const HEAD = [
  ['', 'minority', '', 'majority', '', 'latency', '', ''],
  ['store', 'reads', 'writes', 'reads', 'writes', 'reads', 'writes', 'consistency'],
];

function describe(report: CapReport): string {
  const both = ({ reads, writes }: ByType, unit: string) => [formatFigure(reads, unit), formatFigure(writes, unit)];
  const rows = report.stores.map(
    ({ store, answeredPercent: { minority, majority }, meanLatencyMs: latency, consistency }) => [
      store,
      ...both(minority, '%'),
      ...both(majority, '%'),
      ...both(latency, 'ms'),
      describeLevel(consistency),
    ],
  );
  return [
    describeSetting(report),
    `For ${CUT.forMs / 1_000} s, a partition cuts off ${MINORITY.join(' and ')}, with the leader or primary.`,
    `Shown: what each side answered within ${CLIENT_TIMEOUT_MS} ms meanwhile, the mean latency, and the strongest level that held in all runs.`,
    '',
    formatTable([...HEAD, ...rows], (row) => (HEAD.some((head) => head === row) ? 'bold' : undefined)),
    FOOTNOTE,
  ].join('\n');
}

export const experiment: Experiment<ComparisonOptions, CapReport> = {
  measure: (options, output) => compareStores(partitioned, options, output, duringCut),
  describe,
  draw: async ({ stores }) =>
    (await import('./draw.ts')).drawStores(stores, [
      { title: 'minority: answered, %', max: 100, of: (row) => row.answeredPercent.minority },
      { title: 'majority: answered, %', max: 100, of: (row) => row.answeredPercent.majority },
      { title: 'mean latency, ms', of: (row) => row.meanLatencyMs },
    ]),
};
