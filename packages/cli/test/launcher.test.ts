/** @module-tag exhaustive */

import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdir, readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { killOrphanedNode } from '@synod/cluster/launcher/left-over';
import { type ClusterState, readState } from '@synod/cluster/launcher/state-file';
import { createLmdbStorage } from '@synod/runtime';
import { childPidsOf, isAlive } from '@synod/test-support/command/processes';
import {
  emptyDirectory,
  LONG_TIMEOUT_ARGS,
  MAIN,
  runCluster,
  runInOwnProcess,
  startCommand,
  synod,
  WITHIN,
} from '@synod/test-support/command/synod';
import { KeyWriter, lostKeys } from '@synod/test-support/command/writer';
import { describe, expect, it, onTestFinished } from 'vitest';

describe('the launcher', () => {
  it('leaves nothing behind if it is stopped during startup', async () => {
    const data = join(await emptyDirectory(), 'kv');
    const launcher = startCommand(['run', 'kv', '--port', '0', '--data', data]);
    const pid = launcher.child.pid as number;
    await expect.poll(() => childPidsOf(pid), WITHIN).toHaveLength(5);
    const processes = await childPidsOf(pid);
    launcher.child.kill('SIGINT');
    const { code, out } = await launcher.ended;
    expect([code, out]).toEqual([0, '']);
    expect(processes.filter(isAlive)).toEqual([]);
    expect(await readdir(data)).not.toContain('cluster.json');
  });

  it('kills all nodes and exits with 130 on a second SIGINT', async () => {
    const cluster = await runCluster(await emptyDirectory(), '--nodes', '1');
    const [node] = await childPidsOf(cluster.launcher.child.pid as number);
    process.kill(node as number, 'SIGSTOP');
    const insist = setInterval(() => cluster.launcher.child.kill('SIGINT'), 300);
    const { code, err } = await cluster.launcher.ended;
    clearInterval(insist);
    expect([code, err]).toEqual([130, expect.stringContaining('Killing all nodes.')]);
    await expect.poll(() => isAlive(node as number), WITHIN).toBe(false);
  });

  it('runs only once per directory, even when two are started at once', async () => {
    const data = join(await emptyDirectory(), 'kv');
    const both = [1, 2].map(() => startCommand(['run', 'kv', '--nodes', '1', '--port', '0', '--data', data]));
    const refused = await Promise.race(both.map(({ ended }) => ended));
    expect([refused.code, refused.err]).toEqual([1, expect.stringMatching(/error CLUSTER_RUNNING: /)]);
    await Promise.any(both.map(({ saw }) => saw(/Write a key/)));
    expect((await synod('put', 'k', 'v', '--data', data, ...LONG_TIMEOUT_ARGS)).code).toBe(0);
    expect((await synod('stop', '--data', data)).code).toBe(0);
    expect((await Promise.all(both.map(({ ended }) => ended))).map(({ code }) => code).sort()).toEqual([0, 1]);
  });

  it('shows a dead node as down; two concurrent restarts leave one process at the old address', async () => {
    const cluster = await runCluster(await emptyDirectory(), '--nodes', '3');
    const before = await cluster.nodes();
    process.kill(before[1]?.pid as number, 'SIGKILL');
    await expect.poll(async () => (await cluster.nodes())[1], WITHIN).toMatchObject({ up: false, pid: null });
    expect((await cluster.synod('status')).out).toMatch(/^n2 +down .*killed by SIGKILL$/m);
    expect(await cluster.synod('kill', 'n2')).toMatchObject({ code: 1, err: expect.stringMatching(/error NODE_DOWN/) });
    const restarts = await Promise.all([1, 2].map(() => runInOwnProcess('restart', 'n2', '--data', cluster.data)));
    expect(restarts.map(({ code }) => code)).toEqual([0, 0]);
    expect((await cluster.nodes())[1]).toMatchObject({ up: true, api: before[1]?.api });
    expect(await childPidsOf(cluster.launcher.child.pid as number)).toHaveLength(3);
    expect((await cluster.stop()).code).toBe(0);
  });

  it('a paused node does nothing until it is resumed', async () => {
    const cluster = await runCluster(await emptyDirectory(), '--nodes', '3');
    const led = await cluster.leader();
    const held = ['n1', 'n2', 'n3'].find((node) => node !== led) as string;
    expect(await cluster.synod('pause', held)).toMatchObject({ code: 0 });
    const paused = async () => (await cluster.nodes()).find(({ node }) => node === held);
    expect(await paused()).toMatchObject({ up: true, paused: true, status: null });
    expect((await cluster.synod('status')).out).toMatch(new RegExp(`^${held} +paused`, 'm'));
    expect(await cluster.synod('put', 'k', 'v')).toMatchObject({ code: 0 });
    expect(await cluster.synod('pause', held)).toMatchObject({
      code: 1,
      err: expect.stringMatching(/error NODE_PAUSED: /),
    });
    expect(await cluster.synod('resume', held)).toMatchObject({ code: 0 });
    expect(await cluster.synod('resume', held)).toMatchObject({
      code: 1,
      err: expect.stringMatching(/NODE_RUNNING: /),
    });
    await expect.poll(async () => (await paused())?.status?.lastApplied ?? 0, WITHIN).toBeGreaterThan(0);
    expect(await cluster.synod('pause', held)).toMatchObject({ code: 0 });
    expect(await cluster.synod('restart', held)).toMatchObject({ code: 0 });
    expect(await paused()).toMatchObject({ up: true, paused: false });
    expect((await cluster.stop()).code).toBe(0);
  });

  it('all six processes are killed at once: the next start has every acknowledged write', async () => {
    const directory = await emptyDirectory();
    const first = await runCluster(directory);
    const nodes = await first.nodes();
    const endpoints = nodes.flatMap(({ api }) => api ?? []);
    const writers = ['a', 'b'].map((prefix) => new KeyWriter(endpoints, prefix, 1_000));
    for (const writer of writers) writer.start();
    await expect
      .poll(() => Math.min(...writers.map(({ acknowledged }) => acknowledged.size)), WITHIN)
      .toBeGreaterThan(20);
    const pids = [first.launcher.child.pid as number, ...nodes.map(({ pid }) => pid as number)];
    for (const pid of pids) process.kill(pid, 'SIGKILL');
    await Promise.all([first.launcher.ended, ...writers.map((writer) => writer.stop())]);
    expect(JSON.parse(await readFile(join(first.data, 'cluster.json'), 'utf8'))).toMatchObject({ pid: pids[0] });
    expect(await first.synod('status')).toMatchObject({ code: 4 });

    const second = await runCluster(directory);
    const now = (await second.nodes()).flatMap(({ api }) => api ?? []);
    const acknowledged = new Map(writers.flatMap((writer) => [...writer.acknowledged]));
    expect(acknowledged.size).toBeGreaterThan(40);
    expect(await lostKeys(now, acknowledged)).toEqual([]);
    expect((await second.stop()).code).toBe(0);
  });

  it('kills a paused node that a killed launcher left behind, and starts all nodes', async () => {
    const directory = await emptyDirectory();
    const first = await runCluster(directory, '--nodes', '3');
    await first.synod('put', 'kept', 'yes');
    const left = (await first.nodes())[0]?.pid as number;
    expect(await first.synod('pause', 'n1')).toMatchObject({ code: 0 });
    onTestFinished(() => void (isAlive(left) && process.kill(left, 'SIGKILL')));
    first.launcher.child.kill('SIGKILL');
    await once(first.launcher.child, 'exit');
    const second = await runCluster(directory, '--nodes', '3');
    await second.launcher.saw(new RegExp(`n1: ended process ${left}, which an earlier run left behind`));
    expect((await second.nodes()).map(({ up }) => up)).toEqual([true, true, true]);
    expect((await second.synod('get', 'kept')).out).toBe('yes\n');
    expect((await second.stop()).code).toBe(0);
  });

  it('starts as many nodes as the directory has', async () => {
    const directory = await emptyDirectory();
    await mkdir(join(directory, 'kv'));
    await writeFile(join(directory, 'kv', 'config.json'), JSON.stringify({ version: 1, cluster: 'kv', nodes: 1 }));
    expect(await (await runCluster(directory)).nodes()).toHaveLength(1);
  });

  it('stops gracefully when its output is closed', async () => {
    const { data, launcher } = await runCluster(await emptyDirectory(), '--nodes', '1', '--no-inspector');
    launcher.child.stdout?.destroy();
    launcher.child.stderr?.destroy();
    launcher.child.kill('SIGTERM');
    await once(launcher.child, 'exit');
    expect(await readdir(data)).toEqual(['config.json', 'n1']);
  });

  it.runIf(process.platform === 'linux')('stops gracefully when its terminal is closed', async () => {
    const data = join(await emptyDirectory(), 'kv');
    const words = [
      process.execPath,
      MAIN,
      'run',
      'kv',
      '--nodes',
      '1',
      '--port',
      '0',
      '--no-inspector',
      '--data',
      data,
    ];
    const terminal = spawn('script', ['-qfc', words.join(' '), '/dev/null'], { stdio: ['pipe', 'pipe', 'inherit'] });
    for await (const text of terminal.stdout) if (String(text).includes('Write a key')) break;
    const { pid } = (await readState(data)) as ClusterState;
    onTestFinished(() => void (isAlive(pid) && process.kill(pid, 'SIGKILL')));
    terminal.kill('SIGKILL');
    await expect.poll(() => isAlive(pid), WITHIN).toBe(false);
    expect(await readdir(data)).toEqual(['config.json', 'n1']);
  });

  it("does not kill an unrelated process that uses a node's directory", async () => {
    const directory = await emptyDirectory();
    const storage = createLmdbStorage({ directory, cluster: 'kv' });
    await storage.open('n1');
    onTestFinished(() => storage.close());
    expect(await killOrphanedNode(directory)).toBeUndefined();
  });

  it('watch prints changes until it is interrupted or its output is closed', async () => {
    const cluster = await runCluster(await emptyDirectory(), '--nodes', '1');
    const args = ['watch', '--prefix', 'color/', '--json', '--data', cluster.data, ...LONG_TIMEOUT_ARGS];
    const watch = startCommand([...args, '--after', '0']);
    await cluster.synod('put', 'other', 'x');
    await cluster.synod('put', 'color/1', 'red');
    await cluster.synod('delete', 'color/1');
    await watch.saw(/"value":null/);
    watch.child.kill('SIGINT');
    const seen = (await watch.ended).out
      .trim()
      .split('\n')
      .map((line) => JSON.parse(line));
    expect(seen).toMatchObject([
      { key: 'color/1', value: 'red' },
      { key: 'color/1', value: null },
    ]);
    const deaf = startCommand([...args, '--after', '0']);
    deaf.child.stdout?.destroy();
    expect(await deaf.ended).toMatchObject({ code: 0, err: '' });
    expect((await cluster.stop()).code).toBe(0);
  });

  it('--json prints one line a machine can read, and nothing else', async () => {
    const data = join(await emptyDirectory(), 'kv');
    const launcher = startCommand([
      'run',
      'kv',
      '--nodes',
      '1',
      '--port',
      '0',
      '--no-inspector',
      '--json',
      '--data',
      data,
    ]);
    await launcher.saw(/"leader"/);
    expect(await synod('inspect', '--data', data)).toMatchObject({
      code: 1,
      err: expect.stringMatching(/INSPECTOR_OFF/),
    });
    launcher.child.kill('SIGTERM');
    const { code, out, err } = await launcher.ended;
    expect([code, err]).toEqual([0, '']);
    expect(JSON.parse(out)).toEqual({ leader: 'n1', inspector: null, apis: { n1: expect.stringMatching(/^http:/) } });
  });
});
