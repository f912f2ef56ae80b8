import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { shardsOfKeys } from '@synod/kv';
import { describe, expect, it, onTestFinished } from 'vitest';
import { describeTortureRun } from '../src/describe.ts';
import { encodeHistory, type HistoryRecord, parseHistory, type TortureHistory } from '../src/history.ts';
import { judgeRun } from '../src/judge.ts';
import { judgeTracked } from '../src/tracked/judge.ts';
import { startProxy } from '../src/tracked/proxy.ts';
import type { TrackedLease, TrackedSnapshot, WatchRecord, WriteRecord } from '../src/tracked/records.ts';

const historyOf = (records: HistoryRecord[], shards?: number): TortureHistory => ({
  header: {
    ...{ format: 'synod-torture', version: 2, store: 'kv', seed: 7, lengthMs: 200_000, isComplete: true },
    options: { nodes: 3, clients: 2, seconds: 200, faults: [], ...(shards && { shards }) },
  },
  records,
});

/** `a1` is a put of key `a` at revision 1, and `-a2` is its delete at revision 2. */
const parse = (text: string) =>
  [...text.matchAll(/(-?)([a-z])(\d+)/g)].map(([name, minus, key = '', revision]) => ({
    key,
    value: minus ? null : name,
    revision: Number(revision),
  }));

/** A write that takes 5 ms. */
function write(
  at: number,
  text: string,
  outcome: WriteRecord['outcome'] = 'done',
  by: WriteRecord['by'] = 'transact',
): WriteRecord {
  const hasRevisions = outcome === 'done' && by === 'transact';
  const changes = parse(text).map(({ revision, ...change }) => ({ ...change, ...(hasRevisions && { revision }) }));
  const error = outcome !== 'done' && { error: 'KV_NO_LEADER' };
  return { type: 'write', by, client: 'w', invokedAt: at, returnedAt: at + 5, outcome, changes, ...error };
}

const page = (
  invokedAt: number,
  returnedAt: number,
  text: string,
  more: Partial<TrackedSnapshot> = {},
): TrackedSnapshot => ({
  ...{ type: 'snapshot', by: 'list', client: 'l', invokedAt, returnedAt, prefix: '', ...more },
  entries: parse(text).map(({ key, value, revision }) => [key, String(value), revision]),
});

const deliveries = (text: string, at = 90): WatchRecord['changes'] =>
  parse(text).map(({ key, value, revision }) => [key, value, revision, at]);

const watchFromNow = (text: string): WatchRecord => ({
  ...{ type: 'watch', client: 'o', filter: { prefix: '' }, from: 'now' },
  ...{ invokedAt: 2, endedAt: 100, outcome: 'closed', changes: deliveries(text) },
});

/** By default, the watch starts after a list of the empty store. */
const watch = (text: string, more: Partial<WatchRecord> = {}): WatchRecord => ({
  ...watchFromNow(text),
  from: 'position',
  read: page(0, 1, ''),
  ...more,
});

const lease = (more: Partial<TrackedLease> = {}): TrackedLease => ({
  ...{ type: 'lease', client: 'h', invokedAt: 2, returnedAt: 5, outcome: 'done' },
  ...{ ttlMs: 500, keys: ['a'], renewals: 1, validUntil: 600, ...more },
});

const fault = (kind: string, at: number, until: number): HistoryRecord => ({
  type: 'fault',
  kind,
  what: kind,
  at,
  until,
});

/** Each case adds its records to `base`. A refused case starts with a part of the expected message. */
function judges(
  base: HistoryRecord[],
  accepted: Record<string, HistoryRecord[]>,
  refused: Record<string, [string, ...HistoryRecord[]]>,
) {
  it.each(Object.entries(accepted))('accepts %s', (_, records) => {
    expect(judgeTracked(historyOf([...base, ...records])).problems).toEqual([]);
  });
  it.each(Object.entries(refused))('refuses %s', (_, [message, ...records]) => {
    expect(judgeTracked(historyOf([...base, ...records])).problems).toEqual([expect.stringContaining(message)]);
  });
}

const WRITES = [write(10, 'a1'), write(20, 'b2'), write(30, '-a3'), write(40, 'b4 c4')];
const ALL = 'a1 b2 -a3 b4 c4';

