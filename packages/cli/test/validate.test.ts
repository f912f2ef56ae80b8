/** @module-tag slow */

import { createReadStream } from 'node:fs';
import { readdir, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import { createKvClient } from '@synod/kv';
import { kvStore } from '@synod/kv/internal';
import { raft } from '@synod/machines/raft';
import type { Protocol } from '@synod/protocol';
import { type RecordedLine, recordingHeader } from '@synod/protocol/internal/trace';
import { requestHandlerProtocol } from '@synod/replicated/internal/replica';
import { refused } from '@synod/test-support/command/refused';
import { emptyDirectory, runCluster, synod, WITHIN } from '@synod/test-support/command/synod';
import { KeyWriter } from '@synod/test-support/command/writer';
import { isExhaustive } from '@synod/test-support/few';
import { alterations, renumberRecords, seededDraw, transitionRefsIn } from '@synod/test-support/validator/alter';
import { asReadFromFile, judgeAsFile } from '@synod/test-support/validator/simulated';
import { openTrace } from '@synod/validator';
import { judgeTraces, mergeTraces, type TraceReader } from '@synod/validator/internal';
import { describe, expect, it } from 'vitest';

// Before a release, a cluster under load for a minute, with more faults.
const ROUNDS = isExhaustive ? 6 : 1;
/** Only this many leading records are altered, because each alteration needs a validation up to its position. */
const ALTERED = isExhaustive ? 20_000 : 3_000;
const protocol = [raft(kvStore), requestHandlerProtocol()] as unknown as Protocol[];

const open = (files: readonly string[]): Promise<TraceReader[]> =>
  Promise.all(
    files.map((file) => openTrace({ name: file, lines: createInterface({ input: createReadStream(file) }) })),
  );

/** Records the traces of five nodes under load. The leader is killed and restarted, and another node is paused. */
async function record(): Promise<readonly string[]> {
  const traces = join(await emptyDirectory(), 'traces');
  const cluster = await runCluster(await emptyDirectory(), '--trace', traces, '--no-inspector');
  const endpoints = (await cluster.nodes()).flatMap(({ api }) => api ?? []);
  const client = createKvClient({ endpoints, timeoutMs: WITHIN.timeout });
  const writer = new KeyWriter(endpoints, 'w');
  if (isExhaustive) writer.start();
  let written = 0;
  for (let round = 0; round < ROUNDS; round++) {
    const goesOn = async () => {
      const before = writer.acknowledged.size;
      for (let put = 0; put < 8; put++) await client.put(`key-${written++ % 5}`, String(written));
      if (isExhaustive) await expect.poll(() => writer.acknowledged.size, WITHIN).toBeGreaterThan(before + 120);
    };
    await goesOn();
    const leader = await cluster.leader();
    const other = ['n1', 'n2', 'n3', 'n4', 'n5'].find((node) => node !== leader) as string;
    await cluster.synod('kill', leader);
    await goesOn();
    await cluster.synod('restart', leader);
    await cluster.synod('pause', other);
    await goesOn();
    await cluster.synod('resume', other);
    await goesOn();
  }
  await writer.stop();
  expect((await cluster.stop()).code).toBe(0);
  return (await readdir(traces)).sort().map((name) => join(traces, name));
}

describe('synod validate', () => {
  it('accepts the traces of a live cluster of five under load and faults, and refuses a hundred alterations', {
    tags: 'exhaustive',
  }, async () => {
    const files = await record();
    expect(await synod('validate', ...files, '--machine', 'raft')).toMatchObject({
      code: 0,
      out: expect.stringMatching(/^valid: /),
    });
    const { valid, summary } = await judgeTraces(await open(files), protocol);
    expect({ valid, nodes: summary.nodes.length, notJudged: summary.notJudged }).toEqual({
      valid: true,
      nodes: 5,
      notJudged: [],
    });
    expect(summary.recoveries).toBeGreaterThanOrEqual(ROUNDS);

    const lines: RecordedLine[] = [];
    const traces = await open(files);
    const { header } = traces[0] as TraceReader;
    for await (const { record: each } of mergeTraces(traces.map(({ records }) => records))) {
      if (lines.length < ALTERED) lines.push(asReadFromFile(each, true));
    }
    expect(judgeAsFile(lines, protocol, header.about).valid).toBe(true);
    // An app may send anything, so a changed request that no actor received still makes a valid trace.
    const received = new Set(lines.flatMap((line) => (line.type === 'receive' ? [line.id] : [])));
    const isLostRequest = (line?: RecordedLine) =>
      line?.type === 'send' && /^(ask-|system@)/.test(line.from) && !received.has(line.id);
    const kinds = alterations(transitionRefsIn(lines)).filter((kind) => kind.sites(lines).length > 0);
    const accepted: string[] = [];
    for (let seed = 1; seed <= 100; seed++) {
      const draw = seededDraw(seed);
      const kind = kinds[(seed * 7) % kinds.length] as (typeof kinds)[number];
      const sites = kind.sites(lines).filter((site) => !isLostRequest(lines[site]));
      const at = sites[Math.floor(draw() * sites.length)] as number;
      const { misfit } = judgeAsFile(renumberRecords(kind.make(lines, at, draw)), protocol, header.about);
      if (!misfit) accepted.push(`${kind.name}, record ${at}: ${JSON.stringify(lines[at])}`);
    }
    expect(accepted).toEqual([]);
  });
});

describe('synod validate, of a file', () => {
  const file = async (name: string, text: string): Promise<string> => {
    const path = join(await emptyDirectory(), name);
    await writeFile(path, text);
    return path;
  };

  it('accepts a simulated trace, and names the invalid step if a record is altered', async () => {
    const path = join(await emptyDirectory(), 'trace.jsonl');
    expect(
      (await synod('sim', 'two-phase-commit', '--seconds', '1', '--faults', 'none', '--trace', path, '--no-save')).code,
    ).toBe(0);
    expect(await synod('validate', path)).toMatchObject({ code: 0, out: expect.stringMatching(/^valid: /) });
    const text = await readFile(path, 'utf8');
    const altered = await file('altered.jsonl', text.replace(/"state":"\w+"/, '"state":"elsewhere"'));
    const { code, out } = await synod('validate', altered, '--machine', '2pc', '--json');
    expect(code).toBe(1);
    expect(JSON.parse(out)).toMatchObject({ valid: false, misfit: { code: 'INITIAL_DIFFERS' }, complete: true });
  });

  it('judges the history of a simulated run, and answers unknown for one that it cannot judge', async () => {
    const path = join(await emptyDirectory(), 'trace.jsonl');
    await synod('sim', 'raft', '--seconds', '3', '--trace', path, '--no-save');
    expect(await synod('validate', path)).toMatchObject({
      code: 0,
      out: expect.stringMatching(/Linearizability: Holds for \d+ operations/),
    });
    const unnamed = await file('unnamed.jsonl', (await readFile(path, 'utf8')).replace('"seed":', '"other":'));
    expect(await synod('validate', unnamed)).toMatchObject({
      code: 3,
      out: expect.stringMatching(/Verdict: unknown \(the steps are valid, but the history was not judged\)/),
    });
  });

  it("validates an app's log against any machine", async () => {
    const log = await file('app.log', 'noise\n[d] open -> open\n[d] close -> closed  \n[d] close -> closed\n');
    const rule = {
      match: '^\\[(?<of>\\w+)\\] (?<event>\\w+) -> (?<state>\\w+)$',
      actor: '{of}',
      event: '{event}',
      state: '{state}',
    };
    const map = await file('mapping.json', JSON.stringify({ lines: [rule] }));
    const module = await file(
      'door.mjs',
      `import { setup } from ${JSON.stringify(import.meta.resolve('xstate'))};
       export const door = setup({}).createMachine({
         initial: 'closed', states: { closed: { on: { open: 'open' } }, open: { on: { close: 'closed' } } },
       });`,
    );
    const args = ['validate', log, '--machine', `${module}#door`, '--map', map];
    const refusedLog = await synod(...args);
    expect(refusedLog).toMatchObject({
      code: 1,
      out: expect.stringMatching(/EVENT_NOT_ALLOWED\n {2}Line 4: d takes close in closed/),
    });
    expect(refusedLog.out).toContain('open → (machine).open');
    const other = await file('other.log', '{"door":"d"}\n');
    expect((await refused('validate', other, ...args.slice(2))).says).toMatch(
      /^NOTHING_JUDGED: The mapping .*mapping\.json fits none of the 1 lines of .*other\.log, so nothing was checked/,
    );
    expect((await refused('validate', await file('empty.log', '\n'), ...args.slice(2))).says).toMatch(
      /^NOTHING_JUDGED: .* is empty/,
    );
    const withRule = async (more: object) =>
      refused(
        ...args.slice(0, -1),
        await file('more.json', JSON.stringify({ lines: [{ ...rule, ...more }] })),
        '--infer',
        '1',
      );
    expect((await withRule({ state: '{sate}' })).says).toMatch(/^MAPPING_INVALID: .*\{sate\} of lines\.0\.state/);
    expect((await withRule({ at: '{of}' })).says).toMatch(/^MAPPING_INVALID: Line 2 of the log: .*the time "d"/);
    expect(refusedLog.out).toContain('Compared: 3 events, 3 states, 0 context fields, 0 times.');
    expect(await synod(...args, '--infer', '1')).toMatchObject({
      code: 0,
      out: expect.stringMatching(/Inferred, because the log does not contain them:\n {2}before line 4, d: send .*open/),
    });
  });

  it.each([
    ['a file that is not there', ['nowhere.jsonl'], /^FILE_UNREADABLE: Cannot read nowhere\.jsonl \(ENOENT\)/],
    ['a directory', ['.'], /^FILE_UNREADABLE/],
    ['bounds of a log for a trace', ['x', '--infer', '2'], /^USAGE: --infer, --cases and --role apply only to logs/],
    ['a log without a machine', ['x', '--map', 'm.json'], /^USAGE: A log is validated against exactly one machine/],
    ['a mapping that is not there', ['x', '--map', 'm.json', '--machine', 'a.mjs#b'], /^FILE_UNREADABLE: .*m\.json/],
  ])('refuses %s, in a sentence', async (_, args, says) => {
    const outcome = await refused('validate', ...args);
    expect(outcome.says).toMatch(says);
    expect(outcome.status).toBe(2);
  });

  it.each([
    ['nothing', '', 'TRACE_INVALID'],
    ['no trace', 'hello\n', 'TRACE_INVALID'],
    ['a trace for viewers', '{"type":"header","format":"synod-trace","version":1,"about":{}}\n', 'TRACE_INCOMPLETE'],
    ['one that does not say whose it is', `${JSON.stringify(recordingHeader())}\n`, 'USAGE'],
    ['no records', `${JSON.stringify(recordingHeader({ machine: '2pc' }))}\n`, 'NOTHING_JUDGED'],
    ['one of a machine that is not known', `${JSON.stringify(recordingHeader({ machine: 'paxoss' }))}\n`, 'USAGE'],
  ])('refuses a file that holds %s', async (_, text, code) => {
    const outcome = await refused('validate', await file('x.jsonl', text));
    expect(outcome).toMatchObject({ status: 2, says: expect.stringMatching(new RegExp(`^${code}: `)) });
  });
});
