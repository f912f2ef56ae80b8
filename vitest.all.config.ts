// `npm run test:all`: the same tests as in vitest.config.ts, in two phases.
import { defineConfig } from 'vitest/config';
import config from './vitest.config.ts';

/** Tests of real clusters, sockets and browsers. Beside installs and model checks, their time-outs would measure the machine. */
const REAL_TIME = [
  '**/test/**/*browser.test.ts',
  '**/test/**/websocket*.test.ts',
  'packages/cli/test/{backup,cluster,disk-full,doctor-processes,keys,kv-faults,kv-over-nats,launcher}.test.ts',
  'packages/cli/test/{machines,member,members,mutex,node,power-cut,secure,services,validate,worker}.test.ts',
  'packages/cli/test/{repair,upgrade}.test.ts',
  'packages/bench/test/benches.test.ts',
  'packages/torture/test/*.test.ts',
  'packages/docs/test/{clusters,snippets}.test.ts',
  'packages/kv/test/{,api/}{http*,client,manual}.test.ts',
  'packages/{nats,ntp}/test/*.test.ts',
  'runtime/test/transport/{admission,contract,limits,trust}.test.ts',
];

/** Tests that measure the memory of their process. What other files have left in it would count too. */
const OWN_PROCESS = ['runtime/test/transport/frames.fuzz.test.ts', 'inspector/test/export/long.test.ts'];

const { globalSetup: _once, sequence: _order, ...test } = config.test ?? {};
const phase = (groupOrder: number, own: typeof test) => ({
  ...config,
  test: { ...test, ...own, sequence: { groupOrder } },
});

export default defineConfig({
  ...config,
  test: {
    ...config.test,
    projects: [
      phase(1, { name: 'real time', include: REAL_TIME, maxWorkers: 2 }),
      phase(2, { name: 'others', exclude: [...REAL_TIME, ...OWN_PROCESS, '**/node_modules/**'] }),
      phase(2, { name: 'own process', include: OWN_PROCESS, isolate: true }),
    ],
  },
});
