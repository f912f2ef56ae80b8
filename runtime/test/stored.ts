import type { AnyStateMachine } from 'xstate';
import type { Migration } from '../src/index.ts';
import { crashable } from './support.ts';

/** Stores an actor. `deploy` restarts its node, and spawns it with migrations. */
export async function stored(first: AnyStateMachine) {
  const node = await crashable();
  const deploy = async (migrations: Migration[], machine = first) => {
    await node.restart();
    const migrate = Object.fromEntries(migrations.map((each, at) => [at + 1, each]));
    return node.system.spawn('m', machine, { persist: true, version: migrations.length + 1, migrate });
  };
  const actor = await deploy([]);
  const isStored = async (text: string) => JSON.stringify((await node.storage.recover('m')) ?? {}).includes(text);
  return { node, actor, deploy, isStored, codes: () => node.log.map(({ code }) => code) };
}
