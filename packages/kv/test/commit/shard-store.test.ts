/** @module-tag slow */

import { few } from '@synod/test-support/few';
import { createSeededRandom } from '@synod/test-support/internals';
import * as v from 'valibot';
import { describe, expect, it } from 'vitest';
import type { KvOperation } from '../../src/commands.ts';
import type {
  CommitStepResult,
  ShardCommand,
  ShardDelivery,
  ShardResponse,
  ShardTransactionPart,
} from '../../src/commit/commands.ts';
import { type ShardState, shardStore } from '../../src/commit/index.ts';
import { MAX_LOCK_QUEUE_LENGTH } from '../../src/commit/locks.ts';
import { recordTimerIdOf } from '../../src/commit/state.ts';
import { MAX_VALUE_BYTES } from '../../src/limits.ts';

const put = (key: string, value: string, lease?: number) =>
  ({ type: 'put', key, value, ...(lease && { lease }) }) as const;
const get = (key: string) => ({ type: 'get', key }) as const;
const part = (...success: KvOperation[]): ShardTransactionPart => ({ compare: [], success, failure: [] });

/** The state machines of three shards, and the messages between them, which arrive when a test says so. */
class Logs {
  readonly machines = [0, 1, 2].map(shardStore);
  readonly states = this.machines.map(({ initial }) => initial);
  posts: ShardDelivery[] = [];
  index = 0;

  apply<R extends ShardResponse = CommitStepResult>(shard: number, command: ShardCommand): R {
    const machine = this.machines[shard] ?? expect.fail('no such shard');
    const [state, response] = machine.apply(this.state(shard), v.parse(machine.command, command), ++this.index);
    if (machine.isRead?.(command)) expect(state).toBe(this.state(shard));
    this.states[shard] = state;
    if (response.type === 'stepped') this.posts.push(...response.send);
    return response as R;
  }

  state = (shard: number) => this.states[shard] as ShardState;
  value = (shard: number, key: string) => this.state(shard).kv.get(key)?.value;
  progress = ({ id }: CommitStepResult, shard = 0) => this.apply(shard, { type: 'progress', id: id as string });

  /** A transaction over the first shards. */
  begin(...parts: ShardTransactionPart[]): CommitStepResult {
    return this.apply(0, { type: 'transaction', shards: parts.map((_, shard) => shard), parts });
  }

  /** Delivers messages in their order, at most `count`, and returns the steps of each entry. */
  deliver(count = Number.POSITIVE_INFINITY): string[] {
    const entries: string[] = [];
    while (entries.length < count && this.posts.length > 0) {
      const { shard, command } = this.posts.shift() as ShardDelivery;
      entries.push(`${shard}: ${this.apply(shard, command).steps.join(', ')}`);
    }
    return entries;
  }

  /** Fires the timers of a shard that are no longer than `maxMs`. */
  timeout(shard: number, maxMs = 1_000): void {
    const timers = [...this.state(shard).records.values()]
      .filter(({ timer }) => timer && timer.delayMs <= maxMs)
      .map(recordTimerIdOf);
    this.apply(shard, { type: 'timeout', timers });
  }

  /** Replaces a shard's state with what its snapshot restores. */
  restart(shard: number): void {
    const { save, restore, part: schema } = this.machines[shard]?.snapshots ?? expect.fail('no snapshots');
    this.states[shard] = restore([...save(this.state(shard))].map((each) => v.parse(schema, structuredClone(each))));
  }
}

