import { expect, it } from 'vitest';
import { drawPlan } from '../src/simulation/cluster/plan.ts';
import { runPlan } from '../src/simulation/cluster/run.ts';
import { VirtualProcess } from '../src/simulation/process.ts';
import type { SimulatedSocket } from '../src/simulation/socket.ts';
import { SimulatedWorld } from '../src/simulation/world.ts';

const createWorld = () => new SimulatedWorld({ seed: 1, links: { megabits: 1, roundTripMs: 300 } });

/** Two processes with bare sockets. `seen` has their events. */
function createPair() {
  const { network, time } = createWorld();
  const a = network.attach('a', new VirtualProcess(time));
  const b = network.attach('b', new VirtualProcess(time));
  const seen: string[] = [];
  const listen = (node: string, socket: SimulatedSocket) => {
    const record = (what: string) => () => void seen.push(`${node} ${what}`);
    const frame = (bytes?: Uint8Array) => record(`${bytes?.length}`)();
    const ends = { fault: record('fault'), failed: record('failed'), closed: record('closed') };
    socket.listen({ open: record('open'), pong: record('pong'), frame, ...ends });
    return socket;
  };
  b.listener = (socket) => listen('b', socket);
  const dial = (url = b.url) => listen('a', a.dial(url));
  const during = (ms: number) => time.advance(ms).then(() => seen.splice(0));
  return { network, b, dial, during };
}

it('a socket opens after two round trips, and a ping waits behind a large frame', async () => {
  const { dial, during } = createPair();
  const socket = dial();
  expect(await during(590)).toEqual([]);
  expect(await during(20)).toEqual(['a open']);
  socket.send(new Uint8Array(1_000_000));
  socket.ping('1');
  expect(socket.bufferedAmount).toBeGreaterThan(700_000);
  expect(await during(8_140)).toEqual([]);
  expect(await during(20)).toEqual(['b 1000000']);
  expect(await during(150)).toEqual(['a pong']);
  expect(socket.bufferedAmount).toBe(0);
});

it('connections share the bandwidth of their link', async () => {
  const { dial, during } = createPair();
  const sockets = [dial(), dial()];
  await during(1_000);
  for (const socket of sockets) socket.send(new Uint8Array(125_000));
  expect(await during(2_000)).toEqual([]);
  expect(await during(200)).toEqual(['b 125000', 'b 125000']);
});

it.for(['cut', 'pause'])('frames arrive in order after a %s', async (fault) => {
  const { network, b, dial, during } = createPair();
  const socket = dial();
  await during(1_000);
  const repair = fault === 'cut' ? network.cut((from) => from === 'a') : b.process.pause(2_100);
  for (const bytes of [3, 2, 1]) socket.send(new Uint8Array(bytes));
  expect(await during(2_000)).toEqual([]);
  repair?.();
  expect(await during(2_000)).toEqual(['b 3', 'b 2', 'b 1']);
});

it.for([
  ['a crash closes and refuses connections', true, ['a closed', 'a failed', 'a closed']],
  ['a power failure leaves connections half open', false, []],
] as const)('%s', async ([, hasPower, events]) => {
  const { network, b, dial, during } = createPair();
  dial();
  await during(1_000);
  b.process.isDead = true;
  network.detach('b', hasPower);
  dial();
  expect(await during(10_000)).toEqual(events);
});

it('only the host name leads to a node that has moved', async () => {
  const { network, dial, during } = createPair();
  network.move('b');
  dial();
  expect(await during(10_000)).toEqual([]);
  dial(network.hostNameOf('b'));
  expect(await during(1_000)).toEqual(['a open']);
});

it('a crash loses the writes that wait for a hung disk', async () => {
  const world = createWorld();
  const disk = world.disk('a');
  const open = async () => {
    const storage = disk.mount(new VirtualProcess(world.time));
    await storage.open('a');
    return storage.table?.('rows') ?? expect.fail('the storage has no tables');
  };
  const table = await open();
  for (const key of ['synced', 'hung']) {
    disk.setHung(key === 'hung');
    void table.write([[key, new Uint8Array(1)]]);
    await world.time.advance(1_000);
  }
  disk.crash();
  expect((await open()).reader().keys('', '', 10)).toEqual(['synced']);
});

it('a problem that outlasts its bound ends the run', async () => {
  const world = createWorld();
  await world.run(() => world.within(2_000, 'there is a leader', () => 'there is none'));
  expect(world.violation).toMatchObject({ property: 'there is a leader', message: 'after 2 s, there is none' });
});

it('a seed gives the same run each time', { tags: 'exhaustive' }, async () => {
  const nodes = ['n1', 'n2', 'n3'];
  const layers = ['membership', 'replicate', 'coordinate', 'visitors'] as const;
  const small = { nodes, replicas: nodes, layers, addressing: 'list', pods: 0, rounds: 1, valueBytes: 20 } as const;
  const run = async () => {
    const lines: string[] = [];
    return { lines, ...(await runPlan({ ...drawPlan(2), ...small }, (line) => lines.push(line))) };
  };
  const first = await run();
  expect(first.violation).toBeUndefined();
  expect(first.counts['a command succeeds']).toBeGreaterThan(0);
  expect(await run()).toEqual(first);
});
