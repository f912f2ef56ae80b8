import { createVirtualClock } from '@synod/runtime';
import { describe, expect, it } from 'vitest';
import { createKvLog, type KvLogOptions } from '../../src/observe/log.ts';

function logging({ isTTY = false, ...options }: Partial<KvLogOptions> & { isTTY?: boolean } = {}) {
  const virtual = createVirtualClock();
  const clock = { now: () => virtual.now(), setTimer: virtual.setTimer.bind(virtual), defer: () => {}, wall: () => 0 };
  const lines: string[] = [];
  const stream = { isTTY, write: (line: string) => lines.push(line) };
  return { log: createKvLog({ node: 'n1', stream, clock, ...options }), lines, virtual };
}

const LOST = { level: 'warning', code: 'LEADER_LOST', text: 'n2 no longer leads.', shard: 3 } as const;

describe('the log', () => {
  it('writes a line of JSON for each entry, and text at a terminal', () => {
    const piped = logging();
    const terminal = logging({ isTTY: true });
    for (const { log } of [piped, terminal]) log({ ...LOST, count: 10 });
    expect([...piped.lines, ...terminal.lines]).toEqual([
      '{"time":"1970-01-01T00:00:00.000Z","level":"warning","node":"n1","code":"LEADER_LOST","shard":3,"message":"n2 no longer leads.","count":10}\n',
      '1970-01-01T00:00:00.000Z WARNING n1 shard 3 LEADER_LOST: n2 no longer leads. (10 times)\n',
    ]);
  });

  it('omits entries below its level', () => {
    const { log, lines } = logging({ level: 'warning' });
    for (const level of ['info', 'warning', 'error'] as const) log({ ...LOST, level });
    expect(lines.map((line) => JSON.parse(line).level)).toEqual(['warning', 'error']);
  });

  it('escapes line breaks and terminal control characters', () => {
    const { log, lines } = logging({ format: 'text' });
    log({ ...LOST, text: 'a\nb\u001b[2J' });
    expect(lines[0]).toMatch(/: a·b·\[2J\n$/);
  });

  it('logs the stack frames of an error, but not its message', () => {
    const { log, lines } = logging();
    log({ ...LOST, error: Object.assign(new Error('a\n    at secret'), { value: 'secret' }) });
    expect(JSON.parse(lines[0] as string).stack[0]).toContain('log.test.ts');
    expect(lines[0]).not.toContain('secret');
  });

  it('collapses a flood of one code into its last line, without hiding other codes', async () => {
    const { log, lines, virtual } = logging();
    for (let number = 1; number <= 1_000; number++) log({ ...LOST, text: `${number}` });
    log({ level: 'error', code: 'DISK_FULL', text: 'full' });
    await virtual.advance(5_000);
    log(LOST);
    expect(lines.slice(9).map((line) => JSON.parse(line))).toMatchObject([
      { message: '10' },
      { code: 'DISK_FULL' },
      { message: '1000', folded: 990 },
      { message: LOST.text },
    ]);
  });
});
