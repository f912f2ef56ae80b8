import { isSynodError } from '@synod/protocol';
import * as v from 'valibot';
import { describe, expect, it } from 'vitest';
import { replicate, type StateMachine } from '../src/index.ts';
import { type Name, ReplicatedTestCluster } from './cluster.ts';

interface Claim {
  readonly type: 'claim';
  readonly seat: number;
  readonly by: string;
}
type Seats = Readonly<Record<number, string>>;

const seats: StateMachine<Seats, Claim, 'yours' | 'taken'> = {
  initial: {},
  apply: (taken, { seat, by }) =>
    seat in taken ? [taken, taken[seat] === by ? 'yours' : 'taken'] : [{ ...taken, [seat]: by }, 'yours'],
};
const claim = (seat: number, by: string): Claim => ({ type: 'claim', seat, by });

const rejection = (promise: Promise<unknown>) =>
  promise.then(
    () => expect.unreachable(),
    (error: unknown) => (isSynodError(error) ? error : expect.unreachable(String(error))),
  );

describe('a command', () => {
  it('is applied on all nodes, and any node accepts it', async () => {
    const cluster = await ReplicatedTestCluster.start({ stateMachine: seats });
    const claims = (['a', 'b', 'c'] as const).map((by) => cluster.node(by).execute(claim(12, by)));
    expect((await cluster.settle(Promise.all(claims))).sort()).toEqual(['taken', 'taken', 'yours']);
    const holders = [...cluster.nodes.values()].map((node) => node.read((taken) => taken[12]));
    expect(new Set(await cluster.settle(Promise.all(holders))).size).toBe(1);
  });

  it('takes effect once, although the leader dies before it can answer', async () => {
    const counter: StateMachine<number, { add: number }, number> = {
      initial: 0,
      apply: (sum, { add }) => [sum + add, sum + add],
    };
    const cluster = await ReplicatedTestCluster.start({ stateMachine: counter });
    const { leader, follower } = cluster;
    await cluster.settle(cluster.node(follower).execute({ add: 1 }));
    const adding = cluster.node(follower).execute({ add: 1 });
    await cluster.until(() => cluster.node(leader as 'a').status().lastApplied > 3);
    await cluster.kill(leader as 'a');
    expect(await cluster.settle(adding)).toBe(2);
    expect(await cluster.settle(cluster.node(follower).read((sum) => sum))).toBe(2);
  });

  it('without an answer fails, and the error says whether it may still take effect', async () => {
    const cluster = await ReplicatedTestCluster.start({ stateMachine: seats });
    const node = cluster.node(cluster.leader as 'a');
    await cluster.settle(node.execute(claim(1, 'ann')));
    for (const name of ['a', 'b', 'c'] as const) if (name !== node.node) await cluster.kill(name);
    const failure = () => cluster.settle(rejection(node.execute(claim(2, 'ann'), { timeoutMs: 100 })));
    expect(await failure()).toMatchObject({ code: 'REPLICATED_TIMEOUT', definite: false });
    await cluster.until(() => node.status().leader === null);
    expect(await failure()).toMatchObject({ code: 'REPLICATED_NO_LEADER', definite: true });
  });

  it('that makes the state machine throw fails on any node and changes nothing', async () => {
    const strict: StateMachine<Seats, Claim, string> = {
      initial: {},
      apply(taken, { seat, by }) {
        if (seat in taken) throw new Error(`seat ${seat} is taken`);
        return [{ ...taken, [seat]: by }, 'yours'];
      },
    };
    const cluster = await ReplicatedTestCluster.start({ stateMachine: strict });
    await cluster.settle(cluster.node('a').execute(claim(1, 'ann')));
    for (const node of cluster.nodes.values())
      expect(await cluster.settle(rejection(node.execute(claim(1, 'bob'))))).toMatchObject({
        code: 'REPLICATED_COMMAND_FAILED',
        message: expect.stringContaining('seat 1 is taken'),
        definite: true,
      });
    // The log is applied again after a restart.
    for (const name of ['a', 'b', 'c'] as const) await cluster.kill(name);
    for (const name of ['a', 'b', 'c'] as const) await cluster.start(name);
    expect(await cluster.settle(cluster.node('b').execute(claim(2, 'bob')))).toBe('yours');
    expect(await cluster.settle(cluster.node('c').read((taken) => taken))).toEqual({ 1: 'ann', 2: 'bob' });
  });

  it('is validated before it enters the log, and the error names the invalid field', async () => {
    const command = v.strictObject({ type: v.literal('claim'), seat: v.number(), by: v.string() });
    const cluster = await ReplicatedTestCluster.start({ stateMachine: { ...seats, command } });
    const node = cluster.node('a');
    await cluster.clock.advance(1_000);
    const { lastLogIndex } = node.status();
    const refused = async (wrong: object) => {
      const { code, message } = await rejection(node.execute(wrong as Claim));
      return `${code}: ${message}`;
    };
    expect(await refused({ type: 'claim', seat: 'x', by: 'ann' })).toMatch(/^REPLICATED_COMMAND_INVALID: .*seat/);
    expect(await refused({ type: 'claim', seat: new Map(), by: 'ann' })).toMatch(/^NOT_SERIALISABLE: .*seat.*Map/);
    expect(await refused(claim(1, 'x'.repeat(2_000_000)))).toMatch(/^REPLICATED_COMMAND_TOO_LARGE/);
    expect(node.status().lastLogIndex).toBe(lastLogIndex);
  });

  it('is copied, so the caller may change the object after the call', async () => {
    const cluster = await ReplicatedTestCluster.start({ stateMachine: seats });
    const mine = { type: 'claim', seat: 1, by: 'ann' } as const;
    const claimed = cluster.node(cluster.leader as 'a').execute(mine);
    (mine as { by: string }).by = 'bob';
    await cluster.settle(claimed);
    expect(await cluster.settle(cluster.node(cluster.follower).read((taken) => taken[1]))).toBe('ann');
  });
});

