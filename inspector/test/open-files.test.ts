import { gzipSync } from 'node:zlib';
import { traceHeader } from '@synod/protocol/internal/trace';
import { describe, expect, it } from 'vitest';
import { streamRunFile } from '../widgets/read-run.ts';

const note = { seq: 0, at: 1, node: 'n1', clock: {}, type: 'note', text: 'größer' };
const trace = [traceHeader({ seed: 7 }), note].map((line) => JSON.stringify(line)).join('\n');
const replay = JSON.stringify({ format: 'synod-replay', seed: 7, trace: [note] }, undefined, 2);
const powerShell = (text: string) => Buffer.from(`\ufeff${text.replaceAll('\n', '\r\n')}\r\n`, 'utf16le');

async function opened(content: string | Buffer) {
  let records: unknown[] = [];
  let about: unknown;
  for await (const { head, lines } of streamRunFile(new File([new Uint8Array(Buffer.from(content))], 'run.jsonl'))) {
    about = head.about;
    records = [...records, ...lines.map((line) => JSON.parse(line))];
  }
  return { about, records: records.filter((each) => (each as { type: string }).type !== 'header') };
}

describe('a file dropped on the page', () => {
  it.each([
    ['trace', trace],
    ['replay file', replay],
  ])('opens as a %s despite blank lines, a BOM, UTF-16 or gzip', async (_, text) => {
    for (const content of [text, `\n\n${text}`, `\ufeff${text}`, powerShell(text), gzipSync(text)])
      expect(await opened(content)).toMatchObject({ about: { seed: 7 }, records: [note] });
  });

  it.each([
    ['', 'FILE_UNKNOWN', /^run\.jsonl is empty\. This page opens traces/],
    ['{"a":1}', 'FILE_UNKNOWN', /^run\.jsonl has no run\. .*synod sim --save/],
    ['{"lines":[]}', 'FILE_UNKNOWN', /^run\.jsonl is a mapping; use it with synod validate --map/],
    [replay.slice(0, -9), 'REPLAY_INVALID', /run\.jsonl is not valid JSON: it is cut off in line 11/],
    [Buffer.from('89504e470d0a1a0a00', 'hex'), 'FILE_UNREADABLE', /^Cannot read run\.jsonl: it is a picture \(png\)/],
  ])('is rejected with an error that says what is wrong: %j', async (content, code, message) => {
    await expect(opened(content)).rejects.toMatchObject({ code, message: expect.stringMatching(message) });
  });
});
