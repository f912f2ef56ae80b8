import type { RandomStream } from '@synod/protocol/internal/values';
import type { Fleet } from './fleet.ts';
import type { Booking } from './journal.ts';
import { succeeds } from './service.ts';

// Mistakes of an operator that a node must refuse or repair.

/** A node crashes, and gets code that books another amount for the last command that the node has applied. */
export async function changeApply(fleet: Fleet, members: readonly string[], random: RandomStream): Promise<void> {
  const { world } = fleet;
  const node = random.pick(members);
  let rewrites: string | undefined;
  const see = (journal: readonly Booking[]) => {
    rewrites = journal.at(-1)?.id;
  };
  await succeeds(world, 'each replica catches up', () => fleet.read(node, see));
  // A leader may answer before its own disk has an entry.
  await world.sleep(100);
  await fleet.stop(node, 'crash');
  fleet.mayDiffer = true;
  const joins = members.length > 2 && random.chance(0.5);
  if (joins) world.erase(node);
  const setup = { rewrites, ...(joins && { nodes: members, join: true }) };
  const refusal = await fleet.start(node, setup).catch((error: { code?: string }) => error);
  if (refusal && refusal.code !== 'REPLICATED_REPLAY_DIFFERS') throw refusal;
  world.check('a majority repairs a replay', !!refusal && members.length > 1 && `${node} does not start`);
  // A node that has the command in its snapshot may start alone. Each read checks the amounts.
  if (refusal) world.count(`refused: ${refusal.code}`);
  else await succeeds(world, 'each replica catches up', () => fleet.read(node));
  await fleet.restart(node, { rewrites: undefined });
  fleet.mayDiffer = false;
}

/** All nodes stop cleanly while a command is under way, and get code that books another amount for it. */
export async function changeApplyOfAll(fleet: Fleet, members: readonly string[], random: RandomStream): Promise<void> {
  const { world } = fleet;
  for (const node of members) await succeeds(world, 'a command succeeds', () => fleet.write(node));
  world.background(async () => void (await fleet.write(random.pick(members))));
  await world.sleep(random.between(0, 20));
  const rewrites = fleet.lastId;
  await Promise.all(members.map((node) => fleet.stop(node, 'graceful stop')));
  fleet.mayDiffer = true;
  for (const node of members) {
    const refusal = await fleet.start(node, { rewrites }).then(() => undefined, String);
    world.check('any code starts after a clean stop', refusal);
  }
  for (const node of members) await succeeds(world, 'each replica catches up', () => fleet.read(node));
  for (const node of members) await fleet.restart(node, { rewrites: undefined });
  fleet.mayDiffer = false;
}

/** Asks a member for a backup, while it is cut off from a group that has acknowledged a command. */
export async function backUpLagging(fleet: Fleet, members: readonly string[], random: RandomStream): Promise<unknown> {
  const { world } = fleet;
  if (members.length < 3) return false;
  const [node, other] = random.shuffle(members) as [string, string];
  const lag = () => world.disk(node).lagChecks.get('replicated')?.();
  const heal = world.network.cut((from, to) => (from === node) !== (to === node));
  await succeeds(world, 'a command succeeds', () => fleet.write(other));
  world.check('a backup has all acknowledged commands', !(await lag()) && `${node} gives one while it is cut off`);
  heal();
  return succeeds(world, 'a node that has caught up gives a backup', async () => (await lag()) ?? undefined);
}
