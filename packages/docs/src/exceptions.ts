export const CHECKOUT_TEST = 'packages/docs/test/checkout.test.ts';

/** The commands that a test of their own runs, on whichever page they stand. The site lists them. */
export const COMMANDS_TESTED_ELSEWHERE: readonly (readonly [commands: RegExp, test: string])[] = [
  [/^synod experiment (cap --svg cap\.svg|flp)$/, 'packages/cli/test/experiment.test.ts'],
  [/^npm run bench -- (entities|kv|runtime|storage)\b/, 'packages/bench/test/benches.test.ts'],
  [/^npm run bench -- placement --only stores$/, 'packages/bench/test/placement-stores.test.ts'],
  [/^(npm run release|git push) /, 'packages/docs/test/release.test.ts'],
  [/^synod inspect packages\//, 'packages/docs/test/readme.browser.test.ts'],
  [/^npm run site$/, 'packages/docs/test/site.browser.test.ts'],
  [/^npm (test|run test:all)$/, '.ci/run'],
  [/^npm (test|run test:all) -- model-replay$/, 'packages/entities/test/model-replay.test.ts'],
  [/^npm (test|run (test:all|check|fuzz|format|docs|examples|api))\b/, CHECKOUT_TEST],
];
