/** @module-tag slow */

import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { askControl } from '@synod/cluster/launcher/control-client';
import { type ClusterState, readState } from '@synod/cluster/launcher/state-file';
import type { KvStatus } from '@synod/kv';
import { decodeTrace, type TraceRecord } from '@synod/protocol';
import { describeFault } from '@synod/protocol/internal/trace';
import { emptyDirectory, runCluster, WITHIN } from '@synod/test-support/command/synod';
import { describe, expect, it } from 'vitest';

const NODES = ['n1', 'n2', 'n3'];

/** Starts three processes, and gives access to their status and traces. */
async function traced() {
  const directory = await emptyDirectory();
  const traces = join(directory, 'traces');
  const cluster = await runCluster(directory, '--nodes', '3', '--trace', traces);
  // Queries the nodes directly, to avoid a process for each query.
  const { control, apis } = (await readState(cluster.data)) as ClusterState;
  const act = (path: string, content: object = {}) => askControl(control, 'POST', path, { content });
  const statuses = async (): Promise<KvStatus[]> =>
    Promise.all(NODES.map(async (node) => (await (await fetch(`${apis[node]}/v1/status`)).json()) as KvStatus));
  const trace = async (node: string): Promise<TraceRecord[]> => {
    const text = await readFile(join(traces, `${node}.jsonl`), 'utf8');
    // The last line may still be on its way to the file.
    const lines = text.slice(0, text.lastIndexOf('\n')).split('\n').filter(Boolean);
    return lines.map(decodeTrace).filter((record) => record.type !== 'header') as TraceRecord[];
  };
  const noted = async (node: string, code: string) =>
    (await trace(node)).flatMap((record) => (record.type === 'note' && record.code === code ? [record.text] : []));
  const faults = async (node: string) =>
    (await trace(node)).flatMap((record) => (record.type === 'fault' ? [describeFault(record)] : []));
  const lost = async (node: string) =>
    (await trace(node)).filter((record) => record.type === 'drop' && record.reason === 'fault').length;
  return { cluster, act, statuses, noted, faults, lost };
}

describe('faults between the processes of a key-value store', () => {
  it('a partitioned leader is replaced, writes continue, and it follows after the partition heals', {
    tags: 'exhaustive',
  }, async () => {
    const { cluster, act, statuses, faults, lost } = await traced();
    const old = await cluster.leader();
    await expect(act('/heal')).rejects.toMatchObject({ code: 'NOT_PARTITIONED' });
    expect(await cluster.synod('partition', old)).toMatchObject({ code: 0 });
    await expect.poll(cluster.leader, WITHIN).not.toBe(old);
    expect(await cluster.synod('put', 'k', 'while parted')).toMatchObject({ code: 0 });
    await expect.poll(() => lost(old), WITHIN).toBeGreaterThan(0);
    const rest = NODES.filter((node) => node !== old);
    for (const node of NODES)
      await expect.poll(() => faults(node), WITHIN).toEqual([`partition ${old} | ${rest.join(', ')}`]);

    await act('/heal');
    const roles = async () => (await statuses()).map(({ role }) => role).sort();
    await expect.poll(roles, WITHIN).toEqual(['follower', 'follower', 'leader']);
    await cluster.inStep();
    expect((await cluster.stop()).code).toBe(0);
  });

  it('link and clock faults last until they are cleared, and also apply to a restarted node', {
    tags: 'exhaustive',
  }, async () => {
    const { cluster, act, noted, faults, lost } = await traced();
    const led = await cluster.leader();
    const [other, third] = NODES.filter((node) => node !== led) as [string, string];
    // Fault both senders: only the leader sends to a follower, and the leader may change.
    const senders = [led, third];
    expect(await cluster.synod('drop', senders.join(), other, '0.5')).toMatchObject({ code: 0 });
    expect(await cluster.synod('delay', other, 'all', '20', '30')).toMatchObject({ code: 0 });
    expect(await cluster.synod('skew', third, '1.25')).toMatchObject({ code: 0 });
    await act('/links', { kind: 'duplicate', from: senders, to: [other], chance: 1 });
    await expect.poll(async () => (await lost(led)) + (await lost(third)), WITHIN).toBeGreaterThan(0);
    const doubled = async () => [...(await noted(led, 'DUPLICATED')), ...(await noted(third, 'DUPLICATED'))];
    await expect.poll(doubled, WITHIN).not.toEqual([]);
    await expect.poll(async () => (await noted(other, 'DELAYED')).length, WITHIN).toBeGreaterThan(0);
    await expect.poll(() => faults(third), WITHIN).toContain(`skew ${third} to 1.25 times the true speed`);

    await act(`/restart/${other}`);
    const before = (await noted(other, 'DELAYED')).length;
    await expect.poll(async () => (await noted(other, 'DELAYED')).length, WITHIN).toBeGreaterThan(before);

    expect(await cluster.synod('clear')).toMatchObject({ code: 0 });
    await expect.poll(() => faults(led), WITHIN).toContain('every network and clock fault is over');
    const unknown = { kind: 'drop', from: ['n9'], chance: 0.5 };
    await expect(act('/links', unknown)).rejects.toMatchObject({ code: 'NODE_UNKNOWN' });
    expect((await cluster.stop()).code).toBe(0);
  });
});
