/** @module-tag slow */

import { mkdtemp, readdir, readFile, rm } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { NodeInfo } from '@synod/cluster/launcher/managed-cluster';
import type { TraceRecord } from '@synod/protocol';
import { emptyDirectory, startCommand, synod, synodJson, WITHIN } from '@synod/test-support/command/synod';
import { describe, expect, it, onTestFinished } from 'vitest';

const CARELESS = fileURLToPath(new URL('fixtures/careless.mjs', import.meta.url));

/** Starts `synod run` with a recording. */
async function runProtocol(...args: string[]) {
  const directory = await emptyDirectory();
  const data = join(directory, 'data');
  const traces = join(directory, 'traces');
  const launcher = startCommand(['run', ...args, '--seed', '1', '--no-inspector', '--data', data, '--trace', traces]);
  const [, validate = ''] = await launcher.saw(/^Validate +synod (.+)\n/m);
  /** The records of a node, without the line that it is writing. */
  const recordsOf = async (node: string): Promise<TraceRecord[]> => {
    const lines = (await readFile(join(traces, `${node}.jsonl`), 'utf8')).split('\n');
    return lines.slice(0, -1).flatMap((line) => (line.endsWith('}') ? [JSON.parse(line)] : []));
  };
  const stepsOf = async (node: string) =>
    (await recordsOf(node)).filter((record) => record.type === 'transition' && record.transitions.length > 0).length;
  const command = (...words: string[]) => synod(...words, '--data', data);
  const stopAndValidate = async () => {
    expect(await command('stop')).toMatchObject({ code: 0 });
    expect(await launcher.ended).toMatchObject({ code: 0, err: expect.not.stringMatching(/ was lost: |ACTOR_/) });
    expect(await readdir(data)).toEqual([]);
    expect(await synod(...validate.split(' '))).toMatchObject({ code: 0, out: expect.stringMatching(/^valid: /) });
  };
  return { launcher, data, recordsOf, stepsOf, command, stopAndValidate };
}

