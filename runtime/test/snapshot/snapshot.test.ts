/** @module-tag slow */

import { expect, it } from 'vitest';
import { internalsOf } from '../../src/hosting.ts';
import { createMemoryNetwork, createVirtualClock, decodeSnapshot, encodeSnapshot } from '../../src/index.ts';
import type { System } from '../../src/system.ts';
import { banks, moneyIn, nodes, open } from './bank.ts';

/** A network in virtual time, with a constant latency for each pair of nodes. */
function slowNetwork() {
  const clock = createVirtualClock();
  const delays = new Map(nodes.flatMap((a, i) => nodes.map((b, j) => [`${a} ${b}`, 1 + ((5 * i + 3 * j) % 7)])));
  const network = createMemoryNetwork({
    serialise: true,
    route: ({ from, to }, deliver) => {
      const way = [from, to].map((address) => address.split('@')[1]).join(' ');
      clock.setTimer(deliver, delays.get(way) ?? 1);
    },
  });
  return { clock, options: () => ({ clock, transport: network.transport() }) };
}

it('a snapshot taken during transfers accounts for all money, including that in flight', async () => {
  const { clock, options } = slowNetwork();
  const systems = await banks(options);
  await open(systems);
  for (const system of systems) system.send(`a@${system.node}`, { type: 'Money', amount: 70 });
  const onTheWay = [];
  for (let count = 0; count < 4; count++) {
    await clock.advance(3);
    const taking = systems.map((system) => system.snapshot());
    await clock.advance(100);
    for (const snapshot of await Promise.all(taking)) {
      expect(Object.keys(snapshot.actors).sort()).toEqual(['a@n1', 'a@n2', 'a@n3', 'b@n1', 'b@n2', 'b@n3']);
      expect(moneyIn(snapshot)).toBe(810);
      onTheWay.push(snapshot.messages.length);
    }
  }
  expect(Math.max(...onTheWay)).toBe(3);
});

it('a new system starts from a snapshot, with the messages that were in flight', async () => {
  const first = slowNetwork();
  const systems = await banks(first.options);
  await open(systems);
  for (const system of systems) system.send(`a@${system.node}`, { type: 'Money', amount: 70 });
  await first.clock.advance(10);
  const taking = systems[0]?.snapshot();
  await first.clock.advance(100);
  const snapshot = await taking;
  const from = decodeSnapshot(encodeSnapshot(snapshot as never));
  expect(from).toEqual(snapshot);

  const second = slowNetwork();
  const again = await banks(() => ({ ...second.options(), from }));
  await open(again);
  await second.clock.advance(50);
  const later = again[1]?.snapshot();
  await second.clock.advance(100);
  const now = await later;
  expect(moneyIn(now as never)).toBe(810);
  expect(now?.actors).not.toEqual(from.actors);
});

it('a lost marker fails the snapshot with an error that names the silent node', async () => {
  const network = createMemoryNetwork({
    route: ({ to, message }, deliver, drop) =>
      message.type === 'Marker' && to === 'snapshot@n3' ? drop('lost') : deliver(),
  });
  const clock = createVirtualClock();
  const [n1] = await banks(() => ({ clock, transport: network.transport() }));
  const taking = expect(n1?.snapshot({ timeoutMs: 1_000 })).rejects.toMatchObject({
    code: 'SNAPSHOT_TIMEOUT',
    details: { missing: ['n3'] },
  });
  await clock.advance(1_000);
  await taking;
});

it('a message that bypasses the session does not overtake a marker that waits for one', async () => {
  const clock = createVirtualClock();
  const network = createMemoryNetwork({ route: (_, deliver) => void clock.setTimer(deliver, 10) });
  const systems = await banks(() => ({ clock, transport: network.transport() }));
  await open(systems);
  const taking = systems[0]?.snapshot();
  await clock.advance(1);
  internalsOf(systems[0] as System).sendLossy('a@n2', { type: 'Heartbeat' });
  await clock.advance(200);
  await expect(taking).resolves.toBeDefined();
});

it('a message that overtakes a marker makes the cut inconsistent, and the snapshot fails', async () => {
  const clock = createVirtualClock();
  const network = createMemoryNetwork({
    route: ({ message }, deliver) => void clock.setTimer(deliver, message.type === 'Marker' ? 20 : 1),
  });
  const systems = await banks(() => ({ clock, transport: network.transport() }));
  await open(systems);
  const taking = expect(systems[0]?.snapshot()).rejects.toMatchObject({ code: 'SNAPSHOT_INCONSISTENT' });
  await clock.advance(5);
  internalsOf(systems[0] as System).sendLossy('a@n2', { type: 'Heartbeat' });
  await clock.advance(100);
  await taking;
});

it('snapshot() fails with SNAPSHOT_UNAVAILABLE without the option `snapshots`', async () => {
  const [n1] = await banks(() => ({ snapshots: undefined as never }));
  await expect(n1?.snapshot()).rejects.toMatchObject({ code: 'SNAPSHOT_UNAVAILABLE' });
});
