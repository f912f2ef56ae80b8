/** @module-tag slow */

import { readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { KvMember } from '@synod/kv/internal';
import { emptyDirectory, startCommand, synod, synodJson, withLongTimeout } from '@synod/test-support/command/synod';
import { describe, expect, it, vi } from 'vitest';

const PATIENCE_MS = 120_000;
const PATIENT = { timeout: PATIENCE_MS, interval: 200 };

/** Helpers to run nodes on loopback with a cluster key. Ports are ephemeral, so a restarted node gets a new address. */
async function site() {
  const home = await emptyDirectory();
  const key = join(home, 'cluster.key');
  await writeFile(key, 'a key of more than thirty-two characters\n');
  const options = (name: string, ...more: string[]) => [
    ...['--name', name, '--data', join(home, name), '--cluster-key', key],
    ...['--listen', '127.0.0.1:0', '--api', '127.0.0.1:0', ...more],
  ];
  const start = async (name: string, ...more: string[]) => {
    const node = startCommand(['node', ...options(name, ...more)]);
    const [, address = '', api = ''] = await node.saw(/nodes at wss:\/\/([\d.:]+).* clients at ([^;]+);/, PATIENCE_MS);
    const stop = () => {
      node.child.kill('SIGTERM');
      return node.ended;
    };
    const ask = (...args: string[]) => synod(...withLongTimeout(args), '--endpoint', api);
    const members = async () => (await synodJson<{ members: KvMember[] }>('member', 'list', '--endpoint', api)).members;
    return { ...node, address, api, stop, ask, members, joined: () => node.saw(/NODE_JOINED/, PATIENCE_MS) };
  };
  return { home, options, start };
}

const refused = (code: string, status = 2) => ({ code: status, err: expect.stringContaining(code) });

describe('synod node', { tags: 'exhaustive' }, () => {
  it('joins through any member, returns at another address, and starts no new cluster after a lost disk', async () => {
    const { home, options, start } = await site();
    expect(await synod('init', ...options('n1'))).toMatchObject({ code: 0 });
    // A node with data admits others even if its last known peer is gone for good.
    const gone = await start('n1');
    await gone.stop();
    const file = join(home, 'n1', 'node.json');
    const addresses = { gone: `wss://${gone.address}` };
    await writeFile(file, JSON.stringify({ ...JSON.parse(await readFile(file, 'utf8')), addresses }));
    const n1 = await start('n1');
    const n2 = await start('n2', '--join', n1.address);
    await n2.joined();
    let n3 = await start('n3', '--join', n2.address);
    expect(await n1.ask('member', 'add', 'n3')).toMatchObject({ code: 0, out: 'n3 votes\n' });
    expect(await n3.ask('put', 'greeting', 'hello')).toMatchObject({ code: 0 });
    const rows = async () => (await n2.ask('status')).out.match(/^n\d +\w+ .* 0\.\d+\.\d+ +http:/gm);
    await expect.poll(rows, PATIENT).toHaveLength(3);

    // The node reads its peers from its data directory.
    expect(await n3.stop()).toMatchObject({ code: 0 });
    n3 = await start('n3');
    const moved = { node: 'n3', state: 'alive', membership: 'voter', api: n3.api };
    await vi.waitFor(async () => expect((await n1.members())[2]).toMatchObject(moved), PATIENT);

    expect(await n1.stop()).toMatchObject({ code: 0 });
    await rm(join(home, 'n1'), { recursive: true });
    expect(await synod('node', ...options('n1'))).toMatchObject(refused('NODE_WITHOUT_CLUSTER'));
    expect(await synod('init', ...options('n1', '--join', n2.address))).toMatchObject(refused('CLUSTER_EXISTS', 1));
    const anew = await start('n1', '--join', n3.address);
    await anew.joined();
    expect(await anew.ask('get', 'greeting')).toMatchObject({ out: 'hello\n' });

    // Send the request to the node that is being removed.
    const well = Array(3).fill({ state: 'alive', membership: 'voter' });
    for (const node of [anew, n2, n3]) await expect.poll(node.members, PATIENT).toMatchObject(well);
    expect(await n2.ask('member', 'remove', 'n2')).toMatchObject({ code: 0 });
    const memberships = async () => (await n3.members()).map(({ membership }) => membership);
    await vi.waitFor(async () => expect(await memberships()).toEqual(['voter', 'none', 'voter']), PATIENT);
    expect(await n3.ask('member', 'remove', 'n9')).toMatchObject(refused('NODE_UNKNOWN'));
  });

  it('refuses a wrong name, key, cluster or number of shards, and a cluster that was founded twice', async () => {
    const { home, options, start } = await site();
    await synod('init', ...options('n1'));
    expect(await synod('init', ...options('n1'))).toMatchObject(refused('DATA_DIRECTORY_NOT_EMPTY'));
    const node = (name: string, ...more: string[]) => synod('node', ...options(name, ...more));
    expect(await node('n1', '--name', 'n2')).toMatchObject(refused('STORAGE_FOREIGN'));
    expect(await node('n1', '--cluster', 'shop')).toMatchObject(refused('STORAGE_FOREIGN'));
    expect(await node('n1', '--shards', '8')).toMatchObject(refused('KV_SHARDS_MISMATCH'));

    const n1 = await start('n1');
    expect(await node('n1')).toMatchObject(refused('STORAGE_LOCKED', 1));
    await writeFile(join(home, 'other.key'), 'another key of more than thirty-two characters');
    const joining = ['--join', n1.address];
    expect(await node('n2', ...joining, '--cluster-key', join(home, 'other.key'))).toMatchObject(
      refused('HANDSHAKE_KEY'),
    );
    expect(await readdir(home)).not.toContain('n2');
    expect(await node('n2', ...joining, '--shards', '8')).toMatchObject(refused('KV_SHARDS_MISMATCH'));

    await synod('init', ...options('n3'));
    const twin = await start('n3');
    expect(await node('n4', ...joining, '--join', twin.address)).toMatchObject(refused('CLUSTER_AMBIGUOUS'));
    expect((await n1.members()).filter(({ membership }) => membership !== 'none')).toMatchObject([{ node: 'n1' }]);
  });

  it('lets a second founder serve nothing, and the doctor reports two clusters and each endpoint', async () => {
    const { home, options, start } = await site();
    for (const name of ['n1', 'n2']) await synod('init', ...options(name));
    const n1 = await start('n1');
    const n2 = await start('n2');
    const doctor = await n1.ask('doctor', '--endpoint', n2.api);
    expect(doctor).toMatchObject({ code: 1, out: expect.stringMatching(/CLUSTER_SPLIT.*2 of 2 nodes/s) });
    await n2.stop();
    expect((await n1.ask('doctor', '--endpoint', n2.api)).out).toContain(`NODE_UNREACHABLE: ${n2.api}`);

    // The second start finds nobody, and still yields.
    for (const stopsRival of [true, false]) {
      const second = startCommand(['node', ...options('n2', '--join', n1.address)]);
      await second.saw(/CLUSTER_AMBIGUOUS.*serves no requests/, PATIENCE_MS);
      second.child.kill('SIGTERM');
      expect(JSON.stringify(await second.ended)).not.toContain('NODE_STARTED');
      if (stopsRival) await n1.stop();
    }

    // A founder that serves alone ends when another one appears, and goes on once that one has joined it.
    const first = await start('n1', '--join', n2.address);
    const late = await start('n2', '--listen', n2.address);
    expect(JSON.stringify(await first.ended)).toContain('CLUSTER_AMBIGUOUS');
    await late.stop();
    await rm(join(home, 'n2'), { recursive: true });
    const again = start('n1', '--listen', first.address, '--join', n2.address);
    await (await start('n2', '--listen', n2.address, '--join', first.address)).joined();
    expect(await (await again).members()).toMatchObject([{ node: 'n1' }, { node: 'n2' }]);
  });

  it('serves a backup restored by "synod init --restore" into a different number of shards', async () => {
    const { home, options, start } = await site();
    await synod('init', ...options('old'));
    const old = await start('old');
    const file = join(home, 'kv.jsonl');
    await old.ask('put', 'greeting', 'hello');
    await old.ask('backup', file);
    await old.stop();
    const founded = await synod('init', ...options('n1', '--restore', file, '--shards', '2'));
    expect(founded.out).toMatch(/with 2 shards and 1 key/);
    const n1 = await start('n1');
    expect(await n1.ask('get', 'greeting')).toMatchObject({ out: 'hello\n' });
    const shards = async () => (await n1.ask('shard', 'list')).out.match(/^\d +\w+ +n1/gm);
    await expect.poll(shards, PATIENT).toHaveLength(2);
  });
});