describe('synod run PROTOCOL', { tags: 'exhaustive' }, () => {
  it.for([
    { args: ['three-phase-commit', '--nodes', '3'], victim: 'n3', survivor: 'n1' },
    { args: ['gossip', '--nodes', '3'], victim: 'n3', survivor: 'n1' },
    { args: ['heartbeat-detector', '--nodes', '2'], victim: 'p', survivor: 'q1' },
    { args: ['paxos', '--nodes', '3'], victim: 'n3', survivor: 'n1' },
    { args: ['chord', '--nodes', '4'], victim: 'n3', survivor: 'n1' },
  ])('runs $args.0 on after a kill, and its recording is valid', async ({ args, victim, survivor }) => {
    const { stepsOf, command, stopAndValidate } = await runProtocol(...args);
    for (const node of [victim, survivor]) await expect.poll(() => stepsOf(node), WITHIN).toBeGreaterThan(0);
    expect(await command('fault', 'kill', victim)).toMatchObject({ code: 0 });
    const before = await stepsOf(survivor);
    await expect.poll(() => stepsOf(survivor), WITHIN).toBeGreaterThan(before);
    await stopAndValidate();
  });

  it('prints what runs before the hint, which waits for a leader', async () => {
    const { launcher, command } = await runProtocol('raft', '--nodes', '3');
    await launcher.saw(/^Try +synod fault kill n\d/m);
    expect(await command('stop')).toMatchObject({ code: 0 });
    expect((await launcher.ended).out).toMatch(/^Simulation .*^Validate .*^Try /ms);
  });

  it('runs the output of synod new, whose server recovers from its disk after kill -9', async () => {
    // The template's imports resolve only inside the package.
    const parent = await mkdtemp(fileURLToPath(new URL('../dist/new-', import.meta.url)));
    onTestFinished(() => rm(parent, { recursive: true }));
    await synod('new', join(parent, 'lease'));
    const { launcher, data, recordsOf, command, stopAndValidate } = await runProtocol(
      join(parent, 'lease'),
      '--nodes',
      '1',
    );
    await expect.poll(() => recordsOf('n0'), WITHIN).toContainEqual(expect.objectContaining({ type: 'durable' }));
    const { nodes } = await synodJson<{ nodes: NodeInfo[] }>('status', '--data', data);
    expect(new Set(nodes.map(({ pid }) => pid)).size).toBe(2);
    process.kill(nodes[0]?.pid as number, 'SIGKILL');
    await launcher.saw(/n0 is down: killed by SIGKILL/);
    expect((await command('status')).out).toMatch(/^NODE +STATE +GROUP +PID *\nn0 +down .*\nn1 +up +\d+/);
    expect(await command('fault', 'restart', 'n0')).toMatchObject({ code: 0 });
    const spawns = async () => (await recordsOf('n0')).filter((record) => record.type === 'spawn');
    await expect.poll(spawns, WITHIN).toMatchObject([{ recovered: false }, { recovered: true }]);
    await stopAndValidate();
  });

  it('does not repeat the requests of a node that restarts', async () => {
    const { recordsOf, command, stopAndValidate } = await runProtocol('gossip', '--nodes', '2');
    const requests = async () =>
      (await recordsOf('n1')).flatMap((record) =>
        record.type === 'receive' && record.from === 'system@n1' ? [record] : [],
      );
    await expect.poll(async () => (await requests()).length, WITHIN).toBeGreaterThan(1);
    await command('fault', 'kill', 'n1');
    const before = await requests();
    await command('fault', 'restart', 'n1');
    await expect.poll(async () => (await requests()).length, WITHIN).toBeGreaterThan(before.length);
    const first = before[0];
    const next = (await requests())[before.length];
    expect({ ...next?.event, at: 0 }).not.toEqual({ ...first?.event, at: 0 });
    expect(next?.at).toBeGreaterThan(before.at(-1)?.at as number);
    await stopAndValidate();
  });

  it('prints a machine that throws, a refused message, and a message to no member', async () => {
    const { launcher, command } = await runProtocol(CARELESS);
    await launcher.saw(/a: ACTOR_CRASHED: peer@a failed: .*out of ink.*careless\.mjs:\d+/);
    await launcher.saw(/b: Hello from peer@a to peer@b was lost: .*count/);
    await launcher.saw(/b: Hello from peer@a to nobody@b was lost: the simulation has no member/);
    await command('stop');
  });

  it('loses no first message, and follows crashStop', async () => {
    const { recordsOf, command, stopAndValidate } = await runProtocol(CARELESS, '--simulation', 'crash-stop');
    const events = async () =>
      (await recordsOf('b')).flatMap((record) => (record.type === 'receive' ? [record.event] : []));
    await expect.poll(events, WITHIN).toContainEqual(expect.objectContaining({ count: 1, from: 'peer@a' }));
    await command('fault', 'kill', 'a');
    await expect.poll(events, WITHIN).toContainEqual(expect.objectContaining({ type: 'down', down: 'peer@a' }));
    expect((await command('fault', 'restart', 'a')).err).toMatch(/CLUSTER_KIND: .*stays down/);
    await stopAndValidate();
  });
});

it('the help for a protocol lists its flags', async () => {
  expect((await synod('run', 'gossip', '--help')).out).toMatch(/^ {2}--simulation /m);
});

it.for([
  { args: ['entity-activation'], says: /SIMULATION_INVALID: entity-activation has no simulation, from which/ },
  { args: ['gossip', '--simulation', 'x'], says: /SIMULATION_INVALID: .*one of replicas, / },
  { args: ['paxos', '--nodes', '60'], says: /SIMULATION_INVALID: .*nodes 60; use an integer from/ },
  { args: ['raft', '--simulation', 'swarm', '--seed', '1'], says: /SIMULATION_INVALID: A request has the sender / },
  { args: [CARELESS, '--simulation', 'no-role'], says: /SIMULATION_INVALID: peer@a has the unknown role "judge"/ },
  { args: [CARELESS, '--simulation', 'astray'], says: /SIMULATION_INVALID: A request is addressed to peer@z/ },
])('synod run says why it cannot run, before it starts anything: $says', async ({ args, says }) => {
  const directory = await emptyDirectory();
  const result = await synod('run', ...args, '--data', join(directory, 'data'));
  expect(result).toMatchObject({ code: 2, err: expect.stringMatching(says) });
  expect(await readdir(directory)).toEqual([]);
});
