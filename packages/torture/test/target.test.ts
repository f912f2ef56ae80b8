import { expect, it } from 'vitest';
import { FaultTarget } from '../src/target.ts';

it('the start of a node that is paused meanwhile ends with the fault phase', async () => {
  const over = new AbortController();
  let ready = () => {};
  const cluster = {
    info: [{ node: 'n1', up: false, ended: 'killed by SIGKILL' }],
    faults: { paused: [] as string[] },
    restart: () => new Promise<void>((resolve) => (ready = resolve)),
    resume: async () => {
      cluster.faults.paused = [];
      ready();
    },
  };
  const options = { signal: over.signal, changes: { isChanging: () => false } };
  const started = new FaultTarget(cluster as never, options as never).restart();
  cluster.faults.paused = ['n1'];
  over.abort();
  expect(cluster.faults.paused).toEqual([]);
  await started;
});
