/** @module-tag exhaustive */

import { swim } from '@synod/machines/swim';
import { actorOf, type Envelope } from '@synod/protocol';
import { describe, expect, it } from 'vitest';
import { createMachine } from 'xstate';
import { createMemoryNetwork, createSystem, createVirtualClock } from '../../src/index.ts';
import { afterTest } from './support.ts';

/** Members with one actor each, in virtual time. `gossip.passes` decides which gossip arrives. */
function world() {
  const clock = createVirtualClock();
  const gossip = { passes: (_: Envelope): boolean => true };
  const network = createMemoryNetwork({
    route: (envelope, deliver) => {
      if (actorOf(envelope.to) !== 'gossip' || gossip.passes(envelope)) queueMicrotask(deliver);
    },
  });
  let seed = 0;
  async function start(node: string) {
    const membership = swim({ seeds: ['n1'], gossip: { retentionRounds: 20 } });
    const system = await createSystem({
      node,
      clock,
      seed: ++seed,
      transport: network.transport(),
      membership,
      log: false,
    });
    afterTest(() => system.kill());
    const { address } = await system.spawn('a', createMachine({}));
    const { registry, topics } = system.cluster;
    const add = (name: string) => registry.register(name, address);
    const remove = (name: string) => registry.unregister(name, address);
    return { system, topics, add, remove, find: (name: string) => registry.lookup(name) };
  }
  return { clock, gossip, start };
}

async function pair() {
  const all = world();
  const n1 = await all.start('n1');
  const n2 = await all.start('n2');
  await all.clock.advance(2_000);
  return { ...all, n1, n2 };
}

describe('the registry', () => {
  it('gossips only about current members after others have come and gone', async () => {
    const { clock, gossip, start, n1 } = await pair();
    n1.add('web');
    for (let count = 0; count < 8; count++) {
      const pod = await start(`p${count}`);
      pod.add('web');
      await clock.advance(3_000);
      void (count % 2 ? pod.system.kill() : pod.system.shutdown());
    }
    await clock.advance(120_000);
    const owners = new Set<string>();
    gossip.passes = ({ message }) => {
      for (const { owner } of Reflect.get(message, 'versions') ?? []) owners.add(owner);
      return true;
    };
    await clock.advance(5_000);
    expect([...owners]).toEqual(['n1']);
  });

  it('gives a new member all names while other names and topics come and go', async () => {
    const { clock, start, n1 } = await pair();
    const lasting = Array.from({ length: 700 }, (_, id) => `lasting${id}`);
    lasting.forEach(n1.add);
    async function churn(from: number, to: number) {
      for (let second = from; second < to; second++) {
        const names = Array.from({ length: 250 }, (_, id) => `s${second}.${id}`);
        names.forEach(n1.add);
        const subscriptions = names.map((name) => n1.topics.subscribe(name).subscribe());
        await clock.advance(500);
        names.forEach(n1.remove);
        for (const each of subscriptions) each.unsubscribe();
        await clock.advance(500);
      }
    }
    await churn(0, 22);
    n1.add('late');
    const n3 = await start('n3');
    await churn(22, 28);
    expect([...lasting, 'late'].filter((name) => n3.find(name).length === 0)).toEqual([]);
    expect(n3.find('s22.0')).toEqual([]);
  });

  it('sends only the result of the changes of one turn', async () => {
    const { clock, gossip, n1, n2 } = await pair();
    let messages = 0;
    gossip.passes = () => ++messages > 0;
    for (let id = 0; id < 20_000; id++) {
      n1.add(`s${id}`);
      n1.remove(`s${id}`);
    }
    n1.add('last');
    await clock.advance(1_000);
    expect(n2.find('last')).toEqual(['a@n1']);
    expect(messages).toBeLessThan(10);
  });

  it('loses no name while the mailbox of the gossip actor is full', async () => {
    const { clock, n1, n2 } = await pair();
    n1.add('web');
    const request = { type: 'gossip.forget', node: 'n9' };
    expect(() => {
      for (let count = 0; count < 11_000; count++) n1.system.send('gossip@n1', request);
    }).toThrow(/mailbox of gossip@n1 is full/);
    for (let id = 0; id < 900; id++) n1.add(`s${id}`);
    await clock.advance(5_000);
    expect(n2.find('s899')).toEqual(['a@n1']);
  });

  it('hides the names of a restarted member before any gossip arrives', async () => {
    const { clock, gossip, start, n1, n2 } = await pair();
    n2.add('old');
    await clock.advance(2_000);
    expect(n1.find('old')).toEqual(['a@n2']);
    gossip.passes = () => false;
    await n2.system.kill();
    (await start('n2')).add('new');
    await clock.advance(5_000);
    expect(n1.find('old')).toEqual([]);
    gossip.passes = () => true;
    await clock.advance(5_000);
    expect([n1.find('old'), n1.find('new')]).toEqual([[], ['a@n2']]);
  });

  it('recovers from a restart of the gossip actor', async () => {
    const { clock, n1, n2 } = await pair();
    n1.add('kept');
    n2.add('removed');
    await clock.advance(2_000);
    // The machine throws on a request without its fields.
    n1.system.send('gossip@n1', { type: 'gossip.peers' });
    n2.remove('removed');
    await clock.advance(10_000);
    expect([n2.find('kept'), n1.find('removed')]).toEqual([['a@n1'], []]);
  });
});
