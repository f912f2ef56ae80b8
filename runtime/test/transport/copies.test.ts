/** @module-tag slow */

import { swim } from '@synod/machines/swim';
import { SimulatedNetwork } from '@synod/test-support/simulation/network';
import { VirtualProcess } from '@synod/test-support/simulation/process';
import { SimulatedTransport } from '@synod/test-support/simulation/transport';
import { describe, expect, it, onTestFinished, vi } from 'vitest';
import { createMemoryStorage, createSystem, createVirtualClock, type LogEntry } from '../../src/index.ts';

const REFUSED = { code: 'NODE_COPY_REFUSED' };

/** A storage on which a node has run before. Without `lineage`, it is one of 0.5.0. */
async function usedStorage(node: string, lineage?: unknown) {
  const storage = createMemoryStorage();
  await storage.open(node);
  if (lineage) await storage.write('system', [{ field: 'lineage', kind: 'value', value: lineage }]);
  await storage.close();
  return storage;
}

describe.each([
  { setup: 'fixed peers', hasMembers: false, wire: {} },
  { setup: 'call-backs', hasMembers: false, wire: { tokens: () => undefined } },
  { setup: 'membership', hasMembers: true, wire: {} },
])('with $setup,', ({ hasMembers, wire }) => {
  /** n1 on the machine a, and n2 on the machine b. */
  async function deploy(disk = 'old') {
    const time = createVirtualClock();
    const network = new SimulatedNetwork(time, { megabits: 100, roundTripMs: 20 });
    const urls = new Map<string, string>();
    const logged: LogEntry[] = [];
    let seed = 0;

    async function start(node: string, machine: string, storage = createMemoryStorage(), cluster = 'synod') {
      const process = new VirtualProcess(time);
      const { clock } = process;
      const settings = { cluster, clock, random: () => 0.5, peers: (peer: string) => urls.get(peer), ...wire };
      const transport = new SimulatedTransport(network.attach(machine, process), settings);
      if (!urls.has(node)) urls.set(node, transport.url);
      const system = await createSystem({
        ...{ node, clock, transport, storage, seed: ++seed, log: (entry: LogEntry) => logged.push(entry) },
        ...('tokens' in wire && { rules: { '*': ['*'] } }),
        ...(hasMembers && { membership: swim({ seeds: ['n1'] }) }),
      });
      const talk = () => {
        system.send(node === 'n1' ? 'system@n2' : 'system@n1', { type: 'Hello' });
        clock.setTimer(talk, 500);
      };
      talk();
      const losePower = () => {
        process.isDead = true;
        network.detach(machine, false);
        void system.kill();
        storage.crash();
      };
      return { system, storage, process, losePower, url: transport.url, isIn: () => transport.stats().received > 0 };
    }

    const n1 = await start('n1', 'a', await usedStorage('n1'));
    const n2 = await start('n2', 'b', disk === 'old' ? await usedStorage('n2') : undefined);
    await time.advance(3_000);
    const refusals = () => logged.filter(({ code }) => code === REFUSED.code);
    return { time, urls, start, n1, n2, refusals };
  }

  it.each(['old', 'new'])('a copy of the %s disk stops, and stays out until an operator readmits it', async (disk) => {
    onTestFinished(() => void vi.unstubAllEnvs());
    const { time, urls, start, n2, refusals } = await deploy(disk);
    const copy = await start('n2', 'c', await usedStorage('n2', (await n2.storage.recover('system'))?.lineage));
    await time.advance(3_000);
    expect(refusals().map(({ node, level }) => `${node} ${level}`)).toEqual(['n1 warning', 'n2 error']);
    expect(await copy.system.closed).toMatchObject(REFUSED);
    expect(copy.isIn()).toBe(false);

    n2.losePower();
    await expect(start('n2', 'd', copy.storage)).rejects.toMatchObject(REFUSED);
    (await start('n2', 'e', copy.storage, 'staging')).losePower();
    vi.stubEnv('SYNOD_READMIT', 'true');
    await expect(start('n2', 'f', copy.storage)).rejects.toMatchObject(REFUSED);

    vi.stubEnv('SYNOD_READMIT', refusals()[1]?.text.match(/SYNOD_READMIT=(\w+)/)?.[1]);
    (await start('n2', 'g', copy.storage)).losePower();
    vi.unstubAllEnvs();
    const readmitted = await start('n2', 'h', copy.storage);
    urls.set('n2', readmitted.url);
    await time.advance(20_000);
    expect(readmitted.isIn()).toBe(true);
  });

  it.each(['b', 'c'])('a node restarts on the machine %s while its old connection is half open', async (machine) => {
    const { time, urls, start, n1, n2, refusals } = await deploy();
    n1.process.pause(500);
    n2.losePower();
    const next = await start('n2', machine, n2.storage);
    urls.set('n2', next.url);
    await time.advance(20_000);
    expect(refusals()).toEqual([]);
    expect(next.isIn()).toBe(true);
  });

  it('a successor with an empty disk waits for its predecessor, also across its own restart', async () => {
    const { time, urls, start, n2, refusals } = await deploy();
    const first = await start('n2', 'c');
    await time.advance(3_000);
    first.losePower();
    const next = await start('n2', 'c', first.storage);
    await time.advance(3_000);
    n2.losePower();
    urls.set('n2', next.url);
    await time.advance(30_000);
    expect(refusals()).toEqual([]);
    expect(next.isIn()).toBe(true);
  });

  it.each(['old', 'new'])('a node on its %s disk waits for a successor that began with an empty one', async (disk) => {
    const { time, urls, start, n2, refusals } = await deploy(disk);
    n2.losePower();
    const successor = await start('n2', 'c');
    urls.set('n2', successor.url);
    await time.advance(30_000);
    expect(successor.isIn()).toBe(true);
    const original = await start('n2', 'b', n2.storage);
    await time.advance(5_000);
    expect(original.isIn()).toBe(false);
    successor.losePower();
    urls.set('n2', original.url);
    await time.advance(30_000);
    expect(refusals()).toEqual([]);
    expect(original.isIn()).toBe(true);
  });
});
