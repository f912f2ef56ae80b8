// A reporter for Vitest that prints how many files have run: in place on a terminal, and otherwise as a line from time
// to time.
import { inShard } from '../shares.mjs';

const LINE_EVERY_MS = process.env.CI ? 60_000 : 10_000;
const CLEAR_LINE = '\r\x1b[K';

export default class Progress {
  #total = 0;
  #ended = 0;
  #failed = 0;
  #printedAt = 0;
  #shard;

  /** @param {import('vitest/node').Vitest} vitest */
  onInit({ config }) {
    this.#shard = config.shard;
  }

  onTestRunStart(specifications) {
    const { length } = inShard(specifications, this.#shard);
    [this.#total, this.#ended, this.#failed, this.#printedAt] = [length, 0, 0, Date.now()];
  }

  /** @param {import('vitest/node').TestModule} module */
  onTestModuleEnd(module) {
    this.#ended++;
    if (!module.ok()) this.#failed++;
    const text = `  ${this.#ended} of ${this.#total} test files${this.#failed > 0 ? `, ${this.#failed} failed` : ''}`;
    // The next reporter prints a failure, and needs an empty line.
    if (process.stdout.isTTY) process.stdout.write(CLEAR_LINE + (module.ok() ? text : ''));
    else if (Date.now() - this.#printedAt >= LINE_EVERY_MS) {
      this.#printedAt = Date.now();
      process.stdout.write(`${text}\n`);
    }
  }

  onTestRunEnd() {
    if (process.stdout.isTTY) process.stdout.write(CLEAR_LINE);
  }
}
