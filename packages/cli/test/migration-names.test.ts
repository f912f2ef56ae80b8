import { entities } from '@synod/entities';
import { createSystem, type Migration } from '@synod/runtime';
import { checkUpgrade } from '@synod/testgen';
import { expect, it, onTestFinished } from 'vitest';
import { fromPromise, setup } from 'xstate';

const same = <T>(old: T) => old;
const fees = setup({}).createMachine({ id: 'fees', on: { FEE: {} } });
const machine = setup({ actors: { fees, pay: fromPromise(async () => 1) } }).createMachine({
  invoke: { id: 'child', src: 'fees' },
  on: { CREDIT: {}, 'card.*': {} },
});

async function open(migration: Migration) {
  const logs: string[] = [];
  const system = await createSystem({
    node: 'n',
    log: ({ code, text }) => code === 'MIGRATION_INVALID' && logs.push(text),
  });
  onTestFinished(() => system.shutdown());
  const versions = { version: 2, migrate: { 1: migration } };
  const kind = await entities({ system, name: 'account', machine, shards: 1, ...versions });
  await kind.get('a').create();
  return { logs, versions, kind };
}

it.each<[string, Migration]>([
  ['the event "CREDT"', { events: { CREDT: same } }],
  ['the actor "pya"', { actors: { pya: { input: same } } }],
  ['the event "FE"', { actors: { child: { events: { FE: same } } } }],
])('a migration of %s is logged, and fails both checks', async (text, migration) => {
  const { logs, versions, kind } = await open(migration);
  expect(logs).toEqual([expect.stringContaining(text)]);
  expect(() => checkUpgrade(machine, machine, versions)).toThrow(text);
  await expect(checkUpgrade(machine, machine, { ...versions, entities: kind })).rejects.toThrow(text);
});

it('accepts known and renamed names', async () => {
  const actors = { pay: { input: same }, child: { events: { FEE: same } }, old: {} };
  const { logs, versions, kind } = await open({
    events: { CREDIT: same, 'card.lost': same },
    ids: { old: 'pay' },
    actors,
  });
  await checkUpgrade(machine, machine, { ...versions, entities: kind });
  expect(logs).toEqual([]);
});

it('names the cause if a key has half an emoji', async () => {
  const { kind } = await open({});
  await expect(kind.get('a').send({ type: 'CREDIT' }, { key: '\ud83d' })).rejects.toThrow('half a character');
});
