/** @module-tag slow */

import { isBuiltin } from 'node:module';
import { fileURLToPath } from 'node:url';
import { rolldown } from 'rolldown';
import { expect, it } from 'vitest';

/** The imports of all modules that a file loads, also of those that a bundler would drop. */
async function importsOf(file: string, platform: 'node' | 'browser'): Promise<string[]> {
  const found = new Set<string>();
  const build = await rolldown({
    input: fileURLToPath(new URL(file, import.meta.url)),
    // For the platform `node`, the bundler would add an import of its own.
    platform: 'neutral',
    resolve: { conditionNames: [platform, 'import', 'default'] },
    treeshake: false,
    checks: { pluginTimings: false },
    external(specifier) {
      found.add(specifier);
      return specifier.startsWith('node:') || isBuiltin(specifier);
    },
  });
  await build.generate();
  await build.close();
  return [...found];
}

it('synod/stored loads no library but XState', async () => {
  const imports = await importsOf('../../src/index.ts', 'node');
  expect(imports.filter((each) => !/^(\.|\/|@synod\/)/.test(each))).toEqual(['xstate']);
});

it.each(['node', 'browser'] as const)(
  'synod/stored, synod and synod/cron import no Node module in a build for %s',
  async (platform) => {
    const imports = await importsOf('portable.ts', platform);
    expect(imports).toEqual(expect.arrayContaining(['croner', 'xstate']));
    expect(imports.filter((each) => each.startsWith('node:') || isBuiltin(each))).toEqual([]);
  },
);