describe('a state machine', () => {
  it('fails immediately if it mutates its state or stores a value that a snapshot cannot hold', async () => {
    const wrong: StateMachine<{ readonly list: unknown[]; readonly map: ReadonlyMap<string, number> }, string, null> = {
      initial: { list: [], map: new Map() },
      apply(state, how) {
        if (how === 'push') state.list.push(how);
        if (how === 'set') (state.map as Map<string, number>).set(how, 1);
        if (how === 'class') return [{ ...state, list: [new URL('http://localhost')] }, null];
        if (how === 'nothing') return undefined as never;
        return [state, null];
      },
    };
    const cluster = await ReplicatedTestCluster.start({ stateMachine: wrong });
    const failure = async (how: string) => (await cluster.settle(rejection(cluster.node('a').execute(how)))).message;
    expect(await failure('push')).toContain('not extensible');
    expect(await failure('set')).toContain('new Map(state)');
    expect(await failure('class')).toContain('state.list[0] is an instance of URL');
    expect(await failure('nothing')).toContain('apply must return [state, answer]');
    expect(await cluster.settle(cluster.node('b').read(({ list, map }) => [list.length, map.size]))).toEqual([0, 0]);
  });

  it('can mark commands as reads, which get no log entry', async () => {
    const register: StateMachine<number, { set?: number }, number> = {
      initial: 7,
      apply: (value, { set = value }) => [set, set],
      isRead: ({ set }) => set === undefined,
    };
    const cluster = await ReplicatedTestCluster.start({ stateMachine: register });
    await cluster.clock.advance(1_000);
    const { lastLogIndex } = cluster.node('a').status();
    expect(await cluster.settle(cluster.node(cluster.follower).execute({}))).toBe(7);
    expect(cluster.node('a').status().lastLogIndex).toBe(lastLogIndex);
  });

  it('gets default snapshots, which restore its state on a joining node and after a restart', async () => {
    type State = ReadonlyMap<string, { readonly at: Date; readonly tags: ReadonlySet<string> }>;
    const notes: StateMachine<State, { name: string }, number> = {
      initial: new Map([['first', { at: new Date(0), tags: new Set(['old']) }]]),
      apply: (state, { name }, index) => [
        new Map(state).set(name, { at: new Date(index), tags: new Set([name]) }),
        state.size,
      ],
    };
    const cluster = await ReplicatedTestCluster.start({ stateMachine: notes, raft: { snapshotBytes: 1_000 } });
    const write = async (from: number) => {
      for (let at = from; at < from + 40; at++)
        await cluster.settle(cluster.node('b').execute({ name: `n${at % 50}` }));
    };
    await write(0);
    const before = await cluster.settle(cluster.node('b').read((state) => state));
    expect(before.size).toBe(41);
    await cluster.start('d', { join: true });
    await cluster.settle(cluster.node('a').changeMembers({ add: ['d'] }));
    expect(await cluster.settle(cluster.node('d').read((state) => state))).toEqual(before);
    for (const name of ['a', 'b', 'c', 'd'] as const) await cluster.kill(name);
    for (const name of ['a', 'b', 'c', 'd'] as const) await cluster.start(name);
    expect(await cluster.settle(cluster.node('c').read((state) => state))).toEqual(before);
    await write(40);
    expect((await cluster.settle(cluster.node('d').read((state) => state))).size).toBe(51);
  });
});

