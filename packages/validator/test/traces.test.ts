/** @module-tag slow */

import { encodeRecording, encodeTrace, type TraceRecord } from '@synod/protocol';
import { traceHeader } from '@synod/protocol/internal/trace';
import { headerOf, specificationOf } from '@synod/test-support/validator/simulated';
import { beforeAll, describe, expect, it } from 'vitest';
import { openTrace } from '../src/index.ts';
import { judgeTraces } from '../src/trace/judge.ts';
import { recordCluster } from './support/cluster.ts';

const specification = await specificationOf('raft');
const header = JSON.stringify(headerOf());
let records: readonly TraceRecord[] = [];
let files: ReadonlyMap<string, readonly string[]> = new Map();

beforeAll(async () => {
  records = await recordCluster(specification, { seed: 3, ms: 600, kills: 1 });
  const nodes = [...new Set(records.map(({ node }) => node))];
  const lines = (node: string) =>
    records.filter((record) => record.node === node).map((record) => encodeRecording(record));
  files = new Map(nodes.map((node) => [node, [header, ...lines(node)]]));
});

const judge = async (given: Iterable<readonly [string, readonly string[]]>) =>
  judgeTraces(await Promise.all([...given].map(([name, lines]) => openTrace({ name, lines }))), specification);

describe('traces with one file per node', () => {
  it('are merged by vector clock, in any order of the files', async () => {
    for (const given of [[...files], [...files].reverse()]) {
      const { misfit, summary } = await judge(given);
      expect(misfit).toBeUndefined();
      expect(summary).toMatchObject({ records: records.length, notJudged: [] });
    }
  });

  it('may end at different moments, as they do while a cluster runs', async () => {
    const given = [...files].map(([node, lines], index) => [node, lines.slice(0, lines.length - 15 * index)] as const);
    const { misfit, summary } = await judge(given);
    expect(misfit).toBeUndefined();
    expect(summary.notJudged).toEqual([expect.stringMatching(/^messages sent after the trace of their sender ends/)]);
  });

  it('are valid if one file is missing, and the summary reports the gap', async () => {
    const { valid, summary } = await judge([...files].filter(([node]) => node !== 'n2'));
    expect({ valid, notJudged: summary.notJudged.length }).toEqual({ valid: true, notJudged: 1 });
  });

  it('may have a truncated line from a killed process, followed by a header', async () => {
    const lines = [...(files.get('n1') as readonly string[])];
    const cut = (lines.at(-1) as string).slice(0, 20);
    const others = [...files].filter(([node]) => node !== 'n1');
    expect((await judge([...others, ['n1', [...lines, cut]]])).valid).toBe(true);
    expect((await judge([...others, ['n1', [...lines, cut, header]]])).valid).toBe(true);
    await expect(judge([...others, ['n1', lines.toSpliced(5, 0, cut)]])).rejects.toMatchObject({
      code: 'TRACE_INVALID',
      message: expect.stringMatching(/^n1, line 6: The line is cut off/),
    });
  });

  it('are read lazily, and only up to the first mismatch', async () => {
    let read = 0;
    const lines = async function* () {
      yield header;
      for (const record of records) {
        read++;
        yield encodeRecording(record.type === 'transition' && read > 50 ? { ...record, state: 'elsewhere' } : record);
      }
    };
    const { misfit } = await judgeTraces([await openTrace({ name: 'all', lines: lines() })], specification);
    expect(misfit).toMatchObject({
      code: 'STATE_DIFFERS',
      allowed: { transitions: expect.arrayContaining([expect.anything()]) },
    });
    expect(misfit?.record).toBe(read);
  });
});

describe('a trace that cannot be validated', () => {
  const opened = (...lines: readonly string[]) => openTrace({ name: 'x.jsonl', lines });

  it.each([
    ['nothing', [], 'TRACE_INVALID', /x\.jsonl is empty/],
    ['no trace', ['hello'], 'TRACE_INVALID', /line 1, column 1: .*not valid JSON/],
    [
      'no header',
      ['{"seq":1,"at":0,"node":"n1","clock":{},"type":"note","text":"x"}'],
      'TRACE_INVALID',
      /does not start with a header/,
    ],
    ['output before the header', ['', 'Started', header], 'TRACE_INVALID', /text in line 2, .* header in line 3/],
    ['a log before the header', [...Array(50).fill('{"level":30}'), header], 'TRACE_INVALID', /header in line 51/],
    ['an array', ['[', header, ']'], 'TRACE_INVALID', /is a JSON array/],
    ['an array in one line', [`[${header}]`], 'TRACE_INVALID', /is a JSON array/],
    ['indented records', JSON.stringify(JSON.parse(header), null, 2).split('\n'), 'TRACE_INVALID', /several lines/],
    ['a prefix in each line', [`app | ${header}`], 'TRACE_INVALID', /line 1, column 1/],
    ['a cut header', [header.slice(0, -5)], 'TRACE_INVALID', /line 1: The line is cut off/],
    ['another version', [header.replace('"version":2', '"version":9')], 'TRACE_VERSION', /version 9/],
    ['a trace for viewers', [JSON.stringify(traceHeader())], 'TRACE_INCOMPLETE', /record a complete trace/],
  ] as const)('is refused with an explanation: %s', async (_, lines, code, message) => {
    await expect(opened(...lines)).rejects.toMatchObject({ code, message: expect.stringMatching(message) });
  });

  it('reports the line number of an invalid record', async () => {
    const { records: read } = await opened(header, encodeTrace(records[0] as TraceRecord), '{"type":"send"}');
    await read.next();
    await expect(read.next()).rejects.toMatchObject({
      code: 'TRACE_INVALID',
      message: expect.stringMatching(/^x\.jsonl, line 3:/),
    });
  });

  it('is refused if no actor runs one of the given machines', async () => {
    const foreign = await openTrace({ name: 'x', lines: files.get('c1') as readonly string[] });
    await expect(judgeTraces([foreign], specification.roles.server as never)).rejects.toMatchObject({
      code: 'NOTHING_JUDGED',
    });
  });
});
