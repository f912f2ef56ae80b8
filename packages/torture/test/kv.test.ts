/** @module-tag slow */

import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { LaunchedKvCluster } from '@synod/cluster/launcher/cluster';
import { SynodError } from '@synod/protocol';
import type { NetworkFaults } from '@synod/protocol/internal/host';
import { Output } from '@synod/terminal/output';
import { refused } from '@synod/test-support/command/refused';
import { emptyDirectory, startCommand, synod } from '@synod/test-support/command/synod';
import { describe, expect, it } from 'vitest';
import { RestoreCheck, writeMissingInBackup } from '../src/backups.ts';
import { NodeChanges } from '../src/changes.ts';
import { OperationRecorder } from '../src/clients.ts';
import { FAULTS, parseFaultKinds } from '../src/faults.ts';
import {
  encodeHistory,
  type HistoryRecord,
  type OperationInput,
  type OperationOutput,
  type RecordedOperation,
  readHistory,
  type TortureHistory,
} from '../src/history.ts';
import { judgeRun, requireFaults } from '../src/judge.ts';
import { longestOutage } from '../src/outage.ts';
import { planFaults } from '../src/plan.ts';
import { firstAppliedDifference } from '../src/replicas.ts';
import { FaultTarget } from '../src/target.ts';

const NODES = ['n1', 'n2', 'n3', 'n4', 'n5'];

let number = 0;
/** An operation from `from` to `to`; without an answer, its outcome is unknown. */
function did(
  client: string,
  from: number,
  to: number,
  input: OperationInput,
  output?: OperationOutput,
): RecordedOperation {
  const begun = { type: 'operation', client, operation: ++number, input, invokedAt: from } as const;
  return output ? { ...begun, outcome: 'returned', returnedAt: to, output } : { ...begun, outcome: 'unknown' };
}

const get = { type: 'get', key: 'k1' } as const;
const put = (value: string) => ({ type: 'put', key: 'k1', value }) as const;
const cas = (revision: number, expected: string | null, value: string) =>
  ({ type: 'cas', key: 'k1', revision, expected, value }) as const;
const absent = { type: 'absent' } as const;
const written = (revision: number, created = false) => ({ type: 'written', revision, created }) as const;
const value = (text: string, revision: number) => ({ type: 'value', value: text, revision }) as const;

const historyOf = (...records: HistoryRecord[]): TortureHistory => ({
  header: {
    ...{ format: 'synod-torture', version: 1, store: 'kv', seed: 7, lengthMs: 1_000, isComplete: true },
    options: { nodes: 3, clients: 2, seconds: 1, faults: ['kill'] },
  },
  records,
});

/** A write of unknown outcome is seen after another client has deleted the key. */
const RIGHT = historyOf(
  did('a', 0, 10, get, absent),
  did('a', 20, 30, put('x'), written(5, true)),
  did('b', 22, 0, put('y')),
  did('a', 40, 50, { type: 'delete', key: 'k1' }, { type: 'deleted', revision: 8 }),
  did('a', 60, 70, get, absent),
  did('a', 80, 90, get, value('y', 11)),
  did('a', 100, 110, cas(11, 'y', 'z'), written(12)),
  did('b', 120, 130, cas(11, 'y', 'w'), { type: 'mismatch', revision: 12 }),
  did('b', 140, 150, { type: 'cad', key: 'k1', revision: 12, expected: 'z' }, { type: 'deleted', revision: 14 }),
);
const STALE = historyOf(
  did('a', 0, 10, put('x'), written(5, true)),
  did('a', 20, 30, put('y'), written(6)),
  did('b', 40, 50, get, value('x', 5)),
);

