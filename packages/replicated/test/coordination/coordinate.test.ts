import {
  createMemoryNetwork,
  createSystem,
  createVirtualClock,
  type Log,
  type LogEntry,
  type System,
} from '@synod/runtime';
import { firstValueFrom } from 'rxjs';
import { describe, expect, it, onTestFinished } from 'vitest';
import { createMachine, fromPromise, setup } from 'xstate';
import { type Coordination, coordinate } from '../../src/coordination/coordinate.ts';

const NODES = ['a', 'b', 'c'];

/** Three nodes on Raft, on a network in memory. Time is virtual. */
async function cluster(log: Log | false = false) {
  const clock = createVirtualClock();
  const network = createMemoryNetwork();
  const nodes: Record<string, Coordination & { system: System }> = {};
  for (const [seed, node] of NODES.entries()) {
    const system = await createSystem({
      node,
      transport: network.transport(),
      clock,
      seed,
      log,
    });
    const peers = NODES.filter((other) => other !== node);
    nodes[node] = { ...(await coordinate({ system, peers, clock })), system };
  }
  onTestFinished(async () => {
    const ending = Promise.all(Object.values(nodes).map(({ system }) => system.kill()));
    await clock.advance(1_000);
    await ending;
  });
  /** Lets time run until the promise is settled. */
  const settle = async <T>(promise: Promise<T>): Promise<T> => {
    let isSettled = false;
    promise.catch(() => {}).finally(() => (isSettled = true));
    for (let ms = 0; !isSettled && ms < 60_000; ms += 20) await clock.advance(20);
    expect(isSettled, 'settled within a minute').toBe(true);
    return promise;
  };
  return { clock, settle, ...(nodes as Record<'a' | 'b' | 'c', Coordination & { system: System }>) };
}

const forever = ({ signal }: { signal: AbortSignal }) =>
  new Promise<void>((resolve) => signal.addEventListener('abort', () => resolve()));

it('a node that waits for a majority says so once, and names what waits', async () => {
  const logged: LogEntry[] = [];
  const { a, b, c, clock } = await cluster((entry) => logged.push(entry));
  await clock.advance(1_000);
  await Promise.all([b.system.kill(), c.system.kill()]);
  void Promise.allSettled([a.elect('x', () => {}), a.lock('y'), a.singleton('z', createMachine({}))]);
  await clock.advance(20_000);
  expect(logged.flatMap(({ text }) => text.match(/^.*? waits for a majority(: [^.]*)?/)?.[0] ?? []).sort()).toEqual([
    '"coordination" has no leader, so a waits for a majority: 2 of a, b, c',
    'The job "x" waits for a majority',
    'The lock "y" waits for a majority',
    'The singleton "z" waits for a majority',
  ]);
  expect(logged.filter(({ text }) => text.includes('no vote from b, c;'))).toHaveLength(4);
});

it('a lock that three nodes want is held for at least half of the time', async () => {
  const { a, b, c, clock } = await cluster();
  await clock.advance(1_000);
  const holders: string[] = [];
  for (const { lock, node } of [a, b, c])
    for (let call = 0; call < 20; call++)
      void lock('x').then(async ({ release }) => {
        holders.push(node);
        await new Promise<void>((resolve) => void clock.setTimer(resolve, 10));
        await release();
      });
  // The holders need 600 ms.
  await clock.advance(1_200);
  expect(holders).toHaveLength(60);
  expect(new Set(holders.slice(0, 6)).size).toBe(3);
});

