import type { SimulatedWorld } from '../world.ts';
import type { Fleet } from './fleet.ts';

/** The time within which a correctly configured group must serve, in milliseconds. */
const SERVICE_MS = 60_000;

/** Repeats `attempt` until it returns no problem. */
export async function succeeds(
  world: SimulatedWorld,
  property: string,
  attempt: () => Promise<string | undefined>,
): Promise<void> {
  const end = world.time.now() + SERVICE_MS;
  let problem = await attempt();
  for (; problem && world.time.now() < end; problem = await attempt()) await world.sleep(200);
  world.check(property, problem);
}

/** Waits until all members vote, read, and write a command of their release. */
export async function checkService(fleet: Fleet, nodes: readonly string[]): Promise<void> {
  const world = fleet.world;
  const members = nodes.toSorted();
  const votersProblem = async (node: string) => {
    const { journal, locks } = fleet.running.get(node) ?? {};
    const all = [journal, locks].map((group) => group?.status().members.voters ?? members);
    const wrong = all.find((voters) => `${voters}` !== `${members}`);
    return wrong && `${node} has the voters ${wrong}`;
  };
  for (const node of members) {
    await succeeds(world, 'a command succeeds', () => fleet.write(node, fleet.setups.get(node)?.release));
    await succeeds(world, 'each replica catches up', () => fleet.read(node));
    await succeeds(world, 'all members vote', () => votersProblem(node));
    if (fleet.plan.hasLocks) await succeeds(world, 'a lock is granted', () => fleet.lock(node));
  }
}
