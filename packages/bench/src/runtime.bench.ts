import { execFileSync } from 'node:child_process';
import { fileURLToPath } from 'node:url';
import { protocol } from '@synod/machines/raft';
import { type Address, type Message, type SendEvent, senderOf } from '@synod/protocol';
import { createMemoryNetwork, createSystem, createWebSocketTransport, type System } from '@synod/runtime';
import { median } from 'simple-statistics';
import { assign, createActor, emit, setup } from 'xstate';
import { JSON_OPTION, parseArgumentsOrExit } from './arguments.ts';
import { measureRestore, type RestoreCost } from './runtime/restore.ts';

// Overhead of the runtime: events per second of one actor, and messages per second between two, compared with a plain
// XState actor, and writes per second of a Raft cluster in one process. Each case runs in a separate process. Run: npm
// run bench -- runtime [--json]

/** Well below the capacity of a mailbox. */
const BATCH = 5_000;
const CLIENTS = 32;

const counter = setup({
  types: { context: {} as { count: number }, events: {} as { type: 'increment' } },
}).createMachine({
  context: { count: 0 },
  on: { increment: { actions: assign({ count: ({ context }) => context.count + 1 }) } },
});

/** Sends a message back and forth for the number of hops that its first sender chose. */
const player = setup({
  types: {
    context: {} as { balls: number },
    events: {} as { type: 'Serve'; to: Address; left: number } | { type: 'Ball'; left: number },
    emitted: {} as SendEvent<Message & { left: number }>,
  },
}).createMachine({
  context: { balls: 0 },
  on: {
    Serve: { actions: emit(({ event: { to, left } }) => ({ type: 'send', to, message: { type: 'Ball', left } })) },
    Ball: {
      actions: [
        assign({ balls: ({ context }) => context.balls + 1 }),
        emit(({ event }) => {
          const { left } = event;
          return {
            type: 'send',
            to: left > 1 ? (senderOf(event) as Address) : [],
            message: { type: 'Ball', left: left - 1 },
          };
        }),
      ],
    },
  },
});

/** Sends the events in batches and waits until each batch is processed. Returns events per second. */
async function count(send: () => void, read: () => number): Promise<number> {
  const begun = performance.now();
  for (let sent = BATCH; sent <= EVENTS; sent += BATCH) {
    for (let index = 0; index < BATCH; index++) send();
    while (read() < sent) await new Promise(setImmediate);
  }
  return (EVENTS / (performance.now() - begun)) * 1_000;
}

async function actor(): Promise<number> {
  const system = await createSystem({ node: 'n1' });
  const cell = await system.spawn('counter', counter);
  return count(
    () => cell.send({ type: 'increment' }),
    () => cell.getSnapshot().context.count,
  );
}

/** Messages per second between two actors that keep a hundred messages in flight. */
async function between(here: System, there: System): Promise<number> {
  const one = await here.spawn('one', player);
  const two = await there.spawn('two', player);
  const begun = performance.now();
  for (let ball = 0; ball < 100; ball++) one.send({ type: 'Serve', to: two.address, left: EVENTS / 100 } as Message);
  while (one.getSnapshot().context.balls + two.getSnapshot().context.balls < EVENTS) await new Promise(setImmediate);
  return (EVENTS / (performance.now() - begun)) * 1_000;
}

async function actors(): Promise<number> {
  const system = await createSystem({ node: 'n1' });
  return between(system, system);
}

/** The same between two nodes of this process, which are connected by a WebSocket. */
async function sockets(): Promise<number> {
  const listener = createWebSocketTransport({ cluster: 'bench' });
  const there = await createSystem({ node: 'n2', transport: listener });
  const transport = createWebSocketTransport({ cluster: 'bench', peers: { n2: listener.url as string } });
  return between(await createSystem({ node: 'n1', transport }), there);
}

/** The same two machines as plain XState actors, with a queue between them. */
function xstatePair(): number {
  const queue: (() => void)[] = [];
  const pair = { 'one@n1': createActor(player).start(), 'two@n1': createActor(player).start() };
  for (const [from, sender] of Object.entries(pair))
    sender.on('send', ({ to, message }) => {
      const event = { type: message.type, left: message.left, from };
      if (typeof to === 'string') queue.push(() => pair[to as keyof typeof pair].send(event as never));
    });
  const begun = performance.now();
  for (let ball = 0; ball < 100; ball++)
    pair['one@n1'].send({ type: 'Serve', to: 'two@n1', left: EVENTS / 100 } as never);
  while (queue.length > 0) for (const deliver of queue.splice(0)) deliver();
  const balls = Object.values(pair).reduce((sum, each) => sum + each.getSnapshot().context.balls, 0);
  return (balls / (performance.now() - begun)) * 1_000;
}

function xstate(): Promise<number> {
  const plain = createActor(counter).start();
  return count(
    () => plain.send({ type: 'increment' }),
    () => plain.getSnapshot().context.count,
  );
}

