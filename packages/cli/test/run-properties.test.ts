/** @module-tag slow */

import { appendFileSync, mkdirSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { followSteps, logStep } from '@synod/cluster/launcher/step-log';
import type { JudgedProperty } from '@synod/inspector/internal';
import { defineProtocol, encodeRecording, type Property, type Protocol, type TraceRecord } from '@synod/protocol';
import { createSystem } from '@synod/runtime';
import { emptyDirectory, startCommand, synod, synodJson, WITHIN } from '@synod/test-support/command/synod';
import { describe, expect, it, onTestFinished } from 'vitest';
import { assign, setup } from 'xstate';
import { RunJudge } from '../src/run/judge.ts';

const ELECTION = fileURLToPath(new URL('fixtures/election', import.meta.url));

async function run(simulation: string) {
  const directory = await emptyDirectory();
  const data = ['--data', join(directory, 'data')];
  const launcher = startCommand(['run', ELECTION, '--simulation', simulation, '--port', '0', ...data]);
  await launcher.saw(/election runs/);
  const verdicts = async () => {
    const { properties } = await synodJson<{ properties: JudgedProperty[] }>('status', ...data);
    return Object.fromEntries(properties.map(({ name, message }) => [name, message]));
  };
  const reach = (name: string) => expect.poll(async () => (await verdicts())[name], WITHIN).toMatch(/^Reached when/);
  await reach('Elected');
  await synodJson('fault', 'kill', 'v', ...data);
  await reach('Voter down');
  await synodJson('fault', 'restart', 'v', ...data);
  return { launcher, verdicts, data };
}

describe('synod run', () => {
  it('reports a vote that a kill erases, in the terminal and in the status', async () => {
    const { launcher, data } = await run('forgetful');
    const violation = /One winner"?: Violated when candidate@. received Vote, .*\. a and b are both elected\./;
    await launcher.saw(violation);
    const { out } = await synod('status', ...data);
    expect(out).toMatch(violation);
    expect(out).toContain('A winner has a vote: Violated when voter@v crashed');
  }, 300_000);

  it('reports no violation of a correct protocol, and names what it cannot judge', async () => {
    const { launcher, verdicts } = await run('careful');
    await launcher.saw(/Property "Few messages": Not judged: it reads the network/);
    expect(await verdicts()).toMatchObject({
      'One winner': 'Holds so far.',
      'A winner has a vote': 'Holds so far.',
      'Winners stay': 'Holds so far.',
      'Few messages': expect.stringMatching(/^Not judged: it reads the network/),
      Decided: expect.stringMatching(/^Not judged: a real run has no end/),
    });
  }, 300_000);
});

describe('the judge', () => {
  const growing = (item: () => number, secrets: string[] = []) =>
    defineProtocol({
      name: 'list',
      machine: setup({ types: { context: {} as { items: number[] } } }).createMachine({
        context: { items: [] },
        on: { add: { actions: assign({ items: ({ context }) => [...context.items, item()] }) } },
      }),
      messages: {},
      ...(secrets.length > 0 && { secrets }),
    } as never) as Protocol;
  const itemsOf = (context: unknown) => (context as { items: number[] }).items;
  const short: Property = {
    name: 'Short',
    kind: 'always',
    source: '',
    holds: (nodes) => nodes.every(({ context }) => itemsOf(context).length < 50),
  };

  /** Adds 50 items at one member. The other one starts afterwards, or never. */
  async function judge(list: Protocol, property: Property, isOtherStarted = true) {
    const path = join(await emptyDirectory(), 'log');
    const system = await createSystem({ node: 'n', log: false });
    onTestFinished(() => system.kill());
    system.trace$.subscribe((record) => logStep(path, record));
    const actor = await system.spawn('one', list);
    for (let count = 0; count < 50; count++) await actor.dispatch({ type: 'add' });
    if (isOtherStarted) await system.spawn('two', list);
    const members = (['one@n', 'two@n'] as const).map((address) => ({ address, role: 'list' }));
    const judged = new RunJudge({ list }, { members, properties: [property] });
    for (const line of readFileSync(path, 'utf8').split('\n').filter(Boolean)) judged.next(JSON.parse(line));
    const [verdict] = judged.properties;
    // The terminal reads the field, and the user reads the message.
    expect(verdict?.isNotJudged ?? false).toBe(verdict?.message?.startsWith('Not judged'));
    return verdict?.message;
  }

  it('sees values that a trace abridges, and steps taken before all members have started', async () => {
    const list = growing(() => 1);
    expect(await judge(list, short)).toMatch(/^Violated when one@n received add/);
    expect(await judge(list, short, false)).toBe('Not judged: some members have not started yet.');
  });

  it('says that the name of a field has made it a secret', () => {
    const judged = new RunJudge(
      { list: growing(() => 1) },
      { members: [{ address: 'one@n', role: 'list' }], properties: [short] },
    );
    const event = { type: 'add', token: { queue: ['n2'] } };
    judged.next(
      JSON.parse(encodeRecording({ type: 'receive', actor: 'one@n', event, node: 'n', seq: 1, at: 0, clock: {} })),
    );
    expect(judged.properties[0]?.message).toMatch(/event\.token \(a secret\); .* so rename one that is none\.$/);
  });

  it('does not judge what it cannot reconstruct or evaluate', async () => {
    let count = 0;
    const changing = growing(() => count++);
    const secret = growing(() => 1, ['items']);
    const plain = growing(() => 1);
    expect(await judge(changing, short)).toMatch(/^Not judged: .*one@n gives different results/);
    expect(await judge(secret, short)).toMatch(/^Not judged: the trace of one@n hides or cannot store items/);
    expect(await judge(plain, { ...short, holds: () => JSON.parse('') })).toMatch(/^Not judged: .*threw/);
  });
});

describe('the step log', () => {
  const crash = (seq: number): TraceRecord => ({ type: 'crash', reason: '', node: 'n', seq, at: 0, clock: {} });

  async function follow() {
    const directory = join(await emptyDirectory(), 'steps');
    mkdirSync(directory);
    const path = join(directory, 'log');
    const stopped = new AbortController();
    const records = followSteps(path, stopped.signal, 100);
    onTestFinished(async () => void (await records.return()));
    return { path, next: async () => (await records.next()).value?.seq };
  }

  it('yields each record once, across files and past an unfinished line', async () => {
    const { path, next } = await follow();
    for (let seq = 1; seq <= 6; seq++) {
      const following = next();
      for (const _ of ['first', 'repeated']) logStep(path, crash(seq));
      appendFileSync(path, '\n{"seq":');
      expect(await following).toBe(seq);
    }
    expect(readFileSync(path, { encoding: 'utf8', flag: 'a+' })).not.toContain('"seq":1');
  });

  it('fails once a node could not write to it', async () => {
    const { path, next } = await follow();
    logStep(path, crash(1));
    expect(await next()).toBe(1);
    rmSync(path);
    mkdirSync(path);
    logStep(path, crash(2));
    await expect(next()).rejects.toThrow(/could not write/);
  });
});
