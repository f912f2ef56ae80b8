import { type Replicated, replicate } from '@synod/replicated';
import { type Incarnation, STOPS } from '../world.ts';
import { SERVICE_MS } from './bounds.ts';
import { type Deployment, ignoreCoded } from './deployment.ts';

const stateMachine = { initial: 0, apply: (count: number): [number, number] => [count + 1, count] };

/** The time in which nodes that have started meet each other, and would found a group. */
const MEETING_MS = 12_000;

/**
 * Opens a new group while a minority is dead. Then one of its founders loses its disk, and opens the group beside that
 * minority alone. All nodes run before and after.
 */
export async function openLaterGroup(deployment: Deployment, name: string): Promise<void> {
  const { world, plan, running } = deployment;
  const random = world.random(name);
  const handles = new WeakMap<Incarnation, Replicated<number, null, number>>();
  const positions = new Set<number>();

  const stop = (nodes: readonly string[]) =>
    Promise.all(nodes.map((node) => deployment.stop(node, random.pick(STOPS))));
  const start = (nodes: readonly string[]) => Promise.all(nodes.map((node) => deployment.start(node)));
  const open = (nodes: readonly string[]) => {
    for (const node of nodes) {
      const incarnation = running.get(node) as Incarnation;
      const { system, process } = incarnation;
      const options = { system, name, clock: process.clock, stateMachine, raft: plan.raft };
      const peers = plan.replicas.filter((peer) => peer !== node);
      deployment.inProcess(incarnation, async () => handles.set(incarnation, await replicate({ ...options, peers })));
    }
  };
  const count = (incarnation: Incarnation) =>
    handles
      .get(incarnation)
      ?.execute(null)
      .then((position) => {
        world.check('a group is founded once', positions.has(position) && `"${name}" has two commands ${position}`);
        positions.add(position);
      });
  const serves = (property: string, nodes: readonly string[]) =>
    Promise.all(nodes.map((node) => deployment.succeeds(2 * SERVICE_MS, property, [node], count)));

  const founders = random.shuffle(plan.replicas);
  const absent = founders.splice(0, Math.floor((founders.length - 1) / 2));
  const [wiped, ...holders] = founders as [string, ...string[]];
  world.count('group opened beside a dead node');
  world.note(`${founders.join(', ')} open "${name}"`);
  await stop(absent);
  open(founders);
  await serves('a majority founds a later group', founders);

  await stop([wiped]);
  world.erase(wiped);
  world.note(`${wiped} loses its disk`);
  const meetsHolders = random.chance(0.5);
  if (!meetsHolders) await stop(holders);
  await start([...absent, wiped]);
  if (meetsHolders) await world.sleep(MEETING_MS).then(() => stop(holders));
  open([...absent, wiped]);
  await world.sleep(MEETING_MS);
  const tempted = running.get(wiped) as Incarnation;
  deployment.inProcess(tempted, async () => count(tempted)?.catch(ignoreCoded));
  await world.sleep(5_000);

  await start(holders);
  open(holders);
  await serves('a later group reaches all nodes', plan.replicas);
}
