import { writeText } from '@synod/files/internal';
import { Output } from '@synod/terminal/output';

/**
 * An experiment of `synod experiment`. `measure` must be deterministic, and `describe` and `draw` may use only its
 * report.
 */
export interface Experiment<TOptions, TReport> {
  /** Runs the machines. `--json` prints the report; `output` is for progress and remarks. */
  measure(options: TOptions, output: Output): TReport | Promise<TReport>;
  describe(report: TReport): string;
  /** The picture as SVG. Import the plot code in here, because it takes long to load. */
  draw(report: TReport): Promise<string>;
}

/** The options of every experiment. */
export interface ExperimentOptions {
  readonly svg?: string;
  readonly json?: boolean;
}

/** Runs an experiment, prints its report, and writes its picture. */
export async function runExperiment<TOptions, TReport>(
  experiment: Experiment<TOptions, TReport>,
  options: TOptions & ExperimentOptions,
): Promise<void> {
  const output = new Output(options.json === true);
  const report = await experiment.measure(options, output);
  output.result(experiment.describe(report), report);
  if (options.svg === undefined) return;
  writeText(options.svg, await experiment.draw(report), { replaces: 'SVG picture' });
  output.remark(`Wrote ${options.svg}`);
}
