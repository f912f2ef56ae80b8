/** @module-tag slow */

import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { readJson } from '@synod/files/internal';
import { parseSchedule } from '@synod/simulator/internal';
import { emptyDirectory } from '@synod/test-support/command/synod';
import { readHistory } from '@synod/torture/history';
import { readAnyRun } from '@synod/workbench/saved-runs/run-file';
import { describe, expect, it } from 'vitest';
import { released } from './support/released.ts';

const file = async (content: string | Buffer): Promise<string> => {
  const path = join(await emptyDirectory(), 'file');
  await writeFile(path, content);
  return path;
};

describe('the file of a run opens in any encoding', () => {
  it.each([
    ['raft.jsonl', 'trace'],
    ['skips-gaps.json', 'replay'],
    ['3pc.json', 'counterexample'],
  ])('%s', async (name, kind) => {
    const path = await released(name);
    const run = readAnyRun(path);
    expect(run.kind).toBe(kind);
    const text = await readFile(path, 'utf8');
    const powerShell = Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}`, 'utf16le');
    for (const saved of [powerShell, gzipSync(`\n${text}\n\n`)]) expect(readAnyRun(await file(saved))).toEqual(run);
  });
});

it('a counterexample file is recognised even if "format" is not its first field', async () => {
  const { format, ...rest } = JSON.parse(await readFile(await released('3pc.json'), 'utf8'));
  expect(readAnyRun(await file(JSON.stringify({ ...rest, format }))).kind).toBe('counterexample');
});

describe('a file of the wrong kind is refused, and the right command is named', () => {
  it.each([
    ['', /is empty; give a replay file, a counterexample or a trace/],
    ['[{"kind":"crash","atMs":1}]', /is a fault schedule; use it with synod sim --schedule/],
    ['{"format":"synod-kv-backup","version":1}\n', /is a backup; found a cluster with it with synod restore/],
    ['<!doctype html>\n<p>', /is a web page; open it in a browser/],
  ])('by synod replay: %j', async (text, says) => {
    const path = await file(text);
    expect(() => readAnyRun(path)).toThrow(
      expect.objectContaining({ code: 'RUN_FILE_UNKNOWN', message: expect.stringMatching(says) }),
    );
  });

  it('a trace with text before its header fails with TRACE_INVALID', async () => {
    const path = await file('```json\n{"type":"header","format":"synod-trace","version":2,"about":{}}\n```\n');
    expect(() => readAnyRun(path)).toThrow(
      expect.objectContaining({
        code: 'TRACE_INVALID',
        message: expect.stringMatching(/does not start with the header/),
      }),
    );
  });

  it('by synod torture kv --judge', async () => {
    const path = await file('{"type":"header","format":"synod-trace","version":2,"about":{}}\n');
    expect(() => readHistory(path)).toThrow(`${path} is a trace, not a history; open it with synod inspect`);
  });

  it('by synod sim --schedule', async () => {
    const path = await file('{\n  "format": "synod-replay",\n  "version": 2\n}');
    expect(() => readJson(path, 'fault schedule', 'SCHEDULE_INVALID', parseSchedule)).toThrow(
      expect.objectContaining({
        code: 'SCHEDULE_INVALID',
        message: `${path} is a replay file, not a fault schedule; run it again with synod replay.`,
      }),
    );
  });
});
