// `npm run test:all`: the tests of vitest.config.ts with all their cases. Each project is a part of `.ci/run`.
import { defineConfig } from 'vitest/config';
import config from './vitest.config.ts';

const { globalSetup: _once, sequence: _order, ...test } = config.test ?? {};

/** The parts with their files and settings. A file belongs to the first part that matches it. */
const PARTS = {
  browser: { include: ['**/test/**/*browser.test.ts'], maxWorkers: 2, sequence: { groupOrder: 1 } },
  // Real processes and sockets. With more workers, they would time out for lack of CPU.
  clusters: {
    include: [
      '**/test/**/websocket*.test.ts',
      'packages/bench/test/benches.test.ts',
      'packages/cli/test/{backup,cluster,disk-full,doctor-processes,keys,kv-faults,kv-over-nats,launcher,machines}.test.ts',
      'packages/cli/test/{member,members,mutex,node,power-cut,repair,secure,upgrade,validate,worker}.test.ts',
      'packages/docs/test/{bank,clusters,entities,shop-nginx,snippets,vite}.test.ts',
      'packages/{entities,examples,transactions}/test/**/*postgres*.test.ts',
      'packages/entities/test/upgrade/*.test.ts',
      'packages/transactions/test/upgrade.test.ts',
      'packages/kv/test/{,api/}{http*,client,manual}.test.ts',
      'packages/{nats,ntp,torture}/test/*.test.ts',
      'runtime/test/transport/{admission,contract,limits,trust}.test.ts',
    ],
    maxWorkers: 2,
    sequence: { groupOrder: 1 },
  },
  package: {
    include: [
      'packages/cli/test/{install,oldest-peers,xstate-6,*tutorial}.test.ts',
      'packages/docs/test/*.test.ts',
      'packages/examples/test/apps.test.ts',
    ],
    maxWorkers: 2,
    sequence: { groupOrder: 1 },
  },
  // Models, mutants and simulations. They are CPU-bound, so `.ci/run` runs them in the background at low priority.
  proofs: {
    include: [
      'machines/{test,src/**/test}/**/*.test.ts',
      'packages/{checker,clocks,experiments,quorum,statechart,test-support}/test/**/*.test.ts',
      'packages/cli/test/protocol-mutants.test.ts',
      'packages/examples/test/examples.test.ts',
      'packages/kv/test/{commit/serializable,schedule/schedule,shards/faults}.test.ts',
      'packages/replicated/test/coordination/simulation.test.ts',
      'packages/testgen/test/{generate,mutation,search,world}/*.test.ts',
      'packages/validator/test/simulated.test.ts',
      'runtime/test/cluster/{churn,reconnector,roll-call}.test.ts',
    ],
    testTimeout: 3_600_000,
    tags: (test.tags ?? []).map((tag) => ({ ...tag, timeout: 3_600_000 })),
    maxWorkers: 2,
    sequence: { groupOrder: 3 },
  },
  // These tests measure their process's memory, so they cannot share it with other files.
  'units-isolated': {
    include: ['runtime/test/transport/frames.fuzz.test.ts', 'inspector/test/export/long.test.ts'],
    isolate: true,
  },
  units: { include: test.include ?? [] },
};

const projects = Object.entries(PARTS).map(([name, own], index, all) => {
  const earlier = all.slice(0, index).flatMap(([, { include }]) => include);
  const exclude = [...(test.exclude ?? []), ...earlier];
  return { ...config, test: { ...test, sequence: { groupOrder: 2 }, ...own, name, exclude } };
});

export default defineConfig({ ...config, test: { ...config.test, projects } });