describe('a transaction over two shards', () => {
  it('needs five log entries to reach its outcome, and one more to clean up', () => {
    const logs = new Logs();
    const first = logs.begin(part(put('a', '1')), part(put('b', '2'), get('b')));
    expect([`0: ${first.steps.join(', ')}`, ...logs.deliver()]).toEqual([
      '0: begin, prepare, vote yes',
      '1: prepare, vote yes',
      '0: decision: commit, redo',
      '1: redo',
      '0: outcome, forget',
      '1: forget',
    ]);
    expect(logs.progress(first)).toMatchObject({
      state: 'committed',
      results: [[{ key: 'a', revision: 3 }], [{ key: 'b', revision: 4 }, { entry: { value: '2' } }]],
    });
    logs.timeout(0, 60_000);
    expect(logs.states.map(({ records, bytes }) => records.size + bytes)).toEqual([0, 0, 0]);
  });

  it('does the branch `failure` on all shards if a comparison fails on one', () => {
    const logs = new Logs();
    const first = logs.begin(
      { compare: [], success: [put('a', 'yes', 99)], failure: [put('a', 'no')] },
      { compare: [{ key: 'b', exists: true }], success: [], failure: [] },
    );
    logs.deliver();
    expect([logs.progress(first), logs.value(0, 'a')]).toMatchObject([{ branch: 'failure' }, 'no']);
  });

  it('aborts if a lease is missing, or if its shards together read too much', () => {
    const logs = new Logs();
    const leased = logs.begin(part(put('a', '1')), part(put('b', '2', 99)));
    logs.deliver();
    expect([logs.progress(leased), logs.value(0, 'a')]).toMatchObject([{ reason: { type: 'noLease' } }, undefined]);
    for (const shard of [0, 1, 2]) logs.apply(shard, put('large', 'x'.repeat(MAX_VALUE_BYTES)));
    const large = logs.begin(part(get('large')), part(get('large')), part(get('large')));
    logs.deliver();
    expect(logs.progress(large)).toMatchObject({ state: 'aborted', reason: { type: 'readsTooMuch' } });
  });

  it('is not applied again when duplicates of Prepare and Commit arrive late', () => {
    const logs = new Logs();
    logs.begin(part(put('a', '1')), part(put('b', 'old')));
    const [prepare] = logs.posts as [ShardDelivery];
    logs.deliver(2);
    const [commit] = logs.posts as [ShardDelivery];
    logs.deliver();
    logs.apply(1, put('b', 'new'));
    logs.posts = [prepare, commit];
    logs.deliver();
    expect([logs.value(1, 'b'), logs.state(1).records.size]).toEqual(['new', 0]);
  });

  it('needs free space only for a part with a put', () => {
    const logs = new Logs();
    const needsRoom = ({ shard, command }: ShardDelivery) => !logs.machines[shard]?.isRemoval?.(command);
    logs.begin(part(get('a')), part({ type: 'delete', key: 'b' }), part(put('c', '3')));
    const refusable: string[] = [];
    for (; logs.posts[0]; logs.deliver(1)) if (needsRoom(logs.posts[0])) refusable.push(JSON.stringify(logs.posts[0]));
    expect(refusable).toEqual([expect.stringMatching(/^{"shard":2,.*"Prepare"/)]);
  });
});

describe('the locks of a prepared transaction', () => {
  it('block reads of keys that a transaction writes, and writes of keys that it reads', () => {
    const logs = new Logs();
    logs.begin(part(put('dir/a', '1'), get('r')), part(put('b', '2')));
    const list = (prefix: string) => ({ type: 'list', prefix, after: '', limit: 9, keysOnly: true }) as const;
    const commands = [get('dir/a'), list('dir/'), get('r'), list('r'), put('other', '')];
    expect(commands.map((each) => logs.apply(0, each).type)).toEqual(['locked', 'locked', 'absent', 'page', 'written']);
    const waiting = [put('r', 'x'), put('r', 'y'), { type: 'deletePrefix', prefix: 'dir/' } as const].map((each) =>
      logs.apply(0, each),
    );
    expect(logs.value(0, 'r')).toBeUndefined();
    logs.deliver();
    const [x, y, deleted] = waiting.map((each) => logs.progress(each));
    expect([x, y]).toMatchObject([{ response: { created: true } }, { response: { created: false } }]);
    expect(deleted).toMatchObject({ response: { keys: ['dir/a'] } });
  });

  it('delay the revocation of a lease in use, which then also deletes the new key', () => {
    const logs = new Logs();
    logs.apply(0, { type: 'lease.grant', id: 7, ttlMs: 5_000 });
    logs.begin(part(put('a', '1', 7)), part(put('b', '2')));
    const revoke = logs.apply(0, { type: 'lease.revoke', id: 7 });
    logs.deliver();
    expect(logs.progress(revoke)).toMatchObject({ response: { type: 'revoked', keys: ['a'] } });
  });

  it('are granted in queue order, so readers do not starve a writer', () => {
    const logs = new Logs();
    const [reader, writer, later] = [get('a'), put('a', 'new'), get('a')].map((each) =>
      logs.begin(part(each), part(get('b'))),
    );
    expect(logs.state(0).queue.map(({ value }) => value)).toEqual(['prepared', 'waiting', 'waiting']);
    logs.deliver();
    expect([reader, writer, later].map((each) => logs.progress(each as CommitStepResult))).toMatchObject([
      { results: [[{ entry: null }], [{}]] },
      { state: 'committed' },
      { results: [[{ entry: { value: 'new' } }], [{}]] },
    ]);
  });

  it('reject a request at once when the queue is full', { tags: 'exhaustive' }, () => {
    const logs = new Logs();
    logs.begin(part(put('a', '1')), part(put('b', '2')));
    for (let at = 1; at < MAX_LOCK_QUEUE_LENGTH; at++) logs.apply(0, put('a', `${at}`));
    expect(logs.apply(0, put('a', 'last'))).toEqual({ type: 'busy' });
    expect(logs.begin(part(get('a')), part(get('b'))).progress).toMatchObject({ reason: { type: 'busy' } });
  });
});

it.each(few([1, 2, 3, 4, 5, 6, 7, 8], 2))(
  'loss, duplicates, timeouts and snapshots leave no partial transaction and no record, seed %i',
  (seed) => {
    const logs = new Logs();
    const random = createSeededRandom(seed);
    const below = (count: number) => Math.floor(random() * count);
    const begun: CommitStepResult[] = [];
    for (let step = 0; step < 1_000; step++) {
      const chance = random();
      if (chance < 0.04)
        begun.push(logs.begin(...[0, 1, 2].map(() => part(put('last', `${step}`), put(`t${begun.length}`, '')))));
      else if (chance < 0.07) logs.timeout(below(3));
      else if (chance < 0.1) logs.restart(below(3));
      else if (logs.posts.length > 0) {
        const [post] = logs.posts.splice(below(logs.posts.length), 1) as [ShardDelivery];
        if (chance < 0.2) logs.posts.push(post);
        if (chance < 0.97) logs.apply(post.shard, post.command);
      }
    }
    for (let round = 0; round < 8; round++) {
      for (const shard of [0, 1, 2]) logs.timeout(shard);
      logs.deliver();
    }
    const committed = begun.map((each) => 'branch' in logs.progress(each));
    expect(committed).toContain(true);
    for (const shard of [0, 1, 2]) {
      expect(begun.map((_, at) => logs.value(shard, `t${at}`) === '')).toEqual(committed);
      expect(logs.value(shard, 'last')).toBe(logs.value(0, 'last'));
      logs.timeout(shard, 60_000);
      expect(logs.state(shard)).toMatchObject({ queue: [], bytes: 0, records: { size: 0 } });
    }
  },
);
