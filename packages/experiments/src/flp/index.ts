import type { Experiment } from '../experiment.ts';
import { findLasso, type OnLasso } from './lasso.ts';
import { describe, type FlpReport } from './report.ts';
import { exploreStarts } from './starts.ts';
import { runTrials, type TrialOptions } from './trials.ts';

export const experiment: Experiment<TrialOptions & { readonly onLasso?: OnLasso }, FlpReport> = {
  measure(options, output) {
    output.remark('Checking the deterministic protocol');
    return { starts: exploreStarts(), lasso: findLasso(options.onLasso), trials: runTrials(options, output) };
  },
  describe,
  draw: async (report) => (await import('./draw.ts')).draw(report),
};
