/** @module-tag slow */

import { spawn, spawnSync } from 'node:child_process';
import { once } from 'node:events';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { KvMember } from '@synod/kv/internal';
import { VERSION } from '@synod/terminal/version';
import { ADMIN_HOST, networkLacks } from '@synod/test-support/command/network';
import { createTestDeployment, manualBlock, type TestDeployment } from '@synod/test-support/command/site';
import { SEED } from '@synod/test-support/few';
import type { RecordedOperation } from '@synod/torture/history';
import { judgeRun } from '@synod/torture/judge';
import { describe, expect, it, onTestFinished, vi } from 'vitest';

const LOAD = fileURLToPath(new URL('./support/load.mjs', import.meta.url));
const PATIENCE_MS = 300_000;
const PATIENT = { timeout: PATIENCE_MS, interval: 200 };

/** Starts the clients of `synod torture kv` on the admin host. */
async function startLoad({ home, network }: TestDeployment, seed: number) {
  const env = {
    PATH: process.env.PATH,
    NODE_EXTRA_CA_CERTS: join(home, 'certs/ca.pem'),
    SYNOD_TOKEN: (await readFile(join(home, 'admin.token'), 'utf8')).trim(),
  };
  const command = network.on(ADMIN_HOST, process.execPath, LOAD, `${seed}`);
  const child = spawn('ip', command, { env, stdio: ['ignore', 'inherit', 'inherit', 'ipc'] });
  const exited = once(child, 'exit');
  onTestFinished(async () => {
    child.kill('SIGKILL');
    await exited;
  });
  const told: { writes: number; operations?: RecordedOperation[]; problems?: string[] } = { writes: 0 };
  child.on('message', (message) => Object.assign(told, message));
  return {
    use: (...hosts: number[]) =>
      child.send({ apis: Object.fromEntries(hosts.map((host) => [`n${host}`, `https://10.0.0.${host}:7401`])) }),
    async writesMore() {
      const before = told.writes;
      await vi.waitUntil(() => told.writes > before + 20, PATIENT);
    },
    async end() {
      child.send({ end: true });
      return { operations: await vi.waitUntil(() => told.operations, PATIENT), problems: told.problems };
    },
  };
}

type Load = Awaited<ReturnType<typeof startLoad>>;

const shardsOf = async (site: TestDeployment): Promise<{ shard: number; nodes: string[]; leader: string | null }[]> =>
  JSON.parse(await site.admin('synod shard list --json')).shards;

const membersOf = async (site: TestDeployment): Promise<KvMember[]> =>
  JSON.parse(await site.admin('synod member list --json')).members;

async function found(site: TestDeployment): Promise<void> {
  for (const host of [1, 2, 3]) await site.install(host);
  expect(manualBlock('start')).toBe(`sudo -u synod ${/^ExecStart=(.*\n)/m.exec(manualBlock('unit'))?.[1]}`);
  const second = site.start(2);
  await second.saw(/Waiting to join/, PATIENCE_MS);
  expect(await site.run(1, manualBlock('init'))).toMatch(/founded the cluster kv with 8 shards/);
  site.start(1);
  await site.start(3).saw(/NODE_STARTED/, PATIENCE_MS);
  await site.admin('synod member add n2; synod member add n3');
  const used = await site.admin(manualBlock('use'));
  expect(used.match(/^n\d +voter .* https:\/\/10\.0\.0\.\d:7401$/gm)).toHaveLength(3);
  expect(used).toMatch(/^NODE +ROLE .* VERSION +API\nn1 .*\nn2 .*\nn3 /);
  expect(used).toMatch(/^hello\nsaved 1 key in kv.jsonl$/m);
}

/** Isolates a host, and checks that it answers no read while the majority keeps accepting writes. */
async function cutOff(site: TestDeployment, load: Load, host: number): Promise<void> {
  const own = `synod get greeting --endpoint https://10.0.0.${host}:7401`;
  await site.network.cut(host);
  await load.writesMore();
  const alone = await site.shell(host, `${manualBlock('access')}${own} --timeout 2000`).ended;
  expect(alone).toMatchObject({ out: '', err: expect.stringMatching(/KV_(NO_LEADER|TIMEOUT|UNREACHABLE)/) });
  await site.admin('synod put greeting again --timeout 120000');
  await site.network.mend(host);
  expect(await site.admin(`${own} --timeout 120000`)).toBe('again\n');
}

