import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { askControl } from '@synod/cluster/launcher/control-client';
import type { NodeInfo } from '@synod/cluster/launcher/managed-cluster';
import { MutexVisits } from '@synod/cluster/launcher/mutex-visits';
import { type ClusterState, readState } from '@synod/cluster/launcher/state-file';
import { ROOT } from '@synod/test-support/command/packed';
import { emptyDirectory, startCommand, synod, WITHIN } from '@synod/test-support/command/synod';
import { describe, expect, it } from 'vitest';

/** Starts `synod run mutex` with members that hold the resource for 10 ms. */
async function runMutex(algorithm: string, ...args: string[]) {
  const data = join(await emptyDirectory(), 'mutex');
  const options = ['--algorithm', algorithm, '--hold', '10', '--port', '0', '--data', data, ...args];
  const launcher = startCommand(['run', 'mutex', ...options]);
  await launcher.saw(/"inspector"|Press Ctrl-C/);
  const { control } = (await readState(data)) as ClusterState;
  const entries = async () => {
    const nodes = (await askControl(control, 'GET', '/nodes')) as NodeInfo[];
    return Object.fromEntries(nodes.filter(({ up }) => up).map(({ node, uses }) => [node, uses?.entries ?? 0]));
  };
  /** Waits until each running member has had the resource again. */
  const goOn = async () => {
    const before = await entries();
    const now = async () => Object.entries(await entries()).every(([node, count]) => count > (before[node] ?? 0));
    await expect.poll(now, WITHIN).toBe(true);
  };
  return { launcher, entries, goOn, synod: (...rest: string[]) => synod(...rest, '--data', data) };
}

describe('synod run mutex', () => {
  it('continues without a killed member, and prints a summary at the end', { tags: 'exhaustive' }, async () => {
    const page = await readFile(join(ROOT, 'machines/src/lamport-mutex/README.md'), 'utf8');
    const [algorithm = '', ...args] = /^synod run mutex --algorithm (.+)$/m.exec(page)?.[1]?.split(' ') ?? [];
    const { launcher, goOn, synod: run } = await runMutex(algorithm, ...args, '--json', '--no-inspector');
    await goOn();
    // The member that had the token first.
    expect(await run('kill', 'n1')).toMatchObject({ code: 0 });
    await goOn();
    expect(await run('status')).toMatchObject({
      out: expect.stringMatching(/^NODE +STATE +RESOURCE[\s\S]*\nn1 +down/),
    });
    expect(await run('restart', 'n1')).toMatchObject({ code: 2, err: expect.stringMatching(/error CLUSTER_KIND: /) });
    expect(await run('partition', 'n2')).toMatchObject({ code: 2, err: expect.stringMatching(/error CLUSTER_KIND: /) });
    launcher.child.kill('SIGINT');
    const { code, out, err } = await launcher.ended;
    const [started, summary] = out.trim().split('\n');
    expect([code, err, JSON.parse(started as string)]).toEqual([
      0,
      '',
      { algorithm: 'token-ring', nodes: ['n1', 'n2', 'n3', 'n4'], inspector: null },
    ]);
    expect(JSON.parse(summary as string)).toMatchObject({ overlaps: 0, longestWaitMs: expect.any(Number) });
  });

  it('counts the messages of members that have only answered', { tags: 'exhaustive' }, async () => {
    const options = ['--nodes', '3', '--processes', '3', '--hold', '500', '--json', '--no-inspector'];
    const { launcher, entries } = await runMutex('ricart-agrawala', ...options);
    await expect.poll(async () => Object.values(await entries()).some(Boolean), WITHIN).toBe(true);
    launcher.child.kill('SIGINT');
    const [, summary] = (await launcher.ended).out.trim().split('\n');
    // An entry takes 2(N − 1) messages; requests that still wait add some.
    expect(JSON.parse(summary as string).messagesPerEntry).toBeGreaterThanOrEqual(4);
  });

  it.each(['lamport', 'ricart-agrawala', 'maekawa'])(
    '%s grants the resource to every member, never to two at once',
    {
      tags: 'exhaustive',
    },
    async (algorithm) => {
      const { launcher, goOn, synod: run } = await runMutex(algorithm, '--nodes', '7');
      await goOn();
      expect(await run('pause', 'n7')).toMatchObject({ code: 0 });
      expect(await run('resume', 'n7')).toMatchObject({ code: 0 });
      await goOn();
      expect((await run('kill', 'n7')).code).toBe(algorithm === 'ricart-agrawala' ? 0 : 2);
      await goOn();
      launcher.child.kill('SIGINT');
      expect((await launcher.ended).out).toMatch(/Messages +[\d.]+ an entry\nLongest wait .*\n✓ never two at a time/);
    },
  );
});

describe('the summary of synod run mutex', () => {
  it('has the messages per entry, the longest wait, and the number of overlaps', () => {
    const visits = new MutexVisits();
    const visit = (node: string, [waiting, holding, idle]: readonly [number, number, number], sent: number) => {
      visits.add(node, { state: 'waiting', at: waiting });
      visits.add(node, { state: 'holding', at: holding });
      visits.add(node, { state: 'idle', at: idle });
      visits.sent(sent);
    };
    expect(visits.summary(0).messagesPerEntry).toBeNull();
    visit('n1', [0, 10, 20], 4);
    visit('n2', [5, 20, 30], 5);
    expect(visits.summary(40)).toEqual({ entries: 2, messagesPerEntry: 4.5, longestWaitMs: 15, overlaps: 0 });
    visit('n3', [5, 29, 35], 0);
    expect(visits.summary(40)).toMatchObject({ entries: 3, overlaps: 1 });
    visits.add('n4', { state: 'waiting', at: 40 });
    expect(visits.summary(140).longestWaitMs).toBe(100);
    visits.end('n4');
    expect(visits.summary(140).longestWaitMs).toBe(24);
  });
});
