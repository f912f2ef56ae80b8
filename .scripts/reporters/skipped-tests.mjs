// A reporter for Vitest that says which tests were skipped, and why. It fails a run in which every test was skipped,
// unless the run has a time limit: CI has then chosen the files, and may have found only some that it cannot run.
const were = (count) => `${count.toLocaleString('en-US')} ${count === 1 ? 'test was' : 'tests were'}`;

export default class SkippedTests {
  /** The tag whose tests this run leaves out. */
  #tagLeftOut;
  #filesLeftOut = 0;
  #hasNameFilter = false;

  /** @param {import('vitest/node').Vitest} vitest */
  onInit({ config }) {
    this.#tagLeftOut = /^!(\w+)$/.exec(config.tagsFilter?.join() ?? '')?.[1];
    this.#filesLeftOut = config.provide?.filesLeftOut ?? 0;
    this.#hasNameFilter = config.testNamePattern !== undefined;
  }

  /** @param {readonly import('vitest/node').TestModule[]} modules */
  onTestRunEnd(modules, _errors, result) {
    // A failed hook or an interrupt skips tests too.
    if (result !== 'passed') return;
    if (modules.every(({ children }) => children.allTests('passed').next().done)) {
      process.stdout.write('No test has run. `npm run test:all` runs the tests with any tag.\n');
      if (!process.env.TIME_LIMIT_MINUTES) process.exitCode = 1;
    }
    if (this.#hasNameFilter) return;
    const skipped = modules.flatMap(({ children }) => [...children.allTests('skipped')]);
    const others = skipped.filter(({ tags }) => !tags.includes(this.#tagLeftOut));
    const tagged = skipped.length - others.length;
    const files = this.#filesLeftOut > 0 ? `, and ${this.#filesLeftOut} files were not loaded` : '';
    if (tagged > 0 || files)
      process.stdout.write(
        `${were(tagged)} skipped for the tag ${this.#tagLeftOut}${files}. \`npm run test:all\` runs them.\n`,
      );
    if (others.length > 0)
      process.stdout.write(`${were(others.length)} skipped for other reasons:\n${reasons(others)}`);
  }
}

/** A line for each file and reason. */
function reasons(tests) {
  const lines = tests.map((test) => {
    const reason = test.result().note ?? 'needs another program, platform or user account';
    return `  ${test.module.relativeModuleId}: ${reason}\n`;
  });
  return [...new Set(lines)].join('');
}
