/** @module-tag exhaustive */

// The commands in the manual of the last release run with the current package.
import { LAST_RELEASE, lacksOldBuild } from '@synod/test-support/old-build';
import { describe, it } from 'vitest';
import { followPages, lastRelease, reportCounts } from './support/last-release.ts';
import { byFile, runCommands } from './support/run-snippets.ts';

const release = await lastRelease();
const counts = { 'snippets run': 0, 'commands run': 0 };

describe.skipIf(lacksOldBuild)(`the manual of ${LAST_RELEASE.version}`, () => {
  followPages(release, { withCommand: true }, counts);

  for (const [file, commands] of byFile(release.having('command')))
    it(`runs the commands of ${file}`, async () => {
      await runCommands(commands, release.checkout);
      counts['commands run'] += commands.filter(({ info }) => info === '').length;
    });
});

reportCounts(counts);