describe('arguments', () => {
  it('of the wrong kind are refused at once', async () => {
    const { a } = await cluster();
    const { system, elect, lock, singleton } = a;
    const job = () => {};
    const machine = createMachine({});
    const controller = new AbortController();
    const valid = { system, peers: [], name: 'other' };
    const calls: [cause: string, call: (...given: never[]) => Promise<unknown>, ...given: unknown[]][] = [
      ['system', coordinate],
      ['system', coordinate, { ...valid, system: Promise.resolve(system) }],
      ['leaseMs', coordinate, { ...valid, leaseMs: '5s' }],
      ['leaseMs', coordinate, { ...valid, leaseMs: 0 }],
      ['clockDriftBound', coordinate, { ...valid, clockDriftBound: Infinity }],
      ['clock', coordinate, { ...valid, clock: Date }],
      ['raft', coordinate, { ...valid, raft: 'fast' }],
      ['peers', coordinate, { ...valid, peers: 'b,c' }],
      ['peers', coordinate, { ...valid, peers: undefined }],
      ['name', coordinate, { ...valid, name: 7 }],
      ['name', elect, job],
      ['job', elect, 'x', Promise.resolve()],
      ['job', elect, 'x', {}, job],
      ['options', elect, 'x', job, 5_000],
      ['options', elect, 'x', job, controller.signal],
      ['togetherMs', elect, 'x', job, { togetherMs: NaN }],
      ['togetherMs', elect, 'x', job, { togetherMs: -Infinity }],
      ['once', elect, 'x', job, { once: 'false' }],
      ['signal', elect, 'x', job, { signal: controller }],
      ['callback', lock, 'x', job],
      ['callback', lock, 'x', {}, job],
      ['options', lock, 'x', 5_000],
      ['timeoutMs', lock, 'x', { timeoutMs: new Date() }],
      ['name', singleton, 7, machine],
      ['machine', singleton, 'x'],
      ['machine', singleton, 'x', { initial: 'idle' }],
      ['options', singleton, 'x', machine, null],
      ['supervision', singleton, 'x', machine, { supervision: 'stop' }],
      ['maxRestarts', singleton, 'x', machine, { supervision: { maxRestarts: NaN } }],
    ];
    for (const [cause, call, ...given] of calls) {
      const error = await call(...(given as never[])).catch((thrown: unknown) => thrown);
      expect.soft(`${Object(error).code} ${error}`).toMatch(new RegExp(`_INVALID .*${cause}`));
    }
  });

  it('may be numbers as text, as from the environment', async () => {
    const { a, clock, settle } = await cluster();
    const texts = { leaseMs: '3000', clockDriftBound: '1.2' } as object;
    const alone = await settle(coordinate({ system: a.system, clock, peers: [], name: 'other', ...texts }));
    expect(await settle(alone.elect('x', () => 1, { togetherMs: '100' as never }))).toBe(1);
    await settle(alone.lock('x', { timeoutMs: '1000' as never }));
    await expect(settle(alone.lock('x', { timeoutMs: '0' as never }))).rejects.toMatchObject({ code: 'LOCK_TIMEOUT' });
  });

  it.each(['', ' '])('may be the blank text %j, with a warning', async (text) => {
    const blank = text as never;
    const warned = [] as unknown[];
    const { a, b, clock, settle } = await cluster(({ text }) =>
      warned.push(...(text.match(/\w+(?= of \w+ is blank)/) ?? [])),
    );
    await settle(a.elect('x', () => 1));
    await clock.advance(100);
    expect(await settle(b.elect('x', () => 2, { togetherMs: blank }))).toBe(2);
    expect(await settle(a.elect('x', () => 3, { once: '' as never }))).toBe(3);
    const lease = { leaseMs: blank, clockDriftBound: blank };
    const alone = await settle(coordinate({ system: a.system, clock, peers: [], name: 'other', ...lease }));
    await settle(alone.lock('x', { timeoutMs: blank }));
    await settle(alone.singleton('y', createMachine({}), { supervision: { minDelayMs: blank } }));
    expect(warned).toEqual(['togetherMs', 'once', 'leaseMs', 'clockDriftBound', 'timeoutMs', 'minDelayMs']);
  });
});