describe('the judge of a tortured key-value store', () => {
  it('is undecided if no operation returned, or no requested fault was injected', async () => {
    expect(await judgeRun(historyOf(did('a', 0, 0, put('x'))))).toMatchObject({ verdict: 'unknown' });
    expect(requireFaults(await judgeRun(RIGHT), RIGHT).verdict).toBe('unknown');
    const faulty = historyOf(...RIGHT.records, { type: 'fault', kind: 'kill', what: 'kill n1', at: 1 });
    expect(requireFaults(await judgeRun(faulty), faulty).verdict).toBe('linearizable');
  });

  it('accepts a linearizable history, with a write of unknown outcome that takes effect late', async () => {
    expect(await judgeRun(RIGHT)).toEqual({ verdict: 'linearizable', violations: [], undecided: [], keys: 1 });
  });

  it.each([
    ['a stale read', /^b got revision 5 of key k1, although a had got revision 6 before\.$/, STALE.records],
    ['a lost write', /^Not linearizable/, [did('a', 0, 10, put('x'), written(5, true)), did('a', 20, 30, get, absent)]],
    [
      'two compare-and-sets on one revision',
      /^Not linearizable/,
      [did('a', 0, 10, cas(0, null, 'x'), written(5, true)), did('b', 0, 10, cas(0, null, 'y'), written(6, true))],
    ],
    [
      'a write without effect that is read',
      /^Not linearizable/,
      [{ ...did('a', 0, 10, put('x')), outcome: 'failed', returnedAt: 10 }, did('a', 20, 30, get, value('x', 5))],
    ],
    [
      'a revision of two writes',
      /^Revision 5 belongs to two writes/,
      [did('a', 0, 10, put('x'), written(5, true)), did('a', 20, 30, put('y'), written(5))],
    ],
    [
      'a write that was applied twice',
      /^One write has the revisions 5 and 7/,
      [did('a', 0, 10, put('x'), written(5, true)), did('a', 20, 30, get, value('x', 7))],
    ],
    [
      'revisions that go back',
      /^a got revision 4 of key k1, although a had got revision 5 before/,
      [did('a', 0, 10, put('x'), written(5, true)), did('a', 20, 30, put('y'), written(4))],
    ],
    ['a recorded problem', /^n2 ended by itself\.$/, [{ type: 'problem', at: 3, text: 'n2 ended by itself' }]],
  ] as [string, RegExp, HistoryRecord[]][])('finds %s', async (_, message, records) => {
    const { verdict, violations } = await judgeRun(historyOf(...records));
    expect(verdict).toBe('violation');
    expect(violations[0]?.message).toMatch(message);
  });

  it('measures the longest time without a write, but only while a connected majority is up', () => {
    const writes = [100, 200, 900].map((at) => did('a', at - 10, at, put(`${at}`), written(at)));
    const majority = [
      { type: 'majority', at: 250, up: false },
      { type: 'majority', at: 700, up: true },
    ] as const;
    expect(longestOutage(writes, [], 1_000)).toEqual({ seconds: 0.7, atMs: 200 });
    expect(longestOutage(writes, majority, 1_000)).toEqual({ seconds: 0.2, atMs: 700 });
  });
});

describe('the nodes of a tortured cluster', () => {
  const change = (revision: number, text: string | null) => ({ key: 'k1', revision, value: text });

  it('are reported as different if the changes that all of them retain disagree', () => {
    const n1 = { node: 'n1', after: 0, changes: [change(3, 'x'), change(5, 'y'), change(6, null)] };
    const n2 = { node: 'n2', after: 4, changes: [change(5, 'y'), change(6, null)] };
    expect(firstAppliedDifference([n1, n2])).toBeUndefined();
    expect(firstAppliedDifference([n1, { ...n2, after: 0 }])).toBe(
      'Revision 3 wrote k1 = x on n1, but did nothing on n2',
    );
    expect(firstAppliedDifference([n1, { ...n2, changes: [change(5, 'y'), change(6, 'z')] }])).toBe(
      'Revision 6 deleted k1 on n1, but wrote k1 = z on n2',
    );
  });

  it('are reported if their backup lacks a write at or below its revision', () => {
    const writes = [did('a', 0, 1, put('x'), written(5, true)), did('a', 2, 3, put('y'), written(7))];
    const found = (answer: OperationOutput) => [did('backup', 0, 4, get, answer)];
    expect(writeMissingInBackup(7, found(value('y', 7)), writes)).toBeUndefined();
    expect(writeMissingInBackup(6, found(value('x', 5)), writes)).toBeUndefined();
    expect(writeMissingInBackup(7, found(value('x', 5)), writes)).toBe(
      'The backup at revision 7 has revision 5 of k1, but not the later revision 7',
    );
  });

  it('are a connected majority only if a node exchanges messages with enough others', () => {
    const hasMajority = (states: string, faults: Partial<NetworkFaults> = {}) => {
      const info = [...states].map((state, at) => ({
        ...{ node: `n${at + 1}`, up: state !== '-', paused: state === 'p' },
        membership: state === 'l' ? 'learner' : 'voter',
      }));
      const cluster = {
        names: NODES,
        info,
        faults: { groups: [], links: [], ...faults },
      } as unknown as LaunchedKvCluster;
      const common = { signal: new AbortController().signal, problem: () => {} };
      const changes = new NodeChanges({ cluster, directory: '', ...common });
      return new FaultTarget(cluster, {
        ...common,
        changes,
        backups: new RestoreCheck('', new OperationRecorder(), new Output(true)),
      }).hasMajority;
    };
    expect(hasMajority('uuuuu')).toBe(true);
    expect(hasMajority('uu-pu')).toBe(true);
    expect(hasMajority('u--pu')).toBe(false);
    expect(hasMajority('ull--')).toBe(false);
    expect(hasMajority('uul-l')).toBe(true);
    const groups = [
      ['n1', 'n2'],
      ['n3', 'n4', 'n5'],
    ];
    expect(hasMajority('-uuuu', { groups })).toBe(true);
    expect(hasMajority('uu-uu', { groups })).toBe(false);
    const deaf = { kind: 'drop', from: ['n1', 'n2'], to: ['n3', 'n4', 'n5'] } as const;
    expect(hasMajority('uuu-u', { links: [{ ...deaf, chance: 1 }] })).toBe(false);
    expect(hasMajority('uuu-u', { links: [{ ...deaf, chance: 0.5 }] })).toBe(true);
  });
});