describe('the judge of watches', () => {
  const compacted = { outcome: 'error', error: 'KV_COMPACTED' } as const;
  const unreachable = { outcome: 'error', error: 'KV_UNREACHABLE', endedAt: 12_000 } as const;
  const kill = fault('kill', 50, 60);
  const unknownPut = [write(50, 'b5', 'unknown'), write(60, 'c6')];
  judges(
    WRITES,
    {
      'all changes in order': [watch(ALL)],
      'a watch that is closed in the middle of a transaction': [watch('a1 b2 -a3 b4')],
      'a watch that starts after a list': [watch('-a3 b4', { read: page(26, 50, 'a1 b2') })],
      'a watch from now on that connects late': [watchFromNow('-a3 b4')],
      'the absence of a write with an unknown outcome': [...unknownPut, watch(`${ALL} c6`)],
      'a write with an unknown outcome that takes effect late': [write(5, 'b9', 'unknown'), watch(`${ALL} b9`)],
      'silence while no majority is up': [{ type: 'majority', at: 50, up: false }, watch('a1', { endedAt: 99_000 })],
      'KV_UNREACHABLE if no node has answered anybody since the watch began': [kill, watch('', unreachable)],
      'KV_COMPACTED if no node has the missed changes': [
        kill,
        watch('a1', { ...compacted, probes: [{ node: 'n2', changes: [] }] }),
      ],
    },
    {
      'a missing change': ['skipped the put of b', watch('a1 -a3')],
      'a missing first change': ['skipped the delete of a', watch('b4', { read: page(26, 50, 'a1 b2') })],
      'a gap in a watch from now on': ['skipped the delete of a', watchFromNow('b2 b4')],
      'a missing part of a transaction': ['skipped the put of c', write(50, 'b5'), watch('a1 b2 -a3 b4 b5')],
      'a missing delete by prefix': [
        'skipped the delete of c',
        write(50, '-c5', 'done', 'deletePrefix'),
        write(60, 'b6'),
        watch(`${ALL} b6`),
      ],
      'a missing write that only a list proves': [
        'skipped the put of b = b5',
        ...unknownPut,
        page(70, 80, 'b5 c6'),
        watch(`${ALL} c6`),
      ],
      'a repeated change': ['twice', watch('a1 b2 b2')],
      'a change that the list already had': ['from before its start', watch('b2', { read: page(26, 28, 'a1 b2') })],
      'changes out of order': ['after the put of b', watch('b2 a1')],
      'a change of another key': ['outside its filter', watch('a1', { filter: { key: 'b' } })],
      'an invented change': ['no client had requested it', watch('z1')],
      'a wrong revision': ['that change has revision 3', watch('a1 b2 -a7')],
      'a minute of silence': ['never delivered', watch('a1', { endedAt: 61_000 })],
      'a change that is a minute late': ['late', watch('', { changes: deliveries('a1', 61_000) })],
      'silence at the end': ['stayed silent', { ...watchFromNow(''), outcome: 'silent' }],
      'any other error': ['ended with KV_UNREACHABLE', kill, watch(ALL, { outcome: 'error', error: 'KV_UNREACHABLE' })],
      'KV_UNREACHABLE while a node answers': ['KV_UNREACHABLE', kill, write(5_000, 'b5'), watch('', unreachable)],
      'KV_UNREACHABLE without a fault': ['KV_UNREACHABLE', watch('', unreachable)],
      'KV_COMPACTED for an unchanged key': [
        'had not changed',
        kill,
        watch('c4', { ...compacted, filter: { key: 'c' } }),
      ],
      'KV_COMPACTED if a node has the missed changes': [
        'n2 still had',
        kill,
        watch('a1 b2 -a3', { ...compacted, probes: [{ node: 'n2', changes: deliveries('b4 c4') }] }),
      ],
      'KV_COMPACTED without a fault': ['no fault', watch('a1', compacted)],
    },
  );

  it('requires no order between shards', () => {
    const shardOf = shardsOfKeys(8);
    const other = [...'bcdef'].find((key) => shardOf(key) !== shardOf('a'));
    const records = [write(10, 'a1'), write(20, `${other}2`), watch(`${other}2 a1`)];
    expect(judgeTracked(historyOf(records, 8)).problems).toEqual([]);
  });
});

describe.each(['list', 'backup'] as const)('the judge of a %s', (by) => {
  const read = (from: number, to: number, text: string, more = {}) => page(from, to, text, { by, ...more });
  judges(
    WRITES,
    {
      'each state between request and response': ['', 'a1', 'a1 b2', 'b2', 'b4 c4'].map((state) => read(0, 50, state)),
      'a part of the keys': [read(50, 60, 'b4', { next: 'b' }), read(50, 60, 'c4', { after: 'b' })],
      'a delete with an unknown outcome that takes effect late': [
        write(50, '-c5', 'unknown'),
        read(60, 70, 'b4 c4'),
        read(80, 90, 'b4'),
      ],
      'a put with an unknown outcome that is overtaken by its delete': [
        write(50, 'd9', 'unknown'),
        write(60, '-d5', 'done', 'deletePrefix'),
        read(80, 90, 'b4 c4 d9'),
      ],
    },
    {
      'a stale state': ['lacks the delete of a', read(36, 38, 'a1 b2')],
      'a future state': ['no client had requested it', read(16, 18, 'a1 b2')],
      'a lost key': ['lacks a', read(26, 28, 'b2')],
      'two keys that never existed together': ['lacks the delete of a', read(0, 50, 'a1 b4 c4')],
      'two keys that were never absent together': ['lacks b', read(16, 50, '')],
      'a part of a transaction': ['part of a transaction', read(40, 45, 'b2 c4')],
      'a key outside the range': ['outside its range', read(50, 60, 'b4 c4', { prefix: 'b' })],
      'the loss of a write that an earlier read showed': [
        'lacks the put of b = b5',
        write(50, 'b5', 'unknown'),
        read(60, 70, 'b5 c4'),
        read(80, 90, 'b4 c4'),
      ],
    },
  );
});

