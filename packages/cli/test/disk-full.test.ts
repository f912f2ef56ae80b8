/** @module-tag slow */

import type { SynodError } from '@synod/protocol';
import { emptyDirectory, runCluster, runOnSmallDisk, WITHIN } from '@synod/test-support/command/synod';
import { patientClient } from '@synod/test-support/command/writer';
import { describe, expect, it } from 'vitest';

/** Writes keys until one is refused. Returns how many there are, and the refusal. */
async function fill(api: string, value: string) {
  const client = patientClient([api]);
  for (let count = 0; ; count++) {
    try {
      await client.put(`k${count}`, value);
    } catch (error) {
      const problem = error as SynodError;
      return { count, status: problem.details.status, problem };
    }
  }
}

describe('a store that runs out of space', () => {
  it.runIf(process.platform === 'linux')(
    'reports KV_STORAGE_FULL on a full disk, and recovers after deletes',
    { tags: 'exhaustive' },
    async () => {
      const cluster = await runOnSmallDisk(await emptyDirectory(), '--nodes', '3', '--no-inspector');
      const [{ api } = { api: '' }] = await cluster.nodes();
      const { count, status, problem } = await fill(api as string, 'x'.repeat(250_000));
      expect([status, problem]).toEqual([507, expect.objectContaining({ code: 'KV_STORAGE_FULL' })]);
      expect(count).toBeGreaterThan(5);
      expect(await cluster.synod('put', 'more', 'x')).toMatchObject({ code: 1, err: expect.stringMatching(/n\d \(/) });
      await cluster.launcher.saw(/n\d: its disk is full; free some space for .*kv\/n\d/);
      await expect.poll(async () => (await cluster.synod('status')).out, WITHIN).toMatch(/full: .*kv\/n\d/);
      expect(await cluster.synod('get', 'k0')).toMatchObject({ code: 0 });
      for (let key = 0; key < count; key++) await fetch(`${api}/v1/kv/k${key}`, { method: 'DELETE' });
      await expect.poll(() => cluster.synod('put', 'k', 'x'), WITHIN).toMatchObject({ code: 0 });
      expect((await cluster.stop()).code).toBe(0);
    },
  );

  it('warns before its quota is reached, and then accepts only deletes', { tags: 'exhaustive' }, async () => {
    const cluster = await runCluster(await emptyDirectory(), '--nodes', '1', '--no-inspector', '--quota', '100kB');
    const [{ api } = { api: '' }] = await cluster.nodes();
    const { count, status, problem } = await fill(api as string, 'x'.repeat(9_000));
    expect([count, status, problem.code]).toEqual([12, 507, 'KV_QUOTA_REACHED']);
    await cluster.launcher.saw(/n1: the store has used 8\d % of its quota/);
    await cluster.launcher.saw(/n1: the store has reached its quota/);
    expect(await cluster.synod('put', 'more', 'x')).toMatchObject({ code: 1, err: expect.stringContaining('quota') });
    await expect
      .poll(async () => (await cluster.synod('status')).out, WITHIN)
      .toMatch(/The store has used 1\d\d % of its quota\./);
    for (const key of ['k0', 'k1', 'k2']) expect(await cluster.synod('delete', key)).toMatchObject({ code: 0 });
    expect(await cluster.synod('put', 'more', 'x')).toMatchObject({ code: 0 });
    expect((await cluster.stop()).code).toBe(0);
  });
});
