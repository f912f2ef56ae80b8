import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { emptyDirectory, startCommand, synod } from '@synod/test-support/command/synod';
import { describe, expect, it } from 'vitest';
import { ACCOUNT_COUNT, OPENING_BALANCE } from '../src/bank-judge.ts';
import { faultKindsFor, SHARD_FAULTS } from '../src/faults.ts';
import { type HistoryRecord, type HistoryRecordOf, readHistory, type TortureHistory } from '../src/history.ts';
import { judgeRun } from '../src/judge.ts';

const historyOf = (...records: HistoryRecord[]): TortureHistory => ({
  header: {
    ...{ format: 'synod-torture', version: 1, store: 'kv', seed: 7, lengthMs: 1_000, isComplete: true },
    options: { nodes: 4, clients: 2, seconds: 1, faults: [], shards: 2 },
  },
  records,
});

/** Moves 5 from account 0 to account 1. */
const transfer = (outcome: HistoryRecordOf<'transfer'>['outcome']): HistoryRecord => ({
  ...{ type: 'transfer', client: 'b1', receipt: 'b1.1', from: 0, to: 1, amount: 5, invokedAt: 0, outcome },
  ...(outcome !== 'unknown' && { returnedAt: 10 }),
});

/** `changes`: how much the balances of the first accounts have changed since they were opened. */
const audit = (changes: number[], receipts?: string[], invokedAt = 20): HistoryRecord => ({
  ...{ type: 'audit', client: 'b2', by: 'list', invokedAt, returnedAt: 100, ...(receipts && { receipts }) },
  balances: Array.from({ length: ACCOUNT_COUNT }, (_, account) => OPENING_BALANCE + (changes[account] ?? 0)),
});

describe('the check of the bank workload', () => {
  it.each([
    ['a transfer that is done', [transfer('done'), audit([-5, 5], ['b1.1'])]],
    ['a read that began before a transfer was acknowledged', [transfer('done'), audit([], [], 5)]],
    ['an unknown outcome either way', [transfer('unknown'), audit([], []), audit([-5, 5], ['b1.1'])]],
  ])('accepts %s', async (_, records) => {
    expect(await judgeRun(historyOf(...records))).toMatchObject({ verdict: 'linearizable' });
  });

  it.each([
    [
      'half a transfer',
      /^The list of b2 at 0.1 s shows 995 in all accounts, not 1000/,
      [transfer('done'), audit([-5])],
    ],
    ['a lost transfer', /lacks transfer b1.1, which was acknowledged/, [transfer('done'), audit([], [])]],
    ['a failed transfer that is done', /said to have had no effect/, [transfer('failed'), audit([-5, 5], ['b1.1'])]],
    [
      'a transfer done twice',
      /90 in account 0, but its transfers make 95/,
      [transfer('done'), audit([-10, 10], ['b1.1'])],
    ],
  ])('finds %s', async (_, message, records) => {
    expect((await judgeRun(historyOf(...records))).violations).toEqual([
      { message: expect.stringMatching(message), part: [] },
    ]);
  });
});

describe('synod torture kv --shards', () => {
  it('offers the move fault only with more nodes than replicas, and documents its faults', async () => {
    expect(faultKindsFor('all', 4, 8)).toEqual(expect.arrayContaining(['kill', 'move', 'upgrade']));
    expect([...faultKindsFor('all', 3, 8), ...faultKindsFor('all', 5, 1)]).not.toContain('move');
    expect(() => faultKindsFor('move', 3, 8)).toThrow('--nodes 4');
    const page = await readFile(new URL('../../docs/reference/kv-operations.md', import.meta.url), 'utf8');
    const { out } = await synod('torture', 'kv', '--help');
    for (const [name, { about }] of Object.entries(SHARD_FAULTS)) {
      expect(page).toContain(`\`${name}\``);
      expect(out).toMatch(new RegExp(`${name} +${about}`));
    }
  });

  it('conserves money while shards move, nodes die and others are upgraded', {
    tags: 'exhaustive',
  }, async () => {
    const directory = await emptyDirectory();
    const file = join(directory, 'history.jsonl');
    const options = '--shards 3 --nodes 4 --clients 3 --faults move,kill,upgrade --seconds 15 --seed 1 --json'.split(
      ' ',
    );
    const { out, ...ended } = await startCommand(['torture', 'kv', ...options, '--out', file], undefined, directory)
      .ended;
    expect(JSON.parse(out)).toMatchObject({ verdict: 'linearizable', violations: [], isConserved: true });
    expect(ended).toMatchObject({ code: 0, err: '' });
    expect(Object.keys(JSON.parse(out).faults).sort()).toEqual(['kill', 'move', 'upgrade']);
    expect(readHistory(file).records.filter((each) => each.type === 'audit' && each.receipts)).toHaveLength(4);
    expect((await synod('torture', 'kv', '--judge', file)).out).toMatch(/^money +conserved in \d+ reads/m);
  });
});
