/** @module-tag core */
/** @module-tag slow */

import { nodeOf, sendToActor } from '@synod/protocol';
import { SEED } from '@synod/test-support/few';
import { expect, it } from 'vitest';
import { type AnyEventObject, assign, createMachine } from 'xstate';
import {
  type Clock,
  createMemoryNetwork,
  createMemoryStorage,
  createSystem,
  createVirtualClock,
  type System,
} from '../../src/index.ts';

// Three nodes send numbered messages to each other, under cuts, pauses, restarts, losses, copies and reordering. The
// oracle knows only what the apps have sent and taken, and which messages their traces report as lost.
// Meanwhile a chart on each node floods the slow actor of the next one, which answers.
// For a longer run: SESSION_RUNS=500 npm test -- session/simulation

const RUNS = Number(process.env.SESSION_RUNS ?? 6);
const NODES = ['a', 'b', 'c'];

/** A flood is more than the buffer of a session holds. */
const FLOOD = { count: 72, bytes: new Uint8Array(1_000_000) };

interface Sent {
  /** The sender's process and the receiving node. */
  readonly channel: string;
  readonly sender: Life;
  readonly takenBy: Life[];
  isReported: boolean;
}

interface Life {
  readonly system: System;
  isKilled: boolean;
}

function generator(seed: number): () => number {
  let state = Math.imul(seed, 0x9e3779b1) | 1;
  return () => {
    state ^= state << 13;
    state ^= state >>> 17;
    state ^= state << 5;
    return (state >>> 0) / 2 ** 32;
  };
}

/** With `isHarsh`, nodes also restart, and cuts may outlast a session. */
async function run(seed: number, isHarsh: boolean) {
  const random = generator(seed);
  const pick = <T>(items: readonly T[]) => items[Math.floor(random() * items.length)] as T;
  const clock = createVirtualClock();
  const sent: Sent[] = [];
  const taken: number[] = [];
  const lives = new Map<string, Life>();
  const cutUntil = new Map<string, number>();
  const pausedUntil = new Map<string, number>();
  const noise = pick([0, 0.02, 0.1]);
  /** For each node: how many parts its chart was asked for, and the numbers in the answers. */
  const floods = new Map(NODES.map((node) => [node, { asked: 0, answered: [] as number[] }]));
  const faults = { cuts: 0, pauses: 0, restarts: 0 };
  let isHealed = false;

  /** Calls back after a delay, and after the node's pause. */
  const at = (node: string, delayMs: number, callback: () => void) => {
    const fire = () => {
      const leftMs = (pausedUntil.get(node) ?? 0) - clock.now();
      if (leftMs > 0) timer = clock.setTimer(fire, leftMs);
      else callback();
    };
    let timer = clock.setTimer(fire, delayMs);
    return { cancel: () => timer.cancel() };
  };
  const network = createMemoryNetwork({
    route({ from, to }, deliver, drop) {
      const happens = () => !isHealed && random() < noise;
      if (clock.now() < (cutUntil.get(nodeOf(from) + nodeOf(to)) ?? 0) || happens())
        return random() < 0.5 && drop('cut');
      at(nodeOf(to), happens() ? random() * 500 : 5, deliver);
      if (happens()) at(nodeOf(to), random() * 3_000, deliver);
    },
  });

  async function start(node: string) {
    const own: Clock = { ...clock, setTimer: (callback, delayMs) => at(node, delayMs, callback) };
    let diskMs = 0;
    const commit = (done: () => void) => void (diskMs > 0 ? at(node, diskMs, done) : queueMicrotask(done));
    const parts = { clock: own, storage: createMemoryStorage({ commit }), transport: network.transport() };
    const system = await createSystem({ node, seed: 1, log: false, ...parts });
    const life = { system, isKilled: false };
    const byId = new Map<string, Sent>();
    system.trace$.subscribe((record) => {
      if (record.type === 'send' && record.message.type === 'Item') byId.set(record.id, sent.at(-1) as Sent);
      const lost = record.type === 'drop' && byId.get(record.id ?? '');
      if (lost) lost.isReported = true;
    });
    const take = ({ event }: { event: { type: string; nth?: number } }) => {
      sent[event.nth as number]?.takenBy.push(life);
      taken.push(event.nth as number);
    };
    await system.spawn('app', createMachine({ on: { Item: { actions: take } } }));
    await spawnFlooder(system);
    diskMs = pick([1, 50, 400]);
    lives.set(node, life);
  }

  /** Its disk makes the actor slow. It sends parts to the next node, and answers those of the node before. */
  async function spawnFlooder(system: System) {
    const { node } = system;
    const flood = floods.get(node) as NonNullable<ReturnType<typeof floods.get>>;
    const neighbour = (step: number) => `flooder@${NODES[(NODES.indexOf(node) + step) % NODES.length]}` as const;
    const pass = (step: number, type: string, bytes?: Uint8Array) =>
      sendToActor(neighbour(step), ({ event }: { event: AnyEventObject }) => ({ type, n: event.n, bytes }));
    const store = assign({ steps: ({ context }) => context.steps + 1 });
    const on = {
      Go: { actions: pass(1, 'Part', FLOOD.bytes) },
      Part: { actions: [store, () => {}, pass(2, 'Answer')] },
      Answer: { actions: ({ event }: { event: AnyEventObject }) => flood.answered.push(event.n) },
    };
    const machine = createMachine({ context: { steps: 0 }, on } as never);
    await system.spawn('flooder', machine, { persist: true, mailbox: { capacity: pick([FLOOD.count, 10_000]) } });
  }

  for (const node of NODES) await start(node);
  for (let step = 0; step < 150; step++) {
    const node = pick(NODES);
    const other = pick(NODES.filter((each) => each !== node));
    const life = lives.get(node) as Life;
    const dice = random();
    if (clock.now() < (pausedUntil.get(node) ?? 0)) await clock.advance(500);
    else if (dice < 0.05) {
      faults.cuts++;
      cutUntil.set(node + other, clock.now() + pick(isHarsh ? [300, 5_000, 90_000] : [300, 5_000]));
    } else if (dice < 0.08) {
      faults.pauses++;
      pausedUntil.set(node, clock.now() + pick([1_000, 10_000]));
    } else if (dice < 0.12 && isHarsh) {
      faults.restarts++;
      life.isKilled = true;
      await life.system.kill();
      await start(node);
    } else if (dice > 0.98 && floods.get(node)?.asked === 0) {
      const flood = floods.get(node) as { asked: number };
      while (flood.asked < FLOOD.count) life.system.send(`flooder@${node}`, { type: 'Go', n: flood.asked++ });
    } else {
      for (let count = pick([1, 1, 3, 20]); count > 0; count--) {
        const nth = sent.push({ channel: `${node}${other}`, sender: life, takenBy: [], isReported: false }) - 1;
        life.system.send(`app@${other}`, { type: 'Item', nth });
      }
    }
    await clock.advance(pick([0, 1, 10, 100, 2_000]));
  }
  isHealed = true;
  await clock.advance(200_000);
  for (const { system } of lives.values()) await system.kill();
  return { sent, taken, faults, floods: [...floods.values()] };
}

