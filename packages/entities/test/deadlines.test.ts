import { createSystem } from '@synod/runtime';
import { runScenario } from '@synod/test-support/simulation/scenario';
import { expect, it } from 'vitest';
import { entities } from '../src/index.ts';
import { localStore } from '../src/stores/local/index.ts';
import { journalMachine } from './machines.ts';

it('an event that times out before it has left for its owner is never applied', () =>
  runScenario({ megabits: 100, roundTripMs: 2 }, async (world) => {
    const kind = { name: 'journal', shards: 16 };
    const table = await localStore().open({ ...kind, system: await createSystem({ node: 'db', clock: world.time }) });
    const open = async (node: string) =>
      entities({
        ...kind,
        system: (await world.start(node)).system,
        machine: journalMachine,
        store: { open: async () => table },
      });
    const a = await open('a');
    await open('b');
    await world.sleep(10_000);
    const journals = [...'abcdefgh'].map((id) => a.get(id));
    await Promise.all(journals.map((journal) => journal.create()));
    const repair = world.network.cut(() => true);
    for (const socket of ['a', 'b'].flatMap((node) => world.network.socketsOf(node))) socket.terminate();
    await world.sleep(10);
    const sends = await Promise.allSettled(
      journals.map((each) => each.send({ type: 'NOTE', note: '' }, { timeoutMs: 100 })),
    );
    repair();
    await world.sleep(5_000);
    const notes = await Promise.all(journals.map(async (each) => (await each.getSnapshot())?.context.notes.length));
    expect(notes).toEqual(sends.map(({ status }) => Number(status === 'fulfilled')));
    expect(notes).toContain(0);
  }));
