import type { Operation } from '@synod/checker/history';
import { formatTable } from '@synod/terminal/output';
import type { Experiment } from '../experiment.ts';
import { type ComparisonOptions, compareStores, describeSetting, type StoreComparison } from './compare.ts';
import { describeLevel, FOOTNOTE } from './consistency.ts';
import { answeredPercent, formatFigure, meanLatencyMs, stalePercent } from './figures.ts';
import type { Scenario } from './run.ts';

/**
 * Operations follow each other faster than messages travel.
 * At a slower pace, clients would rarely notice that replicas differ.
 */
const connected: Scenario = { intervalMs: [2, 20], operations: 40, settledMs: 12_000, schedule: () => [] };

const figuresOf = (histories: readonly (readonly Operation[])[]) => ({
  answeredPercent: answeredPercent(histories.flat()),
  meanLatencyMs: meanLatencyMs(histories.flat()),
  stalePercent: stalePercent(histories),
});

export type PacelcReport = StoreComparison<ReturnType<typeof figuresOf>>;

const HEAD = ['store', 'answered', 'read', 'write', 'stale reads', 'agree at last', 'consistency'];

function describe(report: PacelcReport): string {
  const rows = report.stores.map((row) => [
    row.store,
    formatFigure(Math.min(row.answeredPercent.reads ?? 100, row.answeredPercent.writes ?? 100), '%'),
    formatFigure(row.meanLatencyMs.reads, 'ms'),
    formatFigure(row.meanLatencyMs.writes, 'ms'),
    formatFigure(row.stalePercent, '%'),
    `${row.consistency.levels.eventual.held} of ${report.runs} runs`,
    describeLevel(row.consistency),
  ]);
  return [
    describeSetting(report),
    'Nothing fails. Times are means; the consistency is the strongest level that held in all runs.',
    '',
    formatTable([HEAD, ...rows], (row) => (row === HEAD ? 'bold' : undefined)),
    FOOTNOTE,
  ].join('\n');
}

export const experiment: Experiment<ComparisonOptions, PacelcReport> = {
  measure: (options, output) => compareStores(connected, options, output, figuresOf),
  describe,
  draw: async ({ stores }) =>
    (await import('./draw.ts')).drawStores(stores, [
      { title: 'mean latency, ms', of: (row) => row.meanLatencyMs },
      { title: 'stale reads, %', of: (row) => ({ reads: row.stalePercent }) },
    ]),
};
