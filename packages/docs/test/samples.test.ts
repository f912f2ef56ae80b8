import { createKvLog } from '@synod/kv';
import { faultBegins } from '@synod/protocol/internal/trace';
import { createVirtualClock } from '@synod/runtime';
import { synod } from '@synod/test-support/command/synod';
import { describe, expect, it } from 'vitest';
import { read } from '../src/pages.ts';
import { snippets } from '../src/snippets.ts';

const samplesOf = (file: string) =>
  snippets([file]).flatMap(({ note, text }) => (note.endsWith('/samples.test.ts') ? [text] : []));

describe('documented sample output matches the real output', () => {
  it('for the log of a node', () => {
    const lines: string[] = [];
    const clock = Object.assign(createVirtualClock(), { wall: () => Date.parse('2026-01-05T09:12:44.031Z') });
    const log = createKvLog({ node: 'n1', clock, stream: { write: (line: string) => lines.push(line) } });
    log({ level: 'info', code: 'LEADER_CHANGED', shard: 3, text: 'n2 leads in term 4.' });
    expect(samplesOf('packages/docs/reference/kv-operations.md')).toEqual(lines);
  });

  it('for the record of a fault', () => {
    const record = faultBegins({ kind: 'partition', groups: [['n1'], ['n2', 'n3']] }, { by: 'person' });
    expect(samplesOf('packages/docs/reference/formats.md')).toEqual([`${JSON.stringify(record)}\n`]);
  });

  it('for the story of a run', { tags: 'exhaustive' }, async () => {
    const [, command = ''] = /`synod (sim .* --story)` prints/.exec(read('packages/docs/reference/inspector.md')) ?? [];
    const lines = samplesOf('packages/docs/reference/inspector.md').join('').trimEnd().split('\n');
    const { out } = await synod(...command.split(' '), '--no-save');
    expect(out.split('\n').filter((line) => lines.includes(line))).toEqual(lines);
  });
});
