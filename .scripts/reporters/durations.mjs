// A reporter for Vitest that lists the test files that took much longer than recorded. With RECORD_DURATIONS, it
// records the durations of the files that passed instead.
import { record, secondsOf } from '../shares.mjs';
import { testFiles } from '../test-files.mjs';

export default class Durations {
  /** @param {readonly import('vitest/node').TestModule[]} modules */
  onTestRunEnd(modules) {
    const measured = modules
      .filter((module) => module.state() === 'passed')
      .map((module) => {
        const { collectDuration, duration } = module.diagnostic();
        return [module.relativeModuleId, (collectDuration + duration) / 1000];
      });
    if (process.env.RECORD_DURATIONS) return record(new Map(measured), testFiles());
    const lines = measured
      .filter(([path, seconds]) => seconds > 2 * secondsOf(path) + 20)
      .map(([path, seconds]) => `  ${path}: ${seconds.toFixed(0)} s instead of ${secondsOf(path)} s\n`);
    if (lines.length === 0) return;
    process.stdout.write(`These files took much longer than .ci/durations.json says:\n${lines.join('')}`);
    process.stdout.write('To record their durations: RECORD_DURATIONS=1 npm run test:all -- FILE…\n');
  }
}