async function addAndMove(site: TestDeployment, load: Load): Promise<void> {
  await site.install(4);
  // Listen on 0.0.0.0, as the documented compose file does.
  const wildcards = manualBlock('compose').match(/SYNOD_NODE_\w+: 0\.0\.0\.0:\d+/g) ?? [];
  expect(wildcards).toHaveLength(2);
  const node = site.start(4, `${wildcards.join(' ').replaceAll(': ', '=')} SYNOD_NODE_ADVERTISE=10.0.0.4`);
  await node.saw(/NODE_STARTED/, PATIENCE_MS);
  expect(await site.admin(manualBlock('add'))).toMatch(/^n4 votes\nSHARD +LEADER/);
  load.use(1, 2, 3, 4);
  const { shard, nodes } = await vi.waitUntil(
    async () => (await shardsOf(site)).find((each) => !each.nodes.includes('n4')),
    PATIENT,
  );
  const from = nodes[0] as string;
  await site.admin(manualBlock('move').replace('3 --from n1', `${shard} --from ${from}`));
  const moved = [...nodes.slice(1), 'n4'];
  await vi.waitFor(async () => expect((await shardsOf(site))[shard]?.nodes).toEqual(moved), PATIENT);
}

async function killAndReplace(site: TestDeployment, load: Load): Promise<void> {
  await site.network.cut(2);
  site.nodes.get(2)?.child.kill('SIGKILL');
  await load.writesMore();
  await site.install(5);
  await site.start(5).saw(/NODE_STARTED/, PATIENCE_MS);
  expect(await site.admin(manualBlock('replace'))).toMatch(/^n5 votes; n2 is no longer a member/);
  load.use(1, 3, 4, 5);
}

async function upgrade(site: TestDeployment): Promise<void> {
  await site.run(3, manualBlock('upgrade'));
  site.nodes.get(3)?.child.kill('SIGTERM');
  expect(await site.nodes.get(3)?.ended).toMatchObject({ code: 0, err: expect.stringMatching(/NODE_STOPPED.*\n$/) });
  site.start(3);
  expect(await site.admin(manualBlock('ready'))).toMatch(/"ready":true/);
}

const lack = networkLacks();

describe(`hosts set up as in operate-kv.md${lack ? ` (skipped: ${lack})` : ''}`, () => {
  it.skipIf(lack)(
    'lose no write and return no wrong value during a partition, a shard move, a node replacement and an upgrade',
    { tags: 'exhaustive', timeout: 1_200_000 },
    async () => {
      const site = await createTestDeployment();
      await found(site);
      const load = await startLoad(site, SEED);
      load.use(1, 2, 3);
      const steps = [() => cutOff(site, load, 1), addAndMove, killAndReplace, upgrade];
      for (const step of steps) await load.writesMore().then(() => step(site, load));
      await load.writesMore();
      const { operations, problems } = await load.end();

      const options = { nodes: 5, shards: 8, clients: 4, seconds: 0, faults: [] };
      const header = { format: 'synod-torture', version: 1, store: 'kv', lengthMs: 0, isComplete: true } as const;
      const judgement = await judgeRun({ header: { ...header, seed: SEED, options }, records: operations });
      expect({ ...judgement, problems }, `seed ${SEED}`).toMatchObject({
        verdict: 'linearizable',
        violations: [],
        problems: [],
      });
      const versions = { n1: VERSION, n3: `${VERSION}-next`, n4: VERSION, n5: VERSION };
      const members = Object.entries(versions).map(([node, version]) => ({ node, version, membership: 'voter' }));
      await vi.waitFor(async () => expect(await membersOf(site)).toMatchObject(members), PATIENT);
      await vi.waitFor(async () => {
        for (const { nodes } of await shardsOf(site)) expect(nodes.filter((node) => node in versions)).toHaveLength(3);
      }, PATIENT);

      await verifyUnit(site);
    },
  );
});

/** Checks the documented unit file with `systemd-analyze`, if that is installed. */
async function verifyUnit(site: TestDeployment): Promise<void> {
  const unit = join(site.home, 'synod.service');
  await writeFile(unit, site.rooted(1, manualBlock('unit')));
  const { error, status, stderr } = spawnSync('systemd-analyze', ['verify', unit], { encoding: 'utf8' });
  if (!error) expect({ status, told: stderr.match(/.*synod\.service.*/g) }).toEqual({ status: 0, told: null });
}