/** The faults of a run, as sentences. */
function judge({ sent, taken, floods }: Awaited<ReturnType<typeof run>>): string[] {
  const faults: string[] = [];
  for (const { answered } of floods)
    if (answered.some((n, at) => n <= (answered[at - 1] ?? -1))) faults.push(`a flood is answered as ${answered}`);
  const last = new Map<string, number>();
  for (const nth of taken) {
    const { channel } = sent[nth] as Sent;
    if (nth <= (last.get(channel) ?? -1) && !sent[nth]?.sender.isKilled) faults.push(`${nth} is out of order`);
    last.set(channel, Math.max(nth, last.get(channel) ?? -1));
  }
  for (const [nth, { channel, sender, takenBy, isReported }] of sent.entries()) {
    if (takenBy.length > 1) faults.push(`${nth} is taken twice`);
    const later = sent.slice(nth + 1).filter((each) => each.channel === channel && each.sender === sender);
    const next = later.find((each) => each.takenBy.length > 0);
    if (next && takenBy.length > 0 && taken.indexOf(nth) > taken.indexOf(sent.indexOf(next)))
      faults.push(`${nth} is overtaken`);
    // A sender that was killed reports nothing, so only its last messages may be missing.
    if (takenBy.length === 0 && !isReported && (next || !sender.isKilled)) faults.push(`${nth} is lost in silence`);
  }
  return faults;
}

const seeds = Array.from({ length: RUNS }, (_, index) => SEED + index);

it.each(seeds)('loses no message while all nodes live, with seed %i', async (seed) => {
  const result = await run(seed, false);
  expect(judge(result)).toEqual([]);
  expect(result.sent.filter(({ isReported }) => isReported)).toEqual([]);
  expect(result.taken.length).toBe(result.sent.length);
  expect(result.floods.map(({ answered }) => answered.length)).toEqual(result.floods.map(({ asked }) => asked));
  expect(result.faults.cuts + result.faults.pauses).toBeGreaterThan(0);
});

it.each(seeds)('repeats and reorders nothing, and reports each gap, if nodes restart, with seed %i', async (seed) => {
  const result = await run(seed, true);
  expect(judge(result)).toEqual([]);
  expect(result.taken.length).toBeGreaterThan(20);
  expect(result.faults.cuts + result.faults.restarts).toBeGreaterThan(0);
});