it('several state machines with different names run on one system', async () => {
  const cluster = await ReplicatedTestCluster.start({ stateMachine: seats });
  const clock = cluster.clock;
  const balcony = await Promise.all(
    (['a', 'b', 'c'] as const).map((name) => {
      const peers = ['a', 'b', 'c'].filter((peer) => peer !== name);
      return replicate({ system: cluster.system(name), peers, clock, name: 'balcony', stateMachine: seats });
    }),
  );
  expect(await cluster.settle(cluster.node('a').execute(claim(1, 'ann')))).toBe('yours');
  expect(await cluster.settle((balcony[0] as (typeof balcony)[0]).execute(claim(1, 'bob')))).toBe('yours');
  const again = replicate({ system: cluster.system('a'), peers: ['b', 'c'], stateMachine: seats });
  expect(await rejection(again)).toMatchObject({ code: 'NAME_TAKEN' });
});

it('a replica emits each applied command with its answer, and each state', async () => {
  const cluster = await ReplicatedTestCluster.start({ stateMachine: seats });
  const node = cluster.node(cluster.follower);
  const applied: unknown[] = [];
  const states: Seats[] = [];
  node.applied$.subscribe(({ command, answer }) => applied.push([command.by, answer]));
  node.state$.subscribe((state) => states.push(state));
  await cluster.settle(cluster.node('a').execute(claim(1, 'ann')));
  await cluster.settle(cluster.node('b').execute(claim(1, 'bob')));
  await cluster.settle(node.read(() => undefined));
  expect(applied).toEqual([
    ['ann', 'yours'],
    ['bob', 'taken'],
  ]);
  expect(states).toEqual([{}, { 1: 'ann' }]);
});

it('a leader transfers leadership before it stops', async () => {
  const cluster = await ReplicatedTestCluster.start({ stateMachine: seats });
  const closed = cluster.node(cluster.leader as 'a');
  const took = async (end: Promise<void>, ended: Name) => {
    const before = cluster.clock.now();
    await cluster.settle(end);
    cluster.nodes.delete(ended);
    expect(await cluster.settle(cluster.node(cluster.follower).execute(claim(1, 'ann')))).toBe('yours');
    return cluster.clock.now() - before;
  };
  expect(await took(closed.close(), closed.node as Name)).toBeLessThan(100);
  await cluster.settle(cluster.system(closed.node as Name).shutdown());
  await cluster.start(closed.node as Name);
  const leader = await cluster.until(() => cluster.leader);
  expect(await took(cluster.system(leader).shutdown(), leader)).toBeLessThan(100);
  expect(await rejection(closed.execute(claim(1, 'ann')))).toMatchObject({ code: 'SYSTEM_STOPPED', definite: true });
});