describe('the judge of leases', () => {
  judges(
    [write(10, 'a1')],
    {
      'an expiry in time': [lease({ goneAt: 601 }), page(590, 610, '')],
      'a late expiry': [lease(), page(9_000, 9_010, 'a1')],
      'a revocation': [lease(), write(50, '-a2', 'unknown', 'revokeLease'), watch('a1 -a2')],
      'an early expiry after a clock fault': [fault('skew', 50, 60), lease({ goneAt: 80 }), watch('a1 -a2')],
    },
    {
      'a lease that ends early': ['valid until 0.600 s', lease({ goneAt: 599 })],
      'a key that a list lacks early': ['its lease was valid', lease(), page(80, 90, '')],
      'a delete that a watch delivers early': ['its lease was valid', lease(), watch('a1 -a2')],
      'an early expiry between clock faults': [
        'valid until',
        fault('skew', 0, 1),
        fault('skew', 90, 99),
        lease({ goneAt: 80 }),
      ],
      'a key that survives the revocation': [
        'lacks the delete',
        lease(),
        write(50, '-a2', 'done', 'revokeLease'),
        page(80, 90, 'a1'),
      ],
    },
  );
});

describe('the judge of errors', () => {
  const definite = 'definite error KV_NO_LEADER';
  judges(
    [write(10, 'a1 b1')],
    {
      'a failed delete that is repeated': [
        write(20, '-a2', 'failed'),
        page(30, 35, 'a1 b1'),
        write(40, '-a2'),
        page(50, 55, 'b1'),
      ],
    },
    {
      'an effect of a failed transaction': [definite, write(20, 'a2 b2', 'failed'), watch('a1 b1 b2')],
      'an effect of a failed delete by prefix': [
        definite,
        write(20, '-a2 -b2', 'failed', 'deletePrefix'),
        page(30, 35, ''),
      ],
      'an effect of a failed revocation': [
        definite,
        lease(),
        write(20, '-a2', 'failed', 'revokeLease'),
        watch('a1 b1 -a2'),
      ],
      'an effect of a failed grant': [definite, lease({ outcome: 'failed', error: 'KV_NO_LEADER', listedAt: 50 })],
      "a proxy's 502 that is taken for a wrong URL": [
        'at a valid endpoint',
        { ...write(20, 'a2', 'unknown'), error: 'KV_RESPONSE_INVALID' },
      ],
    },
  );
});

describe('the torture report on tracked keys', () => {
  const get: HistoryRecord = {
    ...{ type: 'operation', client: 'c', operation: 1, invokedAt: 0, returnedAt: 1, outcome: 'returned' },
    ...{ input: { type: 'get', key: 'k1' }, output: { type: 'absent' } },
  };

  it('counts what was judged in a saved history', async () => {
    const backup = page(50, 60, 'b4 c4', { by: 'backup' });
    const saved = encodeHistory(historyOf([get, ...WRITES, watch(ALL), backup, backup, lease({ keys: [] })]));
    const history = parseHistory(saved.split('\n'), 'history.jsonl');
    const [text, json] = describeTortureRun({ history, judgement: await judgeRun(history) });
    const judged = { watches: 1, watchedChanges: 5, pages: 1, backups: 2, overlappingBackups: 2, leases: 1 };
    expect(json).toMatchObject({ verdict: 'linearizable', judged });
    expect(text).toMatch(/^watches +1 with 5 changes from 4 writes/m);
  });

  it('is undecided if no watch, page, backup or lease was judged', async () => {
    const { verdict, undecided } = await judgeRun(historyOf([get]));
    expect([verdict, undecided.length]).toEqual(['unknown', 4]);
  });

  it('gives one violation for problems of the same kind', async () => {
    const { violations } = await judgeRun(historyOf([...WRITES, watch('a1 a1'), watch('a1 a1')]));
    expect(violations).toEqual([{ message: expect.stringContaining('twice (and 1 more of this kind)'), part: [] }]);
  });
});

it('the proxy streams a response, breaks it off when its node dies, and then answers 502', async () => {
  const node = createServer((request, response) => response.write(request.url));
  await once(node.listen(0, '127.0.0.1'), 'listening');
  const url = `http://127.0.0.1:${(node.address() as AddressInfo).port}`;
  const proxy = await startProxy(() => url);
  const stopNode = () => node.close().closeAllConnections();
  onTestFinished(stopNode);
  onTestFinished(proxy.close);
  const reader = (await fetch(`${proxy.url}/a?b`)).body?.pipeThrough(new TextDecoderStream()).getReader();
  expect((await reader?.read())?.value).toBe('/a?b');
  stopNode();
  await expect(reader?.read()).rejects.toThrow();
  expect((await fetch(proxy.url)).status).toBe(502);
});