describe('the faults of a tortured cluster', () => {
  const planned = (seed: number, lengthMs = 60_000) =>
    planFaults({ seed, nodes: NODES, kinds: parseFaultKinds('all'), lengthMs }).map(({ act, ...times }) => ({
      ...times,
      what: act.what,
    }));

  it('are the same for the same seed, and a longer run begins with those of a shorter one', () => {
    const plan = planned(42);
    expect(planned(42)).toEqual(plan);
    expect(planned(43)).not.toEqual(plan);
    expect(planned(42, 600_000).slice(0, plan.length)).toEqual(plan);
    expect(new Set(plan.map(({ kind }) => kind))).toEqual(new Set(Object.keys(FAULTS)));
  });

  it('change one member at a time, and never go below the initial cluster size', () => {
    expect.hasAssertions();
    let nodes = NODES;
    for (const { act } of planFaults({ seed: 3, nodes, kinds: ['members'], lengthMs: 600_000 })) {
      const next = act.nodes ?? [];
      const changed = [
        ...next.filter((node) => !nodes.includes(node)),
        ...nodes.filter((node) => !next.includes(node)),
      ];
      expect(act.what).toMatch(changed.length > 0 ? new RegExp(`^(add|remove) ${changed[0]}$`) : /^replace n\d$/);
      expect([changed.length <= 1, next.length === 5 || next.length === 6]).toEqual([true, true]);
      nodes = [...next];
    }
  });

  it('end without waiting for a blocked membership change, which completes afterwards', async () => {
    const ends = new AbortController();
    const problems: string[] = [];
    let tries = 0;
    const add = async () => {
      tries++;
      if (!ends.signal.aborted) throw new SynodError('NO_MAJORITY', 'Start n2 and n3 first.');
    };
    const cluster = { names: NODES, members: { add } } as unknown as LaunchedKvCluster;
    const problem = (text: string) => void problems.push(text);
    const changes = new NodeChanges({ cluster, directory: '', signal: ends.signal, problem });
    const changed = changes.changeMember('add', 'n6');
    await expect.poll(() => tries).toBeGreaterThan(1);
    ends.abort();
    await changed;
    expect(changes.isChanging('n6')).toBe(true);
    await changes.settled();
    expect([changes.isChanging('n6'), problems]).toEqual([false, []]);
  });

  it('of one kind do not overlap', () => {
    expect.hasAssertions();
    const ends = new Map<string, number>();
    for (const { kind, atMs, forMs } of planned(1, 600_000)) {
      expect(atMs).toBeGreaterThan(ends.get(kind) ?? 0);
      ends.set(kind, atMs + forMs);
    }
  });

  it('are all documented in the reference and in --help', async () => {
    const page = await readFile(new URL('../../docs/reference/kv-operations.md', import.meta.url), 'utf8');
    const { out } = await synod('torture', 'kv', '--help');
    for (const [name, { about }] of Object.entries(FAULTS)) {
      expect(page).toContain(`\`${name}\``);
      expect(out).toMatch(new RegExp(`${name} +${about}`));
    }
  });
});

