// Snippets that a test of their own runs. The site lists them.

/**
 * Assigns snippets to a test. `snippets` is matched against "LANGUAGE INFO", a newline, and the block's text or one
 * command.
 */
export type SnippetRule = readonly [files: RegExp, snippets: RegExp, test: string];

const ALL = /^/;

export const CHECKOUT_TEST = 'packages/docs/test/checkout.test.ts';

/** Blocks that another test runs, or compares with tested source. */
export const BLOCKS_TESTED_ELSEWHERE: readonly SnippetRule[] = [
  [/^README/, /npm pack/, 'packages/cli/test/install.test.ts'],
  [/^packages\/docs\/guides\/bundle/, ALL, 'packages/cli/test/install.test.ts'],
  [/guides\/frameworks/, /^\w+ (app\/|next|instrumentation)|getShop|npx next/, 'packages/docs/test/next.test.ts'],
  [/guides\/frameworks/, ALL, 'packages/docs/test/vite.test.ts'],
  [/guides\/two-databases/, ALL, 'packages/docs/test/bank.test.ts'],
  [/guides\/commands/, /synod run swim/, 'packages/cli/test/members.test.ts'],
  [/MUTUAL-EXCLUSION/, /^sh \n(.*(run mutex|status).*\n)+$/, 'packages/cli/test/mutex.test.ts'],
  [/^packages\/cli\/TORTURE/, /^sh \nsynod torture kv --shards/, 'packages/torture/test/bank.test.ts'],
  [/tutorials\/debug-your-app/, ALL, 'inspector/test/vite.browser.test.ts'],
  [/tutorials\/lease/, ALL, 'packages/cli/test/lease-tutorial.test.ts'],
  [/^machines\/ADD-A-PROTOCOL/, /^ts|mutex\.mjs/, 'packages/cli/test/add-a-protocol.test.ts'],
  [/^packages\/experiments\/(?!README)/, /^text|^sh \n.*\.svg\n$/, 'packages/cli/test/experiment.test.ts'],
  [/^inspector\//, /@xstate\/inspect|receiver\.mjs/, 'packages/docs/test/receiver.test.ts'],
  [/^inspector\//, /^html|^tsx|defineSynodElements/, 'inspector/test/elements.browser.test.ts'],
  [/^packages\/docs\//, /npm run site/, 'packages/docs/test/site.browser.test.ts'],
  [/^packages\/examples\/apps\/shop/, /curl/, 'packages/docs/test/entities.test.ts'],
  [/^packages\/examples\/apps\//, /start\.mjs|curl/, 'packages/examples/test/apps.test.ts'],
  [/^runtime\/BROWSERS/, /^nginx/, 'inspector/test/websocket-listeners.test.ts'],
  [/^packages\/entities\/SQL-SEND/, /^sql/, 'packages/entities/test/sql-sender.test.ts'],
  [/^packages\/entities\/POSTGRES/, /^sql.*GRANT/s, 'packages/entities/test/stores/postgres.test.ts'],
  [/^packages\/entities\/POSTGRES/, /^sql/, 'packages/entities/test/stores/postgres-data.test.ts'],
  [/^packages\/entities\/WEB/, /^tsx? (page|expenses?)\./, 'packages/entities/test/page/react.browser.test.ts'],
  [/^packages\/entities\/HTTP/, /^nginx/, 'packages/docs/test/shop-nginx.test.ts'],
  [/^packages\/transactions\/POSTGRES/, /drizzle|kysely/, 'packages/transactions/test/postgres-orm.test.ts'],
  [/^packages\/transactions\/POSTGRES/, /^ts/, 'packages/transactions/test/postgres-host.test.ts'],
  [/^packages\/replicated\/RESTORE/, ALL, 'packages/cli/test/recover.test.ts'],
  [/^packages\/kv\/API/, /^ts/, 'packages/kv/test/api/manual.test.ts'],
  [/^packages\/kv\/OBSERVE/, /^yaml prometheus/, 'packages/docs/test/clusters.test.ts'],
  [
    /^packages\/kv\/OPERATE/,
    /^\w+ (install|new|restart|unit|image|compose|containers)$/m,
    'packages/cli/test/services.test.ts',
  ],
  [/^packages\/kv\/OPERATE/, /^(sh|json) \w/, 'packages/cli/test/machines.test.ts'],
  [/^packages\/(kv\/OBSERVE|protocol\/)/, /^json/, 'packages/docs/test/samples.test.ts'],
  [/^inspector\//, /^text/, 'packages/docs/test/samples.test.ts'],
];

/** Single commands that another test runs. */
export const COMMANDS_TESTED_ELSEWHERE: readonly SnippetRule[] = [
  [ALL, /^synod experiment (cap --svg cap\.svg|flp)$/m, 'packages/cli/test/experiment.test.ts'],
  [ALL, /^npm run bench -- (entities|kv|runtime|storage)\b/m, 'packages/bench/test/benches.test.ts'],
  [ALL, /^npm run bench -- placement --only stores$/m, 'packages/bench/test/placement-stores.test.ts'],
  [ALL, /^(npm run release|git push) /m, 'packages/docs/test/release.test.ts'],
  [/^README/, /^synod inspect packages\//m, 'packages/docs/test/readme.browser.test.ts'],
  [ALL, /^npm run site$/m, 'packages/docs/test/site.browser.test.ts'],
  [ALL, /^npm (test|run test:all)$/m, '.ci/run'],
  [ALL, /^npm (test|run test:all) -- model-replay$/m, 'packages/entities/test/model-replay.test.ts'],
  [ALL, /^npm (test|run (test:all|check|fuzz|format|docs|examples|api))\b/m, CHECKOUT_TEST],
];
