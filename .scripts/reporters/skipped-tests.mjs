// A reporter for Vitest that says why `npm test` has skipped tests, and which command runs them. It fails a run in
// which every test was skipped.
const were = (count) => `${count.toLocaleString('en-US')} ${count === 1 ? 'test was' : 'tests were'}`;

export default class SkippedTests {
  #isQuickRun = false;
  #filesLeftOut = 0;

  /** @param {import('vitest/node').Vitest} vitest */
  onInit({ config }) {
    this.#isQuickRun = config.tagsFilter?.join() === '!exhaustive && !release' && !config.testNamePattern;
    this.#filesLeftOut = config.provide?.filesLeftOut ?? 0;
  }

  /** @param {readonly import('vitest/node').TestModule[]} modules */
  onTestRunEnd(modules, _errors, result) {
    // A failed hook or an interrupt skips tests too.
    if (result !== 'passed') return;
    if (modules.every(({ children }) => children.allTests('passed').next().done)) {
      process.stdout.write('No test has run. `npm run test:all` runs the tests with any tag.\n');
      process.exitCode = 1;
    }
    if (!this.#isQuickRun) return;
    const skipped = modules.flatMap(({ children }) => [...children.allTests('skipped')]);
    const slow = skipped.filter(({ tags }) => tags.includes('exhaustive') || tags.includes('release')).length;
    const files = this.#filesLeftOut > 0 ? `, and ${this.#filesLeftOut} files were not loaded` : '';
    if (slow > 0 || files)
      process.stdout.write(`${were(slow)} skipped as slow${files}. \`npm run test:all\` runs the slow tests.\n`);
    if (skipped.length > slow)
      process.stdout.write(
        `${were(skipped.length - slow)} skipped for lack of a program, platform or user account. See "CI" in CONTRIBUTING.md.\n`,
      );
  }
}
