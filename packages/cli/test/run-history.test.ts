/** @module-tag slow */

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { RunVerdict } from '@synod/cluster/launcher/protocol';
import { emptyDirectory, startCommand, synod, synodJson, WITHIN } from '@synod/test-support/command/synod';
import { describe, expect, it } from 'vitest';
import { OperationLog } from '../src/run/operation-log.ts';

const CHAIN = fileURLToPath(new URL('fixtures/chain', import.meta.url));

async function run(simulation: string) {
  const directory = await emptyDirectory();
  const data = ['--data', join(directory, 'data')];
  const traces = join(directory, 'traces');
  const launcher = startCommand(['run', CHAIN, '--simulation', simulation, '--port', '0', '--trace', traces, ...data]);
  await launcher.saw(/chain runs/);
  const verdict = async () => {
    const { properties } = await synodJson<{ properties: RunVerdict[] }>('status', ...data);
    return properties.find(({ kind }) => kind === 'linearizable');
  };
  const stop = async () => {
    await synod('stop', ...data);
    await launcher.ended;
    return readdirSync(traces).map((name) => join(traces, name));
  };
  return { launcher, data, verdict, stop };
}

describe('the history of a real run', () => {
  it('is violated in the terminal, the status and the validation', async () => {
    const { launcher, verdict, stop } = await run('never-forwards');
    const violation = /Linearizability"?: Violated within \d+ operations\. Not linearizable: .*reader@d \{\} → 0/;
    await launcher.saw(violation);
    expect(await verdict()).toMatchObject({ verdict: 'violated' });
    const files = await stop();
    const { code, out } = await synod('validate', ...files);
    expect(out).toMatch(violation);
    expect(out).toMatch(/Update Propagation: Not judged/);
    expect(code).toBe(1);
  }, 300_000);

  it('holds for a correct protocol, unless the traces cannot show it', async () => {
    const { data, verdict, stop } = await run('none');
    await expect.poll(async () => (await verdict())?.operations, WITHIN).toBeGreaterThan(20);
    await synodJson('fault', 'kill', 'c', ...data);
    expect((await verdict())?.message).toMatch(/^Holds for \d+ operations/);
    const files = await stop();
    const validate = async (...some: string[]) => {
      const { code, out } = await synod('validate', ...some);
      return `${code} ${out.match(/Linearizability: (.*)/)?.[1]}`;
    };
    expect(await validate(...files)).toMatch(/^0 Holds for \d+ operations/);
    // Without the writer, each read would seem to invent its value.
    const others = files.filter((file) => !file.endsWith('c.jsonl'));
    expect(await validate(...others)).toBe('3 Not judged: the trace of writer@c is missing.');
    const edit = (from: string, to: string) =>
      writeFileSync(files[0] as string, readFileSync(files[0] as string, 'utf8').replace(from, to));
    edit('"run":{"id":"', '"run":{"id":"other');
    expect(await validate(...files)).toBe('3 Not judged: the traces are of different runs.');
    edit('"run":', '"unknown":');
    expect(await validate(...files)).toMatch(/^3 Not judged: only the traces of "synod run PROTOCOL"/);
  }, 300_000);
});

describe('the operation log', () => {
  const invoked = { type: 'operation.invoked', operation: 1, input: {} };
  const returned = { type: 'operation.returned', operation: 1, output: 0 };

  it('has an invocation that its node did not live to record', () => {
    const log = new OperationLog();
    log.stepped('a@n', 1, [invoked, { type: 'other' }]);
    log.lose('a@n');
    expect(log.take()).toEqual([{ client: 'a@n', at: 1, event: invoked }]);
  });

  it('holds back an answer and all later events until it is emitted, or lost', () => {
    const log = new OperationLog();
    log.stepped('a@n', 1, [returned]);
    log.stepped('b@n', 2, [returned]);
    log.stepped('c@n', 3, [invoked]);
    log.emitted('b@n', returned);
    expect(log.take()).toEqual([]);
    log.lose('a@n');
    expect(log.take().map(({ client }) => client)).toEqual(['b@n', 'c@n']);
  });
});
