import { mkdir, readdir, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { refused } from '@synod/test-support/command/refused';
import { emptyDirectory, startCommand } from '@synod/test-support/command/synod';
import { describe, expect, it } from 'vitest';
import { readTurns, turnProblems } from '../src/elect/turns.ts';

describe('the judge of a tortured election', () => {
  const turn = (node: string, token: number, from: number, to: number) => ({ node, token, from, to });

  it('reads the periods in which each node ran the job', async () => {
    const directory = await emptyDirectory();
    await mkdir(directory, { recursive: true });
    const notes = (...each: [token: number, at: number][]) =>
      each.map(([token, at]) => `${JSON.stringify({ token, at })}\n`).join('');
    await writeFile(join(directory, 'n1.jsonl'), notes([1, 10], [1, 12], [1, 14], [3, 30]));
    await writeFile(join(directory, 'n2.jsonl'), notes([2, 20], [2, 22]));
    const turns = [turn('n1', 1, 10, 14), turn('n2', 2, 20, 22), turn('n1', 3, 30, 30)];
    expect(readTurns(directory, ['n1', 'n2', 'n3'])).toEqual(turns);
    expect(turnProblems(turns)).toEqual([]);
  });

  it('finds overlapping turns, and a token that does not increase', () => {
    expect(turnProblems([turn('n1', 1, 10, 20), turn('n2', 2, 18, 30)])).toEqual([
      'n1 (token 1) and n2 (token 2) did the job at the same time, for 2.0 ms',
    ]);
    expect(turnProblems([turn('n1', 2, 10, 20), turn('n2', 1, 22, 30)])).toEqual([
      'n1 (token 2) and n2 (token 1) did the job one after the other, but the token did not rise',
    ]);
  });
});

describe('synod torture elect', () => {
  it('refuses faults that an election does not withstand', async () => {
    expect(await refused('torture', 'elect', '--faults', 'skew')).toEqual({
      status: 2,
      says: expect.stringMatching(/^USAGE: Unknown fault "skew"; use all, none, or names from kill, pause, /),
    });
  });

  it('finds no two nodes running the job at once under kills, pauses and partitions', {
    tags: 'exhaustive',
  }, async () => {
    const directory = await emptyDirectory();
    const run = ['torture', 'elect', '--seconds', '15', '--faults', 'kill,pause,partition', '--seed', '2', '--json'];
    const { code, out, err } = await startCommand(run, undefined, directory).ended;
    expect({ code, err }, out).toEqual({ code: 0, err: '' });
    expect(JSON.parse(out)).toMatchObject({ problems: [], seed: 2 });
    expect(await readdir(directory)).toEqual([]);
  });
});