describe('three nodes', () => {
  it('run a job once', async () => {
    const { a, b, c, settle } = await cluster();
    const ran: string[] = [];
    const calls = [a, b, c].map(({ elect, node }) => elect('nightly', () => ran.push(node)));
    expect((await settle(Promise.all(calls))).toSorted()).toEqual([1, undefined, undefined]);
  });

  it('move a job when its node dies, and immediately when its node shuts down', async () => {
    const { clock, settle, ...nodes } = await cluster();
    const ran: string[] = [];
    for (const { elect, node } of Object.values(nodes))
      void elect('leader', (leadership) => {
        ran.push(node);
        return forever(leadership);
      });
    await clock.advance(2_000);
    expect(ran).toHaveLength(1);
    await nodes[ran[0] as 'a'].system.kill();
    await clock.advance(4_000);
    expect(ran).toHaveLength(1);
    await clock.advance(4_000);
    expect(ran).toHaveLength(2);
  });

  it('take over the released lock and the job of a node immediately when it shuts down', async () => {
    const { clock, settle, a, b, c } = await cluster();
    const lock = await settle(a.lock('x'));
    const next = b.lock('x');
    const ran: string[] = [];
    const lead = (node: Coordination) =>
      node.elect('leader', (leadership) => {
        ran.push(node.node);
        return forever(leadership);
      });
    const first = lead(a);
    await clock.advance(1_000);
    void lead(c);
    await clock.advance(1_000);
    const ending = a.system.shutdown();
    expect(lock.signal.aborted).toBe(true);
    const began = clock.now();
    void lock.release();
    await settle(next);
    await settle(ending);
    expect(clock.now() - began).toBeLessThan(2_000);
    expect(await first).toBeUndefined();
    expect(ran).toEqual(['a', 'c']);
  });
});

describe('a singleton', () => {
  const counter = setup({
    types: { context: {} as { count: number }, events: {} as { type: 'Finish' }, input: {} as { start: number } },
  }).createMachine({
    context: ({ input }) => ({ count: input.start }),
    initial: 'counting',
    states: { counting: { on: { Finish: 'finished' } }, finished: { type: 'final' } },
  });
  const input = { start: 1 };

  it('runs on one node that all nodes know, moves when that node dies, and ends on all nodes', async () => {
    const { clock, settle, ...nodes } = await cluster();
    const started = Object.values(nodes).map(({ singleton }) => singleton('counter', counter, { input }));
    const handles = await settle(Promise.all(started));
    const seen = handles.map(({ address$ }) => {
      const addresses: (string | null)[] = [];
      address$.subscribe((address) => void addresses.push(address));
      return addresses;
    });
    const alive = () => Object.values(nodes).flatMap(({ system }, at) => (system === dead ? [] : [seen[at]?.at(-1)]));
    let dead: System | undefined;
    await clock.advance(100);
    const [home] = alive();
    expect(home).toMatch(/^counter@/);
    expect(alive()).toEqual([home, home, home]);

    dead = nodes[home?.slice(-1) as 'a'].system;
    await dead.kill();
    await clock.advance(18_000);
    const [next] = alive();
    expect(next).toMatch(/^counter@/);
    expect(next).not.toBe(home);
    expect(alive()).toEqual([next, next]);

    const other = handles.find((_, at) => Object.values(nodes)[at]?.system !== dead);
    other?.send({ type: 'Finish' });
    await clock.advance(1_000);
    expect(alive()).toEqual([null, null]);
  });

  it('rejects with the cause if it cannot start on this node, and runs on another node', async () => {
    const { settle, a, b } = await cluster();
    await a.system.spawn('counter', counter, { input });
    await expect(settle(a.singleton('counter', counter, { input }))).rejects.toMatchObject({ code: 'NAME_TAKEN' });
    await settle(b.singleton('counter', counter, { input }));
    await expect(a.singleton('the counter', counter, { input })).rejects.toMatchObject({ code: 'NAME_INVALID' });
  });

  it('logs the cause if it cannot start on the node that it moves to', async () => {
    const log: LogEntry[] = [];
    const { clock, settle, a, b } = await cluster((entry) => log.push(entry));
    await settle(a.singleton('counter', counter, { input }));
    await settle(b.singleton('counter', counter, { input }));
    await b.system.spawn('counter', counter, { input });
    await a.system.kill();
    await clock.advance(18_000);
    expect(log).toContainEqual(expect.objectContaining({ node: 'b', level: 'error', code: 'NAME_TAKEN' }));
  });
});

