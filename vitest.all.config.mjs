// The tests of vitest.config.ts in parts. A file's tag names its part, and a file without such a tag is in `units`.
import { BaseSequencer } from 'vitest/node';
import { testFiles } from './.scripts/test-files.mjs';
import config from './vitest.config.ts';

/** Real processes and browsers would time out for lack of CPU with more workers. */
const PROCESSES = { maxWorkers: 2, sequence: { groupOrder: 1 } };

const PARTS = {
  browser: PROCESSES,
  clusters: PROCESSES,
  package: PROCESSES,
  isolated: { isolate: true, sequence: { groupOrder: 2 } },
  units: { sequence: { groupOrder: 2 } },
};

const partOf = (tags) => tags.find((tag) => Object.hasOwn(PARTS, tag)) ?? 'units';

/** Starts the long files first. A fresh checkout has no cached durations, and could run them last, on one core. */
class LongestFirst extends BaseSequencer {
  async sort(specifications) {
    const long = testFiles((tags) => tags.includes('exhaustive') || tags.includes('release'));
    const isLong = ({ moduleId }) => long.some((path) => moduleId.endsWith(`/${path}`));
    return (await super.sort(specifications)).sort((a, b) => isLong(b) - isLong(a));
  }
}

const { globalSetup: _once, ...shared } = config.test;
const projects = Object.entries(PARTS).map(([name, own]) => ({
  ...config,
  test: { ...shared, ...own, name, include: testFiles((tags) => partOf(tags) === name) },
}));

export default { ...config, test: { ...config.test, projects, sequence: { sequencer: LongestFirst } } };