/** Writes per second of a cluster of five with several concurrent clients. */
async function raft(): Promise<number> {
  const network = createMemoryNetwork({ serialise: false });
  const nodes = ['n1', 'n2', 'n3', 'n4', 'n5'];
  const systems = await Promise.all(
    nodes.map((node) => createSystem({ node, transport: network.transport(), seed: 1 })),
  );
  const leader = new Promise<`${string}@${string}`>((resolve) => {
    for (const system of systems) {
      const peers = nodes.filter((node) => node !== system.node).map((node) => `raft@${node}`);
      void system
        .spawn('raft', protocol, { input: { peers } })
        .then(({ emitted$ }) =>
          emitted$.subscribe((event) => event.type === 'leaderChanged' && event.leader && resolve(event.leader)),
        );
    }
  });
  const to = await leader;
  const ask = (message: Message) =>
    (systems[0] as (typeof systems)[0]).ask<Message & { clientId: number }>(to, message);
  const write = async () => {
    const { clientId } = await ask({ type: 'RegisterClient' });
    for (let sequenceNum = 1; sequenceNum <= WRITES; sequenceNum++) {
      const command = { type: 'write', value: sequenceNum };
      await ask({ type: 'ClientRequest', clientId, sequenceNum, answeredBelow: sequenceNum, command } as Message);
    }
  };
  const begun = performance.now();
  await Promise.all(Array.from({ length: CLIENTS }, write));
  return ((CLIENTS * WRITES) / (performance.now() - begun)) * 1_000;
}

const cases = { xstate, actor, xstatePair, actors, sockets, raft };

const { json, only, ...sizes } = parseArgumentsOrExit({
  name: 'runtime',
  about:
    'Measures events per second of one actor and the cost of stored actors compared with plain XState, and writes per second of five Raft servers.',
  options: {
    json: JSON_OPTION,
    rounds: { type: 'string', is: 'NUMBER', default: '5', about: 'number of rounds, whose median counts' },
    events: { type: 'string', is: 'NUMBER', default: '500000', about: 'events in a round' },
    actors: { type: 'string', is: 'NUMBER', default: '100000', about: 'stored actors to restore' },
    only: { type: 'string', is: Object.keys(cases), about: 'run only this case and print its number' },
  },
});
const ROUNDS = Math.max(1, Number(sizes.rounds));
const EVENTS = Math.max(1, Math.round(Number(sizes.events) / BATCH)) * BATCH;
/** The writes of each client. */
const WRITES = EVENTS / 1_000;

if (only) {
  process.stdout.write(`${await cases[only as keyof typeof cases]()}\n`);
  process.exit(0);
}
const alone = (name: keyof typeof cases): number =>
  Number(
    execFileSync(process.execPath, [fileURLToPath(import.meta.url), '--only', name, '--events', sizes.events], {
      encoding: 'utf8',
    }),
  );
const rounds = Array.from({ length: ROUNDS }, () => ({
  plain: alone('xstate'),
  hosted: alone('actor'),
  plainPair: alone('xstatePair'),
  local: alone('actors'),
  remote: alone('sockets'),
}));
const plain = median(rounds.map((round) => round.plain));
const hosted = median(rounds.map((round) => round.hosted));
const ratio = median(rounds.map((round) => round.hosted / round.plain));
const plainPair = median(rounds.map((round) => round.plainPair));
const local = median(rounds.map((round) => round.local));
const remote = median(rounds.map((round) => round.remote));
const writes = alone('raft');
const restore = await measureRestore(Number(sizes.actors), Math.min(ROUNDS, 3));
if (json)
  process.stdout.write(
    `${JSON.stringify({ xstate: plain, actor: hosted, ratio, xstatePair: plainPair, actors: local, sockets: remote, raft: writes, restore })}\n`,
  );
else {
  const line = (what: string, perSecond: number, unit: string) =>
    `${what.padEnd(32)}${perSecond.toFixed(0).padStart(10)} ${unit}\n`;
  process.stdout.write(
    `${line('XState actor', plain, 'events/s')}${line('Synod actor', hosted, 'events/s')}${'ratio'.padEnd(32)}${ratio.toFixed(2).padStart(10)}\n${line('Between two XState actors', plainPair, 'messages/s')}${line('Between two Synod actors', local, 'messages/s')}${line('The same over a WebSocket', remote, 'messages/s')}${line(`Raft, 5 nodes, ${CLIENTS} clients`, writes, 'writes/s')}`,
  );
  process.stdout.write(`\nRestore of ${sizes.actors} orders with a timer, for each:\n`);
  const [{ micros, bytes }] = Object.values(restore) as [RestoreCost];
  for (const [name, cost] of Object.entries(restore)) {
    const time = `${cost.micros.toFixed(0).padStart(10)} µs of CPU (${(cost.micros / micros).toFixed(2)}×)`;
    process.stdout.write(
      `${name.padEnd(32)}${time}${cost.bytes.toFixed(0).padStart(8)} bytes of heap (${(cost.bytes / bytes).toFixed(2)}×)\n`,
    );
  }
}