describe('work whose database is away', () => {
  const QUICKLY = { minDelayMs: 1, maxRestarts: 0 } as const;
  const PARKS = { supervision: { onFailure: 'park' } } as const;

  /** A singleton that reads the database whenever it starts, in a promise or in its first step. */
  function reader(where: 'promise' | 'start' = 'promise') {
    const database = { isUp: true, reads: 0 };
    const read = () => {
      if (!database.isUp) throw new Error('ECONNREFUSED');
      return { reads: ++database.reads };
    };
    const machine = createMachine({
      context: () => (where === 'start' ? read() : {}),
      initial: 'reading',
      on: { Finish: '.finished' },
      states: {
        reading: { invoke: { src: fromPromise(async () => read()), onDone: 'waiting' } },
        waiting: { after: { 500: 'reading' } },
        finished: { type: 'final' },
      },
    });
    return { database, machine };
  }

  const pausesOf = (log: readonly LogEntry[], node: string) =>
    log
      .filter((entry) => entry.node === node && entry.code === 'SINGLETON_FAILED')
      .map(({ text }) => Number(/in (\d+) s/.exec(text)?.[1]));

  it.each(['promise', 'start'] as const)(
    'a singleton that fails in its %s on every node is tried again after growing pauses, and handles follow it',
    async (where) => {
      const log: LogEntry[] = [];
      const { clock, settle, ...nodes } = await cluster((entry) => log.push(entry));
      const { database, machine } = reader(where);
      const handles = await settle(
        Promise.all(Object.values(nodes).map((node) => node.singleton('r', machine, PARKS))),
      );
      database.isUp = false;
      await clock.advance(40_000);
      for (const node of NODES) expect(pausesOf(log, node)).toEqual([1, 2, 4, 8, 16, 30]);
      Object.assign(database, { isUp: true, reads: 0 });
      await clock.advance(30_000);
      expect(database.reads).toBeGreaterThan(0);
      const addresses = await Promise.all(handles.map(({ address$ }) => firstValueFrom(address$)));
      expect(addresses).toEqual(Array(3).fill(expect.stringMatching(/^r@/)));
      expect(new Set(addresses).size).toBe(1);
    },
  );

  it('a singleton that has used up the default restarts stops no system, and is tried again', async () => {
    const { clock, settle, ...nodes } = await cluster(() => {});
    const { database, machine } = reader();
    await settle(
      Promise.all(Object.values(nodes).map((node) => node.singleton('r', machine, { supervision: { minDelayMs: 1 } }))),
    );
    database.isUp = false;
    await clock.advance(10_000);
    Object.assign(database, { isUp: true, reads: 0 });
    await clock.advance(20_000);
    expect(database.reads).toBeGreaterThan(0);
  });

  it('a singleton that has ended is not started again by a node that was pausing', async () => {
    const { clock, settle, a, b } = await cluster();
    const broken = reader();
    const sound = reader();
    broken.database.isUp = false;
    await settle(a.singleton('r', broken.machine, PARKS));
    await clock.advance(17_000);
    broken.database.isUp = true;
    (await settle(b.singleton('r', sound.machine))).send({ type: 'Finish' });
    await clock.advance(20_000);
    expect(broken.database.reads).toBe(0);
  });

  it('a singleton is not tried again after stop()', async () => {
    const { clock, settle, a } = await cluster();
    const { database, machine } = reader();
    database.isUp = false;
    const handle = await settle(a.singleton('r', machine, PARKS));
    await clock.advance(2_000);
    database.isUp = true;
    await settle(handle.stop());
    await clock.advance(5_000);
    expect(database.reads).toBe(0);
  });

  it('a singleton whose failure stops its system moves to another node', async () => {
    const { clock, settle, a, b } = await cluster();
    const broken = reader();
    const sound = reader();
    await settle(a.singleton('r', broken.machine, { supervision: QUICKLY }));
    await settle(b.singleton('r', sound.machine));
    broken.database.isUp = false;
    await settle(a.system.closed);
    await clock.advance(18_000);
    expect(sound.database.reads).toBeGreaterThan(0);
  });

  it('a lasting leader with once: false tells each caller of its failure, and returns with the next call', async () => {
    const { settle, a, b, c } = await cluster();
    const refuse = () => Promise.reject(new Error('ECONNREFUSED'));
    const calls = [a, b, c].map(({ elect }) => elect('leader', refuse, { once: false }));
    expect(await settle(Promise.allSettled(calls))).toMatchObject(Array(3).fill({ status: 'rejected' }));
    expect(await settle(b.elect('leader', () => 'leads', { once: false }))).toBe('leads');
  });
});