describe('synod torture kv', () => {
  it('judges a saved history again', async () => {
    const directory = await emptyDirectory();
    const [right, stale, cut] = ['right', 'stale', 'cut'].map((name) => join(directory, `${name}.jsonl`)) as [
      string,
      string,
      string,
    ];
    await writeFile(right, encodeHistory(RIGHT));
    await writeFile(stale, encodeHistory(STALE));
    await writeFile(cut, encodeHistory(RIGHT).slice(0, -20));
    expect(readHistory(right)).toEqual(RIGHT);
    expect(await synod('torture', 'kv', '--judge', right)).toMatchObject({
      code: 0,
      out: expect.stringMatching(/^✓ Linearizable: 9 operations on 1 key\n.*\nreplicas +No replicas were compared/s),
    });
    const failed = await synod('torture', 'kv', '--judge', stale);
    expect(failed).toMatchObject({ code: 1, out: expect.stringMatching(/^✗ 1 violation in 3 operations on 1 key\n/) });
    expect(failed.out).toContain('synod torture kv --seconds 1 --faults kill --nodes 3 --clients 2 --seed 7');
    expect(await refused('torture', 'kv', '--judge', cut)).toEqual({
      status: 2,
      says: expect.stringMatching(/^HISTORY_INVALID: Line 10 of /),
    });
  });

  it('fails a run in which replicas differed, although they are equal at the end', async () => {
    const file = join(await emptyDirectory(), 'history.jsonl');
    const compared = (index: number, isFinal: boolean, ...groups: string[][]): HistoryRecord => ({
      ...{ type: 'comparison', at: 500, shard: 0, notCompared: [] },
      ...{ index, isFinal, groups },
    });
    const history = historyOf(compared(7, false, ['n1', 'n2'], ['n3']), compared(9, true, ['n1', 'n2', 'n3']));
    await writeFile(file, encodeHistory(history));
    const { code, out } = await synod('torture', 'kv', '--judge', file);
    expect(code).toBe(1);
    expect(out).toContain('compared at index 7 and differ: one state is on n1, n2; another on n3, at 0.5 s.');
    expect(out).toMatch(/^replicas +3 of 3 replicas were compared at index 9 and are equal\n +1 of 1 earlier/m);
  });

  it('refuses an unknown fault and a data directory that is not empty', async () => {
    expect(await refused('torture', 'kv', '--faults', 'kill,fire')).toEqual({
      status: 2,
      says: expect.stringMatching(/^USAGE: Unknown fault "fire"; use all, none, or names from kill, /),
    });
    const directory = await emptyDirectory();
    await writeFile(join(directory, 'file'), '');
    expect(await refused('torture', 'kv', '--data', directory)).toEqual({
      status: 2,
      says: expect.stringMatching(/^USAGE: .* is not empty; /),
    });
  });

  it('runs a few seconds with three nodes, and stops gracefully on Ctrl-C', {
    tags: 'exhaustive',
  }, async () => {
    const directory = await emptyDirectory();
    const file = join(directory, 'history.jsonl');
    const run = ['torture', 'kv', '--nodes', '3', '--seed', '5', '--out', file];
    const whole = await startCommand([...run, '--seconds', '8', '--json'], undefined, directory).ended;
    expect(whole).toMatchObject({ code: 0, err: '' });
    expect(JSON.parse(whole.out)).toMatchObject({ verdict: 'linearizable', seed: 5, history: file });
    expect(JSON.parse(whole.out).comparisons).toMatchObject([{ groups: [['n1', 'n2', 'n3']], notCompared: [] }]);
    expect((await synod('torture', 'kv', '--judge', file)).code).toBe(0);

    const long = startCommand([...run, '--minutes', '10'], undefined, directory);
    await long.saw(/\(\d[\d,]+ operations\)/);
    long.child.kill('SIGINT');
    expect(await long.ended).toMatchObject({ code: 3, out: expect.stringMatching(/^✓ Linearizable so far: /) });
  });
});
