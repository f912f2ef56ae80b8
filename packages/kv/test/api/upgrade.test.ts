import { startReplica } from '@synod/replicated/internal/replica';
import { VirtualCluster } from '@synod/test-support/kv/cluster';
import * as v from 'valibot';
import { expect, it, onTestFinished } from 'vitest';
import { type KvCommand, kvStore } from '../../src/store.ts';

const key = v.string();
const expected = v.exactOptional(v.number());

/** The commands of the first release. */
const command: v.GenericSchema<unknown, KvCommand> = v.variant('type', [
  v.strictObject({ type: v.literal('get'), key }),
  v.strictObject({ type: v.literal('put'), key, value: v.string(), expected }),
  v.strictObject({ type: v.literal('delete'), key, expected }),
]);

async function started() {
  const time = await VirtualCluster.create();
  onTestFinished(() => time.cluster.stop());
  return { time, cluster: time.cluster, n1: time.cluster.node('n1') };
}

it('no command enters the log that a member of an earlier version would apply wrongly', async () => {
  const { time, cluster, n1 } = await started();
  await time.settle(cluster.node('n3').close());
  await startReplica({ ...kvStore, command }, { system: cluster.system('n3'), peers: ['n1', 'n2'], clock: time.clock });
  await time.settle(n1.put('a', '1'));
  const refusal = { code: 'KV_UPGRADE_PENDING', definite: true, details: { nodes: ['n3'] } };
  await expect(time.settle(n1.put('a', '2', { ttlMs: 500 }))).rejects.toMatchObject(refusal);
  await cluster.kill('n3');
  await time.clock.advance(1_000);
  await expect(time.settle(n1.deletePrefix(''))).rejects.toMatchObject(refusal);
  expect(await time.settle(n1.list())).toMatchObject({ entries: [{ key: 'a', value: '1' }] });
  await cluster.start('n3');
  await time.clock.advance(1_000);
  expect(await time.settle(n1.deletePrefix(''))).toMatchObject({ deleted: 1 });
});

it('a member that is down delays only the first command that needs a version check', async () => {
  const { time, cluster, n1 } = await started();
  await cluster.kill('n3');
  await time.settle(n1.grantLease(60_000));
  await time.clock.advance(2_000);
  const before = time.clock.now();
  await time.settle(n1.grantLease(60_000));
  expect(time.clock.now() - before).toBeLessThan(50);
});
